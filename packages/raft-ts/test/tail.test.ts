import t from 'tap'
import { Cluster, type Member, member, ofType } from './kit.ts'

const options = { preVote: true }

function preVoteOf(candidate: Member) {
  candidate.raw.campaign()
  return ofType(candidate.drain(), 'preVote').find(({ to }) => to === 3)!
}

await t.test('a candidate wins with the entries of its voter, also in several parts', async (t) => {
  const cluster = new Cluster(3, { ...options, maxSizePerMsg: 1 })
  cluster.elect(1)
  cluster.isolate(2)
  for (const text of ['a', 'b']) cluster.propose(1, text)
  cluster.isolate(1)
  const [candidate, voter] = [cluster.get(2), cluster.get(3)]
  for (const commit of [2, 3]) {
    t.not(cluster.elect(2).raw.role, 'leader')
    t.equal(candidate.raw.takeTail(voter.raw.tailFor(preVoteOf(candidate))!), true)
    t.strictSame(candidate.drain(), [], 'nothing is acknowledged')
    t.equal(candidate.raw.commit, commit)
  }
  t.equal(cluster.elect(2).raw.role, 'leader')
  t.strictSame(candidate.applied.slice(0, 3), cluster.get(1).applied)
})

await t.test('only a log that continues the other one has a tail', async (t) => {
  const voter = member(3, { terms: [1, 3, 3], options })
  for (const terms of [
    [1, 2],
    [1, 3, 3],
    [1, 1, 1, 1],
  ])
    t.equal(voter.raw.tailFor(preVoteOf(member(2, { terms, term: 3, options }))), undefined, `${terms}`)
})

await t.test('a late tail changes nothing', async (t) => {
  const asked = preVoteOf(member(2, { terms: [1], term: 3, options }))
  const tail = member(3, { terms: [1, 2], term: 3, options }).raw.tailFor(asked)!
  for (const [why, terms, term, stands] of [
    ['the log has grown', [1, 3], 3, true],
    ['the log was replaced', [3], 3, true],
    ['the term is over', [1], 4, true],
    ['it does not stand', [1], 3, false],
  ] as const) {
    const late = member(2, { terms, term, options })
    if (stands) preVoteOf(late)
    t.equal(late.raw.takeTail(tail), false, why)
    late.drain()
    t.strictSame(late.terms, terms)
  }
})
