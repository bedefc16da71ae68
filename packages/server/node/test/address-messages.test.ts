import t from 'tap'
import { checkKnockAt } from '../src/address/messages.ts'

await t.test('the helper knocks only at a member that is near and has one direct network path', async (t) => {
  const knockAt = '10.0.0.2:5655'
  const yes = { kind: 'answer', term: 1, round: 1, follows: true, holds: false, able: true } as const
  const answer = { ...yes, followed: [], remembersMs: 60_000, knockAt }
  const near = { addresses: [knockAt], probeAfterMs: 100, roundTripMs: 1 }
  for (const [what, sender, expected] of [
    ['near and direct', near, knockAt],
    ['not connected', undefined, undefined],
    ['distant', { ...near, roundTripMs: 36 }, undefined],
    ['behind a proxy', { ...near, addresses: ['10.0.0.9:5655'] }, undefined],
    ['two network paths', { ...near, addresses: [knockAt, '192.168.9.2:5655'] }, undefined],
  ] as const) {
    t.strictSame(checkKnockAt(answer, sender), { ...answer, knockAt: expected }, what)
  }
})
