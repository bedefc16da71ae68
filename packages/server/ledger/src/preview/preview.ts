import type { Refusal, Value } from '../result.ts'
import type { State } from '../state.ts'
import { type Effects, OUTCOMES } from './effects.ts'
import { holdersOf } from './holders.ts'
import { endOf, isOldGap, type Moment, momentsOf } from './moments.ts'
import { NOTE_CODES, notesOn } from './notes.ts'
import { Scratch, scratchAt, termsOf } from './scratch.ts'
import { Timeline } from './timeline.ts'
import { effectsOf } from './trial.ts'
import type { Effect, LicenseChange, Note, Preview, Steps } from './types.ts'

// The preview shows whom a change of license keys, rules or site shares would affect. It has no license logic of its
// own: it applies the change to a temporary ledger, and repeats the check-outs of the current holders there. It does so
// for the current time, and for each later moment at which keys or units begin or end.

const MOMENTS_MAX = 32
const LISTED_MAX = 20
const NAMES_MAX = 50

export interface PreviewOptions {
  /** The current wall-clock time. */
  readonly wallMs: number
  /** The limit on the license holders that the preview lists by name for each effect. */
  readonly namesMax?: number
}

export interface PreviewRun {
  readonly ok: true
  /**
   * The response that the previewed command would give if no license unit were in use. It is empty for a change of the
   * license rules.
   */
  readonly answer: Value
  /** The generator that computes the preview in small steps. The real ledger may apply entries between two steps. */
  readonly steps: Steps
  /** Returns the part of the preview that the steps have computed so far. */
  result(): Preview
}

/** Begins the preview of a license change, or returns the refusal that the real command would get. */
export function beginPreview(
  state: State,
  change: LicenseChange,
  { wallMs, namesMax = NAMES_MAX }: PreviewOptions,
): PreviewRun | Refusal {
  const terms = termsOf(state, wallMs)
  const changed = new Scratch(terms)
  const answer = changed.apply(change)
  if (!answer.ok) return answer
  const { validity } = changed.state.licenses
  const clock = { nowMs: Math.round(validity.nowMs()), utcOffsetMinutes: validity.key?.utcOffsetMinutes ?? 0 }
  const effects = new Timeline<Effect>((effect) => JSON.stringify({ ...effect, already: false }))
  const notes = new Timeline<Note>((note) => JSON.stringify(note))
  let ended: readonly number[] = []
  let checked = 0
  let complete = false

  function* work(): Steps {
    const holders = yield* holdersOf(state.licenses)
    checked = holders.count
    const before = yield* momentsOf(new Scratch(terms))
    const moments = momentsToTry(yield* momentsOf(changed), before)
    for (const [at, { timeMs, calendarMs, isClosed }] of moments.slice(0, MOMENTS_MAX).entries()) {
      const scratch = yield* scratchAt(terms, change, timeMs)
      const isOld = isOldGap(moments, at, before)
      if (!isOld) yield* notes.add(calendarMs, yield* notesOn(scratch.licenses, holders, change), isClosed)
      const trial = { terms, holders, change, timeMs, namesMax }
      const found = yield* effectsOf(trial)
      if (at === 0) ended = found.ended
      // Decide whether to simulate this moment without the change too, to find the effects that would occur anyway. Do
      // not compare if a newly installed license key leaves this moment without a valid key. The preview reports that
      // as an effect of the new key, even if the old key would have ended too.
      const compares = found.groups.size > 0 && !isOld && !(isClosed && change.op === 'key.installed')
      const unchanged = compares ? yield* effectsOf({ ...trial, change: undefined }) : undefined
      yield* effects.add(calendarMs, compared(found, isOld ? found : unchanged), isOld)
    }
    complete = moments.length <= MOMENTS_MAX
  }

  const result = (): Preview => ({
    ...clock,
    checked,
    complete,
    effects: worstOf(effects.all, rankOf),
    notes: worstOf(notes.all, ({ code }) => NOTE_CODES.indexOf(code)),
    omitted: Math.max(0, effects.all.length - LISTED_MAX) + Math.max(0, notes.all.length - LISTED_MAX),
    ended: ended.length,
    grants: ended.slice(0, LISTED_MAX),
  })
  return { ok: true, answer: answer.value, steps: work(), result }
}

/**
 * Returns the moments that the preview simulates. Every license key ends at some time, so the end of the last key is
 * included only if the change makes it earlier.
 */
function momentsToTry(moments: readonly Moment[], before: readonly Moment[]): readonly Moment[] {
  if (moments.length === 1 || !moments.at(-1)!.isClosed) return moments
  return endOf(moments) < endOf(before) ? moments : moments.slice(0, -1)
}

function* compared(found: Effects, unchanged: Effects | undefined): Generator<Effect> {
  for (const [key, group] of found.groups) {
    const effect = group.effect()
    const before = unchanged?.groups.get(key)?.effect()
    yield {
      ...effect,
      already: before !== undefined && before.units >= effect.units && before.among >= effect.among,
    }
  }
}

function rankOf({ outcome, already }: Effect): number {
  return (OUTCOMES as readonly string[]).indexOf(outcome) + (already ? OUTCOMES.length : 0)
}

function worstOf<T>(findings: readonly T[], rank: (finding: T) => number): T[] {
  return findings.toSorted((a, b) => rank(a) - rank(b)).slice(0, LISTED_MAX)
}
