import type { CommandRequest, ReadRequest } from '@tranca/protocol'
import { recountStep } from '../database/counts.ts'
import { holdStep } from '../recovery/hold.ts'
import { type Refusal, refuse } from '../result.ts'
import { acceptStep } from '../sequence/accept.ts'
import { copyStep } from '../sequence/copy.ts'
import { gapReasonsStep, upgradeStep } from '../sequence/upgrade.ts'
import { endSessionStep, endSessionsStep } from '../session/give-up.ts'
import { releaseNumbersStep } from '../session/release-owner.ts'
import type { State } from '../state.ts'
import type { Work } from './jobs.ts'
import type { Step } from './step.ts'
import { isOfSequences } from './waits.ts'

/** The pause between two steps of background jobs, in which the leader serves other requests. */
const PAUSE_MS = 10

const steps: { readonly [K in Work['kind']]: Step<K> } = {
  endSession: endSessionStep,
  endSessions: endSessionsStep,
  releaseNumbers: releaseNumbersStep,
  upgrade: upgradeStep,
  gapReasons: gapReasonsStep,
  hold: holdStep,
  accept: acceptStep,
  copy: copyStep,
  expire: ({ sequences }, work) => sequences.databases.expireStep(sequences.counters, work),
  recount: recountStep,
}

/** Runs one step of the next background job. The queue of jobs must not be empty. */
export function runStep(state: State): void {
  const { jobs, timeMs } = state.core
  const job = jobs.nextInTurn()
  const { work } = job
  jobs.noteStep(job, (steps[work.kind] as Step<Work['kind']>)(state, work), timeMs + PAUSE_MS)
  state.waiters.settle()
}

/**
 * Runs all background jobs to their end, without pauses. Use it only on a state that no member is serving, such as a
 * backup that is being restored.
 */
export function finishJobs(state: State): void {
  while (state.core.jobs.queue.length > 0) runStep(state)
}

export function checkIdle(
  { core }: State,
  namespace: string,
  request: CommandRequest | ReadRequest | { readonly op: string },
): Refusal | undefined {
  return isOfSequences(request) && core.jobs.isBusy(namespace)
    ? refuse('namespaceBusy', { namespace })
    : undefined
}
