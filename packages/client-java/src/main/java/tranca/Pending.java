package tranca;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** One request from its call to its answer. */
final class Pending {
  /** Room for the operation, the id and the acks. */
  private static final int HEAD_SIZE_MAX = 262_144;

  final Contract.Operation operation;
  /** The answer to session.call is that of the command in it. */
  Contract.Operation answeredAs;
  /** It is for a session without a connection. Its own key makes it happen once, so it has no part in acknowledgments. */
  final boolean isDetached;
  final Map<String, Object> fields;
  final CompletableFuture<Map<String, Object>> answer = new CompletableFuture<>();
  /** When it was sent last, by System.nanoTime; null: not yet. */
  Long sentNs;
  /** By {@link Guarantee#elapsedNs}. */
  long firstSentNs;
  /** What its answer grants, what it needs, and what it gives back; each may be null. */
  Holding grants;
  Holding uses;
  Holding returns;
  /** See {@link Holdings}. */
  long alarms;
  int reissues;
  boolean isAbandoned;
  /**
   * True if this request was granted semaphore permits or a reserved code, but the client has since sent {@code owner.release},
   * which frees everything that the request's owner holds.
   */
  boolean isOwnerReleased;
  /** What stands behind the head. Packed before the first sending, so that a request that is sent again has the same bytes. */
  private byte[] body;
  private int fieldCount;

  Pending(String operation, Map<String, Object> fields) {
    this.operation = Contract.PROTOCOL.operation(operation);
    this.answeredAs = this.operation;
    this.isDetached = operation.equals("session.begin") || operation.equals("session.call");
    this.fields = fields;
    write(fields);
  }

  /** @param sent its fields, and those that the session adds */
  void write(Map<String, Object> sent) {
    List<Object> row = operation.request.write(sent);
    byte[] packed = MessagePack.pack(row);
    fieldCount = row.size();
    int head = headSize(fieldCount);
    body = Arrays.copyOfRange(packed, head, packed.length);
    int max = Contract.PROTOCOL.limit("frameSizeMax") - HEAD_SIZE_MAX;
    if (body.length > max) {
      throw new IllegalArgumentException(operation.name + " with " + body.length + " bytes, expected at most " + max);
    }
  }

  /** The session.call that carries this command. `to` has its fields `session`, `key` and `request`. */
  Pending carriedTo(Map<String, Object> to) {
    byte[] frame = frame(0, List.of());
    Map<String, Object> whole = new HashMap<>(to);
    whole.put("command", Arrays.copyOfRange(frame, Integer.BYTES, frame.length));
    Pending call = new Pending("session.call", whole);
    call.answeredAs = operation;
    return call;
  }

  /** The cluster keeps its answer until this session acknowledges it. */
  boolean needsAck() {
    return operation.isCommand && !isDetached;
  }

  /** Returns true if it asks for a lock that is a holder of its own, or that names enclosing locks. */
  boolean isLockCall() {
    // A member without the feature `calls` does not know the leases of users either.
    if (fields.containsKey("application")) return true;
    Collection<?> parts = operation.name.equals("lock.acquire") ? List.of(fields) : (Collection<?>) fields.get("parts");
    return parts != null && parts.stream().map(Fields::of)
        .anyMatch(part -> part.get("call") != null || part.get("proofs") != null || part.get("hints") != null);
  }

  Pending granting(Holding holding) {
    grants = holding;
    return this;
  }

  Pending using(Holding holding) {
    uses = holding;
    return this;
  }

  Pending returning(Holding holding) {
    holding.giveBack();
    returns = holding;
    return this;
  }

  byte[] frame(long id, List<Long> acks) {
    byte[] head = MessagePack.pack(List.of(operation.code, id, acks));
    int count = 3 + fieldCount;
    int start = headSize(count);
    int size = start + head.length - 1 + body.length;
    ByteBuffer frame = ByteBuffer.allocate(4 + size).putInt(size);
    if (start == 1) frame.put((byte) (0x90 | count));
    else frame.put((byte) 0xdc).putShort((short) count);
    // The head is an array of three; of as many fields more it is the whole request.
    return frame.put(head, 1, head.length - 1).put(body).array();
  }

  private static int headSize(int items) {
    return items < 16 ? 1 : 3;
  }
}
