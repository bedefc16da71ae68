package tranca;

import java.util.Map;

/** Helpers that check a program's map of fields against a schema of the protocol. */
final class Fields {
  private Fields() {}

  @SuppressWarnings("unchecked")
  static Map<String, Object> of(Object values) {
    if (values instanceof Map) return (Map<String, Object>) values;
    throw new IllegalArgumentException("'" + values + "', expected a map of fields");
  }

  /** Returns `values` as a map. Throws IllegalArgumentException if it has a field that the schema lacks. */
  static Map<String, Object> known(Map<String, Schema> fields, Object values) {
    Map<String, Object> given = of(values);
    for (Object name : given.keySet()) {
      if (fields.containsKey(name)) continue;
      String names = fields.isEmpty() ? "none" : String.join(", ", fields.keySet());
      throw new IllegalArgumentException(name + ": no such field; there are " + names);
    }
    return given;
  }

  static Object write(String name, Schema schema, Object value) {
    if (value == null) return null;
    try {
      return schema.write(value);
    } catch (IllegalArgumentException error) {
      throw new IllegalArgumentException(name + ": " + error.getMessage());
    }
  }
}
