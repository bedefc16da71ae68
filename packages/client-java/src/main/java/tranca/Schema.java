package tranca;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The conversion of a protocol value between its Java form and its form on the wire. */
interface Schema {
  /**
   * Returns the wire form of a value. Throws an IllegalArgumentException that names the field if the value does not
   * fit.
   */
  Object write(Object value);

  Object read(Object value);

  /** The schema of a value that needs no conversion. */
  Schema PLAIN = new Schema() {
    @Override
    public Object write(Object value) {
      return value;
    }

    @Override
    public Object read(Object value) {
      return value;
    }
  };

  /** One word from a fixed list. The wire has its index. */
  final class OneOf implements Schema {
    private final List<String> words;

    OneOf(List<String> words) {
      this.words = words;
    }

    @Override
    public Object write(Object word) {
      int place = words.indexOf(word);
      if (place < 0) throw new IllegalArgumentException("'" + word + "', expected one of " + String.join(", ", words));
      return place;
    }

    @Override
    public Object read(Object place) {
      long at = (Long) place;
      // A newer member may know more words, so an unknown index is passed on as a number.
      return at >= 0 && at < words.size() ? words.get((int) at) : place;
    }
  }

  final class ListOf implements Schema {
    private final Schema item;

    ListOf(Schema item) {
      this.item = item;
    }

    @Override
    public Object write(Object values) {
      if (!(values instanceof Collection)) throw new IllegalArgumentException("'" + values + "', expected a list");
      List<Object> written = new ArrayList<>();
      for (Object value : (Collection<?>) values) written.add(item.write(value));
      return written;
    }

    @Override
    public Object read(Object values) {
      List<Object> read = new ArrayList<>();
      for (Object value : (List<?>) values) read.add(item.read(value));
      return read;
    }
  }

  /** Fields that the wire has as a list, by position. An absent field is nil, or is left out at the end of the list. */
  final class Row implements Schema {
    private final Map<String, Schema> fields;

    Row(Map<String, Schema> fields) {
      this.fields = fields;
    }

    boolean has(String field) {
      return fields.containsKey(field);
    }

    @Override
    public List<Object> write(Object values) {
      Map<String, Object> known = Fields.known(fields, values);
      List<Object> row = new ArrayList<>();
      for (Map.Entry<String, Schema> field : fields.entrySet()) {
        row.add(Fields.write(field.getKey(), field.getValue(), known.get(field.getKey())));
      }
      while (!row.isEmpty() && row.get(row.size() - 1) == null) row.remove(row.size() - 1);
      return row;
    }

    @Override
    public Map<String, Object> read(Object value) {
      Map<String, Object> read = new LinkedHashMap<>();
      int at = 0;
      List<?> row = (List<?>) value;
      for (Map.Entry<String, Schema> field : fields.entrySet()) {
        if (at >= row.size()) break;
        Object item = row.get(at++);
        if (item != null) read.put(field.getKey(), field.getValue().read(item));
      }
      return read;
    }
  }

  /** Fields that the wire has as a map, by name. */
  final class Keyed implements Schema {
    private final Map<String, Schema> fields;

    Keyed(Map<String, Schema> fields) {
      this.fields = fields;
    }

    @Override
    public Object write(Object values) {
      Map<String, Object> written = new LinkedHashMap<>();
      Fields.known(fields, values).forEach((name, value) -> {
        if (value != null) written.put(name, Fields.write(name, fields.get(name), value));
      });
      return written;
    }

    @Override
    public Object read(Object values) {
      Map<String, Object> read = new LinkedHashMap<>();
      ((Map<?, ?>) values).forEach((name, value) -> {
        Schema field = fields.get(name);
        if (field != null && value != null) read.put((String) name, field.read(value));
      });
      return read;
    }
  }

  /**
   * One of several kinds of row. The wire has the kind's code first, and the Java map has its name in the field `op`.
   */
  final class Choice implements Schema {
    private final Map<String, Long> codes;
    private final Map<String, Row> rows;

    Choice(Map<String, Long> codes, Map<String, Row> rows) {
      this.codes = codes;
      this.rows = rows;
    }

    @Override
    public Object write(Object value) {
      Map<String, Object> fields = new LinkedHashMap<>(Fields.of(value));
      Object name = fields.remove("op");
      Row row = name == null ? null : rows.get(name);
      if (row == null) {
        String names = String.join(", ", rows.keySet());
        throw new IllegalArgumentException("op: '" + name + "', expected one of " + names);
      }
      List<Object> written = new ArrayList<>();
      written.add(codes.get(name));
      written.addAll(row.write(fields));
      return written;
    }

    @Override
    public Object read(Object value) {
      List<?> row = (List<?>) value;
      for (Map.Entry<String, Long> choice : codes.entrySet()) {
        if (!choice.getValue().equals(row.get(0))) continue;
        Map<String, Object> read = new LinkedHashMap<>();
        read.put("op", choice.getKey());
        read.putAll(rows.get(choice.getKey()).read(row.subList(1, row.size())));
        return read;
      }
      return value;
    }
  }
}
