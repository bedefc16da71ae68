import type { NodeStatus } from '@tranca/client'
import type { Context } from './context.ts'

/** Asks all members for their status. `best` is the leader's, or else that of the member with the highest term. */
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

/** Returns the status with the hardlocks as they will count at midnight, when an emergency key ends. */
export function withoutEmergency(status: NodeStatus): NodeStatus {
  return status.hardlockAfterEmergency ? { ...status, hardlock: status.hardlockAfterEmergency } : status
}
