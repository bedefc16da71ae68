import type { NodeStatus } from '@tranca/client'

/**
 * The role of a member. The leader knows it; if the leader cannot reach the member, the member's own report is used.
 */
export function roleIn(
  best: NodeStatus,
  isLeader: boolean,
  member: NodeStatus['members'][number],
  said: NodeStatus | undefined,
): string {
  if (!isLeader || (!member.alive && said !== undefined)) return said?.role ?? 'unreachable'
  if (member.id === best.node) return 'leader'
  if (!member.alive) return 'unreachable'
  return member.role === 'learner' ? 'learner' : 'follower'
}
