import { type ClientCommand, Ledger, type Result } from '@tranca/ledger'
import { canonicalize } from '@tranca/license-key'
import type { CommandRequest, ResultOf } from '@tranca/protocol'
import { issueBenchKey, products } from '@tranca/testbed/license-key'
import type { LedgerCost } from './ledger-cost.ts'

const PAIRS_PER_ROUND = 10_000
const ROUNDS = 12
const OWNERS = 500
const USERS = 1_000
/** Commands of one entry. */
const TURN = 64

/** A ledger with one session that sends all requests. */
class Bench {
  readonly #ledger = new Ledger({ sink: { answer: () => undefined, event: () => undefined } })
  readonly #wallMs: number
  #index = 0
  #lastId = 0

  constructor(wallMs: number) {
    this.#wallMs = wallMs
    this.begin()
    this.#mustApply({
      session: 0,
      generation: 0,
      id: 1,
      acks: [],
      body: 0,
      operation: {
        op: 'session.open',
        key: new Uint8Array(16),
        namespace: 'bench',
        client: 'bench',
        installation: 'production',
        ttlMs: 60_000,
        lockDelayMs: 0,
        codesMax: 20,
      },
    })
  }

  install(body: string): void {
    for (const command of [
      { op: 'leader.start', node: 1, nonce: 'c0ffee' },
      { op: 'license.calendar', wallMs: this.#wallMs },
      { op: 'key.installed', body, signature: '', keyId: '' },
    ] as const) {
      this.begin()
      mustBeOk(this.#ledger.applyDuty(command))
    }
  }

  begin(): void {
    this.#index++
    const timeMs = this.#index
    this.#ledger.begin({ index: this.#index, term: 1, timeMs, wallMs: this.#wallMs + timeMs })
    // A node does the same for its checkpoints.
    this.#ledger.takeChanges()
  }

  run(operation: CommandRequest): Extract<Result, { ok: true }> {
    const id = ++this.#lastId
    const acks = id === 1 ? [] : [id - 1]
    return this.#mustApply({ session: 1, generation: 1, id, acks, body: id, operation })
  }

  #mustApply(command: ClientCommand): Extract<Result, { ok: true }> {
    return mustBeOk(this.#ledger.apply(command))
  }
}

function mustBeOk(result: Result | undefined): Extract<Result, { ok: true }> {
  if (result?.ok === true) return result
  throw new Error(`refused: ${JSON.stringify(result)}`)
}

function checkOut(bench: Bench, user: string, owner: string): number {
  const { value } = bench.run({
    op: 'license.checkout',
    owner,
    feature: '',
    product: products.users,
    user,
    group: '01',
    company: '',
    host: '',
    units: 1,
    mode: 'use',
    waitMs: 0,
    priority: 0,
  })
  return (value as ResultOf<'license.checkout'>).grant
}

function bestNs(bench: Bench, pair: (turn: number) => void): number {
  let best = Number.POSITIVE_INFINITY
  for (let round = 0; round < ROUNDS; round++) {
    const startedNs = process.hrtime.bigint()
    for (let turn = 0; turn < PAIRS_PER_ROUND; turn++) {
      if (turn % TURN === 0) bench.begin()
      pair(turn)
    }
    const ns = Number(process.hrtime.bigint() - startedNs) / PAIRS_PER_ROUND
    // The first rounds include the work of the compiler, so they do not count.
    if (round >= 2) best = Math.min(best, ns)
  }
  return best
}

function heapBytes(): number {
  global.gc?.()
  global.gc?.()
  return process.memoryUsage().heapUsed
}

function measure(unitsInUse: number): LedgerCost {
  const wallMs = Date.now()
  const bench = new Bench(wallMs)
  bench.install(canonicalize(issueBenchKey(wallMs).body))
  const owners = Array.from({ length: OWNERS }, (_, number) => `owner-${number}`)
  const users = Array.from({ length: USERS }, (_, number) => `guest-${number}`)
  // The memory for owners and usage is allocated before the measurement.
  for (const owner of owners)
    bench.run({ op: 'license.checkin', owner, grant: checkOut(bench, 'first', owner) })
  const beforeBytes = heapBytes()
  for (let unit = 0; unit < unitsInUse; unit++) {
    if (unit % TURN === 0) bench.begin()
    checkOut(bench, `user-${unit}`, owners[unit % OWNERS]!)
  }
  bench.begin()
  const bytesPerUnit = (heapBytes() - beforeBytes) / unitsInUse
  const checkoutCheckinNs = bestNs(bench, (turn) => {
    const owner = owners[turn % OWNERS]!
    bench.run({ op: 'license.checkin', owner, grant: checkOut(bench, users[turn % USERS]!, owner) })
  })
  const lockPairNs = bestNs(bench, (turn) => {
    const owner = owners[turn % OWNERS]!
    const name = `lock-${turn % USERS}`
    bench.run({ op: 'lock.acquire', owner, locks: [{ name, mode: 'exclusive' }], waitMs: 0, priority: 0 })
    bench.run({ op: 'lock.release', owner, names: [name] })
  })
  return { unitsInUse, checkoutCheckinNs, lockPairNs, bytesPerUnit }
}

process.send?.(measure(Number(process.argv[2])), () => process.exit(0))
