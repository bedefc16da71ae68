package tranca;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A small JSON reader and writer, because the JDK has none and this client has no dependencies. Whole numbers are read
 * as Long.
 */
final class Json {
  private static final int DEPTH_MAX = 32;
  private static final Pattern WORD = Pattern.compile("true|false|null|-?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");

  private final String text;
  private int at;

  private Json(String text) {
    this.text = text;
  }

  static String write(Object value) {
    if (value instanceof Map) {
      return ((Map<?, ?>) value).entrySet().stream()
          .map(one -> write(String.valueOf(one.getKey())) + ":" + write(one.getValue()))
          .collect(Collectors.joining(",", "{", "}"));
    }
    if (value instanceof Collection) return ((Collection<?>) value).stream().map(Json::write).collect(Collectors.joining(",", "[", "]"));
    if (value == null || value instanceof Number || value instanceof Boolean) return String.valueOf(value);
    StringBuilder quoted = new StringBuilder("\"");
    for (char one : value.toString().toCharArray()) {
      if (one < ' ' || one == '"' || one == '\\') quoted.append(String.format("\\u%04x", (int) one));
      else quoted.append(one);
    }
    return quoted.append('"').toString();
  }

  /** Parses a JSON object. Throws IllegalArgumentException if the text is anything else. */
  static Map<String, Object> read(String text) {
    Json json = new Json(text);
    json.expect('{');
    Map<String, Object> object = json.object(1);
    if (!text.substring(json.at).isBlank()) throw json.broken();
    return object;
  }

  private Object value(int depth) {
    if (depth > DEPTH_MAX) throw broken();
    if (takes('{')) return object(depth + 1);
    if (takes('[')) return array(depth + 1);
    if (takes('"')) return string();
    Matcher matcher = WORD.matcher(text).region(at, text.length());
    if (!matcher.lookingAt()) throw broken();
    String word = matcher.group();
    at = matcher.end();
    if (word.equals("null")) return null;
    if (Character.isLetter(word.charAt(0))) return Boolean.valueOf(word);
    if (matcher.group(1) == null && matcher.group(2) == null) return Long.valueOf(word);
    return Double.valueOf(word);
  }

  private Map<String, Object> object(int depth) {
    Map<String, Object> object = new LinkedHashMap<>();
    while (!takes('}')) {
      if (!object.isEmpty()) expect(',');
      expect('"');
      String name = string();
      expect(':');
      object.put(name, value(depth));
    }
    return object;
  }

  private List<Object> array(int depth) {
    List<Object> array = new ArrayList<>();
    while (!takes(']')) {
      if (!array.isEmpty()) expect(',');
      array.add(value(depth));
    }
    return array;
  }

  private String string() {
    StringBuilder string = new StringBuilder();
    for (char one = next(); one != '"'; one = next()) string.append(one == '\\' ? escaped() : one);
    return string.toString();
  }

  private char escaped() {
    char letter = next();
    if (letter == 'u') return (char) Integer.parseInt(new String(new char[] {next(), next(), next(), next()}), 16);
    int index = "\"\\/bfnrt".indexOf(letter);
    if (index < 0) throw broken();
    return "\"\\/\b\f\n\r\t".charAt(index);
  }

  private char next() {
    if (at == text.length()) throw broken();
    return text.charAt(at++);
  }

  private boolean takes(char sign) {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) at++;
    if (at == text.length() || text.charAt(at) != sign) return false;
    at++;
    return true;
  }

  private void expect(char sign) {
    if (!takes(sign)) throw broken();
  }

  private IllegalArgumentException broken() {
    return new IllegalArgumentException("its answer is no JSON, at character " + at);
  }
}
