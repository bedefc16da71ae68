// Two members on one real ledger. Their clock and their garbage collectors belong to the test.
import { Ledger, type Result } from '@tranca/ledger'
import { type DutyRequest, featureLevel } from '@tranca/protocol'
import { pino } from 'pino'
import t from 'tap'
import { HeapReports } from '../src/memory/heap-reports.ts'
import { MemoryGuard } from '../src/memory/memory-guard.ts'
import type { NodeContext } from '../src/parts/context.ts'
import { FrameKind } from '../src/peers/frames.ts'

const HEAP = 16 * 2 ** 20
const DAY_MS = 86_400_000
const FULL = 'memoryExceeded'
const options = { sink: { answer() {}, event() {} } }
const spec = {
  kind: 'gapless',
  digits: 'decimal',
  width: 6,
  prefix: '',
  start: '000001',
  reset: 'day',
  utcOffsetMinutes: 0,
  reservationTtlMs: 0,
  warnBelow: 0,
}

type Send = (operation: object, call?: { request: string; leaseMs: number }) => Result | undefined
interface Member {
  readonly heaps: HeapReports
  readonly guard: MemoryGuard
  /** A full collection has left this share of the heap, beside the data. */
  collected(share: number): void
}

class Pair {
  ledger = new Ledger(options)
  leader = 1
  nowMs = 0
  collections = 0
  readonly members = new Map<number, Member>()
  readonly #proposed: DutyRequest[] = [
    { op: 'level.raised', level: featureLevel },
    { op: 'memory.measured', heapBytes: HEAP },
  ]

  constructor() {
    this.restart()
    this.pass(1_000)
  }

  get share(): number {
    return this.ledger.dataBytes / this.members.get(this.leader)!.guard.observed()!.budget.bytes
  }

  get cause() {
    return this.ledger.capacity(this.members.get(this.leader)!.guard.observed()).largest[0]
  }

  restart(): void {
    this.ledger = Ledger.restore(structuredClone([...this.ledger.rows()]), options)
    for (const id of [1, 2]) this.members.set(id, this.#member(id))
    this.pass(1_000)
  }

  pass(ms: number): void {
    this.nowMs += ms
    for (const { heaps, guard } of this.members.values()) for (const part of [heaps, guard]) part.tick()
    this.#begin()
  }

  open(namespace: string, op = 'session.open'): Send {
    const key = new Uint8Array(Uint32Array.of(this.ledger.index, 0, 0, 1).buffer)
    const terms = {
      client: 'erp',
      installation: 'production',
      ttlMs: 60_000,
      lockDelayMs: 0,
      codesMax: 100_000,
    }
    let [session, id] = [0, 0]
    const send: Send = (operation, call) => {
      this.#begin()
      const result = this.ledger.apply({
        session,
        generation: 1,
        acks: [id],
        id: ++id,
        body: 0,
        operation,
        call,
      } as never)
      for (const { guard } of this.members.values()) guard.turnEnded()
      return result
    }
    const opened = send({ op, key, namespace, ...terms })
    if (!opened?.ok) return () => opened
    session = opened.value.session as number
    return send
  }

  #begin(): void {
    this.ledger.begin({
      index: this.ledger.index + 1,
      term: 1,
      timeMs: this.nowMs,
      wallMs: Date.UTC(2027, 0, 5) + this.nowMs,
    })
    for (const duty of this.#proposed.splice(0)) {
      this.ledger.applyDuty(duty)
      for (const { guard } of this.members.values()) guard.applied(duty)
    }
  }

  #member(id: number): Member {
    const listeners: ((liveBytes: number) => void)[] = []
    const propose = (duty: DutyRequest) => this.#proposed.push(duty) > 0
    const collector = {
      baseBytes: 0,
      watch: listeners.push.bind(listeners),
      collect: async () => this.collections++,
    }
    const context = {
      config: { id },
      environment: { heapBytes: HEAP, collector, clock: { nowMs: () => this.nowMs } },
      ledger: () => this.ledger,
      logger: pino({ level: 'silent' }),
      members: { all: () => [1, 2].map((one) => ({ id: one, name: `n${one}` })) },
      replica: () => ({ isServing: this.leader === id, proposeFirst: propose, proposeDuty: propose }),
    } as unknown as NodeContext
    const heaps = new HeapReports(context, (to, body) =>
      this.members.get(to)!.heaps.messages.get(FrameKind.heap)!(id, Buffer.from(body)),
    )
    heaps.start()
    const collected = (share: number) => {
      listeners[0]!(Math.floor(share * HEAP) + this.ledger.dataBytes)
      this.pass(1_000)
      this.pass(1_000)
    }
    return { heaps, guard: new MemoryGuard(context, heaps), collected }
  }
}

const outcome = (result: Result | undefined): string => (result?.ok === false ? result.cause : 'ok')
const about = (name: string, branch = 0, period?: unknown) => ({
  owner: 'u',
  name,
  scope: { company: '01', branch: `${branch}`, period },
})
const lock = (name: string, owner = 'u', waitMs = 0) => ({
  op: 'lock.acquire',
  owner,
  locks: [{ name, mode: 'exclusive' }],
  waitMs,
  priority: 0,
})
const release = (name: string) => ({ op: 'lock.release', owner: 'u', names: [name] })
const keyed = (request: string) => ({ request, leaseMs: 0 })

function post(send: Send, name: string, branch = 0): Result | undefined {
  const drawn = send({ op: 'sequence.reserve', ...about(name, branch), spec })
  return drawn?.ok
    ? send({ op: 'sequence.confirm', ...about(name, branch, drawn.value.period), value: drawn.value.value })
    : drawn
}

function untilRefused(grow: (at: number) => Result | undefined): string {
  for (let at = 0; at < 50_000; at += 1) {
    const ending = outcome(grow(at))
    if (ending !== 'ok') return ending
  }
  return 'never refused'
}

/** Daily counters of 20 tills, until the data take this share of the budget. */
function trade(pair: Pair, send: Send, share: number): string {
  for (; pair.share < share; pair.pass(DAY_MS))
    for (let till = 0; till < 20; till += 1) if (outcome(post(send, 'receipt', till)) !== 'ok') return FULL
  return 'ok'
}

const runaways = {
  sequences: (send, at) => post(send, `item-${at}`),
  counters: (send, at) => post(send, 'receipt', at),
  locks: (send, at) => send(lock(`order/${at}`)),
  codes: (send, at) => send({ op: 'code.reserve', owner: 'u', code: `customer-${at}` }),
  semaphores: (send, at) => send({ op: 'semaphore.set', name: `printer-${at}`, total: 2 }),
  numbers: (send) => send({ op: 'sequence.reserve', ...about('bill'), spec }),
  requests: (send, at) => send(lock(`stock-${at % 100}`, `user-${at}`, -1)),
  gaps: (send, at) =>
    send({
      op: 'sequence.ensureAtLeast',
      ...about('skipping'),
      spec,
      value: String(2 * at + 1).padStart(6, '0'),
      reason: 'the old system has used it',
    }),
  reports: (send) => send({ op: 'sequence.attest', ...about('receipt', 0, '2027-01-05') }),
} satisfies Record<string, (send: Send, at: number) => Result | undefined>

for (const [kind, grow] of Object.entries(runaways)) {
  t.test(`a burst of ${kind} is refused and named, and the larger tenant goes on`, async (t) => {
    const pair = new Pair()
    const [retail, wild] = [pair.open('retail'), pair.open('wild')]
    post(wild, 'receipt')
    trade(pair, retail, 0.7)
    t.equal(
      untilRefused((at) => grow(wild, at)),
      FULL,
    )
    t.ok(pair.share > 0.8 && pair.share < 0.95, `${pair.share} of the budget`)
    pair.restart()
    pair.pass(DAY_MS)
    t.match(pair.cause, { namespace: 'wild', isRefused: true, isGrowing: true })
    t.ok(
      pair.ledger.memoryLimits.some((one) => one.kind === kind),
      'also after a restart of all members',
    )
    const work = [
      post(retail, 'receipt'),
      post(retail, 'new'),
      retail(lock('a')),
      post(pair.open('new'), 'nf'),
    ]
    t.strictSame(work.map(outcome), ['ok', 'ok', 'ok', 'ok'])
    t.equal(outcome(post(wild, 'receipt')), kind === 'numbers' ? FULL : 'ok', 'its own next period')
  })
}

t.test(
  'a tenant that has filled the memory with periods keeps its busy mornings, and gets the reserve',
  async (t) => {
    const pair = new Pair()
    const retail = pair.open('retail')
    t.equal(trade(pair, retail, 0.82), 'ok')
    const morning = pair.open('retail')
    let ending = 'ok'
    for (let at = 0; pair.share < 0.92 && ending === 'ok'; at += 1) ending = outcome(morning(lock(`${at}`)))
    t.equal(ending, 'ok')
    morning({ op: 'session.close' })
    t.equal(trade(pair, retail, 1.04), 'ok')
    t.equal(outcome(post(retail, 'receipt', 99)), FULL, 'a new branch')
    t.equal(trade(pair, retail, 1.07), FULL, 'the reserve has an end')
  },
)

t.test('a new leader knows who has grown, and a limit ends with its cause', async (t) => {
  const pair = new Pair()
  const wild = pair.open('wild')
  for (let at = 0; pair.share < 0.88; at += 1) wild(lock(`early/${at}`))
  pair.leader = 2
  t.equal(
    untilRefused((at) => runaways.locks(wild, at)),
    FULL,
  )
  t.ok(pair.share < 0.92, `${pair.share} of the budget`)
  wild({ op: 'session.close' })
  pair.pass(1_000)
  pair.pass(1_000)
  t.equal(outcome(pair.open('wild')(lock('a'))), 'ok')
})

t.test(
  'the fullest heap counts, but a passing load does not, and no load stops those that do not grow',
  async (t) => {
    const pair = new Pair()
    const [retail, wild, follower] = [pair.open('retail'), pair.open('wild'), pair.members.get(2)!]
    trade(pair, retail, 0.4)
    const { share } = pair
    t.equal(pair.collections, 0)
    follower.collected(0.35)
    t.strictSame([pair.share, pair.collections], [share, 1], 'it measures again')
    follower.collected(0.35)
    t.equal(pair.members.get(1)!.guard.observed()!.member, 'n2')
    t.equal(
      untilRefused((at) => runaways.sequences(wild, at)),
      FULL,
    )
    t.ok(pair.ledger.dataBytes < 0.25 * HEAP)
    for (const _ of [1, 2]) follower.collected(0.6)
    for (const _ of [1, 2]) {
      pair.pass(DAY_MS)
      t.strictSame([post(retail, 'receipt'), retail(lock('a'))].map(outcome), ['ok', 'ok'])
    }
    follower.collected(0)
    t.strictSame(pair.ledger.memoryLimits, [])
  },
)

t.test('many equal tenants get the whole budget, and then their next periods', async (t) => {
  const pair = new Pair()
  const tenants = Array.from({ length: 100 }, (_, at) => pair.open(`tenant-${at}`))
  t.equal(
    untilRefused((at) => post(tenants[at % 100]!, 'nf', at)),
    FULL,
  )
  t.ok(pair.share > 0.99 && pair.share < 1.02, `${pair.share} of the budget`)
  pair.pass(DAY_MS)
  t.strictSame(new Set(tenants.map((send, at) => outcome(post(send, 'nf', at)))), new Set(['ok']))
})

t.test('a namespace for each order leaves room for those that exist', async (t) => {
  const pair = new Pair()
  const shop = pair.open('shop')
  post(shop, 'nf')
  t.equal(
    untilRefused((at) => post(pair.open(`order-${at}`), 'nf')),
    FULL,
  )
  t.equal(outcome(post(shop, 'new')), 'ok')
})

t.test(
  'a few answers in each of many sessions are limited, and expire while the sessions are silent',
  async (t) => {
    const pair = new Pair()
    const holder = pair.open('web', 'session.begin')
    for (let at = 0; at < 100; at += 1) holder(lock(`own-${at}`), keyed(`${at}`))
    let send = holder
    const ending = untilRefused((at) => {
      if (at % 40 === 0) send = pair.open('web', 'session.begin')
      return send(at % 2 === 0 ? lock('stock') : release('stock'), keyed(`${at}`))
    })
    t.equal(ending, FULL)
    t.match(pair.cause, { namespace: 'web', kind: 'requests' })
    t.equal(outcome(holder(lock('own-0'), keyed('0'))), 'ok', 'a repeated request gets its answer')
    t.equal(outcome(holder(release('own-0'), keyed('release'))), 'ok')
    pair.pass(290_000)
    t.equal(outcome(send(lock('a'), keyed('later'))), FULL, 'no answer goes early')
    pair.pass(20_000)
    pair.pass(1_000)
    t.strictSame(pair.ledger.memoryLimits, [])
    t.equal(outcome(send(lock('a'), keyed('later'))), 'ok')
  },
)

t.test('leases of owners that hold nothing are limited too', async (t) => {
  const pair = new Pair()
  const send = pair.open('web', 'session.begin')
  const grow = (at: number) =>
    send({ op: 'code.releaseAll', owner: `u${at}` }, { request: '', leaseMs: DAY_MS })
  t.equal(untilRefused(grow), FULL)
  const { dataBytes } = pair.ledger
  t.strictSame([outcome(grow(-1)), outcome(grow(0)), pair.ledger.dataBytes], [FULL, 'ok', dataBytes])
})
