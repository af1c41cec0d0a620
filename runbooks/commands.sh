# Commands of the runbooks, for the machine that you work from. In bash, zsh or sh: . runbooks/commands.sh
# ssh must reach the control-plane nodes: put user, key and bastion into ~/.ssh/config. A node is named by its instance id.
# The commands are for etcd main. For another etcd cluster, say so first: ETCD=events
# One command alone, in any shell: sh runbooks/commands.sh start_etcd i-...

# In zsh, $NODES would be one word, a pasted comment a command, and its question mark a file. This holds for the whole shell, since
# the blocks of the pages need it too.
[ -z "${ZSH_VERSION:-}" ] || setopt sh_word_split interactive_comments no_nomatch

# The pages keep reports and copies here. Each page begins with an empty EVIDENCE, and so with a folder of its own: no command finds
# the plan of an earlier incident there.
[ -n "${EVIDENCE:-}" ] || EVIDENCE=${INCIDENTS:-$HOME}/incident-$(date -u +%Y-%m-%d-%H%M%S)
export EVIDENCE

# A pasted "> ./jbang ..." empties the launcher, and an empty file ends with success whatever it is asked.
[ -s jbang ] || echo "./jbang is missing or empty, and its answers mean nothing. Try: git checkout jbang" >&2

# Prints the control-plane nodes, of all zones or of one. A node that somebody stopped counts too: it may start again.
nodes() { # [zone]
    aws ec2 describe-instances --output text --query 'Reservations[].Instances[].[InstanceId]' --filters \
        "Name=tag:KubernetesCluster,Values=$KOPS_CLUSTER_NAME" Name=tag-key,Values=k8s.io/role/master \
        Name=instance-state-name,Values=pending,running,stopping,stopped ${1:+"Name=availability-zone,Values=$1"}
}

# Prints the addresses of these nodes. Where the nodes have public addresses only: ADDRESS=PublicIpAddress
addresses() { # node...
    aws ec2 describe-instances --output text --instance-ids "$@" --query "Reservations[].Instances[].[${ADDRESS:-PrivateIpAddress}]"
}

# Runs a command of on-a-node.sh, or any other command, as root on a node.
on_node() { # node, command...
    address=$(addresses "$1") || return
    shift
    at_address "$address" "$@"
}

at_address() { # address, command...
    address=$1 && shift
    { cat runbooks/on-a-node.sh && echo "ETCD=${ETCD:-main}; $*"; } | ssh "$address" sudo sh
}

# Prints what the first node answers that can. etcd answers a read only when it has a leader.
on_any_node() { # command...
    all=$(nodes) && found=$(addresses $all) || return
    for address in $found; do ! at_address "$address" "$@" || return 0; done
    return 1
}

# Copies the data of the members on these nodes to $EVIDENCE. A member that was started after the loss of quorum answers nobody
# until there is a leader. Then the files on its volume are copied.
save_members() { # node...
    mkdir -p "$EVIDENCE"
    for node; do
        copy=$EVIDENCE/$node-${ETCD:-main}
        if on_node "$node" save_data >"$copy.db"; then
            echo "saved $copy.db"
        elif rm -f "$copy.db" && on_node "$node" save_files >"$copy.tar"; then
            echo "saved $copy.tar"
        else
            rm -f "$copy.tar"
        fi
    done
}

# Without a node, AWS was not asked or has none. Then a command must not look as if it had done its work.
are_named() { # [node...]
    [ $# -gt 0 ] || { echo "no node is named" >&2 && return 1; }
}

# Prints the options with which a command carries out the plan of this report, and no other. "--plan none" is refused.
as_planned() { # report
    jq -nr 'input | [(.sets[0].set // empty | "--set", .), "--yes", "--plan", .plan_id // "none"] | join(" ")' "$1" || echo "--plan none"
}

# Sets LOST to the etcd clusters for which this plan makes volumes, LIVING to the nodes of their other members, and NODE to the node
# that is to take the volumes: one in their zone that holds none of these etcd clusters.
read_plan() { # report of verify-quorum-volumes, report with the plan
    made='[.changes[] | select(.action == "create_volume")]'
    LOST=$(jq -er "$made | map(.etcd) | unique | join(\" \") | select(. != \"\")" "$2") &&
        LIVING=$(jq -r --arg lost "$LOST" '[.etcd_clusters[] | select(.etcd | IN($lost | split(" ")[])).members[]
            | select(.counted).claims[].attached_to // empty] | unique[]' "$1") &&
        found=$(nodes "$(jq -r "${made}[0].after.zone" "$2")") || return
    NODE=$(printf '%s\n' "$found" | grep -v -x -F "$LIVING") && echo "$LOST of $NODE wait for volumes"
}

# Prints where etcd-manager keeps its backups, as the cluster's spec says. kops writes a comment before the JSON.
backup_store() {
    kops get cluster "$KOPS_CLUSTER_NAME" --full --output json | grep -v '^//' |
        jq -er --arg etcd "${ETCD:-main}" '.spec.etcdClusters[] | select(.name == $etcd).backups.backupStore'
}

# Copies the newest backup to a name without a time. etcd-manager deletes all but the first backup of each hour, and after a week all
# but the first of each day. It leaves alone what has another name (v3.0.20260707, pkg/backupcontroller/cleanup.go).
keep_backup() {
    store=$(backup_store) && newest=$(aws s3 ls --recursive "$store/" | sed -n 's|.*/\(20[^/]*\)/_etcd_backup.meta$|\1|p' | tail -n 1) || return
    [ -n "$newest" ] || { echo "there is no backup in $store" >&2 && return 1; }
    aws s3 cp --recursive --only-show-errors "$store/$newest" "$store/0-kept-$newest" && echo "kept as 0-kept-$newest"
}

# Has etcd-manager restore a backup to all members, and waits until they serve its data. etcd-manager moves the data of all members
# away before it reads the backup (v3.0.20260707, pkg/controller/controller.go). So this looks first whether it can be read.
restore_backup() { # backup
    store=$(backup_store) && all=$(nodes) && are_named $all || return
    version=$(aws s3 cp "$store/$1/_etcd_backup.meta" - | jq -r .etcdVersion) && [ -n "$version" ] &&
        aws s3 cp "$store/$1/etcd.backup.gz" - | gzip -t || { echo "$store/$1 cannot be read. Nothing was changed" >&2 && return 1; }
    for node in $all; do
        on_node "$node" etcd_versions | grep -q "^${version%.*}\." ||
            { echo "$node has no etcd ${version%.*} to read the backup with. Nothing was changed" >&2 && return 1; }
    done
    before=$(statuses $all | jq -c 'map(.header.cluster_id)') || return
    waiting=$(etcd-manager-ctl --backup-store="$store" list-commands 2>/dev/null | grep backup:)
    case $waiting in
        '') etcd-manager-ctl --backup-store="$store" restore-backup "$1" || return ;;
        *"\"$1\""*) ;; # a second command would restore the backup once more, over what was written since
        *) echo "another restore waits in $store. Nothing was changed" >&2 && return 1 ;;
    esac
    start_etcd $all
    for node in $all; do on_node "$node" end_pods "etcd-manager-${ETCD:-main}"; done # a leader reads commands when it starts
    wait_until 900 is_restored "$store" "$before" $all
}

# Deletes a restore command of etcd-manager. Its leader may have begun: the data of all members is moved away then, and the next
# leader would open an empty etcd to the API servers, since no command tells it to go on. So etcd is stopped first.
cancel_restore() { # backup
    store=$(backup_store) && all=$(nodes) && are_named $all || return
    moved=$(for node in $all; do on_node "$node" log_here 9999; done | grep 'archiving etcd data')
    stop_etcd $all && etcd-manager-ctl --backup-store="$store" delete-command "$1" || return
    # A wrong name deletes nothing, and is no error.
    ! etcd-manager-ctl --backup-store="$store" list-commands 2>/dev/null | grep backup: || return
    [ -n "$moved" ] || { echo "Nothing was restored. The volumes hold what they held" && return; }
    printf '%s\n' "$moved" | tail -n 3 >&2
    echo "Data was moved away. If that was after the command, START NO ETCD: the volumes hold an empty one" >&2
    return 1
}

# The old data serves on for half a minute after the command. The restored data has a new cluster id.
is_restored() { # backup store, cluster ids before, node...
    waiting=$(aws s3 ls --recursive "$1/control/") || return
    case $waiting in *_command.json*) echo "etcd-manager has not restored the backup yet" >&2 && return 1 ;; esac
    before=$2 && shift 2
    statuses "$@" | jq -e --argjson before "$before" 'any(.[]; .header.cluster_id | IN($before[])) | not' >/dev/null ||
        { echo "a member still has its old data" >&2 && return 1; }
    same_data "$@"
}

# Repeats a command until it succeeds, and shows why it failed. After the time, shows all of the last failure.
wait_until() { # seconds, command...
    begin=$(date +%s) limit=$1 && shift
    until said=$("$@" 2>&1); do
        waited=$(($(date +%s) - begin))
        [ $waited -lt "$limit" ] || { printf '%s\n' "$said" "Not done after $limit s: $*" >&2 && return 1; }
        echo "$waited s of $limit s: $(printf '%s' "$said" | tail -n 1)" >&2
        sleep 5
    done
    printf '%s\n' "$said"
}

# Stops etcd and the API server on these nodes, and detaches the volumes of etcd. Detaches none while a node is not stopped.
stop_etcd() { # node...
    are_named "$@" || return
    volumes=$(aws ec2 describe-volumes --output text --query 'Volumes[].[VolumeId]' --filters \
        "Name=attachment.instance-id,Values=$(printf %s "$*" | tr ' ' ,)" "Name=tag-key,Values=k8s.io/etcd/${ETCD:-main}") || return
    failed=0
    for node; do on_node "$node" stop_here $volumes || { echo "$node is NOT stopped" >&2 && failed=1; }; done
    [ $failed = 0 ] || return
    for volume in $volumes; do
        # EC2 refuses to detach a volume that an earlier run has detached already.
        aws ec2 detach-volume --volume-id "$volume" --output text --query '[VolumeId,State]' || is_free "$volume" || return
        wait_until 300 is_free "$volume" || return
    done
}

is_free() { # volume
    state=$(aws ec2 describe-volumes --volume-ids "$1" --output text --query 'Volumes[0].State') && echo "$1 $state" && [ "$state" = available ]
}

# Starts etcd on these nodes. Its API server stays off.
start_etcd() { # node...
    start_there etcd "$@"
}

start_api_servers() { # node...
    start_there kube-apiserver "$@"
}

# Starts etcd on these nodes, and waits until they have a leader. Their API servers stay off.
start_quorum() { # node...
    start_etcd "$@" && wait_until 300 has_leader "$@"
}

# Succeeds when one of these nodes answers a read. etcd does so only when it has a leader.
has_leader() { # node...
    found=$(addresses "$@") || return
    for address in $found; do ! at_address "$address" etcdctl get --prefix --keys-only --limit 1 / || return 0; done
    return 1
}

# Starts etcd on all these nodes, and the API servers once all members have the same data.
start_all() { # node...
    start_etcd "$@" && wait_until 600 same_data "$@" && start_api_servers "$@"
}

# Of several members with empty volumes, etcd-manager lets none in. So each of these nodes starts when the one before has joined.
join_in_turn() { # node...
    stop_etcd "$@" || return
    for joining; do start_quorum "$joining" || return; done
    start_api_servers "$@"
}

# etcd-manager reads the tags of its volume when it starts, and keeps a wrong member name until then. So it starts anew on these nodes.
restart_etcd() { # node...
    are_named "$@" || return
    for node; do on_node "$node" end_pods "etcd-manager-${ETCD:-main}" || return; done
    all=$(nodes) || return
    wait_until 300 same_data $all
}

# Brings back the control-plane nodes of these zones. Stopped ones are started. Where there is none, the Auto Scaling groups of
# the zone launch one: kops gives each node a group of its own.
start_nodes() { # zone...
    [ $# -gt 0 ] || { echo "no zone is named" >&2 && return 1; }
    for zone; do
        stopped=$(aws ec2 describe-instances --output text --query 'Reservations[].Instances[].[InstanceId]' --filters \
            "Name=tag:KubernetesCluster,Values=$KOPS_CLUSTER_NAME" Name=tag-key,Values=k8s.io/role/master \
            Name=instance-state-name,Values=stopped "Name=availability-zone,Values=$zone") || return
        for node in $stopped; do aws ec2 start-instances --instance-ids "$node" --output text --query 'StartingInstances[].InstanceId' || return; done
        [ -n "$stopped" ] || launch_node "$zone" || return
        wait_until 900 runs_node "$zone" || return
    done
}

# A group that somebody has set to zero, or stopped from launching, makes its node again.
launch_node() { # zone
    groups=$(aws autoscaling describe-auto-scaling-groups --output text --query "AutoScalingGroups[?contains(AvailabilityZones, '$1') &&
        Tags[?Key=='KubernetesCluster' && Value=='$KOPS_CLUSTER_NAME'] && Tags[?Key=='k8s.io/role/master']].[AutoScalingGroupName, length(Instances)]") || return
    page='runbooks/volumes-not-mounted.md, No node in the zone of a volume'
    if [ -z "$groups" ]; then
        echo "no Auto Scaling group makes control-plane nodes in $1" >&2
        echo "# Read $page: whether the group moved or was deleted" >&2
        return 1
    fi
    for group in $(printf '%s\n' "$groups" | sed -n 's/[[:space:]]0$//p'); do # those without an instance
        aws autoscaling resume-processes --auto-scaling-group-name "$group" --scaling-processes Launch || return
        aws autoscaling update-auto-scaling-group --auto-scaling-group-name "$group" --min-size 1 --max-size 1 --desired-capacity 1 || return
    done
    [ "$(runs_node "$1" | wc -l)" -lt "$(printf '%s\n' "$groups" | wc -l)" ] ||
        echo "Every group in $1 runs its node. If verify-quorum-volumes asks for nodes there again, read $page" >&2
}

runs_node() { # zone
    running=$(aws ec2 describe-instances --output text --query 'Reservations[].Instances[].[InstanceId]' --filters \
        "Name=tag:KubernetesCluster,Values=$KOPS_CLUSTER_NAME" Name=tag-key,Values=k8s.io/role/master \
        Name=instance-state-name,Values=running "Name=availability-zone,Values=$1") && [ -n "$running" ] && echo "$running"
}

# A node runs one member of an etcd cluster, whatever it holds. Detaches the volumes that this node holds and does not use, so that
# other nodes of its zone take them.
detach_unused() { # node
    are_named "$@" || return
    held=$(aws ec2 describe-volumes --output text --query 'Volumes[].[VolumeId]' --filters \
        "Name=attachment.instance-id,Values=$1" "Name=tag-key,Values=k8s.io/etcd/${ETCD:-main}") || return
    mounts=$(on_node "$1" cat /proc/mounts) || return
    for volume in $held; do
        case $mounts in *"master-$volume "*) echo "$volume is in use" && continue ;; esac
        aws ec2 detach-volume --volume-id "$volume" --output text --query '[VolumeId,State]' && wait_until 300 is_free "$volume" || return
    done
}

# A node that fails, or is gone, keeps no other node from its turn.
start_there() { # etcd or kube-apiserver, node...
    program=$1 failed=0 && shift
    are_named "$@" || return
    for node; do on_node "$node" start_here "$program" || { echo "$node did NOT start $program" >&2 && failed=1; }; done
    return $failed
}

# Prints what the members on these nodes say of themselves, as a list in JSON. Those that do not answer are missing.
statuses() { # node...
    found=$(addresses "$@") && statuses_at $found
}

statuses_at() { # address...
    for address; do at_address "$address" etcdctl endpoint status --write-out json; done | jq -s 'map(.[].Status)'
}

# Succeeds when etcd on all these nodes is one cluster with one leader and the same data. Each member hashes its data up to
# the lowest of their revisions. Hashes of members that have compacted up to different revisions cannot be compared.
same_data() { # node...
    are_named "$@" || return
    found=$(addresses "$@") || return
    members=$(statuses_at $found)
    revision=$(echo "$members" | jq 'map(.header.revision) | min // 0')
    for address in $found; do at_address "$address" hash_data "$revision"; done | jq -rs --argjson status "$members" \
        --argjson members $# 'map(.[].HashKV) | def different(f): map(f) | unique | length > 1;
        if length < $members or ($status | length) < $members then
            "only \([length, ($status | length)] | min) of \($members) members answer\n" | halt_error
        elif $status | different(.header.cluster_id) then "the members belong to different clusters\n" | halt_error
        elif $status | different(.leader) or any(.[]; (.leader // 0) == 0) then "the members have no common leader\n" | halt_error
        elif different(.compact_revision) then "a compaction is going on\n" | halt_error
        elif different(.hash) then "the members have DIFFERENT DATA at revision '"$revision"'\n" | halt_error
        else "\(length) members have the same data at revision '"$revision"'" end'
}

# Runs a command on nodes. A zone stands for its nodes, which may not have been there when the line was printed.
run_on() { # command, node or zone...
    command=$1 named= && shift
    for node; do
        case $node in i-*) ;; *) node=$(nodes "$node") || return ;; esac
        named="$named $node"
    done
    named=$(printf '%s\n' $named | sort -u)
    "$command" $named
}

# `sh runbooks/commands.sh COMMAND...` runs one command, whatever shell the line is pasted into and wherever. ETCD may name several.
case $#:$0 in
    0:*) mkdir -p "$EVIDENCE" ;;
    *commands.sh)
        cd "$(dirname "$0")/.." || exit
        case $1 in stop_etcd | start_quorum | start_all | restart_etcd | join_in_turn) set -- run_on "$@" ;; esac
        for ETCD in ${ETCD:-main}; do "$@" || exit; done
        ;;
esac
