import { withScope } from '@tranca/protocol/internal'
import type { SequenceSpec } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Session } from '../graph.ts'
import { scopeOf } from './locate.ts'
import type { IgnoredSettings } from './period-rows.ts'
import type { Counter } from './sequence.ts'

// The definition (`spec`) that a client sends with a request for a number never changes an existing sequence. If that
// definition would produce different numbers or prefixes, this file records the difference as a warning for the
// administrator.

const SETTINGS_MAX = 8
const HOUR_MS = 3_600_000
/**
 * How long a warning about a program's ignored sequence settings is reported after the last request with these
 * settings. After this time, the program is assumed to be corrected.
 */
const REPORTED_MS = 7 * 24 * HOUR_MS
/**
 * The default UTC offset of a sequence, in minutes. It must equal the default in the protocol's definition of a
 * sequence.
 */
const UTC_OFFSET_DEFAULT = -180

/**
 * Records a warning if the prefix in a client's definition (`want`) differs from the existing sequence and is therefore
 * ignored. In a sequence with periods, the start value and UTC offset are compared too. An empty prefix or the default
 * UTC offset is no difference, because the program then leaves that setting to the administrator.
 */
export function noteIgnoredSettings(
  core: Core,
  session: Session,
  counter: Counter,
  want: SequenceSpec,
): void {
  const { prefix, start, reset, utcOffsetMinutes } = counter.sequence.spec
  const isOther =
    want.prefix !== prefix &&
    want.prefix !== '' &&
    want.prefix !== withScope(counter.sequence.spec, scopeOf(counter)).prefix
  if (isOther) note(core, session, counter, 'prefix', want.prefix)
  if (reset === 'never') return
  if (want.start !== start) note(core, session, counter, 'start', want.start)
  if (want.utcOffsetMinutes !== utcOffsetMinutes && want.utcOffsetMinutes !== UTC_OFFSET_DEFAULT)
    note(core, session, counter, 'utcOffsetMinutes', String(want.utcOffsetMinutes))
}

export function ignoredSettingsOf(
  { sequence: { spec, ignored = [] }, scopeKey }: Counter,
  wallMs: number,
): { field: string; have: string; want: string; client: string }[] {
  return ignored
    .filter((one) => one.scopeKey === scopeKey && !one.isDismissed && wallMs - one.seenMs < REPORTED_MS)
    .map(({ field, want, client }) => ({ field, have: String(spec[field]), want, client }))
    .filter(({ have, want }) => have !== want)
}

function note(
  core: Core,
  { client }: Session,
  { sequence, scopeKey }: Counter,
  field: IgnoredSettings[number]['field'],
  want: string,
): void {
  const { ignored = [] } = sequence
  const known = ignored.find((one) => one.field === field && one.want === want)
  if (known !== undefined && core.wallMs - known.seenMs < HOUR_MS) return
  const seen = {
    field,
    want,
    client,
    scopeKey,
    seenMs: core.wallMs,
    isDismissed: known?.isDismissed ?? false,
  }
  sequence.ignored = [...ignored.filter((one) => one !== known), seen].slice(-SETTINGS_MAX)
  core.rows.mark(sequence)
}
