import { type DutyRequest, decodeOperation, type RequestOf } from '@tranca/protocol'
import { asV2, type ChangeType, type ConfChange, type NodeId } from '@tranca/raft-ts'
import { dutyBytes } from './duty-bytes.ts'

/**
 * Builds a Raft membership change. Its `context` carries the matching ledger command, if one is given, so that the
 * ledger's list of members and the Raft configuration change in the same step.
 */
function change(type: ChangeType, nodeId: NodeId, command?: DutyRequest): ConfChange {
  return {
    version: 2,
    transition: 'auto',
    changes: [{ type, nodeId }],
    ...(command && { context: dutyBytes(command) }),
  }
}

export function addChange(
  member: { id: NodeId; name: string; peer: string; client: string },
  by: string,
): ConfChange {
  const { id, name, peer, client } = member
  return change('addLearner', id, { op: 'member.set', id, name, peer, client, by })
}

/**
 * Builds the membership change that promotes a learner to voter. `mark` has the member's id and its count of process
 * starts. With that count, the member checks that the promotion is for its current data directory before it votes.
 */
export function promoteChange(mark: RequestOf<'member.promoted'>['mark'], by?: string): ConfChange {
  return change('addNode', mark.id, { op: 'member.promoted', mark, ...(by !== undefined && { by }) })
}

/** Builds the membership change that demotes a voter to a learner. */
export function demoteChange(id: NodeId): ConfChange {
  return change('addLearner', id)
}

export function removeChange(id: NodeId, wallMs: number, by: string): ConfChange {
  return change('removeNode', id, { op: 'member.removed', id, wallMs, by })
}

/** Returns the ids of the members that a Raft membership change removes. */
export function removedBy(confChange: ConfChange): NodeId[] {
  return asV2(confChange).changes.flatMap(({ type, nodeId }) => (type === 'removeNode' ? [nodeId] : []))
}

/** Returns the ledger command that a Raft membership change carries, or undefined if it has none. */
export function commandOf(confChange: ConfChange): DutyRequest | undefined {
  const { context } = confChange
  if (context === undefined || context.length === 0) return undefined
  const decoded = decodeOperation(context)
  return decoded.kind === 'duty' ? decoded.operation : undefined
}

/**
 * Returns the start number (the count of process starts) with which a membership change promotes member `id` to voter.
 * Returns undefined if the change does not promote that member.
 */
export function promotedStart(confChange: ConfChange, id: NodeId): number | undefined {
  if (!asV2(confChange).changes.some((one) => one.type === 'addNode' && one.nodeId === id)) return undefined
  const command = commandOf(confChange)
  return command?.op === 'member.promoted' && command.mark.id === id ? command.mark.starts : undefined
}
