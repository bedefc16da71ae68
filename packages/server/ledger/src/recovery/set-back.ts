import type { RequestOf } from '@tranca/protocol'
import type { Core } from '../core.ts'
import type { Duty } from '../operation.ts'
import { endAllSessions } from '../session/give-up.ts'
import { holdNumbers } from './hold.ts'
import { jumpCounters, RESTORE_SECOND_MAX, restoreSecond } from './jumps.ts'
import { epochOf } from './lineage.ts'

// The leader's command `cluster.setBack`: the cluster has detected that it was started from old copies of its data. As
// in a restore, sessions end, tokens jump and counters are held (stopped). Unlike in a restore, the cluster keeps its
// members and its incarnation name, and continues the same log.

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

/**
 * Returns true if the cluster has already reacted to this loss of log entries. Many clients, a member that returns
 * later, and successive leaders may all report the same loss.
 */
function isHandled(core: Core, { aheadMs, epoch, members }: Request): boolean {
  if (epoch !== undefined) return epoch < epochOf(core)
  if (aheadMs !== undefined && core.loss !== undefined && aheadMs <= core.loss.wallMs) return true
  const known = core.setBack?.members ?? []
  return members.every((one) => known.some(({ id, start }) => id === one.id && start === one.start))
}

/**
 * Returns the time, in seconds since 2020, from which tokens and ids are derived after the cluster has lost log
 * entries.
 *
 * @param wallMs the later of the leader's clock and the time of the lost entries, because a snapshot may also set a
 *   machine's clock back
 * @param lostEpoch the epoch (a number that grows with each restore) of the lost entries. The result exceeds it,
 *   because those entries may contain a restore.
 */
function secondOf(core: Core, wallMs: number, lostEpoch = 0): number {
  const rows = [{ key: core.rowKey(), value: core.rowValue() }]
  const byClock = restoreSecond(wallMs, [{ incarnation: core.incarnation, wallMs: core.wallMs, rows }])
  return Math.max(Math.min(byClock, RESTORE_SECOND_MAX), epochOf(core) + 1, lostEpoch + 1)
}
