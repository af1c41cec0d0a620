package node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The shell scripts of a node. They are texts, so that the catalog can fetch them with the sources. */
final class NodeScripts {

    private NodeScripts() {
    }

    /** Writes executable files, by their paths in the folder. */
    static void write(Path folder, Map<String, String> scripts) throws IOException {
        for (Map.Entry<String, String> script : scripts.entrySet()) {
            Path file = folder.resolve(script.getKey());
            Files.createDirectories(file.getParent());
            if (!Files.writeString(file, script.getValue()).toFile().setExecutable(true)) {
                throw new IOException("making " + file + " executable");
            }
        }
    }

    /**
     * Runs as the first process of new namespaces. The root of the node is a file system in memory, in which the programs of
     * this machine are visible and none of its other files. No mount of this machine stays in the node's namespace.
     */
    static final String BOOT = """
            set -eu
            all=$1 node=$2 network=$3 address=$4 name=$5 link=$6
            on_network() { nsenter --net="/proc/$network/ns/net" "$@"; }
            # The kernel removes the link of the node's last boot only some time after its end.
            on_network ip link delete "$link" 2> /dev/null || :
            on_network ip link add "$link" type veth peer name eth0 netns 1
            on_network ip link set "$link" master br0 up
            ip link set lo up
            ip addr add "$address/32" dev eth0
            ip link set eth0 up
            ip route add default dev eth0
            echo "$name" > /proc/sys/kernel/hostname || echo 'the host name cannot be set here'

            mount --make-rprivate /
            mkdir -p "$node/root"
            mount -t tmpfs -o mode=755 node "$node/root"
            cd "$node/root"
            mkdir -p dev/disk/by-id dev/pts dev/shm etc ko-app mnt old opt proc root rootfs run sys tmp usr
            mkdir -p var/tmp var/log
            chmod 1777 tmp var/tmp dev/shm
            for each in bin sbin lib lib32 lib64 libx32; do
                if [ -L "/$each" ]; then
                    cp -P "/$each" "$each"
                elif [ -d "/$each" ]; then
                    mkdir "$each"
                    mount --bind "/$each" "$each"
                fi
            done
            mount --bind /usr usr
            mount -o remount,bind,ro usr
            mount -t tmpfs -o mode=755 node usr/local/bin
            cp -RP "$all"/tools/* usr/local/bin
            # The clients of this machine would talk to no runtime of the node.
            for client in crictl ctr docker; do
                [ ! -f "usr/bin/$client" ] || mount --bind "$node/names" "usr/bin/$client"
            done
            [ ! -e usr/bin/systemd-run ] || mount --bind "$all/tools/systemd-run" usr/bin/systemd-run
            for each in alternatives group ld.so.cache ld.so.conf ld.so.conf.d localtime mke2fs.conf passwd; do
                [ ! -e "/etc/$each" ] || cp -a "/etc/$each" etc
            done
            cp -a "$node/files/." .
            mount -t tmpfs -o mode=755 node run
            mkdir -p run/images
            mount --bind "$all/images" run/images
            mount --bind "$node/log" var/log
            mount -t proc proc proc
            mount -t sysfs -o ro sysfs sys
            mknod -m 666 dev/null c 1 3
            mknod -m 666 dev/zero c 1 5
            mknod -m 666 dev/full c 1 7
            mknod -m 666 dev/random c 1 8
            mknod -m 666 dev/urandom c 1 9
            mknod -m 666 dev/tty c 5 0
            mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
            ln -s pts/ptmx dev/ptmx
            ln -s /proc/self/fd dev/fd
            [ ! -e "$all/prepare" ] || . "$all/prepare"
            pivot_root . old
            exec chroot . /usr/local/bin/init
            """;

    /** Gives the node the device of a volume, as udev names it on an instance with NVMe. $1 is the volume, $2 the loop device. */
    static final String ATTACH = """
            set -eu
            n=1
            while [ -e "/dev/nvme${n}n1" ]; do
                n=$((n + 1))
            done
            mknod "/dev/nvme${n}n1" b 7 "$2"
            exec 3< "/dev/nvme${n}n1"
            sleep infinity <&3 > /dev/null 2>&1 &
            echo "$! /dev/nvme${n}n1" > "/run/ebs-$1"
            ln -s "../../nvme${n}n1" "/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol${1#vol-}"
            """;

    /** The opposite of {@link #ATTACH}. The loop device ends when nobody has it open any more. */
    static final String DETACH = """
            set -eu
            read -r holder device < "/run/ebs-$1"
            rm "/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol${1#vol-}" "$device" "/run/ebs-$1"
            kill -KILL "$holder"
            """;

    /** No signal ends a process that writes to a frozen file system. The others stop first, so that nothing is acknowledged. */
    static final String THAW = """
            kill -STOP -1
            for folder in /mnt/master-vol-*; do
                ! grep -q "^/dev/[^ ]* $folder " /proc/mounts || fsfreeze --unfreeze "$folder" 2> /dev/null || :
            done
            """;

    /** A shell or a command on a node, as over ssh. $1 is the folder of the nodes. */
    static final String SSH = """
            #!/bin/sh
            # ssh [OPTION...] [USER@]NODE [COMMAND...]: a practice node by its instance id, its address or its private name.
            all=${0%/*}
            while [ $# -gt 0 ]; do
                case $1 in
                    -[bcDEeFIiJLlmOopQRSWw]) shift 2 ;;
                    -G) exit ;;
                    -*) shift ;;
                    *) break ;;
                esac
            done
            node=${1#*@}
            [ $# -eq 0 ] || shift
            while [ "${1#-o?}" != "${1:-}" ]; do shift; done
            for each in "$all"/i-*; do
                if [ -e "$each/on" ] && grep -qxF -e "$node" "$each/names"; then
                    read -r first < "$each/on"
                    if [ $# -eq 0 ]; then
                        set -- 'exec bash 2>/dev/null || exec sh'
                    fi
                    exec nsenter --target "$first" --mount --uts --net --pid --ipc --cgroup env -i HOME=/root USER=root TERM="${TERM:-dumb}" \\
                        PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin sh -c 'cd && eval "$*"' sh "$@"
                fi
            done
            echo "ssh: simulated node '$node' does not exist or is not running. Running nodes:" >&2
            for each in "$all"/i-*/on; do
                [ ! -e "$each" ] || paste -s -d ' ' "${each%/on}/names" >&2
            done
            exit 255
            """;

    /** Programs that every node has, whichever {@link NodeServices} it runs. */
    static final Map<String, String> TOOLS = Map.of("sudo", """
            #!/bin/sh
            # Everybody is root on a practice node.
            while [ "${1#-}" != "$1" ]; do
                shift
            done
            [ $# -gt 0 ] || set -- sh
            exec "$@"
            """, "systemd-run", """
            #!/bin/sh
            # systemd-run OPTION... -- COMMAND...: etcd-manager before v3.0.20260608 mounts with it where it is there.
            while [ "$1" != -- ]; do
                shift
            done
            shift
            exec "$@"
            """);
}
