// The one list of intended differences. Each entry must correct a wrong result of a release.
import type { Difference } from './judge.ts'

interface Intended {
  /** The release with the wrong result. Delete the entry when that release is no longer compared. */
  readonly version: string
  readonly reason: string
  matches(difference: Difference): boolean
}

const intended: readonly Intended[] = [
  {
    version: '0.4.0',
    reason: 'it confirmed a number that a savepoint had undone, and that is on no document',
    matches: ({ about }) => about === 'undone',
  },
  {
    version: '0.4.0',
    reason:
      'it kept a typed-in number free and issued it again and again, where it is now set aside with a warning',
    matches: ({ about }) => about === 'typedIn',
  },
  {
    version: '0.5.0',
    reason:
      'after a move it made stored invoices gaps, and then no longer warned of the program on the old table',
    matches: ({ about }) => about === 'oldTable',
  },
]

/** Why this difference from a release is intended. Undefined: it is a fault. */
export function reasonFor(version: string, difference: Difference): string | undefined {
  return intended.find((entry) => entry.version === version && entry.matches(difference))?.reason
}
