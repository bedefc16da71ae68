package tranca;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * A reserved number of a gapless sequence. Confirm it after the COMMIT of the record that carries it. If it is closed
 * before, it goes to the next one who asks; after {@link #depart} it stays in doubt instead.
 */
public final class ReservedNumber implements AutoCloseable, Holdable {
  private final Session session;
  private final Holding holding;
  private final Map<String, Object> fields = new HashMap<>();
  private final String text;
  private final String document;
  private final String previous;
  private final boolean isReissued;
  private boolean isSettled;
  private boolean hasDeparted;

  /** `result`: of sequence.reserve, or an entry of sequence.inDoubt. */
  ReservedNumber(Session session, Holding holding, String name, Map<String, Object> scope, Map<String, Object> result) {
    this.session = session;
    this.holding = holding;
    fields.put("owner", holding.owner);
    fields.put("name", name);
    fields.put("scope", scope);
    fields.put("value", result.get("value"));
    fields.put("id", result.get("id"));
    text = (String) result.getOrDefault("prefix", "") + result.get("value");
    document = (String) result.getOrDefault("document", "");
    previous = (String) result.get("previous");
    hasDeparted = result.containsKey("document");
    isReissued = Boolean.TRUE.equals(result.get("reissued"));
  }

  @Override
  public boolean isHeld() {
    return holding.isHeld();
  }

  @Override
  public CompletionStage<String> whenLost() {
    return holding.whenLost();
  }

  @Override
  public String lossReason() {
    return holding.lossReason();
  }

  /** What is printed: the prefix and the number. */
  public String text() {
    return text;
  }

  /** The number without its prefix. */
  public String value() {
    return (String) fields.get("value");
  }

  /** The year, month or day of its counter; empty if the numbers never begin again. */
  public String period() {
    return (String) Fields.of(fields.get("scope")).get("period");
  }

  /** Somebody had it before, and did not use it. */
  public boolean isReissued() {
    return isReissued;
  }

  /** Only of a chained sequence: the hash of the document before; empty for the first one. */
  public String previous() {
    return previous;
  }

  /** What `depart` was told of the document. */
  public String document() {
    return document;
  }

  /**
   * Call it before the document with the number is sent. From then on the number does not return by itself: confirm it, or
   * roll it back with evidence. Refused `reservationLost`: do not send the document.
   *
   * @param document by which the receiver knows it, such as the key of an invoice
   */
  public void depart(String document) {
    Map<String, Object> departing = new HashMap<>(fields);
    departing.put("document", document);
    end("sequence.depart", departing);
    hasDeparted = true;
  }

  /** It is used for good. */
  public void confirm() {
    end("sequence.confirm", fields);
    isSettled = true;
  }

  /** Confirms a number of a chained sequence, and keeps the hash of its document for the next one. */
  public void link(String hash) {
    Map<String, Object> linked = new HashMap<>(fields);
    linked.put("hash", hash);
    end("sequence.link", linked);
    isSettled = true;
  }

  /** It was not used: the next one who asks gets it. */
  public void rollback() {
    rollback(null);
  }

  /** @param evidence what proves that a document that has departed does not count, such as the authority's answer */
  public void rollback(String evidence) {
    Map<String, Object> undone = new HashMap<>(fields);
    undone.put("evidence", evidence);
    end("sequence.rollback", undone);
    isSettled = true;
  }

  /** Rolls back a number that was neither confirmed nor sent. */
  @Override
  public void close() {
    if (!isSettled && !hasDeparted) rollback();
  }

  Object id() {
    return fields.get("id");
  }

  /** Puts the number of a document that may be stored in doubt, after `error` has kept it from being confirmed. Closing then leaves it so. */
  void keepInDoubt(String document, Throwable error) {
    try {
      if (!hasDeparted && !isSettled) depart(document);
    } catch (TrancaException failure) {
      // The end of the session puts the number in doubt too.
      if (failure != error) error.addSuppressed(failure);
    }
    hasDeparted = true;
  }

  private void end(String operation, Map<String, Object> asked) {
    session.request(session.pendingOf(operation, asked).returning(holding));
  }
}
