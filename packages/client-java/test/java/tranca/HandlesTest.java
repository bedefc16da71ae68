package tranca;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.Timeout;

/** Leases, and handles that overlap or have many names. */
public final class HandlesTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @Rule public final Timeout patience = Timeout.seconds(120);

  private Connector tranca;
  private Owner ana;
  private Owner eva;

  @Before
  public void connect() throws Exception {
    tranca = ClientTest.at(System.getProperty("addresses")).namespace("leases").connector();
    ana = tranca.owner("ana");
    eva = tranca.owner("eva");
  }

  @After
  public void close() {
    tranca.close();
  }

  @Test
  public void aLeaseOutlivesItsClient() throws Exception {
    LockLease taken;
    try (Tranca first = ClientTest.at(System.getProperty("addresses")).namespace("leases").connect()) {
      taken = first.lockLease("b", "a", "b");
      taken.acquire(Duration.ofHours(8));
    }
    LockLease stranger = tranca.lockLease("a", "b");
    LockLease same = stranger.withKey(taken.key());
    assertFalse(stranger.tryAcquire(HOUR));
    assertFalse(stranger.release());
    assertEquals("notHolder", assertThrows(RefusedException.class, () -> stranger.renew(HOUR)).code());
    assertThrows(IllegalArgumentException.class, () -> same.renew(Duration.ofHours(25)));
    same.renew(Duration.ofSeconds(3));
    assertEquals(taken.token(), same.token());
    stranger.acquire(HOUR, Duration.ofMinutes(1));
    assertFalse(same.release());
    assertTrue(stranger.release());
    assertTrue(tranca.lockLease("\uff21", "\ud83d\udd12").withKey("of TypeScript").release());
  }

  @Test
  public void aSaveRunsUnderItsUsersLeaseAndNotAfterATakeOver() {
    UserLease maria = tranca.lockLease("order/42").forUser("shop", "maria");
    UserLease bia = tranca.lockLease("order/42").forUser("shop", "bia");
    assertFalse(bia.holder().isPresent());
    maria.acquire(HOUR);
    assertFalse(bia.tryAcquire(HOUR));
    UserLease.Holder holder = bia.holder().get();
    assertEquals("maria of shop", holder.user() + " of " + holder.application());
    assertEquals(maria.since(), holder.since());
    assertEquals(maria.since().plus(HOUR), holder.until());
    long token = maria.save(maria.token(), lock -> {
      assertEquals(true, assertThrows(RefusedException.class, () -> maria.save(maria.token(), again -> 0)).detail().get("isSaving"));
      assertEquals("held", assertThrows(RefusedException.class, () -> bia.takeOver(HOUR)).code());
      return lock.token();
    });
    maria.renew(HOUR);
    bia.takeOver(HOUR, "at lunch");
    assertTrue(maria.token() < token && token < bia.token());
    RefusedException late = assertThrows(RefusedException.class, () -> maria.save(maria.token(), lock -> 0));
    assertEquals("notHolder bia", late.code() + " " + late.detail().get("user"));
    assertEquals("notHolder", assertThrows(RefusedException.class, () -> maria.renew(Duration.ZERO)).code());
    assertFalse(maria.release());
    assertTrue(bia.release());
    assertThrows(IllegalArgumentException.class, () -> tranca.lockLease("order/42").forUser("shop", null));
  }

  @Test
  public void eachAcquireOfALeaseWithoutAKeyIsANewHolder() {
    LockLease lease = tranca.lockLease("twice");
    assertTrue(lease.tryAcquire(HOUR));
    String first = lease.key();
    assertFalse(lease.tryAcquire(HOUR));
    assertEquals(first, lease.key());
    assertTrue(lease.withKey(first).tryAcquire(HOUR));
    lease.renew(HOUR);
    assertTrue(lease.release());
    assertTrue(lease.tryAcquire(HOUR));
    assertFalse(lease.withKey(first).release());
    assertTrue(lease.release());
  }

  @Test
  public void eachHandleOfAnOwnerIsAHolderOfItsOwn() {
    try (Lock first = ana.lockShared(Duration.ZERO, "own"); Lock second = ana.lockShared(Duration.ZERO, "own")) {
      assertTrue(first.isHeld() && second.token() > first.token());
      first.close();
      assertEquals("held", codeOf(() -> ana.lock(Duration.ZERO, "own")));
      assertEquals("ok", codeOf(() -> ana.within(second).lockShared(Duration.ZERO, "own")));
    }
    assertEquals("ok", codeOf(() -> ana.lock(Duration.ZERO, "own")));
  }

  @Test
  public void aBorrowedNameStaysHeldUntilItsLastUserHasLeft() {
    Lock outer = ana.lock("lent");
    try (Lock inner = eva.within(outer).lock("lent")) {
      assertEquals("invalid", assertThrows(TrancaException.class, outer::downgrade).code());
      outer.close();
      assertEquals(List.of(false, true), List.of(outer.isHeld(), inner.isHeld()));
      assertEquals("held", codeOf(() -> ana.within(outer).lock(Duration.ZERO, "lent")));
    }
    assertEquals("ok", codeOf(() -> ana.lock(Duration.ZERO, "lent")));
  }

  @Test
  public void aReleaseFreesTheRestOfALeaseThatHasLostAName() {
    assertFalse(tranca.lockLease("lost", "rest").withKey("broken").release());
    assertTrue(tranca.lockLease("rest").tryAcquire(HOUR));
  }

  @Test
  public void aRenewalForNoTimeCountsAsTheShortest() {
    LockLease lease = tranca.lockLease("over");
    assertThrows(IllegalArgumentException.class, () -> lease.acquire(Duration.ZERO));
    lease.acquire(HOUR);
    lease.renew(Duration.ofSeconds(-5));
    assertTrue(tranca.lockLease("over").tryAcquire(HOUR, Duration.ofMinutes(1)));
    assertEquals("notHolder", assertThrows(RefusedException.class, () -> lease.renew(Duration.ZERO)).code());
  }

  @Test
  public void aNameIsExclusiveWhileOneOfItsHandlesIs() {
    Lock outer = ana.reentrant(true).lock("c");
    try (Lock inner = ana.reentrant(true).lock("c")) {
      inner.downgrade();
      inner.downgrade();
      assertEquals("held", codeOf(() -> eva.lockShared(Duration.ZERO, "c")));
      outer.close();
      assertEquals("ok", codeOf(() -> eva.lockShared(Duration.ZERO, "c")));
    }
  }

  @Test
  public void aCodeIsReservedUntilItsLastHandleIsClosed() {
    try (Code outer = ana.holdCode("d")) {
      ana.holdCode("d").close();
      assertTrue(outer.isHeld());
      assertEquals("codeHeld", codeOf(() -> eva.holdCode("d")));
    }
    assertEquals("ok", codeOf(() -> eva.holdCode("d")));
  }

  @Test
  public void oneCallTakesTheLinesOfADocument() {
    String[] lines = IntStream.range(0, 3_000).mapToObj(at -> "item " + at % 1_500).toArray(String[]::new);
    try (Lock order = ana.lock(lines)) {
      assertTrue(order.isHeld());
      assertEquals("held", codeOf(() -> eva.lock(Duration.ZERO, "item 1499")));
    }
    assertEquals("ok", codeOf(() -> eva.lock(Duration.ZERO, lines)));
  }

  @Test
  public void permitsAndCodesThatCrossTheReleaseOfTheirOwnerArriveLost() {
    Pending permits = permitsOfAna("crossed");
    Pending code = granting("code.reserve", Map.of("owner", "ana", "code", "crossed"), "code", "crossed");
    Pending later = permitsOfAna("crossed");
    CompletableFuture<String> ofPermits = permits.answer.thenApply(result -> "" + permits.grants.lossReason());
    CompletableFuture<String> ofCode = code.answer.thenApply(result -> "" + code.grants.lossReason());
    sendInOneBatch(permits, code, releaseOfAna(), later);
    assertEquals(List.of("ownerReleased", "ownerReleased", true), List.of(ofPermits.join(), ofCode.join(), later.grants.isHeld()));
  }

  @Test
  public void aReleaseAfterThatOfTheOwnerDoesNotGiveBackLaterPermits() {
    Permits earlier = ana.permits("late", 1, 1, Duration.ZERO);
    Pending release = session().pendingOf("semaphore.release", earlier.fields).returning(earlier.holding);
    sendInOneBatch(releaseOfAna(), permitsOfAna("late"), release);
    assertEquals("noPermits", codeOf(() -> eva.permits("late", 1, 1, Duration.ZERO)));
    assertEquals("notHolder", assertThrows(RefusedException.class, () -> session().await(release, Wait.UNINTERRUPTIBLE)).code());
  }

  @Test
  public void anInterruptedCallThatCrossesTheReleaseOfItsOwnerDoesNotGiveBackLaterPermits() {
    Pending interrupted = permitsOfAna("left");
    interrupted.isAbandoned = true;
    sendInOneBatch(interrupted, releaseOfAna(), permitsOfAna("left"));
    assertEquals("noPermits", codeOf(() -> eva.permits("left", 1, 1, Duration.ZERO)));
  }

  @Test
  public void anInterruptedBundleThatCrossesTheReleaseOfItsOwnerDoesNotGiveBackLaterPermits() {
    Map<String, ?> part = Map.of("op", "semaphore.acquire", "name", "bundled", "permits", 1, "total", 1);
    Pending interrupted = session().pendingOf("bundle", Map.of("owner", "ana", "parts", List.of(part)));
    interrupted.isAbandoned = true;
    sendInOneBatch(interrupted, releaseOfAna(), permitsOfAna("bundled"));
    assertEquals("noPermits", codeOf(() -> eva.permits("bundled", 1, 1, Duration.ZERO)));
  }

  private Session session() {
    return ana.session.live(Wait.UNINTERRUPTIBLE);
  }

  private Pending granting(String operation, Map<String, ?> fields, String kind, String name) {
    return session().pendingOf(operation, fields).granting(new Holding(session(), kind, "ana", List.of(name)));
  }

  private Pending permitsOfAna(String name) {
    return granting("semaphore.acquire", Map.of("owner", "ana", "name", name, "permits", 1, "total", 1), "semaphore", name);
  }

  private Pending releaseOfAna() {
    return session().pendingOf("owner.release", Map.of("owner", "ana"));
  }

  /** Submits the requests on the session's thread, so that all are sent before an answer is read, and waits for the answers. */
  private void sendInOneBatch(Pending... requests) {
    Session session = session();
    Pending read = session.pendingOf("lock.get", Map.of("name", "a"));
    read.answer.thenRun(() -> List.of(requests).forEach(session::submit));
    session.request(read);
    for (Pending request : requests) request.answer.exceptionally(refusal -> null).join();
  }

  private static String codeOf(Supplier<Held> call) {
    try {
      call.get().close();
      return "ok";
    } catch (RefusedException refusal) {
      return refusal.code();
    }
  }
}
