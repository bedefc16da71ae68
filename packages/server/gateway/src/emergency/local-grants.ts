import { randomInt } from 'node:crypto'
import type { RequestOf, Session } from '@tranca/client'
import type { Journal } from '@tranca/client/internal'
import { checkEncodable, LocalSeats } from '@tranca/client/internal'
import { HttpError } from '@tranca/http'
import type { Logger } from 'pino'
import { writeSession } from '../routes/session.ts'
import { LogOuts } from './log-outs.ts'
import {
  type CallerCommand,
  forEachConcurrently,
  isUnanswered,
  replayCommand,
  textOf,
  type Values,
} from './replay.ts'

export interface LocalGrantsOptions {
  readonly journal: Journal
  /**
   * The limit on emergency licenses in use. The same limit applies separately to the check-ins and to the log-outs that
   * wait to be sent to the cluster.
   */
  readonly max: number
  readonly wallMs: () => number
  readonly logger: Logger
  withSession(work: (session: Session) => Promise<void>): Promise<void>
}

/** A license that the gateway granted in emergency mode, without the cluster. */
interface EmergencyGrant extends CallerCommand {
  /** The fields that the emergency journal records for this license. */
  readonly line: { readonly owner: string; readonly wanted: string; readonly units: number }
  readonly answer: Values
  /**
   * The cluster's grant number for this emergency license, or undefined if the cluster refused the license. The promise
   * is set when the gateway checks the license out again at the cluster.
   */
  taken?: Promise<number | undefined> | undefined
  /** The time at which the program last sent a check-in of this emergency license that was forwarded to the cluster. */
  returnedMs?: number
  /**
   * True if this grant already existed at an earlier `owner.keep` (the list of a session's live owners). The next list
   * is then newer than the grant, so an owner that is missing from that list has really left.
   */
  isListed?: boolean
}

/**
 * The lower bound of the grant numbers that a gateway issues in emergency mode. These numbers are far above the
 * cluster's grant numbers, and are still exact integers in every programming language.
 */
const FIRST_GRANT = 2 ** 52
/**
 * The range of the random offset at which each gateway starts its emergency grant numbers. The offset keeps different
 * gateways from giving two programs the same number.
 */
const START_OFFSET_RANGE = 2 ** 47
/**
 * The time for which an emergency grant is remembered after its check-in, so that a program that got no response can
 * retry. The cluster keeps its own responses for the same time.
 */
const REPEATED_MS = 300_000

/**
 * The licenses that a gateway has granted, and the returns that it has accepted, in emergency mode. When the cluster is
 * back, the gateway checks the same licenses out from the cluster, for the same sessions.
 */
export class LocalGrants {
  readonly #options: LocalGrantsOptions
  /** The emergency licenses that have not been returned yet, by grant number. */
  readonly #grantsByNumber = new Map<number, EmergencyGrant>()
  /** The numbers of the emergency grants, by the idempotency key of the check-out and the caller's name. */
  readonly #numbersByRequest = new Map<string, number>()
  #lastGrant = FIRST_GRANT + randomInt(START_OFFSET_RANGE)
  /**
   * The commands to send when the cluster is back: check-ins of licenses that the cluster granted, and closings of
   * sessions. The key is the command's idempotency key with the caller's name.
   */
  readonly #pendingReturns = new Map<string, CallerCommand>()
  readonly seats = new LocalSeats((owner, event) =>
    this.#options.journal.write({ at: new Date(this.#options.wallMs()).toISOString(), owner, ...event }),
  )
  readonly #logOuts = new LogOuts()
  #returning: Promise<void> | undefined

  constructor(options: LocalGrantsOptions) {
    this.#options = options
  }

  /**
   * Answers a command in emergency mode, without the cluster. Returns undefined if only the cluster can answer the
   * command.
   */
  async answer(asked: CallerCommand): Promise<Values | undefined> {
    switch (asked.command.op) {
      case 'license.checkout':
        return this.#checkOut(asked)
      case 'license.renew':
        return {}
      case 'license.checkin':
        return this.#checkIn(asked)
      case 'seat.acquire':
      case 'seat.release':
        return this.#answerSeat(asked)
      case 'owner.release':
      case 'owner.keep':
      case 'session.close':
        return asked.session && this.#logOut(asked)
      default:
        return undefined
    }
  }

  /**
   * Returns the command to send to the cluster. In a check-in or renewal, the number of an emergency grant is replaced
   * by the cluster's number for that license.
   */
  async translate(asked: CallerCommand): Promise<Values> {
    const { command, session } = asked
    const { op } = command
    // When an owner logs out or a session closes, end their emergency grants. Otherwise the gateway could later check
    // out a license at the cluster for a user who has already left.
    if (this.#grantsByNumber.size > 0 && session && (op === 'owner.release' || op === 'session.close')) {
      for (const [grant, given] of this.#grantsOfSession(asked)) {
        if (op === 'owner.release' && given.command.owner !== command.owner) continue
        await given.taken
        this.#end(grant, given)
      }
    }
    if (op !== 'license.checkin' && op !== 'license.renew') return command
    const given = this.#ownGrant(asked)
    const taken = given && (await checkOutAtCluster(given))
    // Record the time of the check-in, but keep the emergency grant for a while. The response may be lost, and the
    // program then retries with the same grant number.
    if (given !== undefined && op === 'license.checkin') given.returnedMs = performance.now()
    return taken === undefined ? command : { ...command, grant: taken }
  }

  forgetReturned(): void {
    const repeatedMs = performance.now() - REPEATED_MS
    for (const [grant, { returnedMs }] of this.#grantsByNumber) {
      if (returnedMs !== undefined && returnedMs < repeatedMs) this.#forget(grant)
    }
  }

  /**
   * Checks out the emergency licenses from the cluster, once the cluster is back. The pending returns are sent first,
   * so that their units are free. After a failure, the next call continues the work. Nothing is executed twice, because
   * the commands keep their idempotency keys.
   *
   * @throws TrancaError if the cluster does not respond
   */
  async takeAnew(): Promise<void> {
    const { logger } = this.#options
    const given = [...this.#grantsByNumber].filter(([, { taken }]) => taken === undefined)
    logger.info(
      { licenses: given.length },
      `the cluster answers again: ${given.length} licenses are taken anew`,
    )
    await this.#returnAll()
    await forEachConcurrently(given, async ([grant, one]) => {
      if (!this.#grantsByNumber.has(grant) || (await checkOutAtCluster(one)) !== undefined) return
      this.#forget(grant)
      logger.warn({ owner: one.command.owner }, `the license of ${one.command.owner} was not granted again`)
    })
  }

  /**
   * Sends the cluster the returns that the gateway accepted in emergency mode. Call this before forwarding a program's
   * next command, so that the units that the program has returned are free for that command.
   *
   * @throws TrancaError if the cluster does not respond
   */
  async beforeCommand(): Promise<void> {
    await this.#returnAll().catch((error: unknown) => {
      // Fail the program's command only if the cluster does not respond. Any other failure to send the pending returns
      // is logged elsewhere, and must not block the commands of all programs.
      if (isUnanswered(error)) throw error
    })
  }

  #returnAll(): Promise<void> {
    this.#returning ??= this.#replayReturns().finally(() => {
      this.#returning = undefined
    })
    return this.#returning
  }

  async #replayReturns(): Promise<void> {
    await forEachConcurrently([...this.#pendingReturns], async ([key, asked]) => {
      await replayCommand(asked)
      this.#pendingReturns.delete(key)
      asked.caller.owed--
    })
    if (this.#logOuts.size > 0) await this.#options.withSession((session) => this.#logOuts.replay(session))
  }

  /**
   * Grants an emergency license to any caller, regardless of the contract's limits. A retry of the same request gets
   * the same grant.
   */
  #checkOut(asked: CallerCommand): Values {
    const { command } = asked
    const key = keyOf(asked)
    const known = this.#grantsByNumber.get(this.#numbersByRequest.get(key) ?? 0)
    if (known !== undefined) return known.answer
    this.#mustHaveRoom(this.#grantsByNumber)
    const { owner, user, feature, product, module, units } = command
    const wanted = JSON.stringify(module === undefined ? feature || product || 0 : { module })
    const who = typeof user === 'string' && user !== '' ? { user } : {}
    const line = { owner: String(owner), wanted, ...who, units: Number(units ?? 1) }
    this.#write('license', line)
    const grant = ++this.#lastGrant
    const answer = { grant, product: product ?? 0, status: 'emergency', units: units ?? 1, unit: 0, token: 0 }
    this.#grantsByNumber.set(grant, { ...asked, line, answer })
    this.#numbersByRequest.set(key, grant)
    asked.caller.owed++
    return answer
  }

  #answerSeat({ command, caller }: CallerCommand): Values {
    const seat = command as unknown as RequestOf<'seat.acquire'> | RequestOf<'seat.release'>
    checkEncodable(seat)
    if (seat.op === 'seat.release') return { wasHeld: this.seats.release(seat, caller.name) }
    const isNew = this.seats.acquire(seat, caller.name)
    return { grant: 0, product: seat.product ?? 0, status: 'emergency', units: 1, unit: 0, token: 0, isNew }
  }

  async #checkIn(asked: CallerCommand): Promise<Values> {
    const grant = Number(asked.command.grant)
    const given = this.#ownGrant(asked)
    const taken = await given?.taken
    if (taken !== undefined) this.#returnLater({ ...asked, command: { ...asked.command, grant: taken } })
    else if (grant < FIRST_GRANT) this.#returnLater(asked)
    if (given !== undefined) this.#end(grant, given)
    return { status: 'released' }
  }

  /**
   * Handles a log-out in emergency mode. Ends the licenses of one owner (`owner.release`), of the owners missing from a
   * list (`owner.keep`), or of a whole session (`session.close`).
   */
  #logOut(asked: CallerCommand): Values {
    const { op, owner, owners } = asked.command
    const alive = new Set(owners as readonly unknown[] | undefined)
    const hasLeft = (name: unknown) => (op === 'owner.release' ? name === owner : !alive.has(name))
    if (op === 'session.close') this.#returnLater(asked)
    else {
      this.#mustHaveRoom(this.#logOuts)
      this.#logOuts.add(asked, hasLeft, this.#options.wallMs())
    }
    const all = this.#grantsOfSession(asked)
    // Collect the owners that already had a grant at the previous `owner.keep` (the list of live owners). As in the
    // cluster, the current list can release only these owners. A newer owner may be missing just because the list was
    // made before that owner appeared.
    const listed = new Set(all.filter(([, { isListed }]) => isListed).map(([, { command }]) => command.owner))
    const [ended, young] = [[] as unknown[], new Set<unknown>()]
    for (const [grant, given] of all) {
      const name = given.command.owner
      if (op === 'owner.keep') given.isListed = true
      if (!hasLeft(name)) continue
      if (op === 'owner.keep' && !listed.has(name)) young.add(name)
      else {
        ended.push(name)
        this.#end(grant, given)
      }
    }
    if (op === 'owner.keep') return { released: new Set(ended).size, young: young.size }
    return { released: ended.length }
  }

  /**
   * Returns the emergency grant that a command names, but only to the credential that received the grant. The
   * credential is checked because grant numbers are easy to guess.
   */
  #ownGrant({ caller, command }: CallerCommand): EmergencyGrant | undefined {
    const given = this.#grantsByNumber.get(Number(command.grant))
    return given?.caller.name === caller.name ? given : undefined
  }

  /** Returns the emergency grants of the command's session. This scans all grants. */
  #grantsOfSession({ session }: CallerCommand): [number, EmergencyGrant][] {
    const text = writeSession(session!)
    return [...this.#grantsByNumber].filter(([, given]) => {
      return given.session?.session === session!.session && writeSession(given.session) === text
    })
  }

  #end(grant: number, given: EmergencyGrant): void {
    if (given.taken === undefined && this.#grantsByNumber.has(grant)) this.#write('returned', given.line)
    this.#forget(grant)
  }

  #write(what: 'license' | 'returned', line: EmergencyGrant['line']): void {
    this.#options.journal.write({ at: new Date(this.#options.wallMs()).toISOString(), what, ...line })
  }

  #forget(grant: number): void {
    const given = this.#grantsByNumber.get(grant)
    if (given === undefined) return
    this.#grantsByNumber.delete(grant)
    this.#numbersByRequest.delete(keyOf(given))
    if (given.taken === undefined) given.caller.owed--
  }

  #returnLater(asked: CallerCommand): void {
    const key = keyOf(asked)
    if (this.#pendingReturns.has(key)) return
    this.#mustHaveRoom(this.#pendingReturns)
    this.#pendingReturns.set(key, asked)
    asked.caller.owed++
  }

  #mustHaveRoom({ size }: { readonly size: number }): void {
    const { max } = this.#options
    if (size < max) return
    throw new HttpError(503, 'busy', `${max} licenses of this gateway are in use without the cluster`, {
      max,
    })
  }
}

const keyOf = ({ request, caller }: CallerCommand): string => `${textOf(request)} ${caller.name}`

/**
 * Checks out an emergency license from the cluster. Later calls for the same license return the same result, unless the
 * attempt has thrown.
 *
 * @returns the cluster's grant number, or undefined if the cluster refused the license
 * @throws TrancaError if the cluster does not respond
 */
function checkOutAtCluster(given: EmergencyGrant): Promise<number | undefined> {
  given.taken ??= replayCommand(given).then(
    (result) => {
      given.caller.owed--
      return result?.grant as number | undefined
    },
    (error: unknown) => {
      given.taken = undefined
      throw error
    },
  )
  return given.taken
}
