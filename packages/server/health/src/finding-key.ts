import { isSentenceData, type SentenceData } from '@tranca/tool/sentences'
import type { Finding } from './finding.ts'
import { MEMORY_CODES } from './rules/capacity.ts'

/**
 * All findings about memory use share the alarm key `MEMORY_TIGHT`, or `MEMORY_FULL` if they are `bad`. So the alarm
 * stays the same when another kind of data becomes the largest.
 */
export const MEMORY_TIGHT = 'memoryTight'
export const MEMORY_FULL = 'memoryFull'
export const BLOCKED = ['usersWaiting', 'usersRefused']

/**
 * The names of the values that identify the subject of a problem that a member reports. The other values are figures
 * and causes, which change while the problem lasts.
 */
const SUBJECTS = ['name', 'by', 'serial', 'address', 'path', 'file']

/** Maps a problem code to another code for the same problem, so that both get the same alarm key. */
const CODE_ALIASES: ReadonlyMap<string, string> = new Map([
  ['relaysOne', 'relays'],
  ['refreshFails', 'notRefreshed'],
])

function subjectsOf({ values }: SentenceData): string[] {
  const own = SUBJECTS.map((name) => values[name]).filter((value) => typeof value === 'string')
  return isSentenceData(values.advice) ? [...own, values.advice.code] : own
}

/** Returns the key that identifies a problem reported by a member: its code and its subjects, such as `#fork n2`. */
function problemKey(problem: SentenceData): string {
  const inner = Object.entries(problem.values).flatMap(([name, value]) =>
    name !== 'reason' && isSentenceData(value) ? subjectsOf(value) : [],
  )
  return [`#${CODE_ALIASES.get(problem.code) ?? problem.code}`, ...subjectsOf(problem), ...inner].join(' ')
}

/**
 * The number of leading words of an alarm key that identify the problem, by finding code. For these codes, a key
 * in an alarm's state file may continue with the text of a network error.
 */
const KEY_WORD_COUNTS: Readonly<Record<string, number>> = { memberSilent: 2, unreached: 3, pathBroken: 4 }

export function withoutCauses(key: string): string {
  const words = key.split(' ')
  return words.slice(0, KEY_WORD_COUNTS[words[0]!]).join(' ')
}

/**
 * Returns the key by which alarms identify a finding. The key stays the same while the problem lasts, even if its
 * figures or network errors change.
 */
export function keyOf({ code, severity, values, problem }: Finding): string {
  if (MEMORY_CODES.includes(code)) return severity === 'bad' ? MEMORY_FULL : MEMORY_TIGHT
  const { address, from, name, reason, to, unit, use } = values
  if (problem && (code === 'complaint' || code === 'warning')) return `${code} ${name} ${problemKey(problem)}`
  if (BLOCKED.includes(code)) return [code, values.product, values.installation, values.cause].join(' ')
  const why = code === 'licenseRestricted' ? reason : ''
  return withoutCauses([code, name, from, to, address, use, unit, why].filter(Boolean).join(' '))
}
