#!/bin/sh
# After a restore etcd holds a namespace, the leases of three API servers, and the lease of an API server whose node is gone.
# A set of what was left has one namespace more.
set -eu
etcdctl --command-timeout 180s put /registry/namespaces/shop 'before the snapshots'
for address in 10.0.1.10 10.0.2.10 10.0.3.10 10.0.3.99; do
    etcdctl --command-timeout 180s put /registry/masterleases/$address '{"kind":"Endpoints"}'
done
etcdctl --command-timeout 180s put /registry/namespaces/too-late 'after the snapshots'
./jbang snapshot-all --report "$EVIDENCE/snapshot-all.json" # like recover, which gives it no name
etcdctl --command-timeout 180s del /registry/namespaces/too-late
