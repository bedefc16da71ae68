import { fitted, isMemberChurn, isRefusalKind } from '@tranca/messages'
import type { HistoryKind, RequestOf, ResultOf } from '@tranca/protocol'
import type { HistoryLine } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Session } from '../graph.ts'
import { INCIDENT_LEVEL, RECOVERY_FILE_LEVEL, TRAIL_LEVEL } from '../levels.ts'
import type { Row, RowKey } from '../rows.ts'
import { type Target, Trail, type TrailRow } from './trail.ts'

/** Members of an older version do not write these rows, so none is written before all can (`history.written`). */
export const HISTORY_LEVEL = 3

/** Refusals may take this part of the lines that are kept. */
const REFUSALS_SHARE = 1 / 4
/** Those beyond it get one line with their sum so often, or as soon as there is room. */
const SUM_MS = 86_400_000
/** Each member has one batch on its way. */
const BATCHES_MAX = 32
/** A note that is younger than this has the time of its line. */
const LATE_MS = 1_000
/** Characters of a page: at three bytes each it still fits into a frame. */
const PAGE_LENGTH_MAX = 250_000

export type LineRow = HistoryLine & { readonly isOlder?: boolean }

/** One line. Row `j/<id>`. */
class Line implements Row {
  readonly view: HistoryLine
  /** It is kept although it is not among the last lines. */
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

/** The fields of a line: what they contain is in `historyContents` of the protocol. */
export interface HistoryNote {
  readonly name?: string
  /** Who asked for it; '': nobody. Of a session's command: `session.who`. */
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

/** The lines of one class: how many there are, and those that are older than the last lines, the oldest first. */
interface LineClass {
  count: number
  readonly older: Line[]
}

type Delivery = NonNullable<ResultOf<'history.list'>['delivery']>

/** What the leader needs to send the history, and to notice repetitions. */
export type HistoryView = Pick<History, 'target' | 'delivery' | 'after' | 'list' | 'recoveryFile'>

/**
 * What happened to the cluster, and who did it: the last `historyMax` lines, and up to `unsentMax` that their target has
 * not taken. Incidents, the churn of members and all other lines also keep `historyMax` each, so that none of these classes
 * pushes another one out. Each command writes its own line, when it has been done:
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
  readonly #classes: Readonly<Record<'incident' | 'churn' | 'audit', LineClass>> = {
    incident: { count: 0, older: [] },
    churn: { count: 0, older: [] },
    audit: { count: 0, older: [] },
  }
  #oldest = 1
  #last = 0
  /** Lines of refusals that are kept, and not sent. */
  #refusals = 0

  constructor(core: Core) {
    this.#core = core
  }

  get target(): Target | undefined {
    return this.trail.value?.target
  }

  /** No line is missing from this id on. */
  get wholeFrom(): number {
    return this.#oldest
  }

  get recoveryFile(): TrailRow['recoveryFile'] {
    return this.trail.value?.recoveryFile
  }

  /** @param kind one of `historyContents`; a leader of a later version may know more */
  write(kind: HistoryKind, note?: HistoryNote): void
  write(kind: string, note?: HistoryNote): void
  write(kind: string, { name = '', by = '', value = '', reason = '', ...more }: HistoryNote = {}): void {
    const { level, rows, wallMs: atMs } = this.#core
    if (level < HISTORY_LEVEL) return
    this.#last += 1
    const view = { id: this.#last, atMs, kind, name, by, value, reason }
    const fit = () => ({ name: fitted(name), value: fitted(value), reason: fitted(reason) })
    const line = new Line(level < TRAIL_LEVEL ? view : { ...view, ...fit(), ...more })
    this.#lines.set(this.#last, line)
    this.#classOf(line).count += 1
    if (isRefusalKind(kind)) this.#refusals += 1
    rows.mark(line)
    this.#forgetOld()
  }

  /** A line of a command that had none below {@link TRAIL_LEVEL}. */
  record(kind: HistoryKind, { who }: Session, note: HistoryNote): void {
    if (this.#core.level >= TRAIL_LEVEL) this.write(kind, { ...note, by: who })
  }

  /** What a member has seen. Refusals that have no room are only counted. */
  note({ batch, notes }: RequestOf<'history.noted'>): void {
    const batches = this.trail.value?.batches ?? []
    if (batches.includes(batch)) return
    this.#change({ batches: [...batches, batch].slice(-BATCHES_MAX) })
    for (const { kind, count, ageMs, ...note } of notes) {
      const sinceMs = Math.max(0, this.#core.wallMs - ageMs)
      if (kind === 'recoveryFile.written' && this.#core.level >= RECOVERY_FILE_LEVEL)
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

  /** The same target continues where it was. Returns the id of the line that says so. */
  sendTo(wanted: Pick<Target, 'url' | 'format' | 'ca'> | undefined, by: string): number {
    const before = this.target
    const isSame = before !== undefined && before.url === wanted?.url
    if (before !== undefined && !isSame && before.sent + 1 < this.#oldest) {
      // Its own line pushes one more out.
      this.#writeHole('dropped', `${before.sent + 1}..${this.#oldest}`)
    }
    const sent = isSame ? before.sent : this.#oldest - 1
    this.#change({ target: wanted && { setting: this.#last + 1, ...wanted, sent } })
    this.#countRefusals()
    this.write('history.target', { name: wanted?.url ?? '', by, value: wanted?.format ?? '' })
    return this.#last
  }

  /** The leader's report of one attempt. */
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

  /** The first lines of a new incarnation. A copy of a cluster does not write into the trail of the original. */
  restored(before: string, { by, index, isCopy }: { by: string; index: number; isCopy?: boolean }): void {
    const last = this.#last
    this.write('cluster.restored', { by, value: String(index) })
    if (this.#core.level < TRAIL_LEVEL) return
    const oldest = this.#older().at(-1)?.view.id ?? this.#oldest
    const earlier = (this.trail.value?.earlier ?? []).filter((one) => one.last >= oldest)
    this.#change({ earlier: [...earlier, { last, incarnation: before }] })
    this.#writeHole('restored', `${last + 1}..`)
    if (isCopy === true && this.target !== undefined) this.sendTo(undefined, by)
  }

  /** The lost entries may have had lines, whose ids are now used again. */
  setBack(note: HistoryNote): void {
    const last = this.#last
    this.write('cluster.setBack', note)
    this.#writeHole('restored', `${last + 1}..`)
  }

  delivery(): Delivery | undefined {
    if (this.target === undefined) return undefined
    const { url, format, sent, failure, hole: known } = this.target
    // Its line is written when the target takes lines again: until then the hole grows.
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

  /** The latest first. `beside` are other lines of the same answer. */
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

  /** The lines after this one that are still kept, the oldest first. */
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

  /** In the order of ids. */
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

  /** After the lines. */
  restoreTrail(value: TrailRow): void {
    this.trail.value = value
    this.trail.stored = true
    this.#countRefusals()
  }

  *#before(end: number, withOlder: boolean): Generator<Line> {
    for (let id = Math.min(end - 1, this.#last); id >= this.#oldest; id -= 1) yield this.#lines.get(id)!
    if (withOlder) yield* this.#older().filter(({ view }) => view.id < end)
  }

  /** The latest first. */
  #older(): Line[] {
    return Object.values(this.#classes)
      .flatMap(({ older }) => older)
      .sort((a, b) => b.view.id - a.view.id)
  }

  #classOf({ view }: Line): LineClass {
    return this.#classes[view.incident !== undefined ? 'incident' : isMemberChurn(view) ? 'churn' : 'audit']
  }

  #withIncarnation(view: HistoryLine): HistoryLine {
    if (this.#core.level < TRAIL_LEVEL) return view
    const { incarnation } = this.trail.value?.earlier.find(({ last }) => view.id <= last) ?? this.#core
    return { ...view, incarnation }
  }

  /** All members must encode the row alike, also after a restart: so its fields have one order, and none is undefined. */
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
    // A line that is due must still not push out one that waits.
    const isDue = this.target === undefined && this.#core.wallMs - sinceMs >= SUM_MS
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
    const { level, limits, rows } = this.#core
    const { target } = this
    while (this.#lines.size > limits.historyMax) {
      const isUnsent = this.#oldest > (target?.sent ?? 0)
      if (target !== undefined && isUnsent && this.#lines.size <= limits.unsentMax) break
      const oldest = this.#lines.get(this.#oldest)!
      if (isUnsent && isRefusalKind(oldest.view.kind)) this.#refusals -= 1
      this.#lines.delete(this.#oldest)
      this.#oldest += 1
      if (level >= INCIDENT_LEVEL && !isRefusalKind(oldest.view.kind)) {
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
