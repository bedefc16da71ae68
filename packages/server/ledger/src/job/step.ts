import type { Limits } from '../limits.ts'
import type { State } from '../state.ts'
import type { Work, WorkOf } from './jobs.ts'

/**
 * One step of a background job, which processes at most `stepMax` items. It returns the remaining work, or undefined if
 * the job is finished.
 */
export type Step<K extends Work['kind']> = (state: State, work: WorkOf<K>) => WorkOf<K> | undefined

/**
 * Returns the number of items for a job step that creates or deletes rows. It is a quarter of `stepMax`, because each
 * such row costs several times as much as marking a row as changed.
 */
export function heavyStepMax({ stepMax }: Limits): number {
  return Math.ceil(stepMax / 4)
}
