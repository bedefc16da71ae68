package tranca;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.Timeout;

/** The contract of java.util.concurrent.locks.Lock. */
public final class MutexTest {
  @Rule public final Timeout patience = Timeout.seconds(120);

  private Tranca tranca;
  private Mutex mutex;
  private Thread other;
  private int counter;

  @Before
  public void connect() throws Exception {
    tranca = ClientTest.at(System.getProperty("addresses")).namespace("mutex").connect();
    mutex = tranca.mutex("m");
  }

  @After
  public void close() {
    tranca.close();
  }

  @Test
  public void threadsExcludeEachOther() throws Exception {
    List<FutureTask<Object>> workers = new ArrayList<>();
    for (int at = 0; at < 4; at++) {
      java.util.concurrent.locks.Lock lock = at % 2 == 0 ? mutex : tranca.mutex("m");
      workers.add(inOtherThread(() -> {
        for (int turn = 0; turn < 10; turn++) {
          lock.lock();
          int before = counter;
          queue();
          counter = before + 1;
          lock.unlock();
        }
        return null;
      }));
    }
    for (FutureTask<Object> worker : workers) worker.get();
    assertEquals(40, counter);
  }

  @Test
  public void threadsAreInADeadlockOnlyIfTheirLocksAreNested() throws Exception {
    Owner a = tranca.owner("a");
    Owner b = tranca.owner("b");
    try (Lock x = a.lock("x"); Lock y = b.lock("y")) {
      List<FutureTask<String>> crossed = List.of(inOtherThread(() -> take(a, "y", 100)), inOtherThread(() -> take(b, "x", 100)));
      for (FutureTask<String> one : crossed) assertEquals("timeout", one.get());
    }
    CyclicBarrier bothHold = new CyclicBarrier(2);
    FutureTask<String> first = inOtherThread(() -> nest("x", bothHold, "y"));
    assertEquals(Set.of("deadlock", "ok"), Set.of(nest("y", bothHold, "x"), first.get()));
  }

  private String nest(String outer, CyclicBarrier bothHold, String inner) throws Exception {
    tranca.mutex(outer).lock();
    try {
      bothHold.await();
      return take(tranca.owner(outer), inner, 60_000);
    } finally {
      tranca.mutex(outer).unlock();
    }
  }

  private static String take(Owner owner, String name, long waitMs) {
    try (Lock held = owner.lock(Duration.ofMillis(waitMs), name)) {
      return "ok";
    } catch (RefusedException refusal) {
      return refusal.code();
    }
  }

  @Test
  public void onlyItsThreadEntersAgainAndUnlocks() throws Exception {
    mutex.lock();
    long token = mutex.held().token();
    assertTrue(tranca.mutex("m").tryLock());
    assertEquals(token, mutex.held().token());
    mutex.unlock();
    assertFalse(inOtherThread(mutex::tryLock).get());
    assertFalse(inOtherThread(() -> mutex.tryLock(20, TimeUnit.MILLISECONDS)).get());
    assertFalse(inOtherThread(() -> mutex.tryLock(-1, TimeUnit.MILLISECONDS)).get());
    inOtherThread(() -> assertThrows(IllegalMonitorStateException.class, mutex::unlock)).get();
    mutex.unlock();
    assertThrows(IllegalMonitorStateException.class, mutex::unlock);
    assertThrows(UnsupportedOperationException.class, mutex::newCondition);
    assertTrue(inOtherThread(() -> mutex.tryLock(400, TimeUnit.DAYS) && mutex.held().token() > token).get());
  }

  @Test
  public void anInterruptEndsOnlyTheWaitsThatSaySo() throws Exception {
    mutex.lock();
    FutureTask<Boolean> leaving = inOtherThread(() -> {
      assertThrows(InterruptedException.class, mutex::lockInterruptibly);
      return Thread.interrupted();
    });
    interruptInQueue();
    assertFalse(leaving.get());
    while (!queue().isEmpty()) Thread.yield();

    FutureTask<Boolean> staying = inOtherThread(() -> {
      mutex.lock();
      mutex.unlock();
      return mutex.tryLock() && Thread.interrupted();
    });
    interruptInQueue();
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> mutex.tryLock(1, TimeUnit.SECONDS));
    mutex.unlock();
    assertTrue(staying.get());
  }

  private void interruptInQueue() {
    while (queue().isEmpty()) Thread.yield();
    other.interrupt();
  }

  private List<?> queue() {
    return (List<?>) tranca.request("lock.get", Map.of("name", "m")).get("queue");
  }

  private <T> FutureTask<T> inOtherThread(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    other = new Thread(task);
    other.start();
    return task;
  }
}
