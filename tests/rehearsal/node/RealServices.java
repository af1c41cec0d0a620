package node;

import disk.Tool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The real systemd, containerd, kubelet and kube-apiserver, taken from this machine and its PATH.
 * Each node has its own cgroups, and sees the kernel's settings read-only.
 */
public final class RealServices implements NodeServices {

    /** The names of the cgroups of all nodes begin with this. */
    public static final String CGROUP_PREFIX = "etcd-ops-nodes-";

    private static final Path SYSTEMD = Path.of("/lib/systemd/systemd");
    private static final List<String> PROGRAMS =
            List.of(
                    "containerd",
                    "containerd-shim-runc-v2",
                    "ctr",
                    "runc",
                    "kubelet",
                    "kube-apiserver",
                    "kube-log-runner",
                    "kubectl");

    /**
     * The one image of all pods and sandboxes. It has a shell; pods get their programs by hostPath.
     * kube-log-runner is the program that Kubernetes images contain as /go-runner.
     */
    private static final String IMAGE =
            """
            set -eu
            mkdir -p "$1/image/root" && cd "$1/image/root"
            mkdir -p usr/bin usr/lib usr/lib64 usr/sbin tmp
            ln -s usr/bin usr/lib usr/lib64 usr/sbin .
            for program in /bin/sh /bin/sleep; do
                cp -L --parents $program $(ldd $program | grep -o '/[^ ]*') .
            done
            cp "$1/images/kube-log-runner" go-runner
            tar -cf ../layer.tar .
            cd ..
            cat > config.json <<END
            {"architecture": "$2", "os": "linux",
             "config": {"Env": ["PATH=/usr/sbin:/usr/bin"],
                        "Entrypoint": ["sh", "-c", "trap exit TERM; sleep infinity & wait"]},
             "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum layer.tar | cut -c -64)"]}}
            END
            cat > manifest.json <<END
            [{"Config": "config.json", "RepoTags": ["$3"], "Layers": ["layer.tar"]}]
            END
            tar -cf "$1/images/image.tar" config.json manifest.json layer.tar
            """;

    /**
     * The kubelet insists on three kernel settings. It gets plain files in their place, so those of
     * the machine are not changed. systemd mounts the machine's devices unless /dev is a mount.
     */
    private static final String PREPARE =
            """
            while read -r hierarchy parent; do
                cgroup=$parent/$name-$(cat /proc/sys/kernel/random/uuid)
                mkdir "$cgroup"
                for file in cpuset.cpus cpuset.mems; do
                    if [ "$hierarchy" = cpuset ]; then
                        cat "$parent/../$file" > "$parent/$file"
                        cat "$parent/$file" > "$cgroup/$file"
                    fi
                done
                echo 0 > "$cgroup/cgroup.procs"
                echo "$hierarchy" >> run/hierarchies
            done < "$all/cgroups"
            mount --rbind dev dev
            mknod -m 666 dev/kmsg c 1 3
            mount --bind proc/sys proc/sys
            mount -o remount,bind,ro proc/sys
            for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
                echo "${setting#*=}" > "run/sysctl-${setting#*/}"
                mount --bind "run/sysctl-${setting#*/}" "proc/sys/${setting%=*}"
            done
            for folder in system system-generators system-environment-generators; do
                [ ! -d "usr/lib/systemd/$folder" ] || mount -t tmpfs none "usr/lib/systemd/$folder"
            done
            cp -R "$all/config/." .
            cp -L /etc/os-release etc
            tr -d - < /proc/sys/kernel/random/uuid > etc/machine-id
            echo "NODE_IP=$address" > etc/kubernetes/kubelet.env
            """;

    private static final String INIT =
            """
            #!/bin/sh
            set -eu
            [ "${1:-}" = in-namespace ] || exec unshare --cgroup "$0" in-namespace
            umount -l /old
            rmdir /old
            mount -t tmpfs -o mode=755 cgroups /sys/fs/cgroup
            while read -r hierarchy; do
                case $hierarchy in
                    unified) set -- -t cgroup2 ;;
                    systemd) set -- -t cgroup -o none,name=systemd ;;
                    *) set -- -t cgroup -o "$hierarchy" ;;
                esac
                mkdir "/sys/fs/cgroup/$hierarchy"
                mount "$@" cgroup "/sys/fs/cgroup/$hierarchy"
            done < /run/hierarchies
            mount --make-rshared /
            : > /run/up
            exec env container=practice /lib/systemd/systemd --system --unit=node.target
            """;

    private Optional<Cgroups> cgroups = Optional.empty();

    /** What this machine lacks for such nodes; empty if it lacks nothing. */
    public static String lacks() throws IOException {
        for (String program : PROGRAMS) {
            if (Programs.onPath(program).isEmpty()) {
                return program + " is not on the PATH";
            }
        }
        if (!Files.isExecutable(SYSTEMD)) {
            return SYSTEMD + " is missing: apt-get install systemd";
        }
        return Cgroups.areAvailable() ? Programs.lacks() : "real nodes need root and cgroup v1";
    }

    @Override
    public void install(Path folder) throws IOException {
        Path tools = Files.createDirectories(folder.resolve("tools"));
        for (String program : PROGRAMS) {
            Programs.take(
                    Programs.onPath(program).orElseThrow(), folder.resolve("images/" + program));
            Files.createSymbolicLink(tools.resolve(program), Path.of("/run/images", program));
        }
        String architecture = System.getProperty("os.arch").replace("aarch64", "arm64");
        Tool.SH.run("-c", IMAGE, "sh", folder, architecture, NodeFiles.IMAGE);
        NodeScripts.write(folder, Map.of("tools/init", INIT, "prepare", PREPARE));
        RealConfiguration.write(folder.resolve("config"));
        cgroups = Optional.of(new Cgroups(CGROUP_PREFIX + UUID.randomUUID()));
        Files.write(folder.resolve("cgroups"), cgroups.get().lines());
    }

    @Override
    public void close() {
        cgroups.ifPresent(Cgroups::close);
    }
}
