import t from 'tap'
import { type Entered, isInAssumedCycle } from '../src/programs/assumed-cycle.ts'
import type { OwnerName } from '../src/programs/program.ts'

const [ana, maria] = ['ana', 'maria'] as const
const nowMs = 11_000

function block(owner: OwnerName, name: string, more: Partial<Entered>): Entered {
  const rest = { text: '', allowed: [], outer: undefined, askedMs: 0 }
  return { call: 'reentrant', mode: 'exclusive', owner, names: [name], ...rest, ...more }
}

// In each case, Ana holds lock A and Maria holds lock B, while a second task of Ana waits for B and a second task of
// Maria waits for A.
const cases: [string, Partial<Entered>, Partial<Entered>, boolean][] = [
  ['old re-entrant locks and old requests', {}, {}, true],
  ['a request that has waited for 9 s', {}, { askedMs: 2_000 }, false],
  ['a lock that is 9 s old', { askedMs: 2_000, answeredMs: 2_000 }, {}, false],
  ['a lock that was released', { leftMs: 9_000 }, {}, false],
  ['a lock that is not re-entrant', { call: 'alone' }, {}, false],
  ["the connector's lock", { call: 'connector' }, {}, false],
  ["the connector's request", {}, { call: 'connector' }, false],
  ['a request that closes no cycle', {}, { names: ['C'] }, false],
]
for (const [title, ofHold, ofRequest, expected] of cases) {
  t.test(`the judge ${expected ? 'excuses' : 'does not excuse'} a deadlock with ${title}`, async (t) => {
    const refused = block(ana, 'B', ofRequest)
    const holds = [block(ana, 'A', { answeredMs: 0, ...ofHold }), block(maria, 'B', { answeredMs: 0 })]
    t.equal(isInAssumedCycle(refused, [...holds, refused, block(maria, 'A', {})], nowMs), expected)
  })
}
