import { type HardlockBook, makeVerifier, type Proof, limits as proofLimits } from '@tranca/hardlock'
import type { DutyRequest } from '@tranca/protocol'
import { randomHex } from '../environment/environment.ts'
import { limits } from '../limits.ts'
import type { ClusterAdmin } from '../members/cluster-admin.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Replica } from '../replica/replica.ts'
import type { OwnHardlocks } from './own-hardlocks.ts'

/**
 * Performs the leader's tasks for hardlocks (USB or TPM keys).
 *
 * A leader with a hardlock commits new challenges, with which the voters verify later candidates. A leader without one
 * transfers leadership to a member that has one. If no member has one, the ledger grants no new licenses until a
 * hardlock is present again.
 */
export class HardlockDuties {
  readonly #context: NodeContext
  readonly #own: OwnHardlocks
  readonly #admin: Pick<ClusterAdmin, 'successor' | 'handOver'>
  /**
   * The Raft term in which this leader last created an escrow (a new challenge that the hardlocks of later candidates
   * must answer). `#escrowMs` is the time of that escrow.
   */
  #escrowTerm = -1
  #escrowMs = 0
  /** The Raft term in which this leader last tried to transfer leadership. `#triedMs` is the time of that attempt. */
  #triedTerm = -1
  #triedMs = 0
  /** The time since which this leader has had no hardlock (USB or TPM key), or undefined while it has one. */
  #lostMs: number | undefined
  #heldTerm = -1
  #heldMs = 0
  #declaredMs = Number.NEGATIVE_INFINITY

  constructor(
    context: NodeContext,
    { own, admin }: { own: OwnHardlocks; admin: Pick<ClusterAdmin, 'successor' | 'handOver'> },
  ) {
    this.#context = context
    this.#own = own
    this.#admin = admin
  }

  tick(book: HardlockBook): void {
    const replica = this.#context.replica()!
    if (!replica.isServing) return
    const { isMissing, isUnproved } = this.#context.ledger().hardlocks
    if (book.consent === undefined || this.#own.held(book) !== undefined) {
      this.#lostMs = undefined
      const { clock } = this.#context.environment
      if (this.#heldTerm !== replica.leadership.term) this.#heldMs = clock.nowMs()
      const isEarly = clock.nowMs() - this.#heldMs < limits.hardlockNewTermMs
      this.#heldTerm = replica.leadership.term
      const mustProve = book.consent !== undefined && isUnproved
      if (isMissing || mustProve) this.#declareHeld(book, replica)
      // Commit a new challenge that later candidates must answer with their hardlock (USB or TPM key). Do not do this
      // at the very start of the Raft term (`isEarly`), when the clients are reconnecting.
      if (book.consent !== undefined && !mustProve && !isEarly)
        this.#commitEscrow(book, replica.leadership.term)
      return
    }
    const nowMs = this.#context.environment.clock.nowMs()
    if (this.#lostMs === undefined) {
      this.#lostMs = nowMs
      this.#context.logger.warn('this leader holds no hardlock')
    }
    // A leader that had a hardlock (USB or TPM key) earlier in this term gets a grace period, because the device may
    // return soon. A caretaker (a leader that had none in this term) gets no grace period.
    const isCaretaker = this.#heldTerm !== replica.leadership.term
    if (isCaretaker && !isMissing) this.#declareMissing(replica)
    const graceMs = this.#context.config.hardlock.graceSeconds * 1_000
    if (!isCaretaker && nowMs - this.#lostMs < graceMs) return
    const hasSuccessor = this.#admin.successor() !== undefined
    // This leader has lost its hardlock (USB or TPM key), and a member that has one may fail to take over, for example
    // because its disk is full. After a delay, the leader stops waiting and declares the hardlock missing, so that no
    // more licenses are granted.
    const isStuck = nowMs - this.#lostMs >= graceMs + limits.hardlockReportMs
    if (!isMissing && (!hasSuccessor || isStuck)) this.#declareMissing(replica)
    if (!hasSuccessor) return
    // Limit the rate of attempts to transfer leadership, because writes are blocked during each attempt and an attempt
    // may fail.
    if (this.#triedTerm === replica.leadership.term && nowMs - this.#triedMs < limits.hardlockReportMs) return
    this.#triedTerm = replica.leadership.term
    this.#triedMs = nowMs
    this.#admin.handOver('hardlock').catch((error: unknown) => this.#context.fail(error as Error))
  }

  /**
   * Returns the command for the first Raft entry of a term, in which the new leader proves that it has a hardlock (USB
   * or TPM key). The list is empty if no proof is required, or if the device has not answered its challenge yet.
   */
  first(book: HardlockBook, term: number): readonly DutyRequest[] {
    if (book.consent === undefined) return []
    const proof = this.#own.leading(book, term)
    return proof === undefined ? [] : [{ op: 'hardlock.led', isMissing: false, graceMs: 0, proof }]
  }

  /**
   * Proposes the command that states that this leader has a hardlock (USB or TPM key). The proposal may be repeated
   * after a pause, because another Raft entry may have changed which proof the ledger accepts.
   */
  #declareHeld(book: HardlockBook, replica: Replica): void {
    const nowMs = this.#context.environment.clock.nowMs()
    if (nowMs - this.#declaredMs < limits.hardlockPauseMs) return
    const [duty] =
      book.consent !== undefined
        ? this.first(book, replica.leadership.term)
        : [{ op: 'hardlock.led', isMissing: false, graceMs: 0 } as const]
    if (duty === undefined) return
    this.#declaredMs = nowMs
    replica.proposeDuty(duty)
  }

  #declareMissing(replica: Replica): void {
    const graceMs = this.#context.config.hardlock.withoutMinutes * 60_000
    replica.proposeDuty({ op: 'hardlock.led', isMissing: true, graceMs })
  }

  /**
   * Records in the ledger that a member has a specific hardlock (USB or TPM key), after the member has proved that with
   * the device's individual secret. Later proofs by that member need only the secret that all of the customer's devices
   * share.
   */
  proved(
    book: HardlockBook,
    { member, term, proof }: { readonly member: number; readonly term: number; readonly proof: Proof },
  ): void {
    const replica = this.#context.replica()
    const { serial, signatures } = proof
    if (!replica?.isServing || book.consent === undefined || book.enrolled.get(serial) === member) return
    const device = book.consent.devices.find((each) => each.serial === serial)
    const challenge = device?.verifiers.find((each) => signatures[each.challenge] !== undefined)?.challenge
    if (challenge === undefined) return
    this.#context.logger.info({ serial, member }, 'hardlock enrolled')
    const signature = signatures[challenge]!
    replica.proposeDuty({ op: 'hardlock.proved', serial, member, term, challenge, signature })
  }

  #commitEscrow(book: HardlockBook, term: number): void {
    const { environment, replica } = this.#context
    const nowMs = environment.clock.nowMs()
    // Choose the pause before the leader commits its next challenge for the hardlocks (USB or TPM keys). The second
    // challenge comes sooner than later ones, but not before all members have had time to answer the first. Once two
    // exist, voters stop accepting answers to the initial challenges from the license key.
    const pauseMs = book.escrows.length > 1 ? limits.hardlockEscrowMs : limits.hardlockReportAgeMs
    if (this.#escrowTerm === term && nowMs - this.#escrowMs < pauseMs) return
    const challenge = Buffer.from(randomHex(environment, proofLimits.challengeSize), 'hex')
    const question = { secret: 'family', challenge: challenge.toString('base64') } as const
    const isAsked = this.#own.ask(book, question, (answer) => {
      const now = replica()
      if (!now?.isServing || now.leadership.term !== term) return
      now.proposeDuty({ op: 'hardlock.verifier', ...makeVerifier(challenge, answer) })
    })
    if (!isAsked) return
    this.#escrowTerm = term
    this.#escrowMs = nowMs
  }
}
