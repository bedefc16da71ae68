package tranca;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.Timeout;

/** Tasks in the default pool of CompletableFuture. While one of its workers is in `get` or `join`, it runs other queued tasks. */
public final class CommonPoolTest {
  private static int databases;

  @Rule public final Timeout patience = Timeout.seconds(60);

  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicInteger stock = new AtomicInteger();
  private Connector tranca;

  /** Leaves one worker free, so that no other one takes the tasks from its queue. */
  @Before
  public void connect() throws Exception {
    assertEquals("the default pool", ForkJoinPool.commonPool(), new CompletableFuture<>().defaultExecutor());
    tranca = ClientTest.at(System.getProperty("addresses")).namespace("pool" + ++databases).connector();
    tranca.client();
    int others = ForkJoinPool.getCommonPoolParallelism() - 1;
    CountDownLatch busy = new CountDownLatch(others);
    for (int at = 0; at < others; at++) {
      ForkJoinPool.commonPool().submit(() -> {
        busy.countDown();
        return ended.await(1, TimeUnit.HOURS);
      });
    }
    busy.await();
  }

  @After
  public void close() {
    ended.countDown();
    tranca.close();
  }

  @Test
  public void tasksOnOneNameAllEnd() throws Exception {
    for (int count : List.of(2, 20)) {
      assertEquals(Collections.nCopies(count, "ok"), inPool(count, () -> tranca.withLock("a", lock -> "ok")));
    }
  }

  @Test
  public void aTaskThatRunsInsideTheJoinOfAHolderDoesNotGetItsLock() throws Exception {
    List<String> results = inPool(20, () -> tranca.withLock(LockRequest.of("stock").waitAtMost(Duration.ofMillis(50)), lock -> addOne()));
    assertEquals(Collections.frequency(results, "ok"), stock.get());
    assertTrue(results.toString(), results.contains("ok") && Set.of("ok", "timeout").containsAll(results));
  }

  @Test
  public void aTaskThatRunsInsideTheJoinOfAHolderDoesNotEnterItsMutex() throws Exception {
    Mutex mutex = tranca.mutex("stock");
    assertEquals(List.of(List.of(false, true).toString()), inPool(1, () -> {
      mutex.lock();
      boolean ofOtherTask = ForkJoinTask.adapt(() -> mutex.tryLock()).invoke();
      return List.of(ofOtherTask, mutex.tryLock()).toString();
    }));
  }

  @Test
  public void aWorkerGetsANameAgainOnlyWithinItsLock() throws Exception {
    LockRequest again = LockRequest.of("a").waitAtMost(Duration.ZERO);
    assertEquals(List.of("held ok"), inPool(1, () -> tranca.withLock("a", lock ->
        outcomeOf(() -> tranca.withLock(again, inner -> "ok")) + " " + tranca.withLock(again.within(lock), inner -> "ok"))));
  }

  @Test
  public void aHolderCanUseThePoolWhileItsWorkersWaitForTheLock() throws Exception {
    ended.countDown();
    int workers = ForkJoinPool.getCommonPoolParallelism();
    CountDownLatch began = new CountDownLatch(workers);
    List<CompletableFuture<String>> waiting = tranca.withLock("a", lock -> {
      List<CompletableFuture<String>> tasks = Stream.generate(() -> CompletableFuture.supplyAsync(() -> {
        began.countDown();
        return tranca.withLock("a", later -> "ok");
      })).limit(workers).collect(Collectors.toList());
      began.await();
      assertEquals("ok", CompletableFuture.supplyAsync(() -> "ok").get());
      return tasks;
    });
    for (CompletableFuture<String> task : waiting) assertEquals("ok", task.get());
  }

  @Test
  public void onlyItsOwnTaskIsInsideATransaction() throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:pool" + databases + ";DB_CLOSE_DELAY=-1");
    Numbers numbers = tranca.numbers(database);
    Callable<String> both = () -> outcomeOf(() -> numbers.transaction((connection, draw) -> "ok"))
        + " " + outcomeOf(() -> tranca.withLock("a", lock -> "ok"));
    assertEquals(List.of("nestedTransaction lockInTransaction, ok ok"), inPool(1, () -> numbers.transaction((connection, draw) ->
        both.call() + ", " + CompletableFuture.supplyAsync(() -> outcomeOf(both)).join())));
    assertEquals(30, Set.copyOf(inPool(30, () -> numbers.transaction((connection, draw) -> draw.next("invoice").text()))).size());
  }

  private String addOne() {
    int seen = stock.get();
    new CompletableFuture<Integer>().completeOnTimeout(1, 10, TimeUnit.MILLISECONDS).join();
    stock.set(seen + 1);
    return "ok";
  }

  /** Starts the tasks from a stage of the pool, so that they are in its worker's own queue. Returns their results or error codes. */
  private static List<String> inPool(int count, Callable<String> task) throws Exception {
    List<CompletableFuture<String>> all = CompletableFuture.supplyAsync(() ->
        Stream.generate(() -> CompletableFuture.supplyAsync(() -> outcomeOf(task))).limit(count).collect(Collectors.toList())).get();
    return all.stream().map(CompletableFuture::join).collect(Collectors.toList());
  }

  private static String outcomeOf(Callable<String> call) {
    try {
      return call.call();
    } catch (TrancaException error) {
      return error.code();
    } catch (Exception error) {
      throw new AssertionError(error);
    }
  }
}
