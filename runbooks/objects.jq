# The rules of read_objects and restore_objects in commands.sh. They need jq 1.6 or later.

def items: if .kind == "List" then .items[] else . end;

# The kind as kubectl prints it. Its group tells a custom resource from a built-in one.
def kind: [(.kind | ascii_downcase), (.apiVersion | split("/")[:-1][])] | join(".");
def id: kind + "/" + .metadata.name;
def owner_id: kind + "/" + .name;
def by_id: map({key: id, value: .}) | from_entries;

# Kubernetes allows almost any character in the name of a role, and in a claim's volumeName. A newline would end a comment.
def one_line: gsub("[[:cntrl:]]"; "?");
def shell_word: if test("\\A[\\w./:-]+\\z") then . else one_line | @sh end;

def is_token: kind == "secret" and .type == "kubernetes.io/service-account-token";
def is_claim: kind == "persistentvolumeclaim";
def volume_id: "persistentvolume/" + .spec.volumeName;

# Why an object does not come back with its namespace, or null.
def reason_to_leave_out($all):
    (.metadata.ownerReferences // []) as $owners
    | if any($owners[]; .kind == "Pod") then "it belongs to a Pod"
    # Its owner would create an empty one. A deleted claim stays in use until its Pod ends.
    elif is_claim then null
    elif .metadata.deletionTimestamp then "it was being deleted"
    # Its owner would generate another password or key, which does not open the old data.
    elif kind == "secret" then null
    elif any($owners[]; .controller) then "its owner creates it again"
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

# Reads lines of KIND.GROUP, the name of its CustomResourceDefinition, and a word for each version with a status subresource.
def definitions: split("\n") | map(split(" ") - [""] | select(length > 1)
    | {key: (.[0] | ascii_downcase), value: {name: .[1], has_status_subresource: (length > 2)}}) | from_entries;

# With Retain, a rollback does not delete the volume that the reader has restored.
def volume_template: manifest | del(.metadata["managedFields", "finalizers"]) | .spec.persistentVolumeReclaimPolicy = "Retain";

# The owners to link it to again. A StatefulSet links its claims itself, by its current retention policy, and a claim would end with a Pod.
def lasting_owners:
    if kind == "secret" then .metadata.ownerReferences
    elif is_claim then [.metadata.ownerReferences[]? | select(kind | IN("pod", "statefulset.apps") | not)]
    else null end;

# What the manifest lacks, and a printed command can bring back.
def details($definitions; $volumes): {
    definition: $definitions[kind],
    status: (if $definitions[kind] then .status else null end),
    owners: lasting_owners,
    volume: ((select(is_claim) | $volumes[volume_id] | values | volume_template) // null)
};

def selection($is_whole_namespace; $definitions; $volumes):
    map(items) | by_id | . as $all
    | map({object: ., reason: (if $is_whole_namespace then reason_to_leave_out($all) else null end)})
    | map(select(.reason | not).object) as $selected
    | {
        left_out: map(select(.reason) | {id: (.object | id), reason}),
        objects: ($selected | map(manifest) | sort_by(position)),
        details: ($selected | by_id | map_values(details($definitions; $volumes)))
    };

# For restore-objects.md. A mistyped name must not pass, because the object would be created.
def leave_out($name):
    if any(.objects[]; id == $name) then del(.objects[] | select(id == $name))
    else "\($name) is not in the list. Try: restore_objects\n" | halt_error(1) end;

def left_out_lines: .left_out | group_by(.reason)[] | "Left out, because \(.[0].reason):", "  " + (.[].id | shell_word);

# Whether one of these objects would create this Secret or claim again, with other contents.
def is_generated_by($named):
    any(.metadata.ownerReferences[]?; .uid | IN($named[].metadata.uid))
    or (is_claim and (.metadata.name as $claim | any($named[] | select(kind == "statefulset.apps")
        | "^\(.spec.volumeClaimTemplates[]?.metadata.name)-\(.metadata.name)-[0-9]+$"; . as $pattern | $claim | test($pattern))));

# The copy calls no webhook, so it serves such a kind only in the version that the error names.
def conversion_lines($namespace):
    [capture("conversion webhook for (?<group>[^ /]+)/(?<version>\\w+), Kind=(?<kind>\\w+)"; "g")] | unique[]
    | "Try, separately: read_objects \($namespace | @sh) \("\(.kind).\(.version).\(.group)" | shell_word)";

def unread_lines: .namespace as $namespace | .unread | select(. != "") | "Some kinds could not be read: " + ., conversion_lines($namespace);

# The namespace and the CustomResourceDefinitions, without which the objects cannot be created.
def containers:
    .details as $details
    | [.objects[] | "namespace/" + (.metadata.namespace | values),
        "customresourcedefinition.apiextensions.k8s.io/" + ($details[id].definition.name | values)]
    | unique;

def container_lines($live):
    (containers - ($live | keys) - [.objects[] | select(kind == "namespace") | id] | map(shell_word) | join(" ")) as $missing
    | ([$live[] | select(.metadata.deletionTimestamp) | id | shell_word] | join(" ")) as $terminating
    | if $terminating != "" then
        "Still being deleted: \($terminating). Wait for that, and repeat this step:",
        "kubectl wait --for delete --timeout 10m \($terminating)"
    elif $missing != "" then
        "The cluster lacks \($missing). Restore that first, check the new list, and repeat this step:",
        "read_objects \(.namespace | @sh) \($missing) && restore_objects --yes; read_objects \([.namespace] + .named | @sh)"
    else empty end;

# The live objects that the comparison needs.
def references:
    .objects[]
    | {apiVersion, kind, metadata: (.metadata | {name, namespace})},
        (select(is_claim).spec.volumeName | values | {apiVersion: "v1", kind: "PersistentVolume", metadata: {name: .}});

def unselected_owners: .details as $details | [.objects[] | $details[id].owners[]? | owner_id] - [.objects[] | id] | unique[];

# Those of these ownerReferences whose owner exists, with its current UID.
def live_owners($live): [.[]? | .uid = ($live[owner_id].metadata | select(.deletionTimestamp | not).uid // "") | select(.uid != "")];

# Some operators refuse a Secret that they do not own (sops-secrets-operator#226), so it is linked from the start if its owner exists.
def new_object($details; $live):
    ($details.owners | live_owners($live)) as $owners
    | del(.metadata.managedFields)
    | if kind == "secret" and $owners != [] then .metadata.ownerReferences = $owners else . end;

# The creator of an object owns all its fields. Server-side apply needs their earlier owners.
def awaits_owners: any(.metadata.managedFields[]?; .manager == "etcd-ops");
def owners_patch: {metadata: {managedFields: (.metadata.managedFields // [{}])}};

# Only the paths, because the values may be secret.
def differing_paths($other):
    if . == $other then empty
    elif type == "object" and ($other | type) == "object" then
        (. + $other | keys[]) as $key | "." + $key + (.[$key] | differing_paths($other[$key]))
    else "" end;

def merge_patch($found):
    if type == "object" and ($found | type) == "object" then
        . as $wanted | . + $found
        | with_entries(.key as $key | select($wanted[$key] != $found[$key]) | .value = ($wanted[$key] | merge_patch($found[$key])))
    else . end;

def comparable:
    manifest | del(.metadata["managedFields", "finalizers"]) | .metadata |= {labels: {}, annotations: {}} + .
    | del(.metadata.annotations["volume." + ("", "beta.") + "kubernetes.io/storage-provisioner"]);

def has_node_ports: kind == "service" and any(.spec.ports[]?; .nodePort);

# Without a volume or ports that the manifest leaves to the cluster.
def comparable_to($wanted):
    comparable
    | if is_claim and $wanted.spec.volumeName == null then del(.spec.volumeName)
    elif has_node_ports and ($wanted | has_node_ports | not) then del(.spec.ports[].nodePort, .spec.healthCheckNodePort)
    else . end;

def namespace_option: if .metadata.namespace then " -n " + (.metadata.namespace | shell_word) else "" end;
def target: (id | shell_word) + namespace_option;

# The patch fails with a conflict if the object has changed since. restore_objects then prints a new one.
def guarded($patch): $patch * {metadata: {resourceVersion: .metadata.resourceVersion}};
def or_compare_again: . + " || { echo 'Try: restore_objects' >&2; false; }";
def patch_command($patch): "kubectl patch \(target) --type merge -p \(guarded($patch) | tojson | @sh)";
def save_command: "kubectl get \(target) -o json >>\"$COPY/replaced.json\"";

# kubectl delete has no option for a precondition, so an empty patch checks it.
def delete_command: "\(patch_command({})) && \(save_command) && kubectl delete \(target) --timeout 1m";

# restore_objects writes this patch to a file, because its values may be secret.
def overwrite_choice($patch):
    "patch-\(.metadata.resourceVersion).json" as $file
    | {
        purpose: "OVERWRITE the live values", $file, lines: [guarded($patch) | tojson],
        command: ("\(save_command) && kubectl patch \(target) --type merge --patch-file \"$COPY/\($file)\"" | or_compare_again)
    };

def selection_command($filter): "jq \($filter | @sh) \"$COPY/objects.json\" >|\"$COPY/edited\" && mv -f \"$COPY/edited\" \"$COPY/objects.json\"";

# Deletes these fields of the object from objects.json, or with "." the object.
def edit_command($fields):
    selection_command("del(.objects[] | select([.apiVersion, .kind, .metadata.name] == \([.apiVersion, .kind, .metadata.name])) | \($fields))");

# A finding has a line. It may have a command that is needed, and choices that only the reader can make.

# Kubernetes creates this account with the namespace. A Pod gets its settings only when it is created.
def account_finding($account):
    (comparable | del(.secrets)) as $wanted | ($account | comparable) as $found
    | (($wanted.imagePullSecrets // []) - ($found.imagePullSecrets // [])) as $lacking
    | ($wanted * $found | if $lacking == [] then . else .imagePullSecrets = $found.imagePullSecrets + $lacking end) as $merged
    | select($merged != $found)
    | {
        line: "lacks its settings", blocks: true,
        command: ($account | patch_command($merged | del(.apiVersion, .kind, .metadata["name", "namespace"])) | or_compare_again)
    };

def is_volume_gone($live): is_claim and .spec.volumeName != null and $live[volume_id] == null;

# The rules from here to restored_volume_lines take a PersistentVolume. $ec2 has the answers of EC2: {volumes, snapshots}.

def ebs_field: if .spec.csi then ".spec.csi.volumeHandle" else ".spec.awsElasticBlockStore.volumeID" end;
def ebs_id: .spec | (.csi | select(.driver == "ebs.csi.aws.com").volumeHandle) // .awsElasticBlockStore.volumeID | values | sub(".*/"; "");
def is_ebs_id($prefix): test("\\A\($prefix)-[0-9a-f]+\\z");
def zones: [.spec.nodeAffinity.required.nodeSelectorTerms[]?.matchExpressions[]? | select(.operator == "In" and (.key | endswith("/zone"))).values[]];

# The arguments of read_ebs, in lists that EC2 accepts in a filter. Any other text could widen the search.
def id_batches: map(select(is_ebs_id("vol"))) | unique | range(0; length; 200) as $from | .[$from:$from + 200] | join(",");

def ec2_error: first(.[].error | values | gsub("\\s+"; " ") | ltrimstr(" ") | rtrimstr(" ") | @sh) // null;
def ec2_volume($id): first(.volumes[].Volumes[]? | select(.VolumeId == $id)) // null;
def newest_snapshot($id): [.snapshots[].Snapshots[]? | select(.VolumeId == $id and .State == "completed")] | max_by(.StartTime);

# Why Pods could not use this EBS volume, if there is a reason. Kubernetes binds a claim to it without asking EC2.
# kops lets the CSI driver attach only volumes with the cluster's tag (v1.36.2, pkg/model/iam/iam_builder.go). The original has been attached before.
def ebs_fault($id; $original; $ec2):
    ($ec2 | ec2_volume($id)) as $ebs | ($ec2.volumes | ec2_error) as $error
    | ($ebs.Tags // [] | from_entries.KubernetesCluster) as $cluster
    | if $id | is_ebs_id("snap") then {reason: "is a snapshot, not a volume"}
    elif $id | is_ebs_id("vol") | not then {reason: "is not the id of an EBS volume"}
    elif $ebs == null and $error then
        {reason: "could not be checked in EC2: \($error)", is_unknown: true, command: "aws ec2 describe-volumes --volume-ids \($id)"}
    elif $ebs == null then {reason: "does not exist in this account and region"}
    elif $ebs.State | IN("creating", "available", "in-use") | not then {reason: "is in the state \($ebs.State)"}
    elif zones != [] and (zones | index($ebs.AvailabilityZone) | not) then
        {reason: "is in \($ebs.AvailabilityZone), but must be in \(zones | map(shell_word) | join(" or "))"}
    elif $id == $original then empty
    elif $cluster == null then {
        reason: "lacks the tag KubernetesCluster",
        command: "aws ec2 create-tags --resources \($id) --tags \"Key=KubernetesCluster,Value=$KOPS_CLUSTER_NAME\""
    }
    elif $cluster != env.KOPS_CLUSTER_NAME then {reason: "belongs to the cluster \($cluster | shell_word)"}
    else empty end;

def create_volume_command($snapshot):
    "RESTORED_VOLUME=$(aws ec2 create-volume --snapshot-id \($snapshot) --availability-zone \((zones[0] | values | shell_word) // "\"$ZONE\"")"
    + " --volume-type gp3 --tag-specifications \"ResourceType=volume,Tags=[{Key=KubernetesCluster,Value=$KOPS_CLUSTER_NAME}]\""
    + " --query VolumeId --output text)";

def is_original_usable($ec2): [ebs_fault(ebs_id; ebs_id; $ec2)] == [];

# How to get a RESTORED_VOLUME. The last choice loses the least data.
def source_choices($ec2):
    ebs_id as $id | ($ec2 | newest_snapshot($id)) as $newest
    | {
        purpose: "list the snapshots of \($id)",
        command: ("aws ec2 describe-snapshots --owner-ids self --filters Name=volume-id,Values=\($id)"
            + " --query 'Snapshots[].[StartTime,SnapshotId]' --output text")
    }, (select($newest) | {
        purpose: ("create a volume from its newest snapshot, of \($newest.StartTime)"
            + if zones == [] then ". First set ZONE, because the PersistentVolume names none" else "" end),
        command: create_volume_command($newest.SnapshotId)
    }), (select(is_original_usable($ec2)) | {
        purpose: "take the original volume, which is newer than its snapshots",
        command: "RESTORED_VOLUME=\($id)"
    });

# Why $id cannot replace the EBS volume, and what to run. Nothing if it can.
def restored_volume_lines($id; $ec2):
    ebs_id as $original
    | first(
        (select($id == "") | {reason: "is not set"}),
        ebs_fault($id; $original; $ec2),
        (select($id != $original and ($ec2 | ec2_volume($id).State) == "in-use") | {reason: "is attached to an instance"})
    ) as $fault
    # The snapshot that the reader has chosen, by naming it or a volume that was created from it.
    | (($id | select(is_ebs_id("snap"))) // ($ec2 | ec2_volume($id).SnapshotId | select(IN($ec2.snapshots[].Snapshots[]?.SnapshotId))) // null) as $snapshot
    | "Nothing was changed, because RESTORED_VOLUME\(if $id == "" then "" else " (\($id | shell_word))" end) \($fault.reason).",
        if $fault.command then "Try: " + $fault.command
        elif $snapshot then "Try: " + create_volume_command($snapshot)
        else "Try: " + last(source_choices($ec2)).command end,
        "Then paste the choice again.";

# A claim that was bound before accepts only a volume with its UID. The variable is unset, so that no second claim gets the same volume.
def old_volume_choices($volume; $claim; $ec2):
    (".details[\(id | tojson)].volume" + if $claim then " | .spec.claimRef.uid = \($claim.metadata.uid | tojson)" else "" end) as $template
    | "\"$COPY/objects.json\" | kubectl create -f -" as $create
    | if any($volume | ebs_id; is_ebs_id("vol")) then
        ($volume | source_choices($ec2)), {
            purpose: "use a restored EBS volume, the one in RESTORED_VOLUME",
            command: ("check_restored_volume \(id | shell_word) && jq --arg id \"$RESTORED_VOLUME\" "
                + "\("\($template) | \($volume | ebs_field) = $id" | @sh) \($create) && unset RESTORED_VOLUME")
        }
    else {purpose: "use its old storage, if that still exists", command: "jq \($template | @sh) \($create)"} end;

def gone_volume_text($ec2):
    ebs_id as $id | ($ec2.snapshots | ec2_error) as $error
    | ". It was the EBS volume \($id | shell_word)" + ((zones[0] | values | " in " + shell_word) // "")
        + if is_original_usable($ec2) then ", which still exists"
        elif $ec2 | newest_snapshot($id) then ""
        elif $error then ". Its snapshots could not be listed: \($error)"
        else ". It has no completed snapshot" end;

def gone_volume_finding($volume; $claim; $ec2): {
    line: ("waits for its volume \(.spec.volumeName | shell_word), which is gone" + (($volume | gone_volume_text($ec2)) // "")),
    blocks: ($claim == null),
    choices: [(select($volume) | old_volume_choices($volume; $claim; $ec2)), {
        purpose: "accept an EMPTY volume from its StorageClass",
        command: ([($claim | values | delete_command), edit_command(".spec | .volumeName, .selector, .dataSource, .dataSourceRef")]
            | join(" && ") | or_compare_again)
    }]
};

# The volume keeps the claim's name, so that no other claim can take it.
def unbound_finding($claim; $volume):
    ($volume.spec.claimRef | {name, namespace}) as $reserved
    | if $volume.status.phase == "Released" and $reserved == ($claim.metadata | {name, namespace}) then {
        line: "waits for its retained volume",
        command: ($volume | patch_command({spec: {claimRef: {uid: null, resourceVersion: null}}}) | or_compare_again)
    } else {
        line: "is not bound to \(.spec.volumeName | shell_word) yet",
        command: "kubectl wait \(target) --for 'jsonpath={.status.phase}=Bound' || kubectl describe \(target)"
    } end;

def retain_command: "kubectl patch \(volume_id | shell_word) -p \({spec: {persistentVolumeReclaimPolicy: "Retain"}} | tojson | @sh)";

def recreated_claim_finding($claim; $live): {
    line: "was recreated, and does not have its volume \(.spec.volumeName | shell_word)\(if is_volume_gone($live) then ", which is gone" else "" end)",
    blocks: true,
    choices: [{purpose: "keep the new claim", command: edit_command(".")}, {
        purpose: "DELETE the new claim, and retain its volume. First stop what uses or recreates it",
        command: ($claim | [(select(.spec.volumeName) | retain_command), delete_command] | join(" && ") | or_compare_again)
    }]
};

def keep_choice: {purpose: "keep the live object", command: edit_command(".")};

def live_volume($live):
    if is_claim then $live[volume_id] elif kind == "persistentvolume" then $live[id] else null end | values;

def gone_ebs_ids($live): .details as $details | [.objects[] | select(is_volume_gone($live)) | $details[id].volume | ebs_id];
def ebs_ids($live): [.objects[] | live_volume($live) | ebs_id] + gone_ebs_ids($live);

# A PersistentVolume cannot be given another EBS volume. Once it is deleted, the reader chooses again.
def discard_volume_choice($volume; $claim): {
    purpose: "DELETE the claim and its PersistentVolume, and retain the EBS volume. First stop what uses the claim",
    command: ([
        ($volume | save_command, patch_command({spec: {persistentVolumeReclaimPolicy: "Retain"}})),
        ($claim | values | delete_command),
        "kubectl delete \($volume | target) --timeout 1m"
    ] | join(" && ") | or_compare_again)
};

def ebs_finding($details; $live; $ec2):
    live_volume($live) as $volume | ($volume | ebs_id) as $id
    | ((if is_claim then $details.volume else . end | ebs_id) // null) as $original
    | ($volume | ebs_fault($id; $original; $ec2)) as $fault
    | {
        line: "uses \($id | shell_word), which \($fault.reason)",
        blocks: ($fault.is_unknown | not),
        command: $fault.command,
        choices: [keep_choice, (select(is_claim and $fault.command == null) | discard_volume_choice($volume; $live[id]))]
    };

# An owner must not start on its old data with a password that was generated since.
def difference_finding($found; $lacks_owner):
    comparable as $wanted | ($found | comparable_to($wanted)) as $actual
    | ($found.immutable or (kind == "secret" and .type != $found.type)) as $is_immutable
    | select($wanted != $actual)
    | {
        line: ("differs in " + ([$wanted | differing_paths($actual) | shell_word] | join(", "))),
        blocks: $lacks_owner,
        choices: [
            keep_choice,
            # Most of their fields cannot be changed, and deleting them would lose data or work.
            if kind | IN("pod", "job.batch", "persistentvolume", "persistentvolumeclaim") then empty
            elif $is_immutable then {purpose: "DELETE the live object, which cannot be changed", command: ($found | delete_command | or_compare_again)}
            else $found | overwrite_choice($wanted | merge_patch($actual)) end
        ]
    };

def has_status: .status | IN(null, {}) | not;

# CloudNativePG finds its claims by their owner (v1.30.0, getManagedPVCs). A Cluster without a status adopts only claims that have none
# (reconcileRestoredCluster), so a claim is linked after the status is back.
def owner_finding($details; $live):
    select(.metadata.ownerReferences == null)
    | ($details.owners | live_owners($live)) as $owners
    | [$details.owners[]? | owner_id | select(IN($details.unread_owners[]?))] as $unread
    | if $unread != [] then {
        line: "may not be linked to its owner, which could not be read",
        command: "kubectl get -n \(.metadata.namespace | shell_word) -- \($unread | map(shell_word) | join(" "))",
        choices: [keep_choice]
    }
    elif $owners == [] then empty
    elif is_claim and any($owners[]; owner_id | IN($details.awaiting_status[]?)) then {line: "is not linked to its owner, which needs its status first"}
    else {line: "is not linked to its owner", command: (patch_command({metadata: {ownerReferences: $owners}}) | or_compare_again)} end;

# A new object counts its generations from 1, so the old number would claim that the operator has seen later changes.
def unobserved: if type == "object" and has("observedGeneration") then .observedGeneration = 0 else . end;

# Most operators write a new status, so one that only differs is no failure.
def status_finding($details):
    ($details.status | unobserved) as $wanted | (.status | unobserved) as $actual
    | select(($details | has_status) and $wanted != $actual)
    | {status: {object: ., definition: $details.definition, patch: guarded({status: ($wanted | merge_patch($actual))})}}
    + if has_status then {line: "has a different status", is_note: true} else {line: "lacks its status"} end;

# Takes the statuses of one kind. Their patches are in a file, because a terminal limits the length of a line. A conflict stops only its object.
def status_choice($purpose):
    .[0] as {$object, $definition}
    | "status-\($object.metadata.resourceVersion).txt" as $file
    | "\($object | kind | shell_word) \"$name\"\($object | namespace_option)" as $target
    | (if $definition.has_status_subresource then " --subresource status" else "" end) as $options
    | {
        $purpose, $file, lines: map("\(.object.metadata.name) \(.patch)"),
        command: ("(code=0; while read -r name patch; do kubectl get \($target) -o json >>\"$COPY/replaced.json\""
            + " && printf %s \"$patch\" | kubectl patch \($target)\($options) --type merge --patch-file /dev/stdin || code=1;"
            + " done <\"$COPY/\($file)\" && exit $code)" | or_compare_again)
    };

# Takes the findings. A status that the operator has written is overwritten only by a choice of its own.
def status_choices:
    map(.status | values) | group_by(.object | kind)[]
    | map(select(.object | has_status | not)) as $missing | map(select(.object | has_status)) as $different
    | {id: (.[0].object | kind)} + (
        (select($missing != []) | {
            purpose: "keep each object without its old status",
            command: selection_command("del(.details[] | select(.definition.name == \(.[0].definition.name | tojson)).status)")
        }),
        ($missing | select(. != []) | status_choice("for each object that lacks it, restore its status, if the operator cannot rebuild it")),
        ($different | select(. != []) | status_choice("OVERWRITE each status that is different"))
    );

def finding($details; $live; $ec2):
    $live[id] as $found
    | (is_claim and .spec.volumeName != null) as $had_volume
    | if $found.metadata.deletionTimestamp then
        {line: "is being deleted", blocks: holds_back_workloads, command: "kubectl wait --for delete --timeout 10m \(target)"}
    elif $had_volume and $found and .spec.volumeName != $found.spec.volumeName then recreated_claim_finding($found; $live)
    elif is_volume_gone($live) then gone_volume_finding($details.volume; $found; $ec2)
    elif $found == null then {line: "is missing", blocks: holds_back_workloads}
    elif $had_volume and $found.status.phase != "Bound" then unbound_finding($found; $live[volume_id])
    elif $found | awaits_owners then {line: "is unfinished"}
    else
        # One at a time, because a patch makes the next one out of date.
        first(
            (select(id == "serviceaccount/default") | account_finding($found)),
            # A claim that has its old volume is the same claim, whatever else differs. A Secret that differs may be somebody else's.
            (select(is_claim) | $found | owner_finding($details; $live)),
            difference_finding($found; kind == "secret" and any($details.owners[]?; $live[owner_id] == null)),
            ($found | owner_finding($details; $live))
        ),
        ($found | status_finding($details))
    end;

def findings($live):
    .details as $details | (.ec2 // {volumes: [], snapshots: []}) as $ec2
    | {unread_owners, awaiting_status: [.objects[] | id | select(($details[.] | has_status) and ($live[.] | has_status | not))]} as $owners
    | [.objects[] | {id: id} + (finding($details[id] + $owners; $live; $ec2), ebs_finding($details[id]; $live; $ec2))];
def choices: (.[] | {id} + .choices[]?), status_choices;
def mismatches: map(select(.is_note | not).id) | unique;

def blocker_lines($live):
    select(any(.objects[]; (is_prerequisite | not) and $live[id] == null))
    | [findings($live)[] | select(.blocks).id] | unique | select(length > 0)
    | "No workload is created until these are right:", "  " + (.[] | shell_word);

def refusal_choices:
    (select(has_node_ports) | {purpose: "accept new node ports", command: edit_command(".spec | .ports[].nodePort, .healthCheckNodePort")}),
    {purpose: "leave it out, because it could not be created", command: edit_command(".")};

# Choices are comments, because they exclude each other, and pasting the whole output must overwrite nothing.
# $refused has the ids of the objects that the API server did not create.
def comparison_lines($live; $refused):
    findings($live) as $findings | (.objects | length) as $count | ($findings | mismatches | length) as $mismatches
    | [($findings | choices), (.objects[] | select(id | IN($refused[])) | {id: id} + refusal_choices)] as $choices
    | ($findings[] | (.id | shell_word) + " " + .line),
        if $count == 0 then "Nothing is left to restore, because you have kept or left out every selected object."
        else "\($count - $mismatches) of \($count) objects match the copy\(if any($findings[]; .is_note) then ", apart from status" else "" end)." end,
        ([$findings[].command | values] | select(length > 0) | "", "# Run these commands:", .[]),
        (select($choices != []) | "", "# To make a choice, paste its command without the leading #."),
        ($choices[] | "", "# Choice for \(.id | shell_word): \(.purpose).", "#   " + .command),
        (select($mismatches > 0) | "", "# To continue, run: restore_objects --yes");
