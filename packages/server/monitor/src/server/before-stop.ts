import type { ExtraRoute } from '@tranca/gateway'
import { checkBeforeStop, type Finding, factsOf } from '@tranca/health'

/** What `tranca doctor --before-stop` says, by the id of each member. Empty: no member answered. */
export type BeforeStop = Readonly<Record<number, readonly Finding[]>>

export const beforeStopRoute: ExtraRoute = {
  method: 'GET',
  path: '/v1/monitor/before-stop',
  scope: 'cluster',
  answer: async (visit, { admin }) => {
    const facts = factsOf(await admin.statusOfAll())
    const members = facts?.best.members.map((member) => [member.id, checkBeforeStop(facts, member)] as const)
    visit.send(200, Object.fromEntries(members ?? []) satisfies BeforeStop)
  },
}
