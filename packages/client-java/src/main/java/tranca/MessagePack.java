package tranca;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * MessagePack, as far as the protocol needs it: no extension types, and text for the keys of maps.
 *
 * <p>A value is null, a Boolean, a whole number (read as Long), a Double, a String, a byte[], a List or a Map.
 */
final class MessagePack {
  private static final int DEPTH_MAX = 32;

  private MessagePack() {}

  /** Encodes a value in its shortest form. Throws IllegalArgumentException for an unsupported type. */
  static byte[] pack(Object value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(64);
    try {
      write(new DataOutputStream(bytes), value);
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
    return bytes.toByteArray();
  }

  private static void write(DataOutputStream out, Object value) throws IOException {
    if (value == null) {
      out.writeByte(0xc0);
    } else if (value instanceof Boolean) {
      out.writeByte((Boolean) value ? 0xc3 : 0xc2);
    } else if (value instanceof Long || value instanceof Integer || value instanceof Short || value instanceof Byte) {
      writeWhole(out, ((Number) value).longValue());
    } else if (value instanceof Double || value instanceof Float) {
      out.writeByte(0xcb);
      out.writeDouble(((Number) value).doubleValue());
    } else if (value instanceof String) {
      byte[] text = utf8((String) value);
      writeHead(out, text.length, 0xa0, 32, 0xd9, 0xda);
      out.write(text);
    } else if (value instanceof byte[]) {
      byte[] data = (byte[]) value;
      writeHead(out, data.length, 0, 0, 0xc4, 0xc5);
      out.write(data);
    } else if (value instanceof List) {
      List<?> items = (List<?>) value;
      writeHead(out, items.size(), 0x90, 16, 0, 0xdc);
      for (Object item : items) write(out, item);
    } else if (value instanceof Map) {
      Map<?, ?> pairs = (Map<?, ?>) value;
      writeHead(out, pairs.size(), 0x80, 16, 0, 0xde);
      for (Map.Entry<?, ?> pair : pairs.entrySet()) {
        write(out, pair.getKey());
        write(out, pair.getValue());
      }
    } else {
      throw new IllegalArgumentException("a value of type " + value.getClass().getSimpleName());
    }
  }

  private static void writeWhole(DataOutputStream out, long value) throws IOException {
    if (value >= -32 && value < 128) {
      out.writeByte((int) value);
    } else if (value >= 0) {
      if (value < 1L << 8) writeSized(out, 0xcc, 1, value);
      else if (value < 1L << 16) writeSized(out, 0xcd, 2, value);
      else if (value < 1L << 32) writeSized(out, 0xce, 4, value);
      else writeSized(out, 0xcf, 8, value);
    } else {
      if (value >= Byte.MIN_VALUE) writeSized(out, 0xd0, 1, value);
      else if (value >= Short.MIN_VALUE) writeSized(out, 0xd1, 2, value);
      else if (value >= Integer.MIN_VALUE) writeSized(out, 0xd2, 4, value);
      else writeSized(out, 0xd3, 8, value);
    }
  }

  /**
   * Writes the type and size of a value. A size under `below` is merged into the byte `head`. `one` and `two` are the
   * type bytes for sizes of one and two bytes, and `one` is 0 if the type has no such form.
   */
  private static void writeHead(DataOutputStream out, int size, int head, int below, int one, int two)
      throws IOException {
    if (size < below) out.writeByte(head | size);
    else if (one != 0 && size < 1 << 8) writeSized(out, one, 1, size);
    else if (size < 1 << 16) writeSized(out, two, 2, size);
    else writeSized(out, two + 1, 4, size);
  }

  private static void writeSized(DataOutputStream out, int head, int width, long value) throws IOException {
    out.writeByte(head);
    for (int shift = 8 * (width - 1); shift >= 0; shift -= 8) out.writeByte((int) (value >>> shift));
  }

  private static byte[] utf8(String text) {
    try {
      ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(java.nio.CharBuffer.wrap(text));
      byte[] bytes = new byte[encoded.remaining()];
      encoded.get(bytes);
      return bytes;
    } catch (CharacterCodingException error) {
      throw new IllegalArgumentException("text with half of a character");
    }
  }

  /** Decodes one value. Throws IllegalArgumentException if the bytes are malformed, incomplete or too many. */
  static Object unpack(byte[] bytes) {
    ByteBuffer data = ByteBuffer.wrap(bytes);
    Object value = read(data, 0);
    if (data.hasRemaining()) throw new IllegalArgumentException(data.remaining() + " bytes more than one value");
    return value;
  }

  private static Object read(ByteBuffer data, int depth) {
    if (depth > DEPTH_MAX) throw new IllegalArgumentException("nested too deeply");
    int head = (int) readSized(data, 1);
    if (head < 0x80) return (long) head;
    if (head < 0x90) return readMap(data, head & 0x0f, depth);
    if (head < 0xa0) return readList(data, head & 0x0f, depth);
    if (head < 0xc0) return readText(data, head & 0x1f);
    if (head >= 0xe0) return (long) (byte) head;
    switch (head) {
      case 0xc0: return null;
      case 0xc2: return false;
      case 0xc3: return true;
      case 0xc4: case 0xc5: case 0xc6: return take(data, readSized(data, 1 << (head - 0xc4)));
      case 0xca: return (double) Float.intBitsToFloat((int) readSized(data, 4));
      case 0xcb: return Double.longBitsToDouble(readSized(data, 8));
      case 0xcc: case 0xcd: case 0xce: return readSized(data, 1 << (head - 0xcc));
      case 0xcf: return notNegative(readSized(data, 8));
      case 0xd0: return (long) (byte) readSized(data, 1);
      case 0xd1: return (long) (short) readSized(data, 2);
      case 0xd2: return (long) (int) readSized(data, 4);
      case 0xd3: return readSized(data, 8);
      case 0xd9: case 0xda: case 0xdb: return readText(data, readSized(data, 1 << (head - 0xd9)));
      case 0xdc: case 0xdd: return readList(data, readSized(data, 2 << (head - 0xdc)), depth);
      case 0xde: case 0xdf: return readMap(data, readSized(data, 2 << (head - 0xde)), depth);
      default: throw new IllegalArgumentException(String.format("a byte 0x%02x: extension types are not used", head));
    }
  }

  private static long notNegative(long value) {
    if (value < 0) throw new IllegalArgumentException("a number of 2^63 or more");
    return value;
  }

  private static long readSized(ByteBuffer data, int width) {
    if (data.remaining() < width) throw cutOff();
    long value = 0;
    for (int at = 0; at < width; at++) value = value << 8 | data.get() & 0xff;
    return value;
  }

  private static byte[] take(ByteBuffer data, long size) {
    if (size > data.remaining()) throw cutOff();
    byte[] taken = new byte[(int) size];
    data.get(taken);
    return taken;
  }

  private static String readText(ByteBuffer data, long size) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(take(data, size))).toString();
    } catch (CharacterCodingException error) {
      throw new IllegalArgumentException("text that is not UTF-8");
    }
  }

  private static List<Object> readList(ByteBuffer data, long size, int depth) {
    // Each item needs at least one byte. Check that first, so that a false size cannot make us allocate a huge list.
    if (size > data.remaining()) throw cutOff();
    List<Object> items = new ArrayList<>((int) size);
    for (long at = 0; at < size; at++) items.add(read(data, depth + 1));
    return items;
  }

  private static Map<String, Object> readMap(ByteBuffer data, long size, int depth) {
    if (size > data.remaining()) throw cutOff();
    Map<String, Object> pairs = new LinkedHashMap<>();
    for (long at = 0; at < size; at++) {
      Object key = read(data, depth + 1);
      if (!(key instanceof String)) throw new IllegalArgumentException("a key that is not text");
      pairs.put((String) key, read(data, depth + 1));
    }
    return pairs;
  }

  private static IllegalArgumentException cutOff() {
    return new IllegalArgumentException("cut off");
  }
}
