package tranca;

import java.util.Map;

/** What owners and numbers need of the cluster. One {@link Session} has it, and so have the {@link Sessions} of a connector. */
interface Caller {
  /** The open session for a call. */
  Session live(Wait wait);

  /** Returns the session of the moment without a wait. It may not be open. */
  Session current();

  /** Whether a call need not wait for a session. */
  boolean isOpen();

  boolean hasEnded();

  Map<String, Object> request(String operation, Map<String, ?> fields);

  /** Sends a request without a wait: {@link #await} gives its answer. */
  Pending start(String operation, Map<String, ?> fields);

  /** Leaves a sequence.confirm to the next draw. Null: the caller must send it. */
  Pending confirmSoon(Map<String, Object> fields);

  Map<String, Object> await(Pending pending, Wait wait);
}
