# Reads a deployed schedule of any release, for upgrade-a-schedule.md.
#
# Input (-Rs): a CloudFormation template, a list of CronJobs, or units as `grep '' FILE...` prints them.
# $NAME selects the units or CronJobs. $KOPS_CLUSTER_NAME is the parameter Cluster of a stack.
# A job is {name, words, settings, runs, recorded}. Its words begin with the command.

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
        recorded: .metadata.annotations["etcd-ops/command"]
    };

def command_pattern:
    "(^|/)(?<name>snapshot-all|verify-snapshots|verify-quorum-volumes|prune-snapshots|copy-snapshots)(@\\S+)?['\"]?$";

# The launcher belongs to the installation. Anything else before the command was added by hand.
def command_of_service:
    sub("^ExecStart=(/bin/sh |/usr/bin/env (-C ('[^']*'|\\S+) )?)?"; "")
    | [scan("'(?:[^'\\\\]|\\\\.)*'|\"[^\"]*\"|\\S+")] as $words
    | ($words | map(test(command_pattern)) | index(true) | values) as $at
    | {
        words: [($words[$at] | capture(command_pattern).name), $words[$at + 1:][]],
        wrapper: ($words[:$at] | map(select(test("jbang['\"]?$") | not)) | join(" "))
    };

# The other lines of a unit, without those that an upgrade must replace.
def settings_of_unit:
    map(if startswith("Environment=") then sub("^Environment='?"; "") | rtrimstr("'") else . end
        | capture("^\"?(?<key>\\w+)\\s*=\\s*(?<value>.*)")
        | select(.key | IN("Description", "ExecStart", "OnCalendar", "HOME", "JAVA_HOME", "JBANG_DIR", "PATH") | not))
    | group_by(.key) | map({key: .[0].key, value: (map(.value) | unique | join(" "))}) | from_entries;

def jobs_of_units:
    [splits("\n") | capture("^(?<unit>[^:]+)\\.(service|timer):\\s*(?<line>.*)")]
    | group_by(.unit)[]
    | (map(.line) | join("\n") | gsub("\\\\\n"; " ") | split("\n")) as $lines
    | ($lines | map(select(startswith("ExecStart=")))) as $starts
    | (($starts[0] | values | command_of_service) // {}) as $command
    | {
        name: .[0].unit,
        words: $command.words,
        settings: (($lines | settings_of_unit)
            + ({wrapper: $command.wrapper, also: ($starts[1:] | join(" "))} | with_entries(select(.value | length > 0)))),
        runs: (first($lines[] | capture("^OnCalendar=\\*-\\*-\\* (?<h>[^:]+):(?<m>[^:]+):00") | runs_a_day(.m; .h)) // null),
        recorded: (first($lines[] | select(startswith("# scheduled "))) // null)
    };

# The name of one schedule can begin with that of another.
def with_prefix($prefix):
    map((job_names as $name | select(.name == "\($prefix)-\($name)") | .name = $name) | .prefix = $prefix) as $own
    | [.[].name | select(endswith("-snapshot")) | rtrimstr("-snapshot")] as $found
    | if $own == [] and $found != [] then fail("no schedule has NAME=\($prefix). Found: \($found | join(", "))"; 2) else $own end;

def json: try fromjson catch null;

def jobs($what):
    json as $json
    | if $json.Resources then [$json | jobs_of_stack]
      elif $json.items then [$json | jobs_of_cronjobs] | with_prefix($ENV.NAME)
      else [jobs_of_units] | with_prefix($ENV.NAME) end
    | if any(.[]; .name == "snapshot") then . else fail("the \($what) schedule is missing or incomplete"; 2) end
    | (first(.[] | select(.words == null)) | fail("cannot read the command of the \($what) job \(.name)"; 2)) // .
    | map(.options = (.words[1:] | map(if startswith("--") then "\n" + sub("="; " ") else " " + . end) | add // "" | split("\n")[1:]))
    | INDEX(.name);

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

def options:
    jobs("deployed") | (.snapshot.recorded | values | .[index("--cluster "):]) // derived_options;

# ---- What an upgrade changes

# As prune-snapshots reads it: up to 24m may mean months.
def seconds:
    capture("^(?<count>[0-9]+)(?<unit>s|m|min|h|d)$") | (.count | tonumber) as $count
    | $count * if .unit == "m" and $count <= 24 then 31 * 86400 else {s: 1, m: 60, min: 60, h: 3600, d: 86400}[.unit] end;

# Everything about a job that an upgrade must keep, as "KEY VALUE" or "KEY".
def facts:
    if . == null then []
    else [.words[0], .options[], (.settings | to_entries[] | "\(.key) \(.value)"), "runs-a-day \(.runs // "unknown")"] end;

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

# kubectl apply removes only what the last applied file had.
def last_applied: .metadata.annotations["kubectl.kubernetes.io/last-applied-configuration"] | values | fromjson;

def by_object: INDEX(.[]; "\(.kind)/\(.metadata.name)");

# The resources and properties that were added by hand. Policies differ between releases.
def lost_properties($new):
    if .Resources then [.Resources, $new.Resources]
    elif .items then
        ($new.items | by_object) as $after
        | [([.items[] | last_applied | del(.metadata.namespace)] | by_object | with_entries(select($after[.key]))), $after]
    else empty end
    | . as [$before, $after]
    | def is_kept: . as $path | try ($after | getpath($path) != null) catch false;
      $before | paths | select(any(.[]; IN("PolicyDocument", "args")) | not)
    | select((is_kept | not) and (.[:-1] | is_kept)) | map(tostring) | join(".");

# Exits 20 if the new schedule drops a job or a setting, or keeps fewer snapshot sets.
def compare($new_text):
    jobs("deployed") as $old | ($new_text | jobs("new")) as $new
    | [json | lost_properties($new_text | json) | "\(.): dropped"] as $lost
    | [($old + $new | keys_unsorted[]) as $name | change_of($name; $old; $new) | select(.removed + .added != [])]
    | [(.[] | lines_of_change), $lost[], (.[] | select(.loses or .begins).job | select(deletes) | plan_of_pruning)] as $lines
    | if $lost == [] and all(.[]; .loses | not) then $lines[], "The new schedule keeps every job, its settings and its retention."
      else $lines + ["Error: the new schedule loses a job, a setting or snapshot sets. Do not deploy it unless you intend that.\n"]
          | join("\n") | halt_error(20) end;
