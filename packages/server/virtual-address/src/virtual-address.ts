import { AddressKeeper, type Effect, type KeeperOptions, type LeaseDoubt } from './keeper.ts'
import { limits } from './limits.ts'
import type { AddressMachine } from './machine.ts'
import type { AddressMessage } from './messages.ts'
import type { AddressState } from './state.ts'

interface AddressClock {
  /** Monotonic milliseconds. The machine uses the same clock. */
  nowMs(): number
  after(ms: number, callback: () => void): () => void
}

const slowMoves: Readonly<Record<LeaseDoubt, string>> = {
  lateHelper: 'a move would take the whole lifetime, because the helper process has answered late',
  gaps: 'a move would take the whole lifetime, because renewals have come late',
}

/** The report of one member about the address. */
export interface AddressStatus {
  /** The address with its prefix, as configured. */
  readonly address: string
  readonly interface: string
  readonly state: AddressState
  readonly sinceMs: number
  /** The rest of its lifetime; 0: it is not at this machine. */
  readonly leftMs: number
  /** How often this member took it. */
  readonly moves: number
  /** The members that see it at this machine. */
  readonly seenBy: readonly number[]
  readonly reason?: string | undefined
  /** The address is here, but the other machines were not told so, for this reason. */
  readonly announceFailure?: string | undefined
}

/** The address at one member: connects the keeper with the clock, the network and the machine. */
export class VirtualAddress {
  readonly #keeper: AddressKeeper
  readonly #clock: AddressClock
  readonly #machine: AddressMachine
  readonly #named: Pick<AddressStatus, 'address' | 'interface'>
  readonly #send: (to: number, message: AddressMessage) => void
  readonly #changed: (state: AddressState, reason: string | undefined) => void
  /** Callbacks for the moment when the address has left this machine. */
  #leaving: (() => void)[] = []
  #said: AddressState = 'none'
  #moves = 0
  #announceFailure: string | undefined
  #cancel: (() => void) | undefined
  /** The moment for which the timer runs. */
  #timerMs: number | undefined
  #isClosed = false

  constructor(
    options: Omit<KeeperOptions, 'nowMs'> & {
      readonly named: Pick<AddressStatus, 'address' | 'interface'>
      readonly clock: AddressClock
      readonly machine: AddressMachine
      /** Messages may get lost. */
      readonly send: (to: number, message: AddressMessage) => void
      readonly changed: (state: AddressState, reason: string | undefined) => void
    },
  ) {
    this.#clock = options.clock
    this.#machine = options.machine
    this.#named = options.named
    this.#send = options.send
    this.#changed = options.changed
    this.#keeper = new AddressKeeper({ ...options, nowMs: options.clock.nowMs() })
    this.#do(this.#keeper.tick(this.#clock.nowMs()))
  }

  get status(): AddressStatus {
    const { state, sinceMs, untilMs, seenBy, reason, duplicate } = this.#keeper
    const nowMs = this.#clock.nowMs()
    return {
      ...this.#named,
      state,
      sinceMs: nowMs - sinceMs,
      leftMs: state === 'none' ? 0 : Math.max(0, untilMs - nowMs),
      moves: this.#moves,
      seenBy,
      reason: duplicate === undefined ? reason : `${duplicate} also answers at the address`,
      announceFailure: this.announceFailure,
    }
  }

  get state(): AddressState {
    return this.#keeper.state
  }

  get announceFailure(): string | undefined {
    return this.isHeld ? this.#announceFailure : undefined
  }

  /** The address is here, and would move more slowly than usual, for this reason. */
  get slowMove(): string | undefined {
    const doubt = this.#keeper.leaseDoubt(this.#clock.nowMs())
    return doubt && slowMoves[doubt]
  }

  get isHeld(): boolean {
    return this.#keeper.state === 'held'
  }

  /** The members whose machines could take the address. */
  get able(): readonly number[] {
    return this.#keeper.able
  }

  /** This member stands for election. */
  stand(): void {
    this.#do(this.#keeper.stand(this.#clock.nowMs()))
  }

  /** This member leads, and has committed an entry of its term. */
  lead(term: number): void {
    this.#do(this.#keeper.lead(term, this.#clock.nowMs()))
  }

  /** This member no longer leads. */
  follow(): void {
    this.#do(this.#keeper.follow(this.#clock.nowMs()))
  }

  /** The machine of a member reports that its process has ended; see `AddressKeeper.gone`. */
  gone(member: number, sinceMs: number): void {
    this.#do(this.#keeper.gone(member, sinceMs, this.#clock.nowMs()))
  }

  /**
   * Records that this member has accepted a connection at its member port. Such a connection may extend a leader's
   * short lease on the virtual address; see `AddressKeeper.knocked`.
   */
  knocked(): void {
    this.#keeper.knocked(this.#clock.nowMs())
  }

  /** This member sends heartbeats now, if it leads. */
  heartbeat(): void {
    const effects = this.#keeper.heartbeat(this.#clock.nowMs())
    if (effects.length > 0) this.#do(effects)
  }

  receive(from: number, message: AddressMessage): void {
    this.#do(this.#keeper.receive(from, message, this.#clock.nowMs()))
  }

  /** Resolves when the address has left this machine. So the next leader does not have to wait for it. */
  leave(): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#clock.after(limits.commandMs, resolve)
      this.#leaving.push(() => {
        cancel()
        resolve()
      })
      this.#do(this.#keeper.leave(this.#clock.nowMs()))
    })
  }

  async close(): Promise<void> {
    if (this.#isClosed) return
    await this.leave()
    this.#isClosed = true
    this.#cancel?.()
    await this.#machine.close()
  }

  #do(effects: readonly Effect[]): void {
    if (this.#isClosed) return
    for (const effect of effects) {
      if (effect.kind === 'send') this.#send(effect.to, effect.message)
      else {
        this.#order(effect).then((outcome) => {
          if (effect.kind === 'renew') {
            this.#announceFailure = 'announceFailure' in outcome ? outcome.announceFailure : undefined
          }
          this.#do(this.#keeper.did(outcome, this.#clock.nowMs()))
        })
      }
    }
    this.#tell()
    const { dueMs } = this.#keeper
    if (dueMs === this.#timerMs) return
    this.#cancel?.()
    this.#timerMs = dueMs
    this.#cancel = this.#clock.after(Math.max(1, dueMs - this.#clock.nowMs()), () => {
      this.#timerMs = undefined
      this.#do(this.#keeper.tick(this.#clock.nowMs()))
    })
  }

  #order(effect: Exclude<Effect, { kind: 'send' }>): ReturnType<AddressMachine['probe']> {
    if (effect.kind === 'renew') return this.#machine.renew(effect.untilMs, effect.leasedMs, effect.short)
    return effect.kind === 'drop' ? this.#machine.drop() : this.#machine.probe()
  }

  #tell(): void {
    const { state, reason } = this.#keeper
    if (state !== 'leaving') {
      for (const left of this.#leaving.splice(0)) left()
    }
    if (state === this.#said) return
    if (state === 'held') this.#moves++
    this.#said = state
    this.#changed(state, reason)
  }
}
