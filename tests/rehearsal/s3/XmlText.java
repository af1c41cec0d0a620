package s3;

import java.io.ByteArrayInputStream;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** XML as S3 writes it: a list is the same element again and again, without an element around it. */
final class XmlText {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final String NAMESPACE = " xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"";

    private final StringBuilder text = new StringBuilder();

    static String document(String root, XmlText content) {
        return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<" + root + (root.equals("Error") ? "" : NAMESPACE) + ">" + content
                + "</" + root + ">";
    }

    /** Text alone, as content of the root. */
    static XmlText plain(String content) {
        XmlText all = new XmlText();
        all.text.append(content);
        return all;
    }

    XmlText element(String name, Object value) {
        String plain = value instanceof Instant at ? TIME.format(at) : value.toString();
        text.append('<').append(name).append('>').append(plain.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
                .replace("\"", "&quot;").replace("\r", "&#xD;")).append("</").append(name).append('>');
        return this;
    }

    XmlText inside(String name, XmlText content) {
        text.append('<').append(name).append('>').append(content).append("</").append(name).append('>');
        return this;
    }

    @Override
    public String toString() {
        return text.toString();
    }

    /** The elements of this name in the body of a request. */
    static List<Element> read(byte[] body, String name) {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            return elements(factory.newDocumentBuilder().parse(new ByteArrayInputStream(body)).getElementsByTagName(name));
        } catch (Exception notXml) {
            throw new S3Error(400, "MalformedXML", "The XML you provided was not well-formed or did not validate against our "
                    + "published schema");
        }
    }

    static Optional<String> text(Element of, String name) {
        return elements(of.getElementsByTagName(name)).stream().findFirst().map(Element::getTextContent);
    }

    static List<Element> elements(NodeList nodes) {
        return new ArrayList<>(IntStream.range(0, nodes.getLength()).mapToObj(n -> (Element) nodes.item(n)).toList());
    }
}
