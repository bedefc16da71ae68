import { createRequire } from 'node:module'

/** A stored row of a ledger. In a list of changes, the value of a deleted row is undefined. */
interface Row {
  readonly key: string
  readonly value: unknown
}

/** An entry of the Raft log. */
interface Entry {
  readonly index: number
  readonly term: number
  readonly type: string
  readonly data: Uint8Array
}

/** The ledger of release 0.6.0, which has the rules of the feature levels 1 to 9. */
export interface FrozenLedger {
  readonly level: number
  readonly timeMs: number
  applyDuty(duty: { readonly op: 'level.raised'; readonly level: number }): unknown
  rows(): Iterable<Row>
  takeChanges(): Row[]
}

/** The exports of the frozen file. */
export interface FrozenRelease {
  readonly Ledger: {
    restore(rows: Iterable<Row>, options: { readonly sink: { answer(): void; event(): void } }): FrozenLedger
  }
  /** Decodes one request or duty. Only the tests that replay recorded logs call it. */
  decodeOperation(bytes: Uint8Array): unknown
  /** The definitions of all operations, each with the feature level that added it. Only those tests read it. */
  readonly operationList: readonly unknown[]
  /** Returns true if the last leader ran the first release. The members' rows may then differ in details. */
  isLedByFormat1(ledger: FrozenLedger): boolean
  /** Decodes a log entry, and applies all its commands. */
  replay(ledger: FrozenLedger, entry: Entry): void
}

/** Loads the frozen file. It is large, so call this only for data below feature level 9. */
export function loadFrozenRelease(): FrozenRelease {
  return createRequire(import.meta.url)('../../frozen/ledger-0.6.0.js')
}
