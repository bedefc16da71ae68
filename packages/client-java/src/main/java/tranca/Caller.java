package tranca;

import java.util.Map;

/**
 * The way in which owners and numbers send requests: through one {@link Session}, or through the {@link Sessions} of a
 * connector.
 */
interface Caller {
  /** Returns the open session, and waits for one if necessary. */
  Session live(Wait wait);

  /** Returns the current session without waiting. That session may not be open yet. */
  Session current();

  /** Returns true if a call can be sent without waiting for a session to open. */
  boolean isOpen();

  boolean hasEnded();

  Map<String, Object> request(String operation, Map<String, ?> fields);

  /** Sends a request without waiting. Pass the result to {@link #await} to get the answer. */
  Pending start(String operation, Map<String, ?> fields);

  /** Queues a `sequence.confirm` that leaves with the next request. Returns null if the caller must send it itself. */
  Pending confirmSoon(Map<String, Object> fields);

  Map<String, Object> await(Pending pending, Wait wait);
}
