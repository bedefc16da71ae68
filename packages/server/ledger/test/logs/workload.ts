// Makes the logs that scripts/releases/record.mjs records: an ERP whose documents fail, and whose databases and cluster go back.
import type { CommandName, FieldsOf, ResultOf } from '@tranca/protocol'
import { Random } from '@tranca/tool'
import type { RowEntry } from '../../src/index.ts'
import { GAPLESS, granted, SCOPE } from '../kit.ts'
import { keyBody } from '../license-kit.ts'
import { beginLongWork, type Erp, rareActions } from './rare-actions.ts'
import { Recorder } from './recorder.ts'
import type { Build, Log } from './replay.ts'
import { rowKindsIn, rowKindsOf } from './row-kinds.ts'

const ENTRIES = 500
const SEEDS = 16
const SEEDS_MAX = 400
const DAY_MS = 86_400_000
const reason = 'compared with the documents'
const spec = GAPLESS

interface Drawn {
  readonly name: string
  readonly value: string
  readonly id: number
  readonly database: number | undefined
}

/** Rows as `counter serial_no`. */
type Table = Set<string>

const counterOf = (name: string) => ({ owner: 'u', name, scope: SCOPE })
const numberOf = ({ name, value, id }: Drawn) => ({ ...counterOf(name), value, id })

/**
 * Most logs have the level of the build, and two have the level before it. Some kinds of rows are rare, so further seeds are
 * tried for those that are missing. `rows` are those after the last entry.
 */
export function makeLogs(build: Build): { log: Log; rows: RowEntry[] }[] {
  const { featureLevel } = build.protocol
  const missing = new Set(rowKindsOf(featureLevel))
  const logs: { log: Log; rows: RowEntry[] }[] = []
  for (let seed = 0; seed < SEEDS || (missing.size > 0 && seed < SEEDS_MAX); seed++) {
    const level = featureLevel - Number(seed < 2)
    const recorder = new Recorder(build)
    new Workload(build, recorder, seed).run(level)
    const { trace, digest, ledger } = recorder.replay
    const rows = [...ledger.rows()]
    const found = rowKindsIn(rows).filter((kind) => missing.delete(kind))
    if (seed < SEEDS || found.length > 0)
      logs.push({ log: { seed, entries: recorder.entries, trace, digest }, rows })
  }
  return logs
}

class Workload {
  readonly #build: Build
  readonly #log: Recorder
  readonly #random: Random
  readonly #tables: Record<number, Table> = { 7: new Set(), 8: new Set() }
  /** Backups and replicas of database 7. */
  readonly #copies: Table[] = [new Set()]
  readonly #open: Drawn[] = []
  #session = 0
  #timeline = 1

  constructor(build: Build, log: Recorder, seed: number) {
    this.#build = build
    this.#log = log
    this.#random = new Random(seed)
  }

  run(level: number): void {
    this.#install(level)
    const random = this.#random
    const erp: Erp = {
      log: this.#log,
      random,
      ask: (op, fields) => this.#ask(op, fields),
      near: (name, distance) => this.#near(name, distance),
      tableKey: (name) => this.#tableKey(name),
    }
    const actions: [weight: number, act: () => unknown][] = [
      [30, () => this.#commit(this.#draw())],
      [12, () => this.#open.push(...this.#draw())],
      [14, () => this.#settle()],
      [1, () => this.#failRepeatedly(random.pick(['import', 'import', 'order', 'outage']), 40)],
      [14, () => this.#check(random.pick([7, 7, 7, 8]))],
      [3, () => this.#startClient()],
      [4, () => this.#copies.push(new Set(this.#tables[7]))],
      [5, () => this.#changeDatabase()],
      [12, () => this.#administer()],
      [2, () => this.#setBack()],
      [3, () => this.#claim()],
      [3, () => this.#loseSession()],
      [1, () => this.#log.duty({ op: 'leader.start', node: 1, nonce: `c${random.below(10)}` })],
      [10, () => this.#log.pass(random.chance(0.04) ? 35 * DAY_MS : random.pick([2_000, 2_000, 400_000]))],
      ...rareActions(erp),
    ]
    const weighted = actions.flatMap(([weight, act]) => Array.from({ length: weight }, () => act))
    while (this.#log.entries.length < ENTRIES) random.pick(weighted)()
    // The log ends while a number keeps failing.
    this.#failRepeatedly('import', 8)
    if (random.chance(0.25)) beginLongWork(erp)
  }

  #install(level: number): void {
    const log = this.#log
    log.duty({ op: 'leader.start', node: 1, nonce: 'c0ffee' })
    log.duty({ op: 'level.raised', level })
    log.duty({ op: 'marks.begun', key: 'secret', nonce: 'aa' })
    log.duty({ op: 'member.set', id: 1, name: 'n1', peer: 'n1:1', client: 'n1:2' })
    log.duty({ op: 'member.declared', id: 1, place: 'a', witness: false, preferred: true })
    const products = [{ id: 1, quantity: 1, capacity: { 'extra.2026-12-15.2027-01-15': 2 } }]
    for (const key of [{}, { serial: 2, validFrom: '2027-01-01', validUntil: '2027-12-31' }])
      log.duty({ op: 'key.installed', body: keyBody(products, {}, key), signature: '', keyId: '' })
    this.#connect()
    for (const name of ['nf', 'order']) this.#ask('sequence.define', { name, spec })
  }

  #ask<N extends CommandName>(op: N, fields: FieldsOf<N>): ResultOf<N> | undefined {
    return this.#log.request(this.#session, op, fields)
  }

  #connect(): void {
    const key = Buffer.alloc(16)
    key.writeUInt32BE(this.#log.entries.length)
    this.#session = this.#log.request(0, 'session.open', {
      key,
      namespace: 'erp',
      client: 'app',
      installation: 'production',
      ttlMs: 30_000,
    })!.session
  }

  #loseSession(): void {
    const { term } = this.#log.replay.ledger
    this.#log.duty({ op: 'session.expire', session: this.#session, generation: 1, term })
    this.#connect()
  }

  #name(): string {
    return this.#random.pick(['nf', 'nf', 'nf', 'order'])
  }

  #tableKey(name: string): string {
    return this.#build.protocol.counterKey('erp', name, { ...SCOPE, period: '' })
  }

  /** A number at this distance from the last one of the counter. */
  #near(name: string, distance: number): string {
    const { last } = granted(
      this.#log.replay.ledger.query({ op: 'sequence.get', namespace: 'erp', name, scope: SCOPE }),
    )
    return String(Math.max(1, Number(last ?? 0) + distance)).padStart(spec.width, '0')
  }

  #draw(name = this.#name(), count = this.#random.pick([1, 1, 1, 1, 3])): Drawn[] {
    const database = this.#random.chance(0.03) ? 8 : this.#random.pick([7, 7, 7, 7, undefined])
    const first = this.#ask('sequence.reserve', {
      ...counterOf(name),
      ...(database && { database }),
      ...(count > 1 && { count }),
    })
    if (first !== undefined)
      return [first, ...(first.more ?? [])].map(({ value, id }) => ({ name, value, id: id!, database }))
    if (this.#random.chance(0.3))
      this.#ask('sequence.set', { ...counterOf(name), value: this.#near(name, 3), reason })
    return []
  }

  #commit(numbers: readonly Drawn[]): void {
    for (const number of numbers) {
      this.#tables[number.database ?? 0]?.add(`${this.#tableKey(number.name)} ${number.value}`)
      this.#ask('sequence.confirm', numberOf(number))
    }
  }

  #settle(): void {
    const random = this.#random
    const [drawn] = this.#open.splice(random.below(this.#open.length + 1), 1)
    if (drawn === undefined) return
    const number = numberOf(drawn)
    const why = random.pick([{}, { database: 7 }, { database: 7 }, { evidence: 'notCommitted' }])
    const action = random.pick(['confirm', 'rollback', 'depart'] as const)
    if (random.chance(0.2)) this.#ask('sequence.settle', { ...number, ...why, action, numbers: [drawn] })
    else if (action === 'confirm') this.#commit([drawn])
    else this.#ask('sequence.rollback', { ...number, ...why })
    if (random.chance(0.3)) this.#open.push(drawn)
  }

  /** Imported documents have the next numbers, or one order is faulty, or the database is down. */
  #failRepeatedly(cause: 'import' | 'order' | 'outage', turns: number): void {
    const imported = this.#draw('nf', this.#random.pick([1, 2]))
    const later = this.#draw('nf', 1)
    for (const number of imported) this.#ask('sequence.rollback', numberOf(number))
    this.#commit(later)
    for (let turn = 0; turn < turns; turn++) {
      const [number] = this.#draw('nf', 1)
      if (number === undefined) return
      const fails =
        cause === 'import'
          ? imported.some(({ value }) => value === number.value)
          : cause === 'outage' || turn < 6 || turn % 2 === 0
      const evidence = cause === 'outage' ? 'notCommitted' : 'duplicateKey'
      if (fails) this.#ask('sequence.rollback', { ...numberOf(number), evidence })
      else this.#commit([number])
    }
  }

  /** What every client does. `reads` answers its SELECTs, and `meanwhile` runs before its first report. */
  #check(
    database: number,
    options: {
      table?: Table
      reads?: Table
      start?: 'samePlace' | 'otherServer'
      meanwhile?: () => void
    } = {},
  ): void {
    const { table = this.#tables[database]!, reads = table, start, meanwhile } = options
    const request = { database, ...(start && { start }) }
    let answer = this.#ask('sequence.checkTable', request)
    meanwhile?.()
    while (answer?.task !== undefined) {
      const { task } = answer
      const mark = `${task.counter} ${task.mark}`
      table.add(mark)
      this.#log.pass(task.waitMs)
      const counts = (reads.has(mark) ? task.spans : []).map(
        ({ counter, from, to }) =>
          [...reads].filter((row) => row >= `${counter} ${from}` && row <= `${counter} ${to}`).length,
      )
      answer = this.#ask('sequence.checkTable', {
        ...request,
        task,
        counts,
        timeline: String(this.#timeline),
      })
    }
    const prune = answer?.prune
    for (const row of table)
      if (prune && row.startsWith(prune.counter) && row < `${prune.counter} ${prune.mark}`) table.delete(row)
  }

  #startClient(): void {
    const random = this.#random
    const copy = random.pick(this.#copies)
    this.#check(7, {
      start: random.pick(['samePlace', 'otherServer'] as const),
      ...random.pick([{}, { table: copy }, { table: copy }, { reads: copy }]),
      ...(random.chance(0.5) && { meanwhile: () => this.#check(7) }),
    })
  }

  /** A restore, a failover, an emptied table, deleted rows, or a mark that the cluster has forgotten. */
  #changeDatabase(): void {
    const random = this.#random
    const table = this.#tables[7]!
    const marks = [...table]
      .filter((row) => row.startsWith('#'))
      .sort()
      .slice(-1)
    const ahead = marks.map((mark) =>
      mark.replace(/\d{15}$/, (ms) => String(Number(ms) + 500).padStart(15, '0')),
    )
    this.#tables[7] = new Set(
      random.pick<Iterable<string>>([
        random.pick(this.#copies),
        this.#copies.at(-1)!,
        table,
        [],
        [...table].filter(() => random.chance(0.8)),
        [...table, ...ahead],
      ]),
    )
    this.#copies.push(table)
    this.#timeline += random.below(2)
    this.#log.pass(2_000)
  }

  #administer(): void {
    const random = this.#random
    const name = this.#name()
    const counter = { ...counterOf(name), reason }
    const distance = random.integer(-9, 3)
    const range = { from: this.#near(name, distance - random.below(4)), to: this.#near(name, distance) }
    const database = random.pick([7, 7, 8])
    const command = random.pick<() => unknown>([
      () => this.#ask('sequence.acceptDatabase', { database, reason }),
      () => this.#ask('sequence.acceptDatabase', { database, reason, numbers: { ...counter, ...range } }),
      () => this.#ask('sequence.declareLost', { ...counter, ...range }),
      () => this.#ask('sequence.gap', { ...counter, ...range }),
      () => this.#ask('sequence.accept', { ...counter, name: random.pick(['', name]) }),
      () => this.#ask('sequence.set', { ...counter, value: range.to }),
      () => this.#ask('sequence.ensureAtLeast', { ...counter, value: range.to }),
    ])
    command()
    if (random.chance(0.3)) command()
    if (random.chance(0.2)) this.#ask('sequence.undo', counter)
  }

  #setBack(): void {
    const random = this.#random
    const { wallMs, recovery } = this.#log.replay.ledger
    const { position } = recovery
    const members = [{ id: 1, start: random.below(3) }]
    const aheadMs = wallMs + random.pick([-5_000, 0, 1_000])
    const epoch = random.pick([0, position?.epoch ?? 0])
    const proof = random.pick([{ members }, { members, aheadMs }, { members: [], aheadMs, epoch }])
    if (random.chance(0.2)) this.#log.duty({ op: 'sequences.held', servedMs: aheadMs })
    else this.#log.duty({ op: 'cluster.setBack', witness: 'app', ...proof })
    this.#loseSession()
    this.#claim()
  }

  #claim(): void {
    const name = this.#name()
    const value = this.#near(name, this.#random.pick([-1, 1, 2, 2, 3, 3, 5, 5_000]))
    this.#ask('sequence.checkTable', { database: 7, committed: [{ counter: this.#tableKey(name), value }] })
  }
}
