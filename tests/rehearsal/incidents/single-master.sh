#!/bin/sh
# A set of snapshots is taken. Then the only main volume is lost, and the new node waits for a volume.
set -eu
. tests/rehearsal/incidents/.incident
etcdctl --command-timeout 180s put /registry/namespaces/shop 'before the snapshots'
./jbang snapshot-all --set night-1
write_for_an_hour
lose a
