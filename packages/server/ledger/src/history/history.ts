import { fitted, isMemberChurn, isRefusalKind } from '@tranca/messages'
import type { HistoryKind, RequestOf, ResultOf } from '@tranca/protocol'
import type { HistoryLine } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Session } from '../graph.ts'
import type { Row, RowKey } from '../rows.ts'
import { type Target, Trail, type TrailRow } from './trail.ts'

/** The largest share of the stored history lines that lines about refused requests may take. */
const REFUSALS_SHARE = 1 / 4
/**
 * Refused requests that exceed their share of the history are only counted. A line with their total is written as soon
 * as there is space. Without an export server, the line is also due after this interval.
 */
const REFUSAL_TOTAL_INTERVAL_MS = 86_400_000
/**
 * The limit on the stored ids of batches of history notes, which detect a batch that is sent twice. Each member has
 * only one batch in flight, so a few are enough.
 */
const BATCHES_MAX = 32
/**
 * An event that a member reports within this delay gets only the timestamp of its history line. If it is reported
 * later, the line also stores when it happened.
 */
const LATE_MS = 1_000
/**
 * A page of history lines ends once it has at least this many characters. At three bytes per character, a page still
 * fits into one frame.
 */
const PAGE_LENGTH_MAX = 250_000

export type LineRow = HistoryLine & { readonly isOlder?: boolean }

/** One line of the history (audit trail). Stored as row `j/<id>`. */
class Line implements Row {
  readonly view: HistoryLine
  /**
   * True if this history line is older than the latest `historyMax` lines. It is still kept because each class of
   * lines, such as incidents, may also keep `historyMax` lines.
   */
  isOlder = false
  dirtyAt = -1
  stored = false
  gone = false

  constructor(view: HistoryLine) {
    this.view = view
  }

  rowKey(): RowKey<'j'> {
    return `j/${this.view.id}`
  }

  rowValue(): LineRow {
    return this.isOlder ? { ...this.view, isOlder: true } : this.view
  }
}

/**
 * The fields of a line in the history (audit trail). `historyContents` in the protocol package describes their content
 * for each kind of line.
 */
export interface HistoryNote {
  readonly name?: string
  /**
   * The user or client that requested the action, or empty if there is none. For a command of a session, pass
   * `session.who`.
   */
  readonly by?: string
  readonly value?: string
  readonly reason?: string
  readonly namespace?: string
  readonly count?: number
  readonly sinceMs?: number
  readonly incident?: string
  readonly untilMs?: number
  readonly detail?: string
}

/**
 * The history lines of one class, such as incidents. `count` is their number. `older` has those that are kept although
 * they are no longer among the latest lines of the history, the oldest first.
 */
interface LineClass {
  count: number
  readonly older: Line[]
}

type Delivery = NonNullable<ResultOf<'history.list'>['delivery']>

/**
 * The read-only view of the history (audit trail) that the leader needs to export its lines, and to detect repeated
 * events.
 */
export type HistoryView = Pick<History, 'target' | 'delivery' | 'after' | 'list' | 'recoveryFile'>

/**
 * The audit trail: the events of the cluster, and who caused them. It keeps the last `historyMax` lines, and up to
 * `unsentMax` lines that the export server has not received yet. In addition, each of three classes keeps `historyMax`
 * lines, so that no class pushes another out: incidents, member starts and leader changes, and all other lines. An
 * audited command writes its own line after it has succeeded:
 *
 * @example
 * take({ history }, session, { reason }) {
 *   history.write('lock.forced', { name, by: session.who, reason })
 * }
 */
export class History {
  readonly trail = new Trail()
  readonly #core: Core
  readonly #lines = new Map<number, Line>()
  readonly #classes: Readonly<Record<'incident' | 'churn' | 'takeOver' | 'audit', LineClass>> = {
    incident: { count: 0, older: [] },
    churn: { count: 0, older: [] },
    takeOver: { count: 0, older: [] },
    audit: { count: 0, older: [] },
  }
  #oldest = 1
  #last = 0
  /** The number of stored history lines about refused requests that have not been exported yet. */
  #refusals = 0

  constructor(core: Core) {
    this.#core = core
  }

  get target(): Target | undefined {
    return this.trail.value?.target
  }

  /** The id from which the stored history is complete. Of the lines before it, only some are kept. */
  get wholeFrom(): number {
    return this.#oldest
  }

  get recoveryFile(): TrailRow['recoveryFile'] {
    return this.trail.value?.recoveryFile
  }

  /**
   * Appends a line to the history (audit trail).
   *
   * @param kind a key of `historyContents`. A leader of a later release may use further kinds.
   */
  write(kind: HistoryKind, note?: HistoryNote): void
  write(kind: string, note?: HistoryNote): void
  write(kind: string, { name = '', by = '', value = '', reason = '', ...more }: HistoryNote = {}): void {
    const { rows, wallMs: atMs } = this.#core
    this.#last += 1
    const line = new Line({
      id: this.#last,
      atMs,
      kind,
      name: fitted(name),
      by,
      value: fitted(value),
      reason: fitted(reason),
      ...more,
    })
    this.#lines.set(this.#last, line)
    this.#classOf(line).count += 1
    if (isRefusalKind(kind)) this.#refusals += 1
    rows.mark(line)
    this.#forgetOld()
  }

  /** Writes the history line of a session's command. */
  record(kind: HistoryKind, { who }: Session, note: HistoryNote): void {
    this.write(kind, { ...note, by: who })
  }

  /**
   * Writes a batch of events that a member has observed to the history, unless that batch was already applied. Refusals
   * that exceed their share of the history are only counted.
   */
  note({ batch, notes }: RequestOf<'history.noted'>): void {
    const batches = this.trail.value?.batches ?? []
    if (batches.includes(batch)) return
    this.#change({ batches: [...batches, batch].slice(-BATCHES_MAX) })
    for (const { kind, count, ageMs, ...note } of notes) {
      const sinceMs = Math.max(0, this.#core.wallMs - ageMs)
      if (kind === 'recoveryFile.written')
        this.#change({ recoveryFile: { atMs: sinceMs, settings: note.value } })
      if (isRefusalKind(kind) && !this.#hasRoomForRefusal) {
        const before = this.trail.value!.uncounted ?? { count: 0, sinceMs }
        this.#change({
          uncounted: { ...before, count: Math.min(before.count + count, Number.MAX_SAFE_INTEGER) },
        })
      } else this.write(kind, { ...note, ...(count > 1 && { count }), ...(ageMs >= LATE_MS && { sinceMs }) })
    }
    this.#sumRefusals()
  }

  /**
   * Sets the server to which the history is exported, or stops the export if `wanted` is undefined. If the URL is
   * unchanged, the export continues after the last line sent. Returns the id of the history line that records this
   * setting.
   */
  sendTo(wanted: Pick<Target, 'url' | 'format' | 'ca'> | undefined, by: string): number {
    const before = this.target
    const isSame = before !== undefined && before.url === wanted?.url
    if (before !== undefined && !isSame && before.sent + 1 < this.#oldest) {
      // The export server of the history is being replaced or removed, so record which lines were deleted before it
      // received them. The range includes the oldest stored line, because writing this record deletes that line too.
      this.#writeHole('dropped', `${before.sent + 1}..${this.#oldest}`)
    }
    const sent = isSame ? before.sent : this.#oldest - 1
    this.#change({ target: wanted && { setting: this.#last + 1, ...wanted, sent } })
    this.#countRefusals()
    this.write('history.target', { name: wanted?.url ?? '', by, value: wanted?.format ?? '' })
    return this.#last
  }

  /** Records the result of one attempt by the leader to send history lines to the export server. */
  sent({ setting, first, last, failure }: RequestOf<'history.sent'>): void {
    const { target } = this
    if (target?.setting !== setting || last <= target.sent || last > this.#last) return
    if (failure !== '') {
      const sinceMs = target.failure?.sinceMs ?? this.#core.wallMs
      this.#change({ target: { ...target, failure: { sinceMs, reason: failure } } })
      if (target.failure === undefined)
        this.write('history.undelivered', { name: target.url, reason: failure })
      return
    }
    for (let id = Math.max(target.sent + 1, this.#oldest); id <= last; id++) {
      if (isRefusalKind(this.#lines.get(id)!.view.kind)) this.#refusals -= 1
    }
    const { failure: _, ...working } = target
    this.#change({ target: { ...working, sent: last } })
    if (first > target.sent + 1) this.#writeHole('dropped', `${target.sent + 1}..${first - 1}`)
    this.#sumRefusals()
    this.#forgetOld()
  }

  /**
   * Writes the history lines that record a restore. If the restored cluster is a copy, its export is turned off, so
   * that it does not write into the audit trail of the original.
   */
  restored(before: string, { by, index, isCopy }: { by: string; index: number; isCopy?: boolean }): void {
    const last = this.#last
    this.write('cluster.restored', { by, value: String(index) })
    const oldest = this.#older().at(-1)?.view.id ?? this.#oldest
    const earlier = (this.trail.value?.earlier ?? []).filter((one) => one.last >= oldest)
    this.#change({ earlier: [...earlier, { last, incarnation: before }] })
    this.#writeHole('restored', `${last + 1}..`)
    if (isCopy === true && this.target !== undefined) this.sendTo(undefined, by)
  }

  /**
   * Writes the history lines that record that the cluster was started from old data. They include a notice of missing
   * lines, because the lost log entries may have written lines whose ids are now used again.
   */
  setBack(note: HistoryNote): void {
    const last = this.#last
    this.write('cluster.setBack', note)
    this.#writeHole('restored', `${last + 1}..`)
  }

  delivery(): Delivery | undefined {
    if (this.target === undefined) return undefined
    const { url, format, sent, failure, hole: known } = this.target
    // The range of history lines that were deleted before the export server received them. It grows while the server
    // fails, and is written to the history only when the server accepts lines again.
    const open = { atMs: this.#core.wallMs, reason: 'dropped', lines: `${sent + 1}..${this.#oldest - 1}` }
    const hole = sent + 1 < this.#oldest ? open : known
    return {
      target: url,
      format,
      sent,
      waiting: this.#last - Math.max(sent, this.#oldest - 1),
      uncounted: this.trail.value!.uncounted?.count ?? 0,
      ...(failure && { failure }),
      ...(hole && { hole }),
    }
  }

  /**
   * Returns one page of history lines, the newest first. `beside` lists other lines in the same response, which count
   * towards the page's size limit.
   */
  list(
    after: number | undefined,
    limit: number,
    { withOlder = false, withoutIncidents = false, beside = [] as readonly HistoryLine[] } = {},
  ): { lines: HistoryLine[]; next?: number } {
    const lines: HistoryLine[] = []
    let length = beside.reduce((sum, line) => sum + lengthOf(line), 0)
    for (const { view } of this.#before(after ?? this.#last + 1, withOlder)) {
      if (lines.length >= limit || length >= PAGE_LENGTH_MAX) return { lines, next: view.id + 1 }
      if (withoutIncidents && view.incident !== undefined) continue
      lines.push(this.#withIncarnation(view))
      length += lengthOf(view)
    }
    return { lines }
  }

  /** Returns up to `limit` stored history lines with ids greater than `known`, the oldest first. */
  after(known: number, limit: number): HistoryLine[] {
    const lines: HistoryLine[] = []
    for (let id = Math.max(known + 1, this.#oldest); id <= this.#last && lines.length < limit; id++) {
      lines.push(this.#withIncarnation(this.#lines.get(id)!.view))
    }
    return lines
  }

  all(): Iterable<Row<'j', LineRow>> {
    return [...this.#older().reverse(), ...this.#lines.values()]
  }

  /** Loads one history line from a checkpoint. Lines must be loaded in the order of their ids. */
  restore({ isOlder = false, ...view }: LineRow): void {
    const line = new Line(view)
    line.stored = true
    line.isOlder = isOlder
    this.#classOf(line).count += 1
    if (isOlder) {
      this.#classOf(line).older.push(line)
      return
    }
    if (this.#lines.size === 0) this.#oldest = line.view.id
    this.#lines.set(line.view.id, line)
    this.#last = line.view.id
    if (isRefusalKind(view.kind)) this.#refusals += 1
  }

  /** Loads the state of the history's export from a checkpoint. Call this method after all history lines are loaded. */
  restoreTrail(value: TrailRow): void {
    this.trail.value = value
    this.trail.stored = true
    this.#countRefusals()
  }

  *#before(end: number, withOlder: boolean): Generator<Line> {
    for (let id = Math.min(end - 1, this.#last); id >= this.#oldest; id -= 1) yield this.#lines.get(id)!
    if (withOlder) yield* this.#older().filter(({ view }) => view.id < end)
  }

  /** Returns the old lines that are kept in addition to the latest lines of the history, the newest first. */
  #older(): Line[] {
    return Object.values(this.#classes)
      .flatMap(({ older }) => older)
      .sort((a, b) => b.view.id - a.view.id)
  }

  #classOf({ view }: Line): LineClass {
    // Users take over leases every day, and their lines must not push out those of administrators.
    if (view.kind === 'lock.takenOver') return this.#classes.takeOver
    return this.#classes[view.incident !== undefined ? 'incident' : isMemberChurn(view) ? 'churn' : 'audit']
  }

  #withIncarnation(view: HistoryLine): HistoryLine {
    const { incarnation } = this.trail.value?.earlier.find(({ last }) => view.id <= last) ?? this.#core
    return { ...view, incarnation }
  }

  /**
   * Changes fields of the row `J/trail`. All members must encode the row identically, also after a restart, so the
   * fields are written in a fixed order and undefined ones are left out.
   */
  #change(change: { readonly [K in keyof TrailRow]?: TrailRow[K] | undefined }): void {
    const { target, uncounted, batches = [], earlier = [], recoveryFile } = { ...this.trail.value, ...change }
    this.trail.value = {
      ...(target && { target: inOrder(target) }),
      ...(uncounted && { uncounted }),
      batches,
      earlier,
      ...(recoveryFile && { recoveryFile }),
    }
    this.#core.rows.mark(this.trail)
  }

  #writeHole(reason: 'dropped' | 'restored', lines: string): void {
    const { target } = this
    if (target) this.#change({ target: { ...target, hole: { atMs: this.#core.wallMs, reason, lines } } })
    this.write('history.hole', { value: lines, reason })
  }

  get #hasRoomForRefusal(): boolean {
    const { historyMax, unsentMax } = this.#core.limits
    const max = this.target === undefined ? historyMax : unsentMax
    const waiting = this.target === undefined ? 0 : this.#last - this.target.sent
    return this.#refusals < max * REFUSALS_SHARE && waiting < max / 2
  }

  #sumRefusals(): void {
    const { count, sinceMs = 0 } = this.trail.value?.uncounted ?? {}
    if (count === undefined) return
    // Without an export server, write the total of refused requests to the history after a day, even if refusals have
    // filled their share of it. With an export server, wait for space, because the new line could displace one that is
    // not sent yet.
    const isDue = this.target === undefined && this.#core.wallMs - sinceMs >= REFUSAL_TOTAL_INTERVAL_MS
    if (!isDue && !this.#hasRoomForRefusal) return
    this.#change({ uncounted: undefined })
    this.write('refusals.counted', { value: String(count), sinceMs })
  }

  #countRefusals(): void {
    const sent = this.target?.sent ?? 0
    this.#refusals = 0
    for (const { view } of this.#lines.values())
      if (view.id > sent && isRefusalKind(view.kind)) this.#refusals += 1
  }

  #forgetOld(): void {
    const { limits, rows } = this.#core
    const { target } = this
    while (this.#lines.size > limits.historyMax) {
      const isUnsent = this.#oldest > (target?.sent ?? 0)
      if (target !== undefined && isUnsent && this.#lines.size <= limits.unsentMax) break
      const oldest = this.#lines.get(this.#oldest)!
      if (isUnsent && isRefusalKind(oldest.view.kind)) this.#refusals -= 1
      this.#lines.delete(this.#oldest)
      this.#oldest += 1
      if (!isRefusalKind(oldest.view.kind)) {
        oldest.isOlder = true
        this.#classOf(oldest).older.push(oldest)
        rows.mark(oldest)
      } else this.#remove(oldest)
    }
    for (const one of Object.values(this.#classes))
      while (one.count > limits.historyMax && one.older.length > 0) this.#remove(one.older.shift()!)
  }

  #remove(line: Line): void {
    this.#classOf(line).count -= 1
    this.#core.rows.remove(line)
  }
}

function lengthOf({ name, by, value, reason, namespace, incident, detail }: HistoryLine): number {
  return [name, by, value, reason, namespace, incident, detail].reduce(
    (sum, text = '') => sum + text.length,
    0,
  )
}

function inOrder({ setting, url, format, ca, sent, failure, hole }: Target): Target {
  return { setting, url, format, ca, sent, ...(failure && { failure }), ...(hole && { hole }) }
}
