import { ENTRY_GAP_MS_MAX, type Result } from '@tranca/ledger'
import { type DutyRequest, duties, limits, type RequestOf, type ResultOf } from '@tranca/protocol'
import { randomHex } from '../environment/environment.ts'
import type { Membership } from '../members/membership.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Replica } from '../replica/replica.ts'
import { type Mark, readMark, signMark } from './mark.ts'

type Duty = RequestOf<'cluster.setBack'>

/** What this node has heard from the other members. */
type Witnesses = Pick<Membership, 'withLess' | 'ahead'>

/**
 * Finds out that the cluster was set back to old copies, and has the ledger treat that as a restore. The proof comes from the
 * members, or from the mark of a client (docs/internals/numbers.md).
 */
export class SetBack implements Part {
  readonly #context: NodeContext
  readonly #witnesses: Witnesses
  readonly #dateMs: (voters: readonly number[]) => number
  /** The processes whose proof this leader has put into its log. */
  readonly #reported = new Set<string>()
  /** What the members proved at the election, if the feature level did not allow the duty then. */
  #pending: Duty | undefined
  /** The last term in which this node proposed a key. */
  #keyTerm = 0
  /** The last index after which this node proposed an empty entry. */
  #idleIndex = 0
  /** All answers of one entry have the same mark. */
  #signed: { readonly index: number; readonly bytes: Uint8Array } | undefined

  constructor(context: NodeContext, witnesses: Witnesses, dateMs: (voters: readonly number[]) => number) {
    this.#context = context
    this.#witnesses = witnesses
    this.#dateMs = dateMs
  }

  /** The mark for an answer of the entry that is being applied. Undefined below feature level 6. */
  mark(): Uint8Array | undefined {
    const ledger = this.#context.ledger()
    if (this.#signed?.index === ledger.index) return this.#signed.bytes
    const { interruptions, markKey, position, wallMs } = ledger
    if (markKey === undefined || position === undefined) return undefined
    const bytes = signMark({ ...position, interruptions, wallMs, sum: this.#sumAt(position) }, markKey)
    this.#signed = { index: position.index, bytes }
    return bytes
  }

  /**
   * Judges the mark of a client. Only a leader that serves may be asked: no other member knows all that is committed.
   *
   * @returns whether the client comes from a copy of this cluster
   */
  judge(bytes: Uint8Array, client: string): boolean {
    const { ledger, replica } = this.#context
    const key = ledger().markKey
    const mark = key === undefined ? undefined : readMark(bytes, key)
    if (mark === undefined || !this.#isLost(mark)) return false
    if (ledger().isOfCopy(mark, this.#dateMs(replica()!.confState.voters))) {
      const { startMs } = mark.interruptions.at(-1)!
      replica()!.proposeDuty({
        op: 'cluster.copyUsed',
        client: shortened(client),
        startMs,
        index: mark.index,
      })
      return true
    }
    const proof = { members: [], aheadMs: wholeMs(mark.wallMs), epoch: mark.epoch }
    replica()!.proposeFirst({ op: 'cluster.setBack', witness: shortened(client), ...proof })
    return false
  }

  firstDuties(): readonly DutyRequest[] {
    const duty = this.#majorityWithLess()
    const isAllowed = this.#context.ledger().level >= duties['cluster.setBack'].level
    this.#pending = isAllowed ? undefined : duty
    this.#reported.clear()
    return isAllowed && duty !== undefined ? [duty] : []
  }

  /** The first entry of the term may have raised the feature level. */
  serving(): void {
    const { logger, replica } = this.#context
    const pending = this.#pending
    this.#pending = undefined
    if (pending !== undefined && !replica()!.proposeFirst(pending)) {
      logger.error(
        { members: pending.witness },
        'a majority has less data than before, and the feature level is too low to hold the sequences: stop the ERP and restore',
      )
    }
    this.tick()
  }

  tick(): void {
    const { ledger, replica } = this.#context
    const running = replica()
    if (!running?.isServing || ledger().level < duties['cluster.setBack'].level) return
    this.#beginMarks(running)
    this.#writeIfIdle(running)
    for (const { id, joined, name, run, wall } of this.#witnesses.ahead()) {
      if (this.#reported.has(run)) continue
      this.#reported.add(run)
      const proof = { members: [{ id, start: joined.at }], aheadMs: wholeMs(wall?.writtenMs ?? 0) }
      running.proposeFirst({ op: 'cluster.setBack', witness: shortened(name), ...proof })
    }
  }

  applied(command: DutyRequest, result: Result): void {
    if (command.op !== 'cluster.setBack' || !result.ok) return
    if (!(result.value as ResultOf<'cluster.setBack'>).isNew) return
    this.#signed = undefined
    this.#context.logger.error(
      { witness: command.witness },
      'the cluster was set back to older data: all sessions have ended, and all sequences are held',
    )
  }

  status(): object {
    const setBack = this.#context.ledger().unresolvedSetBack
    return setBack === undefined ? {} : { setBack }
  }

  #beginMarks(replica: Replica): void {
    const { environment, ledger } = this.#context
    if (ledger().markKey !== undefined || replica.leadership.term === this.#keyTerm) return
    this.#keyTerm = replica.leadership.term
    replica.proposeFirst({
      op: 'marks.begun',
      key: randomHex(environment, 16),
      nonce: randomHex(environment, 8),
    })
  }

  /** The ledger takes a long time without entries for an interruption. With slow heartbeats, no other duty writes in time. */
  #writeIfIdle(replica: Replica): void {
    const { index, interruptions, timeMs } = replica.ledger
    const isDue = interruptions.length > 0 && replica.clusterClock.nowMs() - timeMs > ENTRY_GAP_MS_MAX / 2
    if (isDue && index !== this.#idleIndex && replica.proposeTime()) this.#idleIndex = index
  }

  /** A majority that has less than before may have acknowledged entries that no other member got. */
  #majorityWithLess(): Duty | undefined {
    const { members, replica } = this.#context
    const { voters } = replica()!.confState
    const less = this.#witnesses.withLess().filter(({ id }) => voters.includes(id))
    if (less.length <= voters.length / 2) return undefined
    const names = less.map(({ id }) => members.find(id)?.name ?? String(id)).sort()
    return { op: 'cluster.setBack', witness: shortened(names.join(', ')), members: less }
  }

  #isLost(mark: Mark): boolean {
    const verdict = this.#context.ledger().verdictOn(mark)
    if (verdict !== 'reached') return verdict === 'lost'
    // A machine that was set back with its memory goes on in the same term. Then only the log tells the two histories apart.
    const sum = this.#sumAt(mark)
    return sum !== undefined && mark.sum !== undefined && sum !== mark.sum
  }

  #sumAt({ index, term }: Pick<Mark, 'index' | 'term'>): number | undefined {
    const point = this.#context.storage.log.point(index)
    return point?.term === term ? point.sum : undefined
  }
}

function wholeMs(wallMs: number): number {
  return Math.max(0, Math.floor(wallMs))
}

/** A character takes at most four bytes. */
function shortened(text: string): string {
  return [...text].slice(0, limits.witnessSizeMax / 4).join('')
}
