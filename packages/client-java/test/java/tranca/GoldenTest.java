package tranca;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.Test;

/** The codec and the contract, against the bytes that packages/shared/protocol/testdata/golden.json has on record. */
public final class GoldenTest {
  private static final Gson JSON =
      new GsonBuilder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE).create();

  private final Map<String, Object> golden = Fields.of(fromJson(JSON.fromJson(read(), Map.class)));

  @Test
  public void readsAndWritesEveryFrame() {
    for (Map<String, Object> vector : vectors("requests", "answers", "events", "keepAlive")) {
      List<?> body = (List<?>) vector.get("body");
      assertEquals(String.valueOf(vector.get("about")), vector.get("hex"), hex(Line.frame(body)));
    }
    for (Map<String, Object> vector : vectors("requests", "answers", "events", "keepAlive", "readOnly")) {
      byte[] frame = bytes((String) vector.get("hex"));
      Object value = MessagePack.unpack(Arrays.copyOfRange(frame, 4, frame.length));
      assertSame(String.valueOf(vector.get("about")), vector.get("body"), value);
    }
  }

  @Test
  public void writesEveryRequestFromItsFields() {
    for (Map<String, Object> vector : vectors("requests")) {
      Map<String, Object> fields = new LinkedHashMap<>(Fields.of(Fields.of(vector.get("decoded")).get("operation")));
      Contract.Operation operation = Contract.PROTOCOL.operation((String) fields.remove("op"));
      List<?> body = (List<?>) vector.get("body");
      assertEquals(operation.code, body.get(0));
      Object wanted = operation.request.read(body.subList(3, body.size()));
      Object written = operation.request.read(MessagePack.unpack(MessagePack.pack(operation.request.write(fields))));
      assertTrue(operation.name + ": " + written + " has not " + wanted, includes(written, wanted));
    }
  }

  @Test
  public void readsEveryResultIntoItsFields() {
    for (Map<String, Object> vector : vectors("answers")) {
      Map<String, Object> decoded = Fields.of(vector.get("decoded"));
      if (!"ok".equals(decoded.get("kind"))) continue;
      Contract.Operation operation = Contract.PROTOCOL.operation((String) vector.get("operation"));
      List<?> body = (List<?>) vector.get("body");
      Object read = operation.result.read(body.subList(2, body.size()));
      assertTrue(operation.name + ": " + read, includes(decoded.get("value"), read));
    }
  }

  @Test
  public void refusesBytesThatAreNoValue() {
    for (String hex : List.of("", "db7fffffff", "ddffffffff", "d40000", "91".repeat(100), "0101", "a1ff", "81c001")) {
      assertThrows(hex, IllegalArgumentException.class, () -> MessagePack.unpack(bytes(hex)));
    }
  }

  private List<Map<String, Object>> vectors(String... groups) {
    List<Map<String, Object>> found = new ArrayList<>();
    for (String group : groups) for (Object vector : (List<?>) golden.get(group)) found.add(Fields.of(vector));
    return found;
  }

  private static String read() {
    try {
      return Files.readString(Path.of(System.getProperty("golden")));
    } catch (IOException error) {
      throw new IllegalStateException(error);
    }
  }

  private static Object fromJson(Object value) {
    if (value instanceof List) {
      List<Object> items = new ArrayList<>();
      for (Object item : (List<?>) value) items.add(fromJson(item));
      return items;
    }
    if (!(value instanceof Map)) return value;
    Map<String, Object> pairs = Fields.of(value);
    if (pairs.keySet().equals(java.util.Set.of("$bytes"))) return bytes((String) pairs.get("$bytes"));
    Map<String, Object> read = new LinkedHashMap<>();
    pairs.forEach((name, item) -> read.put(name, fromJson(item)));
    return read;
  }

  /** A float without a fraction is the same number. */
  private static void assertSame(String about, Object wanted, Object value) {
    if (wanted instanceof byte[]) assertArrayEquals(about, (byte[]) wanted, (byte[]) value);
    else assertTrue(about + ": " + value, includes(value, wanted) && includes(wanted, value));
  }

  /** The vectors have defaults written out, which may be absent on the wire. */
  private static boolean includes(Object whole, Object part) {
    if (part instanceof Map && whole instanceof Map) {
      Map<?, ?> all = (Map<?, ?>) whole;
      return ((Map<?, ?>) part)
          .entrySet().stream().allMatch(one -> all.containsKey(one.getKey()) && includes(all.get(one.getKey()), one.getValue()));
    }
    if (part instanceof List && whole instanceof List) {
      List<?> all = (List<?>) whole;
      List<?> some = (List<?>) part;
      if (all.size() != some.size()) return false;
      for (int at = 0; at < some.size(); at++) if (!includes(all.get(at), some.get(at))) return false;
      return true;
    }
    if (part instanceof byte[] && whole instanceof byte[]) return Arrays.equals((byte[]) part, (byte[]) whole);
    if (part instanceof Number && whole instanceof Number) {
      return ((Number) part).doubleValue() == ((Number) whole).doubleValue();
    }
    return part == null ? whole == null : part.equals(whole);
  }

  private static byte[] bytes(String hex) {
    byte[] bytes = new byte[hex.length() / 2];
    for (int at = 0; at < bytes.length; at++) bytes[at] = (byte) Integer.parseInt(hex.substring(2 * at, 2 * at + 2), 16);
    return bytes;
  }

  private static String hex(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    for (byte one : bytes) text.append(String.format("%02x", one));
    return text.toString();
  }
}
