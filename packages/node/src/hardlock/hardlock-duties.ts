import { type HardlockBook, makeVerifier, type Proof, limits as proofLimits } from '@tranca/hardlock'
import type { DutyRequest } from '@tranca/protocol'
import { randomHex } from '../environment/environment.ts'
import { limits } from '../limits.ts'
import type { ClusterAdmin } from '../members/cluster-admin.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Replica } from '../replica/replica.ts'
import type { OwnHardlocks } from './own-hardlocks.ts'

/**
 * The duties of a leader for hardlocks. With a hardlock, it leaves values with which the others check the
 * next candidate. Without one, it hands over to a member that has one. If no member has one, the ledger gives
 * no new licenses until there is one again.
 */
export class HardlockDuties {
  readonly #context: NodeContext
  readonly #own: OwnHardlocks
  readonly #admin: Pick<ClusterAdmin, 'successor' | 'handOver'>
  /** In which term it left its last escrow, and when. */
  #leftTerm = -1
  #leftMs = 0
  /** In which term it last tried to hand over, and when. */
  #triedTerm = -1
  #triedMs = 0
  /** Since when this leader's own hardlock is missing. */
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
    const { isMissing, isUnproved, needsProofs } = this.#context.ledger().hardlocks
    if (book.consent === undefined || this.#own.held(book) !== undefined) {
      this.#lostMs = undefined
      const { clock } = this.#context.environment
      if (this.#heldTerm !== replica.leadership.term) this.#heldMs = clock.nowMs()
      const isEarly = clock.nowMs() - this.#heldMs < limits.hardlockNewTermMs
      this.#heldTerm = replica.leadership.term
      const mustProve = book.consent !== undefined && isUnproved
      if (isMissing || mustProve) this.#declareHeld(book, replica)
      // Not in the moment in which the first clients come.
      if (book.consent !== undefined && needsProofs && !mustProve && !isEarly)
        this.#leaveEscrow(book, replica.leadership.term)
      return
    }
    const nowMs = this.#context.environment.clock.nowMs()
    if (this.#lostMs === undefined) {
      this.#lostMs = nowMs
      this.#context.logger.warn('this leader holds no hardlock')
    }
    // Who had one in this office may have it again in a moment; who looks after the cluster never had.
    const isCaretaker = this.#heldTerm !== replica.leadership.term
    if (isCaretaker && !isMissing) this.#declareMissing(replica)
    const graceMs = this.#context.config.hardlock.graceSeconds * 1_000
    if (!isCaretaker && nowMs - this.#lostMs < graceMs) return
    const hasSuccessor = this.#admin.successor() !== undefined
    // Whoever could take over has not, as with a full disk: that is no reason to give licenses without a hardlock.
    const isStuck = nowMs - this.#lostMs >= graceMs + limits.hardlockReportMs
    if (!isMissing && (!hasSuccessor || isStuck)) this.#declareMissing(replica)
    if (!hasSuccessor) return
    // Writes wait during a try, and it may fail.
    if (this.#triedTerm === replica.leadership.term && nowMs - this.#triedMs < limits.hardlockReportMs) return
    this.#triedTerm = replica.leadership.term
    this.#triedMs = nowMs
    this.#admin.handOver('hardlock').catch((error: unknown) => this.#context.fail(error as Error))
  }

  /** What is written into the first entry of the term; nothing if the device has not answered yet. */
  first(book: HardlockBook, term: number): readonly DutyRequest[] {
    // Members of an older version take the leader's word.
    if (book.consent === undefined || !this.#context.ledger().hardlocks.needsProofs) return []
    const proof = this.#own.leading(book, term)
    return proof === undefined ? [] : [{ op: 'hardlock.led', isMissing: false, graceMs: 0, proof }]
  }

  /** Again after a while: another entry may have changed which proof is believed. */
  #declareHeld(book: HardlockBook, replica: Replica): void {
    const nowMs = this.#context.environment.clock.nowMs()
    if (nowMs - this.#declaredMs < limits.hardlockPauseMs) return
    const { needsProofs } = this.#context.ledger().hardlocks
    const needed = needsProofs && book.consent !== undefined
    const [duty] = needed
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

  /** A member has proved which device it holds: from now on the family's secret is enough. */
  proved(
    book: HardlockBook,
    { member, term, proof }: { readonly member: number; readonly term: number; readonly proof: Proof },
  ): void {
    const replica = this.#context.replica()
    const { serial, signatures } = proof
    if (!replica?.isServing || book.consent === undefined || book.enrolled.get(serial) === member) return
    if (!this.#context.ledger().hardlocks.needsProofs) return
    const device = book.consent.devices.find((each) => each.serial === serial)
    const challenge = device?.verifiers.find((each) => signatures[each.challenge] !== undefined)?.challenge
    if (challenge === undefined) return
    this.#context.logger.info({ serial, member }, 'hardlock enrolled')
    const signature = signatures[challenge]!
    replica.proposeDuty({ op: 'hardlock.proved', serial, member, term, challenge, signature })
  }

  #leaveEscrow(book: HardlockBook, term: number): void {
    const { environment, replica } = this.#context
    const nowMs = environment.clock.nowMs()
    // With the second one, the license key's verifiers count no more: by then all must have shown an answer to the first.
    const pauseMs = book.escrows.length > 1 ? limits.hardlockEscrowMs : limits.hardlockReportAgeMs
    if (this.#leftTerm === term && nowMs - this.#leftMs < pauseMs) return
    const challenge = Buffer.from(randomHex(environment, proofLimits.challengeSize), 'hex')
    const question = { secret: 'family', challenge: challenge.toString('base64') } as const
    const isAsked = this.#own.ask(book, question, (answer) => {
      const now = replica()
      if (!now?.isServing || now.leadership.term !== term) return
      now.proposeDuty({ op: 'hardlock.verifier', ...makeVerifier(challenge, answer) })
    })
    if (!isAsked) return
    this.#leftTerm = term
    this.#leftMs = nowMs
  }
}
