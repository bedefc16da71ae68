import type { NodeId } from '../types.ts'

export type ChangeType = 'addNode' | 'removeNode' | 'updateNode' | 'addLearner'

/**
 * One step of a configuration change, which concerns one member. A step with `nodeId` 0 is ignored; the application
 * uses 0 to cancel a step.
 */
export interface SingleChange {
  readonly type: ChangeType
  readonly nodeId: NodeId
}

/**
 * The way in which a configuration change uses joint consensus:
 * - `auto`: a change of one member uses no joint configuration; a change of several members works like `implicit`.
 * - `implicit`: the cluster enters a joint configuration, and the leader leaves it automatically.
 * - `explicit`: the cluster stays in the joint configuration until the application proposes an empty change.
 */
export type Transition = 'auto' | 'implicit' | 'explicit'

/** A configuration change that concerns a single member (Raft dissertation, section 4.1). */
export interface ConfChangeV1 {
  readonly version: 1
  readonly id: number
  readonly type: ChangeType
  readonly nodeId: NodeId
  readonly context?: Uint8Array | undefined
}

/**
 * A configuration change of any number of members at once. It uses joint consensus where needed (Raft paper, section
 * 6).
 */
export interface ConfChangeV2 {
  readonly version: 2
  readonly transition: Transition
  readonly changes: readonly SingleChange[]
  readonly context?: Uint8Array | undefined
}

export type ConfChange = ConfChangeV1 | ConfChangeV2

/** The change that leaves a joint configuration. */
export const LEAVE_JOINT: ConfChangeV2 = Object.freeze({ version: 2, transition: 'auto', changes: [] })

export function asV2(change: ConfChange): ConfChangeV2 {
  if (change.version === 2) return change
  const { type, nodeId, context } = change
  return { version: 2, transition: 'auto', changes: [{ type, nodeId }], context }
}

/** The effect of applying a configuration change: a simple change, entering a joint configuration, or leaving one. */
export type ChangePlan =
  | { readonly kind: 'simple' }
  | { readonly kind: 'enterJoint'; readonly autoLeave: boolean }
  | { readonly kind: 'leaveJoint' }

export function planOf(change: ConfChangeV2): ChangePlan {
  if (change.transition !== 'auto') return { kind: 'enterJoint', autoLeave: change.transition === 'implicit' }
  if (change.changes.length === 0) return { kind: 'leaveJoint' }
  return change.changes.length > 1 ? { kind: 'enterJoint', autoLeave: true } : { kind: 'simple' }
}
