// Needs: time

import { deepStrictEqual } from 'node:assert'
import { isDeepStrictEqual } from 'node:util'
import { type CommandRequest, featureLevel, type ReadRequest } from '@tranca/protocol'
import { testSeed } from '@tranca/tool/random'
import * as fc from 'fast-check'
import t, { type Test } from 'tap'
import type { LockMode, SequenceSpec } from '../src/contract.ts'
import {
  type ClientCommand,
  Ledger,
  type LedgerEvent,
  nextIncarnation,
  type Result,
  restored,
} from '../src/index.ts'
import { bodyOf, granted } from './kit.ts'
import { type Delivered, Model, namespaceOf, tableKey } from './model.ts'

// The ledger and the plain model get the same commands; after every step answers, holders, queues and
// numbers are equal, and the ledger's invariants hold. At random moments the ledger is replaced by one
// restored from its rows, or from the changes taken so far. A twin that is never restored must come to
// the same rows and events. Now and then the whole cluster is restored, and numbers are held.

const NAMESPACES = ['production', 'test'] as const
/** Sessions of this namespace's keys belong to no connection. */
const DETACHED = 3
const START_WALL = Date.UTC(2026, 11, 31, 22, 0)

interface Client {
  readonly session: number
  readonly key: Uint8Array
  generation: number
  nextId: number
  readonly sent: ClientCommand[]
  /** It belongs to no connection. */
  readonly detached: boolean
}

type Action =
  | { readonly act: 'open'; readonly namespace: number; readonly delay: boolean }
  | { readonly act: 'resume'; readonly who: number; readonly drop: number }
  | { readonly act: 'expire'; readonly who: number; readonly stale: number }
  | { readonly act: 'time'; readonly ms: number; readonly wall: number }
  | { readonly act: 'retry'; readonly who: number; readonly back: number; readonly stale: boolean }
  | { readonly act: 'reuse'; readonly who: number; readonly back: number; readonly operation: CommandRequest }
  | { readonly act: 'leader' }
  | { readonly act: 'restore'; readonly from: 'rows' | 'changes' }
  | { readonly act: 'recover' }
  | { readonly act: 'do'; readonly who: number; readonly ack: number; readonly operation: CommandRequest }
  | { readonly act: 'cancel'; readonly who: number; readonly back: number }
  | {
      readonly act: 'settle'
      readonly pick: number
      readonly how: 'confirm' | 'rollback' | 'depart'
      readonly mine: boolean
      /** Undefined: the holder's session, which names the owner in place of the id. */
      readonly byId: number | undefined
      readonly evidence: string | undefined
      readonly database?: number | undefined
    }
  | {
      readonly act: 'carry'
      readonly who: number
      readonly picks: readonly number[]
      readonly isStale: boolean
    }
  | { readonly act: 'settleAgain'; readonly who: number; readonly back: number }
  | { readonly act: 'gap'; readonly pick: number; readonly length: number }
  | {
      readonly act: 'found'
      readonly pick: number
      readonly distance: number
      readonly op: 'sequence.set' | 'sequence.ensureAtLeast' | 'sequence.checkTable'
    }
  | { readonly act: 'giveBack'; readonly pick: number; readonly permits: boolean }

const index = fc.nat(5)
const owner = fc.constantFrom('u1', 'u2', 'u3')
const lockName = fc.constantFrom('A', 'B', 'C', 'D')
const mode = fc.constantFrom<LockMode>('exclusive', 'exclusive', 'shared')
const waitMs = fc.constantFrom(0, -1, -1, 1_000, 3_000, 3_000)
const scope = fc.constantFrom({ company: '01', branch: '' }, { company: '01', branch: '02' })

const base = { prefix: '', utcOffsetMinutes: -180, reservationTtlMs: 0, warnBelow: 5 } as const
const specs: Record<string, SequenceSpec> = {
  gapless: { ...base, kind: 'gapless', digits: 'soma1', width: 1, start: '1', reset: 'never' },
  yearly: {
    ...base,
    kind: 'gapless',
    digits: 'decimal',
    width: 2,
    start: '01',
    reset: 'year',
    reservationTtlMs: 4_000,
  },
  wide: { ...base, kind: 'gapless', digits: 'soma1', width: 2, start: '88', reset: 'never' },
  folio: { ...base, kind: 'gapless', digits: 'decimal', width: 2, start: '01', reset: 'never' },
  chain: { ...base, kind: 'gapless', digits: 'decimal', width: 2, start: '01', reset: 'never' },
  fast: { ...base, kind: 'fast', digits: 'soma1', width: 2, start: '90', reset: 'never' },
}
const sequenceName = fc.constantFrom('gapless', 'yearly', 'wide', 'folio', 'folio', 'chain', 'chain', 'fast')
const value = fc.constantFrom('3', 'B', 'Y', '05', '50', '95', '9C', '0C', 'AA', 'ZX', 'ZZ', '1C')

/** Authorized from the day before the run until some days after, or over already. */
function range(prefix: string, from: string, to: string, days: number) {
  const day = (plus: number) => new Date(START_WALL + plus * 86_400_000).toISOString().slice(0, 10)
  return { prefix, from, to, validFrom: day(days > 1 ? 1 : -9), validUntil: day(days), attachment: 'paper' }
}

function lockAcquire(): fc.Arbitrary<CommandRequest> {
  return fc
    .record({
      owner,
      locks: fc.array(fc.record({ name: lockName, mode }), { minLength: 1, maxLength: 3 }),
      waitMs,
      priority: fc.constantFrom(0, 0, 0, 1, -1),
    })
    .map((fields): CommandRequest => ({ op: 'lock.acquire', ...fields }))
}

const ofGrant = fc.record(
  {
    owner,
    names: fc.array(lockName, { minLength: 1, maxLength: 2 }),
    mode,
    token: fc.integer({ min: 1, max: 30 }),
  },
  { requiredKeys: ['owner', 'names'] },
)

const operation: fc.Arbitrary<CommandRequest> = fc.oneof(
  { weight: 8, arbitrary: lockAcquire() },
  {
    weight: 4,
    arbitrary: ofGrant.map((fields): CommandRequest => ({ op: 'lock.release', ...fields })),
  },
  {
    weight: 2,
    arbitrary: ofGrant.map((fields): CommandRequest => ({ op: 'lock.downgrade', ...fields })),
  },
  {
    weight: 1,
    arbitrary: fc
      .record({ owner, name: lockName, token: fc.integer({ min: 1, max: 9 }) })
      .map(({ owner, name, token }): CommandRequest => ({ op: 'lock.release', owner, names: [name], token })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({ owner, code: fc.constantFrom('k1', 'k2', 'k3', 'k4') })
      .map((fields): CommandRequest => ({ op: 'code.reserve', ...fields })),
  },
  {
    weight: 1,
    arbitrary: fc
      .record({ owner, code: fc.constantFrom('k1', 'k2', 'k3', 'k4') })
      .map((fields): CommandRequest => ({ op: 'code.release', ...fields })),
  },
  { weight: 1, arbitrary: owner.map((owner): CommandRequest => ({ op: 'code.releaseAll', owner })) },
  {
    weight: 1,
    arbitrary: fc
      .uniqueArray(owner, { maxLength: 2 })
      .map((owners): CommandRequest => ({ op: 'owner.keep', owners })),
  },
  { weight: 1, arbitrary: fc.constant<CommandRequest>({ op: 'session.renew' }) },
  {
    weight: 1,
    arbitrary: fc
      .record({ name: fc.constantFrom('S', 'T'), total: fc.integer({ min: 1, max: 4 }) })
      .map((fields): CommandRequest => ({ op: 'semaphore.set', ...fields })),
  },
  {
    weight: 1,
    arbitrary: fc.constantFrom('S', 'T').map((name): CommandRequest => ({ op: 'semaphore.delete', name })),
  },
  {
    weight: 4,
    arbitrary: fc
      .record(
        {
          owner,
          name: fc.constantFrom('S', 'T'),
          permits: fc.integer({ min: 1, max: 3 }),
          total: fc.constantFrom(3),
          waitMs,
        },
        { requiredKeys: ['owner', 'name', 'permits', 'waitMs'] },
      )
      .map((fields): CommandRequest => ({ op: 'semaphore.acquire', ...fields })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({ owner, name: fc.constantFrom('S', 'T'), permits: fc.integer({ min: 1, max: 3 }) })
      .map((fields): CommandRequest => ({ op: 'semaphore.release', ...fields })),
  },
  {
    weight: 6,
    arbitrary: fc
      .record(
        {
          owner,
          name: sequenceName,
          scope,
          ttlMs: fc.constantFrom(0, 1_000, 3_000),
        },
        { requiredKeys: ['owner', 'name', 'scope'] },
      )
      .map((fields): CommandRequest => ({ op: 'sequence.reserve', ...fields, spec: specs[fields.name]! })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({ owner, name: sequenceName, scope, count: fc.constantFrom(1, 1, 2, 30) })
      .map((fields): CommandRequest => ({ op: 'sequence.next', ...fields, spec: specs[fields.name]! })),
  },
  {
    weight: 1,
    arbitrary: fc
      .record({ owner, scope, seedIfAbsent: fc.constantFrom('0C', '42', '99', 'ZZ') })
      .map(
        (fields): CommandRequest => ({ op: 'sequence.reserve', name: 'wide', ...fields, spec: specs.wide! }),
      ),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({
        op: fc.constantFrom('sequence.ensureAtLeast' as const, 'sequence.set' as const),
        owner,
        name: sequenceName,
        scope,
        value,
      })
      // The model does not know which values are of an earlier period: seeds.test.ts has those.
      .filter(
        (one) =>
          one.op === 'sequence.set' ||
          one.name !== 'yearly' ||
          Boolean((one.scope as { period?: string }).period),
      )
      .filter(({ name, value: v }) => {
        const { width, digits } = specs[name]!
        return v.length === width && (digits === 'soma1' || /^[0-9]+$/.test(v))
      })
      .map(
        (fields): CommandRequest => ({ ...fields, spec: specs[fields.name]!, reason: 'found in the table' }),
      ),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({
        owner,
        scope,
        ranges: fc.subarray([
          range('A', '03', '06', -1),
          range('', '07', '09', 0),
          range('B', '12', '30', 1),
          range('C', '31', '60', 2),
          range('D', '70', '99', 0),
        ]),
      })
      .map((fields): CommandRequest => {
        return { op: 'sequence.authorize', name: 'folio', ...fields, spec: specs.folio!, reason: 'a new one' }
      }),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({ owner, name: sequenceName, scope })
      .map((fields): CommandRequest => ({ op: 'sequence.undo', ...fields, reason: 'it was a test' })),
  },
  {
    weight: 1,
    arbitrary: fc
      .record({ name: sequenceName, jumpMax: fc.constantFrom(0, 3, 1_000) })
      .map((fields): CommandRequest => ({ op: 'sequence.configure', ...fields })),
  },
  {
    weight: 2,
    arbitrary: fc
      .constantFrom(true, true, true, false)
      .map((chained): CommandRequest => ({ op: 'sequence.configure', name: 'chain', chained })),
  },
  {
    weight: 1,
    arbitrary: fc
      .record({ name: sequenceName, as: sequenceName, warnBelow: fc.nat(9) })
      .map(({ name, as, warnBelow }): CommandRequest => {
        return { op: 'sequence.define', name, spec: { ...specs[as]!, warnBelow } }
      }),
  },
  {
    weight: 1,
    arbitrary: fc.constantFrom('', 'gapless', 'wide', 'fast', 'unknown').map((name): CommandRequest => {
      return { op: 'sequence.accept', owner: 'adm', name, reason: 'compared' }
    }),
  },
  { weight: 1, arbitrary: owner.map((owner): CommandRequest => ({ op: 'owner.release', owner })) },
  {
    weight: 1,
    arbitrary: fc
      .integer({ min: 1, max: 30 })
      .map((session): CommandRequest => ({ op: 'session.end', session, reason: 'it hangs' })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record(
        {
          held: fc.constantFrom(
            { kind: 'lock', name: 'A' } as const,
            { kind: 'lock', name: 'B' } as const,
            { kind: 'code', name: 'k1' } as const,
            { kind: 'semaphore', name: 'S' } as const,
          ),
          session: fc.integer({ min: 1, max: 9 }),
        },
        { requiredKeys: ['held'] },
      )
      .map(({ held, ...from }): CommandRequest => {
        return { op: 'holding.forceRelease', ...held, reason: 'it hangs', ...from }
      }),
  },
)

const action: fc.Arbitrary<Action> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc
      .record({ namespace: fc.nat(5), delay: fc.boolean() })
      .map((fields): Action => ({ act: 'open', ...fields })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({ who: index, drop: fc.nat(3) })
      .map((fields): Action => ({ act: 'resume', ...fields })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({ who: index, stale: fc.nat(3) })
      .map((fields): Action => ({ act: 'expire', ...fields })),
  },
  {
    weight: 1,
    arbitrary: index.map((who): Action => {
      return { act: 'do', who, ack: 0, operation: { op: 'session.close' } }
    }),
  },
  {
    weight: 8,
    arbitrary: fc
      .record({
        ms: fc.constantFrom(0, 1, 500, 1_000, 2_000, -700),
        wall: fc.constantFrom(0, 3_600_000, -3_600_000),
      })
      .map((fields): Action => ({ act: 'time', ...fields })),
  },
  {
    weight: 4,
    arbitrary: fc
      .record({ who: index, back: fc.nat(4), stale: fc.boolean() })
      .map((fields): Action => ({ act: 'retry', ...fields })),
  },
  {
    weight: 3,
    arbitrary: fc
      .record({ who: index, back: fc.nat(4), operation })
      .map((fields): Action => ({ act: 'reuse', ...fields })),
  },
  { weight: 1, arbitrary: fc.constant<Action>({ act: 'leader' }) },
  {
    weight: 3,
    arbitrary: fc
      .constantFrom('rows' as const, 'changes' as const)
      .map((from): Action => ({ act: 'restore', from })),
  },
  { weight: 1, arbitrary: fc.constant<Action>({ act: 'recover' }) },
  {
    weight: 50,
    arbitrary: fc
      .record({ who: index, ack: fc.nat(3), operation })
      .map((fields): Action => ({ act: 'do', ...fields })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({ who: index, back: fc.nat(6) })
      .map((fields): Action => ({ act: 'cancel', ...fields })),
  },
  {
    weight: 6,
    arbitrary: fc
      .record({
        pick: fc.nat(5),
        how: fc.constantFrom('confirm' as const, 'rollback' as const, 'depart' as const),
        mine: fc.constantFrom(true, true, true, false),
        byId: fc.option(index, { nil: undefined }),
        evidence: fc.constantFrom(undefined, '', 'not in the database'),
      })
      .map((fields): Action => ({ act: 'settle', ...fields })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({ who: index, back: fc.nat(3) })
      .map((fields): Action => ({ act: 'settleAgain', ...fields })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({
        who: index,
        picks: fc.array(fc.nat(5), { minLength: 1, maxLength: 3 }),
        isStale: fc.constantFrom(false, false, true),
      })
      .map((fields): Action => ({ act: 'carry', ...fields })),
  },
  {
    weight: 8,
    arbitrary: fc
      .record({ pick: fc.nat(20), permits: fc.constantFrom(false, false, true) })
      .map((fields): Action => ({ act: 'giveBack', ...fields })),
  },
  {
    weight: 2,
    arbitrary: fc
      .record({ pick: fc.nat(5), length: fc.nat(2) })
      .map((fields): Action => ({ act: 'gap', ...fields })),
  },
)

const DATABASE = 7
const busy = { owner: 'u1', scope: { company: '01', branch: '' } }
const busyName = fc.constantFrom('folio', 'folio', 'folio', 'yearly')
const doing = (operation: fc.Arbitrary<CommandRequest>) =>
  fc.record({ who: fc.nat(2), operation }).map((fields): Action => ({ act: 'do', ack: 1, ...fields }))

/** Few counters, so that numbers fail repeatedly, and jumps and claims meet open numbers. */
const numberAction: fc.Arbitrary<Action> = fc.oneof(
  { weight: 15, arbitrary: action },
  {
    weight: 30,
    arbitrary: doing(
      fc.record({ name: busyName, isBound: fc.boolean() }).map(({ name, isBound }): CommandRequest => {
        return {
          op: 'sequence.reserve',
          ...busy,
          name,
          spec: specs[name]!,
          ...(isBound && { database: DATABASE }),
        }
      }),
    ),
  },
  {
    weight: 35,
    arbitrary: fc
      .record({
        pick: index,
        how: fc.constantFrom(
          'confirm' as const,
          'rollback' as const,
          'rollback' as const,
          'rollback' as const,
        ),
        byId: fc.nat(2),
        evidence: fc.constantFrom(undefined, undefined, 'notCommitted', 'duplicateKey'),
        database: fc.constantFrom(undefined, DATABASE, DATABASE + 1),
      })
      .map((fields): Action => ({ act: 'settle', mine: true, ...fields })),
  },
  {
    weight: 10,
    arbitrary: fc
      .record({
        pick: index,
        distance: fc.constantFrom(-4, -2, -1, 0, 1, 3),
        op: fc.constantFrom(
          'sequence.set' as const,
          'sequence.ensureAtLeast' as const,
          'sequence.checkTable' as const,
        ),
      })
      .map((fields): Action => ({ act: 'found', ...fields })),
  },
  {
    weight: 12,
    arbitrary: doing(
      fc.constantFrom<CommandRequest>(
        { op: 'owner.release', owner: 'u1' },
        { op: 'sequence.undo', ...busy, name: 'folio', reason: 'it was a test' },
        { op: 'sequence.accept', owner: 'adm', name: '', reason: 'compared' },
      ),
    ),
  },
  { weight: 1, arbitrary: fc.constant<Action>({ act: 'recover' }) },
)

/** How often each operation came to each end: shows that the runs go everywhere. */
class Outcomes {
  readonly counts = new Map<string, number>()

  count(what: string, result: Result | undefined): void {
    const how = result === undefined ? 'waits' : result.ok ? 'ok' : result.cause
    const key = `${what} ${how}`
    this.counts.set(key, (this.counts.get(key) ?? 0) + 1)
  }

  report(): string[] {
    return [...this.counts].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, count]) => `${key}: ${count}`)
  }
}

class Run {
  readonly outcomes: Outcomes
  readonly model = new Model()
  readonly clients: Client[] = []
  readonly checkpoint = new Map<string, unknown>()
  readonly delivered: Delivered[] = []
  /** Requests that named a reservation by its id. */
  readonly settled: CommandRequest[] = []
  readonly events: LedgerEvent[] = []
  readonly twinEvents: LedgerEvent[] = []
  readonly sink = {
    answer: (session: number, id: number, result: Result) => {
      this.outcomes.count('waiting', result)
      this.delivered.push({ session, id, result })
    },
    event: (event: LedgerEvent) => this.events.push(event),
  }
  ledger = new Ledger({ sink: this.sink })
  readonly twinSink = { answer: () => {}, event: (event: LedgerEvent) => this.twinEvents.push(event) }
  twin = new Ledger({ sink: this.twinSink })
  /** Events before those that are kept. */
  #revision = 0
  time = 1_000
  wall = START_WALL
  index = 0
  #ghost: Client | undefined = undefined

  constructor(outcomes: Outcomes) {
    this.outcomes = outcomes
  }

  step(action: Action): void {
    this.begin()
    if (this.index === 1) {
      for (const ledger of [this.ledger, this.twin])
        ledger.applyDuty({ op: 'level.raised', level: featureLevel })
    }
    this.nameSetAside()
    this.act(action)
    this.nameSetAside()
    this.compare()
    this.forgetEnded()
  }

  begin(): void {
    this.index += 1
    const stamp = { index: this.index, term: 1 + this.model.term, timeMs: this.time, wallMs: this.wall }
    this.ledger.begin(stamp)
    this.twin.begin(stamp)
    this.model.begin(this.time, this.wall)
  }

  /** A number that is set aside gets a new id, which the model learns. */
  nameSetAside(): void {
    for (const doubt of this.model.departed.filter(({ id }) => id === 0)) {
      const { counter, value } = doubt
      const read = {
        op: 'sequence.inDoubt',
        namespace: namespaceOf(counter),
        prefix: counter.plain,
        limit: 1_000,
      } as const
      const numbers = granted(this.ledger.query(read)).numbers as {
        id: number
        value: string
        scope: object
      }[]
      doubt.id =
        numbers.find((one) => one.value === value && isDeepStrictEqual(one.scope, counter.scope))?.id ?? 0
    }
  }

  act(action: Action): void {
    switch (action.act) {
      case 'open': {
        // Some keys come again: the same session.
        const key = new Uint8Array(16).fill(action.namespace + 10 * (this.index % 7))
        const detached = action.namespace === DETACHED
        const operation: CommandRequest = {
          op: detached ? 'session.begin' : 'session.open',
          key,
          namespace: NAMESPACES[action.namespace === 0 ? 1 : 0],
          client: `client-${action.namespace}`,
          installation: 'production',
          ttlMs: 30_000,
          lockDelayMs: action.delay ? 1_500 : 0,
          codesMax: 3,
        }
        const result = this.send({ session: 0, generation: 0, id: 1, acks: [], body: 0, operation })
        if (result?.ok !== true) return
        const { session, generation = 1 } = result.value as { session: number; generation?: number }
        if (this.clients.some((client) => client.session === session)) return
        this.clients.push({ session, key, generation, nextId: 1, sent: [], detached })
        return
      }
      case 'resume': {
        const client = this.client(action.who)
        if (client === undefined) return
        const key = action.drop === 3 ? new Uint8Array(16) : client.key
        const outstanding = client.sent.slice(-action.drop || client.sent.length).map((sent) => sent.id)
        const { session } = client
        const operation: CommandRequest = { op: 'session.resume', session, key, outstanding }
        const result = this.send({ session: 0, generation: 0, id: 1, acks: [], body: 0, operation })
        if (result?.ok === true) client.generation = result.value.generation as number
        return
      }
      case 'expire': {
        const client = this.client(action.who)
        if (client === undefined) return
        const { session } = client
        const generation = client.generation - (action.stale === 1 ? 1 : 0)
        const term = this.model.term - (action.stale === 2 ? 1 : 0)
        const command = { op: 'session.expire', session, generation, term } as const
        this.ledger.applyDuty(command)
        this.twin.applyDuty(command)
        this.model.expire(session, generation, term)
        return
      }
      case 'time':
        this.time += action.ms
        this.wall += action.wall + action.ms
        return
      case 'retry': {
        const client = this.client(action.who)
        const sent = client?.sent.at(-1 - action.back)
        if (client === undefined || sent === undefined) return
        const generation = action.stale && action.back === 0 ? client.generation - 1 : client.generation
        this.send({ ...sent, generation, acks: [] })
        return
      }
      case 'reuse': {
        // An id that was given out, now with whatever else.
        const client = this.client(action.who)
        const sent = client?.sent.at(-1 - action.back)
        if (client === undefined || sent === undefined) return
        const { generation } = client
        const { operation } = action
        this.send({ ...sent, generation, acks: [], body: bodyOf(operation), operation })
        return
      }
      case 'leader':
        this.ledger.applyDuty({ op: 'leader.start', node: 1, nonce: 'c0ffee' })
        this.twin.applyDuty({ op: 'leader.start', node: 1, nonce: 'c0ffee' })
        this.model.term += 1
        return
      case 'recover':
        this.recover()
        return
      case 'restore':
        this.restore(action.from)
        return
      case 'do':
        this.request(action.who, action.operation, action.ack)
        return
      case 'cancel': {
        const client = this.client(action.who)
        if (client === undefined) return
        const request = client.sent.at(-1 - action.back)?.id ?? 1
        this.request(action.who, { op: 'request.cancel', request }, 0)
        return
      }
      case 'settle': {
        const { reserved, departed } = this.model
        const open = [...reserved, ...departed]
        const found = open[action.pick % Math.max(1, open.length)]
        if (found === undefined) return
        const { counter, value, id } = found
        const owner = action.mine ? found.owner : 'u1'
        const number = { owner, name: counter.plain, scope: counter.scope, value }
        const { how, byId, evidence, database } = action
        const operation: CommandRequest =
          how === 'depart'
            ? { op: 'sequence.depart', ...number, document: '' }
            : how === 'confirm'
              ? counter.name.endsWith('chain') && action.pick > 0
                ? { op: 'sequence.link', ...number, hash: `of ${value}` }
                : { op: 'sequence.confirm', ...number }
              : {
                  op: 'sequence.rollback',
                  ...number,
                  ...(evidence === undefined ? {} : { evidence }),
                  ...(database && { database }),
                }
        if (byId === undefined) {
          this.requestOf(typeof found.session === 'number' ? found.session : found.session.id, operation)
          return
        }
        // Any session may do it that knows the id: of another namespace, it is another number.
        const asked = { ...operation, id }
        this.settled.push(asked)
        this.request(byId, asked, 0)
        return
      }
      case 'carry': {
        const open = [...this.model.reserved, ...this.model.departed]
        const picked = action.picks.flatMap((pick) => open[pick % Math.max(1, open.length)] ?? [])
        if (picked.length === 0) return
        const { plain: name, scope } = picked[0]!.counter
        const confirm = picked.map(({ value, id }) => ({ value, id: action.isStale ? id - 1 : id }))
        this.settled.push({ op: 'sequence.confirm', owner: 'u1', name, scope, ...confirm[0]! })
        this.request(action.who, { op: 'sequence.reserve', owner: 'u1', name, scope, confirm }, 0)
        return
      }
      case 'settleAgain': {
        const asked = this.settled.at(-1 - action.back)
        if (asked !== undefined) this.request(action.who, asked, 0)
        return
      }
      case 'found': {
        const used = this.model.counters.filter((c) => c.fates.size > 0 && /^[0-8]\d$/.test(c.last))
        const counter = used[action.pick % Math.max(1, used.length)]
        const session = this.model.sessions.find((s) => counter && s.namespace === namespaceOf(counter))
        if (counter === undefined || session === undefined) return
        const { op, distance } = action
        const value = String(Math.max(1, Number(counter.last) + distance)).padStart(2, '0')
        this.requestOf(
          session.id,
          op === 'sequence.checkTable'
            ? { op, database: DATABASE, committed: [{ counter: tableKey(counter), value }] }
            : { op, owner: 'u1', name: counter.plain, scope: counter.scope, value, reason: 'on a document' },
        )
        return
      }
      case 'giveBack': {
        const held = action.permits ? this.model.permits : this.model.locks
        const found = held[action.pick % Math.max(1, held.length)]
        if (found === undefined) return
        const name = found.name.slice(found.name.indexOf('\0') + 1)
        const { owner } = found
        const operation: CommandRequest = action.permits
          ? { op: 'semaphore.release', owner, name, permits: 1 }
          : { op: 'lock.release', owner, names: [name], token: found.token }
        this.requestOf(found.session.id, operation)
        return
      }
      case 'gap': {
        const counter = this.model.counters[action.pick % Math.max(1, this.model.counters.length)]
        const session = this.model.sessions.find((s) => counter?.name.startsWith(`${s.namespace}\0`))?.id
        const from = counter?.free[0] ?? counter?.last
        if (counter === undefined || from === undefined || session === undefined) return
        const to = counter.free[action.length] ?? from
        const reason = 'cancelled before it was printed'
        const { plain: name, scope } = counter
        this.requestOf(session, { op: 'sequence.gap', owner: 'fiscal', name, scope, from, to, reason })
      }
    }
  }

  /** Mostly a living one; 5 is the one that ended last, which does not know it yet. */
  client(who: number): Client | undefined {
    if (who === 5 && this.#ghost !== undefined) return this.#ghost
    return this.clients[who % Math.max(1, this.clients.length)]
  }

  forgetEnded(): void {
    for (let at = this.clients.length - 1; at >= 0; at -= 1) {
      if (this.model.sessions.some((s) => s.id === this.clients[at]!.session)) continue
      this.#ghost = this.clients.splice(at, 1)[0]
    }
  }

  requestOf(session: number, operation: CommandRequest): void {
    const at = this.clients.findIndex((client) => client.session === session)
    if (at >= 0) this.requestBy(this.clients[at]!, operation, 0)
  }

  request(who: number, operation: CommandRequest, ack: number): void {
    const client = this.client(who)
    if (client !== undefined) this.requestBy(client, operation, ack)
  }

  requestBy(client: Client, operation: CommandRequest, ack: number): void {
    const { session, generation, nextId: id, sent } = client
    const acks = ack === 0 ? [] : sent.slice(0, -ack).map((command) => command.id)
    const body = bodyOf(operation)
    const call = { request: id.toString(16).padStart(32, '0'), leaseMs: [2_500, 0, 0, 1_200, 0][body % 5]! }
    const command = {
      session,
      generation,
      id,
      acks: client.detached ? [] : acks,
      body,
      operation,
      ...(client.detached && { call }),
    }
    client.nextId += 1
    sent.push(command)
    this.send(command)
  }

  send(command: ClientCommand): Result | undefined {
    const result = this.ledger.apply(command)
    this.model.chosen = result?.ok && result.value.value
    const expected = this.model.apply(command)
    deepStrictEqual(this.named(command, result), plain(expected), JSON.stringify(command.operation))
    deepStrictEqual(plain(this.twin.apply(command)), plain(result))
    this.outcomes.count(command.operation.op, result)
    return result
  }

  /** The answer as the model gives it, which learns the ids of reservations, and has codes in place of words. */
  named({ operation }: ClientCommand, result: Result | undefined): Result | undefined {
    if (result?.ok === false) return plain({ ...result, detail: { ...result.detail, expected: undefined } })
    if (result === undefined || operation.op !== 'sequence.reserve') return plain(result)
    const { id, ...value } = result.value
    this.model.name(id as number)
    return plain({ ok: true, value })
  }

  restore(from: 'rows' | 'changes'): void {
    this.checkpoint_()
    const rows =
      from === 'rows'
        ? [...this.ledger.rows()]
        : [...this.checkpoint].map(([key, value]) => ({ key, value })).reverse()
    this.ledger = Ledger.restore(plain(rows), { sink: this.sink })
    this.checkpoint.clear()
    for (const { key, value } of this.ledger.rows()) this.checkpoint.set(key, plain(value))
  }

  /** The whole cluster is restored from its present state, as a new incarnation. */
  recover(): void {
    const { rows, index } = restored(plain([...this.ledger.rows()]), {
      incarnation: nextIncarnation(this.ledger.incarnation, 'beef'),
      index: this.index,
      term: this.model.term,
      wallMs: this.wall,
      by: 'admin',
      members: [],
    })
    this.model.recover(this.index)
    this.index = index
    this.ledger = Ledger.restore(plain(rows), { sink: this.sink })
    this.twin = Ledger.restore(plain(rows), { sink: this.twinSink })
    this.checkpoint.clear()
    for (const { key, value } of this.ledger.rows()) this.checkpoint.set(key, plain(value))
    this.clients.length = 0
    this.#ghost = undefined
    this.#revision = this.ledger.revision
    this.events.length = 0
    this.twinEvents.length = 0
    for (const namespace of [0, 1, 2]) {
      this.begin()
      this.act({ act: 'open', namespace, delay: false })
    }
  }

  /** Takes the changes, as a checkpoint does, and compares them with all rows. */
  checkpoint_(): void {
    for (const { key, value } of this.ledger.takeChanges()) {
      if (value === undefined) this.checkpoint.delete(key)
      else this.checkpoint.set(key, plain(value))
    }
    deepStrictEqual(sortedRows(this.checkpoint), sortedRows(rowsOf(this.ledger)))
  }

  compare(): void {
    this.ledger.checkInvariants()
    this.model.checkNoCircle()
    deepStrictEqual(plain(this.delivered), plain(this.model.delivered))
    this.delivered.length = 0
    this.model.delivered.length = 0
    const expected = this.model.observe(NAMESPACES, (counter) => {
      const { plain: name, scope } = counter
      return granted(this.ledger.query({ op: 'sequence.get', namespace: namespaceOf(counter), name, scope }))
        .next
    })
    deepStrictEqual(plain(observe(this.ledger)), plain(expected))
    if (this.index % 10 !== 0) return
    this.checkpoint_()
    deepStrictEqual(sortedRows(rowsOf(this.twin)), sortedRows(rowsOf(this.ledger)))
    deepStrictEqual(this.twinEvents, this.events)
    this.events.forEach((event, at) => {
      deepStrictEqual(event.revision, this.#revision + at + 1)
    })
  }
}

function plain<T>(value: T): T {
  return value === undefined ? value : JSON.parse(JSON.stringify(value))
}

function rowsOf(ledger: Ledger): Map<string, unknown> {
  return new Map([...ledger.rows()].map(({ key, value }) => [key, plain(value)]))
}

function sortedRows(rows: Map<string, unknown>): [string, unknown][] {
  return [...rows].sort(([a], [b]) => (a < b ? -1 : 1))
}

function observe(ledger: Ledger) {
  const ask = <T>(read: ReadRequest): T => {
    const result = ledger.query(read)
    if (!result.ok) throw new Error(`${read.op} refused: ${result.cause}`)
    return result.value as unknown as T
  }
  const names = (list: unknown[]): string[] => (list as { name: string }[]).map(({ name }) => name)
  const sessions = ask<{ sessions: Record<string, number>[] }>({ op: 'session.list', limit: 1_000 })
  return {
    next: ledger.nextDeadlineMs(),
    sessions: sessions.sessions.map((s) => ({
      session: s.session,
      generation: s.generation,
      locks: s.locks,
      codes: s.codes,
      permits: s.permits,
      reservations: s.reservations,
      waiting: s.waiting,
    })),
    namespaces: NAMESPACES.map((namespace) => {
      const list = { namespace, prefix: '', limit: 1_000 }
      const { locks } = ask<{ locks: unknown[] }>({ op: 'lock.list', ...list })
      const { semaphores } = ask<{ semaphores: unknown[] }>({ op: 'semaphore.list', ...list })
      const { sequences } = ask<{
        sequences: { name: string; scope: { company: string; branch: string; period: string } }[]
      }>({ op: 'sequence.list', ...list })
      const { numbers } = ask<{ numbers: Record<string, unknown>[] }>({ op: 'sequence.inDoubt', ...list })
      return {
        inDoubt: numbers.map(({ id, name, scope, value, session, owner }) => {
          return { id, name, scope, value, session, owner }
        }),
        locks: names(locks).map((name) => ask({ op: 'lock.get', namespace, name })),
        codes: ask<{ codes: unknown[] }>({ op: 'code.list', ...list }).codes,
        semaphores: names(semaphores).map((name) => ask({ op: 'semaphore.get', namespace, name })),
        counters: sequences.map(({ name, scope }) => {
          const { left, gaps, ...rest } = ask<Record<string, unknown>>({
            op: 'sequence.get',
            namespace,
            name,
            scope,
          })
          const records = ask<{ gaps: Record<string, unknown>[] }>({
            op: 'sequence.gaps',
            namespace,
            name,
            scope,
            limit: 1_000,
          })
          deepStrictEqual(records.gaps.length, gaps)
          return {
            ...rest,
            gaps: records.gaps
              .filter((gap) => JSON.stringify(gap.scope) === JSON.stringify(scope))
              .map(({ from, to, count, kind }) => ({ from, to, count, kind })),
          }
        }),
      }
    }),
  }
}

t.setTimeout(3_600_000) // long runs on request; the runner has its own limit

async function compareRuns(t: Test, action: fc.Arbitrary<Action>, runs: number): Promise<void> {
  const seed = testSeed()
  const numRuns = Number(process.env.TRANCA_RUNS ?? runs)
  t.comment(`seed ${seed}, ${numRuns} runs`)
  const opens: Action[] = [1, 2, 3, 0].map((namespace) => ({
    act: 'open',
    namespace,
    delay: namespace === 2,
  }))
  const outcomes = new Outcomes()
  const property = fc.property(
    fc.array(action, { minLength: 50, maxLength: 400, size: 'max' }),
    (actions) => {
      const run = new Run(outcomes)
      for (const each of [...opens, ...actions]) {
        try {
          run.step(each)
        } catch (cause) {
          throw new Error(`step ${run.index}: ${JSON.stringify(each)}`, { cause })
        }
      }
    },
  )
  const onAllRunsComplete = (details: fc.RunDetails<[Action[]]>) => {
    if (!details.failed) return
    t.comment(
      `again: TRANCA_SEED=${seed}, with TRANCA_SHRINK=1 for a short run; path ${details.counterexamplePath}`,
    )
    if (process.env.TRANCA_SHRINK !== undefined) t.comment(JSON.stringify(details.counterexample))
    throw details.errorInstance
  }
  await fc.assert(property, {
    seed,
    numRuns,
    endOnFailure: process.env.TRANCA_SHRINK === undefined,
    noDefaultPlugins: true,
    plugins: [() => ({ onAllRunsComplete })],
  })
  for (const line of outcomes.report()) t.comment(line)
  t.pass('all runs agree')
}

await t.test('the ledger does what the plain model does, over long random runs', async (t) =>
  compareRuns(t, action, 40),
)

await t.test('so it does with numbers that fail, wait for a database, are held and are claimed', async (t) =>
  compareRuns(t, numberAction, 12),
)
