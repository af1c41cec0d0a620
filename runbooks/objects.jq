# The rules of read_objects and restore_objects in commands.sh. They need jq 1.6 or later.

def items: if .kind == "List" then .items[] else . end;

# The kind as kubectl prints it. Its group tells a custom resource from a built-in one.
def kind: [(.kind | ascii_downcase), (.apiVersion | split("/")[:-1][])] | join(".");
def id: kind + "/" + .metadata.name;
def by_id: map({key: id, value: .}) | from_entries;

def is_token: kind == "secret" and .type == "kubernetes.io/service-account-token";
def is_claim: kind == "persistentvolumeclaim";

# Why an object does not come back with its namespace, or null.
def reason_to_leave_out($all):
    (.metadata.ownerReferences // []) as $owners
    | if any($owners[]; .kind == "Pod") then "it belongs to a Pod"
    # Its owner would create an empty one. A deleted claim stays in use until its Pod ends.
    elif is_claim then null
    elif .metadata.deletionTimestamp then "it was being deleted"
    elif any($owners[]; .controller) then
        if kind == "secret" then "its owner creates it again, PERHAPS WITH OTHER VALUES" else "its owner creates it again" end
    elif kind == "job.batch" then "it would run again"
    elif kind == "pod" and .spec.restartPolicy != "Always" then "it would run again"
    elif kind == "volumesnapshot.snapshot.storage.k8s.io" then "it would not be bound to its old snapshot"
    elif kind == "lease.coordination.k8s.io" then "its holder creates it again"
    elif kind == "endpoints" and $all["service/" + .metadata.name].spec.selector then "Kubernetes creates it again"
    elif id == "configmap/kube-root-ca.crt" then "Kubernetes creates it again"
    else null end;

def has_chosen_ip: .spec.clusterIP == "None" or any(.metadata.managedFields[]?; .fieldsV1["f:spec"]["f:clusterIP"]);

# Without what the cluster assigns. Velero treats the same kinds specially (pkg/restore/actions).
def manifest:
    del(.status)
    | del(.metadata["uid", "resourceVersion", "generation", "creationTimestamp", "ownerReferences"])
    | del(.metadata["deletionTimestamp", "deletionGracePeriodSeconds"])
    | del(.metadata.annotations["deployment.kubernetes.io/revision", "deprecated.daemonset.template.generation"])
    | if kind == "service" and (has_chosen_ip | not) then del(.spec["clusterIP", "clusterIPs"])
    # It keeps its volumeName, so it waits for that volume.
    elif is_claim then
        del(.metadata.annotations["pv.kubernetes.io/" + ("bind-completed", "bound-by-controller"), "volume.kubernetes.io/selected-node"])
    elif kind == "persistentvolume" then del(.spec.claimRef["uid", "resourceVersion"])
    elif kind == "job.batch" and (.spec.manualSelector | not) then
        del(.spec.selector) | del((.metadata, .spec.template.metadata).labels["controller-uid", "batch.kubernetes.io/controller-uid"])
    elif kind == "pod" then del(.spec["nodeName", "priority", "ephemeralContainers"])
    # The token controller deletes a Secret that has the UID of another account.
    elif is_token then del(.metadata.annotations["kubernetes.io/service-account.uid"], .data["token", "ca.crt"])
    else . end;

# What must be there before a Pod starts, in the order of its creation.
def prerequisites: [
    "namespace", "serviceaccount", "secret", "configmap", "persistentvolume", "persistentvolumeclaim", "limitrange",
    "role.rbac.authorization.k8s.io", "rolebinding.rbac.authorization.k8s.io", "networkpolicy.networking.k8s.io", "service"
];
def is_prerequisite: kind | IN(prerequisites[]);

# A token may belong to an account that an operator has yet to create.
def holds_back_workloads: is_prerequisite and kind != "service" and (is_token | not);

# A new quota refuses objects until its usage has been counted.
def position: kind as $kind | [$kind == "resourcequota", (prerequisites | index($kind) // length)];

# $resources is the table of `kubectl api-resources`, whose last columns are APIVERSION, NAMESPACED and KIND.
def collection($resources):
    kind as $kind
    | first($resources | split("\n")[] | split(" ") - [""] | select(length > 3)
        | select({kind: .[-1], apiVersion: .[-3]} | kind == $kind) | .[0]) as $plural
    | (if .apiVersion == "v1" then "/api/" else "/apis/" end) + .apiVersion
        + (if .metadata.namespace then "/namespaces/" + .metadata.namespace else "" end) + "/" + $plural;

def selection($is_whole_namespace):
    map(items) | by_id | . as $all
    | map({object: ., reason: (if $is_whole_namespace then reason_to_leave_out($all) else null end)})
    | {
        left_out: map(select(.reason) | {id: (.object | id), reason}),
        objects: (map(select(.reason | not).object | manifest) | sort_by(position))
    };

def left_out_lines: .left_out | group_by(.reason)[] | "Left out, because \(.[0].reason):", "  " + .[].id;

# An operator's new password would not open the retained data.
def generated_secrets_lines:
    (.objects[0] | id) as $namespace | [.left_out[].id | select(startswith("secret/"))] | select(length > 0)
    | "WARNING: Secrets are left out. If one has a generated password or key, restore",
        "it before its owner. Repeat this step with those that you need:",
        "  OBJECTS='\($namespace) \(join(" "))'";

def claim_patterns:
    items | select(kind == "statefulset.apps")
    | "persistentvolumeclaim/\(.spec.volumeClaimTemplates[]?.metadata.name)-\(.metadata.name)-[0-9]+";

# The live objects that the comparison needs.
def references:
    .objects[]
    | {apiVersion, kind, metadata: (.metadata | {name, namespace})},
        (select(is_claim).spec.volumeName | values | {apiVersion: "v1", kind: "PersistentVolume", metadata: {name: .}});

# The creator of an object owns all its fields. Server-side apply needs their earlier owners.
def awaits_owners: any(.metadata.managedFields[]?; .manager == "etcd-ops");
def owners_patch: {metadata: {managedFields: (.metadata.managedFields // [{}])}};

# Only the paths, because the values may be secret.
def differing_paths($other):
    if . == $other then empty
    elif type == "object" and ($other | type) == "object" then
        (. + $other | keys[]) as $key | "." + $key + (.[$key] | differing_paths($other[$key]))
    else "" end;

def comparable: manifest | del(.metadata["managedFields", "finalizers"]) | .metadata |= {labels: {}, annotations: {}} + .;

# The patch fails if the object has changed since.
def patch_command($patch):
    ($patch * {metadata: {resourceVersion: .metadata.resourceVersion}} | tojson | @sh) as $quoted
    | (if .metadata.namespace then " -n " + .metadata.namespace else "" end) as $where
    | "kubectl patch \(id)\($where) --type merge -p \($quoted)";

# Kubernetes creates this account with the namespace. A Pod gets its settings only when it is created.
def account_finding($account):
    (comparable | del(.secrets)) as $wanted | ($account | comparable) as $found
    | (($wanted.imagePullSecrets // []) - ($found.imagePullSecrets // [])) as $lacking
    | ($wanted * $found | if $lacking == [] then . else .imagePullSecrets = $found.imagePullSecrets + $lacking end) as $merged
    | select($merged != $found)
    | {
        line: "lacks its settings", blocks: true,
        command: ($account | patch_command($merged | del(.apiVersion, .kind, .metadata["name", "namespace"])))
    };

# The volume keeps the claim's name, so that no other claim can take it.
def volume_finding($claim; $volume):
    ($volume.spec.claimRef | {name, namespace}) as $reserved
    | if $volume == null then {line: "waits for its volume \(.spec.volumeName), which is gone"}
    elif $volume.status.phase == "Released" and $reserved == ($claim.metadata | {name, namespace}) then {
        line: "waits for its retained volume",
        command: ($volume | patch_command({spec: {claimRef: {uid: null, resourceVersion: null}}}))
    }
    else {line: "is not bound to \(.spec.volumeName) yet"} end;

def finding($live):
    $live[id] as $found
    | if $found == null then {line: "is missing", blocks: holds_back_workloads}
    elif $found.metadata.deletionTimestamp then {line: "is being deleted", blocks: holds_back_workloads}
    elif is_claim and .spec.volumeName and .spec.volumeName != $found.spec.volumeName then
        {line: "does not have its volume \(.spec.volumeName). See Other errors in the runbook", blocks: true}
    elif is_claim and .spec.volumeName and $found.status.phase != "Bound" then
        volume_finding($found; $live["persistentvolume/" + .spec.volumeName])
    elif $found | awaits_owners then {line: "is unfinished. Run restore_objects --yes"}
    else
        (select(id == "serviceaccount/default") | account_finding($found))
        // ([comparable | differing_paths($found | comparable)] | select(length > 0) | {line: ("differs in " + join(", "))})
    end;

def findings($live): [.objects[] | {id: id} + finding($live)];

def blocker_lines($live):
    select(any(.objects[]; (is_prerequisite | not) and $live[id] == null))
    | [findings($live)[] | select(.blocks).id] | select(length > 0)
    | "No workload is created until these are right, or removed from objects.json:", "  " + .[];

def comparison_lines($live):
    findings($live) as $findings | (.objects | length) as $count
    | ($findings[] | .id + " " + .line),
        "\($count - ($findings | length)) of \($count) objects match the copy.",
        ([$findings[].command | values] | select(length > 0) | "", "# Run these commands, and then restore_objects --yes:", .[]);
