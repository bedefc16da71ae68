// A plain model of the ledger: arrays, full scans, no rows, no timers, no indexes. It says what the
// ledger must do, slowly. Written from the rules, not from the implementation.
import { deepStrictEqual } from 'node:assert'
import { type CommandRequest, type RequestOf, counterKey as tableKeyOf } from '@tranca/protocol'
import type { LockMode, Scope, SequenceSpec } from '../src/contract.ts'
import type { Call, ClientCommand, Result } from '../src/index.ts'

interface ModelSession {
  id: number
  key: string
  namespace: string
  client: string
  ttlMs: number
  delayMs: number
  codesMax: number
  generation: number
  lastId: number
  answers: Map<number, Result>
  /** Of all requests that were executed, by id. */
  bodies: Map<number, number>
  /** It belongs to no connection: its requests are known by the callers' keys. */
  detached: boolean
  requests: Map<string, number>
  /** What was taken before the last `owner.keep`. */
  kept: number
}

interface LockHeld {
  name: string
  session: ModelSession
  owner: string
  mode: LockMode
  token: number
  firstToken: number
  /** The token with which it became exclusive last. */
  upgradeToken: number
  /** The mode of each grant, as far as the requests have told it. */
  grants: LockMode[]
  since: number
  taken: number
}

interface PermitsHeld {
  name: string
  session: ModelSession
  owner: string
  permits: number
  token: number
  since: number
  taken: number
}

interface CodeHeld {
  name: string
  session: ModelSession
  owner: string
  since: number
  taken: number
}

interface Reserved {
  /** As the ledger named it. */
  id: number
  counter: ModelCounter
  value: string
  session: ModelSession
  owner: string
  deadline: number
  taken: number
  /** The database whose transaction uses it. */
  database: number | undefined
  /** A jump has passed it, so a document may have it. */
  isInUse?: boolean
}

/** A number in doubt: its document was sent, its database must be asked, or it was set aside. */
interface Departed {
  /** 0 until the model has learned the new id of a number that was set aside. */
  id: number
  counter: ModelCounter
  value: string
  /** Who sent it: the session may have ended. */
  session: number
  client: string
  owner: string
  isRestored: boolean
  database?: number | undefined
}

interface Want {
  /** `l` or `m`, then namespace and name: what it queues for. */
  name: string
  plain: string
  mode: LockMode
  permits: number
}

interface Waiting {
  session: ModelSession
  owner: string
  id: number
  wants: Want[]
  /** Of locks: the names as they were sent. */
  lines?: string[]
  waitMs: number
  priority: number
  deadline: number
  since: number
  taken: number
}

interface Step {
  waiter: Waiting
  want: Want
}

interface ModelCounter {
  name: string
  plain: string
  scope: { company: string; branch: string; period: string }
  last: string
  free: string[]
  gaps: { from: string; to: string; count: number; kind: string }[]
  /** Above 0: restored from this index, and nobody has said yet up to where its numbers are in use. */
  heldFrom: number
  /** Of the last document of a chain. */
  hash?: string
  /** Where it was before a jump that can be taken back; '': nowhere. */
  jumpedFrom?: string | undefined
  /** The records of the free numbers that this jump took. */
  jumpTook?: ModelCounter['gaps'] | undefined
  /** Each return of a number. One for a violated key counts twice. */
  returns: string[]
  /** Every number that was ever given out, and what became of it. */
  fates: Map<string, 'reserved' | 'inDoubt' | 'free' | 'confirmed' | 'declared' | 'lost'>
}

export interface Delivered {
  session: number
  id: number
  result: Result
}

const refuse = (cause: string, detail: object = {}): Result =>
  ({ ok: false, cause, detail }) as unknown as Result
const invalid = (field: string, value: unknown, code: string): Result =>
  refuse('invalid', { field, value, expectation: { code, values: {} } })
const noPeriod = invalid('scope.period', '', 'period')
const ok = (value: object): Result => ({ ok: true, value }) as unknown as Result

export class Model {
  now = 0
  wall = 0
  term = 0
  token = 0
  taken = 0
  sessions: ModelSession[] = []
  sessionCount = 0
  locks: LockHeld[] = []
  permits: PermitsHeld[] = []
  codes: CodeHeld[] = []
  reserved: Reserved[] = []
  departed: Departed[] = []
  /** How each reservation was settled, by id. */
  settled = new Map<number, string>()
  waiting: Waiting[] = []
  delays: { name: string; until: number; taken: number }[] = []
  leases: { session: ModelSession; owner: string; leaseMs: number; until: number; taken: number }[] = []
  semaphores: { name: string; total: number; explicit: boolean }[] = []
  specs = new Map<string, SequenceSpec>()
  counters: ModelCounter[] = []
  /** Of the last restore: from which index, and the namespaces that have accepted it. */
  chained = new Set<string>()
  /** How many numbers of a sequence a client may skip. */
  jumpMax = new Map<string, number>()
  /** Authorized ranges, by sequence, company and branch. */
  ranges = new Map<string, RequestOf<'sequence.authorize'>['ranges']>()
  loss: { index: number; accepted: Set<string> } | undefined
  /** The numbers that clients saw committed after the restored state, by the counter's key in a table. */
  claims = new Map<string, string[]>()
  /** The number that the ledger has just drawn. The model follows it only where the rules leave a choice. */
  chosen: unknown
  /** Answers of waiting requests, in order. */
  delivered: Delivered[] = []
  /** The request being applied, if it began to wait, and what became of it meanwhile. */
  #current: { waiter?: Waiting; result?: Result } = {}

  begin(timeMs: number, wallMs: number): void {
    this.now = Math.max(this.now, timeMs)
    this.wall = wallMs
    this.#current = {}
    for (;;) {
      const due = [
        ...this.waiting.map((w) => ({ at: w.deadline, taken: w.taken, fire: () => this.#timeout(w) })),
        ...this.reserved.map((r) => ({ at: r.deadline, taken: r.taken, fire: () => this.#freeAgain(r) })),
        ...this.leases.map((l) => ({
          at: l.until,
          taken: l.taken,
          fire: () => void this.#release(l.session, l.owner),
        })),
        ...this.delays.map((d) => ({
          at: d.until,
          taken: d.taken,
          fire: () => {
            this.delays = this.delays.filter((other) => other !== d)
          },
        })),
      ]
        .filter(({ at }) => at <= this.now)
        .sort((a, b) => a.at - b.at || a.taken - b.taken)
      if (due[0] === undefined) return
      due[0].fire()
      this.#settle()
    }
  }

  apply(command: ClientCommand): Result | undefined {
    const { operation, id } = command
    if (operation.op === 'session.open') return this.#open(operation, false)
    if (operation.op === 'session.begin') {
      const opened = this.#open(operation, true)
      if (!opened.ok) return opened
      const { session, ttlMs } = opened.value
      return ok({ session, ttlMs })
    }
    if (operation.op === 'session.resume') {
      const session = this.sessions.find((s) => s.id === operation.session)
      if (session === undefined) return refuse('sessionUnknown', { session: operation.session })
      if (Buffer.from(operation.key).toString('hex') !== session.key || session.detached)
        return refuse('badKey')
      session.generation += 1
      for (const known of [...session.answers.keys()]) {
        if (!operation.outstanding.includes(known)) session.answers.delete(known)
      }
      return ok({ session: session.id, generation: session.generation, ttlMs: session.ttlMs })
    }
    const session = this.sessions.find((s) => s.id === command.session)
    if (session === undefined) return refuse('sessionUnknown', { session: command.session })
    if (command.call !== undefined) return this.#call(session, command, command.call)
    if (session.generation !== command.generation) {
      return refuse('staleGeneration', { generation: session.generation })
    }
    for (const ack of command.acks) session.answers.delete(ack)
    const answer = session.answers.get(id)
    const waits = this.waiting.some((w) => w.session === session && w.id === id)
    if (answer !== undefined || waits) {
      return session.bodies.get(id) === command.body ? answer : refuse('idReused', { id })
    }
    if (id <= session.lastId) return refuse('staleRequest', { id, lastId: session.lastId })
    return this.#first(session, id, command)
  }

  /** The caller's key takes the place of the id. */
  #call(session: ModelSession, command: ClientCommand, { request, leaseMs }: Call): Result | undefined {
    const { operation } = command
    if ('owner' in operation) {
      const { owner } = operation
      const isLeased = this.leases.some((l) => l.session === session && l.owner === owner)
      if (leaseMs > 0 && !isLeased)
        this.leases.push({ session, owner, leaseMs, until: 0, taken: this.#take() })
      this.#renew(session, owner, leaseMs, 'waitMs' in operation ? operation.waitMs : 0)
    }
    const id = session.requests.get(request)
    if (id !== undefined) {
      return session.bodies.get(id) === command.body
        ? session.answers.get(id)
        : refuse('idReused', { request })
    }
    session.requests.set(request, session.lastId + 1)
    return this.#first(session, session.lastId + 1, command)
  }

  #renew(session: ModelSession, owner: string, leaseMs = 0, waitMs = 0): void {
    const lease = this.leases.find((l) => l.session === session && l.owner === owner)
    if (lease === undefined) return
    const all = [...this.waiting, ...this.locks, ...this.permits, ...this.codes, ...this.reserved]
    if (leaseMs > lease.leaseMs || (leaseMs > 0 && !all.some(ownedBy({ session, owner }))))
      lease.leaseMs = leaseMs
    const waits = this.waiting.filter((w) => w.session === session && w.owner === owner)
    // Whoever waits without an end asks again within this time.
    const again = this.now + 30_000
    const ends = waits.map(({ deadline }) => (Number.isFinite(deadline) ? deadline : again))
    lease.until = Math.max(waitMs < 0 ? again : this.now + waitMs, ...ends) + lease.leaseMs
  }

  #release(session: ModelSession, owner: string): number {
    this.leases = this.leases.filter((l) => l.session !== session || l.owner !== owner)
    return this.#giveUp((of) => of.session === session && of.owner === owner, 0, refuse('canceled'))
  }

  #keep(session: ModelSession, alive: readonly string[]): Result {
    for (const owner of alive) this.#renew(session, owner)
    const newest = new Map<string, number>()
    for (const one of [...this.waiting, ...this.locks, ...this.permits, ...this.codes, ...this.reserved]) {
      if (one.session !== session || alive.includes(one.owner)) continue
      newest.set(one.owner, Math.max(newest.get(one.owner) ?? 0, one.taken))
    }
    const old = [...newest].filter(([, taken]) => taken <= session.kept).sort(([, a], [, b]) => a - b)
    for (const [name] of old) this.#release(session, name)
    session.kept = this.taken
    return ok({ released: old.length, young: newest.size - old.length })
  }

  #first(session: ModelSession, id: number, { body, operation }: ClientCommand): Result | undefined {
    session.lastId = id
    session.bodies.set(id, body)
    this.#current = {}
    let result = this.#execute(session, id, operation)
    this.#settle()
    result ??= this.#current.result
    this.#current = {}
    if (result !== undefined && this.sessions.includes(session)) session.answers.set(id, result)
    return result
  }

  expire(id: number, generation: number, term: number): void {
    const session = this.sessions.find((s) => s.id === id)
    if (session === undefined || session.generation !== generation || term !== this.term) return
    this.#end(session, session.delayMs, refuse('sessionUnknown', { session: id }))
    this.#settle()
  }

  /** The cluster is restored from what it is now; what it went on to do is lost. */
  recover(index: number): void {
    const before = this.delivered.length
    this.#giveUp(() => true, 0, refuse('canceled'))
    // Nobody is there to hear that he waits no more.
    this.delivered.length = before
    this.sessions = []
    this.leases = []
    this.token += 2 ** 40
    this.sessionCount += 2 ** 32
    this.term += 1_000_000
    this.loss = { index, accepted: new Set() }
    for (const departed of this.departed) departed.isRestored = true
    for (const counter of this.counters) {
      if (counter.heldFrom === 0) {
        counter.heldFrom = index
        counter.jumpedFrom = undefined
      }
      const spec = this.specs.get(counter.name)!
      for (const value of counter.free) {
        counter.fates.set(value, 'lost')
        const before = counter.gaps.at(-1)
        // What lies side by side becomes one record.
        if (before?.kind === 'lost' && !this.#closed.has(before) && after(before.to, spec) === value) {
          before.to = value
          before.count += 1
        } else counter.gaps.push({ from: value, to: value, count: 1, kind: 'lost' })
      }
      counter.free = []
      for (const gap of counter.gaps) this.#closed.add(gap)
    }
  }

  /** Gap records of earlier steps. */
  readonly #closed = new Set<object>()

  // --- sessions ---

  #open(operation: Omit<RequestOf<'session.open'>, 'op'>, detached: boolean): Result {
    const key = Buffer.from(operation.key).toString('hex')
    let session = this.sessions.find((s) => s.key === key)
    if (session === undefined) {
      this.sessionCount += 1
      session = {
        id: this.sessionCount,
        key,
        namespace: operation.namespace,
        client: operation.client,
        ttlMs: operation.ttlMs,
        delayMs: operation.lockDelayMs,
        codesMax: operation.codesMax,
        generation: 1,
        lastId: 0,
        answers: new Map(),
        bodies: new Map(),
        detached,
        requests: new Map(),
        kept: 0,
      }
      this.sessions.push(session)
    } else {
      const { client, codesMax, delayMs: have } = session
      const { lockDelayMs: want } = operation
      // The test's keys go with a namespace, a client and all else.
      if (have !== want) return refuse('idReused', { field: 'lockDelayMs', have, want })
      deepStrictEqual([client, codesMax], [operation.client, operation.codesMax])
    }
    return ok({ session: session.id, generation: session.generation, ttlMs: session.ttlMs })
  }

  #end(session: ModelSession, delayMs: number, waits: Result): void {
    this.sessions = this.sessions.filter((s) => s !== session)
    this.leases = this.leases.filter((l) => l.session !== session)
    this.#giveUp((of) => of.session === session, delayMs, waits)
  }

  /** Ends all waits, then gives back all that is held, oldest first. Returns how much was held. */
  #giveUp(
    isConcerned: (of: { session: ModelSession; owner: string }) => boolean,
    delayMs: number,
    waits: Result,
  ): number {
    for (const waiter of this.waiting.filter(isConcerned)) this.#answer(waiter, waits)
    const held = [
      ...this.locks.filter(isConcerned).map((lock) => ({
        taken: lock.taken,
        end: () => {
          this.locks = this.locks.filter((other) => other !== lock)
          this.#rest(lock.name, delayMs)
        },
      })),
      ...this.permits.filter(isConcerned).map((hold) => ({
        taken: hold.taken,
        end: () => {
          this.permits = this.permits.filter((other) => other !== hold)
        },
      })),
      ...this.codes.filter(isConcerned).map((code) => ({
        taken: code.taken,
        end: () => {
          this.codes = this.codes.filter((other) => other !== code)
        },
      })),
      ...this.reserved.filter(isConcerned).map((r) => ({ taken: r.taken, end: () => this.#freeAgain(r) })),
    ].sort((a, b) => a.taken - b.taken)
    for (const { end } of held) end()
    return held.length
  }

  #rest(name: string, delayMs: number): void {
    if (delayMs === 0) return
    const until = this.now + delayMs
    const present = this.delays.find((d) => d.name === name)
    if (present !== undefined && present.until >= until) return
    this.delays = this.delays.filter((d) => d !== present)
    this.delays.push({ name, until, taken: this.#take() })
  }

  // --- waiting ---

  #take(): number {
    this.taken += 1
    return this.taken
  }

  #answer(waiter: Waiting, result: Result): void {
    this.waiting = this.waiting.filter((w) => w !== waiter)
    if (waiter === this.#current.waiter) {
      this.#current.result = result
      return
    }
    if (this.sessions.includes(waiter.session)) waiter.session.answers.set(waiter.id, result)
    this.delivered.push({ session: waiter.session.id, id: waiter.id, result })
  }

  #timeout(waiter: Waiting): void {
    const want = waiter.wants.find((w) => !this.#isFree(waiter, w))!
    const queued = this.waiting.filter(
      (w) => w !== waiter && w.wants.some((x) => x.name === want.name),
    ).length
    this.#answer(waiter, refuse('timeout', { ...this.#standing(want), queued }))
  }

  #standing(want: Want): object {
    if (want.name.startsWith('l')) return { name: want.plain, holders: this.lockHolders(want.name) }
    const { total } = this.semaphores.find((s) => s.name === want.name)!
    const holders = this.permitHolders(want.name)
    return { name: want.plain, total, used: this.used(want.name), holders }
  }

  #isFree(waiter: Waiting, want: Want): boolean {
    const isFirst =
      this.#passing.has(waiter) ||
      !this.waiting.some((w) => w.taken < waiter.taken && w.wants.some((x) => x.name === want.name))
    if (want.name.startsWith('m')) {
      const { total } = this.semaphores.find((s) => s.name === want.name)!
      return isFirst && this.used(want.name) + want.permits <= total
    }
    const holders = this.locks.filter((h) => h.name === want.name)
    const mine = holders.find((h) => h.session === waiter.session && h.owner === waiter.owner)
    const rests = this.delays.some((d) => d.name === want.name)
    if (mine !== undefined) {
      if (mine.mode === 'exclusive' || want.mode === 'shared') return true
      return holders.length === 1 && !rests
    }
    return isFirst && !rests && !holders.some((h) => want.mode === 'exclusive' || h.mode === 'exclusive')
  }

  /** Who waits and may have come to stand in a circle in this step. */
  #suspects: { session: ModelSession; owner: string }[] = []

  /** Those that wait only for holders. */
  readonly #passing = new WeakSet<Waiting>()

  #settle(): void {
    do {
      this.#grantAll()
      const suspect = this.#suspects.shift()
      if (suspect !== undefined) this.#breakCycles(suspect, () => this.waiting.filter(ownedBy(suspect)))
    } while (this.#suspects.length > 0)
  }

  #grantAll(): void {
    for (;;) {
      const waiter = this.waiting.find((w) => w.wants.every((want) => this.#isFree(w, want)))
      if (waiter === undefined) return
      const { session, owner, wants } = waiter
      this.waiting = this.waiting.filter((w) => w !== waiter)
      const result = wants[0]!.name.startsWith('l')
        ? this.#grantLocks(session, owner, wants, waiter.lines!)
        : this.#grantPermits(session, owner, wants[0]!.name, wants[0]!.permits)
      this.#answer(waiter, result)
      this.#suspect({ session, owner })
    }
  }

  #suspect(who: { session: ModelSession; owner: string }): void {
    if (this.waiting.some(ownedBy(who))) this.#suspects.push(who)
  }

  #wait(waiter: Omit<Waiting, 'taken' | 'deadline' | 'since'>): undefined {
    const started = {
      ...waiter,
      taken: this.#take(),
      deadline: waiter.waitMs < 0 ? Number.POSITIVE_INFINITY : this.now + waiter.waitMs,
      since: this.wall,
    }
    this.waiting.push(started)
    this.#current.waiter = started
    this.#breakCycles(started, () => this.waiting.filter((w) => w === started))
    return undefined
  }

  #breakCycles(who: { session: ModelSession; owner: string }, starts: () => Waiting[]): void {
    for (;;) {
      const cycle = this.#anyCycle(who, starts())
      if (cycle === undefined) return
      const isHeldUp = cycle.map(({ waiter, want }, at) =>
        this.#blockers(waiter, want).some(ownedBy(cycle[(at + 1) % cycle.length]!.waiter)),
      )
      const passer = cycle.find(
        ({ want }, at) => want.name.startsWith('l') && !isHeldUp[at] && isHeldUp.at(at - 1),
      )
      if (passer !== undefined) {
        this.#pass(passer.waiter)
        this.#grantAll()
        continue
      }
      const victim = [...cycle].sort(
        (a, b) => a.waiter.priority - b.waiter.priority || b.waiter.taken - a.waiter.taken,
      )[0]!.waiter
      const members = cycle.map(({ waiter: w, want }) => ({
        session: w.session.id,
        owner: w.owner,
        name: want.plain,
      }))
      this.#answer(victim, refuse('deadlock', { cycle: members }))
      this.#grantAll()
    }
  }

  #pass(waiter: Waiting): void {
    this.#passing.add(waiter)
    for (const own of this.waiting.filter(ownedBy(waiter))) {
      const isRival = own.wants.some((x) => waiter.wants.some(({ name }) => name === x.name))
      if (isRival && own.taken < waiter.taken) this.#pass(own)
    }
  }

  /** A shortest circle through something that `who` holds; or through one of `starts` and who stands behind it. */
  #anyCycle(who: { session: ModelSession; owner: string }, starts: Waiting[]): Step[] | undefined {
    const together = this.#cycle(who, starts)
    if (together !== undefined) return together
    for (const start of starts) {
      const alone = this.#cycle(who, [start])
      if (alone !== undefined) return alone
    }
    return undefined
  }

  #cycle(who: { session: ModelSession; owner: string }, starts: Waiting[]): Step[] | undefined {
    type Path = { waiter: Waiting; before: Step[] }
    const paths = starts.map((waiter): Path => ({ waiter, before: [] }))
    const seen = new Set(starts)
    for (let path = paths.shift(); path !== undefined; path = paths.shift()) {
      const { waiter, before } = path
      for (const want of waiter.wants) {
        const here = [...before, { waiter, want }]
        const follow = (next: Waiting): void => {
          if (seen.has(next)) return
          seen.add(next)
          paths.push({ waiter: next, before: here })
        }
        for (const holder of this.#blockers(waiter, want)) {
          if (ownedBy(who)(holder)) return here
          for (const w of this.waiting) {
            if (w.session === holder.session && w.owner === holder.owner) follow(w)
          }
        }
        const isMine =
          want.name.startsWith('l') &&
          this.locks.some(
            (h) => h.name === want.name && h.session === waiter.session && h.owner === waiter.owner,
          )
        if (isMine || this.#passing.has(waiter)) continue
        // Those further ahead are met through one who waits for its turn here as well.
        const ahead = this.waiting
          .filter((w) => w.taken < waiter.taken && w.wants.some((x) => x.name === want.name))
          .reverse()
        const isInTurn = (w: Waiting): boolean =>
          !this.#passing.has(w) && !this.locks.some((h) => h.name === want.name && ownedBy(w)(h))
        const last = ahead.findIndex(isInTurn)
        for (const w of last < 0 ? ahead : ahead.slice(0, last + 1)) {
          if (starts.length === 1 && w === starts[0]) return here
          follow(w)
        }
      }
    }
    return undefined
  }

  /** Nobody waits in a circle between two steps. */
  checkNoCircle(): void {
    for (const waiter of this.waiting) {
      const cycle = this.#anyCycle(waiter, this.waiting.filter(ownedBy(waiter)))
      if (cycle === undefined) continue
      const members = cycle.map(
        ({ waiter: w, want }) => `${w.session.id}/${w.owner} (${w.id}) for ${want.plain}`,
      )
      throw new Error(`they wait in a circle: ${members.join(', ')}`)
    }
  }

  #blockers(waiter: Waiting, want: Want): { session: ModelSession; owner: string }[] {
    const isOther = (h: { session: ModelSession; owner: string }): boolean =>
      h.session !== waiter.session || h.owner !== waiter.owner
    if (want.name.startsWith('l')) {
      return this.locks.filter(
        (h) => h.name === want.name && isOther(h) && (want.mode === 'exclusive' || h.mode === 'exclusive'),
      )
    }
    const { total } = this.semaphores.find((s) => s.name === want.name)!
    const here = this.permits.filter((h) => h.name === want.name)
    const own = here.find((h) => !isOther(h))?.permits ?? 0
    return here.filter((h) => isOther(h) && total - own - h.permits < want.permits)
  }

  // --- operations ---

  #execute(session: ModelSession, id: number, operation: CommandRequest): Result | undefined {
    const key = (plain: string): string => `${session.namespace}\0${plain}`
    const isMine = (h: { session: ModelSession; owner: string }, owner: string): boolean =>
      h.session === session && h.owner === owner
    switch (operation.op) {
      case 'session.close':
        this.#end(session, 0, refuse('canceled'))
        return ok({})
      case 'session.renew':
        return ok({ ttlMs: session.ttlMs })
      case 'owner.keep':
        return this.#keep(session, operation.owners)
      case 'owner.release':
        return ok({ released: this.#release(session, operation.owner) })
      case 'session.end': {
        const ending = this.sessions.find((s) => s.id === operation.session)
        if (ending === undefined) return invalid('session', operation.session, 'openSession')
        this.#end(ending, ending.delayMs, refuse('sessionUnknown', { session: ending.id }))
        return ok({})
      }
      case 'holding.forceRelease': {
        const { kind, name: plain, session: from } = operation
        const isMeant = (prefix: string) => (h: { name: string; session: ModelSession }) =>
          h.name === `${prefix}${key(plain)}` && (from === undefined || h.session.id === from)
        const locks = kind === 'lock' ? this.locks.filter(isMeant('l')) : []
        const permits = kind === 'semaphore' ? this.permits.filter(isMeant('m')) : []
        const codes = kind === 'code' ? this.codes.filter(isMeant('')) : []
        const ended = [...locks, ...permits, ...codes]
        if (ended.length === 0) {
          const holders = {
            lock: () => this.lockHolders(`l${key(plain)}`),
            semaphore: () => this.permitHolders(`m${key(plain)}`),
            code: () => this.codes.filter((c) => c.name === key(plain)).map((c) => this.codeHolder(c)),
          }[kind]()
          return refuse('notHeld', {
            name: plain,
            ...(holders.length > 0 && { holders, holderCount: holders.length }),
          })
        }
        this.locks = this.locks.filter((h) => !locks.includes(h))
        this.permits = this.permits.filter((h) => !permits.includes(h))
        this.codes = this.codes.filter((h) => !codes.includes(h))
        for (const hold of [...locks, ...permits]) this.#suspect(hold)
        return ok({ ended: ended.length })
      }
      case 'request.cancel': {
        const waiter = this.waiting.find((w) => w.session === session && w.id === operation.request)
        if (waiter !== undefined) this.#answer(waiter, refuse('canceled'))
        return ok({ canceled: waiter !== undefined })
      }
      case 'lock.acquire':
        return this.#acquire(session, id, operation)
      case 'lock.release': {
        const holds: LockHeld[] = []
        for (const plain of operation.names) {
          const hold = this.locks.find((h) => h.name === `l${key(plain)}` && isMine(h, operation.owner))
          if (hold === undefined || this.#isStale(hold, operation.token)) {
            return refuse('notHolder', { name: plain, holders: this.lockHolders(`l${key(plain)}`) })
          }
          holds.push(hold)
        }
        for (const hold of new Set(holds)) {
          hold.grants.splice(hold.grants.indexOf(operation.mode ?? 'shared'), 1)
          if (hold.grants.length === 0) this.#suspect(hold)
          else this.#shareIfAllDo(hold)
        }
        this.locks = this.locks.filter((h) => h.grants.length > 0)
        return ok({ counts: holds.map((h) => h.grants.length) })
      }
      case 'lock.downgrade': {
        const holds: LockHeld[] = []
        for (const plain of operation.names) {
          const hold = this.locks.find((h) => h.name === `l${key(plain)}` && isMine(h, operation.owner))
          if (hold === undefined || this.#isStale(hold, operation.token)) {
            return refuse('notHolder', { name: plain, holders: this.lockHolders(`l${key(plain)}`) })
          }
          holds.push(hold)
        }
        const { token, mode } = operation
        const exclusive = [...new Set(holds)].filter((h) => h.mode === 'exclusive')
        for (const hold of exclusive) {
          const { grants } = hold
          const wasShared = mode === 'shared' || (token !== undefined && token < hold.upgradeToken)
          if (token === undefined && mode === undefined) grants.fill('shared')
          else if (!wasShared || !grants.includes('shared')) grants[grants.indexOf('exclusive')] = 'shared'
          this.#shareIfAllDo(hold)
        }
        return ok({ downgraded: exclusive.filter((h) => h.mode === 'shared').length })
      }
      case 'code.reserve': {
        const { code, owner } = operation
        const held = this.codes.find((c) => c.name === key(code))
        if (held !== undefined) {
          if (isMine(held, owner)) return ok({ reserved: true })
          return refuse('codeHeld', { code, holder: this.codeHolder(held) })
        }
        if (this.codes.filter((c) => c.session === session).length >= session.codesMax) {
          return refuse('codesExceeded', { max: session.codesMax })
        }
        this.codes.push({ name: key(code), session, owner, since: this.wall, taken: this.#take() })
        return ok({ reserved: true })
      }
      case 'code.release': {
        const held = this.codes.find((c) => c.name === key(operation.code) && isMine(c, operation.owner))
        this.codes = this.codes.filter((c) => c !== held)
        return ok({ released: held !== undefined })
      }
      case 'code.releaseAll': {
        const mine = this.codes.filter((c) => isMine(c, operation.owner))
        this.codes = this.codes.filter((c) => !mine.includes(c))
        return ok({ released: mine.length })
      }
      case 'semaphore.set': {
        const { name: plain, total } = operation
        const name = `m${key(plain)}`
        let semaphore = this.semaphores.find((s) => s.name === name)
        if (semaphore === undefined) {
          semaphore = { name, total, explicit: true }
          this.semaphores.push(semaphore)
        }
        semaphore.total = total
        semaphore.explicit = true
        for (const waiter of this.waiting.filter((w) => w.wants[0]!.name === name)) {
          const { permits } = waiter.wants[0]!
          if (permits > total) {
            this.#answer(waiter, refuse('permitsExceedTotal', { name: plain, permits, total }))
          }
        }
        for (const hold of this.permits.filter((h) => h.name === name)) this.#suspect(hold)
        return ok({ total, used: this.used(name) })
      }
      case 'semaphore.delete': {
        const semaphore = this.semaphores.find((s) => s.name === `m${key(operation.name)}`)
        const deleted = semaphore?.explicit === true
        if (semaphore !== undefined) semaphore.explicit = false
        return ok({ deleted })
      }
      case 'semaphore.acquire':
        return this.#acquirePermits(session, id, operation)
      case 'semaphore.release': {
        const { name: plain, permits, owner } = operation
        const name = `m${key(plain)}`
        const hold = this.permits.find((h) => h.name === name && isMine(h, owner))
        if (hold === undefined || hold.permits < permits) {
          return refuse('notHolder', { name: plain, holders: this.permitHolders(name) })
        }
        hold.permits -= permits
        this.permits = this.permits.filter((h) => h.permits > 0)
        return ok({ held: hold.permits })
      }
      case 'sequence.checkTable':
        if (operation.committed === undefined) throw new Error('the model counts no rows of a table')
        for (const { counter, value } of operation.committed) this.#claim(session, counter, value)
        return ok({})
      default:
        return this.#sequence(session, operation)
    }
  }

  #isStale(hold: LockHeld, token: number | undefined): boolean {
    return token !== undefined && (token < hold.firstToken || token > this.token)
  }

  #shareIfAllDo(hold: LockHeld): void {
    if (hold.mode === 'shared' || hold.grants.includes('exclusive')) return
    hold.mode = 'shared'
    this.#suspect(hold)
  }

  #acquire(session: ModelSession, id: number, operation: RequestOf<'lock.acquire'>): Result | undefined {
    const { owner, waitMs, priority } = operation
    const lines = operation.locks.map(({ name }) => name)
    const wants = [...new Set(lines)].map((name): Want => {
      const isExclusive = operation.locks.some((line) => line.name === name && line.mode === 'exclusive')
      const mode = isExclusive ? 'exclusive' : 'shared'
      return { name: `l${session.namespace}\0${name}`, plain: name, mode, permits: 0 }
    })
    let isUpgrade = false
    for (const { name, plain, mode } of wants) {
      const holders = this.locks.filter((h) => h.name === name)
      const mine = holders.find((h) => h.session === session && h.owner === owner)
      if (mine?.mode !== 'shared' || mode !== 'exclusive') continue
      isUpgrade = true
      if (holders.length > 1) return refuse('upgrade', { name: plain, holders: this.lockHolders(name) })
    }
    const asker = { session, owner, wants, lines, id, waitMs, priority }
    const now = { ...asker, deadline: 0, since: 0, taken: Number.POSITIVE_INFINITY }
    const waitsForAsker = (other: Waiting) =>
      other.wants.some((want) => this.#blockers(other, want).some(ownedBy(asker)))
    const passes = (want: Want) =>
      this.#isFree({ ...now, taken: 0 }, want) &&
      !this.waiting.filter(ownedBy(asker)).some((own) => own.wants.some(({ name }) => name === want.name)) &&
      this.waiting.some((other) => other.wants.some(({ name }) => name === want.name) && waitsForAsker(other))
    const barred = wants.filter((want) => !this.#isFree(now, want))
    const blocked = barred.find((want) => !passes(want))
    if (blocked === undefined) {
      if (barred.length > 0) this.#suspect(asker)
      return this.#grantLocks(session, owner, wants, lines)
    }
    if (waitMs !== 0 && !isUpgrade) return this.#wait(asker)
    const rest = this.delays.find((d) => d.name === blocked.name)
    if (this.#blockers(now, blocked).length === 0 && rest !== undefined) {
      return refuse('lockDelay', { name: blocked.plain, remainingMs: rest.until - this.now })
    }
    const queued = this.waiting.filter((w) => w.wants.some((x) => x.name === blocked.name)).length
    return refuse('held', { ...this.#standing(blocked), queued })
  }

  #grantLocks(session: ModelSession, owner: string, wants: Want[], lines: string[]): Result {
    const mine = wants.map((want) => {
      return this.locks.find((h) => h.name === want.name && h.session === session && h.owner === owner)
    })
    const isReentrance = mine.every(
      (h, at) => h !== undefined && (h.mode === 'exclusive' || wants[at]!.mode === 'shared'),
    )
    if (!isReentrance) this.token += 1
    const token = isReentrance ? Math.max(...mine.map((h) => h!.token)) : this.token
    const counts = wants.map(({ name, mode }, at) => {
      const hold = mine[at]
      if (hold === undefined) {
        this.locks.push({
          name,
          session,
          owner,
          mode,
          token,
          firstToken: token,
          upgradeToken: 0,
          grants: [mode],
          since: this.wall,
          taken: this.#take(),
        })
        return 1
      }
      hold.grants.push(mode)
      hold.token = token
      if (mode === 'exclusive' && hold.mode === 'shared') {
        this.#suspect({ session, owner })
        hold.mode = mode
        hold.upgradeToken = token
      }
      return hold.grants.length
    })
    return ok({ token, counts: lines.map((line) => counts[wants.findIndex(({ plain }) => plain === line)]) })
  }

  #acquirePermits(
    session: ModelSession,
    id: number,
    operation: RequestOf<'semaphore.acquire'>,
  ): Result | undefined {
    const { owner, name: plain, permits, waitMs } = operation
    const name = `m${session.namespace}\0${plain}`
    this.#forgetIdle()
    const semaphore = this.semaphores.find((s) => s.name === name)
    const total = semaphore?.total ?? operation.total
    if (total === undefined) return refuse('unknownSemaphore', { name: plain })
    if (permits > total) return refuse('permitsExceedTotal', { name: plain, permits, total })
    if (semaphore === undefined) this.semaphores.push({ name, total, explicit: false })
    const want: Want = { name, plain, mode: 'shared', permits }
    const queue = this.waiting.filter((w) => w.wants[0]!.name === name)
    if (queue.length === 0 && this.used(name) + permits <= total) {
      return this.#grantPermits(session, owner, name, permits)
    }
    if (waitMs === 0) return refuse('noPermits', { ...this.#standing(want), queued: queue.length })
    return this.#wait({ session, owner, id, wants: [want], waitMs, priority: 0 })
  }

  #grantPermits(session: ModelSession, owner: string, name: string, permits: number): Result {
    this.token += 1
    let hold = this.permits.find((h) => h.name === name && h.session === session && h.owner === owner)
    if (hold === undefined) {
      hold = { name, session, owner, permits: 0, token: 0, since: this.wall, taken: this.#take() }
      this.permits.push(hold)
    }
    hold.permits += permits
    hold.token = this.token
    return ok({ token: hold.token, held: hold.permits })
  }

  // --- sequences ---

  #sequence(session: ModelSession, operation: CommandRequest): Result {
    if (
      !('name' in operation) ||
      operation.op === 'sequence.bind' ||
      operation.op === 'sequence.declareLost' ||
      operation.op === 'sequence.documented' ||
      operation.op === 'sequence.expect' ||
      operation.op === 'sequence.close' ||
      operation.op === 'sequence.remove' ||
      operation.op === 'sequence.settle' ||
      operation.op === 'sequence.emergencyUse'
    ) {
      throw new Error(`the model does not know ${operation.op}`)
    }
    const key = `${session.namespace}\0${operation.name}`
    if (operation.op === 'sequence.define') {
      const { spec } = operation
      const have = this.specs.get(key)
      const isAuthorized = [...this.ranges.keys()].some((place) => place.startsWith(`${key} `))
      if (have !== undefined && (isAuthorized || this.counters.some((c) => c.name === key))) {
        const differs = differsIn(have, spec)
        if (differs !== undefined) return differs
      }
      this.specs.set(key, spec)
      return ok({ created: have === undefined })
    }
    if (operation.op === 'sequence.accept') {
      const { namespace } = session
      if (operation.name !== '' && !this.specs.has(key))
        return refuse('unknownSequence', { name: operation.name })
      const held = this.counters.filter(
        (c) =>
          c.heldFrom > 0 && (operation.name === '' ? c.name.startsWith(`${namespace}\0`) : c.name === key),
      )
      const [claimed] = held
        .filter((c) => this.#claimed(c))
        .sort((a, b) => (counterKey(a) < counterKey(b) ? -1 : 1))
      if (claimed !== undefined) {
        const { plain: name, heldFrom, last, scope } = claimed
        return refuse('sequenceHeld', { name, heldFrom, last, committed: this.#claimed(claimed), ...scope })
      }
      for (const counter of held) this.#goOn(counter)
      if (operation.name === '') this.loss?.accepted.add(namespace)
      return ok({ count: held.length })
    }
    if (operation.op === 'sequence.configure') {
      if (!this.specs.has(key)) return refuse('unknownSequence', { name: operation.name })
      if (operation.chained && this.specs.get(key)!.kind !== 'gapless') {
        return refuse('wrongKind', { name: operation.name, kind: 'fast', wanted: 'gapless' })
      }
      if (operation.chained === true) this.chained.add(key)
      if (operation.chained === false) this.chained.delete(key)
      if (operation.jumpMax !== undefined) this.jumpMax.set(key, operation.jumpMax)
      return ok({})
    }
    if (!('scope' in operation)) throw new Error(`the model does not know ${JSON.stringify(operation)}`)
    const { name: plain, owner } = operation
    const given = 'spec' in operation ? operation.spec : undefined
    const have = this.specs.get(key)
    if (have !== undefined && given !== undefined) {
      const differs = differsIn(have, given)
      if (differs !== undefined) return differs
    }
    const spec = have ?? given
    if (spec === undefined) return refuse('unknownSequence', { name: plain })
    const scope = this.fillScope(spec, operation.scope)
    const counter = this.counters.find((c) => c.name === key && sameScope(c.scope, scope))
    if (spec.reset === 'never' && scope.period !== '')
      return invalid('scope.period', scope.period, 'noPeriod')
    const seed = 'seedIfAbsent' in operation && counter === undefined ? operation.seedIfAbsent : undefined
    const isAccepted = this.loss === undefined || this.loss.accepted.has(session.namespace)
    const heldFrom = counter?.heldFrom ?? (isAccepted ? 0 : this.loss!.index)
    const held =
      heldFrom === 0
        ? undefined
        : refuse('sequenceHeld', { name: plain, heldFrom, ...(counter && { last: counter.last }) })
    /** A held draw leaves its definition, because the backup may lack it. */
    const define = (refusal: Result): Result => {
      this.specs.set(key, spec)
      return refusal
    }
    const fresh = (): string | undefined => {
      const before = counter?.last ?? seed
      return before === undefined ? spec.start : after(before, spec)
    }
    const move = (value: string): ModelCounter => {
      this.specs.set(key, spec)
      if (counter !== undefined) {
        counter.last = value
        counter.jumpedFrom = undefined
        return counter
      }
      const made = {
        name: key,
        plain,
        scope,
        last: value,
        free: [],
        gaps: [],
        returns: [],
        heldFrom,
        fates: new Map(),
      }
      this.counters.push(made)
      return made
    }
    switch (operation.op) {
      case 'sequence.next': {
        if (spec.kind !== 'fast') return refuse('wrongKind', { name: plain, kind: spec.kind, wanted: 'fast' })
        if (held !== undefined) return define(held)
        const first = fresh()
        let last = first
        for (let n = 1; n < operation.count && last !== undefined; n += 1) last = after(last, spec)
        if (first === undefined || last === undefined) {
          return refuse('overflow', { name: plain, last: counter?.last ?? seed ?? '', width: spec.width })
        }
        const made = move(last)
        for (let v: string | undefined = first; v !== undefined && v <= last; v = after(v, spec)) {
          if (made.fates.has(v)) throw new Error(`${v} was issued twice`)
          made.fates.set(v, 'confirmed')
        }
        return ok({ first, last, count: operation.count, prefix: spec.prefix, period: scope.period })
      }
      case 'sequence.reserve': {
        if (spec.kind !== 'gapless') {
          return refuse('wrongKind', { name: plain, kind: spec.kind, wanted: 'gapless' })
        }
        if (held !== undefined) return define(held)
        const isChained = this.chained.has(key)
        const { database } = operation
        if (isChained && database !== undefined) return invalid('name', plain, 'unchainedInDatabase')
        if (isChained && operation.confirm !== undefined) return refuse('needsHash', { name: plain })
        const before = isChained ? this.#openIn(counter) : undefined
        if (before !== undefined)
          return refuse('chainOpen', { name: plain, ...before, namespace: session.namespace, ...scope })
        const ranges = this.ranges.get(`${key} ${scope.company} ${scope.branch}`)
        const drawn = ranges && this.#draw(ranges, spec, counter, fresh())
        if (drawn !== undefined && 'cause' in drawn) {
          return refuse(drawn.cause, { name: plain, last: counter?.last ?? '', ...drawn.more })
        }
        const reissued = drawn === undefined ? this.#offered(counter)[0] : drawn.back
        const value = reissued ?? (drawn === undefined ? fresh() : drawn.value)
        if (value === undefined) {
          return refuse('overflow', { name: plain, last: counter?.last ?? seed ?? '', width: spec.width })
        }
        const made = reissued === undefined ? move(value) : counter!
        made.free = made.free.filter((v) => v !== reissued)
        if (drawn !== undefined) {
          made.free = made.free.filter((v) => !drawn.passed.some((gap) => gap.all.includes(v)))
          for (const { all, kind } of drawn.passed) {
            made.gaps.push({ from: all[0]!, to: all.at(-1)!, count: all.length, kind })
            for (const v of all) made.fates.set(v, 'declared')
          }
        }
        if (reissued === undefined && made.fates.has(value)) throw new Error(`${value} was issued twice`)
        if (reissued !== undefined && made.fates.get(value) !== 'free')
          throw new Error(`${value} was not free`)
        made.fates.set(value, 'reserved')
        const ttl = operation.ttlMs ?? spec.reservationTtlMs
        const deadline = ttl === 0 ? Number.POSITIVE_INFINITY : this.now + ttl
        this.reserved.push({
          id: 0,
          counter: made,
          value,
          session,
          owner,
          deadline,
          database,
          taken: this.#take(),
        })
        const confirmed = operation.confirm?.filter((number) => {
          const isOther = (open: { counter: unknown; value: string; id: number }) =>
            open.counter !== made || open.value !== number.value || open.id !== number.id
          if ([...this.reserved, ...this.departed].every(isOther)) return false
          this.reserved = this.reserved.filter(isOther)
          this.departed = this.departed.filter(isOther)
          this.settled.set(number.id, `sequence.confirm ${key} ${JSON.stringify(scope)} ${number.value}`)
          made.fates.set(number.value, 'confirmed')
          return true
        })
        const expires = ttl === 0 ? {} : { expiresInMs: ttl }
        const prefix = drawn?.prefix || spec.prefix
        return ok({
          value,
          prefix,
          period: scope.period,
          ...expires,
          reissued: reissued !== undefined,
          ...(confirmed && { confirmed: confirmed.length }),
          ...(database && { row: { counter: tableKey(made), reservedMs: this.wall } }),
          ...(isChained && { previous: made.hash ?? '' }),
        })
      }
      case 'sequence.confirm':
      case 'sequence.link':
      case 'sequence.rollback':
      case 'sequence.depart': {
        const { value, id, op } = operation
        if (spec.kind !== 'gapless') {
          return refuse('wrongKind', { name: plain, kind: spec.kind, wanted: 'gapless' })
        }
        if (spec.reset !== 'never' && !operation.scope.period) return noPeriod
        const end = op === 'sequence.link' ? 'sequence.confirm' : op
        const mine = this.reserved.find((r) => {
          const isMine = id === undefined ? r.session === session && r.owner === owner : r.id === id
          return r.counter === counter && r.value === value && isMine
        })
        const sent = this.departed.find((d) => {
          const isMine = id === undefined ? d.session === session.id && d.owner === owner : d.id === id
          return d.counter === counter && d.value === value && isMine
        })
        const open = mine ?? sent
        if (counter === undefined || open === undefined) {
          if (
            id !== undefined &&
            this.settled.get(id) === `${end} ${key} ${JSON.stringify(scope)} ${value}`
          ) {
            return ok({ value })
          }
          const fate = counter?.fates.get(value)
          // A value of another counter, such as 1E, can sort inside a gap although this counter skips it.
          const isInGap = counter?.gaps.some((g) => g.kind !== 'jump' && g.from <= value && value <= g.to)
          const isLost = fate === undefined ? isInGap : fate !== 'confirmed'
          return refuse(isLost ? 'reservationLost' : 'notReserved', { name: plain, value })
        }
        if (op === 'sequence.confirm' && this.chained.has(key)) return refuse('needsHash', { name: plain })
        if (op === 'sequence.link' && !this.chained.has(key)) {
          return invalid('name', plain, 'chained')
        }
        const isAnswered =
          sent?.database !== undefined && 'database' in operation && operation.database === sent.database
        if (op === 'sequence.rollback' && sent !== undefined && !operation.evidence && !isAnswered) {
          return refuse('inDoubt', { name: plain, value, id: sent.id })
        }
        this.reserved = this.reserved.filter((r) => r !== mine)
        if (op === 'sequence.depart') {
          // Whoever asks by id: the number was its holder's.
          if (mine !== undefined) this.#doubt(mine, mine.id)
          if (sent !== undefined) sent.database = undefined
          return ok({ value, id: open.id })
        }
        this.departed = this.departed.filter((d) => d !== sent)
        this.settled.set(open.id, `${end} ${key} ${JSON.stringify(scope)} ${value}`)
        if (op === 'sequence.link') counter.hash = operation.hash
        if (end === 'sequence.confirm') counter.fates.set(value, 'confirmed')
        else if (sent?.isRestored) {
          counter.fates.set(value, 'lost')
          const gap = { from: value, to: value, count: 1, kind: 'lost' }
          counter.gaps.push(gap)
          this.#closed.add(gap)
        } else if (mine?.isInUse) this.#doubt(mine, 0)
        else this.#nowFree(counter, value)
        if (op === 'sequence.rollback' && operation.evidence === 'duplicateKey') counter.returns.push(value)
        return ok({ value })
      }
      case 'sequence.ensureAtLeast':
      case 'sequence.set': {
        const { value } = operation
        const isSet = operation.op === 'sequence.set'
        // Setting a running counter to a client's claim that it has already passed only clears that claim.
        const largestClaim = counter && this.claims.get(tableKey(counter))?.at(-1)
        if (isSet && counter?.heldFrom === 0 && value < counter.last && value === largestClaim) {
          this.#goOn(counter)
          return ok({ value })
        }
        const committed = counter && this.#claimed(counter)
        if (isSet && committed !== undefined && value < committed)
          return refuse('backwards', { name: plain, last: committed, value, committed })
        if (counter !== undefined && value <= counter.last) {
          if (
            isSet &&
            value < counter.last &&
            !counter.free.includes(value) &&
            counter.fates.get(value) !== 'reserved'
          )
            return refuse('backwards', { name: plain, last: counter.last, value })
          const took = this.#takeInUse(counter, value)
          counter.jumpTook?.push(...took)
          if (!isSet) return ok({ value: counter.last, moved: took.length > 0 })
          this.#goOn(counter)
          return ok({ value })
        }
        const from = counter === undefined ? undefined : after(counter.last, spec)
        let count = 0
        for (let v = from; v !== undefined && v <= value; v = after(v, spec)) count += 1
        const max = this.jumpMax.get(key) ?? 1_000
        if (!isSet && counter !== undefined && count > max) {
          return refuse('jumpTooFar', { name: plain, last: counter.last, value, count, max })
        }
        const before = counter?.last ?? ''
        const took = counter && this.#takeInUse(counter, value)
        const made = move(value)
        made.jumpTook = took?.length ? took : undefined
        if (heldFrom === 0) made.jumpedFrom = before
        const kind = heldFrom > 0 ? 'lost' : 'jump'
        if (from !== undefined && count > 0) {
          const gap = { from, to: value, count, kind }
          made.gaps.push(gap)
          this.#closed.add(gap)
        }
        if (kind === 'lost')
          for (let v = from; v !== undefined && v <= value; v = after(v, spec)) made.fates.set(v, kind)
        if (isSet) this.#goOn(made)
        return isSet ? ok({ value }) : ok({ value, moved: true })
      }
      case 'sequence.authorize': {
        const place = `${key} ${scope.company} ${scope.branch}`
        this.specs.set(key, spec)
        if (operation.ranges.length === 0) this.ranges.delete(place)
        else this.ranges.set(place, operation.ranges)
        const all = operation.ranges.flatMap(({ from, to }) => numbersIn(from, to, spec))
        return ok({ count: all.filter((v) => v > (counter?.last ?? '')).length })
      }
      case 'sequence.undo': {
        if (spec.reset !== 'never' && !operation.scope.period) return noPeriod
        if (counter?.jumpedFrom === undefined) return refuse('noJump', { name: plain })
        const { jumpedFrom, last, jumpTook = [] } = counter
        counter.gaps = counter.gaps.filter((gap) => gap.to !== last && !jumpTook.includes(gap))
        for (const v of jumpTook.flatMap(({ from, to }) => numbersIn(from, to, spec)))
          this.#nowFree(counter, v)
        counter.jumpedFrom = undefined
        if (jumpedFrom === '') {
          this.counters = this.counters.filter((c) => c !== counter)
          return ok({})
        }
        counter.last = jumpedFrom
        return ok({ last: jumpedFrom })
      }
      case 'sequence.attest':
        throw new Error('the model writes no reports')
      case 'sequence.gap': {
        const { from, to } = operation
        if (spec.kind !== 'gapless') {
          return refuse('wrongKind', { name: plain, kind: spec.kind, wanted: 'gapless' })
        }
        if (spec.reset !== 'never' && !operation.scope.period) return noPeriod
        const sent = this.departed.find((d) => d.counter === counter && d.value === from && from === to)
        if (counter !== undefined && sent !== undefined) {
          this.departed = this.departed.filter((d) => d !== sent)
          counter.fates.set(from, 'declared')
          counter.gaps.push({ from, to, count: 1, kind: 'declared' })
          return ok({ count: 1 })
        }
        const range: string[] = []
        for (let v: string | undefined = from; v !== undefined && v <= to; v = after(v, spec)) range.push(v)
        const isFree =
          counter !== undefined && range.at(-1) === to && range.every((v) => counter.free.includes(v))
        if (!isFree) return refuse('notFree', { name: plain, from, to })
        counter.free = counter.free.filter((v) => !range.includes(v))
        for (const v of range) counter.fates.set(v, 'declared')
        counter.gaps.push({ from, to, count: range.length, kind: 'declared' })
        return ok({ count: range.length })
      }
    }
  }

  /** Number by number: the first that is in a range of today, and the ones that are passed over. */
  #draw(
    ranges: RequestOf<'sequence.authorize'>['ranges'],
    spec: SequenceSpec,
    counter: ModelCounter | undefined,
    next: string | undefined,
  ) {
    const day = new Date(this.wall + spec.utcOffsetMinutes * 60_000).toISOString().slice(0, 10)
    const rangeOf = (v: string) => ranges.find(({ from, to }) => from <= v && v <= to)
    const passed: { all: string[]; kind: string; range: unknown }[] = []
    const pass = (v: string, kind: string, isNext: boolean) => {
      const before = passed.at(-1)
      if (isNext && before?.kind === kind && before.range === rangeOf(v)) before.all.push(v)
      else passed.push({ all: [v], kind, range: rangeOf(v) })
    }
    for (const v of counter?.free ?? []) {
      const range = rangeOf(v)
      if (range === undefined || range.validUntil >= day) continue
      const last = passed.at(-1)?.all.at(-1)
      pass(v, 'expired', last !== undefined && after(last, spec) === v)
    }
    const back = this.#offered(counter).find((v) => {
      const range = rangeOf(v)
      return range !== undefined && range.validFrom <= day && range.validUntil >= day
    })
    if (back !== undefined) return { back, value: back, passed, prefix: rangeOf(back)?.prefix }
    let isExpired = false
    let isFirst = true
    for (let v = next; v !== undefined; v = after(v, spec)) {
      const range = rangeOf(v)
      if (range !== undefined && range.validFrom > day) {
        return { cause: 'rangeExhausted', more: { opensOn: range.validFrom } }
      }
      if (range !== undefined && range.validUntil >= day) {
        return { back: undefined, value: v, passed, prefix: range.prefix }
      }
      if (range !== undefined) isExpired = true
      else if (counter === undefined && isFirst) continue
      pass(v, range === undefined ? 'unauthorized' : 'expired', !isFirst)
      isFirst = false
    }
    return { cause: isExpired ? 'rangeExpired' : 'rangeExhausted', more: {} }
  }

  /** The one document of a chain that is under way. */
  #openIn(counter: ModelCounter | undefined) {
    const mine = this.reserved.find((r) => r.counter === counter)
    if (mine !== undefined) {
      return { value: mine.value, id: mine.id, inDoubt: false, client: mine.session.client }
    }
    const sent = this.departed.find((d) => d.counter === counter)
    return sent && { value: sent.value, id: sent.id, inDoubt: true, client: sent.client }
  }

  #freeAgain(reserved: Reserved): void {
    this.reserved = this.reserved.filter((r) => r !== reserved)
    if (reserved.database !== undefined) this.#doubt(reserved, reserved.id, reserved.database)
    else if (reserved.isInUse) this.#doubt(reserved, 0)
    else this.#nowFree(reserved.counter, reserved.value)
  }

  #doubt({ counter, value, session, owner }: Reserved, id: number, database?: number): void {
    const holder = { session: session.id, client: session.client, owner }
    this.departed.push({ id, counter, value, ...holder, database, isRestored: false })
    counter.fates.set(value, 'inDoubt')
  }

  /** A counter keeps its order unless an open number has come back more than once. A chain always keeps it. */
  #mayPassOver({ name, returns, fates }: ModelCounter): boolean {
    const isOpen = (v: string) => fates.get(v) === 'free' || fates.get(v) === 'reserved'
    return !this.chained.has(name) && returns.some((v, at) => isOpen(v) && returns.indexOf(v) < at)
  }

  /** The free numbers of which a draw takes the first usable one. With none, it takes a new number. */
  #offered(counter: ModelCounter | undefined, chosen = this.chosen): string[] {
    if (counter === undefined) return []
    return chosen && this.#mayPassOver(counter) ? counter.free.filter((v) => v === chosen) : counter.free
  }

  /** A document has `value`. If the counter did not issue that document, all open numbers up to it may be in use too. */
  #takeInUse(counter: ModelCounter, value: string): ModelCounter['gaps'] {
    const isForeign = value > counter.last || counter.free.includes(value)
    const isMeant = (v: string) => v === value || (isForeign && v < value)
    for (const r of this.reserved) if (r.counter === counter && isMeant(r.value)) r.isInUse = true
    const gaps: ModelCounter['gaps'] = []
    for (const v of counter.free.filter(isMeant)) {
      counter.fates.delete(v)
      const before = gaps.at(-1)
      if (before !== undefined && after(before.to, this.specs.get(counter.name)!) === v) {
        before.to = v
        before.count += 1
      } else gaps.push({ from: v, to: v, count: 1, kind: 'jump' })
    }
    counter.free = counter.free.filter((v) => !isMeant(v))
    counter.gaps.push(...gaps)
    return gaps
  }

  /** After a restore, a client has seen this number committed. A counter that is not held goes on after it. */
  #claim(session: ModelSession, key: string, value: string): void {
    const counter = this.counters.find((c) => tableKey(c) === key)!
    const known = this.claims.get(key) ?? []
    if (this.loss === undefined || value <= counter.last || known.includes(value)) return
    this.claims.set(key, [...known, value].sort())
    const { plain: name, scope, heldFrom } = counter
    if (heldFrom === 0)
      this.#sequence(session, { op: 'sequence.ensureAtLeast', owner: '', name, scope, value, reason: '' })
  }

  #claimed(counter: ModelCounter): string | undefined {
    return this.claims.get(tableKey(counter))?.findLast((v) => v > counter.last)
  }

  /** An administrator has said how far the counter has come. */
  #goOn(counter: ModelCounter): void {
    counter.heldFrom = 0
    this.claims.delete(tableKey(counter))
  }

  #nowFree(counter: ModelCounter, value: string): void {
    if (counter.fates.get(value) === 'confirmed') throw new Error(`${value} was confirmed`)
    counter.returns.push(value)
    counter.free.push(value)
    counter.free.sort()
    counter.fates.set(value, 'free')
  }

  fillScope(spec: SequenceSpec, { company, branch, period }: Scope) {
    if (period !== undefined && period !== '') return { company, branch, period }
    const local = new Date(this.wall + spec.utcOffsetMinutes * 60_000).toISOString()
    const length = { never: 0, year: 4, month: 7, day: 10 }[spec.reset]
    return { company, branch, period: local.slice(0, length) }
  }

  /** The ledger gives ids out; each newest reservation learns its own. */
  name(id: number): void {
    const newest = this.reserved.find((r) => r.id === 0)
    if (newest !== undefined) newest.id = id
  }

  // --- what can be seen ---

  used(name: string): number {
    return this.permits.filter((h) => h.name === name).reduce((sum, h) => sum + h.permits, 0)
  }

  #forgetIdle(): void {
    this.semaphores = this.semaphores.filter((s) => {
      return (
        s.explicit ||
        this.permits.some((h) => h.name === s.name) ||
        this.waiting.some((w) => w.wants[0]!.name === s.name)
      )
    })
  }

  lockHolders(name: string) {
    return this.locks
      .filter((h) => h.name === name)
      .map(({ session, owner, mode, token, firstToken, since, grants }) => {
        const holder = { session: session.id, client: session.client, owner, mode, token, sinceMs: since }
        return { ...holder, count: grants.length, ...(firstToken !== token && { firstToken }) }
      })
  }

  permitHolders(name: string) {
    return this.permits
      .filter((h) => h.name === name)
      .map(({ session, owner, permits, token, since }) => {
        const mode = 'shared'
        return {
          session: session.id,
          client: session.client,
          owner,
          mode,
          token,
          sinceMs: since,
          count: permits,
        }
      })
  }

  codeHolder({ session, owner, since }: CodeHeld) {
    const { id, client } = session
    return { session: id, client, owner, mode: 'exclusive', token: 0, sinceMs: since, count: 1 }
  }

  #queue(name: string) {
    return this.waiting
      .filter((w) => w.wants.some((want) => want.name === name))
      .map(({ session, owner, id, since, waitMs, wants }) => {
        const { mode } = wants.find((want) => want.name === name)!
        return { session: session.id, client: session.client, owner, mode, id, sinceMs: since, waitMs }
      })
  }

  /** Everything that reads can tell, in the form in which {@link observe} asks the ledger. */
  observe(namespaces: readonly string[], nextOf: (counter: ModelCounter) => unknown) {
    this.#forgetIdle()
    const lockNames = new Set([
      ...this.locks.map((h) => h.name),
      ...this.waiting.flatMap((w) => w.wants.map((want) => want.name)).filter((n) => n.startsWith('l')),
      ...this.delays.map((d) => d.name),
    ])
    return {
      next: [
        ...this.waiting.map((w) => w.deadline),
        ...this.reserved.map((r) => r.deadline),
        ...this.delays.map((d) => d.until),
        ...this.leases.map((l) => l.until),
      ]
        .filter((at) => at !== Number.POSITIVE_INFINITY)
        .sort((a, b) => a - b)[0],
      sessions: this.sessions.map((s) => ({
        session: s.id,
        generation: s.generation,
        locks: this.locks.filter((h) => h.session === s).length,
        codes: this.codes.filter((c) => c.session === s).length,
        permits: this.permits.filter((h) => h.session === s).reduce((sum, h) => sum + h.permits, 0),
        reservations: this.reserved.filter((r) => r.session === s).length,
        waiting: this.waiting.filter((w) => w.session === s).length,
      })),
      namespaces: namespaces.map((namespace) => ({
        inDoubt: this.departed
          .filter((d) => d.counter.name.startsWith(`${namespace}\0`))
          .sort((a, b) => a.id - b.id)
          .map(({ id, counter, value, session, owner }) => {
            return { id, name: counter.plain, scope: counter.scope, value, session, owner }
          }),
        locks: [...lockNames]
          .filter((name) => name.startsWith(`l${namespace}\0`))
          .sort()
          .map((name) => {
            const rest = this.delays.find((d) => d.name === name)
            return {
              name: name.slice(namespace.length + 2),
              holders: this.lockHolders(name),
              queue: this.#queue(name),
              ...(rest === undefined ? {} : { delayMs: rest.until - this.now }),
            }
          }),
        codes: this.codes
          .filter((c) => c.name.startsWith(`${namespace}\0`))
          .sort((a, b) => (a.name < b.name ? -1 : 1))
          .map((c) => ({ code: c.name.slice(namespace.length + 1), holder: this.codeHolder(c) })),
        semaphores: this.semaphores
          .filter((s) => s.name.startsWith(`m${namespace}\0`))
          .sort((a, b) => (a.name < b.name ? -1 : 1))
          .map((s) => ({
            name: s.name.slice(namespace.length + 2),
            total: s.total,
            used: this.used(s.name),
            explicit: s.explicit,
            holders: this.permitHolders(s.name),
            queue: this.#queue(s.name),
          })),
        counters: this.counters
          .filter((c) => c.name.startsWith(`${namespace}\0`))
          .sort((a, b) => (counterKey(a) < counterKey(b) ? -1 : 1))
          .map((c) => {
            const spec = this.specs.get(c.name)!
            return {
              name: c.plain,
              scope: c.scope,
              spec,
              last: c.last,
              committed: this.#claimed(c),
              next:
                (this.#mayPassOver(c) ? this.#offered(c, nextOf(c)) : c.free)[0] ?? after(c.last, spec) ?? '',
              free: c.free.length,
              reserved: this.reserved
                .filter((r) => r.counter === c)
                .sort((a, b) => (a.value < b.value ? -1 : 1))
                .map((r) => ({
                  value: r.value,
                  session: r.session.id,
                  client: r.session.client,
                  owner: r.owner,
                  ...(r.deadline === Number.POSITIVE_INFINITY ? {} : { expiresInMs: r.deadline - this.now }),
                })),
              inDoubt: this.departed.filter((d) => d.counter === c).length,
              gaps: c.gaps,
              ...(c.heldFrom === 0 ? {} : { heldFrom: c.heldFrom }),
            }
          }),
      })),
    }
  }
}

function ownedBy(who: { session: ModelSession; owner: string }) {
  return (of: { session: ModelSession; owner: string }) =>
    of.session === who.session && of.owner === who.owner
}

function counterKey({ name, scope }: ModelCounter): string {
  return `${name}\0${scope.company}\0${scope.branch}\0${scope.period}`
}

export function namespaceOf({ name }: ModelCounter): string {
  return name.slice(0, name.indexOf('\0'))
}

export function tableKey(counter: ModelCounter): string {
  return tableKeyOf(namespaceOf(counter), counter.plain, counter.scope)
}

function sameScope(a: Required<Scope>, b: Required<Scope>): boolean {
  return a.company === b.company && a.branch === b.branch && a.period === b.period
}

function differsIn(have: SequenceSpec, want: SequenceSpec): Result | undefined {
  for (const field of ['kind', 'digits', 'width', 'reset'] as const) {
    if (have[field] !== want[field]) {
      return refuse('definitionDiffers', { field, have: have[field], want: want[field] })
    }
  }
  return undefined
}

/** The order of Soma1 values, one digit at a time. */
function after(value: string, { digits }: SequenceSpec): string | undefined {
  const isDecimal = digits === 'decimal' || (/^[0-9]+$/.test(value) && !/^9+$/.test(value))
  const alphabet = isDecimal ? '0123456789' : '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ'
  const next = [...value]
  for (let at = next.length - 1; at >= 0; at -= 1) {
    const digit = alphabet.indexOf(next[at]!) + 1
    if (digit < alphabet.length) {
      next[at] = alphabet[digit]!
      return next.join('')
    }
    next[at] = '0'
  }
  return undefined
}

function numbersIn(from: string, to: string, spec: SequenceSpec): string[] {
  const all: string[] = []
  for (let v: string | undefined = from; v !== undefined && v <= to; v = after(v, spec)) all.push(v)
  return all
}
