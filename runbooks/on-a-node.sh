# shellcheck shell=sh
# Commands that run on a control-plane node, as root. commands.sh sends this file to the node with one command.
# Without ssh, log in to the node another way, become root, paste this file, and run the functions there.
# The functions act on etcd main. For another etcd cluster, set ETCD first: ETCD=events
# A command succeeds only after it has checked its result on the node. Otherwise it prints the reason and fails.

PATH=$PATH:/usr/local/bin:/opt/kops/bin:/home/kubernetes/bin # here nodeup puts crictl, and sudo may not look here
MANIFESTS=/etc/kubernetes/manifests
ASIDE=/etc/kubernetes/stopped
KEPT_PROGRAM=etcd-ops/restore-program
KEPT_FOR_REPLAY=etcd-ops/replay-programs
RECORD=/var/lib/etcd-ops/recovery
LOCK=/run/etcd-ops/lock
PROBES=/run/etcd-ops/probes
UNMOUNTED=/run/etcd-ops/unmounted
REVISIONS=/run/etcd-ops/revisions
BRIEF_TIMEOUT=500ms
ETCD=${ETCD:-main}
KEY_PREFIXES='/registry/|cilium/' # of the API server and of Cilium
INSTANCE=${INSTANCE:-$(uname -n)}

fail() { # reason
    echo "$INSTANCE: $*" >&2
    return 1
}

# Runs a command that reads, and fails if one of these programs does, even in a pipeline or a substitution. Otherwise its missing output
# would pass for an empty answer. Call a program with `command` if its failure is an answer. Sets $failed_programs.
strictly() { # command...
    {
        failed_programs=$(
            exec 7>&1 >&6 6>&-
            unalias -a && export LC_ALL=C && reads_strictly=yes
            for each in awk base64 cat cut date dd df du find getconf grep head ls mktemp od paste sed sha256sum sort stat tail tee tr wc xargs; do
                eval "$each() { command $each \"\$@\" || report_failure $each \$?; }"
            done
            "$@"
        )
        set -- $?
    } 6>&1
    [ -n "$failed_programs" ] || return "$1"
    failed_programs=${failed_programs%%;*}
    fail "the answer is unknown, because $failed_programs"
}

is_strict() {
    [ -n "${reads_strictly:-}" ]
}

# grep exits 1 if nothing matches. 141 is SIGPIPE: the reader has had enough.
report_failure() { # program, exit status
    case $1:$2 in grep:1 | *:141) ;; *) ! is_strict || printf '%s failed with exit status %s;' "$1" "$2" >&7 ;; esac
    return "$2"
}

briefly() { # program, argument...
    timeout 10 "$@" || report_failure "$1" $?
}

# Runs a command on those of the paths that exist, if there are any.
on_existing() ( # command, path...
    program=$1 && shift
    for path; do shift && [ ! -e "$path" ] || set -- "$@" "$path"; done
    [ $# = 0 ] || $program "$@"
)

exists() { # the matches of a pattern
    [ -e "$1" ]
}

# Lets `recover` tell an answer from what a login prints, and from an attempt that was cut short.
framed() { # command...
    printf '\n%s\n' '--- answer'
    "$@"
    set -- $? && echo '--- end' && return "$1"
}

# Copies its input, and says every five seconds how far it is. It also runs on a workstation. Only tee handles the data, because the
# dd of uutils 0.0.30 can drop bytes in a pipe and still succeed.
metered() ( # label, bytes
    show_progress() {
        begun=$(date +%s) && shown=$begun copied=0
        while bytes=$(head -c 16777216 | wc -c) && [ $((bytes)) != 0 ]; do
            copied=$((copied + bytes)) now=$(date +%s)
            if [ $((now - shown)) -ge 5 ] && [ $copied -lt "$2" ]; then
                shown=$now
                echo "$1: $((copied >> 20)) of $(($2 >> 20)) MiB, $((($2 - copied) * (now - begun) / copied)) s left" >&2
            fi
        done
    }
    exec 3>&1
    outcome=$({ { tee /dev/fd/4 4>&1 >&3 && echo complete >&5; } | show_progress "$@"; } 5>&1)
    [ "$outcome" = complete ]
)

# Prints a file through a filter, which gets it at the pace of the link.
send_file() ( # file, filter...
    is_strict || { strictly send_file "$@"; exit; }
    file=$1 && shift && size=$(stat -c %s "$file") || exit
    metered "From $INSTANCE" "$size" <"$file" | "$@"
)

# Prints the instance id of this machine, as cloud-init or the Nitro system reports it. On Xen without cloud-init, only the metadata
# service knows it (EC2 User Guide, "Detect whether a host is an EC2 instance").
own_instance() (
    for file in /var/lib/cloud/data/instance-id /sys/devices/virtual/dmi/id/board_asset_tag; do
        ! command grep -sx 'i-[0-9a-z]*' $file || exit 0
    done
    command grep -qsi '^ec2' /sys/hypervisor/uuid /sys/devices/virtual/dmi/id/product_uuid || exit
    metadata() { curl --silent --fail --max-time 2 --noproxy '*' "$@"; }
    token=$(metadata -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 10' http://169.254.169.254/latest/api/token)
    metadata -H "X-aws-ec2-metadata-token: $token" http://169.254.169.254/latest/meta-data/instance-id
)

# Runs before every command. kops gives all its VPCs the same addresses by default, so the wrong VPN leads to another cluster.
refuse_other_instance() (
    [ -n "${EXPECTED_INSTANCE:-}" ] && actual=$(own_instance) || exit 0
    [ "$actual" = "$EXPECTED_INSTANCE" ] || fail "its address leads to another instance, $actual. Check your VPN and ssh configuration"
)

# A machine that cannot name its instance may be queried, but its pods are not touched.
check_identity() {
    [ -z "${EXPECTED_INSTANCE:-}" ] || own_instance >/dev/null || fail "the machine at its address does not report an instance id"
}

# Repeats a command once a second until it succeeds.
within() ( # seconds, command...
    left=$1 && shift
    until "$@"; do
        [ $((left -= 1)) -gt 0 ] || exit 1
        sleep 1
    done
)

# Like pgrep, but finding nothing is not a failure.
processes() { # option...
    pgrep "$@" || { set -- $? && [ "$1" = 1 ]; } || report_failure pgrep "$1"
}

variable_of() { # process, name
    tr '\0' '\n' 2>/dev/null <"/proc/$1/environ" | sed -n "s/^$2=//p"
}

# Prints the client port of etcd $ETCD, then the port that it uses instead while etcd-manager forms or restores the cluster
# (kops v1.36.2, pkg/wellknownports/wellknownports.go).
etcd_ports() {
    case $ETCD in main) echo 4001 3994 ;; events) echo 4002 3995 ;; cilium) echo 4003 3992 ;; leases) echo 4004 4005 ;; esac
}

# Prints the process of etcd $ETCD, or nothing if it is not running.
etcd_process() (
    is_strict || { strictly etcd_process; exit; }
    all=$(processes -x etcd) || exit
    for pid in $all; do
        for port in $(etcd_ports); do
            case $(variable_of "$pid" ETCD_LISTEN_CLIENT_URLS) in *":$port") echo "$pid" ;; esac
        done
    done
)

# Prints the instance, and the member of etcd $ETCD if it is running.
node_name() (
    for pid in $(etcd_process); do name=$(variable_of "$pid" ETCD_NAME) && name=${name#etcd-}; done
    echo "$INSTANCE${name:+ (member ${name#"$ETCD"-})}"
)

# Finds the process of etcd $ETCD by its port: sets PID and URL. Other members cannot be asked from here. Only the container
# of etcd-manager knows their names, and their certificates name no address but 127.0.0.1.
find_etcd() {
    port=$(etcd_ports) && port=${port% *}
    for PID in $(etcd_process); do
        URL=$(variable_of "$PID" ETCD_LISTEN_CLIENT_URLS | sed -n "s|^\(https*\)://[^,]*:$port\$|\1://127.0.0.1:$port|p")
        [ -z "$URL" ] || return 0
    done
    fail "etcd $ETCD is not listening on port $port"
}

# Sets $pki and $client to the folder and the name of the API server's certificate. nodeup puts it into /srv/kubernetes
# (ContainerOS: /etc/srv/kubernetes), until kops 1.21 into /etc/kubernetes/pki.
find_client_certificate() {
    client=etcd-client
    for pki in /srv/kubernetes/kube-apiserver /etc/srv/kubernetes/kube-apiserver /etc/kubernetes/pki/kube-apiserver; do
        [ ! -e $pki/etcd-ca.crt ] || break
    done
    [ "$ETCD" != cilium ] || { pki=/etc/kubernetes/pki/cilium && client=etcd-client-cilium; }
}

# The etcdctl beside the running etcd, with the certificates of the API server.
etcdctl() {
    find_etcd || return
    find_client_certificate
    bin=/proc/$PID/root$(dirname "$(readlink "/proc/$PID/exe")")
    export ETCDCTL_ENDPOINTS="$URL" # no options: etcdctl ends when it finds a setting in both places
    case $URL in https*) export ETCDCTL_CACERT="$pki/etcd-ca.crt" ETCDCTL_CERT="$pki/$client.crt" ETCDCTL_KEY="$pki/$client.key" ;; esac
    case $bin in */etcd-v3.[4-9]*) ;; *) export ETCDCTL_API=3 ;; esac # until etcd 3.3 the default is 2
    "$bin/etcdctl" "$@" </dev/null
}

# Prints the name of this node if its member answers a linearizable read, which needs a leader.
answers_read() {
    etcdctl get --prefix --keys-only --limit 1 / >/dev/null && node_name
}

# Succeeds if a request is committed and applied, which a read does not show. The list of alarms goes through Raft, and changes
# neither a key nor the revision (etcd 3.5.35, server/etcdserver/v3_server.go, Alarm). After receiving the leader's whole database,
# etcd 3.6 and 3.7 can log "too many requests" until the next commit, which this causes.
commits() { # timeout
    etcdctl --command-timeout "$1" alarm list >/dev/null
}

# Prints everything that this member holds. Needs no leader, but a member that was started without one answers nobody. etcdctl
# would wait for it for ever, so it is asked for its status first.
save_data() ( # [filter, such as gzip]
    folder=$(mktemp -d /var/tmp/etcd.XXXXXX) || exit
    trap 'rm -r "$folder"' EXIT # the copy contains every Secret
    trap 'exit 130' INT TERM HUP PIPE
    { etcdctl endpoint status && etcdctl snapshot save "$folder/db"; } >"$folder/log" 2>&1 || { cat "$folder/log" >&2 && exit 1; }
    [ $# != 0 ] || set -- cat
    send_file "$folder/db" "$@"
)

# Prints the files of this member as an archive. Only for a member without a leader, whose files stand still.
save_files() {
    find_etcd || return
    data=$(data_of "$PID") && refuse_hanging "$(volume_of "$data")" && tar -cf - -C "$data" .
}

data_of() ( # process of etcd
    folder=$(variable_of "$1" ETCD_DATA_DIR) && [ -n "$folder" ] && echo "/proc/$1/root$folder"
)

volume_of() { # path
    set -- "${1##*/master-}" && echo "${1%%/*}"
}

# Prints a hash of what this member holds at a revision, in the form of `etcdctl endpoint hashkv`, which came with etcd 3.3.
hash_data() ( # revision
    export ETCDCTL_COMMAND_TIMEOUT=5m # the default of 5 s is too short for a large database on a newly restored volume
    version=$(etcdctl version) || exit
    case $version in *'version: 3.'[012].*) hash_keys "$1"; exit ;; esac
    if answer=$(etcdctl endpoint hashkv --rev "$1" --write-out json 2>&1); then
        printf '%s\n' "$answer" | grep '^\[' # without warnings
        exit
    fi
    # etcd 3.4 refuses the revision of its last compaction, even if that is still its current revision.
    case $answer in *'has been compacted'*) current=$(etcdctl endpoint hashkv --write-out json) || exit ;; *) current= ;; esac
    case $current in *"\"revision\":$1"[,\}]*) printf '%s\n' "$current" ;; *) fail "cannot hash the data of $ETCD: $answer" ;; esac
)

# sh has no pipefail, so a failure of etcdctl is reported on a separate file descriptor.
hash_keys() ( # revision
    is_strict || { strictly hash_keys "$@"; exit; }
    sum=$({ { etcdctl get --prefix --consistency=s --rev "$1" '' || echo FAILED >&3; } | sha256sum; } 3>&1) || exit
    case $sum in *FAILED*) fail "cannot read the keys of $ETCD" ;; *) printf '[{"HashKV":{"hash":"%s"}}]' "${sum%% *}" ;; esac
)

# Prints the first key of every 500, in Base64, and a checksum of those keys and their values. The first page has an empty name.
page_checksums() ( # revision
    is_strict || { strictly page_checksums "$@"; exit; }
    from=
    while page=$(read_page "$1" "$(printf %s "$from" | base64 -d)" 501); do
        echo "$from $(printf '%s\n' "$page" | head -n 500 | sha256sum | cut -d ' ' -f 1)"
        from=$(printf '%s\n' "$page" | sed -n '501s/^"key":"\([^"]*\)".*/\1/p')
        [ -n "$from" ] || exit 0
    done
    exit 1
)

# Prints a checksum of all keys and values. Unlike hash_data, it does not depend on the history.
hash_pages() ( # revision
    is_strict || { strictly hash_pages "$@"; exit; }
    pages=$(page_checksums "$1") && sum=$(printf %s "$pages" | sha256sum) && echo "${sum%% *}"
)

# Prints that checksum as a line of data_hashes in commands.sh.
report_hash_pages() ( # revision
    sum=$(hash_pages "$1") && echo "$INSTANCE $sum 0"
)

# Prints each key of one such page, in Base64, and a checksum of its value.
key_checksums() ( # revision, first key
    is_strict || { strictly key_checksums "$@"; exit; }
    page=$(read_page "$1" "$2" 500) || exit
    printf '%s\n' "$page" | while IFS= read -r pair; do
        key=${pair#'"key":"'} && sum=$(printf %s "$pair" | sha256sum) && echo "${key%%'"'*} ${sum%% *}"
    done
)

# Prints a line of JSON fields for each key, without its value, and then the revision. An empty first key means all.
list_keys() ( # first key
    is_strict || { strictly list_keys "$@"; exit; }
    revision=$(etcdctl get --write-out json -- / | sed -n 's/.*"revision":\([0-9]*\).*/\1/p') from=$1
    while [ -n "$revision" ] && page=$(read_page "$revision" "$from" 2001 --keys-only); do
        printf '%s\n' "$page" | head -n 2000
        from=$(printf '%s\n' "$page" | sed -n '2001s/^"key":"\([^"]*\)".*/\1/p' | base64 -d)
        [ -n "$from" ] || { echo "revision=$revision" && exit; }
    done
    exit 1
)

# Prints a line of JSON fields for each key, as this member has it. An empty first key means all.
read_page() ( # revision, first key, count, [option]
    answer=$(etcdctl get --from-key --consistency=s --rev "$1" --limit "$3" ${4:-} --write-out json -- "$2") || exit
    printf '%s\n' "$answer" | tr '{}' '\n\n' | sed -n '/^"key":/p'
)

mount_points() { # volume, or a pattern
    sed -n "s|^[^ ]* \(/mnt/[^ ]*master-$1\) .*|\1|p" /proc/mounts
}

# Prints a line for each etcd volume that this node has mounted, or has tried to mount: its id, and the result of probe_volume.
probe_volumes() (
    is_strict || { strictly probe_volumes; exit; }
    for volume in $({ mount_points 'vol-[^ /]*' && printf '%s\n' /mnt/master-vol-* /mnt/disks/master-vol-*; } |
        sed -n 's|.*/master-\(vol-[0-9a-z]*\)$|\1|p' | sort -u); do
        { result=$(probe_volume "$volume") && echo "$volume $result"; } &
    done
    wait
)

# Prints works, unmounted, slow, unknown, or a failure: hangs, read_only or io_errors. It prints nothing for a volume without a
# device. A process that waits for a hanging volume ignores every signal, so the probe runs on its own and is never killed. While
# it runs, no second one starts.
probe_volume() ( # volume
    folder=$(mount_points "$1" | head -n 1) && device=$(device_of "$1") && [ -n "$folder$device" ] || exit
    probe=$PROBES/$1
    mkdir -p "$PROBES" 2>/dev/null && exec 9>"$probe.lock" || { echo unknown && exit; }
    flock -n -E 75 9
    case $? in
        0)
            echo "$(uptime_seconds) $(uptime_seconds) $(completed_io "$device")" >"$probe.progress"
            start_probe "$device" "$folder" >"$probe.said"
            ;;
        75) ;;
        *) echo unknown && exit ;;
    esac
    exec 9>&-
    asked=$(uptime_seconds)
    until said=$(flock -w 1 -E 75 "$probe.lock" cat "$probe.said") || [ $? != 75 ]; do
        ! report_delay "$probe.progress" "$device" "$asked" || exit 0
    done
    case $said in
        *'Read-only file system'*) echo read_only ;;
        *'Input/output error'* | *'Structure needs cleaning'* | *'Bad message'*) echo io_errors ;;
        *succeeded*) if [ -n "$folder" ]; then echo works; else echo unmounted; fi ;;
        *) echo unknown ;;
    esac
)

# A script that copies the start of device $1 to file $2, past the page cache. The dd of uutils before 0.10.0 does not align its buffer,
# which most devices refuse (uutils issue 12085).
READ_DIRECTLY='dd if="$1" of="$2" bs=65536 count=1 iflag=direct || python3 -I -c "import mmap, os, sys
aligned = mmap.mmap(-1, 65536)
os.readv(os.open(sys.argv[1], os.O_RDONLY | os.O_DIRECT), [aligned])
sys.stdout.buffer.write(aligned)" "$1" >"$2"'

# Reads past the page cache, and commits a new time of the top folder, which needs no free space. Neither mount options nor logs
# show every failure: from Linux 6.12 on, a file system that has become read-only is still listed as rw.
start_probe() { # device or '', mount point or ''
    LC_ALL=C setsid sh -c 'outcome=succeeded
        [ -z "$1" ] || said=$(sh -c "$3" sh "$1" /dev/null 2>&1) || outcome=$said
        case $outcome in *"Input/output error"*) echo "$outcome" && exit ;; esac
        [ -z "$2" ] || { cd "$2" && touch -c . && sync -d .; } || exit
        [ -z "$2" ] || { ls -lR data pki; cat state; } >/dev/null
        echo "$outcome"' sh "$1" "$2" "$READ_DIRECTLY" </dev/null 2>&1 7>&- &
}

# Succeeds once a probe has had its time. A volume that still completes requests is only slow, or is loading from its snapshot.
# The file has the start of the probe, when progress was last seen, and completed_io then. The first look cannot tell how old it is.
report_delay() ( # file, device, since when the caller has been looking
    read -r started progressed count <"$1" || exit
    now=$(uptime_seconds) latest=$(completed_io "$2")
    [ "$latest" = "$count" ] || { progressed=$now && echo "$started $now $latest" >"$1"; }
    [ $((now - progressed)) -lt 20 ] || { echo hangs && exit; }
    [ $((now - started)) -ge 25 ] && [ "$progressed" -gt $(($3 + 2)) ] && echo slow
)

# Prints nothing if the node has no such device. Only Nitro instances name the devices of volumes that are not mounted.
device_of() ( # volume
    for device in $(sed -n "s|^\([^ ]*\) /mnt/[^ ]*master-$1 .*|\1|p" /proc/mounts) \
        "/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol${1#vol-}"; do
        [ ! -b "$device" ] || { echo "$device" && exit; }
    done
)

# Prints the MiB that were read and the sectors that were written. A few reads may still succeed while all writes hang.
completed_io() ( # device
    [ -n "$1" ] && numbers=$(stat -Lc '0x%t 0x%T' "$1") || exit
    counters=/sys/dev/block/$(printf %d:%d $numbers)/stat
    [ -e "$counters" ] && awk '{ print int($3 / 2048) "+" $7 }' "$counters"
)

# Succeeds if etcd-manager would format this volume at its next mount, because blkid exits 2 (mount-utils 0.35.3, mount_linux.go).
# While the volume is mounted, blkid itself would find the superblock in the page cache.
lacks_file_system() ( # volume
    device=$(device_of "$1") && [ -n "$device" ] && start=$(mktemp "$PROBES/start.XXXXXX") || exit
    trap 'rm "$start"' EXIT
    if ! said=$(LC_ALL=C sh -c "$READ_DIRECTLY" sh "$device" "$start" 2>&1); then
        case $said in
            *'Input/output error'*) exit 0 ;;
            *'No such device'*) exit 1 ;; # it was detached meanwhile
        esac
        [ ! -b "$device" ] || report_failure dd 1
        exit 1
    fi
    blkid -p "$start" >/dev/null 2>&1
    code=$?
    case $code in 2) ;; 0 | 8) false ;; *) report_failure blkid $code ;; esac # 8: it has found several
)

has_failed_root() {
    LC_ALL=C touch -ac "$MANIFESTS" "${RECORD%/*}" "${RECORD%/*/*}" 2>&1 | grep -qE 'Read-only file system|Input/output error'
}

# Sets $probed to the output of probe_volumes, once per command.
probe_once() {
    [ -n "${probed+yes}" ] || probed=$(probe_volumes)
}

# Succeeds if probe_once has found that the volume with this file has failed.
is_on_failed_volume() { # path
    for failed in $(printf '%s\n' "${probed:-}" | awk '$2 ~ /^(hangs|read_only|io_errors)$/ { print $1 }'); do
        case $1/ in */master-"$failed"/*) return 0 ;; esac
    done
    return 1
}

# Prints the mount points of the etcd volumes, without those that probe_once has found to fail.
usable_mount_points() (
    folders=$(mount_points 'vol-[^ /]*') || exit
    for folder in $folders; do is_on_failed_volume "$folder" || echo "$folder"; done
)

# Fails if a volume was skipped. `recover` has its own steps for that one.
report_skipped_volumes() (
    result=0
    for folder in $(mount_points 'vol-[^ /]*'); do
        ! is_on_failed_volume "$folder" || fail "$(volume_of "$folder") has failed, and was skipped" || [ -n "${RUN:-}" ] || result=1
    done
    exit $result
)

# Prints the ids of the mounted etcd volumes that hold no member. They can belong to any etcd cluster.
empty_volumes() (
    is_strict || { strictly empty_volumes; exit; }
    probe_once && folders=$(usable_mount_points) || exit
    for folder in $folders; do
        if is_empty_volume "$folder"; then echo "${folder##*/master-}"; fi
    done
)

# The rule of etcd-manager (v3.0.20260707, pkg/etcd/etcdserver.go, isDiskEmpty). A volume that cannot be read is not empty.
is_empty_volume() ( # mount point
    cd "$1" && found=$(briefly find . -maxdepth 2 '(' -path ./state -o -path './data/*' -o -path './data-trashcan/*' ')') &&
        [ -z "$found" ]
)

# nodeup gives every node with an API server a kubectl, and this kubeconfig for https://127.0.0.1 (kops 1.12.0 and v1.36.2,
# nodeup/pkg/model/kubectl.go and context.go).
ask_api_server() { # path
    kubectl --kubeconfig /var/lib/kubectl/kubeconfig --request-timeout 10s get --raw "$1" </dev/null
}

# Prints a line for each Node object, with its provider id and addresses.
registered_nodes() {
    kubectl --kubeconfig /var/lib/kubectl/kubeconfig --request-timeout 60s get nodes </dev/null \
        -o 'jsonpath={range .items[*]}node={.spec.providerID} {.metadata.name} {.status.addresses[*].address}{"\n"}{end}'
}

# Succeeds if the API server of this node is ready. Otherwise it names the checks that fail.
api_ready() (
    answer=$(ask_api_server /readyz 2>&1) && exit
    case $answer in *'(NotFound)'*) answer=$(ask_api_server /healthz 2>&1) && exit ;; esac # old versions have no /readyz
    checks=$(printf '%s\n' "$answer" | grep -o '\[-\][^ ]*' | cut -c 4- | xargs)
    [ -z "$checks" ] || answer="Failed checks: $checks"
    fail "the API server is not ready. $(printf '%s\n' "$answer" | tail -n 1)"
)

# Prints the versions of etcd that etcd-manager has here. It starts data of exactly these, and reads backups of the same minor version.
etcd_versions() (
    is_strict || { strictly etcd_versions; exit; }
    for pid in $(processes -x etcd-manager); do
        printf '%s\n' "/proc/$pid/root/opt"/*
    done | sed -n 's|.*/etcd-v\([0-9]*\.[0-9]*\.[0-9]*\).*|\1|p' | sort -uV
)

# Succeeds if etcd-manager has the program that restores a backup of this minor version: etcdctl, or etcdutl from etcd 3.6 on
# (v3.0.20260512, pkg/etcd/etcdprocess.go). kops provides etcdutl only with image volumes (v1.36.2, etcdmanager/model.go).
# An image volume has its programs in usr/local/bin.
can_restore() ( # minor version
    program=$(restore_program_name "$1")
    managers=$(processes -x etcd-manager) || exit
    [ -n "$managers" ] || fail "etcd-manager is not running, so its etcd versions are unknown" || exit
    for pid in $managers; do
        for file in "/proc/$pid/root/opt/etcd-v$1".*/"$program" "/proc/$pid/root/opt/etcd-v$1".*/usr/local/bin/"$program"; do
            # A link leads to a path in the container, which does not exist out here.
            if [ -e "$file" ] || [ -L "$file" ]; then exit 0; fi
        done
    done
    fail "etcd-manager does not include $program $1, which is needed to restore the backup"
)

restore_program_name() { # minor version
    case $1 in 3.[0-5]) echo etcdctl ;; *) echo etcdutl ;; esac
}

# Removes the keys and certificates that a snapshot caught before they were on the disk, always both of a pair. etcd-manager makes
# new ones. It starts with neither an empty key nor an empty certificate (v3.0.20260707, pkg/pki/fs.go).
remove_empty_keys() (
    probe_once && folders=$(usable_mount_points) || exit
    result=0
    for folder in $folders; do
        files=$(find "$folder" -path '*master-vol-*/pki/*' '(' -name '*.key' -o -name '*.crt' ')' -empty) || result=1
        for file in $files; do echo "$file" && rm -f "${file%.*}.key" "${file%.*}.crt" || exit; done
    done
    report_skipped_volumes && exit $result
)

# Sets RUNTIME to the client that manages the pods of this node. kops 1.34 and newer install only ctr. A node can have several
# clients, such as ctr next to Docker, so the one that lists a running pod is preferred.
find_runtime() {
    answering=
    for RUNTIME in crictl ctr docker; do
        command -v $RUNTIME >/dev/null && listed=$(pod_containers '') || continue
        [ -z "$listed" ] || return 0
        answering=${answering:-$RUNTIME}
    done
    RUNTIME=$answering
    [ -n "$RUNTIME" ] || fail "the container runtime does not respond to crictl, ctr or docker. Check: systemctl status containerd"
}

# Prints the running containers of the pods whose names begin with this prefix. For crictl, a sandbox represents its pod.
pod_containers() ( # prefix
    case $RUNTIME in
        crictl) timeout 30 crictl pods --quiet --state ready --name "^$1" ;;
        docker) timeout 30 docker ps --quiet --filter "name=_$1" ;;
        ctr)
            all=$(timeout 30 ctr -n k8s.io containers ls -q "labels.\"io.kubernetes.pod.name\"~=\"^$1\"") &&
                tasks=$(timeout 30 ctr -n k8s.io tasks ls) || exit
            for id in $all; do printf '%s\n' "$tasks" | awk -v id="$id" '$1 == id && $3 != "STOPPED" { print id }'; done
            ;;
    esac
)

signal_container() { # TERM or KILL, container
    case $RUNTIME in
        crictl) timeout 30 crictl stopp "$2" ;;
        docker) timeout 30 docker kill --signal "$1" "$2" ;;
        ctr) timeout 30 ctr -n k8s.io tasks kill --all --signal "SIG$1" "$2" ;;
    esac
}

# Prints the main processes of these pods, without asking the runtime: it lists no container for an etcd that hangs after its
# etcd-manager has ended.
pod_processes() ( # prefix
    case $1 in
        etcd-manager-?*)
            ETCD=${1#etcd-manager-} && ETCD=${ETCD%%-*}
            manager_processes && etcd_process
            ;;
        etcd*) for ETCD in main events cilium leases; do pod_processes "etcd-manager-$ETCD" || exit; done ;;
        *) processes -x "$(printf %.15s "$1")" ;; # Linux keeps 15 characters of a process name
    esac
)

manager_processes() {
    processes -f -- "etcd-manager .*--volume-name-tag=k8s.io/etcd/$ETCD( |\$)"
}

# Compares with the old ids, because the kubelet starts new containers at once if the manifest is in place.
have_ended() { # prefix, containers, processes
    for pid in $3; do [ ! -e "/proc/$pid" ] || return 1; done
    running=$(pod_containers "$1") || return
    for id in $2; do case $running in *"$id"*) return 1 ;; esac; done
}

# Ends the pods whose names begin with these prefixes. The kubelet restarts a pod if its manifest is in place.
end_pods() ( # prefix...
    check_identity && find_runtime || exit
    for pod; do
        pids=$(pod_processes "$pod") && containers=$(pod_containers "$pod") || fail "cannot list pod $pod" || exit
        [ -n "$pids$containers" ] || { echo "$INSTANCE: pod $pod is not running" && continue; }
        for signal in TERM KILL; do
            # A container may end by itself in between, so only the check decides.
            errors=$(for id in $containers; do signal_container $signal "$id" 2>&1 >/dev/null; done)
            if within 10 have_ended "$pod" "$containers" "$pids"; then echo "$INSTANCE: pod $pod has ended" && continue 2; fi
        done
        [ -z "$errors" ] || printf '%s\n' "$errors" >&2
        for pid in $pids; do ps -o pid=,stat=,comm= -p "$pid" >&2; done
        fail "pod $pod is still running after SIGKILL" || exit
    done
)

has_booted() (
    state=$(unit_state kops-configuration.service) && [ "$state" != activating ]
)

# systemctl also fails for a unit that is not active, but it then prints the state.
unit_state() ( # unit
    state=$(systemctl is-active "$1") || { code=$? && [ -n "$state" ]; } || report_failure systemctl $code || exit
    echo "$state"
)

# nodeup writes the manifests and starts the kubelet at every boot (kops v1.34.3, nodeup/pkg/model/manifests.go). Until it has
# finished, it can start etcd on a node that was reported as stopped.
check_manifest() { # name
    check_identity || return
    has_booted || echo "$INSTANCE: the node is still booting. Waiting up to 5 minutes for kops-configuration.service" >&2
    within 300 has_booted || fail "the node is still booting. Check: journalctl -u kops-configuration" || return
    has_manifest $MANIFESTS "$1" || has_manifest $ASIDE "$1" ||
        fail "no $1 manifest in $MANIFESTS or $ASIDE. If the node was just launched, try again in a minute"
}

# Prints the files from which a kubelet would run this pod. It reads every file whose name does not begin with a dot, including a
# copy such as etcd-main.manifest.bak (kubernetes issue 129364).
manifests_in() ( # folder, name
    case $2 in etcd-*) pod=etcd-manager-${2#etcd-} ;; *) pod=$2 ;; esac
    for file in "$1"/*; do
        [ -f "$file" ] || continue
        case $file in "$1/$2"*.manifest) echo "$file" && continue ;; esac
        # The first name in a manifest is that of its pod.
        names=$(grep -aoE "(^|[{,]) *\"?name\"?: *[\"']?[a-z0-9-]+" "$file") || [ $? = 1 ] || exit
        case $(printf '%s\n' "$names" | sed -n '1s/.*[^a-z0-9-]//p') in "$pod"*) echo "$file" ;; esac
    done
)

has_manifest() { # folder, name
    [ -n "$(manifests_in "$1" "$2")" ]
}

move_manifests() ( # name, from, to
    manifests=$(manifests_in "$2" "$1") || exit
    [ -z "$manifests" ] || printf '%s\n' "$manifests" | while IFS= read -r manifest; do
        mv "$manifest" "$3/" || exit
        case $manifest in *.manifest) ;; *) echo "$INSTANCE: moved $manifest too, because the kubelet runs such copies" >&2 ;; esac
    done
)

# Runs a command while the kubelet is stopped; containers keep running. Until a kubelet has seen an API server, it ends no pod whose
# manifest was removed, and starts none whose manifest was replaced. The restart also clears its back-off for crashed containers.
without_kubelet() ( # command...
    systemctl stop kubelet || fail "cannot stop the kubelet" || exit
    "$@"
    result=$?
    start_kubelet && exit $result
)

start_kubelet() {
    systemctl start kubelet || fail "cannot start the kubelet. Check: journalctl -u kubelet"
}

restart_kubelet() {
    check_identity && without_kubelet true && echo "$INSTANCE: the kubelet was restarted"
}

# Stops etcd and the API server of this node, and unmounts these volumes. Exits 3 if main had to be restarted and did not come back.
# With KEEP_OTHER_ETCDS, it exits 4 instead of restarting another etcd cluster.
stop_here() ( # volume...
    check_manifest "etcd-$ETCD" && find_runtime && refuse_hanging "$@" || exit
    name=$(node_name)
    [ -n "${RUN:-}" ] || note_revision
    without_kubelet remove_pods || exit
    for volume; do release_volume "$volume" || exit; done
    left=$(pod_processes kube-apiserver && pod_processes "etcd-manager-$ETCD") || exit
    [ -z "$left" ] || fail "etcd $ETCD or the API server is still running, PID" $left || exit
    echo "$name: etcd $ETCD and the API server are stopped"
)

# Keeps the member's revision for compare_revisions, until the API server starts. A member that has started without a quorum does not answer.
note_revision() (
    revision=$(etcdctl endpoint status --write-out fields 2>/dev/null | sed -n 's/^"Revision" : //p')
    [ -z "$revision" ] || { mkdir -p "$REVISIONS" && echo "$revision $(node_name)" >"$REVISIONS/$ETCD"; }
)

noted_revision() {
    on_existing cat "$REVISIONS/$ETCD"
}

# Stops etcd on this node. The API server keeps running, and the volume stays mounted.
stop_manager() (
    check_manifest "etcd-$ETCD" && find_runtime && without_kubelet remove_manager || exit
    left=$(pod_processes "etcd-manager-$ETCD") || exit
    [ -z "$left" ] || fail "etcd $ETCD is still running, PID" $left || exit
    echo "$INSTANCE: etcd $ETCD is stopped"
)

# Stops only the etcd-manager of a failed volume, and unmounts the volume. The API server keeps running, but uses only this member.
release_failed() ( # volume
    check_manifest "etcd-$ETCD" && find_runtime && refuse_hanging "$1" || exit
    without_kubelet remove_manager && release_volume "$1" && echo "$INSTANCE: etcd $ETCD is stopped, and $1 is unmounted"
)

remove_manager() {
    mkdir -p $ASIDE && move_manifests "etcd-$ETCD" $MANIFESTS $ASIDE && end_pods "etcd-manager-$ETCD" >/dev/null
}

# Whatever touches such a volume hangs too.
refuse_hanging() ( # volume...
    for volume; do
        [ -z "$(mount_points "$volume")" ] || [ "$(probe_volume "$volume")" != hangs ] ||
            fail "$volume hangs, so only a stop of the node releases it. See runbooks/volume-failed.md, A volume hangs" || exit
    done
)

# For a node that runs an API server and no etcd.
stop_api_server() (
    check_manifest kube-apiserver && find_runtime && without_kubelet remove_api_server || exit
    echo "$INSTANCE: the API server is stopped"
)

remove_api_server() {
    mkdir -p $ASIDE && move_manifests kube-apiserver $MANIFESTS $ASIDE && end_pods kube-apiserver >/dev/null
}

remove_pods() {
    mkdir -p $ASIDE && move_manifests kube-apiserver $MANIFESTS $ASIDE && move_manifests "etcd-$ETCD" $MANIFESTS $ASIDE &&
        end_pods kube-apiserver "etcd-manager-$ETCD" >/dev/null
}

# A container that was started after the mount keeps a copy of the mount, and EC2 then never detaches the volume. The etcd-manager
# of another etcd cluster is such a container, so it is restarted. Other containers keep running.
release_volume() { # volume
    note_volume "$1" 2>/dev/null # a failed volume must be released all the same
    within 30 unmount_volume "$1" 2>/dev/null || unmount_volume "$1" ||
        report_users "$1" 'is in use and cannot be unmounted' || return
    for other in main events cilium leases; do
        for pid in $(pod_processes "etcd-manager-$other"); do
            ! grep -qs "/master-$1 " "/proc/$pid/mounts" || restart_other_etcd $other || return
        done
    done
    within 10 unmount_copies "$1" || report_users "$1" "is still mounted by process $(mount_holders "$1" | xargs)"
}

# Succeeds if no copy of the mount is left. The kernel refuses to unmount one that is in use. A container need not have umount, so
# that of the node enters its mount namespace. It needs the PID namespace too, to find itself in the container's /proc.
unmount_copies() ( # volume
    for pid in $(mount_holders "$1"); do
        sed -n "s|^[^ ]* \([^ ]*/master-$1\) .*|\1|p" "/proc/$pid/mounts" |
            xargs -r timeout 30 nsenter --target "$pid" --pid umount --namespace "/proc/$pid/ns/mnt" --no-canonicalize --no-mtab --internal-only
    done 2>/dev/null
    [ -z "$(mount_holders "$1")" ]
)

# Fails with the commands that release a volume. They do not need the Kubernetes API.
report_users() ( # volume, what is wrong with it
    fail "$1 $2"
    volume_users "$1" | sed -n "s/^process=/It is used by process /p; s/^pod=/To restart its pod, run: on_node $INSTANCE end_pods /p" >&2
    exit 1
)

# If main was serving, it must serve again before it is restarted on the next node. Otherwise it would lose its quorum.
restart_other_etcd() ( # etcd cluster
    [ -z "${KEEP_OTHER_ETCDS:-}" ] || exit 4
    ETCD=$1 must_serve=
    if [ "$ETCD" = main ] && answers_read >/dev/null 2>&1; then must_serve=yes; fi
    end_pods "etcd-manager-$ETCD" >/dev/null || exit
    [ -z "$must_serve" ] || within 180 answers_read >/dev/null 2>&1 ||
        fail "etcd main was restarted to release the volume, and is not serving again" || exit 3
)

unmount_volume() { # volume
    folder=$(mount_points "$1")
    [ -z "$folder" ] || umount "$folder"
}

mount_holders() { # volume
    grep -ls "/master-$1 " /proc/[0-9]*/mounts | cut -d / -f 3
}

# Prints the first processes that keep a volume mounted, other than those of etcd, and their pods.
volume_users() ( # volume
    ours=" $(pod_processes etcd | xargs) "
    users=$(find /proc/[0-9]*/cwd /proc/[0-9]*/fd -maxdepth 1 -lname "*/master-$1*" 2>/dev/null | cut -d / -f 3 | sort -un)
    [ -n "$(mount_points "$1")" ] || users=$(mount_holders "$1")
    for pid in $users; do
        case $ours in *" $pid "*) continue ;; esac
        echo "process=$pid ($(tr -cd '[:alnum:]._-' <"/proc/$pid/comm"))"
        pod_of "$pid" | sed '/^etcd-manager-/d; s/^/pod=/'
    done 2>/dev/null | awk '/^process=/ { count++ } count <= 3 && !seen[$0]++'
)

# The cgroup of a process has the id of its container. With every runtime, the kubelet links POD_NAMESPACE_CONTAINER-ID.log.
pod_of() ( # process
    container=$(grep -oE '[0-9a-f]{64}' "/proc/$1/cgroup" | tail -n 1)
    [ -z "$container" ] || find /var/log/containers -name "*-$container.log" | sed 's|.*/||; s/_.*//'
)

# Notes the traces of a restore on a volume, because cancel_restore asks after the volume was detached. A restore empties the state
# file, moves the data to data-trashcan, and starts a quarantined cluster (v3.0.20260707, pkg/etcd/etcdserver.go).
note_volume() ( # volume
    folder=$(mount_points "$1") && [ -n "$folder" ] && mkdir -p "$UNMOUNTED/$ETCD" && exec >"$UNMOUNTED/$ETCD/$1" && cd "$folder" || exit
    briefly find . -maxdepth 2 -path './data-trashcan/*' -printf "$1 %P %Cs %CY-%Cm-%Cd %CH:%CM %CZ\n" || exit
    if [ -e state ]; then
        state=$(briefly od -An -v -t x1 -w65536 state) || exit
        case $state in '' | *' 20 01') echo "$1 unfinished" ;; esac # its last field is `quarantined`
    fi
    echo "$1 read"
)

# Prints those notes, for the volumes of $ETCD that were unmounted since its last start.
noted_volumes() {
    on_existing cat "$UNMOUNTED/$ETCD"/*
}

# Starts a pod and waits for its process. For etcd this is etcd-manager, which may then wait for a volume. etcd-manager looks for its
# volume only until it has one, so it is restarted if etcd is not running.
start_here() ( # etcd or kube-apiserver, [--no-wait]
    select_pod "$1" && check_manifest "$MANIFEST" && server=$($FIND_SERVER) || exit
    case $1 in etcd*) rm -rf "${UNMOUNTED:?}/$ETCD" ;; *) rm -rf "$REVISIONS" ;; esac
    if [ -n "$server" ]; then
        move_manifests "$MANIFEST" $ASIDE $MANIFESTS && start_kubelet || exit
    else
        find_runtime && without_kubelet replace_pod || exit
    fi
    [ "${2:-}" = --no-wait ] || wait_for_pod
)

# Restarts a pod, unless it was stopped on purpose.
restart_here() ( # etcd or kube-apiserver
    select_pod "$1" && check_manifest "$MANIFEST" || exit
    has_manifest $MANIFESTS "$MANIFEST" || fail "$PROGRAM was stopped by stop_etcd, so it is not restarted" || exit
    find_runtime && without_kubelet replace_pod && wait_for_pod
)

select_pod() { # etcd or kube-apiserver
    case $1 in
        etcd*)
            MANIFEST=etcd-$ETCD POD=etcd-manager-$ETCD PROGRAM="etcd-manager for $ETCD"
            FIND_SERVER=etcd_process FIND_STARTED=manager_processes
            ;;
        *)
            MANIFEST=$1 POD=$1 PROGRAM=$1
            FIND_SERVER="pod_processes $1" FIND_STARTED="pod_processes $1"
            ;;
    esac
}

replace_pod() {
    end_pods "$POD" >/dev/null && move_manifests "$MANIFEST" $ASIDE $MANIFESTS
}

wait_for_pod() {
    within 120 keeps_running $FIND_STARTED || fail "$PROGRAM did not start. Check: journalctl -u kubelet" || return
    echo "$(node_name): $PROGRAM is running"
}

# A program that crashes at once also has a process for a moment.
keeps_running() { # command that prints processes
    first=$("$@" | head -n 1) && [ -n "$first" ] && sleep 2 && [ -e "/proc/$first" ]
}

# Prints the state of this node for `recover`, one NAME=VALUE per line. It changes no data. It fails if a fact cannot be read,
# unless that concerns only one volume or one log: see describe_part.
# With --no-wait, a member that reports no leader is not given time to elect one. For --silent, see is_known_silent.
describe_here() ( # [--silent=LIST], [--no-wait], etcd cluster...
    # With a failed root volume, the answer says so, and has whatever can still be read.
    is_strict || has_failed_root || { strictly describe_here "$@"; exit; }
    waits=yes known_silent=
    case ${1:-} in --silent=*) known_silent=${1#*=} && shift ;; esac
    [ "${1:-}" != --no-wait ] || { waits=no && shift; }
    echo "identified=$(check_identity 2>/dev/null && echo yes)"
    echo "booted=$(has_booted && echo yes)"
    echo "time=$(date +%s)"
    echo "kubelet=$(unit_state kubelet)"
    echo "runtime=$(find_runtime 2>/dev/null && echo "$RUNTIME")"
    echo "etcd_versions=$(etcd_versions 2>/dev/null | xargs)"
    command -v curl >/dev/null || echo "lacks_curl=yes"
    echo "lock=$(lock_holder)"
    [ ! -e "$RECORD" ] || echo "record=$(base64 -w 0 "$RECORD")"
    echo "mounted_volumes=$(mount_points 'vol-[^ /]*' | sed 's|.*/master-||' | xargs)"
    probe_once && printf '%s\n' "$probed" | sed -n 's/ /.probe=/p'
    for volume in $(printf '%s\n' "$probed" | awk '$2 ~ /^(read_only|io_errors|unmounted)$/ { print $1 }'); do
        ! lacks_file_system "$volume" || echo "$volume.no_file_system=yes"
    done
    ! has_failed_root || echo "root_failed=yes"
    empty=
    for folder in $(usable_mount_points); do
        volume=${folder##*/master-}
        if describe_part "$volume" is_empty_volume "$folder"; then empty="$empty $volume"; fi
        describe_part "$volume" describe_volume "$folder"
    done
    echo "empty_volumes=${empty# }"
    servers=$(pod_processes kube-apiserver) || exit
    echo "api_server=$(echo "$servers" | head -n 1)"
    # Without a quorum, each of these questions takes seconds to time out, so they are asked at the same time.
    [ -z "$servers" ] || describe_api_server &
    asking=$!
    for ETCD; do
        describe_member &
        asking="$asking $!"
    done
    for pid in $asking; do wait "$pid" || exit; done
)

# If the command cannot read something, this adds PART.unread, which invalidates the other lines on that part.
describe_part() { # a volume or ETCD.diagnostics, command...
    part=$1 && shift
    strictly "$@" && return
    [ -z "$failed_programs" ] || echo "$part.unread=$failed_programs"
    return 1
}

# Next to a member without a leader, an API server takes 2 s to report that it is not ready.
describe_api_server() (
    ETCD=main && process=$(etcd_process) || exit
    ! stays_silent || exit 0
    ! is_known_silent read || answers_read_in_time 2>/dev/null || exit 0
    case $waits:$(etcdctl endpoint status --write-out json 2>/dev/null) in no:*'"etcdserver: no leader"'*) exit ;; esac
    echo "api_ready=$(api_ready 2>/dev/null && echo yes)"
)

# Prints nothing for a volume that cannot be read.
describe_volume() ( # mount point
    volume=${1##*/master-} state=
    cd "$1" && space=$(briefly df -Pk . | tail -n 1) || exit 0
    [ ! -e state ] || state=$(briefly base64 -w 0 state) || exit 0
    echo "$volume.state=$state"
    echo "$space" | awk -v volume="$volume" '{ print volume ".used_kib=" $3; print volume ".free_kib=" $4 }'
    echo "$volume.tokens=$(for folder in data etcd-ops/staged; do names_in $folder -A; done | paste -sd ' ')"
    echo "$volume.started=$(names_in pki | paste -sd ' ')"
    last=$(for folder in pki data data-trashcan; do names_in $folder -t; done | sed -n 1p)
    echo "$volume.last_started=$last"
    [ -z "$last" ] || [ ! -d "data-trashcan/$last" ] || echo "$volume.was_reset=yes"
    echo "$volume.inodes=$(on_existing 'briefly stat -c %i' data/* data/*/member/wal | xargs)"
    staged=$(on_existing 'briefly du -skc' etcd-ops/staged etcd-ops/inbox | tail -n 1 | cut -f 1)
    echo "$volume.staged_kib=${staged:-0}"
    for file in etcd-ops/state-before-*; do
        [ ! -e "$file" ] || echo "$volume.${file#*/}=$(briefly base64 -w 0 "$file")"
    done
    [ ! -e etcd-ops/accepted ] || echo "$volume.accepted=$(briefly paste -sd ' ' etcd-ops/accepted)"
    [ ! -e "etcd-ops/recovery-$volume" ] || echo "$volume.record=$(briefly base64 -w 0 "etcd-ops/recovery-$volume")"
    describe_trashcan "$volume"
    describe_etcd_files "$volume"
    on_existing 'stat -c %Y' etcd-ops/damaged-*/data/*/member/wal/*.wal | sed "s/^/$volume.wal_set_aside=/"
    describe_certificates "$volume" pki/*/peers/me.crt pki/*/clients/server.crt
)

names_in() { # folder, [option of ls]
    [ ! -d "$1" ] || briefly ls ${2:-} "$1"
}

# Prints when etcd-manager moved each data directory to its trashcan, and when etcd last wrote to it.
describe_trashcan() ( # volume
    for folder in data-trashcan/*; do
        [ -d "$folder" ] && ! strictly is_unused "$folder" || continue
        written=$(on_existing 'stat -c %Y' "$folder" "$folder/member/snap/db" "$folder"/member/wal/*.wal | sort -n | tail -n 1)
        echo "$1.trashed.${folder#*/}=$(stat -c %Z "$folder") $written"
    done
)

# Prints the time and path of the newest WALs, databases and archives, because somebody may have moved a member's data to another folder.
# e2fsck puts files into lost+found without their names, but a database has bbolt's magic number, and a WAL begins with a checksum record.
# A damaged folder that etcd never opens must not make the whole volume unknown.
describe_etcd_files() ( # volume
    found=$(timeout 10 find . -xdev -ignore_readdir_race '(' -path ./data-trashcan -o \
        -regex '\./etcd-ops/\(damaged-.*\|trashcan-.*\|staged\|inbox\|trial\)' ')' -prune -o \
        -type f -size +0 '(' -name '*.wal' -o -name '*.wal.*' -o -name db -o -name '*.db' -o -name '*.db.*' -o \
        -name '*.tar' -o -name '*.tgz' -o -name '*.gz' -o -name '*.xz' -o -name '*.bz2' -o -name '*.zst' -o -name '*.zip' -o \
        -size +15k ! -name '*.snap' ! -name '*.tmp' -exec sh -c '[ "$(od -An -t x1 -j 16 -N 4 "$0")" = " ed da 0c ed" ] ||
            case $(od -An -t x1 -N 11 "$0") in " 0"?" 00 00 00 00 00 00 "??" 08 04 10") ;; *) false ;; esac' {} ';' ')' \
        -printf '%Ts %P\n' 2>/dev/null) || echo "$1.search_failed=yes"
    # The newest WAL file stands for its folder.
    printf '%s\n' "$found" | sort -rn | tr -c '[:print:]\n' '?' | awk -v volume="$1" '
        { copy = $0; sub(/^[0-9]* /, "", copy); sub(/[^\/]*\.wal$/, "", copy) }
        /^[0-9]/ && !seen[copy]++ { if (++count <= 100) print volume ".etcd_file=" $0 }
        END { if (count > 100) print volume ".search_failed=yes" }'
)

# Succeeds if this data never held a key of its clients. A restore that keeps failing leaves such a directory at each attempt, and
# `recover` would copy each. Without a Raft snapshot, the first WAL file begins with the members and then has every write.
is_unused() ( # data directory
    wal=$1/member/wal/0000000000000000-0000000000000000.wal
    begins_with() { [ -e "$1" ] && head -c 1048576 "$1" | grep -aE "$2" >/dev/null; }
    ! exists "$1"/member/snap/*.snap && begins_with "$wal" peerURLs &&
        ! begins_with "$wal" "$KEY_PREFIXES" && ! begins_with "$1/member/snap/db" "$KEY_PREFIXES"
)

# Certificates are public, and not every image has openssl, so the caller reads their dates.
describe_certificates() ( # prefix, file...
    prefix=$1 && shift
    for file; do
        ! is_readable "$file" || echo "$prefix.certificate.$file=$(sed -n '/^-----END/q; /^-----/!p' "$file" | tr -cd 'A-Za-z0-9+/=')"
    done
)

# Prints line by line, because several members are described at once.
describe_lines() { # name
    cut -c 1-1500 | while IFS= read -r line; do printf '%s=%s\n' "$1" "$line"; done
}

# Prints the warnings and errors since etcd-manager last started etcd, or since its own start. It restarts a failed etcd every 10 s,
# so for an etcd that is only seconds old, the start before it is included.
latest_start() (
    age=$(for pid in $(etcd_process); do ps -o etimes= -p "$pid"; done | head -n 1)
    end_of_log -c 4000000 | tr -d '\000' | awk -v age="${age:-0}" '
        /^etcd-manager$/ { first = previous = count; has_ended = 0; next }
        /] starting etcd with state / { previous = has_ended ? first : count; first = count; has_ended = 0; next }
        /] etcd process exited .datadir|error running etcd: / { has_ended = 1; lines[++count] = $0; next }
        /db file is flocked/ { lines[++count] = $0; next }
        /^I[0-9][0-9][0-9][0-9] |^[{]"level":"(info|debug)"|^[ \t]|^$|^goroutine |^created by |^[^ ]*\(.*\)$/ { next }
        { lines[++count] = $0 }
        END {
            from = (has_ended || age + 0 >= 10) ? first : previous
            for (n = from + 1; n <= count; n++) if (n <= from + 30 || n > count - 30) print lines[n]
        }'
)

kubelet_errors() {
    timeout 10 journalctl -u kubelet --since -10min -o cat --no-pager 2>/dev/null |
        grep -E "^E[0-9]{4} .*etcd-(manager-)?$ETCD" | tail -n 1
}

memory_kills() {
    timeout 10 journalctl -k --since -10min -o cat --no-pager 2>/dev/null | grep -E 'Killed process [0-9]+ \(etcd(-manager)?\)' | tail -n 1
}

# Prints why the leading etcd-manager could not store its latest backup (v3.0.20260707, pkg/etcd/backup.go).
failed_upload() {
    end_of_log -c 200000 | tr -d '\000' | awk '
        /^etcd-manager$|] took backup: |] backup response: / { failure = "" }
        /error copying backup to storage/ { failure = substr($0, index($0, "error copying")) }
        END { if (failure != "") print failure }'
}

# Prints each pair of key and certificate, without the extension, from which etcd-manager cannot start etcd. It replaces only
# missing files, and keeps the certificate of a missing key (v3.0.20260707, pkg/pki/fs.go and certs.go).
damaged_keys() ( # mount point
    is_strict || { strictly damaged_keys "$@"; exit; }
    cd "$1" || exit
    for token in pki/*; do
        for pair in "$token/peers/me" "$token/clients/server"; do is_usable_pair "$pair" || echo "$pair"; done
    done
)

is_usable_pair() ( # path without the extension
    [ ! -e "$1.key" ] || key=$(pem_in_hex "$1.key") || exit
    [ -e "$1.crt" ] || exit 0
    certificate=$(pem_in_hex "$1.crt") && [ -n "${key:-}" ] || exit
    # These bytes of an RSA key are part of its modulus, which its certificate has too.
    case $certificate in *"$(printf %s "$key" | cut -c 101-164)"*) ;; *) false ;; esac
)

# It starts no program, so a failure is that of the file.
is_readable() { # text file
    [ -f "$1" ] && read -r _ <"$1"
}

pem_in_hex() ( # file
    is_readable "$1" && head -n 1 "$1" | grep -qx -e '-----BEGIN [A-Z ]*-----' && tail -n 1 "$1" | grep -qx -e '-----END [A-Z ]*-----' &&
        sed '1d; $d' "$1" | is_base64 && sed '1d; $d' "$1" | base64 -d | od -An -v -t x1 | tr -d ' \n'
)

# base64 exits 1 for invalid input and for its own failure. A second call tells them apart.
is_base64() {
    command base64 -d >/dev/null 2>&1 || { base64 -d </dev/null && false; }
}

manager_flag() { # name
    on_existing cat $MANIFESTS/etcd-"$ETCD"*.manifest $ASIDE/etcd-"$ETCD"*.manifest | grep -o -e "--$1=[^ ]*" | sed -n '1s/^[^=]*=//p'
}

describe_member() (
    managers=$(manager_processes) && process=$(etcd_process) || exit
    echo "$ETCD.store=$(manager_flag backup-store)"
    for flag in cluster-name dns-suffix peer-urls client-urls quarantine-client-urls etcd-insecure; do
        echo "$ETCD.$flag=$(manager_flag $flag)"
    done
    echo "$ETCD.manager=$(echo "$managers" | head -n 1)"
    echo "$ETCD.process=$(echo "$process" | head -n 1)"
    echo "$ETCD.manifest=$(has_manifest $MANIFESTS "etcd-$ETCD" && echo yes)"
    for pid in $process; do describe_process "$pid"; done
    describe_part "$ETCD.diagnostics" describe_warning_signs
    describe_service || describe_failure
)

describe_warning_signs() {
    find_client_certificate
    describe_certificates "$ETCD" "$pki/$client.crt" /etc/kubernetes/pki/etcd-manager-"$ETCD"/*-ca.crt
    failed_upload | describe_lines "$ETCD.failed_upload"
}

describe_failure() (
    describe_part "$ETCD.diagnostics" describe_logs
    for folder in $(usable_mount_points); do describe_part "${folder##*/master-}" describe_keys "$folder" || :; done
)

describe_logs() {
    latest_start | describe_lines "$ETCD.log"
    [ -n "$process" ] || memory_kills | describe_lines "$ETCD.memory_kill"
    [ -n "$managers" ] || kubelet_errors | describe_lines "$ETCD.kubelet_log"
}

describe_keys() { # mount point
    echo "${1##*/master-}.damaged_keys=$(damaged_keys "$1" | paste -sd ' ')"
}

describe_process() ( # process of etcd
    echo "$ETCD.quota=$(variable_of "$1" ETCD_QUOTA_BACKEND_BYTES)"
    data=$(data_of "$1") && ! is_on_failed_volume "$data" || exit 0
    echo "$ETCD.members=$(listed_members "$1" 2>/dev/null)"
    describe_part "$(volume_of "$data")" describe_data "$data"
)

describe_data() { # data directory
    echo "$ETCD.created=$(on_existing 'briefly stat -c %W' "$1")"
    echo "$ETCD.raft_snapshot=$(names_in "$1/member/snap" | grep -m 1 '\.snap$')"
}

# Prints the member list of a running etcd, as JSON. Its peer port answers even if there is no quorum.
listed_members() ( # process of etcd
    url=$(variable_of "$1" ETCD_LISTEN_PEER_URLS) && key=$(variable_of "$1" ETCD_PEER_KEY_FILE) || exit
    [ -z "$key" ] || cd "/proc/$1/root${key%/*}" || exit
    ask_peer_port "${url%%:*}://127.0.0.1:${url##*:}"
)

ask_peer_port() { # URL; uses the keys in the current folder
    curl --silent --show-error --fail --http1.1 --max-time 5 --noproxy '*' --cacert ca.crt --cert me.crt --key me.key "$1/members"
}

# The namespace kube-system identifies the Kubernetes cluster. kube-public shows whether etcd-manager has restored it.
describe_identity() {
    [ "$ETCD" != main ] || echo "main.kube_system=$(etcdctl get /registry/namespaces/kube-public /registry/namespaces/kube-system- --write-out json 2>/dev/null)"
}

# Succeeds if `recover` has waited in vain for this process to answer this question, and knows no reason why it would now. It lists
# ETCD:PROCESS:QUESTION. The question is still asked, but briefly.
is_known_silent() { # status, read or commit
    case " ${known_silent:-} " in *" $ETCD:$process:$1 "*) ;; *) false ;; esac
}

runs_on_failed_volume() {
    [ -n "$process" ] && is_on_failed_volume "$(data_of "$process")"
}

# Succeeds if waiting for this member would tell nothing. etcd reads its certificate for each connection. If its volume has failed, it
# refuses at once, but etcdctl tries again until its time is up (seen with etcd 3.5.35).
stays_silent() (
    is_known_silent status || runs_on_failed_volume || exit
    ! error=$(etcdctl --command-timeout $BRIEF_TIMEOUT endpoint status 2>&1) || exit
    case $error in *'remote error: tls: internal error'*) ;; *) is_known_silent status ;; esac
)

answers_read_in_time() {
    if is_known_silent read; then etcdctl --command-timeout $BRIEF_TIMEOUT get / >/dev/null; else answers_read; fi
}

# Succeeds if the member serves.
describe_service() (
    if stays_silent; then echo "$ETCD.serves=" && exit 1; fi
    reported=$(etcdctl endpoint status --write-out json 2>/dev/null)
    echo "$ETCD.status=$reported"
    case $waits:$reported in no:*'"etcdserver: no leader"'*) echo "$ETCD.read_skipped=yes" && exit 1 ;; esac
    if error=$(answers_read_in_time 2>&1); then
        # A member that has only just started did not answer before.
        case $reported in *'"Status"'*) ;; *) echo "$ETCD.status=$(etcdctl endpoint status --write-out json 2>/dev/null)" ;; esac
        describe_commits && echo "$ETCD.serves=yes" && describe_identity && exit
        echo "$ETCD.serves=" && exit 1
    fi
    echo "$ETCD.serves="
    # A failed volume explains the error, and so does an etcd that has started or exited in the meantime.
    ! runs_on_failed_volume || exit 1
    if [ -n "$process" ] && find_etcd 2>/dev/null && [ "$(etcd_process)" = "$process" ]; then
        printf '%s.error=%s\n' "$ETCD" "$(printf %s "${error:-etcdctl failed without a message}" | tr '\n' ' ')"
    fi
    exit 1
)

# Succeeds if a member that answers reads also commits. etcd skips every request up to the Raft index of its database, so a member
# whose WAL was cut drops them. Otherwise the second attempt outlasts an election or a slow write.
describe_commits() (
    commits 2s 2>/dev/null && exit
    applied=$(file=$(database_file) && ! is_on_failed_volume "$file" && strictly check_database "$file" | sed -n 's/^applied=//p')
    logged=$(etcdctl endpoint status --write-out json 2>/dev/null | sed -n 's/.*"raftIndex":\([0-9]*\).*/\1/p')
    if [ -n "$logged" ] && [ "${applied:-0}" -gt "$logged" ]; then
        echo "$ETCD.database_ahead=$applied"
    elif ! is_known_silent commit && commits 10s 2>/dev/null; then
        exit 0
    fi
    echo "$ETCD.only_reads=yes" && exit 1
)

database_file() {
    find_etcd && echo "$(data_of "$PID")/member/snap/db"
}

# Prints a line if etcd is not serving yet and has read at least 1 MiB from disk within ten seconds.
report_loading() (
    ! answers_read >/dev/null 2>&1 && pid=$(etcd_process) && [ -n "$pid" ] || exit 0
    before=$(mib_read "$pid") && sleep 10 && after=$(mib_read "$pid") || exit
    [ "$after" -le "$before" ] || echo "$INSTANCE: etcd $ETCD is still loading its data, $after MiB so far"
)

# Prints a line if this member may be blocked until another one commits a request. Receiving the leader's database does not advance
# its applied index. If that is over 5,000 entries behind, it refuses its own request to join, thousands of times a second (etcd 3.6.11,
# server/etcdserver: applySnapshot, publishV3, processInternalRaftRequestOnce). With the API servers off, no other entry ends that.
report_blocked() (
    pid=$(etcd_process) && [ -n "$pid" ] || exit 0
    log=$(is_logging && log_here 200)
    case $(variable_of "$pid" ETCD_LOG_LEVEL):${log:-unread} in
        *'etcdserver: too many requests'*) echo "$INSTANCE: etcd $ETCD is blocked" ;;
        error:* | panic:* | fatal:* | *:unread) echo "$INSTANCE: the log does not show whether etcd $ETCD is blocked" ;;
    esac
)

# A log stands still if the root volume is full, or if its file was replaced.
is_logging() {
    [ -n "$(find "$(log_file)" -mmin -1 -size +0)" ]
}

mib_read() { # process
    awk '$1 == "read_bytes:" { print int($2 / 1048576) }' "/proc/$1/io"
}

log_file() {
    case $ETCD in main) echo /var/log/etcd.log ;; *) echo "/var/log/etcd-$ETCD.log" ;; esac
}

log_here() { # lines
    head -c 1 "$(log_file)" >/dev/null && end_of_log -n "${1:-20}"
}

# kops copies the log to FILE.1 or FILE-DATE and empties it, daily and above 100 MB. The latest copy is not compressed (v1.36.2,
# nodeup/pkg/model/logrotate.go).
end_of_log() ( # -n or -c, count
    file=$(log_file)
    on_existing "tail -q $1 $2" "$file"-*[0-9] "$file.1" "$file" | tail "$1" "$2"
)

# Prints the seconds for which the lock of `recover` is still held, then its run, machine, start time and operator. The lock expires
# by the node's uptime, so no two clocks are compared.
lock_holder() (
    [ -e "$LOCK" ] && read -r expiry holder <"$LOCK" || exit 0
    case $expiry in '' | *[!0-9]*) exit 0 ;; esac
    echo "$((expiry - $(uptime_seconds))) $holder"
)

uptime_seconds() {
    read -r uptime _ </proc/uptime && echo "${uptime%.*}"
}

# Takes or renews the lock. With 0 seconds, it releases the lock. A machine has one run at a time, so it may replace its own lock.
take_lock() ( # seconds, run, machine, start time, operator
    mkdir -p "${LOCK%/*}" && exec 9>"$LOCK.guard" && flock -w 10 9 && refuse_other_run || exit
    seconds=$1 machine=$3 && shift && holder=$*
    # shellcheck disable=SC2046 # one argument per word
    set -- $(lock_holder)
    [ $# = 0 ] || [ "$1" -le 0 ] || [ "${3:-}" = "$machine" ] || fail "another recovery is in progress, run by ${5:-}" || exit
    echo "$(($(uptime_seconds) + seconds)) $holder" >"$LOCK.new" && mv "$LOCK.new" "$LOCK"
)

# Runs before every command. A run that has lost its lock, for example while its laptop was asleep, must not continue.
refuse_other_run() (
    # shellcheck disable=SC2046 # one argument per word
    set -- $(lock_holder)
    [ -z "${RUN:-}" ] || [ $# = 0 ] || [ "${2:-}" = "$RUN" ] || fail "another recovery has taken over, run by ${5:-}"
)

# Stores the record of a recovery on the root volume, and on each etcd volume, which outlives the node. One copy is enough. The
# volume's id is in the file name, so that a copy in a restored snapshot is not read.
write_record() ( # record in Base64
    check_identity || exit
    copies=0
    ! write_file "$RECORD" "$1" || copies=1
    probe_once
    for folder in $(usable_mount_points); do
        ! write_file "$folder/etcd-ops/recovery-${folder##*/master-}" "$1" || copies=$((copies + 1))
    done
    [ $copies -gt 0 ] || fail "cannot store the record of the recovery"
)

# Replaces a file in one step, and reads it back. Without -d or -f, the sync of uutils ignores its arguments and waits for every
# file system.
write_file() { # path, contents in Base64
    echo "$2" | timeout 30 sh -c 'umask 077 && mkdir -p "${1%/*}" && base64 -d >"$1.new" && sync -d "$1.new" && mv "$1.new" "$1" &&
        sync -d "${1%/*}"' sh "$1" && [ "$(timeout 10 base64 -w 0 "$1")" = "$2" ]
}

# The functions from here on rebuild a member for `recover`. They work in the folder etcd-ops of its volume, which etcd-manager
# ignores. Only write_first_state, switch_member, revert_member, set_aside and set_files_aside change what etcd-manager starts.

enter_volume() { # volume
    folder=$(mount_points "$1") && [ -n "$folder" ] || fail "$1 is not mounted" || return
    # The probe of a volume that hangs is still running.
    [ ! -e "$PROBES/$1.lock" ] || flock -n "$PROBES/$1.lock" true || refuse_hanging "$1" || return
    check_identity && cd "$folder" && umask 077
}

# Succeeds if this node has mounted one of these volumes.
has_mounted() { # volume...
    for volume; do
        [ -z "$(mount_points "$volume")" ] || return 0
    done
    fail "no volume of $ETCD is mounted yet"
}

# Prints the newest program of a minor version in the container of etcd-manager. Links are skipped, because they do not resolve out here.
etcd_program() ( # name, minor version
    opt=/proc/$(manager_processes | head -n 1)/root/opt
    found=$(for folder in "$opt/etcd-v$2".*; do
        for file in "$folder/$1" "$folder/usr/local/bin/$1"; do
            [ -L "$folder" ] || [ -L "$file" ] || [ ! -f "$file" ] || echo "$file"
        done
    done | sort -V | tail -n 1)
    [ -n "$found" ] || fail "etcd-manager does not include $1 $2" || exit
    echo "$found"
)

restore_program() { # version
    etcd_program "$(restore_program_name "${1%.*}")" "${1%.*}"
}

# Prints what this node can do with a database for this etcd version: bump, restore, nothing, or unknown.
restore_support() ( # version
    is_strict || { strictly restore_support "$@"; exit; }
    manager=$(manager_processes | head -n 1)
    [ -n "$manager" ] || { echo unknown && exit; }
    bundled=$(for path in "/proc/$manager/root/opt/etcd-v$1" "/proc/$manager/root/opt/etcd-v$1"-*; do
        if [ -e "$path" ] || [ -L "$path" ]; then echo "$path"; fi
    done)
    support=nothing
    if [ -n "$bundled" ] && program=$(restore_program "$1" 2>/dev/null); then
        case $(ETCDCTL_API=3 "$program" snapshot restore --help 2>&1 || echo FAILED) in
            *--bump-revision*) support=bump ;;
            *FAILED) support=unknown ;;
            *) support=restore ;;
        esac
    fi
    # If etcd-manager has exited meanwhile, its programs were out of sight.
    [ $support = bump ] || manager_processes | grep -qx "$manager" || support=unknown
    echo $support
)

# Deletes a database that was received or staged, and is not in use.
discard_staged() ( # volume
    enter_volume "$1" && rm -rf etcd-ops/inbox etcd-ops/staged
)

# Empties and prints the folder that receives a database.
open_inbox() ( # volume
    discard_staged "$1" && enter_volume "$1" && mkdir -p etcd-ops/inbox etcd-ops/staged && echo "$PWD/etcd-ops/inbox"
)

# Completes a file in the inbox from a database on this volume. The inbox has its ends: the meta pages, and any checksum after the last page.
assemble_database() ( # volume, file, bytes of the first end, output of cksum for the whole file
    enter_volume "$1" && ends=etcd-ops/inbox/ends target=etcd-ops/inbox/$2 && middle=$(($5 - $(stat -c %s $ends))) || exit
    for source in data/*/member/snap/db data-trashcan/*/member/snap/db; do
        [ -e "$source" ] || continue
        { head -c "$3" $ends && dd if="$source" bs=1M iflag=skip_bytes,count_bytes skip="$3" count=$middle status=none &&
            tail -c "+$(($3 + 1))" $ends; } >"$target" && [ "$(cksum <"$target")" = "$4 $5" ] && rm $ends && exit
    done
    fail "the database has changed here, so it is sent"
)

# Applies the WAL of the member files in the inbox, and prints a compressed snapshot of the result.
replay_inbox() ( # volume, version, [seconds]
    enter_volume "$1" && server=$(replay_program etcd "$2") && client=$(replay_program etcdctl "$2") && cd etcd-ops/inbox || exit
    trap 'end_copy; rm -rf data db' EXIT
    trap 'exit 130' INT TERM HUP PIPE
    start_copy "${3:-600}" "$server" || { code=$? && [ -n "${RUN:-}" ] && exit $code; exit 1; }
    ask_copy snapshot save db || fail "cannot save the replayed data: $(tail -n 1 answer)" || exit
    send_file db gzip -1 || exit
    [ -z "${RUN:-}" ] || trap 'end_copy; rm -rf data' EXIT # `recover` stages it from here
)

# Starts the member files in ./data as a cluster of their own, and waits until $client gets an answer. This etcd listens only on
# sockets in the current folder. Returns 65 if the files are at fault.
start_copy() { # seconds, command that runs etcd...
    seconds=$1 && shift
    rm -f 127.0.0.1:1 # etcd 3.4 does not replace an old socket
    # Without a Raft snapshot, etcd 3.4 does not record that it has applied entries which change no key.
    "$@" --name copy --data-dir data --force-new-cluster --snapshot-count 1 --quota-backend-bytes 17179869184 \
        --heartbeat-interval 10 --election-timeout 100 --listen-peer-urls unix://127.0.0.1:2 \
        --listen-client-urls unix://127.0.0.1:1 --advertise-client-urls unix://127.0.0.1:1 </dev/null >log 2>&1 &
    copy_pid=$! limit=$(($(uptime_seconds) + seconds))
    until sleep 0.3 && kill -0 $copy_pid 2>/dev/null && ask_copy --dial-timeout 1s --command-timeout 1s endpoint status -w json; do
        kill -0 $copy_pid 2>/dev/null || { wait $copy_pid; code=$? copy_pid=''; explain_failed_replay $code; return; }
        [ "$(uptime_seconds)" -lt $limit ] || fail "etcd has not replayed the copy within $seconds s" || return
    done
}

ask_copy() { # arguments of etcdctl...
    ETCDCTL_API=3 timeout 600 "$client" --endpoints unix://127.0.0.1:1 "$@" </dev/null >answer 2>&1
}

# An etcd that hangs ignores other signals.
end_copy() {
    [ -z "${copy_pid:-}" ] || { kill -KILL "$copy_pid"; wait "$copy_pid"; } 2>/dev/null
    copy_pid=
}

# Exits 65 if the copy is at fault.
explain_failed_replay() ( # exit status of etcd
    of_node=$(failure_of_node "$1")
    [ -z "$of_node" ] || fail "the node could not replay the copy: $of_node" || exit
    fail "etcd does not start from the copy: $(fatal_error)"
    exit 65
)

# Prints why a program of etcd has failed, if that is the node's fault. Go exits 1 or 2 by itself, and a full volume may have no room
# for ./log.
failure_of_node() ( # exit status
    errors='no space left|input/output error|too many open files|read-only file system|resource temporarily unavailable'
    [ -n "${has_ample_memory:-}" ] || errors="$errors|out of memory|cannot allocate memory"
    [ "$1" -le 2 ] || { echo "etcd was killed, or could not be run (exit status $1)" && exit; }
    [ "$(free_space)" -gt 1024 ] || { echo 'no space left' && exit; }
    grep -aEio -m 1 "$errors" log | head -n 1
)

fatal_error() {
    { grep -aE -m 1 '^(panic|fatal error)|"level":"(panic|fatal)"' log || tail -n 1 log; } |
        sed 's/^{.*"msg":"//; s/","error":"/: /; s/","stacktrace".*//' | cut -c 1-300
}

# Decides whether the data of a member that does not serve is intact. Exits 65 if it is damaged, and 1 if that remains unknown.
check_files() ( # volume, token, version
    is_strict || { strictly check_files "$@"; exit; }
    enter_volume "$1" && files=$(data_files "$2") || exit
    member=$PWD/data/$2/member
    if [ -s "$member/snap/db" ]; then
        check_database "$member/snap/db" || exit
    else
        case $files in *.snap*) echo 'the database is missing or empty' && exit 65 ;; esac
    fi
    if ! exists "$member"/wal/*.wal; then
        ! is_new_and_blank "$member" || echo "blank=yes"
        echo "data/$2 has no WAL" && exit 65
    fi
    server=$(any_etcd_program etcd "$3") && client=$(any_etcd_program etcdctl "$3") || exit
    # One trial at a time, so that those of main and events do not count on the same memory.
    exec 9<.. && flock -w 1800 9 || fail "another trial is still running" || exit
    before=$(file_times "$member")
    said=$(try_copy "$member" 2>&1)
    code=$?
    if [ $code = 65 ] && [ "$(file_times "$member")" != "$before" ]; then
        # The copy may be torn. etcd locks the database before it writes any file.
        said=$(try_copy "$member" locked 2>&1)
        code=$?
    fi
    [ -z "$said" ] || printf '%s\n' "$said"
    exit $code
)

# A member that joins creates its database, then asks its peers, and only then creates its WAL (seen with etcd 3.5.35).
is_new_and_blank() { # folder member
    [ -s "$1/snap/db" ] && is_blank "$1" && [ -n "$(find "${1%/*}" -maxdepth 0 -mmin -10)" ]
}

# Succeeds if no file of this member has held an entry.
is_blank() ( # folder member
    ! exists "$1"/wal/*.wal && ! exists "$1"/snap/*.snap || exit
    [ -s "$1/snap/db" ] || exit 0
    position=$(check_database "$1/snap/db") || exit 1
    case $position in *applied=[1-9]*) false ;; *) ! grep -aqE "$KEY_PREFIXES" "$1/snap/db" ;; esac
)

file_times() { # folder
    find "$1" -type f '(' -name db -o -name '*.wal' ')' -printf '%p %s %T@\n'
}

# Prints the Raft index and term up to which the database has the log. Exits 65 if the file cannot be a database of bbolt (v1.4.3,
# internal/common/meta.go). Each of its first two pages has a magic number, the page size, the root, the page count, a counter
# and a checksum.
check_database() ( # file
    is_strict || { strictly check_database "$@"; exit; }
    file=$1 newest=
    number_at() { od -An -t "u$2" -j "$1" -N "$2" --endian="${3:-little}" "$file" | tr -d ' '; }
    size=$(stat -c %s "$file") && page=$(getconf PAGESIZE) || exit
    for at in 0 "$page"; do
        [ $((at + 80)) -le "$size" ] && is_meta_page "$file" $at || continue
        [ -n "$newest" ] && [ "$(number_at $((at + 64)) 4)" -lt "$(number_at $((newest + 64)) 4)" ] || newest=$at
    done
    [ -n "$newest" ] || { echo 'the database has no valid meta page' && exit 65; }
    page=$(number_at $((newest + 24)) 4) root=$(number_at $((newest + 32)) 4) pages=$(number_at $((newest + 56)) 4)
    [ "$size" -ge $((pages * page)) ] || { echo "the database is truncated to $size bytes" && exit 65; }
    for key in $(dd if="$file" skip=$((root * page / 512)) count=$((page / 512)) status=none | grep -aboE 'consistent_index|term' |
        sed -n '/index/,/term/p'); do
        name=${key#*:} && value=$(number_at $((root * page + ${key%:*} + ${#name})) 8 big)
        case $name in term) echo "term=$value" ;; *) echo "applied=$value" ;; esac
    done
)

# Compares the lower half of the FNV-1a checksum, which fits into the shell's numbers.
is_meta_page() ( # file, offset
    sum=$((0x84222325))
    # shellcheck disable=SC2046 # one argument per byte
    set -- $(od -An -v -t u1 -j $(($2 + 16)) -N 60 "$1")
    [ $# = 60 ] && [ $(($4 << 24 | $3 << 16 | $2 << 8 | $1)) = $((0xED0CDAED)) ] || exit
    while [ $# -gt 4 ]; do sum=$(((sum ^ $1) * 0x1B3 & 0xFFFFFFFF)) && shift; done
    [ $(($4 << 24 | $3 << 16 | $2 << 8 | $1)) = $sum ]
)

# The etcd-manager of this etcd cluster may be off, and that of another one has the same programs.
any_etcd_program() ( # name, version
    for ETCD in "$ETCD" main events; do [ -z "$(manager_processes)" ] || { etcd_program "$1" "${2%.*}"; exit; }; done
    fail "no etcd-manager is running, so the node has no etcd"
)

# Starts $server on a copy of a member's files, without a network, and prints its revision. It leaves 256 MiB of the volume and half
# of the available memory unused. If the connection drops, it still ends and deletes the copy.
try_copy() ( # folder member, [locked]
    trial=$PWD/etcd-ops/trial
    rm -rf "$trial" && size=$(du -sk "$1" | cut -f 1) && free=$(free_space) || exit
    # The database can grow by what the WAL holds, and etcd allocates two WAL files.
    needed=$((2 * size + (128 + 256) * 1024))
    [ "$free" -ge $needed ] || fail "a trial needs $((needed / 1024)) MiB on the volume, and $((free / 1024)) MiB are free" || exit
    # Intact files need about half of this, but a damaged page can make etcd allocate without end.
    memory=$((size * 3 / 2 + 512 * 1024)) has_ample_memory=yes
    spare=$(($(available_memory) / 2))
    [ $spare -ge $memory ] || memory=$spare has_ample_memory=
    [ $memory -ge $((256 * 1024)) ] || fail "a trial needs 512 MiB of available memory, and the node has $((spare / 512)) MiB" || exit
    trap 'end_copy; rm -rf "$trial"; rmdir "${trial%/*}" 2>/dev/null' EXIT
    trap 'exit 130' INT TERM HUP PIPE
    mkdir -p "$trial/data" && copy_member "$1" "$trial/data" "${2:-}" && cd "$trial" || exit
    # etcd takes zeros for the end of its newest WAL file, and erases what follows them.
    scan_wal "$(printf '%s\n' data/member/wal/*.wal | tail -n 1)" holes >/dev/null
    scanned=$?
    start_copy 600 confined $memory "$server" 9>&-
    code=$?
    [ $code:$scanned != 0:65 ] || fail "the WAL has a hole, so etcd would drop its later entries" || exit 65
    [ $code != 0 ] || sed -n 's/.*"revision":\([0-9]*\).*/revision=\1/p' answer || exit
    [ $code = 65 ] || exit $code
    # The files are to blame only if etcd starts without them.
    rm -r data && start_copy 60 confined $memory "$server" 2>/dev/null 9>&- || fail "etcd does not start here even without data" || exit
    exit 65
)

free_space() { # in KiB
    df -Pk . | awk 'NR == 2 { print $4 }'
}

available_memory() { # in KiB
    awk '$1 == "MemAvailable:" { print $2 }' /proc/meminfo
}

copy_member() ( # folder member, target, locked or empty
    cd "${1%/*}" || exit
    if [ -n "$3" ] && [ -e member/snap/db ]; then
        exec 8<member/snap/db && flock -w 60 8 || fail "etcd keeps changing the files, so they cannot be copied" || exit
    fi
    find member -type f '(' -name '*db' -o -name '*.snap' -o -name '*.wal' ')' -exec cp --parents --sparse=always -t "$2" {} +
)

# Becomes a command with a limit on its memory, and the first that the kernel kills if the node runs out of it.
confined() { # KiB, command...
    # shellcheck disable=SC3045 # dash and bash have -d
    ulimit -d "$1" && export GOMEMLIMIT=$(($1 * 3 / 4))KiB GOMAXPROCS=2 && shift || exit 126
    echo 1000 >/proc/self/oom_score_adj
    if unshare --net true 2>/dev/null; then set -- unshare --net "$@"; fi
    exec nice "$@"
}

# A member that has run since it was copied is replayed again, after the container of etcd-manager has ended.
keep_replay_programs() ( # volume, version
    enter_volume "$1" && mkdir -p $KEPT_FOR_REPLAY || exit
    for name in etcd etcdctl; do program=$(etcd_program $name "${2%.*}") && cp -f "$program" $KEPT_FOR_REPLAY/$name || exit; done
)

replay_program() { # name, version
    if [ -z "$(manager_processes)" ] && [ -x "$KEPT_FOR_REPLAY/$1" ]; then echo "$PWD/$KEPT_FOR_REPLAY/$1"; else etcd_program "$1" "${2%.*}"; fi
}

# Copies the program to the volume, because a bump also needs it after the container of etcd-manager has ended.
keep_restore_program() ( # version
    if [ -z "$(manager_processes)" ] && [ -x $KEPT_PROGRAM ]; then exit 0; fi
    program=$(restore_program "$1") && cp -f "$program" $KEPT_PROGRAM
)

revision_of() ( # program, database
    answer=$(ETCDCTL_API=3 "$1" snapshot status "$2" --write-out json 2>&1 </dev/null)
    code=$?
    printf '%s\n' "$answer" | sed -n 's/.*"revision":\([0-9]*\).*/\1/p' | grep . ||
        fail "cannot read the database: $(printf '%s\n' "$answer" | { grep -m 1 '^panic' || printf '%s\n' "$answer" | tail -n 1; })" ||
        exit $((code > 0 ? code : 1))
)

# Restores the database in the inbox to etcd-ops/staged/TOKEN. Unless the revision is 0, it is bumped to that and marked compacted.
stage_member() ( # volume, version, token, revision, name, peer URL, initial cluster
    enter_volume "$1" && keep_restore_program "$2" && program=$PWD/$KEPT_PROGRAM && cd etcd-ops/inbox || exit
    export ETCDCTL_API=3
    trap 'rm -rf db data' EXIT
    bump=
    if [ "$4" != 0 ]; then
        current=$(revision_of "$program" db 2>log) || explain_failed_restore $? || exit
        bump="--bump-revision $(($4 > current ? $4 - current : 1)) --mark-compacted"
    fi
    "$program" snapshot restore db --data-dir data --name "$5" --initial-advertise-peer-urls "$6" --initial-cluster "$7" \
        --initial-cluster-token "$3" $bump </dev/null >log 2>&1 || explain_failed_restore $? || exit
    sync -f . && mv data "../staged/$3" && sync -f . && echo "$INSTANCE: the data of $5 is staged"
)

# Under `recover`, it exits 65 if the database is at fault.
explain_failed_restore() ( # exit status of the program
    of_node=$(failure_of_node "$1")
    fail "cannot restore the database: ${of_node:-$(fatal_error | sed "s/^$INSTANCE: //")}"
    [ -z "$of_node" ] && [ -n "${RUN:-}" ] && exit 65
    exit 1
)

# Makes etcd-manager start the staged data. The old data directory stays, and so does a copy of its state file.
switch_member() ( # volume, token, state in Base64
    enter_volume "$1" && running=$(pod_processes "etcd-manager-$ETCD") || exit
    [ -z "$running" ] || fail "etcd $ETCD is running, so its data was not switched" || exit
    [ -d "data/$2" ] || { mkdir -p data && mv "etcd-ops/staged/$2" data; } || exit
    if [ -e state ] && ! grep -qF -e "$2" state; then
        write_file "etcd-ops/state-before-$2" "$(base64 -w 0 state)" || fail "cannot copy $PWD/state" || exit
    fi
    write_state "$3" && rm -rf $KEPT_PROGRAM $KEPT_FOR_REPLAY && echo "$INSTANCE: etcd $ETCD is switched to data/$2"
)

# Undoes switch_member, and leaves the new data staged. Only for data that has not served, because its writes would be left behind.
revert_member() ( # volume, token
    enter_volume "$1" && running=$(pod_processes "etcd-manager-$ETCD") || exit
    [ -z "$running" ] || fail "etcd $ETCD is running, so its data was not switched back" || exit
    if grep -qsF -e "$2" state; then
        # Without a copy, the volume had no state file before.
        if [ -e "etcd-ops/state-before-$2" ]; then mv "etcd-ops/state-before-$2" state; else rm state; fi && sync -f . || exit
    fi
    [ ! -d "data/$2" ] || { mkdir -p etcd-ops/staged && mv "data/$2" etcd-ops/staged; } || exit
    rm -rf "pki/${2:?}" && sync -f . && echo "$INSTANCE: etcd $ETCD is back on its old data"
)

# etcd-manager looks for a state file on an empty volume every 10 s (v3.0.20260707, pkg/etcd/etcdserver.go, Run).
write_first_state() ( # volume, state in Base64
    enter_volume "$1" || exit
    is_empty_volume . || fail "$1 is not empty" || exit
    write_state "$2" && echo "$INSTANCE: etcd $ETCD will start on $1"
)

write_state() { # state in Base64
    sync -f . && write_file "$PWD/state" "$1" || fail "cannot write $PWD/state"
}

# Prints a compressed WAL file, or no data if there are fewer files. A member that starts without a quorum answers nobody, so only its
# WAL shows which writes it has.
wal_file() ( # volume, token, 1 for the newest file
    is_strict || { strictly wal_file "$@"; exit; }
    enter_volume "$1" && files=$(data_files "$2") || exit
    file=$(newest_wals_first "$files" | sed -n "$3p")
    send_file "${file:-/dev/null}" gzip -1
)

newest_wals_first() { # output of data_files
    printf '%s\n' "$1" | grep '/wal/[^/]*\.wal$' | LC_ALL=C sort -r
}

# Prints the last entries that a stopped member holds, as "committed" or "logged", the index, the term, and a checksum: that of its
# database, which has no checksum, then the last committed request in its WAL, and the last one. No data leaves the node.
# Exits 65 if the WAL is damaged, so that the member may have had later entries.
last_entries() ( # volume, token
    is_strict || { strictly last_entries "$@"; exit; }
    enter_volume "$1" && files=$(data_files "$2") && member=$(data_folder "$2")/member || exit
    applied=$(on_existing check_database "$member/snap/db" |
        awk -F = '{ of[$1] = $2 } END { if (of["applied"] > 0) print of["applied"], of["term"] == "" ? 0 : of["term"] }')
    [ -z "$applied" ] || echo "committed $applied"
    exists "$member"/wal/*.wal || is_blank "$member" || fail "the WAL is missing" || exit 65
    result=0 newest=newest reached=${applied% *}
    [ -z "$applied" ] || newest=newest_or_full # only the database shows that no later file is lost
    for file in $(newest_wals_first "$files" | head -n 2); do
        [ ! -e "$file.broken" ] || newest= # etcd has cut off a torn write, and the zeros with it
        records=$(scan_wal "$file" $newest) || result=$?
        last=$(printf '%s\n' "$records" | last_requests) && printf %s "$last" | with_checksums "$file" || exit
        [ -z "$(printf '%s\n' "$records" | awk -v at="$reached" '$2 + 0 >= at + 0 { n++ } END { print n }')" ] || reached=
        case $last in *committed*) break ;; esac
        newest=
    done
    [ $result = 0 ] || fail "the WAL cannot be read to its end" || exit $result
    [ -z "$reached" ] || fail "the WAL ends before the database" || exit 65
)

last_requests() { # reads the output of scan_wal
    awk '
        $1 == "commit" { commit = $2 + 0 }
        $1 == "entry" { while (n && at[n] >= $2 + 0) n--; if ($6) { at[++n] = $2 + 0; line[n] = $2 " " $3 " " $4 " " $5 } }
        END {
            if (n && at[n] > commit) print "logged", line[n]
            while (n && at[n] > commit) n--
            if (n) print "committed", line[n]
        }'
}

# Prints the entries with these indexes as "found", the index, the term and a checksum, or as "missing" and the index if the WAL ends
# before it. It prints nothing for an entry that is older than the WAL. Exits 65 if damage may hide one.
find_entries() ( # volume, token, index...
    is_strict || { strictly find_entries "$@"; exit; }
    enter_volume "$1" && files=$(data_files "$2") && shift 2 || exit
    is_newest=1
    for file in $(newest_wals_first "$files"); do
        first=${file##*-} && first=$((0x${first%.wal})) wanted=$* && set --
        here=$(for index in $wanted; do [ "$index" -lt $first ] || echo "$index"; done | xargs)
        for index in $wanted; do [ "$index" -ge $first ] || set -- "$@" "$index"; done
        if [ -n "$here" ]; then
            # A serving member appends while it is read, which looks like damage. That is unlikely to happen three times.
            within 3 find_in_wal "$file" "$here" $is_newest || fail "the WAL cannot be read to its end" || exit 65
        fi
        is_newest=0
    done
)

find_in_wal() ( # file, indexes, 1 if it is the newest file
    records=$(scan_wal "$1")
    code=$?
    found=$(printf '%s\n' "$records" | awk -v is_damaged=$code -v wanted=" $2 " -v is_newest="$3" '
        $1 == "entry" { last = $2 + 0; if (index(wanted, " " $2 " ")) line[$2] = $2 " " $3 " " $4 " " $5 }
        END {
            for (n = split(wanted, all, " "); n > 0; n--) {
                if (all[n] + 0 <= last) { if (all[n] in line) print "found", line[all[n]] }
                else if (is_damaged) print "hidden"
                else if (is_newest) print "missing", all[n]
            }
        }')
    case $found in *hidden*) false ;; *) printf %s "$found" | with_checksums "$1" ;; esac
)

# Replaces the offset and the size in each line with a checksum of those bytes.
with_checksums() ( # WAL file
    while read -r label index term offset size || [ -n "$label" ]; do
        sum=$([ -z "$size" ] || dd if="$1" iflag=skip_bytes,count_bytes skip="$offset" count="$size" status=none | sha256sum)
        echo "$label $index${term:+ $term ${sum%% *}}"
    done
)

# Prints "commit INDEX" and "entry INDEX TERM OFFSET SIZE IS_REQUEST" for the records of a WAL file, up to the first damage. A record
# has a length of 8 bytes, and a padded protobuf message (etcd 3.5.35, server/wal/encoder.go and walpb/record.proto). The CRC
# would take minutes, so it checks the form of each record, the order of the entries, and that only zeros follow the last one. etcd
# allocates its newest file in advance, so that one must end in zeros unless it is full: on a full volume, etcd dies before it gets
# the next file (3.6.12, wal.go, cut). Exits 65 after damage. With `holes`, it does so only if further data follows the damage.
scan_wal() ( # file, [newest, newest_or_full or holes]
    is_strict || { strictly scan_wal "$@"; exit; }
    od -Ad -w8 -t x8 --endian=little "$1" | command awk -v mode="${2:-}" '
        function byte(at, word) {
            word = head[int(at / 8) + 1]; at = 15 - at % 8 * 2
            return digit[substr(word, at, 1)] * 16 + digit[substr(word, at + 1, 1)]
        }
        function field(tag, value, factor) {
            if (cursor >= bytes || byte(cursor) != tag) return -1
            for (factor = 1; byte(++cursor) >= 128; factor *= 128) value += (byte(cursor) - 128) * factor
            return value + byte(cursor++) * factor
        }
        # Types: 1 metadata, 2 entry, 3 state, 4 CRC, 5 Raft snapshot. Returns whether the record is well-formed.
        function decode(type, size, start, first, term, number, is_request) {
            cursor = 0; type = field(8); field(16); size = field(26); start = cursor
            if (start + (size > 0 ? size : 0) != bytes) return 0
            if (++records <= 2) return type == (records == 1 ? 4 : 1)
            first = field(8); term = field(16); number = field(24)
            if (type == 5) { if (first > last) last = first; return number < 0 }
            if (type == 3) {
                held = sprintf("commit %.0f", number > 0 ? number : 0); may_be_torn = last && word == zero
                return cursor == bytes
            }
            is_request = field(34) > 0
            if (type != 2 || number < 1 || first > 2 || !is_request && cursor != bytes) return 0
            is_out_of_order = last_term && number != last + 1 && (number > last || term == last_term)
            if (is_out_of_order) return 0
            last = number; last_term = term; may_be_torn = word == zero
            held = sprintf("entry %.0f %.0f %d %d %d", number, term, begin + start, size, first <= 0 && is_request)
            return 1
        }
        function begin_record() {
            begin = at + 8
            if (word !~ /^[08][0-7]000000/ || word == zero && may_be_torn) { is_damaged = 1; return }
            if (held != "") print held
            held = ""; head[1] = word; words = may_be_torn = 0
            bytes = byte(0) + 256 * (byte(1) + 256 * (byte(2) + 256 * byte(3)))
            end = begin + int((bytes + 7) / 8) * 8
            has_ended = bytes == 0
        }
        function continue_record() {
            if (words < 6) head[++words] = word
            if (at + 8 == end) is_damaged = !decode()
            else if (words == 6) at = end - 16
        }
        BEGIN { zero = "0000000000000000"; for (n = 0; n < 16; n++) digit[sprintf("%x", n)] = n }
        $1 == "*" { next }
        {
            # od leaves out repeated words, so a word lasts until the offset of the next line.
            for (; at < $1 + 0 && !has_ended && !is_damaged; at += 8) if (at < end) continue_record(); else begin_record()
            word = $2 ""
            file_size = $1
            if (word != zero && word != "") { last_data = $1; if (has_ended) is_damaged = 1 }
        }
        END {
            if (held != "" && !is_damaged) print held
            is_unfinished = !is_damaged && at < end
            if (is_unfinished && words == 6) is_damaged = !decode()
            has_hole = is_damaged && !is_out_of_order && last_data + 0 >= begin + 6 * 8
            if (mode == "holes") exit has_hole ? 65 : 0
            is_full = mode == "newest_or_full" && file_size + 0 >= 64000000
            is_cut = mode ~ /^newest/ ? !has_ended && !is_full : is_unfinished
            if (is_damaged || is_cut || records < 3) exit 65
        }' || { code=$? && [ $code = 65 ] && exit 65; } || report_failure awk $code
)

data_folder() { # token
    if [ -d "data-trashcan/$1" ]; then echo "data-trashcan/$1"; else echo "data/$1"; fi
}

# Missing files are a fact about the data, so that is no failure. A volume that cannot be read is one.
# etcd's names are plain. Others are left out, because the callers pass names to tar and compute with them.
data_files() ( # token, [wal]
    folder=$(data_folder "$1")
    ls . >/dev/null || exit
    [ ! -e "$folder/member/${2:-}" ] ||
        find "$folder/member/${2:-}" -type f ! -path '*[!A-Za-z0-9_./=-]*' '(' -name db -o -name '*.snap' -o -name '*.wal' ')'
)

# Leaves out the WAL files before the one with this entry, except for so many. The second half of a name is the file's first index.
without_earlier_wals() { # output of data_files, Raft index, number of earlier files
    printf '%s\n' "$1" | LC_ALL=C sort -r | awk -v entry="x$(printf %016x "$2")" -v earlier="$3" '
        !/\/member\/wal\/[0-9a-f]+-[0-9a-f]+\.wal$/ { print; next }
        reached <= earlier { print; reached += ("x" substr($0, length($0) - 19, 16) <= entry) }'
}

# Prints a compressed archive of a member without a quorum: its database, and the WAL that continues it. With a Raft index, it has only
# the WAL for another database that ends there, and one earlier file, which shows whether both have the same history.
member_files() ( # volume, token, [Raft index]
    is_strict || { strictly member_files "$@"; exit; }
    enter_volume "$1" && files=$(data_files "$2" "${3:+wal}") || exit
    if [ -n "${3:-}" ]; then
        files=$(without_earlier_wals "$files" "$3" 1) || exit
    else
        database=$(data_folder "$2")/member/snap/db
        applied=$([ ! -s "$database" ] || check_database "$database" | sed -n 's/^applied=//p')
        files=$(without_earlier_wals "$files" "${applied:-0}" 0) || exit
    fi
    size=$(printf %s "$files" | xargs -r stat -c %s | awk '{ sum += $1 } END { printf "%.0f", sum }')
    [ -z "$files" ] || cd "$(data_folder "$2")" || exit
    # An etcd that keeps restarting touches its files, which tar reports with status 1.
    printf %s "$files" | cut -d / -f 3- | { tar -b 128 -cf - -T - || { code=$? && [ $code = 1 ]; } || report_failure tar $code; } |
        metered "From $INSTANCE" "$size" | gzip -1
)

# Prints the members that the local etcd knows, as JSON. The peer port answers even if there is no quorum.
known_members() ( # volume, token, peer port
    enter_volume "$1" && cd "pki/$2/peers" && ask_peer_port "https://127.0.0.1:$3"
)

# Moves a member's data to where etcd-manager does not look. The state file goes last: without it, etcd-manager reports no error.
set_aside() ( # volume
    enter_volume "$1" && running=$(pod_processes "etcd-manager-$ETCD") || exit
    [ -z "$running" ] || fail "etcd $ETCD is running, so its data was not moved" || exit
    kept=etcd-ops/damaged-$(date -u +%Y%m%d-%H%M%S)
    for name in data data-trashcan state; do
        [ ! -e $name ] || { mkdir -p "$kept" && mv $name "$kept/"; } || exit
    done
    sync -f . && is_empty_volume . || fail "$1 is not empty" || exit
    [ ! -d "$kept" ] || echo "$INSTANCE: the old data is kept in $PWD/$kept"
)

# Moves single files that etcd-manager cannot read to where it does not look.
set_files_aside() ( # volume, file...
    enter_volume "$1" && shift || exit
    kept=etcd-ops/damaged-$(date -u +%Y%m%d-%H%M%S)
    for file; do
        [ -e "$file" ] || continue
        mkdir -p "$kept/$(dirname "$file")" && mv "$file" "$kept/$file" && echo "$INSTANCE: $file is kept in $PWD/$kept" || exit
    done
    sync -f .
)

# Moves the trashcan of each etcd volume to where `recover` does not look, so that it accepts the cluster that serves now.
set_trashcan_aside() (
    check_identity && probe_once && folders=$(usable_mount_points) || exit
    for folder in $folders; do
        # The keys alone show an unfinished restore, so moving the trashcan does not accept one.
        (umask 077 && cd "$folder" && mkdir -p etcd-ops && { ls data 2>/dev/null || true; } >etcd-ops/accepted && sync -f .) || exit
        [ -e "$folder/data-trashcan" ] || continue
        kept=$folder/etcd-ops/trashcan-$(date -u +%Y%m%d-%H%M%S)
        mv -T "$folder/data-trashcan" "$kept" && sync -f "$folder" || exit
        echo "$INSTANCE: the old data is kept in $kept"
    done
    report_skipped_volumes
)

# Discards the history before a revision. Current keys stay.
compact_here() ( # revision
    answer=$(etcdctl --command-timeout 30m compact --physical "$1" 2>&1) ||
        case $answer in *'has been compacted'*) ;; *) fail "cannot compact $ETCD: $answer" || exit ;; esac
    echo "$ETCD is compacted up to revision $1"
)

defragment_here() (
    answer=$(etcdctl --command-timeout 30m defrag 2>&1) || fail "cannot defragment $ETCD: $answer" || exit
    echo "$(node_name): $ETCD is defragmented"
)

# Only for members that agree on their data. If the database is over its quota, the lease raises that alarm again.
disarm_corrupt() {
    etcdctl alarm disarm >/dev/null || return
    etcdctl lease grant 5 >/dev/null 2>&1
    alarms=$(etcdctl alarm list) || return
    case $alarms in *CORRUPT*) fail "$ETCD still has the alarm CORRUPT" ;; *) echo "$ETCD: the alarm CORRUPT is disarmed" ;; esac
}

# A lease is a write that counts against the quota, and leaves no key behind. etcdctl can only disarm all alarms at once.
disarm_here() (
    alarms=$(etcdctl alarm list) || exit
    case $alarms in *CORRUPT*) fail "$ETCD has the alarm CORRUPT, so no alarm was disarmed" || exit ;; esac
    etcdctl alarm disarm >/dev/null && etcdctl lease grant 5 >/dev/null && alarms=$(etcdctl alarm list) || exit
    [ -z "$alarms" ] || fail "$ETCD still has an alarm: $alarms" || exit
    echo "$ETCD accepts writes again"
)
