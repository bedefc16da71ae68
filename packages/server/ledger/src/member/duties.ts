import { expect } from '@tranca/messages'
import { isName, NAME_EXPECTED } from '../names.ts'
import type { Duty } from '../operation.ts'
import { DONE, invalid } from '../result.ts'

/**
 * Adds a member to the ledger's list, or updates the addresses of one that has moved. The command is ignored for a
 * removed member, because a leader may propose an address change before the removal is applied. If the member were
 * added again, it would be in the list but not in the Raft configuration, and could never be removed.
 */
export const memberSet: Duty<'member.set'> = ({ members }, request) => {
  const { id, name, by = '' } = request
  if (!Number.isSafeInteger(id) || id < 1) return invalid('id', id, expect('positive'))
  if (!isName(name)) return invalid('name', name, NAME_EXPECTED)
  if (members.removed(id) !== undefined) return DONE
  members.set(request, by)
  return DONE
}

export const memberRemoved: Duty<'member.removed'> = ({ members }, { id, wallMs, by = '' }) => {
  members.remove(id, wallMs, by)
  return DONE
}

export const memberDrained: Duty<'member.drained'> = ({ members }, { id, drained, forMs, by = '' }) => {
  const member = members.table.get(id)
  if (member === undefined) return invalid('id', id, expect('knownMember'))
  if (drained) members.drain(member, forMs, by)
  else members.undrain(member, by)
  return DONE
}

export const memberDeclared: Duty<'member.declared'> = ({ members }, request) => {
  const member = members.table.get(request.id)
  if (member === undefined) return invalid('id', request.id, expect('knownMember'))
  members.declare(member, request, request.by ?? '')
  return DONE
}

/**
 * Stores or clears the time at which a member is to become the leader. The command is ignored if that member has been
 * removed since it was proposed.
 */
export const leaderPlanned: Duty<'leader.planned'> = ({ members }, { id, atMs, by = '' }) => {
  const member = members.table.get(id)
  if (member !== undefined) members.plan(member, atMs, by)
  return DONE
}

/**
 * Ends a member's drain (the period in which it avoids leadership) when the time is over. The command is ignored if the
 * drain was ended, or got another end time, after the leader proposed the command.
 */
export const memberDrainEnded: Duty<'member.drainEnded'> = ({ members }, { id, endsMs }) => {
  const member = members.table.get(id)
  if (member !== undefined && endsMs !== 0 && member.drainEndsMs === endsMs) members.undrain(member, '')
  return DONE
}

export const memberSeen: Duty<'member.seen'> = ({ members }, { marks }) => {
  for (const mark of marks) members.seen(mark)
  return DONE
}

export const memberPromoted: Duty<'member.promoted'> = ({ members }, { mark, by = '' }) => {
  members.seen(mark)
  members.promoted(mark, by)
  return DONE
}
