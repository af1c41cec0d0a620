#!/bin/sh
# A snapshot set is taken. Then the data goes bad on a volume that looks healthy. A deletion stands for the corruption.
set -eu
. tests/rehearsal/incidents/.incident
etcdctl --command-timeout 180s put /registry/namespaces/shop 'before the snapshots'
./jbang snapshot-all --set night-1
write_for_an_hour
etcdctl --command-timeout 180s del /registry/namespaces/shop
