import type { RequestOf } from '@tranca/protocol'
import type { HistoryLine } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Session } from '../graph.ts'
import { hashOf } from '../hash-table.ts'
import { INCIDENT_LEVEL } from '../levels.ts'
import { count, list, ms, optional, record, rowOf, type TypeOf, text, whole } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'
import type { History } from './history.ts'
import { countText, NO_NAMES, nameSetShape, namesText, withNames } from './name-set.ts'

/** All of them fit into one answer. */
const OPEN_MAX = 250
/** Beyond this, the users of further namespaces are counted together. */
const APART_MAX = 150
const AWAITED_MAX = 100

export const incidentShape = rowOf({
  about: record({
    incident: text,
    kind: text,
    name: text,
    value: text,
    reason: text,
    namespace: optional(text),
    detail: optional(text),
  }),
  sinceMs: ms,
  /** How often it began. */
  count,
  /** Absent while the fault lasts. `timeMs` is the cluster's time, which does not jump. */
  end: optional(record({ wallMs: ms, timeMs: ms })),
  /** `subjects` are clients or products. */
  hit: optional(record({ subjects: nameSetShape, users: nameSetShape })),
  /** The hashes of the clients that fell silent, and have opened no session since. */
  awaited: optional(list(whole)),
})

export const HIT_KINDS = ['sessions.lost', 'sessions.silent', 'users.unserved'] as const

export type IncidentRow = TypeOf<typeof incidentShape>
export type IncidentsView = Pick<Incidents, 'get' | 'open'>

/** Row `O/<key>`. Its value is replaced, and never changed. */
class Incident implements Row {
  value: IncidentRow
  dirtyAt = -1
  stored = false
  gone = false

  constructor(value: IncidentRow) {
    this.value = value
  }

  rowKey(): RowKey<'O'> {
    return `O/${this.value.about.incident}`
  }

  rowValue(): IncidentRow {
    return this.value
  }
}

/**
 * The faults whose last line is not in the history yet. They are replicated, so a new leader continues them. The leader
 * decides when one is closed: until then, a repetition is only counted.
 */
export class Incidents {
  readonly #core: Core
  readonly #history: History
  readonly #keepsUserNames: () => boolean
  readonly #open = new Map<string, Incident>()

  constructor(core: Core, history: History, keepsUserNames: () => boolean) {
    this.#core = core
    this.#history = history
    this.#keepsUserNames = keepsUserNames
  }

  get(key: string): IncidentRow | undefined {
    return this.#open.get(key)?.value
  }

  open(): IncidentRow[] {
    return [...this.#open.keys()].sort().map((key) => this.get(key)!)
  }

  /** The lines that would close them now. */
  lines(): HistoryLine[] {
    return this.open().map(({ end, ...row }) => ({
      id: 0,
      atMs: row.sinceMs,
      by: '',
      ...noteOf(end && !row.awaited?.length ? { ...row, end } : row),
    }))
  }

  change(request: RequestOf<'incident.changed'>): void {
    const { step, incident, ageMs } = request
    const atMs = this.#ago(ageMs ?? 0)
    if (step === 'began') this.#begin(request, atMs)
    else if (step === 'ended') this.#end(incident, atMs)
    else if (step === 'closed') this.#close(incident)
    else if (step === 'revised') {
      const known = this.get(incident)
      if (known)
        this.#store({ ...known, about: aboutOf(request), ...(ageMs !== undefined && { sinceMs: atMs }) })
    } else if (this.#core.wallMsBefore > 0) {
      // Before the first entry, there was no service to interrupt.
      const gapMs = this.#core.wallMs - this.#core.wallMsBefore
      // Without a gap, the clock of this leader is behind that of the last one.
      this.#begin(request, gapMs > 0 ? this.#ago(Math.min(gapMs, ageMs ?? gapMs)) : atMs)
      this.#end(incident, this.#ago(0))
    }
  }

  /** Users of production have lost their licenses, or got none. The leader says when a shortage has ended. */
  hit(kind: (typeof HIT_KINDS)[number], session: Session, subject: string, users: readonly string[]): void {
    if (this.#core.level < INCIDENT_LEVEL || session.installation !== 'production') return
    const { namespace } = session
    const own = `${kind} ${namespace}`
    const isApart = this.#open.has(own) || this.#open.size < APART_MAX
    const incident = isApart ? own : kind
    const known = this.get(incident)
    this.#store({
      about: { incident, kind, name: '', value: '', reason: '', ...(isApart && { namespace }) },
      sinceMs: known?.sinceMs ?? this.#ago(kind === 'sessions.silent' ? session.ttlMs : 0),
      count: 1,
      hit: {
        subjects: withNames(known?.hit?.subjects ?? NO_NAMES, subject === '' ? [] : [subject], true),
        users: withNames(known?.hit?.users ?? NO_NAMES, users, this.#keepsUserNames()),
      },
      ...(kind !== 'users.unserved' && { end: { wallMs: this.#ago(0), timeMs: this.#core.timeMs } }),
      ...(kind === 'sessions.silent' &&
        isApart && { awaited: [...new Set(known?.awaited).add(hashOf(subject))].slice(0, AWAITED_MAX) }),
    })
  }

  /** The silence of a client ends with its next session. */
  sessionOpened({ client, namespace }: Session): void {
    const known = this.get(`sessions.silent ${namespace}`)
    if (!known?.awaited?.includes(hashOf(client))) return
    this.#store({
      ...known,
      end: { wallMs: this.#ago(0), timeMs: this.#core.timeMs },
      awaited: known.awaited.filter((hash) => hash !== hashOf(client)),
    })
  }

  all(): Iterable<Row<'O', IncidentRow>> {
    return this.#open.values()
  }

  restore(value: IncidentRow): void {
    const row = new Incident(value)
    row.stored = true
    this.#open.set(value.about.incident, row)
  }

  #begin(request: RequestOf<'incident.changed'>, sinceMs: number): void {
    const about = aboutOf(request)
    const known = this.get(about.incident)
    if (known === undefined ? this.#open.size >= OPEN_MAX : known.end === undefined) return
    const row = { about, sinceMs: known?.sinceMs ?? sinceMs, count: (known?.count ?? 0) + 1 }
    this.#store(row)
    if (known === undefined && about.kind.endsWith('.ended'))
      this.#write(about.kind.replace(/ended$/, 'began'), row)
  }

  #end(key: string, wallMs: number): void {
    const known = this.get(key)
    if (known && !known.end) this.#store({ ...known, end: { wallMs, timeMs: this.#core.timeMs } })
  }

  #close(key: string): void {
    const row = this.#open.get(key)
    if (row?.value.end === undefined) return
    this.#open.delete(key)
    this.#core.rows.remove(row)
    this.#write(row.value.about.kind, row.value)
  }

  #write(kind: string, row: IncidentRow): void {
    const { kind: _, ...note } = noteOf(row)
    this.#history.write(kind, note)
  }

  #store(value: IncidentRow): void {
    const row = this.#open.get(value.about.incident) ?? new Incident(value)
    row.value = value
    this.#open.set(value.about.incident, row)
    this.#core.rows.mark(row)
  }

  #ago(ageMs: number): number {
    return Math.max(0, Math.floor(this.#core.wallMs - ageMs))
  }
}

function aboutOf(request: RequestOf<'incident.changed'>): IncidentRow['about'] {
  const { incident, kind = '', name = '', value = '', reason = '', namespace, detail } = request
  return {
    incident,
    kind,
    name,
    value,
    reason,
    ...(namespace !== undefined && { namespace }),
    ...(detail !== undefined && { detail }),
  }
}

function noteOf({ about, sinceMs, count, end, hit }: IncidentRow) {
  return {
    ...about,
    ...(hit && { name: namesText(hit.subjects), value: countText(hit.users), reason: namesText(hit.users) }),
    sinceMs,
    ...(end && { untilMs: Math.max(sinceMs, end.wallMs) }),
    ...(count > 1 && { count }),
  }
}
