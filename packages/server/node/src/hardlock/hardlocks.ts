import { decodeDemand, decodeProof, encode, type HardlockBook, judge, type Proof } from '@tranca/hardlock'
import { adviceTexts } from '@tranca/hardlock/texts'
import { consentTo, type HardlockConsent, isTpmSerial } from '@tranca/license-key'
import type { DutyRequest } from '@tranca/protocol'
import type { Eligibility, VoteRequest } from '@tranca/raft-ts'
import type { Sentence } from '@tranca/tool/sentences'
import { randomHex } from '../environment/environment.ts'
import { RateLimitedLog } from '../environment/rare-log.ts'
import { limits } from '../limits.ts'
import type { ClusterAdmin } from '../members/cluster-admin.ts'
import { LastResort } from '../members/last-resort.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import type { Leadership } from '../replica/replica.ts'
import { say } from '../texts/reports.ts'
import { BookKeeper } from './book.ts'
import { HardlockDuties } from './hardlock-duties.ts'
import { Meetings } from './meetings.ts'
import { type OwnHardlock, OwnHardlocks } from './own-hardlocks.ts'
import { Reports, type Shown } from './reports.ts'

const NO_PROOF: Proof = { serial: '', signatures: {} }

/**
 * Decides which members may lead if the license key requires a hardlock (USB or TPM key). A candidate must prove to
 * each voter that it has one. A member without a hardlock still votes. It leads only if no other member can, and then
 * no new licenses are granted.
 */
export class Hardlocks implements Part {
  readonly #context: NodeContext
  readonly #peers: Pick<PeerHub, 'send'>
  readonly #stand: () => void
  readonly #own: OwnHardlocks
  readonly #keeper: BookKeeper
  readonly #reports: Reports
  readonly #meetings: Meetings
  readonly #duties: HardlockDuties
  readonly #lastResort: LastResort
  readonly #log: RateLimitedLog
  #leaderlessMs: number
  #reportedMs = Number.NEGATIVE_INFINITY
  #reported = ''
  #reportedTerm = 0
  #termBeganMs = Number.NEGATIVE_INFINITY
  /**
   * True if a voter has refused its vote, and has sent challenges that this member's hardlock (USB or TPM key) must
   * answer first. This member starts another election as soon as the device has answered them.
   */
  #isDemanded = false
  #wasReady = false
  /** The time since which this member exchanges reports about hardlocks (USB or TPM keys) with the others. */
  #reportingSinceMs = Number.POSITIVE_INFINITY

  /**
   * @param stand is called when this member's hardlock (USB or TPM key) becomes ready, for example after a start. If
   *   there is no leader, an election can then begin without waiting for the timeout.
   */
  constructor(
    context: NodeContext,
    peers: Pick<PeerHub, 'send'>,
    { admin, stand }: { admin: Pick<ClusterAdmin, 'successor' | 'handOver'>; stand: () => void },
  ) {
    const { config, environment, ledger, logger, metrics } = context
    const { clock, openHardlock } = environment
    this.#context = context
    this.#peers = peers
    this.#stand = stand
    this.#keeper = new BookKeeper(ledger)
    this.#reports = new Reports(clock)
    this.#lastResort = new LastResort(clock, config.timing.electionMs)
    this.#log = new RateLimitedLog(logger, clock)
    this.#leaderlessMs = clock.nowMs()
    const consent = {
      lists: (serial: string) => this.#keeper.lists(serial) && !this.#own.isForeign(serial),
      allowsSoft: () => this.#keeper.allowsSoft(),
      tpmClone: (serial: string) => this.#keeper.tpmClone(serial),
    }
    const proofMs = config.hardlock.proofSeconds * 1_000
    this.#own = new OwnHardlocks({
      member: config.id,
      clock,
      lookMs: config.hardlock.lookSeconds * 1_000,
      proofMs,
      open: config.hardlock.devices.map((device) => () => openHardlock(device, consent)),
      counts: (serial) => this.#keeper.licensed().consent === undefined || this.#keeper.lists(serial),
      hasClone: (serial) => this.#keeper.tpmClone(serial) !== undefined,
      changed: () => this.#deviceChanged(),
    })
    this.#meetings = new Meetings({
      self: config.id,
      cluster: config.cluster,
      clock,
      everyMs: proofMs,
      own: this.#own,
      nonce: () => randomHex(environment, 16),
      send: (member, body) => void peers.send(member, FrameKind.hardlockMeeting, [[body]]),
    })
    this.#duties = new HardlockDuties(context, { own: this.#own, admin })
    metrics.gauge('tranca_hardlock_ready', '1 while this member can prove that it may lead', () =>
      Number(this.#isReady(this.#keeper.licensed())),
    )
    metrics.gauge('tranca_hardlock_soft', '1 while this member proves itself with a file, not a device', () =>
      Number(this.#isSoft(this.#own.ready(this.#keeper.read()))),
    )
    metrics.gauge('tranca_hardlock_missing', '1 while the cluster is led without a hardlock', () =>
      Number(ledger().hardlocks.isMissing),
    )
  }

  readonly messages = new Map<number, (from: number, bytes: Buffer) => void>([
    [
      FrameKind.hardlock,
      (from, bytes) => {
        const { term, ...shown } = Reports.decode(bytes)
        // A member's report proves its hardlock (USB or TPM key) for the next Raft term. Ignore a report for a term
        // that has already begun, because it may be a replay of an old message. The sender's next report follows
        // shortly.
        if (term > (this.#context.replica()?.leadership.term ?? 0)) this.#recordReport(from, term, shown)
      },
    ],
    [FrameKind.hardlockMeeting, (from, bytes) => this.#meetings.take(this.#keeper.read(), from, bytes)],
  ])

  /**
   * The hooks through which Raft creates a candidate's proof of its hardlock (USB or TPM key), and through which a
   * voter verifies that proof.
   */
  readonly eligibility: Eligibility = {
    prove: (voter, term) => {
      const book = this.#keeper.read()
      return book.consent === undefined ? undefined : encode(this.#proof(book, term, voter))
    },
    judge: (request) => this.#judge(request),
    refused: (voter, bytes) => {
      const demand = decodeDemand(bytes)
      if (demand === undefined) return
      const name = this.#context.members.find(voter)?.name ?? `member ${voter}`
      this.#log.warn(
        `refused ${voter}`,
        { voter: name, doubt: demand.doubt },
        'no vote, because the candidate did not prove its hardlock',
      )
      if (this.#own.demanded(voter, demand)) this.#isDemanded = true
    },
    mayTakeOver: (member) => this.mayLead(member),
  }

  start(): void {
    for (const { device } of this.#own.all) device.start()
  }

  takesPart(): void {
    this.#leaderlessMs = this.#context.environment.clock.nowMs()
  }

  mayStand(): boolean {
    const book = this.#keeper.read()
    return book.consent === undefined || this.#isReady(book) || this.#lastResort.mayStand()
  }

  /**
   * Returns true if a member has recently proved that it has a hardlock (USB or TPM key), and so may lead. Returns true
   * for every member if no such proof is required.
   */
  mayLead(member: number): boolean {
    return this.#keeper.read().consent === undefined || this.#reports.of(member)?.isProved === true
  }

  /**
   * Returns the members that have a hardlock (USB or TPM key) that would be valid under `consent`, a license key's list
   * of devices. The device `except`, which is about to be revoked, is not counted. Returns undefined if the members
   * have only just begun to report their devices, so that some reports may be missing.
   */
  provers(consent: HardlockConsent, except = ''): number[] | undefined {
    const { config, environment } = this.#context
    if (environment.clock.nowMs() - this.#reportingSinceMs < config.timing.electionMs) return undefined
    const book = { ...this.#keeper.read(), consent }
    return this.#reports.having(
      consent.devices.filter(
        ({ serial }) => serial !== except && typeof consentTo(book, serial) !== 'string',
      ),
    )
  }

  /**
   * Returns true if a member's recent report shows that it cannot lead, because it has no valid hardlock (USB or TPM
   * key). After a leader fails, members become candidates in a fixed order, and such a member is skipped.
   */
  cannotLead(member: number): boolean {
    return this.#reports.of(member)?.isProved === false && !this.mayLead(member)
  }

  tick(): void {
    const replica = this.#context.replica()!
    const book = this.#keeper.read()
    const { term } = replica.leadership
    const licensed = this.#keeper.licensed()
    const isPrepared = this.#own.prepare(licensed)
    this.#reportingSinceMs = Math.min(this.#reportingSinceMs, this.#context.environment.clock.nowMs())
    if (this.#isDemanded && isPrepared) {
      this.#isDemanded = false
      if (replica.leadership.leader === 0 && replica.leadership.role === 'follower') replica.campaign()
    }
    // A member reports its hardlocks (USB or TPM keys) even before a license key requires one. So an administrator who
    // installs such a key can see whether any member has a device that the key lists.
    const isReported = licensed.consent !== undefined || this.#own.all.length > 0
    if (isReported) this.#report(licensed, term + 1)
    if (book.consent !== undefined) {
      this.#meetings.tick(book, term, this.#reports.withDevice(this.#context.config.id))
    }
    // Check whether this member's hardlock (USB or TPM key) has become ready, which may start an election. This must
    // run after `#report`, because the members' hardlock reports decide the order in which they become candidates.
    const isReady = book.consent !== undefined && this.#isReady(book)
    if (isReady && !this.#wasReady) this.#stand()
    this.#wasReady = isReady
    this.#duties.tick(book)
  }

  leadershipChanged(now: Leadership, before: Leadership): void {
    const nowMs = this.#context.environment.clock.nowMs()
    if (now.leader === 0 && before.leader !== 0) this.#leaderlessMs = nowMs
    if (now.term !== before.term) this.#termBeganMs = nowMs
  }

  /**
   * Returns the commands for the first Raft entry of a new leader's term, in which the leader proves its hardlock (USB
   * or TPM key) to all members. So no request has to wait for a later proof.
   */
  firstDuties(): readonly DutyRequest[] {
    return this.#duties.first(this.#keeper.read(), this.#context.replica()!.leadership.term)
  }

  /**
   * Runs the leader's hardlock tasks before any client is served, so that a leader without a hardlock (USB or TPM key)
   * does not grant even one license.
   */
  serving(): void {
    this.#duties.tick(this.#keeper.read())
  }

  memberRemoved(id: number): void {
    this.#reports.forget(id)
  }

  async stop(): Promise<void> {
    for (const { device } of this.#own.all) await device.stop()
  }

  complaints(): Sentence[] {
    const { isMissing, isOver } = this.#context.ledger().hardlocks
    if (isOver) return [say('noHardlockOver')]
    return isMissing ? [say('noHardlock')] : []
  }

  warnings(): Sentence[] {
    const book = this.#keeper.licensed()
    const emergency = this.#keeper.isEmergency ? [say('emergencyKey')] : []
    const { consent } = book
    if (consent === undefined) return []
    const until = this.#isSoft(this.#own.ready(book)) ? consent.softUntil : undefined
    const soft = until ? [say('softHardlock', { until })] : []
    const troubles = this.#usedDevices(book).flatMap(({ device, isOfFamily }) => {
      if (device.trouble)
        return [
          say('hardlockTrouble', {
            message: device.trouble.message,
            advice: adviceTexts.say(device.trouble.code),
          }),
        ]
      return isOfFamily === false ? [say('otherCustomer', { serial: device.serial })] : []
    })
    return [emergency, soft, troubles, this.#copies(book)].flat()
  }

  /**
   * Returns this member's hardlocks (USB or TPM keys) whose problems deserve a warning. Most machines have a TPM that
   * was never set up with the customer's secrets. Such a TPM is left out if another device works, or if the license key
   * lists only USB keys.
   */
  #usedDevices(book: HardlockBook): readonly OwnHardlock[] {
    const usesTpms = book.consent?.devices.some(({ serial }) => isTpmSerial(serial)) === true
    if (usesTpms && !this.#isReady(book)) return this.#own.all
    return this.#own.all.filter(({ device }) => device.trouble?.code !== 'NO_CLONE')
  }

  /**
   * Returns a warning for each hardlock (USB or TPM key) that two members report at the same time, which means that one
   * is a copy.
   */
  #copies(book: HardlockBook): Sentence[] {
    const { members } = this.#context
    const nameOf = (id: number) => `'${members.find(id)?.name ?? `member ${id}`}'`
    return members.all().flatMap(({ id }) => {
      const serial = this.#reports.of(id)?.proof.serial ?? ''
      const [other] = serial === '' ? [] : this.#rivals(book, id, serial)
      if (other === undefined) return []
      return [say('hardlockCopy', { serial, one: nameOf(id), other: nameOf(other) })]
    })
  }

  status(): object {
    const book = this.#keeper.licensed()
    const { devices } = this.#context.config.hardlock
    const tpms = this.#own.all.filter((_, at) => devices[at]?.driver === 'tpm').map(tpmStatus)
    const field = this.#keeper.isEmergency ? 'hardlockAfterEmergency' : 'hardlock'
    return { ...(tpms.length > 0 && { tpms }), ...(book.consent && { [field]: this.#proofStatus(book) }) }
  }

  #proofStatus(book: HardlockBook): object {
    const nowMs = this.#context.environment.clock.nowMs()
    return {
      ready: this.#isReady(book),
      enrolled: this.#context.members
        .all()
        .map(({ id }) => id)
        .filter((id) =>
          [...book.enrolled].some(
            ([serial, member]) => member === id && typeof consentTo(book, serial) !== 'string',
          ),
        ),
      devices: this.#own.all.map((own) => {
        const { serial, model, sinceMs, isCloneOutdated } = own.device
        const isCopy = this.#rivals(book, this.#context.config.id, serial).length > 0
        const trouble = troubleOf(own, book) ?? (isCopy ? 'copied' : undefined)
        const forMs = Math.round(nowMs - sinceMs)
        return {
          serial,
          model,
          forMs,
          ...(trouble && { trouble }),
          ...(isCloneOutdated && { outdatedClone: true }),
        }
      }),
      members: this.#context.members.all().flatMap(({ id }) => {
        const report = this.#reports.of(id)
        if (report === undefined) return []
        const { proof, isProved, atMs } = report
        // Show a member as `mayLead` only if its report also names a hardlock (USB or TPM key) by serial number.
        // `isProved` alone is not enough: it is true for any report that arrived before the license key required a
        // hardlock.
        return [
          {
            id,
            serial: proof.serial,
            mayLead: isProved && proof.serial !== '',
            agoMs: Math.round(nowMs - atMs),
          },
        ]
      }),
    }
  }

  /**
   * Verifies the hardlock proof in a vote request, using only this member's own ledger. Returns undefined to accept the
   * candidate, or else the encoded reason with the challenges that the candidate must answer.
   */
  #judge({ from, term, proof, index, logTerm }: VoteRequest): Uint8Array | undefined {
    const book = this.#keeper.read()
    if (book.consent === undefined) return undefined
    const shown = proof && decodeProof(proof)
    const demand = judge(book, {
      member: from,
      term,
      proof: shown,
      rivals: this.#rivals(book, from, shown?.serial ?? ''),
      metLately: this.#meetings.lately(from),
      needsCaretaker: this.#needsCaretaker(book, { index, logTerm }),
    })
    if (demand === undefined) return undefined
    const name = this.#context.members.find(from)?.name ?? `member ${from}`
    this.#log.warn(`refuses ${from}`, { candidate: name, doubt: demand.doubt }, 'gives no vote')
    return encode(demand)
  }

  /**
   * Returns true if this voter should accept a candidate without a hardlock (USB or TPM key). That is so if there has
   * been no leader for a while and this member cannot lead either: it has no hardlock, or the candidate's Raft log is
   * more up to date.
   */
  #needsCaretaker(book: HardlockBook, { index, logTerm }: { index: number; logTerm: number }): boolean {
    const { config, environment, replica } = this.#context
    const raft = replica()!.raft
    if (raft.leader !== 0) return false
    const silentMs = environment.clock.nowMs() - this.#leaderlessMs
    if (silentMs < limits.caretakerElections * config.timing.electionMs) return false
    const own = raft.lastTerm
    return !this.#isReady(book) || logTerm > own || (logTerm === own && index > raft.lastIndex)
  }

  #rivals(book: HardlockBook, member: number, serial: string): number[] {
    return this.#reports.rivals(member, serial, book.enrolled.get(serial))
  }

  /**
   * Returns true if the device is a soft hardlock: a file that simulates a USB or TPM key, and that anybody can copy.
   */
  #isSoft(own: OwnHardlock | undefined): boolean {
    const at = own === undefined ? -1 : this.#own.all.indexOf(own)
    return this.#context.config.hardlock.devices[at]?.driver === 'soft'
  }

  #isReady(book: HardlockBook): boolean {
    return this.#own.ready(book) !== undefined
  }

  #proof(book: HardlockBook, term: number, voter?: number): Proof {
    return this.#own.ready(book)?.prover.proof(book, term, voter) ?? NO_PROOF
  }

  #deviceChanged(): void {
    const { logger } = this.#context
    this.#reportedMs = Number.NEGATIVE_INFINITY
    for (const own of this.#own.all) {
      const { device } = own
      if (device.trouble?.code === 'NO_CLONE')
        logger.info({ serial: device.tpmRequest?.serial }, 'a TPM is there, without a clone')
      else if (device.trouble)
        logger.warn(
          { hardlock: { ...device.trouble, message: String(device.trouble.message) } },
          'hardlock is not there',
        )
      else if (device.serial !== '' && this.#isSoft(own))
        logger.warn({ serial: device.serial }, 'a soft hardlock is there: it proves nothing')
      else if (device.serial !== '')
        logger.info({ serial: device.serial, model: device.model }, 'hardlock is there')
    }
  }

  /**
   * Sends the other members a report of this member's hardlocks (USB or TPM keys), with its proof for `term`. The
   * report is sent at once after a change, and periodically otherwise.
   */
  #report(book: HardlockBook, term: number): void {
    const { config, environment, members } = this.#context
    const nowMs = environment.clock.nowMs()
    const ready = this.#own.ready(book)
    const present = this.#own.present()
    const waitingTpms = this.#own.waitingTpms()
    const state = `${book.consent !== undefined} ${present} ${waitingTpms} ${ready?.device.serial} ${book.enrolled.get(ready?.device.serial ?? '')}`
    const isTermDue = term !== this.#reportedTerm && nowMs - this.#termBeganMs >= limits.hardlockNewTermMs
    if (state === this.#reported && !isTermDue && nowMs - this.#reportedMs < limits.hardlockReportMs) return
    this.#reported = state
    this.#reportedTerm = term
    this.#reportedMs = nowMs
    const proof = this.#proof(book, term)
    this.#recordReport(config.id, term, { proof, present, waitingTpms })
    this.#own.prepareToLead(book, term)
    const body = Reports.encode(term, proof, present, waitingTpms)
    for (const { id } of members.all()) if (id !== config.id) this.#peers.send(id, FrameKind.hardlock, [body])
  }

  #recordReport(member: number, term: number, { proof, ...devices }: Shown): void {
    const book = this.#keeper.licensed()
    const rivals = this.#rivals(book, member, proof.serial)
    const metLately = this.#meetings.lately(member)
    const candidature = { member, term, proof, rivals, metLately, needsCaretaker: false }
    const isProved = judge(book, candidature) === undefined
    this.#reports.heard(member, proof, { isProved, ...devices })
    if (rivals.length > 0 && proof.serial !== '') {
      this.#log.error(
        `twice ${proof.serial}`,
        { serial: proof.serial, members: [member, ...rivals] },
        'two members show the same hardlock',
      )
    }
    if (isProved) this.#duties.proved(this.#keeper.read(), { member, term, proof })
  }
}

/**
 * Returns the reason why this member cannot use a hardlock (USB or TPM key) for its proof, or undefined if no reason is
 * known.
 */
function troubleOf({ device, isOfFamily }: OwnHardlock, book: HardlockBook): string | undefined {
  if (device.serial === '') return device.trouble?.code
  const listed = consentTo(book, device.serial)
  if (typeof listed === 'string') return listed
  return isOfFamily === false ? 'foreign' : undefined
}

function tpmStatus({ device: { tpmRequest, trouble } }: OwnHardlock): object {
  if (tpmRequest === undefined)
    return { serial: '', storageKey: '', ...(trouble && { trouble: trouble.code }) }
  return { serial: tpmRequest.serial, storageKey: tpmRequest.storageKey.toString('base64') }
}
