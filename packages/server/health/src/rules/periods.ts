import type { Facts } from '../facts.ts'
import { type Finding, type FindingCode, warn } from '../finding.ts'
import { nameOf } from './numbers.ts'
import { worst } from './worst.ts'

const codes: Readonly<Record<string, FindingCode>> = {
  prefix: 'prefixIgnored',
  start: 'startIgnored',
  utcOffsetMinutes: 'offsetIgnored',
}

/**
 * Warns about counters that work, but may not issue the numbers that their programs expect: a period began at a later
 * number than usual, or a requested setting was ignored.
 */
export function checkUnexpectedNumbers({ numbering }: Pick<Facts, 'numbering'>): Finding[] {
  const found = (numbering?.counters ?? []).flatMap(
    ({ name: sequence, namespace, scope, lateStart, ignoredSettings = [] }) => {
      const name = nameOf(sequence, scope.company, scope.branch, scope.period)
      return [
        ...(lateStart
          ? [warn('periodBeganLate', { name, sequence, namespace, ...scope, ...lateStart })]
          : []),
        ...ignoredSettings.flatMap(({ field, have, want, client }) => {
          const code = codes[field]
          if (code === undefined) return []
          const written = field === 'utcOffsetMinutes' ? offsetOf : String
          const setting = { have: written(have), want: written(want) }
          return warn(code, { name: sequence, sequence, namespace, client, ...setting })
        }),
      ]
    },
  )
  return worst(found, 'moreUnexpectedNumbers')
}

/** Formats an offset in minutes as `+HH:MM` or `-HH:MM`, the format of the option `--utc-offset`. */
function offsetOf(minutes: string): string {
  const size = Math.abs(Number(minutes))
  const parts = [Math.floor(size / 60), size % 60].map((part) => String(part).padStart(2, '0'))
  return (Number(minutes) < 0 ? '-' : '+') + parts.join(':')
}
