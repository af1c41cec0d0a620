package scripts.schedule;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;

import java.util.Map;
import java.util.StringJoiner;

/**
 * Writes a template with one line for each parameter and resource. Fully indented, it would exceed
 * the 51,200 bytes that CloudFormation accepts in a request (API reference, CreateStack).
 */
public final class TemplateText {
    private TemplateText() {}

    public static String of(Map<String, Object> template) {
        return text(new ObjectMapper().valueToTree(template), 0);
    }

    private static String text(JsonNode value, int depth) {
        if (depth == 2 || !value.isObject()) {
            return value.toString();
        }
        String indent = "  ".repeat(depth);
        StringJoiner lines = new StringJoiner(",\n", "{\n", "\n" + indent + "}");
        value.forEachEntry(
                (key, each) ->
                        lines.add(
                                indent + "  " + new TextNode(key) + ": " + text(each, depth + 1)));
        return lines.toString();
    }
}
