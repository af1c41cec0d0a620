package iam;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads JSON into maps, lists and texts. Numbers and booleans become texts, as IAM takes both forms in a policy. */
final class Json {

    private final String text;
    private int at;

    private Json(String text) {
        this.text = text;
    }

    /** @throws IllegalArgumentException when the text is no JSON */
    static Object of(String text) {
        Json json = new Json(text);
        Object value = json.value();
        if (json.peek() != 0) {
            throw json.wrong("the end of the input");
        }
        return value;
    }

    private Object value() {
        return switch (peek()) {
            case '{' -> object();
            case '[' -> list();
            case '"' -> string();
            default -> literal();
        };
    }

    private Map<String, Object> object() {
        Map<String, Object> object = new LinkedHashMap<>();
        at++;
        while (peek() != '}') {
            String key = string();
            take(':');
            if (object.put(key, value()) != null) {
                throw wrong("a key other than " + key);
            }
            more('}');
        }
        at++;
        return object;
    }

    private List<Object> list() {
        List<Object> list = new ArrayList<>();
        at++;
        while (peek() != ']') {
            list.add(value());
            more(']');
        }
        at++;
        return list;
    }

    private void more(char end) {
        if (peek() != end) {
            take(',');
            if (peek() == end) {
                throw wrong("a value");
            }
        }
    }

    private String string() {
        take('"');
        StringBuilder string = new StringBuilder();
        for (; at < text.length() && text.charAt(at) != '"'; at++) {
            if (text.charAt(at) == '\\') {
                throw wrong("a string without a backslash"); // nothing in a policy needs one
            }
            string.append(text.charAt(at));
        }
        take('"');
        return string.toString();
    }

    private String literal() {
        int from = at;
        while (at < text.length() && (Character.isLetterOrDigit(text.charAt(at)) || "+-.".indexOf(text.charAt(at)) >= 0)) {
            at++;
        }
        String literal = text.substring(from, at);
        if (!literal.matches("true|false|-?[0-9]+(\\.[0-9]+)?")) {
            throw wrong("a value");
        }
        return literal;
    }

    /** The next character that is no white space; 0 at the end. */
    private char peek() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at == text.length() ? 0 : text.charAt(at);
    }

    private void take(char wanted) {
        if (peek() != wanted) {
            throw wrong("'" + wanted + "'");
        }
        at++;
    }

    private IllegalArgumentException wrong(String wanted) {
        return new IllegalArgumentException("the policy is not valid JSON: expected " + wanted + " at character " + at);
    }
}
