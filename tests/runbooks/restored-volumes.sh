# shellcheck shell=sh
# The reader of database.sh restores the database's EBS volume, for RestoreObjectsTest. Load database.sh first.

is_refused() { # RESTORED_VOLUME, reason
    RESTORED_VOLUME=$1
    eval "$(command_after 'claim/pg: use a restored')" 2>"$COPY/refusal" && code=0 || code=$?
    cat "$COPY/refusal" && must test $code = 1 && must grep -qF "$2" "$COPY/refusal"
    must fails kubectl get pv/pv-pg
}

only_a_volume_in_the_claims_zone_is_accepted() (
    snapshot=$(cut -f 2 "$COPY/snapshots")
    elsewhere=$(aws ec2 create-volume --snapshot-id "$snapshot" --availability-zone eu-central-1b --query VolumeId --output text)
    is_refused "$elsewhere" 'is in eu-central-1b, but must be in eu-central-1a'
    is_refused "$snapshot" "create-volume --snapshot-id $snapshot --availability-zone eu-central-1a"
)

restore_the_snapshot() {
    paste_after 'claim/pg: create a volume'
    named=$RESTORED_VOLUME
    paste_after 'claim/pg: use a restored'
    must test -z "${RESTORED_VOLUME:-}"
}

the_database_comes_back_with_its_volume_status_and_links() (
    restore_the_snapshot
    paste_after 'claim/cache: accept an EMPTY'
    paste_after 'accept new node ports'
    stops_with 'database.example.com/pg lacks its status' restore_objects --yes
    paste_after 'restore its status'
    create_volume pv-new vol-0e cache && must await_claim pg Bound && must await_claim cache Bound
    stops_with 'claim/pg is not linked to its owner' restore_objects --yes
    must eval "$(sed -n '/^#/,$p' "$COPY/printed")"
    must restore_objects
    has "pv/$(field pvc/pg .spec.volumeName)" .spec.csi.volumeHandle "$named"
    has pv/pv-pg .spec.persistentVolumeReclaimPolicy Retain
    has database/pg .status '{"observedGeneration":0,"systemId":7312345678901234567}'
    for owned in secret/pg pvc/pg pvc/cache; do
        has $owned '.metadata.ownerReferences[?(@.controller==true)].uid' "$(field database/pg .metadata.uid)"
    done
    must fails crm get configmap/task
)

a_lost_claim_binds_to_a_restored_volume() (
    kubectl delete pv/pv-pg --wait=false && kubectl patch pv/pv-pg -p '{"metadata": {"finalizers": null}}'
    must await_claim pg Lost && must read_objects crm pvc/pg
    stops_with 'which is gone' restore_objects --yes
    restore_the_snapshot
    must await_claim pg Bound && must restore_objects
)

a_claim_whose_EBS_volume_is_deleted_starts_over() (
    must aws ec2 delete-volume --volume-id "$(field pv/pv-pg .spec.csi.volumeHandle)"
    stops_with 'uses vol-' restore_objects
    paste_after 'DELETE the claim and its PersistentVolume'
    stops_with 'which is gone' restore_objects --yes
)

a_Secret_is_linked_to_an_owner_that_is_not_selected() (
    crm patch secret/pg --type merge -p '{"metadata": {"ownerReferences": null}}' && must read_objects crm secret/pg
    stops_with 'secret/pg is not linked to its owner' restore_objects
    paste_after 'Run these commands'
    must restore_objects
)
