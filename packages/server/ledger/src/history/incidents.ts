import type { RequestOf } from '@tranca/protocol'
import type { HistoryLine } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Session } from '../graph.ts'
import { hashOf } from '../hash-table.ts'
import { count, list, ms, optional, record, rowOf, type TypeOf, text, whole } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'
import type { History } from './history.ts'
import { countText, NO_NAMES, nameSetShape, namesText, withNames } from './name-set.ts'

/** The limit on open incidents, chosen so that all of them fit into one response. */
const OPEN_MAX = 250
/**
 * The number of open incidents from which affected users are no longer recorded in a separate incident for each
 * namespace. The users of further namespaces are counted in one shared incident.
 */
const SEPARATE_INCIDENTS_MAX = 150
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
  /** The number of times that the fault has begun during this incident. */
  count,
  /**
   * The time at which the fault ended. Absent while it lasts. `timeMs` is the cluster time, which does not jump as a
   * wall clock can.
   */
  end: optional(record({ wallMs: ms, timeMs: ms })),
  /** The parties that the incident has affected: the clients or products in `subjects`, and the users in `users`. */
  hit: optional(record({ subjects: nameSetShape, users: nameSetShape })),
  /** The hashed names of the clients that stopped responding, and have not opened a new session since. */
  awaited: optional(list(whole)),
})

export const HIT_KINDS = ['sessions.lost', 'sessions.silent', 'users.unserved', 'users.refused'] as const

export type IncidentRow = TypeOf<typeof incidentShape>
export type IncidentsView = Pick<Incidents, 'get' | 'open'>

/**
 * One open incident (a fault of the cluster or its clients), stored as row `O/<key>`. A change replaces `value`, and
 * never modifies it in place.
 */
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
 * The open incidents: faults whose closing line is not in the history yet. They are replicated, so a new leader
 * continues them. The leader decides when an incident is closed. Until then, a repetition of the fault only raises its
 * count.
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

  /** Returns the history lines that would be written if the open incidents were closed now. */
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
      // An interruption of service lasts from the previous log entry to this one. None is recorded for the cluster's
      // first entry, because there was no service before it.
      const gapMs = this.#core.wallMs - this.#core.wallMsBefore
      // The interruption of service began `ageMs` ago, but not before the previous log entry, which was `gapMs` ago. If
      // `gapMs` is not positive, this leader's clock is behind the previous leader's, so use only `ageMs`.
      this.#begin(request, gapMs > 0 ? this.#ago(Math.min(gapMs, ageMs ?? gapMs)) : atMs)
      this.#end(incident, this.#ago(0))
    }
  }

  /**
   * Records in the cluster's history that these users have lost their licenses or got none. The users are added to the
   * current incident of this kind. Only production sessions count. An incident for a shortage of licenses stays open
   * until the leader reports its end. For the kind `users.refused`, `subject` is the cause of the refusal, and each
   * cause has its own incident.
   */
  hit(kind: (typeof HIT_KINDS)[number], session: Session, subject: string, users: readonly string[]): void {
    const isRefusal = kind === 'users.refused'
    if (session.installation !== 'production') return
    const { namespace } = session
    const shared = isRefusal ? `${kind} ${subject}` : kind
    const own = `${shared} ${namespace}`
    const isApart = this.#open.has(own) || this.#open.size < SEPARATE_INCIDENTS_MAX
    const incident = isApart ? own : shared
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

  /**
   * Updates the incident about clients that stopped responding: the outage of a client ends when it opens a new
   * session.
   */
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
