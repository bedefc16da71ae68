import { crc32 } from 'node:zlib'
import type { ClientCommand, Ledger } from '@tranca/ledger'
import type { Probe, Replica } from '@tranca/node'
import type { DutyRequest } from '@tranca/protocol'
import { Agreement } from './agreement.ts'
import type { Checker, Complain, Happening, Step, Who } from './checker.ts'
import { type ConsumerKeys, Consumers } from './consumers.ts'
import { Fencing } from './fencing.ts'
import { Holdings } from './holdings.ts'
import { Invariants } from './invariants.ts'
import { type Hardlocks, LicensedLeader } from './licensed-leader.ts'
import { Loans } from './loans.ts'
import { LockDelay } from './lock-delay.ts'
import { NamedUsers } from './named-users.ts'
import { Numbers } from './numbers.ts'
import { Once } from './once.ts'
import { OneHolder } from './one-holder.ts'
import { OneLeader } from './one-leader.ts'
import { Refusals } from './refusals.ts'
import { Rules } from './rules.ts'
import { Seen } from './seen.ts'
import { Sessions } from './sessions.ts'
import { type Contract, Units } from './units.ts'
import { Watched } from './watched.ts'

/** Entries between two looks at everything that must be true in a ledger. */
const invariantsEvery = 16

/** All checkers, and the wires from the nodes to them. */
export class Panel {
  readonly agreement: Agreement
  readonly numbers: Numbers
  readonly seen: Seen
  readonly watched: Watched
  readonly #invariants: Invariants
  readonly #checkers: readonly Checker[]
  readonly #note: (number: number) => void
  readonly #complain: (checker: string, reason: string) => void
  #only: number | undefined

  constructor(options: {
    complain: (checker: string, reason: string) => void
    /** Takes part in the hash of the run. */
    note: (number: number) => void
    /** What the keys that are installed allow. */
    contract: Contract
    /** Another cluster lends the units: the contract allows them, but not all are there. */
    isLent?: boolean
    /** Who counts once, as they say. */
    consumers?: ConsumerKeys
    /** The product whose units are for named users. */
    named?: number
    /** Where the license key asks for them. */
    hardlocks?: Hardlocks | undefined
    /** Of one scene. */
    more?: readonly Checker[]
  }) {
    this.#note = options.note
    this.#complain = options.complain
    const as =
      (name: string): Complain =>
      (reason) => {
        if (this.#only === undefined || name === this.agreement.name) options.complain(name, reason)
      }
    this.agreement = new Agreement(as('agreement'))
    this.numbers = new Numbers(as('numbers'))
    this.seen = new Seen(as('seen'))
    this.watched = new Watched(as('watched'))
    this.#invariants = new Invariants(as('invariants'), invariantsEvery)
    this.#checkers = [
      this.agreement,
      new OneLeader(as('one leader')),
      ...(options.hardlocks ? [new LicensedLeader(as('licensed leader'), options.hardlocks)] : []),
      new Sessions(as('sessions')),
      new Fencing(as('fencing')),
      new OneHolder(as('one holder')),
      new Holdings(as('holdings')),
      new LockDelay(as('lock delay')),
      new Once(as('once')),
      this.numbers,
      new Units(as('units'), options.contract, options.named),
      new Loans(as('loans')),
      ...(options.named === undefined
        ? []
        : [new NamedUsers(as('named users'), { product: options.named, contract: options.contract })]),
      new Rules(as('rules'), options.contract),
      ...(options.isLent ? [] : [new Refusals(as('refusals'), options.contract)]),
      ...(options.consumers ? [new Consumers(as('consumers'), options.consumers)] : []),
      this.seen,
      this.watched,
      this.#invariants,
      ...(options.more ?? []),
    ]
  }

  /** From now on the members share no truth: only what this one applies is compared with what it had applied before. */
  watchOnly(id: number): void {
    this.#only = id
  }

  /** Eyes in one life of one node. */
  probe(who: Who, on: Pick<Probe, 'started' | 'lostVote' | 'votesAgain'>): Probe {
    let log: Happening[] = []
    let replica: Replica | undefined
    const ask = (question: () => void) => {
      try {
        question()
      } catch (error) {
        this.#complain('simulator', `a checker failed: ${(error as Error).stack}`)
      }
    }
    return {
      started: (one) => {
        replica = one
        // What founding a cluster emitted belongs to no entry.
        log = []
        on.started(one)
      },
      lostVote: () => on.lostVote(),
      votesAgain: () => on.votesAgain(),
      leadership: (now) => {
        if (this.#only !== undefined) return
        ask(() => this.#checkers.forEach((one) => void one.leadership?.(who, now)))
      },
      serving: () => {
        if (this.#only !== undefined) return
        ask(() => {
          const leader = { term: replica!.raft.term, lastIndex: replica!.raft.lastIndex }
          for (const one of this.#checkers) one.serving?.(who, leader)
        })
      },
      executed: (command, result) => {
        log.push({ kind: 'executed', command: result ? command : numbered(command, replica!.ledger), result })
      },
      answered: (session, id, result) => log.push({ kind: 'answered', session, id, result }),
      event: (event) => log.push({ kind: 'event', event }),
      applied: (entry, ledger) => {
        const step = stepOf(entry, ledger, log)
        log = []
        if (this.#only !== undefined) {
          if (this.#only === who.id) ask(() => this.agreement.applied(who, step))
          return
        }
        ask(() => this.#applied(who, step))
        if (replica !== undefined && entry.index % invariantsEvery === 0)
          ask(() => this.#invariants.core(who, replica!))
      },
      installed: () => {
        log = []
        if (this.#only === who.id)
          this.#complain('two histories', `a snapshot took the place of what ${who.name} had`)
      },
    }
  }

  #applied(who: Who, step: Step): void {
    const isNew = this.agreement.isNew(step.index)
    this.#note(step.outcome)
    for (const one of this.#checkers) {
      one.applied?.(who, step)
      if (isNew) one.happened?.(who, step)
    }
  }
}

/** A request that waits is answered by the ledger's own number, also if its caller knows it by a key. */
function numbered(command: ClientCommand | DutyRequest, ledger: Ledger): ClientCommand | DutyRequest {
  if ('op' in command || command.call === undefined) return command
  return { ...command, id: ledger.sessions.waitingIdOf(command.session, command.call.request) ?? command.id }
}

function stepOf(
  entry: { readonly index: number; readonly term: number; readonly data: Uint8Array },
  ledger: Ledger,
  log: readonly Happening[],
): Step {
  let text = `${ledger.revision} ${ledger.timeMs}`
  for (const one of log) text += JSON.stringify(one.kind === 'event' ? one.event : one.result)
  const { index, term, data } = entry
  return { index, term, bytes: crc32(data), outcome: crc32(text), log, ledger }
}
