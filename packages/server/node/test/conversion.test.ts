// Data below the lowest feature level of the live ledger. The tests `node/releases` and `simulator/conversion` run
// whole clusters on the data that the releases have recorded.
import { createRequire } from 'node:module'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { loadFrozenRelease } from '@tranca/converter'
import type { Ledger, RowEntry } from '@tranca/ledger'
import { type DutyRequest, featureLevel, levelMin } from '@tranca/protocol'
import { type ConfChange, type Entry, encodeConfChange } from '@tranca/raft-ts'
import t from 'tap'
import { foundingRows } from '../src/members/founding.ts'
import { encodeBatch } from '../src/replica/batch.ts'
import { addChange, removeChange } from '../src/replica/changes.ts'
import { conversionOf, convert, openLedger } from '../src/replica/conversion.ts'
import { dutyBytes } from '../src/replica/duty-bytes.ts'
import { replicaOfThree } from './replica-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

const options = { sink: { answer: () => {}, event: () => {} } }
const memberOf = (id: number) => ({ id, name: `n${id}`, peer: `n${id}:1`, client: `n${id}:2` })
const idsIn = (ledger: Ledger) => ledger.members().map(({ id }) => id)

function entryOf(index: number, ...duties: DutyRequest[]): Entry {
  const items = duties.map((duty) => ({ kind: 'duty' as const, bytes: dutyBytes(duty) }))
  const data = encodeBatch(items, { from: 0, to: items.length }, { timeMs: index, wallMs: 1e12 + index })
  return { index, term: 1, type: 'normal', data }
}

const changeOf = (index: number, change: ConfChange): Entry => ({
  index,
  term: 1,
  ...encodeConfChange(change),
})

/** The rows of a cluster of three members at feature level 8. */
function oldRows(): RowEntry[] {
  const frozen = loadFrozenRelease()
  const ledger = frozen.Ledger.restore([], options)
  const members = [1, 2, 3].map((id) => ({ op: 'member.set' as const, ...memberOf(id) }))
  const start = { op: 'leader.start', node: 1, nonce: 'c0ffee' } as const
  for (const duty of [...members, start, { op: 'level.raised', level: 8 }]) ledger.applyDuty(duty as never)
  return [...ledger.rows()]
}

await t.test('a new cluster and an empty directory do not load the converter', async (t) => {
  const isLoaded = () =>
    Object.keys(createRequire(import.meta.url).cache).some((path) => path.includes('frozen'))
  const founded = () => [...foundingRows([memberOf(1)], options.sink).ledger.rows()]
  for (const rows of [[], founded()]) t.equal(openLedger(rows, options).level, levelMin)
  convert(founded(), [entryOf(2)])
  t.equal(isLoaded(), false)
  t.equal(conversionOf(openLedger(oldRows(), options))?.level, 8)
  t.equal(isLoaded(), true)
})

await t.test('the preview follows the members, and the live ledger takes over at the raise', async (t) => {
  const clock = new VirtualClock()
  const seen: number[][] = []
  const replica = replicaOfThree({
    id: 2,
    clock: Object.assign(clock, { endOfTurn: queueMicrotask }),
    ledger: openLedger(oldRows(), options),
    ports: { membersChanged: () => void seen.push(idsIn(replica.ledger)) },
  })
  const commit = async (...entries: Entry[]) => {
    const index = entries[0]!.index - 1
    const append = {
      from: 1,
      to: 2,
      term: 1,
      index,
      logTerm: Math.min(index, 1),
      commit: index + entries.length,
    }
    for (const entry of entries) replica.check(entry)
    replica.step({ type: 'append', ...append, entries })
    await new Promise(setImmediate)
  }
  await commit(changeOf(1, addChange(memberOf(4), 'ana')), changeOf(2, removeChange(3, 1e12, 'ana')))
  t.strictSame(seen, [
    [1, 2, 3, 4],
    [1, 2, 4],
  ])
  t.ok(replica.ledger.removedMember(3))
  await commit(entryOf(3, { op: 'member.set', ...memberOf(1), peer: 'elsewhere:1' }))
  t.equal(replica.ledger.members()[0]!.peer, 'elsewhere:1')
  t.equal(conversionOf(replica.ledger)?.level, 8)

  // The frozen ledger would refuse the second entry, because it does not know that level.
  await commit(
    entryOf(4, { op: 'level.raised', level: levelMin }),
    entryOf(5, { op: 'level.raised', level: featureLevel }),
  )
  t.equal(conversionOf(replica.ledger), undefined)
  t.strictSame([replica.applied, replica.ledger.level, idsIn(replica.ledger)], [5, featureLevel, [1, 2, 4]])
})

// The data may take 40% of the heap, so a member has room for two ledgers, and not for three.
await t.test('a conversion never holds two whole ledgers', async (t) => {
  // While V8 optimizes a function on another thread, it keeps the ledger that this function has last seen.
  for (const flag of ['--expose-gc', '--no-turbofan', '--no-maglev']) setFlagsFromString(flag)
  const collect = runInNewContext('gc') as () => void
  const usedBytes = () => {
    collect()
    return process.memoryUsage().heapUsed
  }
  const names = Array.from({ length: 20_000 }, (_, at) => `s${at}`)
  const manyRows = (): RowEntry[] => {
    const ledger = loadFrozenRelease().Ledger.restore(oldRows(), options) as unknown as Ledger
    const ask = (session: number, id: number, operation: object) =>
      ledger.apply({ session, generation: session, id, acks: [id - 1], body: 0, operation } as never)
    const open = { key: new Uint8Array(16), namespace: 'erp', client: 'c', installation: 'production' }
    ask(0, 1, { op: 'session.open', ...open, ttlMs: 30_000, lockDelayMs: 0, codesMax: 20 })
    for (const [at, name] of names.entries())
      ask(1, at + 1, {
        op: 'lock.acquire',
        owner: 'u',
        locks: [{ name, mode: 'exclusive' }],
        waitMs: 0,
        priority: 0,
      })
    return [...ledger.rows()]
  }
  const before = usedBytes()
  const preview = openLedger(manyRows(), options)
  const converting = usedBytes() - before
  const conversion = conversionOf(preview)!
  conversion.apply(entryOf(1, { op: 'level.raised', level: levelMin }))
  const live = conversion.finish()
  const converted = usedBytes() - before
  t.strictSame([preview.counts().locks, live.counts().locks], [0, names.length])
  t.ok(
    Math.max(converting, converted) < 1.4 * Math.min(converting, converted),
    `${converting} and ${converted} bytes`,
  )
})
