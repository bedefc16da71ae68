import { pino } from 'pino'
import t from 'tap'
import { LedgerComparison } from '../src/members/ledger-comparison.ts'
import { FrameKind } from '../src/peers/frames.ts'
import { Digests, encodeDigest } from '../src/replica/digests.ts'

await t.test('equal ledgers agree, and different indexes are not compared', async (t) => {
  const digests = new Digests()
  t.match(digests.own(100, 'a'), { kind: /^agree$/ })
  t.match(digests.other(2, 100, 'a'), { kind: /^agree$/ })
  t.match(digests.other(3, 200, 'b'), { kind: /^agree$/ })
})

await t.test('who differs from more members than agree with it is wrong', async (t) => {
  const digests = new Digests()
  digests.own(100, 'mine')
  t.match(digests.other(2, 100, 'theirs'), { kind: 'disagree', index: 100, with: 2 }, 'one against one')
  t.match(digests.other(3, 100, 'theirs'), { kind: 'wrong', index: 100, digest: 'mine', theirs: 'theirs' })
})

await t.test('one member that differs does not make the others wrong', async (t) => {
  const digests = new Digests()
  digests.other(2, 100, 'theirs')
  digests.other(3, 100, 'mine')
  t.match(digests.own(100, 'mine'), { kind: 'disagree', index: 100, with: 2 })
})

await t.test('health complains of a member whose ledger differs until that is mended', async (t) => {
  const tell = (comparison: LedgerComparison, from: number, index: number, digest: string) =>
    comparison.messages.get(FrameKind.digest)!(from, encodeDigest(index, digest))
  const differing = () => {
    const context = {
      config: { id: 1 },
      storage: { meta: { index: 0 } },
      members: { all: () => [], find: (id: number) => ({ id }) },
      logger: pino({ level: 'silent' }),
      fail: (error: Error) => t.fail(error.message),
    }
    const comparison = new LedgerComparison(context as never, { tell: () => {}, isForeign: () => false })
    comparison.own(100, 'mine')
    tell(comparison, 3, 100, 'mine')
    tell(comparison, 2, 100, 'theirs')
    return comparison
  }
  const repaired = differing()
  repaired.own(200, 'later')
  tell(repaired, 3, 200, 'later')
  t.match(repaired.complaints().map(String), [
    /at index 100 the ledger of this node differs from the ledger of member 2/,
  ])
  tell(repaired, 2, 200, 'later')
  t.same(repaired.complaints(), [])
  const removed = differing()
  removed.memberRemoved(3)
  t.equal(removed.complaints().length, 1)
  removed.memberRemoved(2)
  t.same(removed.complaints(), [])
})
