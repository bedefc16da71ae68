import { ENTRY_GAP_MS_MAX, type Result } from '@tranca/ledger'
import { type DutyRequest, limits, type RequestOf, type ResultOf } from '@tranca/protocol'
import { randomHex } from '../environment/environment.ts'
import type { Membership } from '../members/membership.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Replica } from '../replica/replica.ts'
import { type Mark, readMark, signMark } from './mark.ts'

type Duty = RequestOf<'cluster.setBack'>

/**
 * The evidence of lost data that this member has from the other members: which members have less data than before, and
 * which are ahead of this member.
 */
type Witnesses = Pick<Membership, 'withLess' | 'hasMet' | 'ahead'>

/**
 * Detects that the cluster was started from old copies of its data, and makes the ledger treat that as a restore. The
 * evidence comes from the members, or from a client's mark (the signed record of how far the cluster had come). See
 * docs/internals/numbers.md.
 */
export class SetBack implements Part {
  readonly #context: NodeContext
  readonly #witnesses: Witnesses
  readonly #dateMs: (voters: readonly number[]) => number
  /**
   * The ids of the process runs (one start of a member each) that have reported committed entries which this leader
   * lacks. The leader records this loss of data with `cluster.setBack`, and the set ensures that it does so only once
   * for each run.
   */
  readonly #reported = new Set<string>()
  /**
   * The last Raft term in which this member proposed a key for signing marks (records of how far the cluster has come).
   */
  #keyTerm = 0
  /** The ledger's index at which this leader last proposed an empty entry because the cluster was idle. */
  #idleIndex = 0
  /**
   * The cached mark (the signed record of how far the cluster has come) for one log index. All responses of one entry
   * carry the same mark.
   */
  #signed: { readonly index: number; readonly bytes: Uint8Array } | undefined

  constructor(context: NodeContext, witnesses: Witnesses, dateMs: (voters: readonly number[]) => number) {
    this.#context = context
    this.#witnesses = witnesses
    this.#dateMs = dateMs
  }

  /**
   * Returns the mark (the signed record of how far the cluster has come) for the responses of the entry that is being
   * applied. Returns undefined until the ledger has a key for signing marks.
   */
  mark(): Uint8Array | undefined {
    const ledger = this.#context.ledger()
    if (this.#signed?.index === ledger.index) return this.#signed.bytes
    const { wallMs } = ledger
    const { interruptions, markKey, position } = ledger.recovery
    if (markKey === undefined || position === undefined) return undefined
    const bytes = signMark({ ...position, interruptions, wallMs, sum: this.#sumAt(position) }, markKey)
    this.#signed = { index: position.index, bytes }
    return bytes
  }

  /**
   * Checks a client's mark (the signed record of how far the cluster had come). If this cluster's log lacks that state,
   * proposes a command that records either a loss of data or the client's use of a copy of the cluster. Call this only
   * on a serving leader, because no other member has all committed entries.
   *
   * @returns true if the client got its mark from a copy of this cluster
   */
  judge(bytes: Uint8Array, client: string): boolean {
    const { ledger, replica } = this.#context
    const key = ledger().recovery.markKey
    const mark = key === undefined ? undefined : readMark(bytes, key)
    if (mark === undefined || !this.#isLost(mark)) return false
    if (ledger().recovery.isOfCopy(mark, this.#dateMs(replica()!.confState.voters))) {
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
    this.#reported.clear()
    return duty === undefined ? [] : [duty]
  }

  serving(): void {
    this.tick()
  }

  tick(): void {
    const running = this.#context.replica()
    if (!running?.isServing) return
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
    const setBack = this.#context.ledger().recovery.unresolvedSetBack
    return setBack === undefined ? {} : { setBack }
  }

  #beginMarks(replica: Replica): void {
    const { environment, ledger } = this.#context
    if (ledger().recovery.markKey !== undefined || replica.leadership.term === this.#keyTerm) return
    this.#keyTerm = replica.leadership.term
    replica.proposeFirst({
      op: 'marks.begun',
      key: randomHex(environment, 16),
      nonce: randomHex(environment, 8),
    })
  }

  /**
   * Proposes an empty Raft entry if the log has been idle for too long, because the ledger treats a long gap between
   * entries as a time in which the cluster was stopped. This is needed if the heartbeat interval is long, because the
   * other periodic commands are then too rare.
   */
  #writeIfIdle(replica: Replica): void {
    const { index, timeMs } = replica.ledger
    const { interruptions } = replica.ledger.recovery
    const isDue = interruptions.length > 0 && replica.clusterClock.nowMs() - timeMs > ENTRY_GAP_MS_MAX / 2
    if (isDue && index !== this.#idleIndex && replica.proposeTime()) this.#idleIndex = index
  }

  /**
   * Returns the command that records a loss of data if a majority of the voters have restarted with less data than they
   * had before, and otherwise undefined. Committed entries may then be lost, because that majority may have been the
   * only members that stored them.
   */
  #majorityWithLess(): Duty | undefined {
    const { members, replica } = this.#context
    const { voters } = replica()!.confState
    const less = this.#witnesses.withLess().filter(({ id }) => voters.includes(id))
    // Count the voters that this leader has not met yet as having lost data too. That never makes a majority after an
    // ordinary election, in which most voters were met and intact. A member that has lost data votes only after it has
    // seen that too few voters are intact, and it may have met them before this leader did.
    const unmet = voters.filter((id) => !this.#witnesses.hasMet(id))
    if (less.length === 0 || less.length + unmet.length <= voters.length / 2) return undefined
    const names = less.map(({ id }) => members.find(id)?.name ?? String(id)).sort()
    return { op: 'cluster.setBack', witness: shortened(names.join(', ')), members: less }
  }

  #isLost(mark: Mark): boolean {
    const verdict = this.#context.ledger().recovery.verdictOn(mark)
    if (verdict !== 'reached') return verdict === 'lost'
    // The client has seen a log index and term that this log has too, so compare the running checksums at that index. A
    // virtual machine that was reverted to a snapshot, including its RAM, writes different entries in the same Raft
    // term. Only the checksum reveals that.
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

/** Truncates a text so that it fits into `witnessSizeMax` bytes. A character takes at most four bytes in UTF-8. */
function shortened(text: string): string {
  return [...text].slice(0, limits.witnessSizeMax / 4).join('')
}
