// The longest entry of each kind of long work, in one ledger of this process.
import { randomBytes } from 'node:crypto'
import { Ledger } from '@tranca/ledger'
import { type CommandRequest, featureLevel } from '@tranca/protocol'

const SPEC = {
  kind: 'gapless',
  digits: 'decimal',
  width: 6,
  prefix: '',
  start: '000001',
  reset: 'never',
  utcOffsetMinutes: 0,
  reservationTtlMs: 0,
  warnBelow: 0,
} as const
const TERMS = {
  client: 'erp',
  installation: 'production',
  ttlMs: 30_000,
  lockDelayMs: 0,
  codesMax: 20,
} as const
const BLOCK = 500
/** As often as a member makes a checkpoint. */
const CHANGED_MAX = 40_000

export interface LongWork {
  readonly name: string
  readonly entries: number
  readonly longestMs: number
}

/** A fifth of the counters belongs to one tenant, and the others have a thousand each. A tenth as many numbers are open. */
export function measureEntries(counters: number): LongWork[] {
  const ledger = new Ledger({ sink: { answer() {}, event() {} } })
  let [index, timeMs] = [0, 0]
  const wallMs = Date.now()
  const times: number[] = []
  const entry = <T>(apply: () => T): T => {
    if (ledger.changedRows >= CHANGED_MAX) ledger.takeChanges()
    const sinceMs = performance.now()
    index += 1
    ledger.begin({ index, term: 1, timeMs, wallMs: wallMs + timeMs })
    const result = apply()
    times.push(performance.now() - sinceMs)
    return result
  }
  const send = (session: number, id: number, operation: object) => {
    const command = {
      session,
      generation: 1,
      id,
      acks: [id - 1],
      body: 0,
      operation: operation as CommandRequest,
    }
    const result = entry(() => ledger.apply(command))
    if (!result?.ok) throw new Error(`${JSON.stringify(operation)} was refused: ${result?.cause}`)
    return result.value
  }
  const open = (namespace: string) => {
    const session = Number(
      send(0, 1, { op: 'session.open', key: randomBytes(16), namespace, ...TERMS }).session,
    )
    let id = 0
    return (operation: object) => send(session, ++id, operation)
  }
  const about = (branch: number) => ({
    owner: 'u',
    name: 'receipt',
    scope: { company: '01', branch: String(branch) },
  })
  const fill = (namespace: string, count: number) => {
    const tenant = open(namespace)
    for (let at = 0; at < count; at += 1)
      tenant({
        op: 'sequence.ensureAtLeast',
        ...about(at),
        spec: SPEC,
        value: '000100',
        reason: 'the old system',
      })
    times.length = 0
    return tenant
  }
  const measure = (name: string, begin: () => unknown): LongWork => {
    times.length = 0
    begin()
    for (let dueMs = ledger.nextDeadlineMs(); dueMs !== undefined; dueMs = ledger.nextDeadlineMs()) {
      timeMs = dueMs
      entry(() => undefined)
    }
    return { name, entries: times.length, longestMs: times.reduce((one, other) => Math.max(one, other)) }
  }

  entry(() => ledger.applyDuty({ op: 'leader.start', node: 1, nonce: 'c0ffee' }))
  entry(() => ledger.applyDuty({ op: 'level.raised', level: featureLevel }))
  const retail = fill('retail', counters / 5)
  for (let at = 0; at < (0.8 * counters) / 1_000; at += 1) fill(`tenant-${at}`, 1_000)
  const billing = open('billing')
  const results = [{ company: '01', branch: '1', documents: 1, differences: 0, inFlight: 0 }]
  const committed = [{ counter: 'receipt/01/x/#0000000000000000', value: '000001' }]
  return [
    measure('a billing run', () => {
      for (let at = 0; at < counters / 10; at += BLOCK)
        billing({ op: 'sequence.reserve', ...about(1), spec: SPEC, database: 1, count: BLOCK })
    }),
    measure('the end of its session', () => billing({ op: 'session.close' })),
    measure('a comparison', () =>
      retail({ op: 'sequence.reconciled', name: 'receipt', branch: '1', results }),
    ),
    measure('a set-back', () =>
      entry(() =>
        ledger.applyDuty({ op: 'cluster.setBack', witness: 'erp', members: [], aheadMs: wallMs, epoch: 1 }),
      ),
    ),
    measure("a client's claim", () => open('retail')({ op: 'sequence.checkTable', database: 2, committed })),
    measure('the acceptance', () =>
      open('retail')({ op: 'sequence.accept', owner: '', name: '', reason: 'compared' }),
    ),
    measure('a copy for tests', () => open('staging')({ op: 'sequence.copy', from: 'retail', database: 3 })),
  ]
}
