// The one list of intended differences. Each entry must correct a wrong result of a release.
import type { Difference } from './judge.ts'
import type { Program } from './program.ts'

interface Intended {
  /** The releases with the wrong result. Delete the entry when they are no longer compared. */
  readonly versions: readonly string[]
  readonly reason: string
  matches(difference: Difference, program: Program): boolean
}

const intended: readonly Intended[] = [
  {
    versions: ['0.4.0'],
    reason: 'it confirmed a number that a savepoint had undone, and that is on no document',
    matches: ({ about }) => about === 'undone',
  },
  {
    versions: ['0.4.0'],
    reason:
      'it kept a typed-in number free and issued it again and again, where it is now set aside with a warning',
    matches: ({ about }) => about === 'typedIn',
  },
  {
    versions: ['0.5.0'],
    reason:
      'it did the same if its look for the document waited in vain for the connection that the program had lent',
    matches: ({ about }, { style, pool }) => about === 'typedIn' && style.form === 'borrowed' && pool === 1,
  },
  {
    versions: ['0.5.0'],
    reason:
      'it set a number aside for a row that a double click leaves too, which made holes; such a number is now passed over',
    matches: ({ about }) => about === 'unclearRow',
  },
  {
    versions: ['0.4.0'],
    reason:
      'a new run drew before it had settled the number of the last run, and so skipped that number whatever had failed',
    matches: ({ about }) => about === 'unreportedError',
  },
  {
    versions: ['0.5.0'],
    reason:
      'after a move it made stored invoices gaps, and then no longer warned of the program on the old table',
    matches: ({ about }) => about === 'oldTable',
  },
  {
    versions: ['0.4.0', '0.5.0'],
    reason:
      'they missed their own warning of many rollbacks in a row if the next draw overtook the returned number',
    matches: ({ about }) => about === 'manyRollbacks',
  },
]

/** Why this difference from a release is intended. Undefined: it is a fault. */
export function reasonFor(version: string, difference: Difference, program: Program): string | undefined {
  return intended.find((entry) => entry.versions.includes(version) && entry.matches(difference, program))
    ?.reason
}
