import type { State } from '../state.ts'
import type { Work, WorkOf } from './jobs.ts'

/** Works on at most `stepMax` things. Returns what is left; undefined: nothing. */
export type Step<K extends Work['kind']> = (state: State, work: WorkOf<K>) => WorkOf<K> | undefined
