#!/bin/sh
# A healthy cluster was taken back to the snapshot set night-1 by mistake. etcd runs on the restored quorum.
set -e
. runbooks/commands.sh
./jbang snapshot-all --set night-1
etcdctl --command-timeout 180s put /registry/namespaces/too-late 'after the snapshots'
stop_etcd $(nodes)
./jbang restore-volume --etcd main --set night-1 --discard-survivors --yes --report "$EVIDENCE/restore.json"
start_quorum $(nodes)
