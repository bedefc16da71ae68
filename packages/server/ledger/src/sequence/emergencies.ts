import { rowBytes } from '../capacity/namespace.ts'
import { SortedTable } from '../capacity/namespace-table.ts'
import { checkNames } from '../capacity/room.ts'
import type { Scope } from '../contract.ts'
import type { Core } from '../core.ts'
import { byCodeUnits, namespaceOf, withoutBlankEnds } from '../names.ts'
import { type Refusal, refuse } from '../result.ts'
import type { Row, RowKey } from '../rows.ts'
import type { CounterLookup } from './locate.ts'
import type { Gap } from './sequence.ts'

/**
 * The filing code that marks a gap record whose numbers may be on two documents. The code raises an alarm, which ends
 * when the record is filed again with `sequence.file`.
 */
export const TWICE = 'twice'

export interface EmergencyRow {
  /**
   * The id of the only database for which the sequence issues numbers. It is set only in the row of a whole sequence.
   */
  readonly database?: number | undefined
  /**
   * A value that a program issued in emergency mode (without the cluster), and that is not a valid number of the
   * sequence. It is set only in the row of a company and branch.
   */
  readonly value?: string | undefined
  /**
   * True if an administrator has set the counter after the invalid emergency number was reported. Another report of the
   * same value then does not stop the counter again.
   */
  readonly isResolved?: boolean | undefined
  /**
   * The range of numbers that programs issued in emergency mode for a counter that has been removed, and the time of
   * the report. It is set only in the row of a removed counter.
   */
  readonly afterEnd?: { readonly from: string; readonly to: string; readonly reportedMs: number } | undefined
}

/**
 * One stored row about emergency mode, in which programs issue numbers without the cluster. Row `E/<sequence>` binds a
 * sequence to a database. Row `E/<sequence>\0<company>\0<branch>` holds a reported value that is not a valid number of
 * the sequence. The same key followed by `\0<period>` holds numbers that were reported for a removed counter.
 */
export class EmergencyEntry implements Row {
  readonly key: string
  row: EmergencyRow
  dirtyAt = -1
  stored = false
  gone = false

  constructor(key: string, row: EmergencyRow) {
    this.key = key
    this.row = row
  }

  rowKey(): RowKey<'E'> {
    return `E/${this.key}`
  }

  rowValue(): EmergencyRow {
    return { ...this.row }
  }
}

/**
 * An alarm about a counter that needs an administrator after programs have issued numbers without the cluster
 * (emergency mode).
 */
export interface EmergencyAlarm {
  readonly namespace: string
  readonly name: string
  readonly company: string
  readonly branch: string
  readonly value: string
  /**
   * The id of the gap record of numbers that were issued twice, and how many numbers the record has. It is absent in
   * other kinds of alarm.
   */
  readonly twice?: { readonly gap: number; readonly count: number }
  /**
   * Set only if emergency numbers were reported for a removed counter: the counter's period, the last of these numbers,
   * and the time of the report. The alarm's `value` is the first of the numbers.
   */
  readonly afterEnd?: { readonly period: string; readonly to: string; readonly reportedMs: number }
}

/**
 * The cluster's state for emergency mode, in which programs issue numbers without the cluster: the sequences that are
 * bound to a database, and reported numbers that need an administrator.
 */
export class Emergencies {
  readonly entries: SortedTable<EmergencyEntry>
  /**
   * The gap records that have, or once had, the filing code {@link TWICE} (numbers issued twice). The set is not
   * stored: a member rebuilds it from the gap records when it starts.
   */
  readonly twice = new Set<Gap>()
  readonly #core: Core

  constructor(core: Core) {
    this.#core = core
    this.entries = new SortedTable(core.namespaces, 'reports', rowBytes.report)
  }

  /**
   * Refuses a request for a number that could collide with a number issued in emergency mode (without the cluster).
   * That is the case if the company and branch have an unresolved emergency report, or if the sequence is bound to a
   * database that the request does not name.
   */
  checkDraw(
    name: string,
    { sequenceKey, scopeKey }: CounterLookup,
    database: number | undefined,
  ): Refusal | undefined {
    if (this.entries.size === 0) return undefined
    const [company = '', branch = ''] = scopeKey.split('\0')
    const { value, isResolved } = this.entries.get(keyOf(sequenceKey, { company, branch }))?.row ?? {}
    if (value !== undefined && isResolved !== true) return refuse('unsettled', { name, value })
    return this.checkDatabase(name, sequenceKey, database)
  }

  /** Returns a refusal if the sequence is bound to a database other than `given`. */
  checkDatabase(name: string, sequenceKey: string, given: number | undefined): Refusal | undefined {
    const database = this.entries.get(sequenceKey)?.row.database
    return database === undefined || database === given
      ? undefined
      : refuse('databaseOnly', { name, database })
  }

  /** Returns a refusal if the namespace has no capacity for one more row about emergency mode. */
  isBound(sequenceKey: string): boolean {
    return this.entries.get(sequenceKey)?.row.database !== undefined
  }

  checkRoom(namespace: string): Refusal | undefined {
    return checkNames(this.#core, this.entries, namespace, 'reports')
  }

  /** Binds a sequence to a database. If `database` is undefined, the binding is removed. */
  bind(sequenceKey: string, database: number | undefined): void {
    const entry = this.entries.get(sequenceKey)
    if (entry?.row.database === database) return
    if (database !== undefined) {
      this.#write(sequenceKey, { database })
      return
    }
    this.entries.delete(sequenceKey)
    this.#core.rows.remove(entry!)
  }

  /**
   * Stops the counters of a company and branch, because a program has issued the invalid number `value` in emergency
   * mode. Returns false, and stops nothing, if an administrator has already resolved this value.
   */
  stop(sequenceKey: string, scope: Scope, value: string): boolean {
    const key = keyOf(sequenceKey, scope)
    const before = this.entries.get(key)?.row
    if (before?.value === value) return before.isResolved !== true
    this.#write(key, { value })
    return true
  }

  /**
   * Records the range of numbers that programs issued in emergency mode for a removed counter. The counters of other
   * periods are not stopped.
   */
  noteAfterEnd(sequenceKey: string, scope: Scope, values: readonly string[]): void {
    const key = `${keyOf(sequenceKey, scope)}\0${scope.period ?? ''}`
    const known = this.entries.get(key)?.row.afterEnd
    const all = [...values, ...(known ? [known.from, known.to] : [])].sort(byCodeUnits)
    const [from, to] = [all[0]!, all.at(-1)!]
    if (from !== known?.from || to !== known?.to)
      this.#write(key, { afterEnd: { from, to, reportedMs: this.#core.wallMs } })
  }

  /**
   * Marks the invalid emergency number of a company and branch as resolved, so that their counters work again. Call it
   * when an administrator has set the last number in use.
   */
  resolve(sequenceKey: string, scope: Scope): void {
    const key = keyOf(sequenceKey, scope)
    const entry = this.entries.get(key)
    if (entry !== undefined) this.#write(key, { ...entry.row, isResolved: true })
  }

  /** Returns all open alarms about numbers that were issued in emergency mode. It scans all emergency rows. */
  alarms(): EmergencyAlarm[] {
    const alarms: EmergencyAlarm[] = []
    for (const { key, row } of this.entries.values()) {
      const value = row.afterEnd?.from ?? row.value
      if (value === undefined || row.isResolved === true) continue
      const [namespace = '', name = '', company = '', branch = '', period = ''] = key.split('\0')
      const afterEnd = row.afterEnd && { period, to: row.afterEnd.to, reportedMs: row.afterEnd.reportedMs }
      alarms.push({ namespace, name, company, branch, value, ...(afterEnd && { afterEnd }) })
    }
    for (const { counterKey, id, record, gone } of this.twice) {
      if (gone || record.filing?.code !== TWICE) continue
      const { name, scope, from, count } = record
      const where = { namespace: namespaceOf(counterKey), name, company: scope.company, branch: scope.branch }
      alarms.push({ ...where, value: from, twice: { gap: id, count } })
    }
    return alarms
  }

  /**
   * Returns the alarms about numbers that clients issued without the cluster (in emergency mode), if the alarm blocks a
   * counter. Alarms about numbers that were issued twice, or for a removed counter, block nothing and are left out.
   */
  unsettled(): EmergencyAlarm[] {
    return this.alarms().filter(({ twice, afterEnd }) => twice === undefined && afterEnd === undefined)
  }

  /**
   * Counts the unresolved reports of invalid emergency numbers (`unsettled`), and the numbers that may be on two
   * documents (`issuedTwice`). Each unresolved report stops a sequence for one company and branch.
   */
  counts(): { readonly unsettled: number; readonly issuedTwice: number } {
    const counts = { unsettled: 0, issuedTwice: 0 }
    for (const { twice, afterEnd } of this.alarms()) {
      if (afterEnd !== undefined) continue
      if (twice === undefined) counts.unsettled += 1
      else counts.issuedTwice += twice.count
    }
    return counts
  }

  #write(key: string, row: EmergencyRow): void {
    const entry = this.entries.get(key) ?? new EmergencyEntry(key, row)
    entry.row = row
    this.entries.set(key, entry)
    this.#core.rows.mark(entry)
  }
}

/**
 * Returns the key of the emergency row of a company and branch. The key has no period, because the period cannot be
 * determined for a sequence that does not exist.
 */
function keyOf(sequenceKey: string, { company, branch }: Pick<Scope, 'company' | 'branch'>): string {
  return `${sequenceKey}\0${withoutBlankEnds(company)}\0${withoutBlankEnds(branch)}`
}
