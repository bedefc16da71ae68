import { type Admin, type NodeReport, RefusedError } from '@tranca/client'
import t from 'tap'
import { faultLines } from '../src/commands/faults.ts'
import { drain, explainHardlock } from '../src/commands/member.ts'
import { combine, votesLine } from '../src/commands/status.ts'
import type { Context } from '../src/context.ts'
import { explain } from '../src/explain.ts'
import { Texts } from '../src/texts/index.ts'

const texts = new Texts('en')
const context = { texts } as Context

/** The reports that reach the machine `on`. n1 leads, and neither requests nor proofs cross the cut. */
function reportsOf({ on = 1, cut = [], hung }: { on?: number; cut?: number[]; hung?: number }): NodeReport[] {
  const ids = [1, 2, 3]
  const reached = (own: number) => ids.filter((id) => id === own || !cut.includes(id) || !cut.includes(own))
  return reached(on).map((node) => ({
    ok: true,
    status: {
      node,
      name: `n${node}`,
      term: 1,
      role: node === 1 ? 'leader' : 'follower',
      leader: reached(node).includes(1) ? { node: 1 } : undefined,
      hardlock: { devices: [], members: reached(node).map((id) => ({ id, mayLead: true })) },
      members: ids.map((id) => ({
        id,
        name: `n${id}`,
        role: 'voter',
        alive: reached(node).includes(id),
        hungMs: id === hung ? 20_000 : undefined,
      })),
    },
  })) as unknown as NodeReport[]
}

await t.test('status names a cut line and a disk that hangs', async (t) => {
  const bridged = combine(reportsOf({ cut: [2, 3] }))!
  t.equal(votesLine(context, bridged), '3 of 3 voters are up, but if n1 fails, the cluster stops')
  t.match(faultLines(context, bridged), [/^n2 and n3 do not reach each other/])
  t.match(faultLines(context, combine(reportsOf({ hung: 2 }))!), [/^The disk of n2 hangs/])
  t.strictSame(faultLines(context, combine(reportsOf({}))!), [])
  for (const on of [1, 2, 3])
    t.match(combine(reportsOf({ on, cut: [1, 2] }))!.members, [
      { role: 'leader' },
      { hardlock: { may: true } },
    ])
})

await t.test('promote does not blame the hardlock of a member behind a cut', async (t) => {
  const error = new RefusedError('leader.transfer', 'noHardlock', {})
  for (const on of [1, 2, 3]) {
    const admin = { statusOfAll: async () => reportsOf({ on, cut: [1, 2] }) } as unknown as Admin
    const explained = explainHardlock(context, admin, { member: { id: 2, name: 'n2' }, error })
    t.match(await explained.catch((refusal: unknown) => refusal), {
      detail: { why: 'the leader does not reach it' },
    })
  }
})

await t.test('a leader without a successor is drained once, and the cause is named', async (t) => {
  const warnings: string[] = []
  const out = { warn: (...args: Parameters<Texts['get']>) => warnings.push(texts.get(...args)) }
  let requests = 0
  const admin = {
    statusOfAll: async () => reportsOf({ hung: 2 }),
    async request() {
      requests++
      throw new RefusedError('member.drain', 'transferFailed', { to: 0 })
    },
  } as unknown as Admin
  await t.rejects(drain({ texts, out } as unknown as Context, admin, { id: 1, name: 'n1' }, 0), {
    code: 'transferFailed',
  })
  t.equal(requests, 1)
  const said = (to: number) => explain(new RefusedError('member.drain', 'transferFailed', { to }), texts).text
  t.match([said(0), said(2)], [/no other member can take over/, /did not change in time/])
  t.match(warnings, [/disk of n2 hangs/, /^n1 stays drained.+tranca undrain n1$/])
})
