#!/bin/sh
# A set of snapshots is taken. Then both volumes of member c are gone, and the new node of c waits for volumes. Members a and b serve.
set -eu
. tests/rehearsal/incidents/.incident
etcdctl --command-timeout 180s put /registry/namespaces/shop 'before the incident'
./jbang snapshot-all --set night-1
write_for_an_hour main events
lose_both c
