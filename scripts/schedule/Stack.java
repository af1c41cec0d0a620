package scripts.schedule;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

import aws.Permissions;
import tools.jackson.databind.ObjectMapper;

/**
 * The CloudFormation template: EventBridge Scheduler starts AWS Lambda, and every failure and every silence ends in an alarm. A
 * function has one role, whose policy is the one that {@code --iam-policy} prints for its command lines.
 */
public final class Stack {
    /** Lambda ends a function after 15 minutes. A command ends a minute earlier, so that its report is still written. */
    private static final int LONGEST_S = 900;
    public static final List<String> IN_TIME = List.of("--timeout", "14m");
    /** IAM takes role names of 64 characters, and the longest name is followed by -start- and a region. */
    private static final String NAME = "^([a-zA-Z][a-zA-Z0-9-]{0,39})?$";
    /** Scheduler puts the time for which it starts a run here. A run that is started twice then works on one set. */
    private static final List<String> ONE_SET = List.of("--set", "<aws.scheduler.scheduled-time>");
    private static final Map<String, Object> FAILURES = arn("Failures");

    /** The cluster is a parameter, so that one template serves every cluster of every account. */
    private static final String CLUSTER = Permissions.CLUSTER_PARAMETER;
    private static final String BOUNDARY = "PermissionsBoundary";
    private static final Map<String, Object> BOUNDARY_PARAMETER = map("Type", "String", "Default", "",
            "AllowedPattern", "^(arn:[a-z-]+:iam::(aws|[0-9]{12}):policy/.+)?$",
            "Description", "Optional ARN of the IAM policy that every role gets as its permissions boundary");

    private Stack() {
    }

    /**
     * @param named      the cluster that is backed up where nobody names another one
     * @param stateStore the URL of the kops state store; empty if unknown
     * @param name       the default of the parameter Name; empty for the stack's name
     */
    public static Map<String, Object> template(String named, String stateStore, Schedule schedule, String name) {
        Target target = new Target(CLUSTER, "${AWS::Region}", stateStore);
        Map<String, Object> resources = new LinkedHashMap<>();
        resources.put("Failures", resource("SQS::Queue", "MessageRetentionPeriod", 1_209_600, "SqsManagedSseEnabled", true));
        resources.put("Alarms", AlarmTopic.resource());
        List<Job> all = schedule.jobs(named).stream().map(job -> repeated(job.forCluster(CLUSTER))).toList();
        all.forEach(job -> addRole(resources, job, target));
        all.forEach(job -> addFunction(resources, job, target));
        resources.put("PrecautionsAlarm", new Alarms(target).ofPrecautions(schedule.check(CLUSTER)));
        resources.put("StartRole", role(service("scheduler"), map("start", policy(List.of(
                allow("lambda:InvokeFunction", all.stream().map(job -> arn(job.role() + "Function")).toList()),
                allow("sqs:SendMessage", FAILURES))))));
        // Nobody deletes snapshots of many accounts at once.
        List<String> safe = schedule.hasOnlyChecks() ? List.of("VerifyFunction") : List.of("SnapshotFunction", "VerifyFunction");
        Map<String, Object> ofFleet = role(map("AWS", "arn:${AWS::Partition}:iam::${Fleet}:root"), map("start", policy(List.of(
                allow("lambda:InvokeFunction", safe.stream().map(Stack::arn).toList())))),
                "RoleName", name("start", "${AWS::Region}"));
        ofFleet.put("Condition", "HasFleet");
        resources.put("FleetRole", ofFleet);
        all.forEach(job -> resources.put(words(job.name()) + "Schedule", schedule(job)));
        return map("AWSTemplateFormatVersion", "2010-09-09",
                "Description", schedule.hasOnlyChecks() ? "Scheduled checks of a kops cluster's etcd volumes and backups, with alarms"
                        : "Scheduled snapshots of a kops cluster's etcd volumes, with checks, pruning and alarms",
                "Metadata", schedule.origin(List.of("--template"), new Target(named, "", stateStore), name),
                "Parameters", map(
                        // It stands in the conditions of roles, where a blank would match nothing.
                        "Cluster", map("Type", "String", "Description", "Name of the kops cluster", "Default", named,
                                "AllowedPattern", "^$|^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"),
                        "Bucket", map("Type", "String", "Description", "S3 bucket that contains the zip file"),
                        "BucketPerRegion", map("Type", "String", "Default", "no", "AllowedValues", List.of("no", "yes"),
                                "Description", "Set to yes if each region has its own bucket, named BUCKET-REGION"),
                        "Zip", map("Type", "String", "Description", "S3 key of the zip file"),
                        "Email", AlarmTopic.EMAIL_PARAMETER,
                        "Topic", AlarmTopic.TOPIC_PARAMETER,
                        "Name", map("Type", "String", "Default", name, "AllowedPattern", NAME, "Description",
                                "Prefix for the function names (default: the stack name). Required in a CloudFormation StackSet, because"
                                        + " its stack names are too long"),
                        BOUNDARY, BOUNDARY_PARAMETER,
                        "Fleet", map("Type", "String", "Default", "", "AllowedPattern", "^([0-9]{12})?$", "Description",
                                "Optional id of another account that may also invoke the functions")),
                "Rules", map("EmailOrTopic", AlarmTopic.rule()),
                "Conditions", map("HasFleet", isGiven("Fleet"), "HasName", isGiven("Name"), "HasBoundary", isGiven(BOUNDARY),
                        "HasRegionalBucket", map("Fn::Equals", List.of(ref("BucketPerRegion"), "yes")),
                        AlarmTopic.IS_OWN, isEmpty("Topic")),
                "Resources", substituted(resources),
                "Outputs", outputs(safe));
    }

    /** Names only the functions that are safe to invoke at any time. */
    private static Map<String, Object> outputs(List<String> functions) {
        Map<String, Object> outputs = map("TopicArn", map("Value", AlarmTopic.ARN), "FailureQueueArn", map("Value", FAILURES));
        for (String function : functions) {
            outputs.put(function + "Arn", map("Value", arn(function)));
        }
        return outputs;
    }

    /** A function cannot wait until EC2 accepts the day's copy, so it tries again every hour. */
    private static Job repeated(Job job) {
        Recurrence hourly = Recurrence.hourly(job.when().offset().toMinutesPart());
        return isCopy(job.words()) ? job.at(hourly) : job;
    }

    private static boolean isCopy(List<String> words) {
        return words.get(0).equals("copy-snapshots");
    }

    static Map<String, Object> isEmpty(String parameter) {
        return map("Fn::Equals", List.of(ref(parameter), ""));
    }

    private static Map<String, Object> isGiven(String parameter) {
        return map("Fn::Not", List.of(isEmpty(parameter)));
    }

    /** A name that a machine of many accounts can know. */
    static Map<String, Object> name(String... words) {
        List<Object> parts = new ArrayList<>(List.of(map("Fn::If", List.of("HasName", ref("Name"), ref("AWS::StackName")))));
        parts.addAll(List.of(words));
        return map("Fn::Join", List.of("-", parts));
    }

    private static void addRole(Map<String, Object> resources, Job job, Target target) {
        String role = job.role();
        resources.put(role + "Log", resource("Logs::LogGroup", "RetentionInDays", 90));
        resources.put(role + "Role", role(service("lambda"), map(
                "commands", target.policy(List.of(job)),
                "reports", policy(List.of(allow(List.of("logs:CreateLogStream", "logs:PutLogEvents"), arn(role + "Log")),
                        allow("sqs:SendMessage", FAILURES))))));
    }

    /** Each job has its own function, because Lambda counts errors and runs by function, and an alarm must name the job. */
    private static void addFunction(Map<String, Object> resources, Job job, Target target) {
        String role = job.role();
        Map<String, Object> variables = map("KOPS_CLUSTER_NAME", CLUSTER);
        variables.putAll(target.of(job).environment());
        variables.remove("AWS_REGION"); // Lambda sets it, and reserves the name (Lambda Developer Guide, environment variables).
        resources.put(role + "Function", resource("Lambda::Function",
                "FunctionName", name(role.toLowerCase(Locale.ROOT)),
                "Handler", "Scheduled::handle", "Runtime", "java25",
                "Architectures", List.of("arm64"), "MemorySize", 1024, "Timeout", LONGEST_S, "Role", arn(role + "Role"),
                "Code", map("S3Bucket", map("Fn::If", List.of("HasRegionalBucket", "${Bucket}-${AWS::Region}", ref("Bucket"))),
                        "S3Key", ref("Zip")),
                "Environment", map("Variables", variables),
                "LoggingConfig", map("LogGroup", ref(role + "Log"))));
        // A repeated snapshot adds what its set lacks. A repeated judgement would only say the same again.
        resources.put(role + "Retries", resource("Lambda::EventInvokeConfig", "FunctionName", ref(role + "Function"),
                "Qualifier", "$LATEST", "MaximumRetryAttempts", role.equals("Snapshot") ? 2 : 0,
                "DestinationConfig", map("OnFailure", map("Destination", FAILURES))));
        resources.put(role + "Alarm", new Alarms(target).ofJob(job));
    }

    private static Map<String, Object> schedule(Job job) {
        List<String> words = new ArrayList<>(job.words());
        if (words.get(0).equals("snapshot-all")) {
            words.addAll(ONE_SET);
            words.addAll(IN_TIME);
        }
        // Stacks that share a template, as in a StackSet, have the same cron expression.
        Map<String, Object> window = job.command().equals("prune-snapshots")
                ? map("Mode", "FLEXIBLE", "MaximumWindowInMinutes", 30) : map("Mode", "OFF");
        return resource("Scheduler::Schedule",
                "ScheduleExpression", "cron(" + job.when().cron() + " * * ? *)",
                "FlexibleTimeWindow", window,
                "Target", map("Arn", arn(job.role() + "Function"), "RoleArn", arn("StartRole"), "Input", event(words),
                        "RetryPolicy", map("MaximumRetryAttempts", 3, "MaximumEventAgeInSeconds", 3_000),
                        "DeadLetterConfig", map("Arn", FAILURES)));
    }

    private static String event(List<String> words) {
        Map<String, Object> event = map("command", words.get(0), "args", words.subList(1, words.size()));
        if (isCopy(words)) {
            event.put(LambdaHandler.ONCE_A_DAY, true);
        }
        return new ObjectMapper().valueToTree(event).toString();
    }

    private static String words(String name) {
        return List.of(name.split("-")).stream().map(w -> w.substring(0, 1).toUpperCase() + w.substring(1))
                .collect(Collectors.joining());
    }

    static Map<String, Object> service(String name) {
        return map("Service", name + ".amazonaws.com");
    }

    /**
     * @param who  may take the role on
     * @param more properties
     */
    static Map<String, Object> role(Map<String, Object> who, Map<String, Object> policies, Object... more) {
        Map<String, Object> properties = map(more);
        properties.put(BOUNDARY, map("Fn::If", List.of("HasBoundary", ref(BOUNDARY), ref("AWS::NoValue"))));
        properties.put("AssumeRolePolicyDocument", policy(List.of(
                map("Effect", "Allow", "Principal", who, "Action", "sts:AssumeRole"))));
        properties.put("Policies", policies.entrySet().stream()
                .map(p -> map("PolicyName", p.getKey(), "PolicyDocument", p.getValue())).toList());
        return map("Type", "AWS::IAM::Role", "Properties", properties);
    }

    static Map<String, Object> policy(List<Map<String, Object>> statements) {
        return map("Version", "2012-10-17", "Statement", statements);
    }

    static Map<String, Object> allow(Object actions, Object resources) {
        return map("Effect", "Allow", "Action", actions, "Resource", resources);
    }

    /** CloudFormation only replaces names such as region and cluster in a text where it is told so. */
    static Object substituted(Object value) {
        if (value instanceof Map<?, ?> object) {
            Map<String, Object> all = new LinkedHashMap<>();
            object.forEach((key, each) -> all.put((String) key, substituted(each)));
            return all;
        }
        if (value instanceof List<?> list) {
            return list.stream().map(Stack::substituted).toList();
        }
        return value.toString().contains("${") ? map("Fn::Sub", value) : value;
    }

    static Map<String, Object> resource(String type, Object... properties) {
        return resource(type, map(properties));
    }

    static Map<String, Object> resource(String type, Map<String, Object> properties) {
        return map("Type", "AWS::" + type, "Properties", properties);
    }

    static Map<String, Object> ref(String name) {
        return map("Ref", name);
    }

    static Map<String, Object> arn(String name) {
        return map("Fn::GetAtt", List.of(name, "Arn"));
    }

    static Map<String, Object> map(Object... pairs) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int n = 0; n < pairs.length; n += 2) {
            map.put((String) pairs[n], pairs[n + 1]);
        }
        return map;
    }

    /**
     * The CloudFormation template of the one account that starts the functions of many. AWS Step Functions does so with a distributed
     * map, ten accounts at a time. The stacks of these accounts name this one, and keep their own schedules, roles and alarms.
     */
    public static final class Fleet {
        private static final String MACHINE = "${AWS::StackName}-accounts";
        private static final String ITSELF = "arn:${AWS::Partition}:states:${AWS::Region}:${AWS::AccountId}:";

        private Fleet() {
        }

        public static Map<String, Object> template(String name) {
            return map("AWSTemplateFormatVersion", "2010-09-09",
                    "Description", "Invokes the etcd-ops functions in multiple accounts in parallel",
                    "Parameters", map("Stack", map("Type", "String", "Default", name,
                            "AllowedPattern", "^[a-zA-Z][a-zA-Z0-9-]*$", // It is part of an ARN in the role's policy.
                            "Description", "Name parameter of the stacks in the target accounts, or their stack name if it is not set"),
                            BOUNDARY, BOUNDARY_PARAMETER),
                    "Conditions", map("HasBoundary", isGiven(BOUNDARY)),
                    "Resources", substituted(map(
                            "Role", role(service("states"), map("start", policy(List.of(
                                    allow("sts:AssumeRole", "arn:${AWS::Partition}:iam::*:role/${Stack}-start-${AWS::Region}"),
                                    allow("states:StartExecution", ITSELF + "stateMachine:" + MACHINE),
                                    allow(List.of("states:DescribeExecution", "states:StopExecution"),
                                            ITSELF + "execution:" + MACHINE + "*"))))),
                            "Accounts", resource("StepFunctions::StateMachine", "StateMachineName", MACHINE,
                                    "RoleArn", arn("Role"), "Definition", map("StartAt", "Accounts",
                                            "States", map("Accounts", accounts()))))));
        }

        /** The input names {@code accounts}, a {@code function} such as snapshot, and its {@code event}. */
        private static Map<String, Object> accounts() {
            return map("Type", "Map", "ItemsPath", "$.accounts", "MaxConcurrency", 10,
                    "ItemSelector", map("account.$", "$$.Map.Item.Value", "function.$", "$.function", "event.$", "$.event"),
                    "ItemProcessor", map("ProcessorConfig", map("Mode", "DISTRIBUTED", "ExecutionType", "STANDARD"),
                            "StartAt", "Start", "States", map("Start", start(),
                                    "Done", told("$.reply.outcome"), "Failed", told("$.reply.Cause"))),
                    "End", true);
        }

        /** An account that fails keeps no other from its turn. */
        private static Map<String, Object> start() {
            return map("Type", "Task", "Resource", "arn:${AWS::Partition}:states:::lambda:invoke",
                    "Credentials", map("RoleArn.$",
                            "States.Format('arn:${AWS::Partition}:iam::{}:role/${Stack}-start-${AWS::Region}', $.account)"),
                    "Parameters", map("FunctionName.$", "States.Format('arn:${AWS::Partition}:lambda:${AWS::Region}:{}:"
                            + "function:${Stack}-{}', $.account, $.function)", "Payload.$", "$.event"),
                    "ResultSelector", map("outcome.$", "$.Payload.outcome"), "ResultPath", "$.reply",
                    "Catch", List.of(map("ErrorEquals", List.of("States.ALL"), "ResultPath", "$.reply", "Next", "Failed")),
                    "Next", "Done");
        }

        private static Map<String, Object> told(String path) {
            return map("Type", "Pass", "Parameters", map("account.$", "$.account", "outcome.$", path), "End", true);
        }
    }
}
