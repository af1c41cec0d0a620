# Shared by the benchmarks of a large database, inside the simulator.
# shellcheck shell=bash

# GNU time would report the largest of all child processes, which here include the nodes' programs.
timed() { # label, options of recover...
    local label=$1 start=$SECONDS peak now && shift
    JAVA_TOOL_OPTIONS=-Xmx512m ./jbang recover "$@" &
    while now=$(grep -s VmHWM /proc/$!/status); do peak=$now && sleep 0.2; done
    wait $! || [ "$label" = plan ] # The plan of a repair exits 20.
    echo "$label: $((SECONDS - start)) s, $(($(tr -dc 0-9 <<<"$peak") / 1024)) MiB" >&2
}

# An eighth of each value is random, because the simulated S3 cannot hold a backup of 1 GiB.
fill() { # first MiB, last MiB
    for key in $(seq "$1" "$2"); do
        { head -c 130000 /dev/urandom && head -c 910000 /dev/zero; } |
            etcdctl --command-timeout 180s put "/large/$key" >/dev/null
    done
}
