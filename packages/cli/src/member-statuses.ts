import type { NodeStatus } from '@tranca/client'
import type { Context } from './context.ts'

/** What the members say of themselves. `best` is the leader, or else the member with the highest term. */
export async function statusOfMembers(
  context: Context,
): Promise<{ best: NodeStatus; answered: NodeStatus[] }> {
  const reports = await context.withAdmin((admin) => admin.statusOfAll())
  const answered = reports.flatMap((report) => (report.ok ? [report.status] : []))
  const newest = answered.toSorted((one, other) => other.term - one.term)
  const best = newest.find((one) => one.role === 'leader') ?? newest[0]
  if (best === undefined) throw context.nobodyAnswered(reports)
  return { best, answered }
}

/** The status with the hardlocks as they count without an emergency key, which ends at midnight. */
export function withoutEmergency(status: NodeStatus): NodeStatus {
  return status.hardlockAfterEmergency ? { ...status, hardlock: status.hardlockAfterEmergency } : status
}
