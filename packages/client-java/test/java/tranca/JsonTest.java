package tranca;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.Test;

public final class JsonTest {
  @Test
  public void whatIsWrittenIsReadAgain() {
    Map<String, Object> fields = Map.of("a \"\\\n\0é😀", Arrays.asList(1L << 52, -1.5, true, null, List.of()), "", Map.of());
    assertEquals(fields, Json.read(Json.write(fields)));
    assertEquals(Map.of("a", "/\té"), Json.read(" { \"a\" : \"\\/\\t\\u00E9\" }\n"));
  }

  @Test
  public void anyOtherTextIsRefused() {
    String whole = "{\"a\":[1,\"\\u00e9\",{\"b\":null}]}";
    for (int size = 0; size < whole.length(); size++) refuse(whole.substring(0, size));
    List.of("<html>", "[]", "{}x", "{\"a\":1,}", "{\"a\":\"\\x\"}", "{\"a\":" + "[".repeat(100_000)).forEach(JsonTest::refuse);
  }

  private static void refuse(String text) {
    assertThrows(IllegalArgumentException.class, () -> Json.read(text));
  }
}
