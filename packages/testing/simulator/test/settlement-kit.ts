// An ERP with its databases, a real ledger, and a clerk who settles its numbers. Nothing here has a process or a socket.
import { RefusedError } from '@tranca/client'
import type { Requester } from '@tranca/client/internal'
import { Ledger, type Result, restored } from '@tranca/ledger'
import { featureLevel, operations, type ResultOf } from '@tranca/protocol'
import {
  type Answers,
  applySettlement,
  gatherFacts,
  type Line,
  planSettlement,
  readDocuments,
} from '@tranca/settlement'

export interface Document {
  readonly sequence: string
  readonly company: string
  readonly period: string
  readonly number: string
  readonly database: number | undefined
}

export interface Draw {
  readonly company?: string
  readonly period?: string
  /** Absent: it uses no table. */
  readonly database?: number
  readonly kind?: 'gapless' | 'fast'
  readonly seedIfAbsent?: string
}

export type ListOptions = NonNullable<Parameters<typeof readDocuments>[2]> & {
  files?: number
  isComplete?: boolean
  isInvoices?: boolean
  mayBePart?: boolean
}

export const SURE = { latest: 'yes', complete: 'yes', nothingNew: 'yes' } as const
const sink = { answer: () => {}, event: () => {} }
/** What the wire fills in. */
const DEFAULTS = { prefix: '', limit: 1_000, protocol: '', code: '' }
const FORM = {
  digits: 'decimal',
  width: 6,
  start: '000001',
  prefix: '',
  utcOffsetMinutes: 0,
  reservationTtlMs: 0,
  warnBelow: 0,
}

export const brief = (lines: readonly Line[]): string[] =>
  lines.map(({ code, name, from, to, value }) =>
    [code, name, from === undefined ? value && Number(value) : `${Number(from)}-${Number(to)}`]
      .filter(Boolean)
      .join(' '),
  )

export class Company {
  documents: Document[] = []
  /** Each document that was ever stored. */
  readonly commits: Document[] = []
  /** The rows of each table, as `counter serial_no`. */
  tables = new Map<number, Set<string>>()
  timeline = '1'
  ledger = new Ledger({ sink })
  /** The clerk's connection breaks after so many changes. */
  changesLeft = Number.POSITIVE_INFINITY
  readonly clerk: Requester
  readonly #stamp = { index: 0, term: 1, timeMs: 0, wallMs: Date.UTC(2026, 10, 21) }
  readonly #largest = new Map<string, { database: number; value: string }>()
  #session = 0

  constructor() {
    this.#lead()
    this.ledger.applyDuty({ op: 'level.raised', level: featureLevel })
    this.connect()
    const request = async (asked: { op: keyof typeof operations }) => {
      if (operations[asked.op].kind === 'command' && this.changesLeft-- <= 0) throw new Error('interrupted')
      return this.send(asked)
    }
    this.clerk = { namespace: 'erp', request: request as Requester['request'] }
  }

  pass(ms: number): void {
    this.#stamp.index += 1
    this.#stamp.wallMs += ms
    this.ledger.begin({ ...this.#stamp })
  }

  #lead(): void {
    this.#stamp.term += 1
    this.pass(1)
    this.ledger.applyDuty({ op: 'leader.start', node: 1, nonce: 'c0ffee' })
  }

  connect(namespace = 'erp'): void {
    const key = Buffer.from(String(this.#stamp.index).padStart(16))
    const fields = {
      key,
      namespace,
      client: 'app',
      installation: 'production',
      ttlMs: 30_000,
      lockDelayMs: 0,
      codesMax: 1,
    }
    this.#session = 0
    this.#session = this.send({ op: 'session.open', ...fields }).session
  }

  send<N extends keyof typeof operations>(request: { op: N } & Record<string, unknown>): ResultOf<N> {
    const result = this.#answer({ ...DEFAULTS, ...request })
    if (result.ok) return result.value as ResultOf<N>
    throw new RefusedError(request.op, result.cause, result.detail)
  }

  #answer(request: { op: keyof typeof operations }): Result {
    const operation = request as never
    if (operations[request.op].kind === 'read') return this.ledger.query(operation)
    this.pass(1)
    const [session, id] = [this.#session, this.#stamp.index]
    const acks = this.#answered.splice(0, 1, id)
    const result = this.ledger.apply({
      session,
      generation: Math.sign(session),
      id,
      acks,
      body: 0,
      operation,
    })!
    this.ledger.checkInvariants()
    return result
  }

  readonly #answered: number[] = []

  reserve(name: string, { company = '01', period = '', database, kind = 'gapless', ...seed }: Draw = {}) {
    const spec = { ...FORM, kind, reset: period === '' ? 'never' : 'year' }
    const about = { owner: 'u', name, scope: { company, branch: '', period }, ...(database && { database }) }
    const drawn = kind === 'fast' ? undefined : this.send({ op: 'sequence.reserve', ...about, ...seed, spec })
    const value = drawn?.value ?? this.send({ op: 'sequence.next', ...about, spec, count: 1 }).first
    const end = (op: 'sequence.confirm' | 'sequence.rollback' | 'sequence.depart', more = {}) =>
      drawn && this.send({ op, ...about, value, id: drawn.id, ...more })
    const store = () => {
      const document = { sequence: name, company, period, number: value, database }
      this.documents.push(document)
      this.commits.push(document)
      if (database === undefined) return
      const { counter } = drawn!.row!
      this.tables.set(database, (this.tables.get(database) ?? new Set<string>()).add(`${counter} ${value}`))
      if (value > (this.#largest.get(counter)?.value ?? '')) this.#largest.set(counter, { database, value })
    }
    return { value, id: drawn?.id, store, end }
  }

  /** Returns the last number, or the code of the refusal. */
  post(name: string, count = 1, draw: Draw = {}): number | string {
    try {
      for (let at = 0; at < count; at += 1) {
        const number = this.reserve(name, draw)
        number.store()
        number.end('sequence.confirm')
      }
      return Number(this.documents.at(-1)?.number)
    } catch (error) {
      if (error instanceof RefusedError) return error.code
      throw error
    }
  }

  /** What the clients of all databases do in the background. */
  checkTables(): void {
    for (const [database, rows] of this.tables) {
      const request = { op: 'sequence.checkTable', database, timeline: this.timeline } as const
      for (let { task } = this.send(request); task !== undefined;) {
        rows.add(`${task.counter} ${task.mark}`)
        const counts = task.spans.map(
          ({ counter, from, to }) =>
            [...rows].filter((row) => `${counter} ${from}` <= row && row <= `${counter} ${to}`).length,
        )
        task = this.send({ ...request, task, counts }).task
      }
    }
  }

  reportCommitted(): void {
    for (const [counter, { database, value }] of this.#largest)
      this.send({ op: 'sequence.checkTable', database, committed: [{ counter, value }] })
  }

  /** The result restores the backup, on a machine whose clock may be behind. */
  backUpCluster(): (behindMs?: number) => void {
    this.checkTables()
    const [rows, { index, term }] = [structuredClone([...this.ledger.rows()]), this.#stamp]
    return (behindMs = 0) => {
      const wallMs = this.#stamp.wallMs + 1 - behindMs
      const made = restored(rows, {
        incarnation: `r${wallMs}`,
        index,
        term,
        wallMs,
        by: 'admin',
        members: [],
      })
      this.ledger = Ledger.restore(made.rows, { sink })
      this.#stamp.term = made.term
      this.#lead()
      this.connect()
    }
  }

  backUpDatabases(): () => void {
    this.checkTables()
    const copy = structuredClone({ documents: this.documents, tables: this.tables })
    return () => Object.assign(this, copy)
  }

  async plan(rows?: readonly Document[], answers: Answers = {}, options: ListOptions = {}) {
    this.pass(20_000)
    const { files = 1, isComplete = true } = options
    const list = {
      files,
      isComplete,
      isInvoices: options.isInvoices,
      mayBePart: options.mayBePart,
      rows: rows?.length ?? 0,
      read: async function* () {
        yield rows!
      },
    }
    let documents = rows && (await readDocuments(this.clerk, list, options))
    if (documents !== undefined) {
      // Recompute `readMs`, the time at which the document list was read, from the simulated clock alone.
      // `readDocuments` also uses the real clock for it, which would make the test nondeterministic.
      const { nowMs } = this.send({ op: 'sequence.evidence', namespace: 'erp' })
      documents = { ...documents, readMs: nowMs - (options.ageMs ?? 0) }
    }
    const facts = await gatherFacts(this.clerk, { documents })
    return { facts, answers, plan: planSettlement(facts, answers) }
  }

  /** `done` leaves out the records of the comparison, which nearly every list brings. */
  async settle(...given: Parameters<Company['plan']>) {
    const { done, after } = await applySettlement(this.clerk, await this.plan(...given), { owner: 'clerk' })
    const asks = after.questions.filter(({ isOptional }) => !isOptional).map(({ id }) => id)
    return {
      done: brief(done.filter(({ code }) => code !== 'record')),
      left: brief(after.refusals.length > 0 ? after.refusals : [...after.steps, ...after.open]),
      asks,
    }
  }
}
