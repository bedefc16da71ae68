import { asV2, type ConfChange } from './confchange/change.ts'
import { changeConfig } from './confchange/changer.ts'
import { ConfChangeError } from './errors.ts'
import type { Raft } from './raft.ts'
import { abortTransfer, broadcastAppend, maybeCommit, maybeSendAppend } from './replication.ts'
import { type ConfState, NONE } from './types.ts'

/**
 * Activates a committed configuration change. Call it when the change's entry is applied (Raft paper, section 6).
 * @throws ConfChangeError if the change does not fit the current configuration, which means that the members' logs have
 *   diverged.
 */
export function applyConfChange(raft: Raft, change: ConfChange): ConfState {
  const { tracker } = raft
  const result = changeConfig(tracker, raft.log.lastIndex(), asV2(change))
  if (!result.ok) throw new ConfChangeError(`configuration change refused: ${result.reason}`)
  tracker.replace(result.config, result.progress)
  reactToConfChange(raft)
  return tracker.confState()
}

/**
 * Updates this node after a configuration change. A leader may have to step down, commit entries, probe new members or
 * abort a leadership transfer.
 */
function reactToConfChange(raft: Raft): void {
  const self = raft.tracker.get(raft.id)
  raft.isLearner = self?.isLearner ?? false
  if (raft.role !== 'leader') return
  if (self === undefined || self.isLearner) {
    // This leader was removed or demoted to learner. With `stepDownOnRemoval` it steps down at once; without the option
    // it continues to lead while the other members learn of the change.
    if (raft.config.stepDownOnRemoval) raft.becomeFollower(raft.term, NONE)
    return
  }
  if (raft.tracker.config.voters.incoming.size === 0) return

  if (maybeCommit(raft)) {
    // The new configuration has let the leader commit more entries, for example because the quorum is smaller. Send the
    // new commit index to the followers.
    broadcastAppend(raft)
  } else {
    // Probe newly added members at once, instead of waiting for the next heartbeat.
    for (const id of raft.tracker.ids) if (id !== raft.id) maybeSendAppend(raft, id, false)
  }
  if (raft.transferee !== NONE && !raft.tracker.config.voters.has(raft.transferee)) abortTransfer(raft)
}
