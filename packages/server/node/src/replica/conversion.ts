import { type FrozenLedger, loadFrozenRelease } from '@tranca/converter'
import { type Change, Ledger, type LedgerOptions, type RowEntry } from '@tranca/ledger'
import { levelMin } from '@tranca/protocol'
import type { Entry } from '@tranca/raft-ts'

// Opens data below the feature level `levelMin`. The frozen ledger of release 0.6.0 applies its log entries until one of
// them raises the level (docs/internals/contract.md, "Old data").

/** The duty that ends a conversion. */
export const RAISE = { op: 'level.raised', level: levelMin } as const

/**
 * The first letters of the keys of the rows that a member needs to greet others, hold an election and authenticate a
 * caller: the shared state, members, users and their policy, credentials, hardlocks, and the license key with its validity.
 */
const PREVIEW_TABLES = 'xnUPKyiv'

const silent = { sink: { answer: () => {}, event: () => {} } }

const conversions = new WeakMap<Ledger, Conversion>()

/**
 * Restores a member's ledger from stored rows, and empties the array. For rows below `levelMin`, the result is only a
 * preview to which no entry may be applied: see {@link conversionOf}.
 */
export function openLedger(rows: RowEntry[], options: LedgerOptions): Ledger {
  return isOld(rows) ? new Conversion(rows, options).preview() : Ledger.restore(drain(rows), options)
}

/** Returns the conversion that must get the log entries, if `ledger` is a preview of old data. */
export function conversionOf(ledger: Ledger): Conversion | undefined {
  return conversions.get(ledger)
}

/**
 * Converts a checkpoint and the log after it, for programs that read the data without running a member. Returns rows of
 * at least `levelMin`, and the entries that the live ledger must still apply to them.
 */
export function convert(
  rows: readonly RowEntry[],
  entries: readonly Entry[],
): { rows: readonly RowEntry[]; entries: readonly Entry[] } {
  if (!isOld(rows)) return { rows, entries }
  const frozen = loadFrozenRelease()
  const ledger = frozen.Ledger.restore(rows, silent)
  let count = 0
  while (count < entries.length && ledger.level < levelMin) frozen.replay(ledger, entries[count++]!)
  ledger.applyDuty(RAISE)
  return { rows: [...ledger.rows()], entries: entries.slice(count) }
}

/** The state of a running member whose data is below `levelMin`. */
export class Conversion {
  readonly #frozen = loadFrozenRelease()
  readonly #options: LedgerOptions
  /** The frozen ledger. It is dropped when the conversion ends, so that its memory is free for the live ledger. */
  #old: FrozenLedger | undefined
  /** The rows that have changed since the last checkpoint, by key. */
  readonly #changes = new Map<string, Change>()
  /** The current rows of the tables in `PREVIEW_TABLES`, by key. */
  readonly #previewRows = new Map<string, RowEntry>()
  /** True if the last preview lacks a change other than the passing of time. */
  isPreviewStale = false

  constructor(rows: RowEntry[], options: LedgerOptions) {
    this.#options = options
    for (const row of rows) if (PREVIEW_TABLES.includes(row.key[0]!)) this.#previewRows.set(row.key, row)
    this.#old = this.#frozen.Ledger.restore(drain(rows), silent)
    // The frozen ledger rewrites all rows of the first release when it restores them.
    this.#collectChanges()
  }

  get level(): number {
    return this.#old?.level ?? levelMin
  }

  get timeMs(): number {
    return this.#old!.timeMs
  }

  get changedRows(): number {
    return this.#changes.size
  }

  /** False while the members' rows may differ in details, as after the first release. Their digests would then differ. */
  get mayCheckpoint(): boolean {
    return !this.#frozen.isLedByFormat1(this.#old!)
  }

  apply(entry: Entry): void {
    this.#frozen.replay(this.#old!, entry)
    this.#collectChanges()
  }

  takeChanges(): Change[] {
    const changes = [...this.#changes.values()]
    this.#changes.clear()
    return changes
  }

  /**
   * Returns a live ledger with only the few rows that a member needs before it serves. A second whole ledger would not
   * fit into the heap beside the frozen one and its rows.
   */
  preview(): Ledger {
    const ledger = Ledger.restore(convert([...this.#previewRows.values()], []).rows, this.#options)
    conversions.set(ledger, this)
    this.isPreviewStale = false
    return ledger
  }

  /** Ends the conversion after the level has reached `levelMin`, and returns the live ledger with all rows. */
  finish(): Ledger {
    const rows = [...this.#old!.rows()]
    this.#old = undefined
    return Ledger.restore(drain(rows), this.#options)
  }

  #collectChanges(): void {
    for (const change of this.#old!.takeChanges()) {
      const { key, value } = change
      this.#changes.set(key, change)
      if (!PREVIEW_TABLES.includes(key[0]!)) continue
      if (value === undefined) this.#previewRows.delete(key)
      else this.#previewRows.set(key, change)
      // The row `x` has the time, so every entry changes it.
      if (key !== 'x') this.isPreviewStale = true
    }
  }
}

function isOld(rows: readonly RowEntry[]): boolean {
  const shared = rows.find(({ key }) => key === 'x')?.value as { readonly level?: number } | null | undefined
  // The row of the shared state has no level at level 1.
  return shared !== undefined && (shared?.level ?? 1) < levelMin
}

/**
 * Yields the rows in order and removes each from the array, to free memory. The heap is too small for two ledgers and
 * all rows together.
 */
function* drain(rows: RowEntry[]): Generator<RowEntry> {
  rows.reverse()
  while (rows.length > 0) yield rows.pop()!
}
