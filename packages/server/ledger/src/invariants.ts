import { strict as assert } from 'node:assert'
import type { Holding, ResourceHold, Session } from './graph.ts'
import { checkLicenses } from './license/check.ts'
import { CODES_MAX_DEFAULT, CODES_MAX_MAX } from './limits.ts'
import type { LockHold } from './lock/lock.ts'
import { PermitHold } from './semaphore/semaphore.ts'
import { countBetween, successor } from './sequence/digits.ts'
import { type Counter, Reservation } from './sequence/sequence.ts'
import type { State } from './state.ts'

// Checks all invariants that must hold between two commands. Each assertion states its rule as a sentence, and names
// the object that broke the rule.

export function checkState(state: State): void {
  const seen = { orders: new Set<number>(), timers: 0 }
  for (const session of state.sessions.table.values()) checkSession(state, session, seen)
  for (const session of state.sessions.ending.values()) checkSession(state, session, seen)
  checkLocks(state, seen)
  checkCodes(state)
  checkSemaphores(state)
  checkSequences(state)
  seen.timers += checkLicenses(state.licenses)
  checkTimers(state, seen.timers)
}

interface Seen {
  readonly orders: Set<number>
  timers: number
}

function checkKeptAnswers(session: Session, who: string): void {
  for (const [request, id] of session.requests) {
    const found = session.answers.get(id) ?? session.waiting.get(id)
    assert.equal(found?.request, request, `${who}: request ${id} is found by its caller's key`)
  }
  let kept = 0
  for (let each = session.firstKept; each !== undefined; each = each.nextKept) {
    assert(session.answers.get(each.id) === each, `${who}: answer ${each.id} is in the table, so it is kept`)
    const { nextKept } = each
    assert(nextKept === undefined || each.atMs <= nextKept.atMs, `${who}: the oldest answers are first`)
    kept += 1
  }
  assert.equal(session.keptCount, kept, `${who}: kept answers are counted`)
}

function checkSession(state: State, session: Session, seen: Seen): void {
  const who = `session ${session.id}`
  assert(session.alive !== session.isEnding, `${who} is in the table, so it is alive`)
  assert(session.isEnding || state.sessions.byKey.get(session.key) === session, `${who} is found by its key`)
  if (session.isKeeper && !session.keepsSeats && !session.isEnding)
    assert(session.lockCount > 0, `${who} keeps leases, so it has a lock`)
  if (session.keepsSeats && !session.isEnding) {
    assert(session.leases.size > 0, `${who} keeps seats, so it has a lease`)
    assert(
      state.sessions.keepers.get(session.namespace)?.includes(session),
      `${who} is found by its namespace`,
    )
    for (const { name, firstHolding, lastHolding } of session.owners.values())
      assert(
        session.leases.has(name) && firstHolding === lastHolding,
        `seat ${name} has a lease and one grant`,
      )
  }
  const count = { lock: 0, permits: 0, code: 0, reservation: 0, grant: 0 }
  let waiting = 0
  for (const lease of session.leases.values()) {
    takeOrder(seen, lease.order, state)
    seen.timers += 1
  }
  // Skip the check of stored answers for a session that is ending. Its answers are already deleted, and no request can
  // ask for them.
  if (!session.isEnding) checkKeptAnswers(session, who)
  for (const owner of session.owners.values()) {
    assert(
      owner.firstHolding !== undefined || owner.firstWaiter !== undefined,
      `owner ${owner.name} of ${who} exists because it holds or waits (O24)`,
    )
    let before = 0
    for (let held = owner.firstHolding; held !== undefined; held = held.nextOfOwner) {
      assert(
        held.order > before,
        `${who}, owner ${owner.name}: holdings are in the order in which they were taken`,
      )
      before = held.order
      takeOrder(seen, held.order, state)
      count[held.kind] += held instanceof PermitHold ? held.permits : 1
      if (held instanceof Reservation && held.deadlineMs >= 0) seen.timers += 1
    }
    before = 0
    for (let waiter = owner.firstWaiter; waiter !== undefined; waiter = waiter.nextOfOwner) {
      waiting += 1
      assert(waiter.order > before, `${who}: waiters are in the order of their requests`)
      before = waiter.order
      takeOrder(seen, waiter.order, state)
      assert(
        session.waiting.get(waiter.id) === waiter,
        `waiter ${waiter.id} of ${who} is found by its request`,
      )
      assert(waiter.id <= session.lastId, `${who}: request ${waiter.id} waits, so it was executed`)
      assert(!session.answers.has(waiter.id), `${who}: request ${waiter.id} waits, so it has no answer`)
      assert(
        !state.waiters.canGo(waiter),
        `${who}: request ${waiter.id} waits, so something stands against it`,
      )
      assert(!waiter.isCandidate && !waiter.gone, `${who}: request ${waiter.id} is settled`)
      if (Number.isFinite(waiter.deadlineMs)) seen.timers += 1
      if (waiter.check !== undefined) seen.timers += 1
    }
  }
  assert.equal(waiting, session.waiting.size, `${who}: each waiting request hangs at an owner`)
  for (const [kind, countOf] of Object.entries(counted)) {
    assert.equal(countOf(session), count[kind as Holding['kind']], `${who} counts what it holds: ${kind}`)
  }
  const codesMax = session.codesMax === CODES_MAX_DEFAULT ? CODES_MAX_MAX : session.codesMax
  assert(session.codeCount <= codesMax, `${who} holds no more codes than its cap`)
}

function takeOrder(seen: Seen, order: number, state: State): void {
  assert(order <= state.core.order && !seen.orders.has(order), `order ${order} was given out once`)
  seen.orders.add(order)
}

/**
 * For each kind of holding, a function that reads the session's own counter of that kind. If a kind is missing, the
 * code does not compile.
 */
const counted: { readonly [K in Holding['kind']]: (session: Session) => number } = {
  lock: (session) => session.lockCount,
  permits: (session) => session.permitCount,
  code: (session) => session.codeCount,
  reservation: (session) => session.reservationCount,
  grant: (session) => session.grantCount,
}

function checkQueue(resource: ResourceHold['resource'], state: State): void {
  let before = 0
  let claims = 0
  for (let claim = resource.firstClaim; claim !== undefined; claim = claim.next) {
    claims += 1
    const { waiter } = claim
    assert(waiter.order > before, `the queue of ${resource.key} is in the order of arrival`)
    before = waiter.order
    const { session } = waiter.owner
    assert(
      session.alive && state.sessions.table.get(session.id) === session,
      `only living sessions wait for ${resource.key} (O7)`,
    )
  }
  assert.equal(claims, resource.claimCount, `the queue of ${resource.key} is as long as counted`)
  assert(!resource.touched, `${resource.key} is settled`)
}

function checkHolds(resource: ResourceHold['resource'], state: State): void {
  const owners = new Set<unknown>()
  for (let hold = resource.firstHold; hold !== undefined; hold = hold.nextOfResource) {
    const holder = hold.call === undefined ? hold.owner : hold.token
    assert(!owners.has(holder), `each owner and each call holds ${resource.key} once`)
    owners.add(holder)
    assert(
      hold.token > 0 && hold.token <= state.core.token,
      `token ${hold.token} of ${resource.key} was given out`,
    )
    const { session } = hold.owner
    assert(state.sessions.isKnown(session), `only living sessions hold ${resource.key}`)
    assert(session.owners.get(hold.owner.name) === hold.owner, `the holder of ${resource.key} is known`)
  }
  assert.equal(owners.size, resource.holdCount, `${resource.key} has as many holders as counted`)
}

function checkLocks(state: State, seen: Seen): void {
  for (const lock of state.locks.table.values()) {
    const { key } = lock
    assert.equal(state.locks.table.get(key), lock)
    assert(
      lock.firstHold !== undefined || lock.firstClaim !== undefined || lock.delay !== undefined,
      `lock ${key} exists because it is held, waited for or resting (O24)`,
    )
    const isSaving = lock.holdCount === 2 && lock.firstHold!.lease && lock.lastHold!.call !== undefined
    for (let hold = lock.firstHold; hold !== undefined; hold = hold.nextOfResource as LockHold | undefined) {
      assert(!hold.exclusive || isSaving || lock.holdCount === 1, `an exclusive holder of ${key} is alone`)
      assert.equal(hold.lease !== undefined, hold.owner.session.isKeeper, `a keeper holds ${key} for a time`)
      if (hold.lease !== undefined) seen.timers += 1
      assert(hold.count >= 1, `a holder of ${key} holds it at least once`)
      assert(
        hold.sharedCount < (hold.exclusive ? hold.count : 1),
        `a hold of ${key} is exclusive for a grant`,
      )
      assert(hold.firstToken <= hold.token, `the tokens of a hold of ${key} grow`)
    }
    checkHolds(lock, state)
    checkQueue(lock, state)
    if (lock.delay === undefined) continue
    seen.timers += 1
    takeOrder(seen, lock.delay.order, state)
  }
}

function checkCodes(state: State): void {
  for (const { key, owner } of state.codes.table.values()) {
    const { session } = owner
    assert(state.sessions.isKnown(session), `only living sessions reserve the code ${key}`)
  }
}

function checkSemaphores(state: State): void {
  for (const semaphore of state.semaphores.table.values()) {
    const { key } = semaphore
    assert(
      semaphore.explicit || semaphore.firstHold !== undefined || semaphore.firstClaim !== undefined,
      `semaphore ${key} exists because it is defined, held or waited for (O24)`,
    )
    let used = 0
    for (
      let hold = semaphore.firstHold;
      hold !== undefined;
      hold = hold.nextOfResource as PermitHold | undefined
    ) {
      assert(hold.permits >= 1, `a holder of ${key} holds at least one permit`)
      used += hold.permits
    }
    assert.equal(used, semaphore.used, `the permits of ${key} in use are those held`)
    checkHolds(semaphore, state)
    checkQueue(semaphore, state)
  }
}

function checkSequences(state: State): void {
  let counters = 0
  for (const sequence of state.sequences.table.values()) {
    for (const counter of sequence.counters.values()) {
      counters += 1
      checkCounter(counter)
    }
  }
  assert.equal(counters, state.sequences.counters.size, 'each counter belongs to a sequence')
  checkDoubts(state)
  for (const { counterKey, value } of state.sequences.suspects.all()) {
    assert(
      state.sequences.counters.get(counterKey)?.free.has(value),
      `the suspect ${value} of ${counterKey} is free`,
    )
  }
}

/**
 * Checks the numbers in doubt (those that may be on a document). Such a number must be neither reserved nor free, so
 * that it is never issued again automatically (invariant O25).
 */
function checkDoubts({ sequences, core }: State): void {
  const counts = new Map<Counter, number>()
  for (const { counter, value, id } of sequences.doubts.all()) {
    const number = `${value} of ${counter.key}`
    assert(value <= counter.last, `${number} is in doubt, so it was issued`)
    assert(
      !counter.free.has(value) && !counter.reserved.has(value),
      `${number} is in doubt, and nothing else`,
    )
    assert(id <= core.order, `the id of ${number} was given out`)
    assert(sequences.settlements.get(id) === undefined, `${number} is in doubt, so it is not settled`)
    counts.set(counter, (counts.get(counter) ?? 0) + 1)
  }
  for (const counter of sequences.counters.values()) {
    assert.equal(counter.inDoubt, counts.get(counter) ?? 0, `${counter.key} knows how many are in doubt`)
  }
}

/**
 * Checks that a counter cannot issue a number twice: its reserved numbers, free numbers and declared gaps do not
 * overlap, and none is above the last issued number.
 */
function checkCounter(counter: Counter): void {
  const { digits } = counter.sequence.spec
  let end: string | undefined
  let free = 0n
  for (const [from, to] of counter.free.ranges()) {
    assert(from <= to && to <= counter.last, `free ${from}..${to} of ${counter.key} were issued once`)
    if (end !== undefined) {
      const next = successor(end, digits)
      assert(
        next !== undefined && next < from,
        `free ${from} of ${counter.key} is apart from the range before`,
      )
    }
    end = to
    free += countBetween(from, to, digits)
  }
  assert.equal(counter.free.size, Number(free), `the free numbers of ${counter.key} are as many as counted`)
  for (const reservation of counter.reserved.values()) {
    const { value } = reservation
    assert.equal(reservation.value, value)
    assert(value <= counter.last, `reserved ${value} of ${counter.key} was issued`)
    assert(!counter.free.has(value), `reserved ${value} of ${counter.key} is not free as well`)
  }
  for (const { record } of counter.gaps) {
    assert(record.to <= counter.last, `gap ${record.from}..${record.to} of ${counter.key} is not ahead`)
    if (record.kind !== 'declared') continue
    assert(
      !counter.free.has(record.from) && !counter.free.has(record.to),
      `declared ${record.from} is not free`,
    )
    assert(!counter.reserved.has(record.from), `declared ${record.from} is not reserved`)
  }
}

function checkTimers(state: State, expected: number): void {
  const { timers, timeMs } = state.core
  assert.equal(
    timers.size,
    expected,
    'each wait, reservation and delay that ends has one timer, and no other',
  )
  timers.all().forEach((timed, at) => {
    assert.equal(timed.heapAt, at, 'each timer knows its place')
    assert(timed.deadlineMs > timeMs, `timer ${timed.order} is due later than now`)
  })
}
