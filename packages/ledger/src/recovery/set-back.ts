import type { RequestOf } from '@tranca/protocol'
import type { Core } from '../core.ts'
import type { Duty } from '../operation.ts'
import { endAllSessions } from '../session/give-up.ts'
import { holdNumbers } from './hold.ts'
import { jumpCounters, RESTORE_SECOND_MAX, restoreSecond } from './jumps.ts'
import { epochOf } from './lineage.ts'

// cluster.setBack: the cluster has started from old copies. It does what `restored` does to a backup, but it keeps its members
// and its incarnation, and goes on with the same log.

type Request = RequestOf<'cluster.setBack'>

export const clusterSetBack: Duty<'cluster.setBack'> = (state, request) => {
  const { core, history, licenses, waiters } = state
  if (isHandled(core, request)) return { ok: true, value: { isNew: false } }
  const { aheadMs, epoch, witness } = request
  const wallMs = Math.max(core.wallMs, aheadMs ?? 0)
  const members = epoch === undefined ? request.members : (core.setBack?.members ?? [])
  core.setBack = {
    second: secondOf(core, wallMs, epoch),
    members: members.map(({ id, start }) => ({ id, start })),
  }
  endAllSessions(state, ({ namespace, client, id }) =>
    core.emitValue('session.ended', namespace, client, id, '', 'setBack'),
  )
  waiters.settle()
  const proof = aheadMs === undefined ? 'less' : 'ahead'
  history.setBack({ name: witness, value: String(core.indexBefore), reason: proof })
  holdNumbers(state, { index: core.indexBefore, wallMs, by: '', setBack: { proof, witness } })
  licenses.delegated.giveUpAll(0, 0)
  jumpCounters(state, { second: core.setBack.second, by: '' })
  return { ok: true, value: { isNew: true } }
}

/** Many clients, a member that returns later, and one leader after the other may report the same loss. */
function isHandled(core: Core, { aheadMs, epoch, members }: Request): boolean {
  if (epoch !== undefined) return epoch < epochOf(core)
  if (aheadMs !== undefined && core.loss !== undefined && aheadMs <= core.loss.wallMs) return true
  const known = core.setBack?.members ?? []
  return members.every((one) => known.some(({ id, start }) => id === one.id && start === one.start))
}

/**
 * @param wallMs the later one of the leader's clock and the lost entries, because clocks may be set back with their machines
 * @param lostEpoch the lost entries may contain a restore
 */
function secondOf(core: Core, wallMs: number, lostEpoch = 0): number {
  const rows = [{ key: core.rowKey(), value: core.rowValue() }]
  const byClock = restoreSecond(wallMs, [{ incarnation: core.incarnation, wallMs: core.wallMs, rows }])
  return Math.max(Math.min(byClock, RESTORE_SECOND_MAX), epochOf(core) + 1, lostEpoch + 1)
}
