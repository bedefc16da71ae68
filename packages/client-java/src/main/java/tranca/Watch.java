package tranca;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The events of the cluster, each once and in order, across broken connections and changes of the leader. A watch has a
 * separate connection and thread, so it follows the cluster even while nobody reads. One thread may read it, and any
 * thread may close it.
 *
 * <p>An event has the fields of docs/protocol.md: `revision`, `kind`, `name`, `session`, `owner`, `token`, `value` and
 * `reason`. The refusal `compacted` means that the cluster no longer keeps some missed events. `futureRevision` means
 * that the cluster has not reached the requested revision.
 */
public final class Watch implements Iterator<Map<String, Object>>, Iterable<Map<String, Object>>, AutoCloseable {
  private static final long SILENCE_PING_MS = 10_000;
  private static final long SILENCE_AFTER_PING_MS = 2_000;
  private static final long LOOK_MS = 500;
  private static final long ID = 1;
  /**
   * The most unread events that the watch buffers. It then stops reading from the cluster until the program catches up.
   */
  private static final int UNREAD_MAX = 1_000;
  private static final Set<String> FINAL = Set.of("compacted", "futureRevision", "denied", "malformed");
  private static final List<Object> BROKEN = List.of();

  private final Collection<String> members;
  private final String cluster;
  private final DialOptions dialing;
  private final Map<String, Object> filters;
  private final LastAnswers answers = new LastAnswers();
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private volatile Line line;
  private volatile boolean isClosed;
  /** The number of connections in a row on which the watch did not start. */
  private int failures;

  /** Guards the fields below. */
  private final ReentrantLock guard = new ReentrantLock();
  private final Condition changed = guard.newCondition();
  private final Queue<Map<String, Object>> events = new ArrayDeque<>();
  /** The revision up to which the cluster has sent all matching events. Null until the cluster has named one. */
  private Long seen;
  /** The error that has ended the watch, or null. The reader gets it after the last buffered event. */
  private RuntimeException failure;

  /** Waits until a leader has started the watch. */
  Watch(Session session, DialOptions dialing, Map<String, Object> filters, Long fromRevision, long patienceMs) {
    this.members = session.members();
    this.cluster = session.cluster();
    this.dialing = dialing;
    this.filters = filters;
    this.seen = fromRevision == null ? null : fromRevision - 1;
    Threads.start("tranca-watch", this::run);
    try {
      Wait.INTERRUPTIBLE.atMost(TimeUnit.MILLISECONDS.toNanos(patienceMs)).on(started);
    } catch (ExecutionException error) {
      throw Session.causeOf(error);
    } catch (TimeoutException error) {
      close();
      throw new UnreachableException("no leader has started the watch" + answers.describe(), answers.copy());
    } catch (InterruptedException error) {
      close();
      Thread.currentThread().interrupt();
      throw new TrancaException("aborted", "watch.start: the thread was interrupted");
    }
  }

  /**
   * Returns the revision up to which the program has read every event. It advances even while no event matches the
   * filter.
   */
  public Long revision() {
    guard.lock();
    try {
      return events.isEmpty() ? seen : (Long) ((Long) events.peek().get("revision") - 1);
    } finally {
      guard.unlock();
    }
  }

  @Override
  public Iterator<Map<String, Object>> iterator() {
    return this;
  }

  /** Waits for the next event, and returns false if the watch is closed. An interrupt closes the watch. */
  @Override
  public boolean hasNext() {
    guard.lock();
    try {
      while (events.isEmpty() && !isClosed && failure == null) changed.await();
      if (isClosed || !events.isEmpty()) return !isClosed;
      close();
      throw failure;
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      close();
      return false;
    } finally {
      guard.unlock();
    }
  }

  @Override
  public Map<String, Object> next() {
    if (!hasNext()) throw new NoSuchElementException("the watch was closed");
    guard.lock();
    try {
      changed.signalAll();
      return events.remove();
    } finally {
      guard.unlock();
    }
  }

  /** Ends the watch, also while another thread waits for an event. */
  @Override
  public void close() {
    change(() -> isClosed = true);
    Line open = line;
    if (open != null) open.close();
  }

  private void change(Runnable step) {
    guard.lock();
    try {
      step.run();
      changed.signalAll();
    } finally {
      guard.unlock();
    }
  }

  // -- the watch's thread --------------------------------------------------------------------------------------

  private void run() {
    try {
      while (!isClosed) {
        Line leader = findLeader();
        if (leader != null) follow(leader);
      }
    } catch (RuntimeException | InterruptedException error) {
      change(() -> failure = error instanceof RuntimeException ? (RuntimeException) error : new ClosedException());
      started.completeExceptionally(failure);
    }
  }

  /** Searches for the leader, and returns its connection. Returns null if the watch is closed first. */
  private Line findLeader() throws InterruptedException {
    BlockingQueue<Line> found = new ArrayBlockingQueue<>(1);
    AtomicReference<Map<String, Object>> revoked = new AtomicReference<>();
    Search search = new Search(members, dialing, cluster, failures++, null, answers, revoked::set, (source, leader) -> {
      found.add(leader);
      if (isClosed) leader.close();
    });
    Line leader = null;
    try {
      while (leader == null && !isClosed) {
        if (revoked.get() != null) throw new RefusedException("hello", "denied", revoked.get());
        leader = found.poll(LOOK_MS, TimeUnit.MILLISECONDS);
      }
    } finally {
      search.stop();
    }
    // A leader may have been found just as the watch was closed. Return its connection, so that the caller closes it.
    return leader != null ? leader : found.poll();
  }

  /** Starts the watch at this leader, and receives its events until the connection fails or the watch is closed. */
  private void follow(Line leader) throws InterruptedException {
    line = leader;
    try {
      BlockingQueue<List<?>> messages = listen(leader);
      Map<String, Object> fields = new HashMap<>(filters);
      fields.put("fromRevision", seen == null ? null : seen + 1);
      fields.put("progress", true);
      leader.send(new Pending("watch.start", fields).frame(ID, List.of()));
      while (!isClosed) {
        List<?> message = messages.poll(SILENCE_PING_MS, TimeUnit.MILLISECONDS);
        if (message == null) {
          leader.send(Line.frame(List.of(Line.PING, 0)));
          message = messages.poll(SILENCE_AFTER_PING_MS, TimeUnit.MILLISECONDS);
        }
        if (message == null || message == BROKEN || !hear(message)) return;
      }
    } catch (ClassCastException | NullPointerException | IndexOutOfBoundsException error) {
      answers.record(leader.label, "its answer cannot be read");
    } finally {
      line = null;
      leader.close();
    }
  }

  private BlockingQueue<List<?>> listen(Line leader) {
    BlockingQueue<List<?>> messages = new ArrayBlockingQueue<>(UNREAD_MAX);
    leader.start(new Line.Receiver() {
      @Override
      public void onMessage(Line from, List<?> message) throws InterruptedException {
        // Wait for room in the queue, but only while the watch still uses this connection.
        while (line == from && !messages.offer(message, LOOK_MS, TimeUnit.MILLISECONDS)) continue;
      }

      @Override
      public void onBroken(Line from) {
        // Queue the break behind the messages that have arrived. If the queue is full, the watch notices the silence
        // instead.
        messages.offer(BROKEN);
      }
    });
    return messages;
  }

  /** Handles one message from the leader. Returns false if the watch needs a new connection. */
  private boolean hear(List<?> message) throws InterruptedException {
    Object tag = message.get(0);
    if (tag.equals(Line.PING)) {
      line.send(Line.frame(Arrays.asList(Line.PONG, message.get(1))));
    } else if (tag.equals(Line.REFUSED)) {
      String cause = (String) message.get(2);
      answers.record(line.label, cause);
      if (!FINAL.contains(cause)) return false;
      Map<String, Object> detail = message.size() > 3 && message.get(3) != null ? Fields.of(message.get(3)) : Map.of();
      throw new RefusedException("watch.start", cause, detail);
    } else if (tag.equals(Line.OK)) {
      Schema.Row result = Contract.PROTOCOL.operation("watch.start").result;
      long latest = (Long) result.read(message.subList(2, message.size())).get("revision");
      if (seen == null) change(() -> seen = latest);
      failures = 0;
      started.complete(null);
    } else if (tag.equals(Line.EVENT)) {
      Contract.Event kind = Contract.PROTOCOL.events.get(message.get(1));
      return kind == null || hear(kind.name, kind.row.read(message.subList(2, message.size())));
    }
    return true;
  }

  private boolean hear(String kind, Map<String, Object> event) throws InterruptedException {
    switch (kind) {
      case "watch":
        keep(Fields.of(event.get("change")));
        return true;
      case "watchProgress":
        change(() -> seen = Math.max(seen, (Long) event.get("revision")));
        return true;
      case "leader":
        return line.welcome.get("node").equals(event.get("node"));
      case "watchLost":
      case "draining":
        return false;
      default:
        return true;
    }
  }

  private void keep(Map<String, Object> event) throws InterruptedException {
    long revision = (Long) event.get("revision");
    guard.lock();
    try {
      while (events.size() >= UNREAD_MAX && !isClosed) changed.await();
      events.add(event);
      seen = revision;
      changed.signalAll();
    } finally {
      guard.unlock();
    }
  }
}
