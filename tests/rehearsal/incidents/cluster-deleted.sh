#!/bin/sh
# A snapshot set is taken. Then kops delete cluster removes the nodes, the volumes and the cluster's files in a versioned state store.
set -eu
. tests/rehearsal/incidents/.incident
aws s3api put-bucket-versioning --bucket my-kops-state --versioning-configuration Status=Enabled
etcdctl --command-timeout 180s put /registry/namespaces/shop 'before the snapshots'
./jbang snapshot-all --set night-1
write_for_an_hour
for member in a b c; do
    terminate_node "$AWS_REGION$member"
    delete_volume main $member
    delete_volume events $member
done
aws s3 rm --recursive "s3://my-kops-state/$KOPS_CLUSTER_NAME/"
