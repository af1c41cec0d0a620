# shellcheck shell=sh
# Shell functions for the runbooks, to run on your workstation. In bash, zsh or sh: . runbooks/commands.sh
# Nodes are identified by instance ID. node-access.md explains how to set up ssh access to the control-plane nodes.
# The functions act on etcd main. For another etcd cluster, set ETCD first: ETCD=events
# To run a single function from any shell: sh runbooks/commands.sh start_etcd i-...

# In zsh, $NODES would be one word, a pasted comment a command, and its question mark a file. This holds for the whole shell, since
# the blocks of the pages need it too.
[ -z "${ZSH_VERSION:-}" ] || setopt sh_word_split interactive_comments no_nomatch

# Reports and copies of one incident are kept here. All runbooks in one shell share the folder, so that a rollback
# finds the report of its restore.
[ -n "${EVIDENCE:-}" ] || EVIDENCE=${INCIDENTS:-$HOME}/incident-$(date -u +%Y-%m-%d-%H%M%S)
export EVIDENCE

# The functions need their files after a cd too. dash does not tell a sourced file its path.
if [ -f runbooks/commands.sh ]; then etcd_ops_folder=$PWD; else etcd_ops_folder=${etcd_ops_folder:-.}; fi

# A sourced file sees the arguments of the script around it, and in zsh its own name as $0.
case /$0 in */commands.sh) etcd_ops_use=run ;; *) etcd_ops_use=sourced ;; esac
# shellcheck disable=SC3028 # Only bash sets it.
[ "${BASH_SOURCE:-$0}" = "$0" ] || etcd_ops_use=sourced
case ${ZSH_EVAL_CONTEXT:-} in *file*) etcd_ops_use=sourced ;; esac

# A pasted "> ./jbang ..." empties the launcher, and an empty file ends with success whatever it is asked.
case $#:$etcd_ops_use in
    [1-9]*:run) ;; # one command runs, from any folder, and does not use the launcher
    *)
        if [ ! -f runbooks/commands.sh ]; then
            echo "The runbooks need ./jbang and ./runbooks. Change to the folder that has them, and run: . runbooks/commands.sh" >&2
        elif [ ! -s jbang ]; then
            if [ -e .git ]; then repair='Try: git checkout jbang'; else repair='Unpack or prepare this folder again.'; fi
            echo "./jbang is missing or empty. Do not trust its exit codes. $repair" >&2
        fi
        ;;
esac

# Runs the AWS CLI without the pager and the prompt that the user may have configured. Before version 2.13 it ignores the endpoint
# variables, so that a rehearsal would reach AWS.
run_aws() ( # service, argument...
    export AWS_PAGER='' AWS_CLI_AUTO_PROMPT=off
    case $1 in
        ec2) url=${AWS_ENDPOINT_URL_EC2:-} ;;
        ec2-instance-connect) url=${AWS_ENDPOINT_URL_EC2_INSTANCE_CONNECT:-} ;;
        autoscaling) url=${AWS_ENDPOINT_URL_AUTO_SCALING:-} ;;
        s3) url=${AWS_ENDPOINT_URL_S3:-} ;;
    esac
    case ${AWS_IGNORE_CONFIGURED_ENDPOINT_URLS:-} in [Tt][Rr][Uu][Ee]) url= ;; *) url=${url:-${AWS_ENDPOINT_URL:-}} ;; esac
    aws "$@" ${url:+"--endpoint-url=$url"}
)

# Prints the ACL that kops would use (v1.36.2, util/pkg/vfs/s3fs.go, getRequestACL).
store_acl() {
    [ -z "${KOPS_STATE_S3_ACL:-}" ] || printf %s "$KOPS_STATE_S3_ACL" | tr -d '[:space:]'
}

copy_to_store() ( # source, destination
    acl=$(store_acl)
    said=$(run_aws s3 cp --only-show-errors "$1" "$2" ${acl:+"--acl=$acl"} 2>&1) && exit
    printf '%s\n' "$said" >&2
    case $acl:$said in
        :*AccessDenied*) echo 'If the bucket belongs to another account, try: export KOPS_STATE_S3_ACL=bucket-owner-full-control' >&2 ;;
        *AccessDenied*) echo 'KOPS_STATE_S3_ACL is set, so the write also needs s3:PutObjectAcl' >&2 ;;
    esac
    exit 1
)

# Prints a name for a filter or a query of the AWS CLI. A wildcard, a comma or a quote would widen the search, so each becomes a
# character that is in no name of kops or AWS.
search_term() { # name
    printf %s "$1" | sed 's/[][{}*?,="'\''\\]/~/g'
}

cluster_filter() {
    echo "Name=tag:KubernetesCluster,Values=$(search_term "$KOPS_CLUSTER_NAME")"
}

zone_filter() { # zone
    echo "Name=availability-zone,Values=$(search_term "$1")"
}

etcd_tag() {
    echo "k8s.io/etcd/$(search_term "${ETCD:-main}")"
}

# Prints the control-plane nodes, of all zones or of one. A node that somebody stopped counts too: it may start again.
nodes() { # [zone]
    run_aws ec2 describe-instances --output text --query 'Reservations[].Instances[].[InstanceId]' --filters \
        "$(cluster_filter)" Name=tag-key,Values=k8s.io/role/master \
        Name=instance-state-name,Values=pending,running,stopping,stopped ${1:+"Name=availability-zone,Values=$1"}
}

# Prints the nodes that run only an API server (kops v1.36.2, pkg/model/context.go), but only if the given nodes are the whole running
# control plane. Those API servers can use any etcd member, so they are stopped and started together with all members.
# `recover` sets NO_API_NODES if it has just seen that there is none.
dedicated_api_nodes() ( # node...
    [ -z "${NO_API_NODES:-}" ] || exit 0
    roles=$(run_aws ec2 describe-instances --output text \
        --query "Reservations[].Instances[].[InstanceId, Tags[?Key=='k8s.io/role/apiserver'].Key | [0]]" --filters \
        "$(cluster_filter)" Name=tag-key,Values=k8s.io/role/master,k8s.io/role/apiserver \
        Name=instance-state-name,Values=running) || exit
    printf '%s\n' "$roles" | awk -v named=" $* " '
        index(named, " " $1 " ") { next }
        $2 ~ /apiserver/ { dedicated = dedicated $1 "\n"; next }
        { is_partial = 1 }
        END { if (!is_partial) printf "%s", dedicated }'
)

# Prints the addresses of these nodes. Where the nodes have public addresses only: ADDRESS=PublicIpAddress
addresses() { # node...
    run_aws ec2 describe-instances --output text --instance-ids "$@" --query "Reservations[].Instances[].[${ADDRESS:-PrivateIpAddress}]"
}

# Prints PrivateIpAddress, PublicIpAddress, Ipv6Address or ImageId of a node, or None. `recover` passes what it has read in KNOWN_NODES.
node_field() ( # node, field
    for known in ${KNOWN_NODES:-}; do
        case $known in "$1.$2="*) echo "${known#*=}" && exit ;; esac
    done
    ADDRESS=$2 && addresses "$1"
)

# Prints the hosts to try with your own ssh configuration: the instance id if ssh has a ProxyCommand for it, then the private address,
# or the IPv6 address if there is none.
own_hosts() { # node
    [ "${ADDRESS:-}" != InstanceId ] || { echo "$1" && return; }
    if [ -z "${ADDRESS:-}" ] && ssh -G "$1" </dev/null 2>/dev/null | grep -q '^proxycommand '; then echo "$1"; fi
    own_address=$(node_field "$1" "${ADDRESS:-PrivateIpAddress}") || return
    if [ "$own_address" = None ] && [ -z "${ADDRESS:-}" ]; then node_field "$1" Ipv6Address; else echo "$own_address"; fi
}

# Prints the login user of a node's image, or all usual ones (kops v1.36.2, util/pkg/distributions/distributions.go).
image_users() ( # node
    [ -z "${INSTANCE_CONNECT_USER:-}" ] || { echo "$INSTANCE_CONNECT_USER" && exit; }
    image=$(node_field "$1" ImageId) && image=$(run_aws ec2 describe-images --output text --image-ids "$image" --query 'Images[].[Name]')
    case $(echo "$image" | tr '[:upper:]' '[:lower:]') in
        *ubuntu*) echo ubuntu ;;
        *debian*) echo admin ;;
        *flatcar*) echo core ;;
        *rocky*) echo rocky ;;
        al20* | amzn* | rhel*) echo ec2-user ;;
        *) echo ubuntu ec2-user admin core rocky centos ;;
    esac
)

# $ETCD_OPS_SSH is a private folder with each node's connection. It is in /tmp, because the path of a socket must be short.
open_ssh_session() {
    [ -d "${ETCD_OPS_SSH:-}" ] || ETCD_OPS_SSH=$(mktemp -d /tmp/etcd-ops-ssh.XXXXXX) || return
    export ETCD_OPS_SSH
}

# Closes all connections. Otherwise they close after ten idle minutes.
close_ssh_session() (
    case ${ETCD_OPS_SSH:-} in /tmp/etcd-ops-ssh.?*) ;; *) exit 0 ;; esac
    for socket in "$ETCD_OPS_SSH"/*.socket; do close_socket "$socket"; done
    rm -rf "$ETCD_OPS_SSH"
)

close_socket() { # path
    [ ! -S "$1" ] || ssh any -oControlPath="$1" -O exit </dev/null 2>/dev/null
    rm -f "$1"
}

# Sets $link, with which the names of a node's files begin. $link.route has the host, and the user if it needs a temporary key.
select_link() { # node
    link=$ETCD_OPS_SSH/$1${ADDRESS:+-$ADDRESS}
}

# Ensures that there is a connection to a node. Otherwise it lists what was tried, and exits 255 like ssh.
connect() ( # node
    # The name becomes part of a path, and ssh puts it into a ProxyCommand unquoted.
    case $1 in '' | -* | *[!A-Za-z0-9@:._-]*) printf '%s\n' "$(shell_words "$1") is not an instance ID" >&2 && exit 255 ;; esac
    node=$1 && select_link "$1" && (umask 077 && mkdir -p "$ETCD_OPS_SSH") || exit 255
    if [ -s "$link.route" ] && read -r host user <"$link.route"; then
        [ ! -e "$link.unshared" ] || exit 0
        ! ssh "$host" -oControlPath="$link.socket" -O check </dev/null 2>/dev/null || exit 0
        for delay in 0 2 10; do
            sleep $delay
            if [ -n "$user" ]; then log_in_with_new_key "$host" "$user"; else log_in_as_configured "$host"; fi >/dev/null && exit
        done
        rm -f "$link.route" # the address may have changed
    fi
    tried=$(find_route) || { printf '%s\n' "$tried" >&2 && exit 255; }
    read -r host user <"$link.route"
    if [ -n "$user" ]; then
        echo "$node: logged in as $user@$host with a temporary key (EC2 Instance Connect)" >&2
    elif [ -n "$tried" ]; then
        printf '%s\n' "$tried" "$node: using the private address instead" >&2
    fi
)

# The functions from here to log_in act on $node, and print why an attempt failed.
find_route() (
    hosts=$(own_hosts "$node") || [ -n "$hosts" ] || { echo "$node: cannot look up its address" && exit 1; }
    [ "$hosts" != None ] || { echo "$node has no address. It may be terminated. List the nodes again" && exit 1; }
    for host in $hosts; do [ "$host" = None ] || ! log_in_as_configured "$host" || exit 0; done
    case ${INSTANCE_CONNECT:-yes} in yes) ;; *) echo "$node: EC2 Instance Connect is turned off" && exit 1 ;; esac
    [ -n "${ADDRESS:-}" ] || hosts="$(node_field "$node" PublicIpAddress) $hosts"
    users=$(image_users "$node" 2>/dev/null)
    for host in $hosts; do
        [ "$host" != None ] || continue
        for user in $users; do
            log_in_with_new_key "$host" "$user"
            case $? in 0) exit 0 ;; 1) break ;; 3) exit 1 ;; esac
        done
    done
    exit 1
)

# Nodes are connected in parallel, so ssh may ask for a passphrase only in a second attempt, for one node at a time.
log_in_as_configured() ( # host
    failure=$(log_in "$1" '' -oBatchMode=yes) && exit
    [ $? = 2 ] && (: </dev/tty) 2>/dev/null || { printf '%s\n' "$failure" && exit 1; }
    left=120
    until mkdir "$ETCD_OPS_SSH/prompt" 2>/dev/null || [ $((left -= 1)) = 0 ]; do sleep 1; done
    trap 'rmdir "$ETCD_OPS_SSH/prompt" 2>/dev/null' EXIT
    trap 'exit 130' INT TERM HUP
    log_in "$1" ''
)

# AWS accepts the key for 60 s. It is deleted as soon as the connection is open. Exits 3 if the key cannot be sent.
log_in_with_new_key() ( # host, user
    keys=$(mktemp -d "$link.key.XXXXXX") || exit 3
    trap 'rm -rf "$keys"' EXIT
    trap 'exit 130' INT TERM HUP
    error=$({ ssh-keygen -q -t ed25519 -N '' -C etcd-ops -f "$keys/key" && run_aws ec2-instance-connect send-ssh-public-key \
        --instance-id "$node" --instance-os-user "$2" --ssh-public-key "file://$keys/key.pub"; } </dev/null 2>&1 >/dev/null) ||
        { echo "$node: EC2 Instance Connect failed: $(one_line "$error")" && exit 3; }
    log_in "$1" "$2" -oBatchMode=yes -oUser="$2" -oIdentityFile="$keys/key" -oIdentitiesOnly=yes -oAddKeysToAgent=no
)

# Opens the connection, and checks sudo and the node's identity. Exits 2 if the server rejects the user or the key.
log_in() ( # host, user of a temporary key or '', ssh option...
    host=$1 user=$2 && shift 2
    config=$(ssh -G "$host" </dev/null 2>/dev/null)
    # With ControlPersist, ssh discards the errors of a tunnel unless it is verbose.
    case $config in *proxycommand\ * | *proxyjump\ *) seconds=30 && set -- "$@" -v ;; *) seconds=10 ;; esac
    # A new host key is accepted once, and stored outside ~/.ssh. The keys in your own files are checked as well.
    case ${user:+temporary}:$config in
        *'stricthostkeychecking true'*) ;;
        temporary:* | *'stricthostkeychecking ask'*)
            store=${XDG_STATE_HOME:-$HOME/.local/state}/etcd-ops/known-hosts
            mkdir -p "$store" 2>/dev/null || store=$ETCD_OPS_SSH
            files=$(printf '%s\n' "$config" | sed -n 's/^userknownhostsfile //p' | grep -vx none)
            set -- "$@" -oStrictHostKeyChecking=accept-new -oUserKnownHostsFile="\"$store/$node\" $files ~/.ssh/known_hosts"
            ;;
    esac
    close_socket "$link.socket"
    # The connection outlives this function, so it must not inherit a pipe that somebody reads to its end.
    (is_login=yes && node_script "$node" echo logged-in) | node_ssh "$host" "$@" -oConnectTimeout=$seconds -oServerAliveInterval=10 \
        -oServerAliveCountMax=3 -oUpdateHostKeys=no -oControlMaster=auto -oControlPersist=10m -oControlPath="$link.socket" sudo sh >"$link.log" 2>&1
    code=$?
    if [ $code = 0 ] && grep -q logged-in "$link.log"; then
        [ -S "$link.socket" ] || : >"$link.unshared" # this ssh cannot share a connection
        echo "$host $user" >"$link.route"
        exit
    fi
    close_socket "$link.socket"
    noise='^(Warning: Permanently added|debug[0-9]:|OpenSSH_|Authenticated to|Transferred:|Bytes per second)'
    said=$(one_line "$(grep -Ev "$noise" "$link.log")") attempt="ssh ${user:+$user@}$host${user:+, temporary key}"
    case $code in
        254 | 255) echo "$node: cannot log in ($attempt): $said" ;;
        *) echo "$node: logged in, but sudo sh failed ($attempt): $said" ;;
    esac
    case $said in *'Permission denied'*) exit 2 ;; *) exit 1 ;; esac
)

# Root on a node could use a forwarded agent to log in elsewhere as you.
node_ssh() ( # host, argument...
    host=$1 && shift
    ssh "$host" -oForwardAgent=no -oForwardX11=no "$@"
)

# Prints shell text in which each argument is one word, whatever it contains.
shell_words() ( # word...
    quote="'" separator=
    for word; do
        case $word in
            '' | '='* | *[!A-Za-z0-9_@%+=:,./-]*)
                rest=$word word=
                while [ "${rest#*"$quote"}" != "$rest" ]; do
                    word="$word${rest%%"$quote"*}'\\''" rest=${rest#*"$quote"}
                done
                word="'$word$rest'"
                ;;
        esac
        printf %s "$separator$word" && separator=' '
    done
)

one_line() { # text
    printf %s "$1" | tr -s '\r\n' '  ' | sed 's/^ //; s/ $//'
}

# A login leaves the functions in the node's /run, and prints their path. Later commands on that connection only name it. `recover` sets
# ETCD_OPS_FRAMED for a question whose answer must be complete.
node_script() ( # instance, command...
    case $1 in i-*) printf 'EXPECTED_INSTANCE=%s\n' "$(shell_words "$1")" ;; esac
    printf 'INSTANCE=%s KEEP_OTHER_ETCDS=%s RUN=%s\n' "$(shell_words "$1")" "${keep_other_etcds:+yes}" "$(shell_words "${ETCD_OPS_RUN:-}")"
    shift
    stored=/run/etcd-ops/functions-$(cksum <"$etcd_ops_folder/runbooks/on-a-node.sh" | cut -d ' ' -f 1)
    if [ -z "${is_login:-}" ] && [ -S "$link.socket" ] && grep -qsx "$stored" "$link.log"; then
        echo ". $stored"
    else
        cat "$etcd_ops_folder/runbooks/on-a-node.sh" || exit
    fi
    echo 'refuse_other_instance && refuse_other_run || exit 254'
    if [ -n "${is_login:-}" ]; then
        echo "(umask 077 && mkdir -p ${stored%/*} && cat >$stored.\$\$ && mv $stored.\$\$ $stored && echo $stored) 2>/dev/null <<'FUNCTIONS'"
        cat "$etcd_ops_folder/runbooks/on-a-node.sh" && echo FUNCTIONS
    fi
    printf '%s\n' "ETCD=$(shell_words "${ETCD:-main}"); ${ETCD_OPS_FRAMED:+framed }$*"
)

# `recover` and the functions in this file reach a node through these three, so that no value from a tag, a backup or another node is
# read as shell text there. They correspond to on_node, repeatably_on_node and on_nodes.
call_node() { # node, program, argument...
    on_node "$1" "$(shift && shell_words "$@")"
}

call_node_repeatably() { # node, program, argument...
    repeatably_on_node "$1" "$(shift && shell_words "$@")"
}

call_nodes() { # node..., --, program, argument...
    node_call=$(while [ "$1" != -- ]; do shift; done && shift && shell_words "$@") is_node=yes
    for call_word; do
        shift
        [ "$call_word" != -- ] || is_node=
        [ -z "$is_node" ] || set -- "$@" "$call_word"
    done
    on_nodes "$node_call" "$@"
}

# Runs shell text that a person has written as root on a node. The text can use the functions of on-a-node.sh.
on_node() ( # node, command...
    connect "$1" && on_connected_node "$@"
)

on_connected_node() ( # node, command...
    select_link "$1" && read -r host user <"$link.route" || exit
    node_script "$@" | node_ssh "$host" -oControlMaster=no -oControlPath="$link.socket" -oBatchMode=yes -oConnectTimeout=30 sudo sh
)

# Like on_node, but repeats the command if the connection drops. Only for commands that are safe to run twice.
repeatably_on_node() ( # node, command...
    select_link "$1" && { [ -S "$link.socket" ] && [ -s "$link.route" ] || connect "$1"; } || exit
    on_connected_node "$@"
    code=$?
    [ $code = 255 ] || exit $code
    echo "$1: the connection dropped. Reconnecting" >&2 && sleep 2 && on_node "$@"
)

# Runs a repeatable command on all these nodes at once, and prints their output in the order of the nodes. Sets $failed_jobs to a
# NODE:STATUS for each node on which it failed.
on_nodes() { # command, node...
    node_job=$1 failed_jobs= && shift
    job_outputs=$(mktemp -d) || return
    run_jobs "$@"
    while [ $# -gt 0 ]; do
        cat "$job_outputs/$#"
        job_status=$(cat "$job_outputs/$#.status")
        [ "$job_status" = 0 ] || failed_jobs="$failed_jobs $1:$job_status"
        shift
    done
    rm -r "$job_outputs" && [ -z "$failed_jobs" ]
}

# The jobs form a pipeline, because background jobs would ignore Ctrl-C.
run_jobs() { # node...
    [ $# = 0 ] || run_job "$1" "$job_outputs/$#" | (shift && run_jobs "$@")
}

run_job() { # node, file
    if repeatably_on_node "$1" "$node_job" </dev/null >"$2"; then echo 0; else echo $?; fi >"$2.status"
}

# Prints what the first node answers that can. etcd answers a read only when it has a leader.
on_any_node() { # command...
    all=$(nodes) || return
    for target in $all; do ! on_node "$target" "$@" || return 0; done
    return 1
}

# Checks that ssh and sudo work on all these nodes. It changes nothing.
check_access() ( # node...
    are_named "$@" || exit
    call_nodes "$@" -- echo logged-in >/dev/null || [ -n "$failed_jobs" ] || exit
    for node; do
        case $failed_jobs in *" $node:"*) ;; *) echo "$node: ssh and sudo work" ;; esac
    done
    [ -n "$failed_jobs" ] || exit 0
    echo "Nothing was changed. A failed login does not mean that the node is broken. See runbooks/node-access.md" >&2
    exit 1
)

# Prints the state of a node for `recover`, and how it was reached. ETCD_OPS_SILENT has the members that are known to be silent.
describe_node() ( # node, [--no-wait], etcd cluster...
    node=$1 && shift
    [ -z "${ETCD_OPS_SILENT:-}" ] || set -- "--silent=$ETCD_OPS_SILENT" "$@"
    call_node_repeatably "$node" describe_here "$@" && select_link "$node" && read -r host user <"$link.route" || exit
    echo "temporary_key_user=$user"
)

# Prints the hanging etcd volumes of those nodes to which a connection is open.
hanging_volumes() ( # node...
    connected=$(for node; do select_link "$node" && [ ! -s "$link.route" ] || echo "$node"; done)
    call_nodes $connected -- probe_volumes 2>/dev/null | sed -n 's/ hangs$//p'
)

# Fails if this machine lacks a program that these commands need.
check_tools() (
    missing=$(for tool in aws jq ssh; do command -v $tool >/dev/null || printf ' %s' $tool; done)
    [ -z "$missing" ] || { echo "Required tools not found on the PATH:$missing" >&2 && exit 1; }
)

# Succeeds if the AWS CLI is allowed to detach this volume. It changes nothing.
can_detach() ( # volume
    answer=$(run_aws ec2 detach-volume --dry-run --volume-id "$1" 2>&1)
    case $answer in *DryRunOperation*) ;; *) echo "DetachVolume dry run failed for $1:" $answer >&2 && exit 1 ;; esac
)

# Succeeds when these nodes, or all running ones, accept a login and have their etcd manifests.
nodes_have_booted() ( # [node...]
    all=$*
    [ -n "$all" ] || all=$(running_nodes) || exit
    call_nodes $all -- check_manifest etcd-main
)

# A folder that exists keeps its mode: it may be one that others use.
make_evidence_folder() (
    umask 077 && mkdir -p "$EVIDENCE"
)

# Copies the data of the members on these nodes to $EVIDENCE. Fails if a node cannot be asked, or a running member cannot be copied.
save_members() ( # node...
    are_named "$@" && make_evidence_folder || exit
    umask 077
    failed=0 saved=
    for node; do
        if ! process=$(call_node "$node" etcd_process); then
            echo "$node: ${ETCD:-main} was NOT saved because the node could not be queried. See runbooks/node-access.md" >&2 && failed=1
        elif [ -z "$process" ]; then
            echo "$node: etcd ${ETCD:-main} is not running, so there is nothing to copy"
        # A member that was started after the loss of quorum answers nobody until there is a leader. Then its files are copied.
        elif save_copy "$node" save_data db || save_copy "$node" save_files tar; then
            saved=yes
        else
            echo "$node: ${ETCD:-main} was NOT saved" >&2 && failed=1
        fi
    done
    [ -z "$saved" ] || echo "WARNING: these copies contain every Secret of the cluster. Delete them when the incident is over." >&2
    exit $failed
)

# An earlier copy is never replaced: it may hold writes that the member has lost since.
save_copy() ( # node, command, extension
    unfinished=incomplete-copy.$1-${ETCD:-main}
    find "$EVIDENCE/" -maxdepth 1 -name "$unfinished.??????" -delete # left by a kill
    part=$(mktemp "$EVIDENCE/$unfinished.XXXXXX") || exit
    trap 'rm -f "$part"' EXIT
    trap 'rm -f "$part"; exit 130' INT TERM HUP
    call_node "$1" "$2" >"$part" && [ -s "$part" ] || exit 1
    copy=$EVIDENCE/$1-${ETCD:-main}.$3
    [ ! -e "$copy" ] || copy=${copy%.*}-$(date -u +%H%M%S)-${part##*.}.$3
    mv "$part" "$copy" && echo "saved $copy"
)

# Without a node, AWS was not asked or has none. Then a command must not look as if it had done its work.
are_named() { # [node...]
    [ $# -gt 0 ] && [ "$1" != -- ] || { echo "No nodes specified" >&2 && return 1; }
}

# Prints the options with which a command carries out the plan of this report, and no other. "--plan none" is refused.
as_planned() { # report
    jq -nr 'input | [(.sets[0].set // empty | "--set", .), "--yes", "--plan", .plan_id // "none"] | join(" ")' "$1" || echo "--plan none"
}

# Succeeds if this restore-volume or fix-tags command has changes to make, now or once etcd is stopped, and prints what they cost.
# Otherwise prints why not.
check_plan() ( # command...
    folder=$(mktemp -d) || exit
    trap 'rm -r "$folder"' EXIT
    "$@" -o table --report "$folder/report" >"$folder/table" 2>&1
    # Without a name, the plan would use the latest snapshot set, which may have the unwanted data.
    unnamed=$(jq -r '.problems[] | select(.code == "SET_NOT_NAMED") | .summary, .hint' "$folder/report" 2>/dev/null)
    if [ -n "$unnamed" ]; then
        printf '%s\n' "$unnamed" 'Put its name into SET. Nothing was stopped' >&2 && exit 1
    fi
    if ! jq -ne 'input | .outcome == "planned" or .summary.ready_after_stop == 1' "$folder/report" >/dev/null 2>&1; then
        cat "$folder/table" && echo 'There is no plan to apply. Nothing was stopped' >&2 && exit 1
    fi
    case $* in *--failed*) check_named_failed "$folder/report" "$*" || exit ;; esac
    echo 'A plan exists' && print_restore_cost "$folder/table" "$folder/report" && print_rollback_cost "$folder/report"
)

# Puts the latest snapshot set that can restore $ETCDS into SET, unless that has a name already.
choose_set() {
    [ -z "${SET:-}" ] || { echo "Using the snapshot set in SET, $SET. To use the latest one, run SET= and repeat this block" && return; }
    if [ -n "${DISCARD:-}" ]; then
        echo 'With DISCARD, put a snapshot set from before the damage into SET. ./jbang list-snapshots lists them' >&2 && return 1
    fi
    set -- ./jbang restore-volume --etcd "${ETCDS:?}" --inspect ${FAILED:-}
    SET=$("$@" -o json 2>/dev/null | jq -r '.sets[0].set // empty')
    [ -n "$SET" ] || { "$@" -o table; echo 'No snapshot set was chosen. Nothing was stopped' >&2 && return 1; }
}

# Leaves out the rest of the screen, whose refusal and next commands are not those of the runbook.
print_restore_cost() { # screen, report
    awk -v RS= '/Recovery point  / { print ""; print }' "$1" &&
        jq -r '.changes | map(select(.reason == "RETIRED" and .action == "untag")) | group_by(.etcd)[]
            | "Retires the \(.[0].etcd) volumes of \(map(.member) | unique | join(", "))"' "$2" &&
        jq -r '[.problems[] | select(.severity == "warning" and .code != "OVERRIDDEN") | "WARNING: \(.code): \(.summary)"] | unique[]' "$2"
}

print_rollback_cost() { # report
    jq -r 'def members(condition): map(select(condition).member) | unique | join(", ") | select(. != "") // "no member";
        .changes | map(select(.reason == "ROLLED_BACK" and .action == "tag")) | group_by(.etcd)[]
        | "", "Rollback of \(.[0].etcd)",
        "Data loss       All writes to the restored volumes of \(members(.after["etcd-ops/state"] == "rolled-back")).",
        "Brings back     The old volumes of \(members(.after["etcd-ops/state"] != "rolled-back"))"' "$1"
}

# Fails if a volume after --failed works. Only a node can tell, and the reason for --failed may be that the node is unreachable.
check_named_failed() ( # report, command line
    named=$(jq -r --arg named "${2#*--failed}" '.etcd_clusters[] | .etcd as $etcd | .members[].claims[]
        | select(.attached_to and (.volume | inside($named | ascii_downcase))) | "\(.volume):\(.attached_to):\($etcd)"' "$1") || exit
    for claim in $named; do
        volume=${claim%%:*} holder=${claim#*:}
        node=${holder%%:*} ETCD=${holder#*:}
        if connect "$node"; then
            refuse_working "$node" "$volume" || exit
        else
            echo "WARNING: $volume was not probed. If it works, its writes would be lost" >&2
        fi
    done
)

refuse_working() ( # node, volume...
    node=$1 && shift
    probed=$(call_node "$node" probe_volumes) || exit
    for volume; do
        printf '%s\n' "$probed" | grep -q -x -F -e "$volume works" -e "$volume slow" || continue
        echo "The ${ETCD:-main} volume of $node, $volume, has not failed. Nothing was stopped" >&2 && exit 1
    done
)

# Fails for a node whose volume of this etcd cluster works, because stopping it by mistake can cost the quorum.
check_failed() ( # node...
    are_named "$@" || exit
    for node; do volumes=$(attached_volumes "$node") && refuse_working "$node" $volumes || exit; done
)

# Sets ETCDS to the etcd clusters for which this plan makes volumes, LIVING to the nodes of their other members, and NODE to the node
# that is to take the volumes: one in their zone that holds none of these etcd clusters.
read_plan() { # report of verify-quorum-volumes, report with the plan
    made='[.changes[] | select(.action == "create_volume")]'
    ETCDS=$(jq -er "$made | map(.etcd) | unique | join(\" \") | select(. != \"\")" "$2") &&
        LIVING=$(jq -r --arg lost "$ETCDS" '[.etcd_clusters[] | select(.etcd | IN($lost | split(" ")[])).members[]
            | select(.counted).claims[].attached_to // empty] | unique[]' "$1") &&
        found=$(nodes "$(search_term "$(jq -r "${made}[0].after.zone" "$2")")") || return
    NODE=$(printf '%s\n' "$found" | grep -v -x -F "$LIVING") && echo "$NODE is waiting for volumes: $ETCDS"
}

# kops writes a comment before the JSON.
cluster_spec() {
    command -v kops >/dev/null || return 127
    full_spec=$(kops get cluster "$KOPS_CLUSTER_NAME" --full --output json) && printf '%s\n' "$full_spec" | grep -v '^//'
}

# Prints where etcd-manager keeps its backups, as the cluster's spec says.
backup_store() {
    store_spec=$(cluster_spec) || { echo "Cannot look up the backup store, because kops is missing or has failed." >&2 && return 1; }
    printf '%s\n' "$store_spec" | jq -ner --arg etcd "${ETCD:-main}" 'input.spec.etcdClusters[] | select(.name == $etcd).backups.backupStore
        | if . and startswith("-") then "The backupStore of \($etcd) in the cluster spec is not a URL.\n" | halt_error else . end'
}

# Copies the newest backup to a name without a time. etcd-manager deletes all but the first backup of each hour, and after a week all
# but the first of each day. It leaves alone what has another name (v3.0.20260707, pkg/backupcontroller/cleanup.go).
keep_backup() { # [backup store], [another backup than the newest]
    # kops' default (pkg/model/components/etcdmanager/options.go) is a guess, but a copy in the wrong store does no harm.
    if ! store=${1:-$(backup_store)}; then
        [ -n "${KOPS_STATE_STORE:-}" ] || { echo "Try: export KOPS_STATE_STORE=s3://BUCKET" >&2 && return 1; }
        store=${KOPS_STATE_STORE%/}/$KOPS_CLUSTER_NAME/backups/etcd/${ETCD:-main}
        echo "Using the default backup store, $store" >&2
    fi
    [ -n "$store" ] || return
    to_keep=${2:-}
    if [ -z "$to_keep" ]; then
        listing=$(run_aws s3 ls --recursive "$store/") || { echo "$store is empty or cannot be listed" >&2 && return 1; }
        to_keep=$(printf '%s\n' "$listing" | sed -n 's|.*/\(20[^/]*\)/_etcd_backup.meta$|\1|p' | tail -n 1)
    fi
    [ -n "$to_keep" ] || { echo "No backup found in $store" >&2 && return 1; }
    # The meta file makes a folder count as a backup, so it is copied last.
    for backup_file in etcd.backup.gz _etcd_backup.meta; do
        copy_to_store "$store/$to_keep/$backup_file" "$store/0-kept-$to_keep/$backup_file" || return
    done
    echo "kept as 0-kept-$to_keep"
}

# Has etcd-manager restore a backup to all members, waits until they serve its data, and starts the API servers.
restore_backup() { # backup, [backup store]
    store=${2:-$(backup_store)} && all=$(nodes) && check_access $all >/dev/null || return
    check_backup "$store" "$1" $all || { echo "Nothing was changed" >&2 && return 1; }
    before=$(statuses $all | jq -nc 'input | map(.header.cluster_id)') && waiting=$(pending_restores "$store") || return
    case $waiting in
        '') etcd-manager-ctl --backup-store="$store" restore-backup "$1" || return ;;
        *"\"$1\""*) ;; # a second command would restore the backup once more, over what was written since
        *) echo "Another restore command is pending in $store. Nothing was changed" >&2 && return 1 ;;
    esac
    if ! { reload_managers $all && wait_until 900 is_restored "$store" "$before" $all; }; then
        echo "The restore of ${ETCD:-main} has not finished, and its command may still be pending. Do not write to the cluster." >&2
        echo "See runbooks/restore-s3-backup.md, Procedure" >&2
        return 1
    fi
    # Once the API servers write to main, a restore of main that is still under way can no longer be rolled back.
    if [ "${ETCD:-main}" = main ] || (ETCD=main && same_data $all) >/dev/null 2>&1; then
        start_api_servers $all
    else
        echo "The API servers were not started because the members of main are not in sync. When they are, run: start_api_servers \$(nodes)" >&2
    fi
}

# Prints the pending restore commands. Fails if they cannot be listed.
pending_restores() ( # backup store
    listed=$(etcd-manager-ctl --backup-store="$1" list-commands 2>&1) || { printf '%s\n' "$listed" >&2 && exit 1; }
    printf '%s\n' "$listed" | sed -n '/backup:/p'
)

# etcd-manager moves the data of all members away before it reads the backup (v3.0.20260707, pkg/controller/controller.go).
check_backup() ( # backup store, backup, node...
    store=$1 backup=$1/$2 && shift 2
    version=$(run_aws s3 cp "$backup/_etcd_backup.meta" - | jq -r .etcdVersion) && [ -n "$version" ] &&
        run_aws s3 cp "$backup/etcd.backup.gz" - | gzip -t || { echo "Cannot read the backup $backup" >&2 && exit 1; }
    case $version in 3.[0-5].*) ;; *) check_kops_version "$store" "$version" || exit ;; esac
    for node; do call_node "$node" can_restore "${version%.*}" || exit; done
)

# These versions of kops have etcd 3.6, and an etcd-manager that restores with `etcdctl snapshot restore`, which etcd 3.6 has
# removed (etcd-manager v3.0.20260227, pkg/etcd/etcdprocess.go).
check_kops_version() { # backup store, etcd version
    kops_version=$(run_aws s3 cp "${1%/backups/etcd/*}/kops-version.txt" - 2>/dev/null) ||
        kops_version=$(base=$(cluster_spec | jq -ner 'input.spec.configBase | select(startswith("-") | not)') && run_aws s3 cp "$base/kops-version.txt" -)
    case ${kops_version%%[-+]*} in
        '') echo "Cannot read kops-version.txt, so it is unknown whether the nodes can restore etcd $2" >&2 ;;
        1.34.[012] | 1.35.0) echo "kops $kops_version cannot restore a backup of etcd $2. Restore from snapshots instead" >&2 ;;
        *) return 0 ;;
    esac
    return 1
}

# A leader reads commands only when it starts.
reload_managers() ( # node...
    for node; do call_node "$node" end_pods "etcd-manager-${ETCD:-main}" >/dev/null && call_node "$node" start_here etcd || exit; done
)

# Deletes a restore command of etcd-manager. Its leader may have begun: the data of all members is moved away then, and the next
# leader would open an empty etcd to the API servers, since no command tells it to go on. So etcd is stopped first.
cancel_restore() { # backup
    store=$(backup_store) && all=$(nodes) && stop_etcd $all || return
    # Only now are the volumes final: a leader can begin the restore until it is stopped.
    noted=$(call_nodes $all -- noted_volumes) && volumes=$(etcd_volumes) && cancelled=$(pending_restores "$store") ||
        { echo "It is unknown whether the restore has begun. Do not start etcd. Run cancel_restore again" >&2 && return 1; }
    etcd-manager-ctl --backup-store="$store" delete-command "$1" || return
    # A wrong name deletes nothing, and is no error.
    waiting=$(pending_restores "$store") || return
    [ -z "$waiting" ] || { printf '%s\n' "$waiting" && return 1; }
    check_nothing_restored "$cancelled" "$noted" $volumes && echo "Nothing was restored. The data on the volumes is unchanged"
}

etcd_volumes() {
    run_aws ec2 describe-volumes --output text --query 'Volumes[].[VolumeId]' \
        --filters "$(cluster_filter)" "Name=tag-key,Values=$(etcd_tag)"
}

# A trashcan from over a day before the command is that of an earlier restore or upgrade. The day allows for a wrong clock, and for
# a command that was issued again. A restore on empty volumes leaves no trashcan.
check_nothing_restored() ( # output of pending_restores, output of noted_volumes, volume...
    issued=$(printf '%s\n' "$1" | sed -n 's/.*timestamp: *\([0-9]\{10\}\).*/\1/p' | sort -n | head -n 1)
    noted=$2 && shift 2
    changes=$(printf '%s\n' "$noted" | awk -v issued="${issued:-0}" '
        $2 ~ /^data-trashcan/ && $3 > issued - 86400 { print $1 ": Data was moved to " $2 " at", $4, $5, $6 }
        $2 == "unfinished" { print $1 ": etcd-manager was forming a new cluster" }') || exit
    if [ -n "$changes" ]; then
        printf '%s\n' "$changes" "DO NOT START ETCD: its data may be empty now. See runbooks/restore-s3-backup.md, Cancel a pending restore" >&2 && exit 1
    fi
    unread=$(for volume; do printf '%s\n' "$noted" | grep -qx "$volume read" || echo "$volume"; done)
    [ -n "$noted$unread" ] || unread='any volume'
    [ -n "$unread" ] || exit 0
    echo "The command is deleted. It is unknown whether the restore had begun, because no node has read" $unread >&2
    echo "DO NOT START ETCD by hand. See runbooks/restore-s3-backup.md, Cancel a pending restore" >&2 && exit 1
)

# The old data serves on for half a minute after the command. The restored data has a new cluster id.
is_restored() { # backup store, cluster ids before, node...
    waiting=$(run_aws s3 ls --recursive "$1/control/") || return
    case $waiting in *_command.json*) echo "etcd-manager has not restored the backup yet" >&2 && return 1 ;; esac
    before=$2 && shift 2
    statuses "$@" | jq -ne --argjson before "$before" 'input | any(.[]; .header.cluster_id | IN($before[])) | not' >/dev/null ||
        { echo "a member still has its old data" >&2 && return 1; }
    same_data "$@"
}

# Repeats a command until it succeeds, and shows why it failed. After the time, shows all of the last failure. `recover` sets
# ETCD_OPS_WAITED to the seconds that it has waited so far. The wait then returns 75 after 20 s more, so that it can look at the nodes.
wait_until() { # seconds, command...
    begin=$(($(date +%s) - ${ETCD_OPS_WAITED:-0})) limit=$1 shown='' shown_at=0 && shift
    until said=$("$@" 2>&1); do
        waited=$(($(date +%s) - begin))
        [ $waited -lt "$limit" ] || { printf '%s\n' "$said" "Timed out after $limit s: $*" >&2 && return 1; }
        reason=$(printf '%s' "$said" | tail -n 1)
        if [ "$reason" != "$shown" ] || [ $((waited - shown_at)) -ge 15 ]; then
            echo "$waited s of $limit s: $reason" >&2 && shown=$reason shown_at=$waited
        fi
        [ -z "${ETCD_OPS_WAITED:-}" ] || [ $waited -lt $((ETCD_OPS_WAITED + 20)) ] || return 75
        # Most waits are short. In a long one, the command should not keep AWS or a node busy.
        sleep $((waited < 60 ? 1 : 5))
    done
    printf '%s\n' "$said"
}

# Like wait_until, but goes on while a member is still reading its data. A restored volume fetches each block when it is first read.
wait_for_etcd() ( # seconds, check, node...
    seconds=$1 check=$2 && shift 2
    until wait_until "$seconds" $check "$@"; do
        [ $? = 1 ] || exit 75
        progress=$(call_nodes "$@" -- report_loading)
        case $progress in *'still loading'*) printf '%s\n' "$progress" >&2 ;; *) exit 1 ;; esac
    done
)

# Stops etcd and the API server on these nodes, and detaches the volumes of etcd. It stops no node unless it can log in to all of
# them, and detaches no volume unless all of them are stopped.
stop_etcd() { # node...
    are_named "$@" && volumes=$(attached_volumes "$@") && dedicated=$(dedicated_api_nodes "$@") || return
    check_access "$@" $dedicated >/dev/null || return
    call_nodes $dedicated -- stop_api_server || report_failures 'was NOT stopped' || return
    # etcd-manager attaches a free volume at any time until it is stopped, so the list is read again afterwards.
    in_error=
    for _round in 1 2 3; do
        stop_nodes "$(shell_words stop_here $volumes)" "$@" || return
        for volume in $volumes; do
            # EC2 refuses to detach a volume that an earlier run has detached already.
            run_aws ec2 detach-volume --volume-id "$volume" --output text --query '[VolumeId,State]' || is_free_or_in_error "$volume" || return
        done
        for volume in $volumes; do
            answer=$(wait_until 300 is_free_or_in_error "$volume") && echo "$answer" || return
            case $answer in *' error') force_detach "$volume" && in_error="$in_error $volume" || return ;; esac
        done
        volumes=$(attached_volumes "$@") || return
        for volume in $in_error; do volumes=$(printf '%s\n' "$volumes" | sed "/^$volume\$/d"); done
        [ -n "$volumes" ] || return 0
    done
    echo "Volumes of ${ETCD:-main} keep being attached to the stopped nodes:" $volumes >&2
    return 1
}

# Stops the API servers of these nodes. etcd keeps running.
stop_api_servers() { # node...
    are_named "$@" && dedicated=$(dedicated_api_nodes "$@") || return
    call_nodes "$@" $dedicated -- stop_api_server || report_failures 'was NOT stopped'
}

# Stops etcd and the API server on these nodes. Unlike stop_etcd, it leaves the volumes mounted.
pause_etcd() { # node...
    are_named "$@" || return
    call_nodes "$@" -- stop_here || report_failures 'was NOT stopped'
}

# Succeeds if each of these nodes has mounted a volume of etcd $ETCD.
have_mounted() ( # node...
    are_named "$@" && volumes=$(attached_volumes "$@") || exit
    call_nodes "$@" -- has_mounted $volumes || exit
    echo "The volumes of ${ETCD:-main} are mounted"
)

# Runs a command in the inbox on a node's volume, with this function's input. call_node cannot, because its input is the script.
pipe_to_inbox() ( # node, volume, command
    inbox=$(call_node "$1" open_inbox "$2" </dev/null) && select_link "$1" && read -r host user <"$link.route" || exit
    node_ssh "$host" -oControlMaster=no -oControlPath="$link.socket" -oBatchMode=yes -oConnectTimeout=30 \
        "$(shell_words sudo sh -c "umask 077 && cd $(shell_words "$inbox") && $3")"
)

# Not every shell of a workstation can read all of on-a-node.sh.
metered_to() { # node, bytes
    sh -c "$(sed -n '/^metered() (/,/^)/p' "$etcd_ops_folder/runbooks/on-a-node.sh")"'; metered "$@"' sh "To $1" "$2"
}

# Sends a database that came from this volume, without the pages that are still there. Only its meta pages may have been repaired.
send_back() ( # node, volume, folder, database in it, other paths in it...
    node=$1 volume=$2 folder=$3 database=$4 start=131072 && shift 4
    sum=$(cksum <"$folder/$database") && size=${sum#* } && [ "$size" -gt $((2 * start)) ] || exit
    trap 'rm -f "$folder/ends" "$folder/rest.tgz"' EXIT
    { head -c $start "$folder/$database" && tail -c 32 "$folder/$database"; } >"$folder/ends" || exit
    COPYFILE_DISABLE=1 tar -czf "$folder/rest.tgz" --exclude "$database" -C "$folder" ends "$@" &&
        pipe_to_inbox "$node" "$volume" 'tar -xzf -' <"$folder/rest.tgz" &&
        call_node "$node" assemble_database "$volume" "$database" $start $sum
)

# Sends a compressed etcd snapshot to a node, and restores it next to the member's data. `recover` sets ETCD_OPS_ORIGIN if the database
# came from this volume: to inbox after replay_member, and otherwise to member.
stage_database() ( # file, node, volume, the other arguments of stage_member...
    file=$1 node=$2 && shift 2
    case ${ETCD_OPS_ORIGIN:-} in
        inbox) ;;
        member) send_back_unpacked "$node" "$1" "$file" ;;
        *) false ;;
    esac || { size=$(wc -c <"$file") && metered_to "$node" $size <"$file" | pipe_to_inbox "$node" "$1" 'gzip -dc >db'; } || exit
    call_node "$node" stage_member "$@"
)

send_back_unpacked() ( # node, volume, file
    unpacked=$(mktemp -d "$3.XXXXXX") || exit
    trap 'rm -r "$unpacked"' EXIT
    gzip -dc <"$3" >"$unpacked/db" && send_back "$1" "$2" "$unpacked" db
)

# Has a node turn a member's files, in FOLDER/data, into a compressed etcd snapshot.
replay_member() ( # folder, file, node, volume, version
    if [ "${ETCD_OPS_ORIGIN:-}" != member ] || ! send_back "$3" "$4" "$1" data/member/snap/db data; then
        kib=$(du -sk "$1/data" | cut -f 1)
        # An archive that ends between two files looks complete.
        rm -f "$1/failed"
        { COPYFILE_DISABLE=1 tar -b 128 -cf - -C "$1" data || : >"$1/failed"; } | { metered_to "$3" $((kib * 1024)) || : >"$1/failed"; } |
            gzip -1 | pipe_to_inbox "$3" "$4" 'tar -xzf -' && [ ! -e "$1/failed" ] || exit
    fi
    call_node "$3" replay_inbox "$4" "$5" >"$2"
)

# Writes a compressed etcd snapshot of a running member.
fetch_database() { # file, node
    call_node "$2" save_data gzip -1 >"$1"
}

# Writes a member's last two WAL files to FOLDER/2.gz and FOLDER/1.gz. The newest one may have no entry yet.
fetch_wal() ( # folder, node, volume, token
    for number in 2 1; do call_node "$2" wal_file "$3" "$4" $number >"$1/$number.gz" || exit; done
)

# Copies a member's files to FOLDER/data.
fetch_member() { # folder, node, volume, token, [Raft index]
    mkdir "$1/data" || return
    { call_node "$2" member_files "$3" "$4" ${5:-} && : >"$1/complete"; } | tar -xzf - -C "$1/data" && rm "$1/complete" 2>/dev/null
}

# Stops all nodes at once. Those on which another etcd cluster must be restarted, to release the volume, then follow one at a time.
stop_nodes() ( # command, node...
    keep_other_etcds=yes
    on_nodes "$@" || [ -n "$failed_jobs" ] || exit
    keep_other_etcds='' left=$failed_jobs failed_jobs=
    for failure in $left; do
        if [ "${failure#*:}" = 4 ]; then
            repeatably_on_node "${failure%:*}" "$1" && continue
            [ $? != 3 ] || { echo "Do not stop another node until main is serving on ${failure%:*}" >&2 && exit 1; }
        fi
        failed_jobs="$failed_jobs $failure"
    done
    [ -z "$failed_jobs" ] || report_failures 'was NOT stopped'
)

report_failures() ( # what happened to the nodes in $failed_jobs
    for failure in $failed_jobs; do echo "${failure%:*} $1" >&2; done
    exit 1
)

# Prints the volumes of etcd $ETCD that are attached to these nodes. ETCD='*' means all etcd clusters.
attached_volumes() { # node...
    if [ "${ETCD:-}" = '*' ]; then tag_pattern='k8s.io/etcd/*'; else tag_pattern=$(etcd_tag); fi
    run_aws ec2 describe-volumes --output text --query 'Volumes[].[VolumeId]' --filters \
        "Name=attachment.instance-id,Values=$(printf %s "$*" | tr ' ' ,)" "Name=tag-key,Values=$tag_pattern"
}

volume_field() { # volume, field
    run_aws ec2 describe-volumes --volume-ids "$1" --output text --query "Volumes[0].$2"
}

# Sets $state. A volume in the state error never becomes available.
is_free() { # volume
    state=$(volume_field "$1" State) && echo "$1 $state" || return
    [ "$state" = available ] || { [ "$state" = error ] && [ "$(volume_field "$1" 'Attachments[0].State')" = None ]; }
}

is_free_or_in_error() { # volume
    is_free "$1" || [ "$state" = error ]
}

# Detaches a failed volume that is not mounted, by force if necessary. AWS does not document whether that always works. So it is
# enough that restore-volume and fix-tags can retire the volume: it is in the state error, or its detachment has begun.
force_detach() ( # volume
    for force in '' --force; do
        ! is_free "$1" >/dev/null || exit 0
        run_aws ec2 detach-volume --volume-id "$1" $force >/dev/null && wait_until 20 is_free "$1" >/dev/null 2>&1 &&
            echo "$1 is detached" && exit
    done
    is_free "$1" >/dev/null && exit
    case "$state $(volume_field "$1" 'Attachments[0].State')" in
        error* | *detaching | *busy) echo "WARNING: EC2 has not detached $1. It can be retired all the same" >&2 ;;
        *) echo "EC2 does not detach $1. See runbooks/volume-failed.md, A volume does not detach" >&2 && exit 1 ;;
    esac
)

# Starts etcd on these nodes. Its API server stays off.
start_etcd() { # node...
    are_named "$@" && check_backup_store "$@" && start_there etcd "$@"
}

# Fails if etcd-manager would discard the data of the members that it starts (v3.0.20260707, pkg/controller/controller.go, run).
# The manifests of these nodes name its store. `recover` makes this check itself. A store that cannot be read blocks no recovery.
check_backup_store() ( # node...
    [ -z "${ETCD_OPS_RUN:-}" ] || exit 0
    refuse() { printf '%s\n' "$@" >&2 && exit 1; }
    unchecked() {
        printf '%s\n' "WARNING: the backup store of ${ETCD:-main} was not checked: $1" 'See runbooks/restore-troubleshooting.md, State store problems' >&2
        exit 0
    }
    store='' answered=''
    for node; do
        store=$(call_node "$node" manager_flag backup-store) && answered=yes || store=
        [ -z "$store" ] || break
    done
    [ -n "$answered" ] || unchecked 'no node answered'
    case $store in '') exit 0 ;; s3://*) ;; *) unchecked 'it is not in S3' ;; esac
    marker=${store%/}/control/etcd-cluster-created acl=$(store_acl)
    # For an empty folder, the AWS CLI fails without a message.
    listing=$(run_aws s3 ls --recursive "${marker%/*}/" 2>&1) || [ -z "$listing" ] || unchecked "$(one_line "$listing")"
    if printf '%s\n' "$listing" | grep -q '/_command\.json$'; then
        refuse "${ETCD:-main} was NOT started: a restore command is pending, and would overwrite its data." \
            'See runbooks/restore-s3-backup.md, Cancel a pending restore. Then repeat this step'
    fi
    printf '%s\n' "$listing" | grep -q '/control/etcd-cluster-created$' ||
        refuse "${ETCD:-main} was NOT started: etcd-cluster-created is missing, so etcd-manager would move its data to data-trashcan." \
            "Write the file, and repeat the step: echo '{\"timestamp\":1}' | aws s3 cp - $(shell_words "$marker" ${acl:+"--acl=$acl"})"
)

start_api_servers() { # node...
    are_named "$@" || return
    dedicated=$(dedicated_api_nodes "$@") || { start_there kube-apiserver "$@"; return 1; }
    start_there kube-apiserver "$@" $dedicated
}

# Succeeds if the API server of each of these nodes reports ready. Otherwise it names the checks that fail.
api_servers_ready() ( # node...
    are_named "$@" && call_nodes "$@" -- api_ready && echo "$#/$# API servers are ready"
)

# Restarts the API servers of these nodes, one after the other.
restart_api_servers() { # node...
    are_named "$@" && dedicated=$(dedicated_api_nodes "$@") && restart_there kube-apiserver "$@" $dedicated
}

# Restarts the kubelets of these nodes in turn, so that they register again. A node that fails does not hold up the others.
restart_kubelets() ( # node...
    are_named "$@" || exit
    failed_jobs=
    for node; do call_node "$node" restart_kubelet || failed_jobs="$failed_jobs $node:$?"; done
    [ -z "$failed_jobs" ] || report_failures 'did NOT restart its kubelet'
)

# Starts etcd on these nodes, waits until they have a leader, and shows how recent its data is. Their API servers stay off.
start_quorum() { # node...
    are_named "$@" && check_quorum "$@" && start_and_join "$@" && compare_revisions "$@"
}

# Prints the revision and the last write of the quorum on these nodes, and the revisions that the members had before stop_etcd.
compare_revisions() ( # node...
    revision=$(statuses "$@" 2>/dev/null | jq 'map(.header.revision) | max // empty')
    written=$(last_write "$@" 2>/dev/null)
    printf '%s\n' "${ETCD:-main}: revision ${revision:-unknown}, last write ${written:-unknown, because no Lease or Node can be read}"
    running=$(running_nodes) || running=$*
    call_nodes $running -- noted_revision 2>/dev/null | awk -v now="$revision" '
        { before = $1; sub(/^[^ ]* /, ""); print "  Before the stop: revision " before " on " $0 }
        before + 0 > highest + 0 { highest = before }
        END {
            if (!NR) print "  Before the stop: unknown, because no member answered"
            if (now != "" && highest + 0 > now + 0) print "WARNING: the revision is lower than before the stop. The later writes are lost"
        }'
)

# Prints when the newest Lease was renewed, which nodes and controllers do every few seconds. If Leases have their own etcd cluster, it
# uses the newest Node, whose status a kubelet writes every five minutes. The numbers are protobuf fields (k8s.io/api v0.36.0).
last_write() { # node...
    # Unknown.raw, Lease.spec, LeaseSpec.renewTime, MicroTime.seconds
    newest_time leases 2,2,4,1 '' "$@" ||
        # Unknown.raw, Node.metadata, ObjectMeta.managedFields, ManagedFieldsEntry.time, Time.seconds
        newest_time minions 2,1,17,4,1 ', or up to 5 min later' "$@"
}

newest_time() ( # resource, protobuf fields, text to append, node...
    resource=$1 fields=$2 suffix=$3
    shift 3
    for node; do
        ! call_node "$node" etcdctl get --prefix "/registry/$resource/" --sort-by MODIFY --order DESCEND --limit 1 --print-value-only || break
    done | od -An -v -tu1 | jq -rs --argjson fields "[$fields]" --arg suffix "$suffix" '
        def varint: (.[:10] | map(. < 128) | index(true) + 1) as $size
            | {value: (.[:$size] | reverse | reduce .[] as $byte (0; . * 128 + $byte % 128)), rest: .[$size:]};
        def field($number): select(length > 1) | varint as $tag | ($tag.rest | varint) as $head
            | if $tag.value == $number * 8 then $head.value
              elif $tag.value == $number * 8 + 2 then $head.rest[:$head.value] else empty end,
              ($head.rest[(if $tag.value % 8 == 0 then 0 else $head.value end):] | field($number));
        def at($path): if $path == [] then . else field($path[0]) | at($path[1:]) end;
        [select(.[:4] == [107, 56, 115, 0]) | .[4:] | at($fields)] | max // empty
        | "\(strftime("%Y-%m-%d %H:%M:%S")) UTC, \((now - .) / 60 | floor) min ago\($suffix)"' | grep .
)

start_and_join() { # node...
    start_etcd "$@" || return
    wait_for_etcd 300 'check_or_replace has_leader' "$@" || explain_failed_wait $? "$@"
}

# Fails if these nodes cannot form a quorum, even together with the other nodes that hold a volume. The members are listed in the tags.
check_quorum() ( # node...
    tags=$(run_aws ec2 describe-volumes --output text --query "Volumes[].Tags[?Key=='$(etcd_tag)'][].[Value]" \
        --filters "$(cluster_filter)" "Name=tag-key,Values=$(etcd_tag)") || exit
    members=$(printf '%s\n' "$tags" | awk -F , '{ print NF }' | sort -n | head -n 1) # if the tags disagree, refuse the least
    named=$(printf '%s\n' "$@" | sort -u)
    count=$(($(printf '%s\n' "$named" | wc -l))) quorum=$((members / 2 + 1))
    largest=$(($(printf '%s\n' "$tags" | awk -F , '{ print NF }' | sort -n | tail -n 1) / 2 + 1))
    [ $count -le $largest ] || refuse_race $largest "$@" || exit
    [ $count -lt $quorum ] || exit 0
    all=$(nodes) || exit
    for node in $(printf '%s\n' "$all" | grep -v -x -F "$named"); do
        volumes=$(attached_volumes "$node") || exit
        [ -z "$volumes" ] || count=$((count + 1))
    done
    [ $count -lt $quorum ] || exit 0
    echo "${ETCD:-main} needs $quorum of $members members to elect a leader, but only $count would be running. Nothing was started." >&2
    echo "Specify the nodes of at least $quorum members. verify-quorum-volumes shows which ones must start first." >&2
    exit 1
)

# Of exactly a quorum, the member with the newest WAL leads. Of more, restored members can outvote it before it has started.
refuse_race() ( # quorum, node...
    quorum=$1 && shift
    volumes=$(run_aws ec2 describe-volumes --output text --query "Volumes[?State!='error'].[State,SnapshotId]" --filters "$(cluster_filter)" \
        "Name=tag-key,Values=$(etcd_tag)" "Name=tag:kubernetes.io/cluster/$(search_term "$KOPS_CLUSTER_NAME"),Values=owned") || exit
    [ "$(printf '%s\n' "$volumes" | wc -l)" -gt "$quorum" ] || exit 0
    printf '%s\n' "$volumes" | grep -q '^available.*-' && ! has_leader "$@" >/dev/null 2>&1 || exit 0
    echo "More than $quorum members of ${ETCD:-main} would start, and older data could win the election. Nothing was started." >&2
    echo 'See runbooks/restore-troubleshooting.md, Members must start in order' >&2
    exit 1
)

wait_for_leader() { # node...
    wait_for_etcd 300 has_leader "$@" || explain_failed_wait $? "$@"
}

explain_failed_wait() { # exit status of wait_for_etcd, node...
    [ "$1" = 1 ] || return "$1"
    shift && report_no_leader "$@"
}

report_no_leader() { # node...
    for node; do echo "Last log lines on $node:" && call_node "$node" log_here 3; done >&2
    echo "${ETCD:-main} has no leader. Do NOT run restore-backup, even if the log tells you to. See runbooks/restore-troubleshooting.md, No leader" >&2
    return 1
}

# Commits a request if a member on these nodes waits for one; see report_blocked. It changes no key. The member that can do so may be
# on another node. Every check for a member calls this when it fails, so that a wait needs only to repeat the check.
unblock_members() ( # node...
    blocked=$(call_nodes "$@" -- report_blocked 2>/dev/null) || :
    [ -n "$blocked" ] || exit 0
    all=$(printf '%s\n' "$@" "$(running_nodes)" | sort -u)
    call_nodes $all -- commits 2s >/dev/null 2>&1 || :
)

# Succeeds when one of these nodes answers a read. etcd does so only when it has a leader.
has_leader() ( # node...
    are_named "$@" || exit
    errors=
    for node; do
        if answer=$(call_node "$node" answers_read 2>&1); then
            echo "${ETCD:-main} has a leader: $(printf '%s\n' "$answer" | tail -n 1) is serving reads" && exit
        fi
        errors=$(printf '%s\n' ${errors:+"$errors"} "$answer")
    done
    unblock_members "$@"
    printf '%s\n' "$errors" "${ETCD:-main}: no leader found, none of these nodes is serving reads" >&2
    exit 1
)

# Starts etcd on all these nodes, and the API servers once all members have the same data. ETCD may name several etcd clusters.
start_all() { # node...
    for_each_etcd start_etcd "$@" && for_each_etcd wait_for_members "$@" || return
    case " ${ETCD:-main} " in *' main '*) (ETCD=main && start_api_servers "$@") ;; *) start_api_servers_after_main "$@" ;; esac
}

# Of several members with empty volumes, etcd-manager lets none in. So each of these nodes starts when the one before has joined.
join_in_turn() { # node...
    for_each_etcd join_and_compare "$@" && (ETCD=main && start_api_servers "$@")
}

join_and_compare() { # node...
    stop_etcd "$@" || return
    for joining; do start_and_join "$joining" || return; done
    serving=$(serving_members) && others=$(printf '%s\n' "$serving" | cut -d ' ' -f 1) || return
    run_on wait_for_members "$@" $others
}

# The API servers write to main, even if only another etcd cluster was started.
start_api_servers_after_main() ( # node...
    ETCD=main
    if has_leader "$@" >/dev/null 2>&1; then
        wait_for_members "$@" && start_api_servers "$@"
    else
        echo "The API servers were not started because main has no leader. Recover main next" >&2
    fi
)

# Runs a function for the etcd clusters in ETCDS.
each_etcd() { # function, argument...
    ETCD=${ETCDS:?} sh "$etcd_ops_folder/runbooks/commands.sh" "$@"
}

for_each_etcd() ( # command...
    for ETCD in ${ETCD:-main}; do "$@" || exit; done
)

# Waits until the members on these nodes have the same data, and replaces those whose volume is empty.
wait_for_members() { # node...
    are_named "$@" && wait_for_etcd 600 'check_or_replace same_data' "$@"
}

# `recover` removes members only in a step of its own, so its waits change nothing.
check_or_replace() ( # check, node...
    "$@" && exit
    [ -z "${ETCD_OPS_RUN:-}" ] || exit 1
    shift
    [ -n "$(call_nodes "$@" -- empty_volumes 2>/dev/null)" ] || exit 1
    for node; do remove_lost_member "$node"; done
    sleep 5 # etcd-manager acts only every 10 s
    exit 1
)

# If this node has mounted an empty volume, removes the volume's former member from etcd, so that etcd-manager adds the node again.
# Only etcd-manager v3.0.20260531 and later do this by themselves (pkg/controller/replacement.go).
remove_lost_member() ( # node
    are_named "$@" && member_tag=$(empty_member "$1") || exit
    [ -n "$member_tag" ] || exit 0
    member=${member_tag%%/*} etcd=${ETCD:-main}
    case $etcd in main) name=etcd-$member ;; *) name=etcd-$etcd-$member ;; esac
    keep() { echo "$etcd: member $member has an empty volume, but $*" >&2 && exit 1; }

    serving=$(serving_members) || exit
    [ -n "$serving" ] || keep "no quorum is serving"
    case $serving in
        *"$1 (member $member)"*) echo "$etcd: member $member has joined" && exit ;;
        *"(member $member)"*) keep "is serving from another one" ;;
    esac
    healthy=${serving%% *}
    listed=$(call_node "$healthy" etcdctl member list) || exit
    # A member has no name until it has started, so this never finds one that etcd-manager is adding.
    id=$(printf '%s\n' "$listed" | member_id "$name")
    [ -n "$id" ] || { echo "$etcd: waiting for etcd-manager to add member $member" && exit; }
    wanted=$(echo "$member_tag" | awk -F , '{ print NF }')
    registered=$(printf '%s\n' "$listed" | grep -c ', started, ')
    [ "$registered" -ge "$wanted" ] || keep "another member must join first"
    [ "$(printf '%s\n' "$serving" | wc -l)" -gt $((registered / 2)) ] || keep "fewer members than a quorum respond"
    leader=$(printf '%s\n' "$serving" "$1 (member $member)" | LC_ALL=C sort -k 3 | sed -n '1s/ .*//p')
    lacking=$(missing_version "$leader")
    [ -z "$lacking" ] || keep "etcd-manager on $leader lacks etcd $lacking. See runbooks/restore-troubleshooting.md, A member cannot be added"

    # If the volume is still empty after the id was read, the id cannot be that of a member which has joined on it.
    [ "$(empty_member "$1")" = "$member_tag" ] || exit 0
    call_node "$healthy" etcdctl member remove "$id" >/dev/null && listed=$(call_node "$healthy" etcdctl member list) || exit
    case $listed in *"$id, "*) keep "etcd still lists $id after its removal" ;; esac
    echo "$etcd: removed the lost member $member ($id)"
)

# Prints the configured etcd version if this node is known to lack it. The etcd-manager with the lowest member name leads, and adds
# no member without that version (v3.0.20260707, pkg/controller/controller.go, verifyEtcdVersion).
missing_version() ( # node
    versions=$(call_node "$1" etcd_versions) && [ -n "$versions" ] && store=$(call_node "$1" manager_flag backup-store) || exit 0
    case $store in -*) exit 0 ;; esac # The AWS CLI would take it for an option.
    version=$(run_aws s3 cp "${store%/}/control/etcd-cluster-spec" - | jq -r '.etcdVersion // empty')
    printf '%s\n' "$versions" | grep -qxF -e "$version" || echo "$version"
)

# Removes a member from etcd, if it is listed. Its own etcd-manager must be stopped, or it may have joined again under this name.
# A member that has never started is listed without a name, so only its peer URL finds it.
remove_member() ( # serving node, member name such as etcd-a, [peer URL]
    listed=$(call_node "$1" etcdctl member list) || exit
    id=$(printf '%s\n' "$listed" | member_id "$2" "${3:-}")
    [ -z "$id" ] || call_node "$1" etcdctl member remove "$id"
)

member_id() { # member name, [peer URL]; reads the output of etcdctl member list
    awk -F ', ' -v name="$1" -v peer="${2:-none}" '$3 == name || $4 == peer { print $1 }'
}

# Defragments these members one at a time, each only while all of them serve.
defragment() ( # node...
    are_named "$@" || exit
    for node; do wait_until 300 are_serving "$@" >/dev/null && call_node "$node" defragment_here || exit; done
    wait_until 300 are_serving "$@" >/dev/null
)

are_serving() { # node...
    call_nodes "$@" -- answers_read || { unblock_members "$@" && return 1; }
}

# Copies the end of each node's etcd log, and the kubelet's journal, to $EVIDENCE.
save_logs() ( # node...
    are_named "$@" && make_evidence_folder || exit
    umask 077
    time=$(date -u +%H%M%S)
    for node; do
        part=$EVIDENCE/$node-$time.part
        call_node "$node" end_of_log -c 20000000 >"$part" && mv "$part" "$EVIDENCE/$node-${ETCD:-main}-$time.log" || { rm -f "$part" && exit 1; }
        call_node "$node" journalctl -u kubelet -n 5000 --no-pager >"$part" 2>/dev/null && mv "$part" "$EVIDENCE/$node-kubelet-$time.log"
        rm -f "$part"
    done
)

# Prints the etcd tag, such as c/a,b,c, if this node holds exactly one volume of etcd $ETCD and that volume is empty.
empty_member() ( # node
    empty=$(call_node "$1" empty_volumes) || exit
    [ -n "$empty" ] || exit 0
    held=$(attached_volumes "$1") || exit
    for volume in $empty; do
        [ "$volume" = "$held" ] || continue
        run_aws ec2 describe-volumes --output text --volume-ids "$volume" --query "Volumes[].Tags[?Key=='$(etcd_tag)'][].[Value]"
        exit
    done
)

# Prints "INSTANCE (member NAME)" for each node on which etcd answers a read.
serving_members() (
    all=$(running_nodes) || exit
    call_nodes $all -- answers_read 2>/dev/null | sed -n '/^i-/p'
)

# etcd-manager reads the tags of its volume when it starts, and keeps a wrong member name until then. So it starts anew on these nodes.
restart_etcd() { # node...
    are_named "$@" && check_backup_store "$@" && restart_there etcd "$@" && all=$(nodes) || return
    wait_until 300 same_data $all
}

# Brings back the control-plane nodes of these zones. Stopped ones are started. Where there is none, the Auto Scaling groups of
# the zone launch one: kops gives each node a group of its own.
start_nodes() { # zone...
    check_all_backup_stores && request_nodes "$@" || return
    for zone; do wait_until 900 has_launched "$zone" || return; done
}

# A node starts every etcd cluster as it boots. Only a running node can name their stores.
check_all_backup_stores() (
    [ -z "${ETCD_OPS_RUN:-}" ] || exit 0
    for node in $(running_nodes); do
        connect "$node" || continue
        ETCD='main events cilium leases' && for_each_etcd check_backup_store "$node"
        exit
    done
    echo 'WARNING: the backup stores were not checked, because no node answered. See runbooks/restore-troubleshooting.md, State store problems' >&2
)

has_launched() { # zone
    runs_node "$1" || { echo "waiting for a node in $1. $(launch_status "$1" 2>&1)" >&2 && return 1; }
}

# Prints why the latest activity of the zone's Auto Scaling groups failed.
launch_status() ( # zone
    groups=$(groups_in "$1") || exit
    reasons=$(for group in $(printf '%s\n' "$groups" | cut -f 1); do
        run_aws autoscaling describe-scaling-activities --auto-scaling-group-name "$group" --no-paginate --output text \
            --query "Activities[:1] | [?StatusCode=='Failed' || StatusCode=='Cancelled'].[StatusMessage]" || exit
    done) || exit
    echo "Auto Scaling reports: $(one_line "${reasons:-no failure.}")"
)

# Like start_nodes, but does not wait.
request_nodes() { # zone...
    [ $# -gt 0 ] || { echo "No availability zone specified" >&2 && return 1; }
    for zone; do
        stopped=$(run_aws ec2 describe-instances --output text --query 'Reservations[].Instances[].[InstanceId]' --filters \
            "$(cluster_filter)" Name=tag-key,Values=k8s.io/role/master \
            Name=instance-state-name,Values=stopped "$(zone_filter "$zone")") || return
        startable=
        [ -z "$stopped" ] || startable=$(without_terminating $stopped)
        for node in $stopped; do
            case $startable in
                *"$node"*) run_aws ec2 start-instances --instance-ids "$node" --output text --query 'StartingInstances[].InstanceId' ;;
                *) release_volumes "$node" ;;
            esac || return
        done
        [ -n "$startable" ] || launch_node "$zone" || return
    done
}

# Auto Scaling replaces a stopped instance once it has marked it unhealthy, unless ReplaceUnhealthy or Terminate is suspended. A
# lifecycle hook can keep it in Terminating:Wait until then.
without_terminating() ( # node...
    terminating=$(run_aws autoscaling describe-auto-scaling-groups --output text \
        --filters "$(cluster_filter)" \
        --query "[AutoScalingGroups[].Instances[?starts_with(LifecycleState, 'Terminat')][].InstanceId,
            AutoScalingGroups[?!(SuspendedProcesses[?ProcessName=='ReplaceUnhealthy' || ProcessName=='Terminate'])].Instances[] |
            [?HealthStatus=='Unhealthy' || HealthStatus=='UNHEALTHY'].InstanceId][]") ||
        echo "WARNING: cannot check whether Auto Scaling is terminating $*" >&2
    for node; do
        case $terminating in *"$node"*) echo "$node is not started, because Auto Scaling is terminating it" >&2 ;; *) echo "$node" ;; esac
    done
)

# Detaches the volumes of all etcd clusters from stopped nodes, so that their replacements need not wait for the termination.
release_volumes() ( # node...
    are_named "$@" && states=$(run_aws ec2 describe-instances --output text --instance-ids "$@" \
        --query "Reservations[].Instances[?State.Name!='stopped' && State.Name!='terminated'][].[InstanceId, State.Name]") || exit
    [ -z "$states" ] || { echo "No volume was detached, because a node is not stopped: $(one_line "$states")" >&2 && exit 1; }
    ETCD='*' && volumes=$(attached_volumes "$@") || exit
    for volume in $volumes; do
        run_aws ec2 detach-volume --volume-id "$volume" >/dev/null || hold_no_volumes "$@" >/dev/null || exit
    done
    wait_until 300 hold_no_volumes "$@"
)

# A replacement may attach a volume before it is seen as available.
hold_no_volumes() ( # node...
    held=$(attached_volumes "$@") || exit
    [ -z "$held" ] || { echo "waiting for EC2 to detach" $held && exit 1; }
    echo "The etcd volumes of $* are detached"
)

# Prints each control-plane Auto Scaling group of a zone, and the number of its instances.
groups_in() { # zone
    run_aws autoscaling describe-auto-scaling-groups --output text --filters "$(cluster_filter)" \
        --query "AutoScalingGroups[?contains(AvailabilityZones, '$(search_term "$1")') && Tags[?Key=='k8s.io/role/master']].[AutoScalingGroupName,
        length(Instances[?starts_with(LifecycleState, 'Terminat') == \`false\`])]"
}

# A group that somebody has set to zero, or stopped from launching, makes its node again.
launch_node() { # zone
    groups=$(groups_in "$1") || return
    page='runbooks/volumes-not-mounted.md, No node in the zone of a volume'
    if [ -z "$groups" ]; then
        echo "No control-plane Auto Scaling group found in $1" >&2
        echo "# Check whether the group was moved or deleted. See $page" >&2
        echo "# If the whole cluster was deleted, see runbooks/cluster-deleted.md, Procedure" >&2
        return 1
    fi
    empty_groups=$(printf '%s\n' "$groups" | sed -n 's/[[:space:]]0$//p')
    for group in $empty_groups; do
        run_aws autoscaling resume-processes --auto-scaling-group-name "$group" --scaling-processes Launch || return
        run_aws autoscaling update-auto-scaling-group --auto-scaling-group-name "$group" --min-size 1 --max-size 1 --desired-capacity 1 || return
    done
    [ -z "$empty_groups" ] || return 0
    [ "$(runs_node "$1" | wc -l)" -lt "$(printf '%s\n' "$groups" | wc -l)" ] ||
        echo "Every Auto Scaling group in $1 has a running node. If verify-quorum-volumes still asks for nodes there, see $page" >&2
}

running_nodes() {
    runs_node '*'
}

runs_node() { # zone, or * for all
    if [ "$1" = '*' ]; then set --; else set -- "$(zone_filter "$1")"; fi
    running=$(run_aws ec2 describe-instances --output text --query 'Reservations[].Instances[].[InstanceId]' --filters \
        "$(cluster_filter)" Name=tag-key,Values=k8s.io/role/master \
        Name=instance-state-name,Values=running "$@") && [ -n "$running" ] && echo "$running"
}

# A node runs one member of an etcd cluster, whatever it holds. Detaches the volumes that this node holds and does not use, so that
# other nodes of its zone take them.
detach_unused() { # node
    are_named "$@" || return
    held=$(attached_volumes "$1") || return
    mounts=$(call_node "$1" cat /proc/mounts) || return
    for volume in $held; do
        case $mounts in *"master-$volume "*) echo "$volume is in use" && continue ;; esac
        run_aws ec2 detach-volume --volume-id "$volume" --output text --query '[VolumeId,State]' && wait_until 300 is_free "$volume" || return
    done
}

# A node that fails, or is gone, keeps no other node from its turn. `recover` sets ETCD_OPS_NO_WAIT if it checks the result later.
start_there() { # etcd or kube-apiserver, node...
    program=$1 && shift
    are_named "$@" || return
    call_nodes "$@" -- start_here "$program" ${ETCD_OPS_NO_WAIT:+--no-wait} || report_failures "did NOT start $program"
}

# It ends at the first failure, so that the other nodes keep running.
restart_there() { # etcd or kube-apiserver, node...
    program=$1 && shift
    check_access "$@" >/dev/null || return
    for node; do call_node "$node" restart_here "$program" || return; done
}

# Prints what the members on these nodes say of themselves, as a list in JSON. Those that do not answer are missing.
# etcdctl 3.6 prints null for a member that does not answer.
statuses() { # node...
    call_nodes "$@" -- etcdctl endpoint status --write-out json | jq -s 'map(.[]?.Status)'
}

# Succeeds when etcd on all these nodes is one cluster with one leader and the same data. Each member hashes its data up to
# the lowest of their revisions.
same_data() { # node...
    are_named "$@" || return
    members=$(statuses "$@") && revision=$(printf '%s\n' "$members" | jq 'map(.header.revision) | min // 0') || return
    hashes=
    # A member that does not report its status would keep hash_data waiting for minutes.
    if [ "$(printf '%s\n' "$members" | jq length)" -ge $# ]; then
        hashes=$(data_hashes "$revision" "$@") || :
    else
        unblock_members "$@"
    fi
    printf '%s\n' "$hashes" | jq -rRs --argjson status "$members" \
        --argjson members $# --arg etcd "${ETCD:-main}" --arg revision "$revision" 'split("\n") | map(split(" ")[1] // empty)
        | def different(f): map(f) | unique | length > 1; def fail: "\($etcd): \(.)\n" | halt_error;
        if ($status | length) < $members then "only \($status | length)/\($members) members responded" | fail
        elif length < $members then "only \(length)/\($members) members returned a hash of their data" | fail
        elif $status | different(.header.cluster_id) then "the members belong to different clusters" | fail
        elif $status | different(.leader) or any(.[]; (.leader // 0) == 0) then "the members do not agree on a leader" | fail
        elif different(.) then "the members have DIFFERENT DATA at revision \($revision)" | fail
        elif length == 1 then "\($etcd): the member has a leader and is at revision \($revision)"
        else "\($etcd): \(length) members have the same data at revision \($revision)" end' || return
    printf '%s\n' "$members" | jq -r --arg etcd "${ETCD:-main}" '[.[].errors[]? | capture("alarm:(?<name>[A-Z]+)").name] | unique[]
        | "WARNING: \($etcd) has the alarm \(.), so it refuses writes. Run recover"' >&2
    call_nodes "$@" -- node_name | sed 's/^/  /'
}

# Prints each node, the hash of its member's data at this revision, and the revision of its last compaction. A member applies no
# write while it hashes, so they take turns. Hashes after different compactions cannot be compared. The keys themselves can.
data_hashes() ( # revision, node...
    revision=$1 && shift
    hashes=$(for node; do
        call_node_repeatably "$node" hash_data "$revision" </dev/null |
            jq -r --arg node "$node" '.[]?.HashKV | select(.hash) | "\($node) \(.hash) \(.compact_revision)"'
    done)
    if [ "$(printf '%s\n' "$hashes" | cut -d ' ' -f 3 | sort -u | wc -l)" -gt 1 ]; then
        hashes=$(call_nodes "$@" -- report_hash_pages "$revision")
    fi
    [ -z "$hashes" ] || printf '%s\n' "$hashes"
)

# Runs a command on nodes. A zone stands for its nodes, which may not have been there when the line was printed.
run_on() { # command, node or zone...
    command=$1 named= && shift
    for node; do
        case $node in i-*) ;; *) node=$(nodes "$(search_term "$node")") || return ;; esac
        named="$named $node"
    done
    named=$(printf '%s\n' $named | sort -u)
    "$command" $named
}

# The AWS CLI prefers exported credentials to AWS_PROFILE, but not to --profile. They are hidden from other programs, such as an ssh
# ProxyCommand. The CLI still gets the key, because a profile can use it to assume a role (credential_source = Environment).
use_profile() { # profile
    export AWS_PROFILE="$1"
    source_key=${AWS_ACCESS_KEY_ID:-}
    unset AWS_ACCESS_KEY_ID AWS_WEB_IDENTITY_TOKEN_FILE AWS_DEFAULT_PROFILE
    command -v aws >/dev/null || return 0
    aws() { AWS_ACCESS_KEY_ID=$source_key command aws "$@" --profile="$AWS_PROFILE"; }
}

# Serves a recovery point of main on a private API server, for restore-objects.md. Sets $COPY to a folder with a kubectl for it.
# An earlier copy is closed only once the new one serves, because it has the objects that a rollback needs.
open_copy() { # recovery point, [encryption configuration]
    earlier_copy=${COPY:-}
    if start_copy "$@"; then
        (COPY=$earlier_copy && close_copy)
    else
        COPY=$earlier_copy
        [ ! -e "$COPY/open" ] || echo "The earlier copy is still open in $COPY." >&2
        return 1
    fi
}

start_copy() { # recovery point, [encryption configuration]
    [ -n "${1:-}" ] || { echo 'Name a recovery point. Try: ./jbang list-snapshots --all -o table' >&2 && return 1; }
    COPY=$(mktemp -d "${TMPDIR:-/tmp}/etcd-ops-$$-copy.XXXXXX") && : >"$COPY/open" || return
    # The folder has every Secret. This process deletes it however the shell ends.
    ( (
        trap '' INT TERM HUP
        # Once nobody has this FIFO open, as after a power loss, a later command deletes the folder.
        mkfifo "$COPY/fifo" && exec 9<>"$COPY/fifo" && mv "$COPY/fifo" "$COPY/${COPY##*/}.temporary"
        while kill -0 $$ && [ -e "$COPY/open" ]; do sleep 1; done
        while pkill -9 -f "${COPY##*/}/server"; do sleep 1; done
        rm -rf "$COPY"
    ) </dev/null >/dev/null 2>&1 & )
    (
        trap 'rm -f "$COPY/open" && exit 130' INT TERM HUP
        fail() { echo "$*" >&2 && exit 1; }
        for program in etcd etcdctl jq kube-apiserver kubectl openssl pkill; do
            command -v $program >/dev/null || fail "$program is not on the PATH. See runbooks/restore-objects.md, Prerequisites"
        done
        umask 077 && server=$COPY/server && mkdir "$server" || exit
        [ -z "${2:-}" ] || cp "$2" "$server/encryption.yaml" || exit
        "$etcd_ops_folder/jbang" inspect-snapshot --set "$1" --etcd main \
            --export "$server/export" -o json >"$server/report.json" ||
            { jq -er '.exports[0].backup' "$server/report.json" >/dev/null 2>&1 && echo "WARNING: the copy lacks the last writes of $1." >&2; } ||
            fail "$1 was not opened. Try: ./jbang list-snapshots --all -o table"

        # Variables of etcd may name the live cluster. Without TLS, only sockets in this folder keep other users out.
        cd "$server" && gzip -dc export/main/*/etcd.backup.gz >db && rm -r export || exit
        restore=$(command -v etcdutl || command -v etcdctl)
        env -i "$restore" snapshot restore db --data-dir data >etcd.log 2>&1 && rm db || fail "$(tail -n 3 etcd.log)"
        env -i "$(command -v etcd)" --data-dir "$server/data" --quota-backend-bytes 34359738368 --listen-peer-urls unix://etcd:2 \
            --listen-client-urls unix://etcd:1 --advertise-client-urls unix://etcd:1 </dev/null >etcd.log 2>&1 &
        etcd_pid=$!
        ask() { env -i "$(command -v etcdctl)" --endpoints unix://etcd:1 "$@"; }
        until ask alarm disarm >/dev/null 2>&1; do
            kill -0 $etcd_pid 2>/dev/null && sleep 1 || fail "etcd did not start: $(tail -n 3 etcd.log)"
        done
        if [ -z "${2:-}" ] && ask get --prefix /registry/secrets/ --limit 1 --print-value-only | grep -aq '^k8s:enc:'; then
            fail "The Secrets are encrypted. See runbooks/restore-objects.md, Encrypted Secrets"
        fi
        # The API server registers its own APIs again. The aggregated ones would fail every discovery.
        ask del --prefix /registry/apiregistration.k8s.io/apiservices/ >/dev/null || exit

        # Webhooks that convert custom resources cannot be turned off, so all calls go to a proxy that does not exist.
        jq -n '{apiVersion: "apiserver.k8s.io/v1beta1", kind: "EgressSelectorConfiguration", egressSelections: [
            {name: ("cluster", "controlplane"), connection: {proxyProtocol: "HTTPConnect", transport: {uds: {udsName: "none"}}}}]}' >egress.json
        port=$((20000 + $(od -An -N2 -tu2 /dev/urandom) % 12000)) && token=$(openssl rand -hex 32) || exit
        echo "$token,owner,owner" >tokens && openssl genrsa -out accounts.key 2048 2>/dev/null || exit
        env -i "$(command -v kube-apiserver)" --etcd-servers unix://etcd:1 --cert-dir "$server/tls" --secure-port $port \
            --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none \
            --token-auth-file tokens --anonymous-auth=false --authorization-mode AlwaysAllow \
            --service-account-issuer copy --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
            --disable-admission-plugins MutatingAdmissionWebhook,ValidatingAdmissionWebhook --egress-selector-config-file egress.json \
            --service-cluster-ip-range 100.64.0.0/13 --watch-cache=false ${2:+--encryption-provider-config=encryption.yaml} \
            </dev/null >api.log 2>&1 &
        api_pid=$!
        printf '%s\n' 'current-context: copy' 'contexts: [{name: copy, context: {cluster: copy, user: owner}}]' \
            "clusters: [{name: copy, cluster: {server: 'https://127.0.0.1:$port', certificate-authority: tls/apiserver.crt}}]" \
            "users: [{name: owner, user: {token: '$token'}}]" >kubeconfig
        printf '%s\n' '#!/bin/sh' 'exec kubectl --kubeconfig "${0%/*}/server/kubeconfig" --cache-dir "${0%/*}/cache" "$@"' >../kubectl
        chmod +x ../kubectl && waited=0
        until "$COPY/kubectl" get --raw /readyz >/dev/null 2>&1; do
            kill -0 $api_pid 2>/dev/null && [ $((waited += 1)) -le 180 ] && sleep 1 ||
                fail "The API server did not start: $(grep '^[EF]' api.log | tail -n 3)"
        done
        echo "$1 is open in $COPY, with every Secret. Run close_copy when you are done."
    ) || { close_copy && return 1; }
}

# jq 1.6 rounds integers above 2^53, so it gets long ones as marked strings. kubectl prints each number at the end of a line.
QUOTE_INTEGERS='s/ (-?[0-9]{16,})(,?)$/ "etcd-ops-integer:\1"\2/'
UNQUOTE_INTEGERS='s/"etcd-ops-integer:(-?[0-9]+)"/\1/g'

# Reads these objects, or else the whole namespace, from the copy into $COPY/objects.json.
read_objects() ( # namespace, [kind/name...]
    fail() { printf '%s\n' "$*" >&2 && exit 1; }
    rules() { program=$1 && shift && jq -L "$etcd_ops_folder/runbooks" "include \"objects\"; $program" "$@"; }
    get() { "$COPY/kubectl" get -n "$namespace" -o json --show-managed-fields "$@" >>"$COPY/found.json" 2>"$COPY/errors"; }
    fail_to_find() {
        cat "$COPY/errors" >&2
        fail "$(rules 'conversion_lines($namespace) // "Try: \"$COPY/kubectl\" get -n \($namespace | @sh) ns,all,secret,cm,pvc -o name"' \
            -Rsr --arg namespace "$namespace" "$COPY/errors")"
    }
    [ -n "${COPY:-}" ] && [ -x "$COPY/kubectl" ] || fail 'No copy is open. Try: open_copy "$POINT"'
    rm -f "$COPY/objects.json" "$COPY/found.json"
    [ -n "${1:-}" ] || fail 'Name a namespace. Try: "$COPY/kubectl" get namespaces'
    namespace=$1 is_whole=false unread='' && shift
    if [ $# -gt 0 ]; then
        get "$@" || fail_to_find
        rules 'map(items) != []' -se "$COPY/found.json" >/dev/null ||
            { printf '%s\n' "Nothing in the copy matches $* in the namespace $namespace." >&2 && fail_to_find; }
        "$COPY/kubectl" get -n "$namespace" secret,pvc -o json --show-managed-fields >"$COPY/candidates.json" || exit
        generated=$(rules 'items | select(is_generated_by($named | map(items)))' \
            --slurpfile named "$COPY/found.json" "$COPY/candidates.json") && printf '%s\n' "$generated" >>"$COPY/found.json" || exit
    else
        is_whole=true
        get namespace "$namespace" || fail_to_find
        jq -e '.metadata.deletionTimestamp | not' "$COPY/found.json" >/dev/null ||
            fail "$namespace was already being deleted. Open an earlier recovery point. Try: ./jbang list-snapshots --all -o table"
        get "$(rules 'prerequisites - ["namespace", "persistentvolume"] | join(",")' -nr)" || fail "$(cat "$COPY/errors")"
        kinds=$("$COPY/kubectl" api-resources --namespaced --verbs=create,list -o name) || exit
        get "$(printf '%s\n' "$kinds" | grep -vxE 'events(\.events\.k8s\.io)?' | paste -sd , -)" ||
            unread=$(grep -v '^Warning:' "$COPY/errors") || exit
    fi
    "$COPY/kubectl" api-resources --no-headers >"$COPY/resources" || exit
    "$COPY/kubectl" get pv -o json >"$COPY/volumes.json" || exit
    columns='{.spec.names.kind}.{.spec.group} {.metadata.name} {.spec.versions[*].subresources.status}'
    "$COPY/kubectl" get crd -o "jsonpath={range .items[*]}$columns"'{"\n"}{end}' >"$COPY/definitions" || exit
    sed -E "$QUOTE_INTEGERS" "$COPY/found.json" |
        rules 'selection($is_whole; $definitions | definitions; $volumes | map(items) | by_id)
            + {$unread, $namespace, named: ($named | split("\n"))}' -s --argjson is_whole $is_whole \
            --rawfile definitions "$COPY/definitions" --slurpfile volumes "$COPY/volumes.json" --arg unread "$unread" \
            --arg namespace "$namespace" --arg named "$(printf '%s\n' "$@")" >"$COPY/objects.json" || exit
    rules 'left_out_lines, "To restore:", "  " + (.objects[] | id | shell_word)' -r "$COPY/objects.json" || exit
    [ -z "$unread" ] || fail "$(rules unread_lines -r "$COPY/objects.json")"
)

# Prints EC2's answer, or {"error": ...}, for each list of volume ids.
describe_ebs() ( # lists, action, argument...
    lists=$1 && shift
    for ids in $lists; do
        run_aws ec2 "$@" --filters "Name=volume-id,Values=$ids" --output json </dev/null 2>"$COPY/errors" || jq -Rs '{error: .}' "$COPY/errors"
    done
)

# Writes $COPY/ec2.json, the $ec2 of objects.jq.
read_ebs() { # lists of the volumes to describe, lists of the volumes whose snapshots to describe
    describe_ebs "$1" describe-volumes >"$COPY/ebs-volumes.json" &&
        describe_ebs "$2" describe-snapshots --owner-ids self >"$COPY/ebs-snapshots.json" &&
        jq -n --slurpfile volumes "$COPY/ebs-volumes.json" --slurpfile snapshots "$COPY/ebs-snapshots.json" '{$volumes, $snapshots}' >"$COPY/ec2.json"
}

# Succeeds if EC2 shows that $RESTORED_VOLUME can replace the volume of this claim. A choice of restore_objects begins with it.
check_restored_volume() ( # claim
    fail() { printf '%s\n' "$*" >&2 && exit 1; }
    rules() {
        program=$1 && shift
        jq -L "$etcd_ops_folder/runbooks" -r --arg claim "$claim" --arg id "${RESTORED_VOLUME:-}" "$@" \
            'include "objects"; .details[$claim].volume | '"$program" "$COPY/objects.json"
    }
    claim=$1
    original=$(rules '[ebs_id] | id_batches') && [ -n "$original" ] || fail 'That claim is not selected. Try: read_objects "$NAMESPACE" $OBJECTS'
    read_ebs "$(rules '[$id, ebs_id] | id_batches')" "$original" || exit
    refusal=$(rules 'restored_volume_lines($id; $ec2[0])' --slurpfile ec2 "$COPY/ec2.json") || exit
    [ -z "$refusal" ] || fail "$refusal"
)

# Compares the live objects with those of read_objects. With --yes, it first creates the missing ones. It changes no other object.
restore_objects() ( # [--yes]
    fail() { printf '%s\n' "$*" >&2 && exit 1; }
    rules() {
        jq -L "$etcd_ops_folder/runbooks" -rc --slurpfile found "$COPY/live.json" --rawfile resources "$COPY/resources" \
            --rawfile refused "$COPY/refused" --slurpfile ec2 "$COPY/ec2.json" \
            --slurpfile owners "$COPY/owners.json" --rawfile unread_owners "$COPY/unread-owners" \
            'include "objects"; ($owners + $found | map(items) | by_id) as $live
                | .ec2 = $ec2[0] | .unread_owners = ($unread_owners | split("\n")) | '"$1" "$COPY/objects.json"
    }
    # The UID of kube-system tells clusters apart. It also changes with a reset, so a context with the cluster's name is enough.
    check_cluster() {
        context=$(kubectl config current-context 2>/dev/null)
        [ -z "$context" ] || [ "$context" != "${KOPS_CLUSTER_NAME:-}" ] || return 0
        set -- get namespace kube-system -o 'jsonpath={.metadata.uid}'
        if ! live_uid=$(kubectl "$@" 2>/dev/null) || ! copy_uid=$("$COPY/kubectl" "$@" 2>/dev/null); then
            echo "WARNING: the namespace kube-system could not be read, so it is unknown whether kubectl reaches the cluster of the copy." >&2
        elif [ "$live_uid" != "$copy_uid" ] && ! grep -qsxF -e "$live_uid" "$COPY/accepted-cluster"; then
            fail "Nothing was changed, because kubectl (context $(shell_words "$context")) reaches another cluster than that of the copy.
Try: kubectl config use-context $(shell_words "${KOPS_CLUSTER_NAME:-}")

# Choice: restore into this cluster anyway, for example after a reset.
#   echo $(shell_words "$live_uid") >|\"\$COPY/accepted-cluster\""
        fi
    }
    # A user who may not read these can still restore objects. Any other error shows again in read_live.
    check_containers() {
        containers=$(rules 'containers[]') || exit
        [ -n "$containers" ] && kubectl get $containers --ignore-not-found -o json >"$COPY/live.json" 2>/dev/null || return 0
        advice=$(rules 'container_lines($live)') && [ -z "$advice" ] || fail "$advice"
    }
    read_live() {
        : >"$COPY/live.json" && rules references >"$COPY/references.json" || exit
        [ -s "$COPY/references.json" ] || return 0
        kubectl get -f "$COPY/references.json" --ignore-not-found -o json --show-managed-fields >"$COPY/found.json" 2>"$COPY/errors" ||
            fail "$(cat "$COPY/errors")"
        sed -E "$QUOTE_INTEGERS" "$COPY/found.json" >"$COPY/live.json" || exit
    }
    # One call each, because kubectl reads nothing if one kind is unknown. An owner whose kind is unknown does not exist.
    read_owners() {
        namespace=$(rules .namespace) && owners=$(rules 'unselected_owners | one_line') || exit
        [ -z "$owners" ] || printf '%s\n' "$owners" | while read -r owner; do
            kubectl get -n "$namespace" --ignore-not-found -o json -- "$owner" >>"$COPY/owners.json" 2>"$COPY/errors" ||
                grep -q "doesn't have a resource type" "$COPY/errors" || printf '%s\n' "$owner" >>"$COPY/unread-owners"
        done
    }
    read_ec2() {
        all_ids=$(rules 'ebs_ids($live) | id_batches') && gone_ids=$(rules 'gone_ebs_ids($live) | id_batches') || exit
        read_ebs "$all_ids" "$gone_ids" || exit
    }
    # Without --raw, kubectl would rewrite last-applied-configuration, and the next apply would remove what its file lacks.
    create() { # condition
        rules '.details as $details | .objects[] | select('"$1"') | select($live[id] == null)
            | (id, collection($resources) | one_line), new_object($details[id]; $live)' |
            sed -E "$UNQUOTE_INTEGERS" | while read -r id && read -r url && read -r object; do
            if printf '%s\n' "$object" | kubectl create --raw "$url?fieldManager=etcd-ops" -f - >/dev/null 2>"$COPY/errors"; then
                printf '%s created\n' "$id"
            else
                grep -v '(AlreadyExists)' "$COPY/errors" >&2 && printf '%s\n' "$id" >>"$COPY/refused"
            fi
        done
        read_live
    }
    restore_owners() {
        rules '.objects[] | select($live[id] | awaits_owners) | (id, .metadata.namespace // "default" | one_line), owners_patch' |
            while read -r id && read -r namespace && read -r patch; do
                printf '%s\n' "$patch" | kubectl patch -n "$namespace" "$id" --type merge --patch-file /dev/stdin >/dev/null
            done
        read_live
    }
    write_patches() {
        rules 'findings($live) | choices | select(.file) | .file + " " + .lines[]' | sed -E "$UNQUOTE_INTEGERS" >"$COPY/patches" || exit
        cut -d ' ' -f 1 "$COPY/patches" | while read -r file; do : >"$COPY/$file"; done
        while read -r file line; do printf '%s\n' "$line" >>"$COPY/$file"; done <"$COPY/patches"
    }
    case $* in '' | --yes) ;; *) fail "Usage: restore_objects [--yes]" ;; esac
    [ -n "${COPY:-}" ] && [ -s "$COPY/objects.json" ] || fail 'No objects are selected. Try: read_objects "$NAMESPACE" $OBJECTS'
    for file in live.json refused owners.json unread-owners ec2.json; do : >"$COPY/$file" || exit; done
    check_cluster
    check_containers
    read_live
    read_owners
    if [ "$*" = --yes ]; then
        [ -z "$(rules '.objects[] | select(kind == "persistentvolume") | id')" ] || create 'kind == "persistentvolume"'
        # A claim's volume cannot be changed later, so the reader chooses it first.
        create 'is_prerequisite and (is_volume_gone($live) | not)'
        read_ec2
        blockers=$(rules 'blocker_lines($live)') || exit
        if [ -z "$blockers" ]; then create 'is_prerequisite | not'; else printf '%s\n' "$blockers"; fi
        restore_owners
    else
        read_ec2
        rules left_out_lines
    fi
    write_patches
    rules 'unread_lines, comparison_lines($live; $refused | split("\n"))' &&
        [ "$(rules '(findings($live) | mismatches) == [] and .unread == ""')" = true ]
)

# Stops the API server of open_copy, and deletes its folder.
close_copy() {
    case ${COPY:-} in */etcd-ops-*-copy.??????) ;; *) return 0 ;; esac
    while pkill -9 -f "${COPY##*/}/server"; do sleep 1; done
    rm -rf "$COPY" && COPY=
}

# `sh runbooks/commands.sh COMMAND...` runs one command, whatever shell the line is pasted into and wherever. ETCD may name several.
case $#:$etcd_ops_use in
    0:*) open_ssh_session && make_evidence_folder ;;
    *:run)
        cd "$(dirname "$0")/.." && etcd_ops_folder=$PWD || exit
        if [ ! -d "${ETCD_OPS_SSH:-}" ]; then
            open_ssh_session || exit
            trap close_ssh_session EXIT
            trap 'exit 130' INT TERM HUP
        fi
        [ -z "${ETCD_OPS_PROFILE:-}" ] || use_profile "$ETCD_OPS_PROFILE"
        case $1 in
            start_all | join_in_turn) run_on "$@" ;;
            stop_etcd | start_quorum | restart_etcd) for_each_etcd run_on "$@" ;;
            *) for_each_etcd "$@" ;;
        esac
        ;;
    *) open_ssh_session ;;
esac
