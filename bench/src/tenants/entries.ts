// The longest entry of each kind of long work, in one ledger of this process.
import { randomBytes } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import { Ledger } from '@tranca/ledger'
import { type CommandRequest, type DutyRequest, featureLevel, type ResultOf } from '@tranca/protocol'
import { tuneGarbageCollector } from '@tranca/tool/internal/garbage-collector'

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
const CHANGED_MAX = 5_000
const LOCKS_EACH = 50

export interface LongWork {
  readonly name: string
  readonly entries: number
  readonly longestMs: number
}

type TableCheckResult = ResultOf<'sequence.checkTable'>
type Send = (operation: object) => Promise<Record<string, unknown>>

/**
 * A fifth of the counters belongs to one tenant, and the others have a thousand each. A tenth as many numbers are open, or
 * locks held; that makes two sessions for each thousand counters.
 * As in a member, each entry has its own turn of the event loop.
 */
export async function measureEntries(counters: number): Promise<LongWork[]> {
  tuneGarbageCollector()
  const ledger = new Ledger({ sink: { answer() {}, event() {} } })
  let [index, timeMs] = [0, 0]
  const wallMs = Date.now()
  const times: number[] = []
  const entry = async <T>(apply: () => T): Promise<T> => {
    if (ledger.changedRows >= CHANGED_MAX) ledger.takeChanges()
    await setImmediate()
    const sinceMs = performance.now()
    index += 1
    ledger.begin({ index, term: 1, timeMs, wallMs: wallMs + timeMs })
    const result = apply()
    times.push(performance.now() - sinceMs)
    return result
  }
  const duty = (request: DutyRequest) => entry(() => ledger.applyDuty(request))
  const send = async (session: number, id: number, operation: object) => {
    const command = {
      session,
      generation: 1,
      id,
      acks: [id - 1],
      body: 0,
      operation: operation as CommandRequest,
    }
    const result = await entry(() => ledger.apply(command))
    if (!result?.ok) throw new Error(`${JSON.stringify(operation)} was refused: ${result?.cause}`)
    return result.value
  }
  const open = async (namespace: string): Promise<Send> => {
    const { session } = await send(0, 1, { op: 'session.open', key: randomBytes(16), namespace, ...TERMS })
    let id = 0
    return (operation) => send(Number(session), ++id, operation)
  }
  const once = async (namespace: string, operation: object) => (await open(namespace))(operation)
  const works: LongWork[] = []
  const measure = async (name: string, begin: () => Promise<unknown>): Promise<void> => {
    times.length = 0
    await begin()
    for (let dueMs = ledger.nextDeadlineMs(); dueMs !== undefined; dueMs = ledger.nextDeadlineMs()) {
      timeMs = dueMs
      await entry(() => undefined)
    }
    works.push({ name, entries: times.length, longestMs: times.reduce((one, other) => Math.max(one, other)) })
  }

  await duty({ op: 'leader.start', node: 1, nonce: 'c0ffee' })
  await duty({ op: 'level.raised', level: featureLevel - 1 })
  const retail = await open('retail')
  await addCounters(retail, counters / 5)
  for (let at = 0; at < (0.8 * counters) / 1_000; at += 1)
    await addCounters(await open(`tenant-${at}`), 1_000)
  await measure('an upgrade', () => duty({ op: 'level.raised', level: featureLevel }))

  const [billing, printing] = [await open('billing'), await open('printing')]
  await measure('a billing run', () => reserve(billing, counters / 10, { database: 1 }))
  await measure('the end of its session', () => billing({ op: 'session.close' }))
  await reserve(printing, counters / 10, {})
  await measure("an owner's release", () => printing({ op: 'owner.release', owner: 'u' }))
  const results = [{ company: '01', branch: '1', documents: 1, differences: 0, inFlight: 0 }]
  await measure('a comparison', () =>
    retail({ op: 'sequence.reconciled', name: 'receipt', branch: '1', results }),
  )

  for (let at = 0; at < counters / 10; at += 1) {
    const { value } = await retail({ op: 'sequence.reserve', ...about(at), database: 2 })
    await retail({ op: 'sequence.confirm', ...about(at), value })
  }
  await measure("a database's failover", () => checkTable(retail))

  for (let at = 0; at < counters / 10; at += LOCKS_EACH) {
    const locks = Array.from({ length: LOCKS_EACH }, (_, one) => ({
      name: `order/${at + one}`,
      mode: 'exclusive',
    }))
    await once('shop', { op: 'lock.acquire', owner: 'u', locks, waitMs: 0, priority: 0 })
  }
  await measure('a set-back', () =>
    duty({ op: 'cluster.setBack', witness: 'erp', members: [], aheadMs: wallMs, epoch: 1 }),
  )
  const committed = [{ counter: 'receipt/01/x/#0000000000000000', value: '000001' }]
  await measure("a client's claim", () =>
    once('retail', { op: 'sequence.checkTable', database: 2, committed }),
  )
  await measure('the acceptance', () =>
    once('retail', { op: 'sequence.accept', owner: '', name: '', reason: 'compared' }),
  )
  await measure('a copy for tests', () =>
    once('staging', { op: 'sequence.copy', from: 'retail', database: 3 }),
  )
  return works
}

function about(branch: number) {
  return { owner: 'u', name: 'receipt', scope: { company: '01', branch: String(branch) }, spec: SPEC }
}

async function addCounters(send: Send, count: number): Promise<void> {
  for (let at = 0; at < count; at += 1)
    await send({ op: 'sequence.ensureAtLeast', ...about(at), value: '000100', reason: 'the old system' })
}

async function reserve(send: Send, count: number, more: object): Promise<void> {
  for (let at = 0; at < count; at += BLOCK)
    await send({ op: 'sequence.reserve', ...about(1), ...more, count: BLOCK })
}

/** The table has every number. After the first check, a server takes over that lacks the last mark, so all is counted again. */
async function checkTable(send: Send): Promise<void> {
  const request = { op: 'sequence.checkTable', database: 2 }
  const marks: string[] = []
  for (const timeline of ['first', 'second']) {
    let answer: TableCheckResult = await send(request)
    for (let { task } = answer; task !== undefined; { task } = answer) {
      marks.push(task.mark)
      const counts = task.spans.map(({ counter, from, to }) =>
        counter.startsWith('#') ? marks.filter((mark) => from <= mark && mark <= to).length : 1,
      )
      answer = await send({ ...request, task, counts, timeline })
    }
    marks.pop()
  }
}
