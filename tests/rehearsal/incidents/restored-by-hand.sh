#!/bin/sh
# Somebody follows kops' page on backups: all volumes are created again from untagged snapshots, and get the page's four tags.
#
# Usage: restored-by-hand.sh MEMBERS page|today deleted|stripped
set -eu
. tests/rehearsal/incidents/.incident
list=$1 values=$2 old=$3 members=$(echo "$1" | tr , ' ')

etcdctl --command-timeout 180s put /registry/namespaces/shop 'before the snapshots'
write_pods 1
# A follower has synced its WAL by then.
sleep 2
snapshots=''
for member in $members; do
    for etcd in main events; do
        snapshot=$(aws ec2 create-snapshot --volume-id "$(volume_of $etcd "$member")" --query SnapshotId --output text)
        snapshots="$snapshots $member:$etcd:$snapshot"
    done
done
etcdctl --command-timeout 180s put /registry/namespaces/too-late 'after the snapshots'

for member in $members; do terminate_node "$AWS_REGION$member"; done
for each in $snapshots; do
    IFS=: read -r member etcd snapshot <<END
$each
END
    zone=$AWS_REGION$member name=$member value=$member/$list
    [ "$values" = today ] || name=$zone value=$zone/$zone
    if [ "$old" = deleted ]; then
        delete_volume "$etcd" "$member"
    else
        aws ec2 delete-tags --resources "$(volume_of "$etcd" "$member")" \
            --tags Key=Name Key=KubernetesCluster "Key=k8s.io/etcd/$etcd" Key=k8s.io/role/master
    fi
    aws ec2 wait snapshot-completed --snapshot-ids "$snapshot"
    volume=$(aws ec2 create-volume --snapshot-id "$snapshot" --availability-zone "$zone" --volume-type gp3 --query VolumeId --output text)
    aws ec2 create-tags --resources "$volume" --tags "$(jq -n --arg name "$name.etcd-$etcd.$KOPS_CLUSTER_NAME" \
        --arg cluster "$KOPS_CLUSTER_NAME" --arg key "k8s.io/etcd/$etcd" --arg value "$value" \
        '{Name: $name, KubernetesCluster: $cluster, ($key): $value, "k8s.io/role/master": "1"}
        | to_entries | map({Key: .key, Value: .value})')"
done
for member in $members; do launch_node "$AWS_REGION$member"; done
