import type { Limits } from '../limits.ts'
import type { State } from '../state.ts'
import type { Work, WorkOf } from './jobs.ts'

/** Works on at most `stepMax` things. Returns what is left; undefined: nothing. */
export type Step<K extends Work['kind']> = (state: State, work: WorkOf<K>) => WorkOf<K> | undefined

/** The size of a step that makes or removes rows. Each of them costs several times as much as a mark. */
export function heavyStepMax({ stepMax }: Limits): number {
  return Math.ceil(stepMax / 4)
}
