package scripts.schedule;

import static scripts.schedule.Stack.isEmpty;
import static scripts.schedule.Stack.map;
import static scripts.schedule.Stack.ref;

import java.util.List;
import java.util.Map;

/** Where a stack's alarms go: to the team's SNS topic, or to its own with an email subscription. */
final class AlarmTopic {
    /** The name of a condition. */
    static final String IS_OWN = "Own";

    static final Map<String, Object> ARN =
            map("Fn::If", List.of(IS_OWN, ref("Alarms"), ref("Topic")));

    static final Map<String, Object> EMAIL_PARAMETER = parameter("Address for the alarms", ".+@.+");

    /** This accepts neither a FIFO topic, whose name has a dot, nor a subscription. */
    static final Map<String, Object> TOPIC_PARAMETER =
            parameter(
                    "Or: ARN of an SNS topic in this region",
                    "arn:[a-z-]+:sns:[^:]+:[0-9]+:[\\w-]+");

    private AlarmTopic() {}

    private static Map<String, Object> parameter(String description, String pattern) {
        Map<String, Object> parameter = map("Type", "String", "Default", "");
        parameter.putAll(map("AllowedPattern", "^(" + pattern + ")?$", "Description", description));
        return parameter;
    }

    static Map<String, Object> resource() {
        Map<String, Object> email = map("Protocol", "email", "Endpoint", ref("Email"));
        Map<String, Object> topic = Stack.resource("SNS::Topic", "Subscription", List.of(email));
        topic.put("Condition", IS_OWN);
        return topic;
    }

    /**
     * With neither, the alarms would go nowhere. With both, the address would silently get none.
     */
    static Map<String, Object> rule() {
        Map<String, Object> same = map("Fn::Equals", List.of(ref("Email"), ref("Topic")));
        Map<String, Object> oneIsEmpty = map("Fn::Or", List.of(isEmpty("Email"), isEmpty("Topic")));
        Map<String, Object> either =
                map("Fn::And", List.of(oneIsEmpty, map("Fn::Not", List.of(same))));
        String advice = "Set either Email or Topic, and make the other empty";
        return map("Assertions", List.of(map("Assert", either, "AssertDescription", advice)));
    }
}
