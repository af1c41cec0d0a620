# Reads a deployed schedule of any release, for upgrade-a-schedule.md.
#
# Input (-Rs): a CloudFormation template, a list of CronJobs, or units as `grep '' FILE...` prints them.
# $NAME selects the units or CronJobs. $KOPS_CLUSTER_NAME is the parameter Cluster of a stack.
# A job is {name, words, options, settings, runs, recorded, version}. Its words begin with the command.

def fail($text; $status): "Error: \($text)\n" | halt_error($status);

def job_names: "snapshot", "verify-snapshots", "verify-volumes", "prune", "copy", "verify-copies", "prune-copies", "prove";

# ---- Reading the jobs

def runs_a_day($minutes; $hours):
    if "\($minutes) \($hours)" | test("^[0-9,]+ ([0-9,]+|\\*)$")
    then ($minutes | split(",") | length) * (if $hours == "*" then 24 else $hours | split(",") | length end)
    else null end;

def runs_of_cron: split(" ") | runs_a_day(.[0]; .[1]);

def text_of_property: if type == "object" then .["Fn::Sub"] else . end;

def jobs_of_stack:
    . as $template
    | .Resources | to_entries[] | select(.value.Type == "AWS::Scheduler::Schedule")
    | .value.Properties as $schedule
    | $template.Resources[$schedule.Target.Arn["Fn::GetAtt"][0]].Properties.Environment.Variables as $variables
    | {
        name: (.key | rtrimstr("Schedule") | [scan("[A-Z][a-z0-9]*") | ascii_downcase] | join("-")),
        words: ($schedule.Target.Input | text_of_property | fromjson | [.command, .args[]]),
        settings: ($variables | map_values(text_of_property)),
        runs: ($schedule.ScheduleExpression | ltrimstr("cron(") | runs_of_cron),
        recorded: $template.Metadata["etcd-ops/command"],
        version: $template.Metadata["etcd-ops/version"],
        cluster: $template.Parameters.Cluster.Default,
        prefix: $template.Parameters.Name.Default
    };

def jobs_of_cronjobs:
    .items[] | select(.kind == "CronJob")
    | .spec.jobTemplate.spec.template.spec.containers[0] as $container
    | {
        name: .metadata.name,
        words: $container.args,
        settings: ($container.env // [] | map(select(has("value"))) | from_entries),
        runs: (.spec.schedule | runs_of_cron),
        recorded: .metadata.annotations["etcd-ops/command"],
        version: .metadata.annotations["etcd-ops/version"]
    };

def command_pattern:
    "(^|/)(?<name>snapshot-all|verify-snapshots|verify-quorum-volumes|prune-snapshots|copy-snapshots)(@\\S+)?['\"]?$";

def words_of_unit: [scan("(?:'(?:[^'\\\\]|\\\\.)*'|\"[^\"]*\"|\\S)+")];

def unescaped: gsub("\\\\(?<kept>[\\\\'])|%(?<percent>%)"; .kept // .percent);

def unquoted: gsub("['\"]"; "");

# The launcher belongs to the installation. Anything else before the command was added by hand.
def command_of_service:
    sub("^(/bin/sh |/usr/bin/env (-C ('[^']*'|\\S+) )?)?"; "") | words_of_unit as $words
    | ($words | map(test(command_pattern)) | index(true) | values) as $at
    | {
        command: ($words[$at] | capture(command_pattern).name),
        args: $words[$at + 1:],
        wrapper: ($words[:$at] | map(select(test("^(['\"]?/.*)?jbang['\"]?$") | not)) | join(" "))
    };

def by_key: group_by(.key) | map({key: .[0].key, value: (map(.value) | join("; "))}) | from_entries;

# A setting's lines are joined. Comments are the setting "#".
def settings_of_unit:
    map(capture("^(?<key>\\w+)\\s*=\\s*(?<value>.*?)\\s*$"), (select(test("^[#;]")) | {key: "#", value: .}))
    | (map(select(.key == "ExecStart").value)) as $starts
    | (map(select(.key == "Environment").value | words_of_unit[] | unquoted | capture("(?<key>[^=]*)=?(?<value>.*)")) | by_key) as $variables
    | by_key
    | .Environment = $variables
    | if $starts != [] then .ExecStart = ($starts[0] | command_of_service // {}) + {also: ($starts[1:] | join("; "))} else . end;

def unit_files:
    [splits("\n") | capture("^(?<file>[^:]+\\.(service|timer)):\\s*(?<line>.*)")] | group_by(.file)
    | map({key: .[0].file, value: (map(.line) | join("\n") | gsub("\\\\\n"; " ") | split("\n")
        | (map(select(startswith("# scheduled ")))[:1]) as $header
        | (. - $header | settings_of_unit) + {"etcd-ops/command": $header[0]})})
    | from_entries;

# The variables that units take from the shell that generates them.
def of_installation: "HOME", "JAVA_HOME", "JBANG_DIR", "PATH";

def jobs_of_units:
    unit_files | . as $files | keys[] | select(endswith(".service")) | rtrimstr(".service") as $name
    | $files[.] | {
        name: $name,
        words: (.ExecStart | if .command then [.command, .args[]] else null end),
        settings: (.Environment | del(.[of_installation])),
        runs: (($files[$name + ".timer"].OnCalendar | values | capture("^\\*-\\*-\\* (?<h>[^:]+):(?<m>[^:]+):00") | runs_a_day(.m; .h)) // null),
        recorded: (.["etcd-ops/command"] | if . then unescaped else . end)
    };

# The name of one schedule can begin with that of another.
def with_prefix($prefix):
    map((job_names as $name | select(.name == "\($prefix)-\($name)") | .name = $name) | .prefix = $prefix) as $own
    | [.[].name | select(endswith("-verify-snapshots")) | rtrimstr("-verify-snapshots")] as $found
    | if $own == [] and $found != [] then fail("no schedule has NAME=\($prefix). Found: \($found | join(", "))"; 2) else $own end;

# Without the array, the try of jq 1.6 also catches what happens after it.
def json: [try fromjson catch null][0];

def options_of_args: map(if startswith("--") then "\n" + sub("="; " ") else " " + . end) | add // "" | ltrimstr("\n") | split("\n");

# The job that tells how the schedule was generated. With --checks-only, no job takes snapshots.
def origin: .snapshot // .["verify-snapshots"];

def jobs($what):
    json as $json
    | if $json.Resources then [$json | jobs_of_stack]
      elif $json.items then [$json | jobs_of_cronjobs] | with_prefix($ENV.NAME)
      else [jobs_of_units] | with_prefix($ENV.NAME) end
    | (first(.[] | select(.words == null)) | fail("cannot read the command of the \($what) job \(.name)"; 2)) // .
    | map(.options = (.words[1:] | options_of_args))
    | INDEX(.name)
    | if origin then . else fail("the \($what) schedule is missing or incomplete"; 2) end;

# ---- The options that generate a schedule again

def option($name): .options[]? | select(startswith($name + " "));

def interval:
    .snapshot.runs // fail("cannot read the times of the job snapshot"; 2) | "--interval \(1440 / .)m";

def derived_options:
    [
        (.snapshot | if .cluster then "--cluster \(.cluster)" else option("--cluster") end),
        (.snapshot.settings.AWS_REGION | values | "--region \(.)"),
        (.snapshot.settings.KOPS_STATE_STORE | values | "--state-store \(.)"),
        (.snapshot.prefix | values | select(. != "") | "--name \(.)"),
        interval,
        (.prune.options[]? | select(startswith("--keep-"))),
        (.["verify-snapshots"] | option("--max-backup-age")),
        (.copy | option("--to-region"), option("--kms-key")),
        (.prove | values | "--start")
    ] | join(" ");

# Before 0.8.0, operators added --metrics to the unit by hand.
def options:
    jobs("deployed")
    | ((origin.recorded | values | .[index("--cluster "):]) // derived_options) as $options
    | [$options, (.["verify-snapshots"] | option("--metrics") | unescaped | select($options | contains(" --metrics ") | not))] | join(" ");

# ---- What an upgrade changes

# As prune-snapshots reads it: m means months.
def seconds:
    capture("^(?<count>[0-9]+)(?<unit>s|m|min|h|d)$") | (.count | tonumber) as $count
    | $count * {s: 1, min: 60, h: 3600, d: 86400, m: (31 * 86400)}[.unit];

# Everything about a job that an upgrade must keep, as "KEY VALUE" or "KEY".
def facts:
    if . == null then []
    else [.words[0], (.options[] | unquoted), (.settings | to_entries[] | "\(.key) \(.value)"), "runs-a-day \(.runs // "unknown")"] end;

# For the facts of which more is safe.
def amount:
    split(" ") as [$key, $value]
    | if $key == "--keep-within" then $value | seconds
      elif $key | test("^(--keep-(last|hourly|daily|weekly|monthly)|runs-a-day)$") then $value | tonumber?
      else empty end;

def is_covered_by($others):
    split(" ")[0] as $key | [amount] as [$amount]
    | $amount != null and any($others[] | select(startswith($key + " ")) | amount; . >= $amount);

def deletes: . != null and .words[0] == "prune-snapshots" and any(.options[]; . == "--yes");

def begins_to_delete($before; $after): ($after | deletes) and ($before | deletes | not);

# Somebody may have turned the pruning off. It may begin only together with the job that makes its copies.
def change_of($name; $old; $new):
    ($old[$name] | facts) as $before | ($new[$name] | facts) as $after
    | {name: $name, job: $new[$name], removed: ($before - $after), added: ($after - $before)}
    | .begins = begins_to_delete($old[$name]; $new[$name])
    | .loses = (any(.removed[]; is_covered_by($after) | not) or (.begins and ($name == "prune" or $old.copy != null)));

def lines_of_change:
    if .job == null then "\(.name): dropped"
    else "\(.name):", (.removed[] | "  - \(.)"), (.added[] | "  + \(.)") end;

def plan_of_pruning:
    (.words - ["--yes"])
    + if any(.options[]; startswith("--region ")) then [] else [.settings.AWS_REGION | values | "--region", .] end
    + [.settings.KOPS_STATE_STORE | values | "--state-store", .]
    | map(if . == "${Cluster}" then $ENV.KOPS_CLUSTER_NAME else . end)
    | "To see which of the existing snapshot sets the new job deletes, run:\n  ./jbang \(join(" "))";

# ---- Edits by hand

def by_name:
    walk(if type == "array" and . != [] and (map(objects | .name // .PolicyName | strings) | unique | length) == length
         then INDEX(.name // .PolicyName) else . end);

def by_object: INDEX(.[]; "\(.kind)/\(.metadata.name)") | map_values(del(.metadata.namespace));

# A deployment as nested objects.
def tree: json as $json | if $json.Resources then $json elif $json.items then $json.items | by_object else unit_files end | by_name;

def field($key): if type == "object" then .[$key] else null end;

def only_fields_of($others):
    if type != "object" then .
    else with_entries(.key as $key | ($others | map(field($key) | values)) as $inner | select($inner != []) | .value |= only_fields_of($inner))
    end;

# What deploying $new overwrites. kubectl apply keeps the fields that are neither in its file nor in the last applied one.
def replaced_by($new):
    if .Resources then .
    else with_entries(.key as $key | select($new[$key]) | .value |=
        if .kind | not then .
        else only_fields_of([$new[$key], (.metadata.annotations["kubectl.kubernetes.io/last-applied-configuration"] | json | by_name)]) end)
    end;

# Without the order of options, and without what every upgrade replaces.
def comparable:
    def arguments: if .args | type == "array" then .args |= (map(tostring) | options_of_args | map(unquoted | capture("(?<key>\\S+) ?(?<value>.*)")) | by_key) else . end;
    walk(if type != "object" then .
         else with_entries(select(.key | IN("etcd-ops/command", "etcd-ops/version", "etcd-ops/iam-policy", "image", "Runtime", "Sid") | not))
            | if .Input then .Input |= (text_of_property | json // . | if type == "object" then arguments else . end) else arguments end
         end);

# Turns what this release generates into what 0.8.0 generated for the same options, as far as both have it.
def as_of_0_8_0:
    del(.Resources.PrecautionsAlarm)
    | (.Resources[] | select(.Type == "AWS::CloudWatch::Alarm").Properties) |=
        (del(.AlarmName, .OKActions, .WarmUpConfiguration)
        + {EvaluationPeriods: 3, DatapointsToAlarm: 1, TreatMissingData: "missing", InsufficientDataActions: .AlarmActions}
        | .Period -= (if .Period > 86400 then 3600 else 900 end)
        | .AlarmDescription[] |= gsub(" \\(runbooks/\\S+\\)|(?<=only-copies) --state-store \\S+"; ""));

# The same from 0.8.0 to 0.7.1.
def as_of_0_7_1:
    if .Resources then
        del(.Rules, .Outputs, .Parameters.Topic, .Conditions.Own, .Resources.Alarms.Condition)
        | .Parameters.Email = {Type: "String", Description: "Email address for alarm notifications"}
        | walk(if field("Fn::If")[0] == "Own" then {Ref: "Alarms"} else . end)
    else del(.[].spec.jobTemplate.spec.template.spec.containers[]?.resources) end;

# Without the permissions and the output that 0.9.0 has added or removed.
def common_with_0_8_0:
    ["ec2:DescribeVolumeStatus", "ec2:ListVolumesInRecycleBin", "ec2:ListSnapshotsInRecycleBin", "s3:GetLifecycleConfiguration", "s3:GetObjectTagging"] as $actions
    | del(.Outputs.VolumesFunctionArn)
    | walk(if field("Effect") then .Action |= ([.] | flatten) - $actions | .Resource |= ([.] | flatten) - [{"Fn::GetAtt": ["VolumesFunction", "Arn"]}] else . end);

# Since 0.9.0, the check and its alarm do the work of verify-volumes, and of an alarm for each kind of danger.
def successor:
    sub("-verify-volumes"; "-verify-snapshots") | sub("^VerifyVolumes"; "VerifySnapshots") | sub("^Volumes"; "Verify")
    | sub("^(Danger|Reset|SnapshotsFail|StoreUnread|BackupsArchived|MarkerExpires(Soon)?|(Main|Other)(Marker|Restore|(Sets|Backups)Stale|Degraded|AtRisk|Lost))Alarm$"; "VerifyAlarm");

# Adds the successor of each such part under its old name. An edit that the successor lacks, such as another pager, then shows as reverted.
def with_successors($deployed):
    if .Resources then .Resources |= with_successors($deployed.Resources)
    else . as $parts | . + ($deployed | with_entries(.value = $parts[.key | successor])) end;

# Whether a difference is only that between such a part and its successor. Of an alarm, only the actions matter.
def is_replaced:
    any(.path[:2][]; . != successor)
    and (.path | join(".") | test("Description|[nN]ame|Arn|Input|ScheduleExpression|schedule|OnCalendar|ExecStart.(command|args)|containers.verify|Alarm.Properties.(?!\\w*Actions)"));

# Matches "PATH: VALUE" for what releases before 0.7.1 generated differently.
def before_0_7_1:
    [
        ": null$",
        "\\.(AlarmDescription|Statement)\\b",
        "FlexibleTimeWindow.Mode: \"OFF\"$",
        "(ScheduleExpression: \"cron\\(|schedule: \")([2-5]5 \\*|55 0|50 4|50 12|20 5) \\* \\* ",
        "OnCalendar: \"\\*-\\*-\\* (\\*:[2-4]5|0:55|4:50|12:50):00 UTC\"$"
    ] | join("|");

# Each value that differs both from what was generated, and from what will be deployed. Of long lists, only the items that change.
def reverted($unedited; $new):
    if . == $unedited or . == $new then empty
    elif type == "object" and ($new | type) == "object" then
        (. + $new | keys[]) as $key | .[$key] | reverted($unedited | field($key); $new[$key]) | .path |= [$key] + .
    elif all(., $new; type == "array") and any(., $new; length > 2) and sort != ($new | sort) then {path: [], was: (. - $new), becomes: ($new - .)}
    else {path: [], was: ., becomes: $new} end;

def shown: if IN(null, "", []) then "(none)" else tojson | if length > 300 then .[:300] + "..." else . end end;

def line_of_edit: "  \(.path | join(".")): \(.was | shown) -> \(.becomes | shown)";

# Since 0.9.0, prune-copies has the state store, and may read it.
def adds_store: line_of_edit | test("(?i)prune-?copies.*\\(none\\) -> .*s3:");

def edits($unedited_text; $new_text):
    (jobs("deployed") | origin) as $origin | ($origin.version | IN(null, "0.8.0")) as $is_old | tree as $deployed
    | def generated: tree | if $is_old then with_successors($deployed) else . end;
      def compared: comparable | if $is_old then common_with_0_8_0 else . end;
      def as_released: if $is_old and .Resources then as_of_0_8_0 else . end | if $origin.version then . else as_of_0_7_1 end;
    ($new_text | generated) as $new
    | $deployed | replaced_by($new) | compared
    | reverted($unedited_text | generated | as_released | compared; $new | compared)
    | select($is_old and (is_replaced or adds_store) | not)
    | select($origin.recorded or ("\(.path | join(".")): \(.was | tojson)" | test(before_0_7_1) | not));

def is_of_installation: .path[1] == "Environment" and (.path[2] | IN(of_installation));

def section($title): if . == [] then empty else $title, .[] end;

# The part of the check that replaces the job verify-volumes.
def check_of_volumes: .["verify-snapshots"] | .words[0] = "verify-quorum-volumes" | .options = [option("--cluster")];

# Exits 20 if the new schedule reverts an edit, drops a job or a setting, or keeps fewer snapshot sets.
# $unedited_text is what this release generates for the deployed options.
def compare($unedited_text; $new_text):
    jobs("deployed") as $old | ($new_text | jobs("new") | if $old["verify-volumes"] then .["verify-volumes"] = check_of_volumes else . end) as $new
    | [edits($unedited_text; $new_text)] as $differences
    | ($differences | map(select(is_of_installation | not) | line_of_edit)) as $edits
    | [($old + $new | keys_unsorted[]) as $name | change_of($name; $old; $new) | select(.removed + .added != [])]
    | [
        ($old["verify-volumes"] | values | "verify-snapshots now also checks the volumes, and replaces the job verify-volumes."),
        (select($old | origin.recorded | not) | "Warning: this schedule is older than 0.7.1. The upgrade also resets deleted settings, IAM policies and alarm descriptions, without listing them."),
        ($differences | map(select(is_of_installation) | .path |= .[2:] | line_of_edit) | unique | section("The units take these values from your shell:")),
        ($edits | section("The new schedule reverts these edits:")),
        (.[] | lines_of_change),
        (.[] | select(.loses or .begins).job | select(deletes) | plan_of_pruning)
    ] as $lines
    | if $edits == [] and all(.[]; .loses | not) then $lines[], "The new schedule keeps every job, its settings and its retention."
      else $lines + ["Error: the new schedule loses an edit, a job, a setting or snapshot sets. Do not deploy it unless you intend that.\n"]
          | join("\n") | halt_error(20) end;

# The names of the deployed units or CronJobs that the new schedule lacks.
def dropped($new_text): (jobs("deployed") | keys) - ($new_text | jobs("new") | keys) | "\($ENV.NAME)-\(.[])";
