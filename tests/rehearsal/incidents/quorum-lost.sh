#!/bin/sh
# The starting state of runbooks/quorum-lost.md. A snapshot set is taken, then one more key is written.
# Then the main volumes of members b and c are lost. The node of member a keeps running without a quorum.
set -eu
. tests/rehearsal/incidents/.incident
etcdctl --command-timeout 180s put /registry/namespaces/shop 'before the snapshots'
./jbang snapshot-all --set night-1
etcdctl --command-timeout 180s put /registry/namespaces/too-late 'after the snapshots'
lose b c
