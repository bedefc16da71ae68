package tranca;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Gives the MessagePack reader seeded random values, and the same bytes cut off and changed. */
public final class MessagePackFuzz {
  private static final int[] SIZES = {0, 1, 15, 16, 31, 32, 255, 256};

  private MessagePackFuzz() {}

  public static void main(String[] args) {
    Random dice = new Random(1);
    int refused = 0;
    for (int run = 0; run < 5_000; run++) {
      Object value = anyValue(dice, run % 10 == 0 ? 0 : 1);
      byte[] data = MessagePack.pack(value);
      check(comparables(MessagePack.unpack(data)).equals(comparables(value)), "another value", run);
      check(isRefused(Arrays.copyOf(data, dice.nextInt(data.length))), "a part was accepted", run);
      check(isRefused(Arrays.copyOf(data, data.length + 1)), "a byte too many was accepted", run);
      for (int edits = dice.nextInt(3); edits >= 0; edits--) {
        data[dice.nextInt(Math.min(data.length, 24))] = (byte) dice.nextInt(256);
      }
      if (isRefused(data)) {
        refused++;
        continue;
      }
      Object changed = MessagePack.unpack(data);
      check(comparables(MessagePack.unpack(MessagePack.pack(changed))).equals(comparables(changed)), "it changes again", run);
    }
    check(refused > 500 && refused < 4_900, "too few outcomes of one kind", refused);
    for (int head : new int[] {0xc6, 0xdb, 0xdd, 0xdf}) {
      for (byte high : new byte[] {0x7f, -1}) {
        check(isRefused(new byte[] {(byte) head, high, -1, -1, -1, 0}), "a huge size was accepted", head);
      }
    }
    for (int head : new int[] {0x91, 0x81}) {
      byte[] deep = new byte[100_000];
      Arrays.fill(deep, 0, deep.length - 1, (byte) head);
      check(isRefused(deep), "a huge depth was accepted", head);
    }
    System.out.print("ok");
  }

  private static Object anyValue(Random dice, int depth) {
    int size = SIZES[dice.nextInt(SIZES.length)];
    int kind = dice.nextInt(depth < 2 ? 7 : 5);
    if (kind == 0) return new Object[] {null, true, false}[dice.nextInt(3)];
    if (kind == 1) return (dice.nextBoolean() ? 1 : -1) * ((1L << dice.nextInt(63)) + dice.nextInt(3) - 1);
    if (kind == 2) return dice.nextGaussian();
    if (kind == 3) return new String[] {"a", "\u00e7", "\u20ac", "\ud83d\ude00"}[dice.nextInt(4)].repeat(size);
    if (kind == 4) {
      byte[] bytes = new byte[size];
      dice.nextBytes(bytes);
      return bytes;
    }
    Map<String, Object> pairs = new LinkedHashMap<>();
    for (int count = SIZES[dice.nextInt(4)]; count > 0; count--) pairs.put("k" + count, anyValue(dice, depth + 1));
    return kind == 5 ? new ArrayList<>(pairs.values()) : pairs;
  }

  /** Arrays of bytes have no equals of their own. */
  private static Object comparable(Object value) {
    if (value instanceof byte[]) return java.nio.ByteBuffer.wrap((byte[]) value);
    if (value instanceof List) return comparables(((List<?>) value).toArray());
    if (value instanceof Map) {
      Map<?, ?> pairs = (Map<?, ?>) value;
      return Map.entry(comparables(pairs.keySet().toArray()), comparables(pairs.values().toArray()));
    }
    return value;
  }

  private static List<Object> comparables(Object... values) {
    List<Object> items = new ArrayList<>();
    for (Object value : values) items.add(comparable(value));
    return items;
  }

  /** Any other exception ends the program. */
  private static boolean isRefused(byte[] data) {
    try {
      MessagePack.unpack(data);
      return false;
    } catch (IllegalArgumentException expected) {
      return true;
    }
  }

  private static void check(boolean holds, String problem, int number) {
    if (!holds) throw new AssertionError(problem + ": " + number);
  }
}
