package node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Shell scripts that behave like the kubelet and containerd of kops 1.34, as far as the runbooks
 * use them. The node has {@code ctr}. The clients of older nodes are in {@code
 * /usr/local/bin/older}, which is not on the PATH.
 *
 * <p>A container is a session of processes. Its file in {@code /run/containers} holds the first
 * process, the container id and the name of the pod.
 */
public final class SimulatedServices implements NodeServices {

    private static final String INIT =
            """
            #!/bin/sh
            # The first process of a node. When it ends, the kernel ends all others.
            umount -l /old
            rmdir /old
            mkdir /run/containers
            systemctl start kubelet
            : > /run/up
            cat > /dev/null
            """;

    private static final String KUBELET =
            """
            #!/bin/sh
            # Runs a container for each manifest, and restarts it when it has ended. Like kubelet
            # 1.34, it ends a pod whose manifest is gone only once it has seen an API server.
            api_server_answers() {
                pki=/srv/kubernetes/kube-apiserver
                pgrep -x kube-apiserver && curl --silent --fail --max-time 1 \\
                    --cacert $pki/etcd-ca.crt --cert $pki/etcd-client.crt \\
                    --key $pki/etcd-client.key https://127.0.0.1:4001/health
            } > /dev/null 2>&1
            remove() {
                [ ! -e "$1" ] || { read -r first rest < "$1" && pkill -KILL -s "$first"; }
                rm -f "$1"
            }
            start() {
                setsid unshare --mount container "$1" < /dev/null >> /var/log/kubelet.log 2>&1 &
                id=$(tr -d - < /proc/sys/kernel/random/uuid)
                echo "$! $id $(sed -n 's/^  name: //p' "$1")-$(uname -n)" > /run/new-container
                mv /run/new-container "$2"
            }
            is_running() {
                [ -e "$1" ] && read -r first rest < "$1" && [ -e "/proc/$first" ]
            }
            stopping='' seen='' round=0
            trap stopping=yes TERM
            until [ "$stopping" ]; do
                [ "$seen" ] || [ $((round += 1)) -lt 5 ] || {
                    round=0
                    ! api_server_answers || seen=yes
                }
                for pod in /run/containers/*; do
                    [ -e "/etc/kubernetes/manifests/${pod##*/}.manifest" ] && [ -e "$pod" ] ||
                        { [ -z "$seen" ] && is_running "$pod"; } || remove "$pod"
                done
                for manifest in /etc/kubernetes/manifests/*.manifest; do
                    pod=${manifest##*/}
                    pod=/run/containers/${pod%.manifest}
                    if [ -e "$manifest" ] && ! is_running "$pod"; then
                        remove "$pod"
                        start "$manifest" "$pod"
                    fi
                done
                sleep 1
            done
            """;

    private static final String CONTAINER =
            """
            #!/bin/sh
            # Runs what the manifest of etcd-manager says, with the mounts that it names.
            manifest=$1
            case $manifest in
                */etcd-*) ;;
                *) exec kube-apiserver ;;
            esac
            set --
            while read -r first second third; do
                case "$first $second" in
                    '- --log-file='* | '- --also-stdout') ;;
                    '- --'*) set -- "$@" "$second" ;;
                    '- name:') name=$third ;;
                    'value: '*) second=${second#'"'} && export "$name=${second%'"'}" ;;
                    'path: /etc/kubernetes/pki/'*) pki=$second ;;
                    'path: /var/log/'*) log=$second ;;
                esac
            done < "$manifest"
            mount --rbind / /rootfs
            mount --bind "$pki" /etc/kubernetes/pki/etcd-manager
            mount --bind /run/images /ko-app
            mount --bind /run/images/opt /opt
            # A member of another cluster keeps its peers busy with TLS handshakes, and Linux gives
            # each session an equal share. The containers would starve the command under test.
            { echo 8 > /proc/self/autogroup; } 2> /dev/null
            exec nice -n 8 /ko-app/etcd-manager "$@" >> "$log" 2>&1
            """;

    private static final String API_SERVER =
            """
            #!/bin/sh
            # A process with the name of the API server. It serves nothing.
            sleep infinity
            """;

    private static final String KUBECTL =
            """
            #!/bin/sh
            # Answers only `get --raw /readyz`. The API server is ready if it runs and can read a key
            # within 2 s (k8s.io/apiserver v0.34.3, storagebackend/factory/etcd3.go). etcd's /health
            # is stricter, because with etcd 3.4 it is a Raft write.
            case $* in
                *'get --raw /readyz') ;;
                *) echo "kubectl $* is not simulated" >&2 && exit 1 ;;
            esac
            pgrep -x kube-apiserver > /dev/null ||
                { echo 'The connection to the server 127.0.0.1 was refused' >&2 && exit 1; }
            pki=/srv/kubernetes/kube-apiserver
            curl --silent --fail --max-time 2 --cacert $pki/etcd-ca.crt --cert $pki/etcd-client.crt \\
                --key $pki/etcd-client.key --data '{"key": "L2hlYWx0aA=="}' \\
                https://127.0.0.1:4001/v3/kv/range > /dev/null && exec echo ok
            printf '%s ("%s") %s\\n' 'Error from server (InternalError): an error on the server' \\
                '[+]ping ok\\n[-]etcd failed: reason withheld\\nreadyz check failed' \\
                'has prevented the request from succeeding' >&2
            exit 1
            """;

    private static final String RUNTIME =
            """
            #!/bin/sh
            # What the clients share: runtime list REGEX, runtime kill SIGNAL ID
            [ ! -e /run/containerd-is-stopped ] || { echo 'connection refused' >&2 && exit 1; }
            for pod in /run/containers/*; do
                read -r first id name < "$pod" && [ -e "/proc/$first" ] || continue
                case $1 in
                    list) ! echo "$name" | grep -qE -e "$2" || echo "$id" ;;
                    kill) [ "$id" != "$3" ] || exec pkill "-${2#SIG}" -s "$first" ;;
                esac
            done 2> /dev/null
            [ "$1" = list ] || { echo "container $3: not found" >&2 && exit 1; }
            """;

    private static final String CTR =
            """
            #!/bin/sh
            case $* in
                '-n k8s.io containers ls -q labels."io.kubernetes.pod.name"~="'*'"')
                    regex=${6#*~=?}
                    runtime list "${regex%?}" ;;
                '-n k8s.io tasks ls')
                    ids=$(runtime list .) || exit
                    echo 'TASK    PID    STATUS'
                    for id in $ids; do echo "$id    0    RUNNING"; done ;;
                '-n k8s.io tasks kill --all --signal '*) runtime kill "$7" "$8" ;;
                *) echo "ctr $* is not simulated" >&2 && exit 1 ;;
            esac
            """;

    private static final String CRICTL =
            """
            #!/bin/sh
            case $* in
                'pods --quiet --state ready --name '*) runtime list "$6" ;;
                'stopp '*) runtime kill KILL "$2" && echo "Stopped sandbox $2" ;;
                *) echo "crictl $* is not simulated" >&2 && exit 1 ;;
            esac
            """;

    private static final String DOCKER =
            """
            #!/bin/sh
            # dockershim names a container k8s_CONTAINER_POD_NAMESPACE_UID_ATTEMPT.
            case $* in
                'ps --quiet --filter name=_'*) runtime list "^${4#name=_}" ;;
                'kill --signal '*) runtime kill "$3" "$4" && echo "$4" ;;
                *) echo "docker $* is not simulated" >&2 && exit 1 ;;
            esac
            """;

    private static final String SYSTEMCTL =
            """
            #!/bin/sh
            kubelet_runs() { [ -e /run/kubelet.pid ] && [ -e "/proc/$(cat /run/kubelet.pid)" ]; }
            case "$1 ${2%.service}" in
                'stop kubelet')
                    ! kubelet_runs || kill "$(cat /run/kubelet.pid)"
                    while kubelet_runs; do sleep 0.1; done ;;
                'start kubelet')
                    kubelet_runs && exit
                    setsid kubelet < /dev/null >> /var/log/kubelet.log 2>&1 &
                    echo $! > /run/kubelet.pid ;;
                'restart kubelet') systemctl stop kubelet && systemctl start kubelet ;;
                'is-active kubelet') kubelet_runs && echo active || { echo inactive; exit 3; } ;;
                'stop containerd') : > /run/containerd-is-stopped ;;
                'start containerd') rm -f /run/containerd-is-stopped ;;
                'is-active kops-configuration') echo inactive && exit 3 ;;
                *) echo "systemctl $* is not simulated" >&2 && exit 1 ;;
            esac
            """;

    @Override
    public void install(Path folder) throws IOException {
        NodeScripts.write(
                folder.resolve("tools"),
                Map.of(
                        "init",
                        INIT,
                        "kubelet",
                        KUBELET,
                        "container",
                        CONTAINER,
                        "kube-apiserver",
                        API_SERVER,
                        "kubectl",
                        KUBECTL,
                        "runtime",
                        RUNTIME,
                        "ctr",
                        CTR,
                        "older/crictl",
                        CRICTL,
                        "older/docker",
                        DOCKER,
                        "systemctl",
                        SYSTEMCTL));
    }

    @Override
    public void close() {
        // Everything ends with the nodes.
    }
}
