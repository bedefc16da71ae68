import { isSentenceData, type SentenceData } from '@tranca/tool/sentences'
import type { Finding } from './finding.ts'
import { MEMORY_CODES } from './rules/capacity.ts'

/** The keys of all findings about memory. What takes most of it may change, and the trouble stays the same. */
export const MEMORY_TIGHT = 'memoryTight'
export const MEMORY_FULL = 'memoryFull'
export const BLOCKED = ['usersWaiting', 'usersRefused']

/** The values of a member's problem that say whom it is about. The others are figures and causes, which change. */
const SUBJECTS = ['name', 'by', 'serial', 'address', 'path', 'file']

/** Two codes for one trouble. */
const SAME: ReadonlyMap<string, string> = new Map([
  ['relaysOne', 'relays'],
  ['refreshFails', 'notRefreshed'],
])

export const withoutFigures = (text: string) => text.replace(/\d+/g, '0')

function subjectsOf({ values }: SentenceData): string[] {
  const own = SUBJECTS.map((name) => values[name]).filter((value) => typeof value === 'string')
  return isSentenceData(values.advice) ? [...own, values.advice.code] : own
}

export function headOf(problem: SentenceData): string {
  const { code, text } = problem
  const subjects = code === 'unknown' ? [withoutFigures(text)] : subjectsOf(problem)
  return [`#${SAME.get(code) ?? code}`, ...subjects].join(' ')
}

/** `#fork n2`: the code, and whom it is about. */
function problemKey(problem: SentenceData): string {
  const inner = Object.entries(problem.values).flatMap(([name, value]) =>
    name !== 'reason' && isSentenceData(value) ? subjectsOf(value) : [],
  )
  return [headOf(problem), ...inner].join(' ')
}

/** Words of a key that say which trouble it is, for the codes whose older keys went on with an error of the network. */
const WORDS_OF_KEY: Readonly<Record<string, number>> = { memberSilent: 2, unreached: 3, pathBroken: 4 }

export function withoutCauses(key: string): string {
  const words = key.split(' ')
  return words.slice(0, WORDS_OF_KEY[words[0]!]).join(' ')
}

/** The same for the same trouble, although its figures or the errors of the network change. */
export function keyOf({ code, severity, values, problem }: Finding): string {
  if (MEMORY_CODES.includes(code)) return severity === 'bad' ? MEMORY_FULL : MEMORY_TIGHT
  const { address, from, name, reason, to, unit, use } = values
  if (problem && (code === 'complaint' || code === 'warning')) return `${code} ${name} ${problemKey(problem)}`
  if (BLOCKED.includes(code)) return [code, values.product, values.installation, values.cause].join(' ')
  const why = code === 'licenseRestricted' ? reason : ''
  return withoutCauses([code, name, from, to, address, use, unit, why].filter(Boolean).join(' '))
}
