package tranca;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** One request, from the call that makes it until its answer. */
final class Pending {
  /** The bytes of a frame that are kept free for the operation code, the request id and the acknowledgments. */
  private static final int HEAD_SIZE_MAX = 262_144;

  final Contract.Operation operation;
  /** The operation whose result the answer has. For `session.call`, that is the command which it carries. */
  Contract.Operation answeredAs;
  /**
   * True for a request about a session that has no connection, such as a lease's. It has its own key against repeats,
   * so it takes no part in acknowledgments.
   */
  final boolean isDetached;
  final Map<String, Object> fields;
  final CompletableFuture<Map<String, Object>> answer = new CompletableFuture<>();
  /** The time of the last sending, by System.nanoTime. Null if the request was never sent. */
  Long sentNs;
  /** The time of the first sending, by {@link Guarantee#elapsedNs}. */
  long firstSentNs;
  /** The grants that this request creates, needs and releases. Each may be null. */
  Holding grants;
  Holding uses;
  Holding returns;
  /** The count of loss events in {@link Holdings} at the time when this request was queued. */
  long alarms;
  int reissues;
  boolean isAbandoned;
  /**
   * True if this request was granted semaphore permits or a reserved code, but the client has since sent {@code owner.release},
   * which frees everything that the request's owner holds.
   */
  boolean isOwnerReleased;
  /** The encoded fields. They are encoded before the first sending, so that a repeated request has the same bytes. */
  private byte[] body;
  private int fieldCount;

  Pending(String operation, Map<String, Object> fields) {
    this.operation = Contract.PROTOCOL.operation(operation);
    this.answeredAs = this.operation;
    this.isDetached = operation.equals("session.begin") || operation.equals("session.call");
    this.fields = fields;
    write(fields);
  }

  /** Encodes the request's body. `sent` has the caller's fields, and any that the session adds. */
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

  /**
   * Returns a `session.call` that carries this command to another session. `to` has the fields `session`, `key` and
   * `request`.
   */
  Pending carriedTo(Map<String, Object> to) {
    byte[] frame = frame(0, List.of());
    Map<String, Object> whole = new HashMap<>(to);
    whole.put("command", Arrays.copyOfRange(frame, Integer.BYTES, frame.length));
    Pending call = new Pending("session.call", whole);
    call.answeredAs = operation;
    return call;
  }

  /** Returns true if the cluster keeps this request's answer until the session acknowledges it. */
  boolean needsAck() {
    return operation.isCommand && !isDetached;
  }

  /**
   * Returns true if the request needs the member's feature `calls`: it asks for a lock that one call holds, names
   * enclosing locks, or concerns a user's lease.
   */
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
    // Skip the head's own array marker, because its three items and the body's fields form one array.
    return frame.put(head, 1, head.length - 1).put(body).array();
  }

  private static int headSize(int items) {
    return items < 16 ? 1 : 3;
  }
}
