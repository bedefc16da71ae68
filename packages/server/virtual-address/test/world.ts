import { AddressKeeper, type Effect, type Outcome } from '../src/keeper.ts'
import { limits } from '../src/limits.ts'
import { ShortLeaseGuard } from '../src/short-lease.ts'

const LIFETIME_MS = 3_000
const LEASE_MS = 700
/** Both ends of what two clocks may differ by. */
const RATES = [1, limits.clockRateMax] as const

const rareKinds = ['lifetime', 'earlier', 'lease', 'oldHelper'] as const
type Kind = (typeof rareKinds)[number] | 'short'

interface Event {
  readonly atMs: number
  readonly order: number
  readonly run: () => void
}

/** One machine: a node that may be killed, frozen and cut off, its helper, and the kernel below. */
interface Machine {
  readonly id: number
  readonly rate: number
  readonly offsetMs: number
  /**
   * The machine's support for leases, if it is not complete:
   * - `lifetime`: the member is configured without a lease.
   * - `earlier`: the member's version has no leases.
   * - `lease`: the member's version has leases, but no short leases.
   * - `oldHelper`: only the version of the helper process has no short leases.
   */
  readonly kind: Kind
  /** The object that enforces the short lease in this machine's simulated helper process. */
  guard: ShortLeaseGuard | undefined
  keeper: AddressKeeper | undefined
  /** Counts processes: what was meant for an earlier one is void. */
  run: number
  /** On disk. */
  term: number
  /** In which it believes to lead; 0: it does not. */
  leads: number
  frozenUntilMs: number
  helperFrozenUntilMs: number
  /** True while a connection from a leader's helper process waits in the kernel for this member to accept it. */
  hasBacklog: boolean
  /** Until then, by its own clock, the address is there; 0: it is not. */
  hasUntilMs: number
  /** Its helper was killed as well, and no process there has given an order since: nobody has dropped the address. */
  isOrphan: boolean
  dueMs: number
}

/**
 * Some members around one address, with a Raft that is only its promises: a term has one leader, and a majority has that
 * term on disk. Time is virtual, and every choice is the seed's.
 */
export class World {
  readonly machines: Machine[]
  nowMs = 0
  /** Wires that carry nothing, as `from>to`. */
  readonly #cut = new Set<string>()
  readonly #random: (n: number) => number
  readonly #isFlawless: boolean
  #events: Event[] = []
  #count = 0
  readonly trace: string[] = []

  /** @param isFlawless if true, all members have short leases, and the network neither loses nor delays anything */
  constructor(random: (n: number) => number, size: number, { isFlawless = false } = {}) {
    this.#isFlawless = isFlawless
    this.#random = random
    this.machines = Array.from({ length: size }, (_, at) => ({
      id: at + 1,
      rate: RATES[random(2)]!,
      offsetMs: random(1_000_000),
      kind: isFlawless ? 'short' : (rareKinds[random(12)] ?? 'short'),
      guard: undefined,
      keeper: undefined,
      run: 0,
      term: 0,
      leads: 0,
      frozenUntilMs: 0,
      helperFrozenUntilMs: 0,
      hasBacklog: false,
      hasUntilMs: 0,
      isOrphan: false,
      dueMs: 0,
    }))
    for (const machine of this.machines) this.start(machine)
    this.#beat()
  }

  /** Ids of those at whose machines the address is now. */
  owners(): number[] {
    return this.machines.filter((one) => one.hasUntilMs > this.#clock(one)).map(({ id }) => id)
  }

  start(machine: Machine): void {
    if (machine.keeper) return
    machine.run++
    machine.leads = 0
    const others = this.machines.filter((one) => one !== machine).map(({ id }) => id)
    const isShort = machine.kind === 'short' || machine.kind === 'oldHelper'
    machine.guard = machine.kind === 'short' ? this.#guardOf(machine) : undefined
    machine.keeper = new AddressKeeper({
      self: machine.id,
      lifetimeMs: LIFETIME_MS,
      leaseMs: isShort || machine.kind === 'lease' ? LEASE_MS : undefined,
      knockAt: isShort ? () => `${machine.id}` : undefined,
      nowMs: this.#clock(machine),
      term: () => machine.term,
      others: () => others,
      isMajority: (members) => 2 * (members.size + 1) > this.machines.length,
    })
    this.#say(`${machine.id} starts`)
    this.#tick(machine)
  }

  #guardOf(machine: Machine): ShortLeaseGuard {
    const { run } = machine
    const cancelable = (start: (act: () => void) => void, callback: () => void) => {
      let isOpen = true
      start(() => this.#inHelper(machine, () => isOpen && machine.run === run && callback()))
      return () => {
        isOpen = false
      }
    }
    const guard: ShortLeaseGuard = new ShortLeaseGuard({
      nowMs: () => this.#clock(machine),
      after: (ms, callback) => cancelable((act) => this.#after(ms / machine.rate, act), callback),
      knock: (address, arrived) =>
        cancelable((act) => this.#knock(machine, this.machines[Number(address) - 1]!, act), arrived),
      ended: () =>
        this.#after(this.#random(20), () => {
          if (machine.run === run && guard.isOver) machine.hasUntilMs = 0
        }),
    })
    return guard
  }

  /**
   * Simulates a knock, the empty TCP connection that extends a short lease. The receiver's kernel acknowledges it even
   * if the member's process is frozen, and that process may accept it much later.
   */
  #knock(from: Machine, to: Machine, arrived: () => void): void {
    this.#after(1 + this.#random(3), () => {
      if (!to.keeper || !this.#isOpen(from, to) || this.#goesWrong(20)) return
      to.hasBacklog = true
      this.#after(this.#random(2) * this.#random(400), () => this.#call(to, () => this.#accept(to)))
      if (!this.#goesWrong(20)) this.#after(1 + this.#random(30), arrived)
    })
  }

  #accept(machine: Machine): Effect[] {
    if (machine.hasBacklog) machine.keeper!.knocked(this.#clock(machine))
    machine.hasBacklog = false
    return []
  }

  #inHelper(machine: Machine, run: () => void): void {
    if (machine.helperFrozenUntilMs > this.nowMs) this.#at(machine.helperFrozenUntilMs, run)
    else run()
  }

  #goesWrong(oneIn: number): boolean {
    return !this.#isFlawless && this.#random(oneIn) === 0
  }

  kill(machine: Machine, withHelper: boolean): void {
    if (!machine.keeper) return
    this.#say(`${machine.id} killed${withHelper ? ' with its helper' : ''}`)
    machine.keeper = undefined
    machine.leads = 0
    machine.run++
    machine.frozenUntilMs = 0
    machine.hasBacklog = false
    const { run } = machine
    if (withHelper) machine.isOrphan = true
    else {
      this.#after(1 + this.#random(30), () => {
        if (machine.run === run) machine.hasUntilMs = 0
      })
    }
    for (const other of this.machines) {
      this.#after(1 + this.#random(40), () => other !== machine && this.#dial(other, machine))
    }
  }

  /** Its machine refuses the connection, or the next process takes it. The answer may wait until `from` reads it. */
  #dial(from: Machine, to: Machine): void {
    const { run } = from
    if (from.frozenUntilMs > this.nowMs) {
      this.#at(from.frozenUntilMs, () => from.run === run && this.#dial(from, to))
      return
    }
    const beganMs = this.#clock(from)
    this.#after(1, () => {
      if (from.run !== run || !this.#isOpen(from, to)) return
      const sinceMs = to.keeper ? Number.NEGATIVE_INFINITY : beganMs
      this.#call(from, (keeper, nowMs) => keeper.gone(to.id, sinceMs, nowMs))
    })
  }

  freeze(machine: Machine, ms: number): void {
    this.#say(`${machine.id} frozen for ${ms}`)
    machine.frozenUntilMs = Math.max(machine.frozenUntilMs, this.nowMs + ms)
  }

  freezeHelper(machine: Machine, ms: number): void {
    this.#say(`helper of ${machine.id} frozen for ${ms}`)
    machine.helperFrozenUntilMs = this.nowMs + ms
  }

  cut(from: number, to: number): void {
    this.#say(`cut ${from}>${to}`)
    this.#cut.add(`${from}>${to}`)
  }

  heal(): void {
    this.#say('healed')
    this.#cut.clear()
  }

  /** The address is given up before another member stands. */
  handOver(machine: Machine): void {
    if (machine.leads === 0) return
    this.#say(`${machine.id} leaves`)
    machine.leads = 0
    this.#call(machine, (keeper, nowMs) => keeper.leave(nowMs))
  }

  /** It will stand for election in a moment, and looks already. */
  stand(machine: Machine): void {
    this.#call(machine, (keeper, nowMs) => keeper.stand(nowMs))
  }

  /** Stands for election: wins if a majority hears it and has no later term. */
  elect(machine: Machine): void {
    if (!machine.keeper || machine.frozenUntilMs > this.nowMs) return
    const voters = this.machines.filter((one) => {
      return one === machine || (one.keeper && one.frozenUntilMs <= this.nowMs && this.#isOpen(one, machine))
    })
    if (2 * voters.length <= this.machines.length) return
    const term = 1 + Math.max(...voters.map((one) => one.term))
    for (const voter of voters) this.#learn(voter, term)
    machine.leads = term
    this.#say(`${machine.id} leads in ${term} by ${voters.map(({ id }) => id)}`)
    this.#call(machine, (keeper, nowMs) => keeper.lead(term, nowMs))
  }

  /** Lets time pass; `check` after each event. */
  pass(ms: number, check: () => void): void {
    const untilMs = this.nowMs + ms
    for (;;) {
      const next = this.#events[0]
      if (!next || next.atMs > untilMs) break
      this.#events.shift()
      this.nowMs = next.atMs
      next.run()
      check()
    }
    this.nowMs = untilMs
  }

  #clock(machine: Machine): number {
    return machine.offsetMs + this.nowMs * machine.rate
  }

  #isOpen(a: Machine, b: Machine): boolean {
    return !this.#cut.has(`${a.id}>${b.id}`) && !this.#cut.has(`${b.id}>${a.id}`)
  }

  /** Heartbeats carry the term; a leader that hears of a later one, or of no majority, steps down. */
  #beat(): void {
    for (const leader of this.machines) {
      if (leader.leads === 0 || leader.frozenUntilMs > this.nowMs) continue
      for (const other of this.machines) {
        if (
          other !== leader &&
          !this.#cut.has(`${leader.id}>${other.id}`) &&
          other.frozenUntilMs <= this.nowMs
        ) {
          if (other.keeper && other.term < leader.leads) this.#learn(other, leader.leads)
          else if (other.term > leader.leads && this.#isOpen(leader, other)) this.#learn(leader, other.term)
        }
      }
    }
    this.#after(50, () => this.#beat())
  }

  #learn(machine: Machine, term: number): void {
    machine.term = term
    if (machine.leads === 0 || machine.leads === term) return
    machine.leads = 0
    this.#call(machine, (keeper, nowMs) => keeper.follow(nowMs))
  }

  #call(machine: Machine, step: (keeper: AddressKeeper, nowMs: number) => readonly Effect[]): void {
    const { run } = machine
    if (machine.frozenUntilMs > this.nowMs) {
      this.#at(machine.frozenUntilMs, () => machine.run === run && this.#call(machine, step))
      return
    }
    if (!machine.keeper) return
    const effects = step(machine.keeper, this.#clock(machine))
    machine.keeper.checkInvariants(this.#clock(machine))
    for (const effect of effects) this.#carryOut(machine, effect)
    this.#tick(machine)
  }

  #tick(machine: Machine): void {
    const dueMs = this.nowMs + Math.max(1, (machine.keeper!.dueMs - this.#clock(machine)) / machine.rate)
    if (machine.dueMs > this.nowMs && machine.dueMs <= dueMs) return
    machine.dueMs = dueMs
    const { run } = machine
    this.#at(dueMs, () => machine.run === run && this.#call(machine, (keeper, nowMs) => keeper.tick(nowMs)))
  }

  #carryOut(machine: Machine, effect: Effect): void {
    const { run } = machine
    if (effect.kind === 'send') {
      const to = this.machines[effect.to - 1]!
      const isEarlier = machine.kind === 'earlier' || to.kind === 'earlier'
      const knowsNoShort = isEarlier || machine.kind === 'lease' || to.kind === 'lease'
      const message = {
        ...effect.message,
        ...(isEarlier && { leaseMs: undefined, leases: undefined }),
        ...(knowsNoShort && { isShort: undefined, shortLeases: undefined, knockAt: undefined }),
      }
      // Some are lost, and some overtake others.
      if (this.#goesWrong(20)) return
      this.#after(this.#goesWrong(10) ? this.#random(400) : 1 + this.#random(3), () => {
        if (this.#cut.has(`${machine.id}>${to.id}`)) return
        this.#call(to, (keeper, nowMs) => keeper.receive(machine.id, message, nowMs))
      })
      return
    }
    const obey = (): void => {
      let outcome: Outcome = { kind: 'drop' }
      if (effect.kind === 'probe') {
        const owner = this.machines.find((one) => {
          // Who lost its helper at a moment at which a wire broke as well is the one case that is left out.
          const isSeen = one.isOrphan || this.#isOpen(machine, one)
          return one !== machine && one.hasUntilMs > this.#clock(one) && isSeen
        })
        outcome = { kind: 'probe', own: `m${machine.id}`, ...(owner && { hardware: `m${owner.id}` }) }
      } else if (effect.kind === 'renew') {
        outcome = { kind: 'renew', ...(machine.guard && { keepsShortLease: true }) }
        // The helper of a process that is gone gives the address up after this order.
        if (machine.run === run) this.#renew(machine, effect)
      } else if (machine.run === run) {
        machine.hasUntilMs = 0
        machine.guard?.stop()
        machine.isOrphan = false
      }
      if (machine.run !== run) return
      this.#call(machine, (keeper, nowMs) => {
        // Like the real `Helper.probe`, the simulation lets the member accept a waiting connection before it gets the
        // probe's result.
        if (effect.kind === 'probe') this.#accept(machine)
        return keeper.did(outcome, nowMs)
      })
    }
    this.#after(1 + this.#random(20), () => this.#inHelper(machine, obey))
  }

  #renew(machine: Machine, { untilMs, leasedMs, short }: Extract<Effect, { kind: 'renew' }>): void {
    const nowMs = this.#clock(machine)
    if (machine.guard && short) {
      if (machine.hasUntilMs <= nowMs && short.untilMs <= nowMs) return
      if (short.untilMs < leasedMs) machine.guard.renew(short)
      else machine.guard.stop()
    }
    machine.hasUntilMs = Math.min(untilMs, leasedMs)
  }

  #after(ms: number, run: () => void): void {
    this.#at(this.nowMs + ms, run)
  }

  #at(atMs: number, run: () => void): void {
    const event = { atMs, order: this.#count++, run }
    let at = this.#events.length
    while (at > 0 && this.#events[at - 1]!.atMs > atMs) at--
    this.#events.splice(at, 0, event)
  }

  #say(what: string): void {
    this.trace.push(`${Math.round(this.nowMs)} ${what}`)
  }
}
