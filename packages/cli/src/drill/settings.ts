import type { Mode } from '@tranca/drill/internal'
import { productOf } from '../commands/license-options.ts'
import type { Context } from '../context.ts'
import { parseDuration } from '../durations.ts'
import { complaint, usage } from '../errors.ts'
import { refuseGiven } from '../given-options.ts'
import { wholeNumber } from '../numbers.ts'

export interface DrillFlags {
  readonly seconds?: string
  readonly rate?: string
  readonly capacity?: boolean
  readonly product?: string
  readonly faults?: string
  readonly run?: string
  readonly trials?: string
  readonly runTimeout?: string
  readonly maxSilence?: string
  readonly maxAway?: string
  readonly html?: string
}

export interface DrillSettings {
  readonly mode: Mode
  readonly durationMs: number
  readonly rate: number
  readonly maxSilenceMs: number
  readonly maxAwayMs: number
  readonly product: number | undefined
  readonly command: { readonly line: string; readonly trials: number; readonly timeoutMs: number } | undefined
}

const SECONDS_MAX = 7 * 24 * 3_600
/**
 * The minimum rate of the drill's requests per second. At a lower rate, the pauses between requests would hide a short
 * outage.
 */
const RATE_MIN = 10
const RATE_MAX = 1_000_000
const TRIALS_MAX = 1_000
const DURATION_MAX_MS = 3_600_000

const modeByFaults: ReadonlyMap<string, Mode> = new Map([
  ['wait', 'wait'],
  ['planned', 'planned'],
  ['none', 'load'],
])

export function settingsOf({ texts }: Context, flags: DrillFlags): DrillSettings {
  const duration = (flag: string, text: string): number => {
    const ms = parseDuration(text)
    if (ms === 0 || ms > DURATION_MAX_MS) throw usage(texts.get('drill.badDuration', { flag, text }))
    return ms
  }
  const { capacity, faults = 'wait', product, run } = flags
  if (capacity) refuseGiven(flags, ['faults', 'run'], 'notWith', '--capacity')
  if (run === undefined) refuseGiven(flags, ['trials', 'runTimeout'], 'onlyWith', '--run')
  else refuseGiven(flags, ['faults'], 'notWith', '--run')
  if (run?.trim() === '') throw complaint('missing', { flag: '--run' })
  const mode = capacity ? 'capacity' : run === undefined ? modeByFaults.get(faults) : 'command'
  if (mode === undefined) throw usage(texts.get('drill.badFaults', { text: faults }))
  const endsWithTrials = mode === 'planned' || mode === 'command'
  if (!endsWithTrials) refuseGiven(flags, ['maxAway'], 'onlyWith', '--run / --faults planned')
  const seconds = wholeNumber('--seconds', flags.seconds, 1, SECONDS_MAX) ?? (endsWithTrials ? 0 : 60)
  return {
    mode,
    durationMs: seconds * 1_000,
    rate: wholeNumber('--rate', flags.rate, RATE_MIN, RATE_MAX) ?? 200,
    maxSilenceMs: duration('--max-silence', flags.maxSilence ?? '5s'),
    maxAwayMs: duration('--max-away', flags.maxAway ?? '5m'),
    product: product === undefined ? undefined : productOf('--product', product),
    command:
      run === undefined
        ? undefined
        : {
            line: run,
            trials: wholeNumber('--trials', flags.trials, 1, TRIALS_MAX) ?? 1,
            timeoutMs: duration('--run-timeout', flags.runTimeout ?? '2m'),
          },
  }
}
