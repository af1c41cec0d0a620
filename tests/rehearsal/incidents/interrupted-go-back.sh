#!/bin/sh
# shellcheck disable=SC2046 # one argument per node
# A go-back to the snapshot set night-1 is killed after its first switch, and its lock has expired.
set -eu
. tests/rehearsal/incidents/.incident
. runbooks/commands.sh
etcdctl --command-timeout 180s put /registry/namespaces/shop 'before the snapshots'
./jbang snapshot-all --set night-1
write_for_an_hour
etcdctl --command-timeout 180s del /registry/namespaces/shop
etcdctl --command-timeout 180s put /registry/namespaces/too-late 'after the snapshots'
plan=$(./jbang recover --to night-1 -o json | jq -r .plan_id)
mkfifo "$EVIDENCE/progress"
setsid ./jbang recover --to night-1 --yes --plan "$plan" >/dev/null 2>"$EVIDENCE/progress" &
exec 3<"$EVIDENCE/progress"
grep -m 1 'main is switched' <&3
kill -KILL "-$!"
exec 3<&-
rm "$EVIDENCE/progress"
wait_until 120 on_nodes 'lock_holder | grep -q ^-' $(nodes)
