import { rowBytes } from '../capacity/namespace.ts'
import { SortedTable } from '../capacity/namespace-table.ts'
import { checkNames } from '../capacity/room.ts'
import type { Scope } from '../contract.ts'
import type { Core } from '../core.ts'
import { byCodeUnits, namespaceOf, withoutBlankEnds } from '../names.ts'
import { type Refusal, refuse } from '../result.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Gap } from './sequence.ts'
import type { Place } from './sequences.ts'

/** The filing code of numbers that may be on two documents. A new filing of the record ends the alarm. */
export const TWICE = 'twice'

export interface EmergencyRow {
  /** Of a sequence: it issues numbers only for this database. */
  readonly database?: number | undefined
  /** Of a company and branch: an emergency issued this value, and the sequence has no such number. */
  readonly value?: string | undefined
  /** An administrator has set the counter since. The same value does not stop it again. */
  readonly isResolved?: boolean | undefined
  /** Of a counter that was removed: an emergency has issued numbers of this range all the same. */
  readonly afterEnd?: { readonly from: string; readonly to: string; readonly reportedMs: number } | undefined
}

/**
 * Row `E/<sequence>` is a binding, and row `E/<sequence>\0<company>\0<branch>` a value that could not be settled. With
 * `\0<period>` after that, it is about a counter that was removed.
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

/** A counter that needs an administrator after an emergency. */
export interface EmergencyAlarm {
  readonly namespace: string
  readonly name: string
  readonly company: string
  readonly branch: string
  readonly value: string
  /** Only of numbers that were issued twice: the id of their gap record, and how many it has. */
  readonly twice?: { readonly gap: number; readonly count: number }
  /** Only of a counter that was removed. Its numbers begin with `value`. */
  readonly afterEnd?: { readonly period: string; readonly to: string; readonly reportedMs: number }
}

/** What the cluster keeps about numbers that programs issue without it. */
export class Emergencies {
  readonly entries: SortedTable<EmergencyEntry>
  /** Records that had the code {@link TWICE}. It is not stored: a start finds them among the gaps. */
  readonly twice = new Set<Gap>()
  readonly #core: Core

  constructor(core: Core) {
    this.#core = core
    this.entries = new SortedTable(core.namespaces, 'reports', rowBytes.report)
  }

  /** Refuses a number that an emergency may have issued, or may issue without knowing of this one. */
  checkDraw(
    name: string,
    { sequenceKey, scopeKey }: Place,
    database: number | undefined,
  ): Refusal | undefined {
    if (this.entries.size === 0) return undefined
    const [company = '', branch = ''] = scopeKey.split('\0')
    const { value, isResolved } = this.entries.get(keyOf(sequenceKey, { company, branch }))?.row ?? {}
    if (value !== undefined && isResolved !== true) return refuse('unsettled', { name, value })
    return this.checkDatabase(name, sequenceKey, database)
  }

  /** Refuses if the sequence is bound to another database. */
  checkDatabase(name: string, sequenceKey: string, given: number | undefined): Refusal | undefined {
    const database = this.entries.get(sequenceKey)?.row.database
    return database === undefined || database === given
      ? undefined
      : refuse('databaseOnly', { name, database })
  }

  /** Whether one more entry fits. */
  checkRoom(namespace: string): Refusal | undefined {
    return checkNames(this.#core, this.entries, namespace, 'reports')
  }

  /** Undefined ends the binding. */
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

  /** Stops the counters of a company and branch. Returns false if an administrator has dealt with this value already. */
  stop(sequenceKey: string, scope: Scope, value: string): boolean {
    const key = keyOf(sequenceKey, scope)
    const before = this.entries.get(key)?.row
    if (before?.value === value) return before.isResolved !== true
    this.#write(key, { value })
    return true
  }

  /** Keeps the range of numbers that no counter can take any more. The other periods go on. */
  noteAfterEnd(sequenceKey: string, scope: Scope, values: readonly string[]): void {
    const key = `${keyOf(sequenceKey, scope)}\0${scope.period ?? ''}`
    const known = this.entries.get(key)?.row.afterEnd
    const all = [...values, ...(known ? [known.from, known.to] : [])].sort(byCodeUnits)
    const [from, to] = [all[0]!, all.at(-1)!]
    if (from !== known?.from || to !== known?.to)
      this.#write(key, { afterEnd: { from, to, reportedMs: this.#core.wallMs } })
  }

  /** An administrator has said which number is the last one in use. */
  resolve(sequenceKey: string, scope: Scope): void {
    const key = keyOf(sequenceKey, scope)
    const entry = this.entries.get(key)
    if (entry !== undefined) this.#write(key, { ...entry.row, isResolved: true })
  }

  /** Looks at all entries. */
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

  /** Counters that issue nothing, and numbers that may be on two documents. */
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

/** Without the period: nobody knows it for a sequence that does not exist. */
function keyOf(sequenceKey: string, { company, branch }: Pick<Scope, 'company' | 'branch'>): string {
  return `${sequenceKey}\0${withoutBlankEnds(company)}\0${withoutBlankEnds(branch)}`
}
