#!/bin/sh
# shellcheck disable=SC2046 # one argument per node
# A healthy cluster was taken back to the snapshot set night-1 by mistake. etcd runs on the restored quorum.
set -e
. tests/rehearsal/incidents/.incident
. runbooks/commands.sh
./jbang snapshot-all --set night-1
write_for_an_hour
etcdctl --command-timeout 180s put /registry/namespaces/too-late 'after the snapshots'
stop_etcd $(nodes)
./jbang restore-volume --etcd main --set night-1 --discard-survivors --yes --report "$EVIDENCE/restore.json"
start_quorum $(nodes)
