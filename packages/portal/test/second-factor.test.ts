import t from 'tap'
import { codeAt, newSecret, stepAt, stepOfCode } from '../src/people/second-factor.ts'

/** The secret of RFC 6238, appendix B, as the store keeps it. */
const secret = 'GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ'

t.test('a stored secret gives the codes of RFC 6238', async (t) => {
  const codes = [59, 1_111_111_109, 1_234_567_890].map((seconds) => codeAt(secret, stepAt(seconds * 1_000)))
  t.strictSame(codes, ['287082', '081804', '005924'])
  t.match(newSecret(), /^[A-Z2-7]{32}$/)
})

t.test('a code works one step early or late, and only once', async (t) => {
  const nowMs = 1_111_111_109_000
  const now = stepAt(nowMs)
  const accepted = (lastStep: number) =>
    [-2, -1, 0, 1, 2].flatMap((by) => stepOfCode(secret, codeAt(secret, now + by), nowMs, lastStep) ?? [])
  t.strictSame(accepted(0), [now - 1, now, now + 1])
  t.strictSame(accepted(now), [now + 1])
  t.equal(stepOfCode(secret, '081 804', nowMs, 0), now)
  for (const code of ['', '81804', '0818040', '08180é'])
    t.equal(stepOfCode(secret, code, nowMs, 0), undefined)
})
