# shellcheck shell=sh
# An operator's database in the namespace crm, for RestoreObjectsTest, and a reader who pastes what restore_objects prints.

crm() { kubectl -n crm "$@"; }
field() { crm get "$1" -o "jsonpath={$2}"; }
create_object() { printf '%s\n' --- "$1" | crm create -f -; }
await_claim() { crm wait --timeout 2m --for "jsonpath={.status.phase}=$2" "pvc/$1"; }

create_volume() { # name, EBS volume, storage class
    create_object "{apiVersion: v1, kind: PersistentVolume, metadata: {name: $1}, spec: {storageClassName: $3,
        accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, persistentVolumeReclaimPolicy: Delete,
        csi: {driver: ebs.csi.aws.com, volumeHandle: $2}, nodeAffinity: {required: {nodeSelectorTerms: [
        {matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [eu-central-1a]}]}]}}}}"
}

create_database() { # the EBS volume with its data
    kubectl create namespace crm
    create_object '{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: databases.example.com},
        spec: {group: example.com, scope: Namespaced, names: {kind: Database, plural: databases}, versions: [{name: v1, served: true,
        storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}'
    kubectl wait --for condition=established crd/databases.example.com
    create_object '{apiVersion: example.com/v1, kind: Database, metadata: {name: pg}}'
    crm patch database/pg --subresource status --type merge -p '{"status": {"systemId": 7312345678901234567, "observedGeneration": 7}}'
    owner="ownerReferences: [{apiVersion: example.com/v1, kind: Database, name: pg, controller: true, uid: $(field database/pg .metadata.uid)}]"
    create_object "{apiVersion: v1, kind: Secret, metadata: {name: pg, $owner}, stringData: {password: s3cr3t}}"
    create_volume pv-pg "$1" pg && create_volume pv-cache vol-0c cache
    for claim in pg cache; do
        create_object "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: $claim, $owner},
            spec: {storageClassName: $claim, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}"
        await_claim $claim Bound
    done
    crm create service nodeport pg --tcp 5432 --node-port 30032
    crm create configmap task
}

# No CSI driver runs, so this deletes the volumes in its place.
delete_database() {
    kubectl delete namespace/crm pv/pv-pg pv/pv-cache
    kubectl delete crd/databases.example.com
    kubectl create service nodeport squatter --tcp 80 --node-port 30032
}

# Not every shell applies set -e inside a function, so each check ends the subshell of its scenario.
must() { "$@" || { echo "FAILED: $*" && exit 1; }; }
fails() { ! "$@"; }
has() { must test "$(field "$1" "$2")" = "$3"; }
printed() { must grep -qF "$1" "$COPY/printed"; }
command_after() { grep -F -A 1 "$1" "$COPY/printed" | sed -n '2{s/^#//;p;}'; }
paste_after() { printed "$1" && must eval "$(command_after "$1")"; }

stops_with() { # text, command...
    text=$1 && shift
    "$@" >"$COPY/printed" 2>&1 && code=0 || code=$?
    cat "$COPY/printed" && must test $code = 1 && printed "$text"
}

an_empty_selection_is_an_error() (
    stops_with 'Nothing in the copy matches' read_objects crm cronjobs
    must eval "$(sed -n 's/^Try: //p' "$COPY/printed")"
    stops_with 'No objects are selected' restore_objects --yes
)

the_definition_comes_first() (
    stops_with 'The cluster lacks customresourcedefinition' restore_objects --yes
    paste_after 'The cluster lacks'
)

the_reader_finds_the_snapshot() (
    stops_with 'which is gone. It was the EBS volume vol-0c in eu-central-1a' restore_objects --yes
    has secret/pg .data.password czNjcjN0
    has database,pvc '.items[*]' ''
    paste_after 'claim/pg: list the snapshots' >"$COPY/snapshots"
)

a_recreated_claim_is_replaced_only_by_choice() (
    read_objects crm database/pg >"$COPY/printed"
    printed '  secret/pg'
    stops_with 'claim/cache was recreated' restore_objects --yes
    paste_after 'keep the new claim'
    must restore_objects
    paste_after 'DELETE the new claim'
    has pv/pv-new .spec.persistentVolumeReclaimPolicy Retain
)

a_changed_secret_is_overwritten_only_by_choice() (
    crm patch secret/pg -p '{"stringData": {"password": "new", "extra": "new"}}' && must read_objects crm secret/pg
    stops_with 'differs in .data.extra, .data.password' restore_objects --yes
    eval "$(sed -n '/^#/,$p' "$COPY/printed")"
    has secret/pg .data.password bmV3
    paste_after OVERWRITE
    has secret/pg .data '{"password":"czNjcjN0"}'
    must grep -q bmV3 "$COPY/replaced.json"
    crm patch secret/pg -p '{"stringData": {"password": "new"}}'
    must fails eval "$(command_after OVERWRITE)"

    crm patch secret/pg -p '{"immutable": true}'
    stops_with 'differs in' restore_objects --yes
    paste_after DELETE && must restore_objects --yes
    must fails eval "$(command_after DELETE)"
    has secret/pg .data.password czNjcjN0
)

a_secret_of_a_deleted_namespace_comes_back() (
    must read_objects crm secret/pg
    crm patch secret/pg -p '{"metadata": {"finalizers": ["example.com/hold"]}}' && kubectl delete namespace crm --wait=false
    stops_with 'Still being deleted' restore_objects --yes
    crm patch secret/pg -p '{"metadata": {"finalizers": null}}' && paste_after 'Still being deleted'
    stops_with 'The cluster lacks namespace/crm' restore_objects --yes
    paste_after 'The cluster lacks' && must restore_objects --yes
    has secret/pg .data.password czNjcjN0
)
