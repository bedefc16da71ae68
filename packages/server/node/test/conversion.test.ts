// Data below the lowest feature level of the live ledger. The tests `node/releases` and `simulator/conversion` run
// whole clusters on the data that the releases have recorded.
import { createRequire } from 'node:module'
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
