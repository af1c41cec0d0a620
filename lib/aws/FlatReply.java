package aws;

import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * One page of an EC2 list whose items have only plain fields and tags. {@link ReplyCheck} fills it
 * while it reads the reply anyway. The SDK would parse the reply again, which takes eight times as
 * long, and leaves 140 MB of objects for 1,000 snapshots.
 */
public final class FlatReply {
    static final ExecutionAttribute<FlatReply> WANTED = new ExecutionAttribute<>("FlatReply");

    /**
     * @param fields by the names of their XML elements
     */
    public record Item(Map<String, String> fields, Map<String, String> tags) {}

    private final String listName;
    private final List<Item> items = new ArrayList<>();
    private String nextToken;

    public FlatReply(String listName) {
        this.listName = listName;
    }

    /** The SDK's own result of the request is then empty. */
    public void receive(AwsRequestOverrideConfiguration.Builder request) {
        request.putExecutionAttribute(WANTED, this);
    }

    public Pages.Page<Item> page() {
        return new Pages.Page<>(items, nextToken);
    }

    /** An attempt that failed may have left a part of its reply. */
    void clear() {
        items.clear();
        nextToken = null;
    }

    /** Reads a child of the root element to its end. */
    void read(XMLStreamReader xml) throws XMLStreamException {
        if (xml.getLocalName().equals(listName)) {
            while (toNextChild(xml)) {
                items.add(item(xml));
            }
        } else if (xml.getLocalName().equals("nextToken")) {
            nextToken = text(xml);
        } else {
            text(xml);
        }
    }

    private static Item item(XMLStreamReader xml) throws XMLStreamException {
        Item item = new Item(new HashMap<>(), new HashMap<>());
        while (toNextChild(xml)) {
            if (xml.getLocalName().equals("tagSet")) {
                while (toNextChild(xml)) {
                    addTag(xml, item.tags);
                }
            } else {
                item.fields.put(xml.getLocalName(), text(xml));
            }
        }
        return item;
    }

    private static void addTag(XMLStreamReader xml, Map<String, String> tags)
            throws XMLStreamException {
        String key = null;
        String value = "";
        while (toNextChild(xml)) {
            switch (xml.getLocalName()) {
                case "key" -> key = text(xml);
                case "value" -> value = text(xml);
                default -> text(xml);
            }
        }
        if (key == null) {
            throw new XMLStreamException("a tag has no key");
        }
        // The snapshots of a fleet repeat the same texts a million times.
        tags.put(key.intern(), value.intern());
    }

    /** False at the end of the parent. */
    private static boolean toNextChild(XMLStreamReader xml) throws XMLStreamException {
        do {
            xml.next();
        } while (!xml.isStartElement() && !xml.isEndElement());
        return xml.isStartElement();
    }

    /** Reads an element to its end, and skips its children. */
    private static String text(XMLStreamReader xml) throws XMLStreamException {
        String text = "";
        for (int depth = 1; depth > 0; ) {
            int event = xml.next();
            if (event == XMLStreamConstants.START_ELEMENT) {
                depth++;
            } else if (event == XMLStreamConstants.END_ELEMENT) {
                depth--;
            } else if (depth == 1 && (xml.isCharacters() || event == XMLStreamConstants.CDATA)) {
                text = text.isEmpty() ? xml.getText() : text + xml.getText();
            }
        }
        return text;
    }
}
