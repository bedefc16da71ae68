// Makes logs of random valid commands for the ledger of any build. It takes the commands from that build's protocol, so a new
// operation is covered without a change here. If it never succeeds, add to `vocabulary.ts`, `completions.ts` or `stories.ts`.
import type { Message } from '@tranca/protocol'
import { Random } from '@tranca/tool'
import type { Limits, Result, RowEntry } from '../../src/index.ts'
import type { Build } from '../logs/replay.ts'
import { Clients, type Session } from './clients.ts'
import { completed } from './completions.ts'
import { type Entry, type Log, Member, type Outcome } from './member.ts'
import { type Fact, type Fields, factOf, namesIn, requestOf, type Words } from './requests.ts'
import { preludes, sequels } from './stories.ts'
import { wordsOf } from './vocabulary.ts'

/** Most commands of a log are of one theme, so that it reaches deep states. */
export const themes = {
  locks: /^(lock\.|owner\.release|holding)/,
  waits: /^(lock|semaphore|code|owner|request|holding|bundle|session|license\.check)/,
  numbers: /^(sequence\.|cluster\.setBack)/,
  databases: /^(sequence\.(reserve|confirm|rollback|settle|depart|checkTable|acceptDatabase))/,
  licenses: /^(license|seat|key|bundle|owner)\b/,
  sites: /^(site|license\.(check|borrow|return)|sequence\.(authorize|reserve))/,
  everything: /./,
}
export type Theme = keyof typeof themes

export interface Plan {
  readonly seed: number
  readonly theme: Theme
  readonly entries: number
  /** The log begins at this feature level, and is raised to that of the build after half of its entries. */
  readonly level: number
  /** The state on which the log goes on, and the limits with which it was made. By default, the ledger is new. */
  readonly start?: { readonly rows: readonly RowEntry[]; readonly limits?: Partial<Limits> }
  /** Commands that get more turns, because they have not succeeded yet. */
  readonly wanted?: ReadonlySet<string>
}

interface Known {
  /** The first word of the operation, such as `lock`. */
  readonly family: string
  readonly fact: Fact
}

/** They make what other commands work on. */
const STARTERS = /\b(acquire|reserve|checkout|bundle|borrow|license\.lease|lent)$/
const ENDERS = /\b(confirm|rollback|checkin|(lock|semaphore|code)\.release)$/
/** The generator sends these at their own moments. */
const SCRIPTED = /^(level\.raised|session\.call)$/
const DAY_MS = 86_400_000
const FACTS_MAX = 24

/** Limits that a short log reaches. */
const smallLimits: Partial<Limits> = {
  historyMax: 4,
  unsentMax: 8,
  denialsMax: 3,
  settlementsMax: 8,
  usageRowsMax: 6,
  queueLengthMax: 4,
  holdersShownMax: 2,
}

/** The commands of a protocol up to a feature level. */
export function commandsOf({ operationList }: Build['protocol'], level: number): Message[] {
  return (operationList as readonly (Message & { kind: string })[]).filter(
    (one) => one.kind === 'command' && one.level <= level,
  )
}

export class Generator {
  readonly limits: Partial<Limits>
  readonly member: Member
  /** Is called after each entry. */
  observe: (entry: Entry, outcome: Outcome) => void = () => {}
  readonly #protocol: Build['protocol']
  readonly #plan: Plan
  readonly #random: Random
  readonly #words: Words
  readonly #clients: Clients
  /** The latest requests that have got something, or wait for it. */
  #held: Known[] = []
  #others: Known[] = []

  constructor(build: Build, plan: Plan) {
    this.#protocol = build.protocol
    this.#plan = plan
    const random = new Random(plan.seed)
    this.#random = random
    this.limits = plan.start?.limits ?? {
      // A month of use would make thousands of rows.
      usageRowsMax: 30,
      ...(random.chance(0.7) && smallLimits),
      ...(random.chance(plan.theme === 'databases' ? 0.9 : 0.5) && { stepMax: random.pick([1, 1, 2, 3]) }),
    }
    this.member = new Member(build, this.limits, plan.start?.rows)
    this.#words = wordsOf(random, () => this.#wallMs)
    this.#clients = new Clients(build, this.member, (entry, outcome) => this.observe(entry, outcome))
  }

  run(): Log {
    const [clients, { entries, level }] = [this.#clients, this.#plan]
    const isNew = this.member.ledger.index === 0
    clients.duty('leader.start', { node: 1, nonce: 'c0ffee' })
    clients.duty('license.calendar', { wallMs: this.#wallMs })
    this.#raise(level)
    if (isNew && this.#random.chance(0.95)) this.#send(this.#protocol.duties['key.installed'] as Message)
    this.#play(entries / 2)
    this.#raise(this.#protocol.featureLevel)
    this.#play(entries)
    const { trace, digest } = this.member
    return { limits: this.limits, entries: clients.entries, trace, digest }
  }

  /** A request of any kind, for a caller that reads between two entries. It has its own random numbers. */
  requestOf(message: Message, random: Random): Fields {
    const words = wordsOf(random, () => this.#wallMs)
    const sources = { random, words, level: this.member.ledger.level, wallMs: this.#wallMs, fidelity: 0 }
    return requestOf(message, {}, sources)
  }

  get #wallMs(): number {
    return this.member.wallMs
  }

  #raise(level: number): void {
    this.#clients.duty('level.raised', { level })
    this.#clients.duty('marks.begun', { key: 'secret', nonce: 'aa' })
  }

  #play(untilEntries: number): void {
    const [random, clients, { theme, wanted }] = [this.#random, this.#clients, this.#plan]
    const all = this.#messages()
    const isDuty = ({ name }: Message): boolean => name in this.#protocol.duties
    const own = all.filter(({ name }) => themes[theme].test(name))
    const named = (pattern: RegExp, among = own): Message[] => among.filter(({ name }) => pattern.test(name))
    const openers = named(/^session\.(open|begin)$/, all)
    const groups: [weight: number, messages: Message[]][] = [
      [14, named(STARTERS)],
      [6, named(ENDERS)],
      [9, own],
      [2, all.filter((one) => !isDuty(one))],
      [1, all.filter(isDuty)],
      [3, all.filter(({ name }) => wanted?.has(name))],
    ]
    const weighted = groups.flatMap(([weight, group]) => Array(group.length > 0 ? weight : 0).fill(group))
    while (clients.entries.length < untilEntries) {
      clients.pass(
        random.pick(
          random.chance(0.004) ? [DAY_MS, 20 * DAY_MS, 35 * DAY_MS] : [0, 0, 0, 20, 20, 20, 20, 3_000],
        ),
      )
      if (random.chance(0.01)) clients.pass(400_000)
      if (theme === 'databases' && clients.sessions.length > 0 && random.chance(0.015)) this.#addDatabase()
      if (clients.sessions.length < 3) this.#send(random.chance(0.3) ? random.pick(openers) : openers[0]!)
      else if (random.chance(0.02)) clients.repeat()
      else if (random.chance(0.025)) clients.tick()
      else this.#begin(random.pick(random.pick<Message[]>(weighted)))
    }
  }

  /** After a month, the first draw for a new database makes the others forget their old numbers. */
  #addDatabase(): void {
    this.#clients.pass(35 * DAY_MS)
    const drawn = this.#sendOne(this.#named('sequence.reserve')!, { database: this.#random.integer(8, 99) })
    this.#sendOne(this.#named('sequence.confirm')!, drawn?.learned)
  }

  #begin(message: Message): void {
    const [random, family] = [this.#random, familyOf(message.name)]
    const hasNothingToEnd = ENDERS.test(message.name) && !this.#held.some((one) => one.family === family)
    if (hasNothingToEnd && random.chance(0.9)) return
    let fact: Fact | undefined
    for (const [op, more] of (random.chance(0.7) && preludes[message.name]) || [])
      fact = this.#sendOne(this.#named(op)!, { ...fact, ...more })?.learned
    this.#send(message, fact)
  }

  /** Sends a request, and then often what a program or an administrator would send next. */
  #send(message: Message, given?: Fact): void {
    const sent = this.#sendOne(message, given)
    const names = sent && sequels[sent.ending]
    const next = names && this.#random.chance(0.35) ? this.#named(this.#random.pick(names)) : undefined
    if (next !== undefined && this.#clients.sessions.length > 0) this.#send(next, sent!.learned)
  }

  /** `ending` is a key of {@link sequels}. Undefined: the request was not valid. */
  #sendOne(message: Message, given?: Fact): { learned: Fact; ending: string } | undefined {
    const [random, clients, op] = [this.#random, this.#clients, message.name]
    const fact = given ?? this.#factFor(message)
    const fidelity = given ? 1 : random.pick(STARTERS.test(op) ? [0, 0, 0, 0.6] : [1, 1, 1, 1, 1, 0.8, 0.5])
    const { sessions } = clients
    const follows = sessions.find(({ id }) => id === fact.session && random.chance(fidelity))
    const session = follows ?? sessions[random.below(sessions.length)]!
    const { member } = this
    const sources = { random, words: this.#words, level: member.ledger.level, wallMs: this.#wallMs, fidelity }
    const word = (name: string): string => this.#words(name, {}) as string
    const fields = completed(op, requestOf(message, fact, sources), { random, member, session, word })
    const result =
      op in this.#protocol.duties
        ? clients.duty(op, fields)
        : /^session\.(open|begin|resume)$/.test(op)
          ? clients.connect(op, fields)
          : this.#command(session, op, fields)
    if (result === 'unsent') return undefined
    const from = session && { session: session.id, request: session.lastId }
    const learned = factOf(given, from, fields, result?.ok && result.value)
    if (ENDERS.test(op) && random.chance(0.8)) this.#held = this.#held.filter((one) => one.fact !== fact)
    if (result?.ok !== false) {
      const known = { family: familyOf(op), fact: learned }
      if (STARTERS.test(op)) this.#held = [...this.#held.slice(-FACTS_MAX), known]
      else this.#others = [...this.#others.slice(-FACTS_MAX), known]
    }
    if (result?.ok && op === 'sequence.checkTable') this.#countRows(session, fields, result)
    if (result?.ok && op === 'sequence.close' && random.chance(0.7)) this.#remove(session, fields, result)
    return { learned, ending: result === undefined ? 'waits' : result.ok ? op : result.cause }
  }

  #command(session: Session, op: string, fields: Fields): Result | undefined | 'unsent' {
    const how = { isAcknowledging: this.#random.chance(0.9), leaseMs: this.#random.pick([0, 0, 5_000]) }
    return this.#clients.command(session, op, fields, how)
  }

  /** Of a few earlier requests, the one that knows most of the fields. Most often it has got something that a session holds. */
  #factFor({ name, request }: Message): Fact {
    const live = new Set(this.#clients.sessions.map(({ id }) => id))
    this.#held = this.#held.filter(({ fact }) => live.has(fact.session as number))
    const all = ENDERS.test(name) || this.#random.chance(0.7) ? this.#held : this.#others
    const family = familyOf(name)
    const own = all.filter((one) => one.family === family)
    const names = namesIn(request.fields)
    const scored = this.#random
      .sample(own.length > 0 ? own : all, 3)
      .map(({ fact }) => ({ fact, score: names.filter((one) => one in fact).length }))
    return scored.sort((a, b) => b.score - a.score)[0]?.fact ?? {}
  }

  #named(op: string): Message | undefined {
    return this.#messages().find(({ name }) => name === op)
  }

  /** The commands and duties that the ledger's level allows. */
  #messages(): Message[] {
    const { level } = this.member.ledger
    const duties = (Object.values(this.#protocol.duties) as Message[]).filter((one) => one.level <= level)
    return [...commandsOf(this.#protocol, level), ...duties].filter(({ name }) => !SCRIPTED.test(name))
  }

  /** Does the tasks of a table check. The table has all rows, or none, or some. */
  #countRows(session: Session, { database, timeline }: Fields, first: Result | undefined): void {
    const share = this.#random.pick([1, 1, 0.8, 0.5, 0])
    let result: Result | undefined | 'unsent' = first
    for (let step = 0; step < 5 && result !== 'unsent' && result?.ok && result.value.task; step++) {
      const task = result.value.task as { waitMs: number; spans: { from: string; to: string }[] }
      const counts = task.spans.map(({ from, to }) => {
        const size = from === to ? 1 : Number(to) - Number(from) + 1
        return size < 100 && this.#random.chance(share) ? size : 0
      })
      this.#clients.pass(task.waitMs)
      result = this.#command(session, 'sequence.checkTable', { database, timeline, task, counts })
    }
  }

  /** Removes what was closed, batch after batch. */
  #remove(session: Session, selection: Fields, closed: Result | undefined): void {
    const request = { ...selection, ...(closed?.ok && closed.value), digest: this.#words('digest', {}) }
    let after: unknown
    do {
      const result = this.#command(session, 'sequence.remove', { ...request, after })
      after = result !== 'unsent' && result?.ok ? result.value.next : undefined
    } while (after !== undefined && this.#random.chance(0.9))
  }
}

function familyOf(op: string): string {
  return op.split('.')[0]!
}
