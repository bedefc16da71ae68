import { randomInt } from 'node:crypto'
import type { Journal, Session } from '@tranca/client'
import { HttpError } from '@tranca/http'
import type { Logger } from 'pino'
import { writeSession } from '../routes/session.ts'
import { LogOuts } from './log-outs.ts'
import { type Asked, eachOf, isUnanswered, repeat, textOf, type Values } from './replay.ts'

export interface LocalGrantsOptions {
  readonly journal: Journal
  /** How many licenses may be in use, and how many returns may wait. */
  readonly max: number
  readonly wallMs: () => number
  readonly logger: Logger
  withSession(work: (session: Session) => Promise<void>): Promise<void>
}

/** A license that was granted without the cluster. */
interface Given extends Asked {
  /** What the journal says of it. */
  readonly line: { readonly owner: string; readonly wanted: string; readonly units: number }
  readonly answer: Values
  /** Its number at the cluster, after it was taken anew. */
  taken?: Promise<number | undefined> | undefined
  /** When the program last gave it back to the cluster. */
  returnedMs?: number
  /** It was there at an `owner.keep` of its session, so the next list knows of its owner. */
  isListed?: boolean
}

/** Numbers of the grants that a gateway gives: far above those of the cluster, and whole in every language. */
const FIRST_GRANT = 2 ** 52
/** Each gateway begins somewhere else, so that no two programs have the same number. */
const STARTS = 2 ** 47
/** A program that got no answer has repeated its request by then: the cluster keeps its answers for as long. */
const REPEATED_MS = 300_000

/**
 * What a gateway has granted and taken back without the cluster. When the cluster is back, it grants the same again, in the name
 * of the same sessions.
 */
export class LocalGrants {
  readonly #options: LocalGrantsOptions
  /** By the number of the grant, until it is returned. */
  readonly #given = new Map<number, Given>()
  /** The same numbers, by the caller's key of the command. */
  readonly #grants = new Map<string, number>()
  #lastGrant = FIRST_GRANT + randomInt(STARTS)
  /** Licenses of the cluster that were returned meanwhile, and sessions that were closed, by the caller's key. */
  readonly #returned = new Map<string, Asked>()
  readonly #logOuts = new LogOuts()
  #returning: Promise<void> | undefined

  constructor(options: LocalGrantsOptions) {
    this.#options = options
  }

  /** The answer without the cluster; undefined: only the cluster can answer. */
  async answer(asked: Asked): Promise<Values | undefined> {
    switch (asked.command.op) {
      case 'license.checkout':
        return this.#checkOut(asked)
      case 'license.renew':
        return {}
      case 'license.checkin':
        return this.#checkIn(asked)
      case 'owner.release':
      case 'owner.keep':
      case 'session.close':
        return asked.session && this.#logOut(asked)
      default:
        return undefined
    }
  }

  /** The command for the cluster, which knows a grant of the emergency by another number. */
  async translate(asked: Asked): Promise<Values> {
    const { command, session } = asked
    const { op } = command
    // A user who leaves before the cluster has the license must not get it afterwards.
    if (this.#given.size > 0 && session && (op === 'owner.release' || op === 'session.close')) {
      for (const [grant, given] of this.#givenTo(asked)) {
        if (op === 'owner.release' && given.command.owner !== command.owner) continue
        await given.taken
        this.#end(grant, given)
      }
    }
    if (op !== 'license.checkin' && op !== 'license.renew') return command
    const given = this.#ownGrant(asked)
    const taken = given && (await take(given))
    // It stays known by its number for a while: the answer may be lost, and then the program asks again.
    if (given !== undefined && op === 'license.checkin') given.returnedMs = performance.now()
    return taken === undefined ? command : { ...command, grant: taken }
  }

  forgetReturned(): void {
    const repeatedMs = performance.now() - REPEATED_MS
    for (const [grant, { returnedMs }] of this.#given) {
      if (returnedMs !== undefined && returnedMs < repeatedMs) this.#forget(grant)
    }
  }

  /**
   * First what was returned, so that its units are free. If it fails, the next call goes on: with the same keys, nothing is done
   * twice.
   *
   * @throws TrancaError
   */
  async takeAnew(): Promise<void> {
    const { logger } = this.#options
    const given = [...this.#given].filter(([, { taken }]) => taken === undefined)
    logger.info(
      { licenses: given.length },
      `the cluster answers again: ${given.length} licenses are taken anew`,
    )
    await this.#returnAll()
    await eachOf(given, async ([grant, one]) => {
      if (!this.#given.has(grant) || (await take(one)) !== undefined) return
      this.#forget(grant)
      logger.warn({ owner: one.command.owner }, `the license of ${one.command.owner} was not granted again`)
    })
  }

  /**
   * The cluster is back, and a program's next command must find free what the program has given back meanwhile.
   *
   * @throws TrancaError if the cluster does not answer
   */
  async beforeCommand(): Promise<void> {
    await this.#returnAll().catch((error: unknown) => {
      // Any other failure is in the log, and must not stop all programs.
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
    await eachOf([...this.#returned], async ([key, asked]) => {
      await repeat(asked)
      this.#returned.delete(key)
      asked.caller.owed--
    })
    if (this.#logOuts.size > 0) await this.#options.withSession((session) => this.#logOuts.replay(session))
  }

  /** A grant for everybody who asks, whatever the contract says. The same request gets the same one. */
  #checkOut(asked: Asked): Values {
    const { command } = asked
    const key = keyOf(asked)
    const known = this.#given.get(this.#grants.get(key) ?? 0)
    if (known !== undefined) return known.answer
    this.#mustHaveRoom(this.#given)
    const { owner, user, feature, product, module, units } = command
    const wanted = JSON.stringify(module === undefined ? feature || product || 0 : { module })
    const who = typeof user === 'string' && user !== '' ? { user } : {}
    const line = { owner: String(owner), wanted, ...who, units: Number(units ?? 1) }
    this.#write('license', line)
    const grant = ++this.#lastGrant
    const answer = { grant, product: product ?? 0, status: 'emergency', units: units ?? 1, unit: 0, token: 0 }
    this.#given.set(grant, { ...asked, line, answer })
    this.#grants.set(key, grant)
    asked.caller.owed++
    return answer
  }

  async #checkIn(asked: Asked): Promise<Values> {
    const grant = Number(asked.command.grant)
    const given = this.#ownGrant(asked)
    const taken = await given?.taken
    if (taken !== undefined) this.#returnLater({ ...asked, command: { ...asked.command, grant: taken } })
    else if (grant < FIRST_GRANT) this.#returnLater(asked)
    if (given !== undefined) this.#end(grant, given)
    return { status: 'released' }
  }

  /** Ends the licenses of an owner, of the owners that are not in a list, or of a whole session. */
  #logOut(asked: Asked): Values {
    const { op, owner, owners } = asked.command
    const alive = new Set(owners as readonly unknown[] | undefined)
    const hasLeft = (name: unknown) => (op === 'owner.release' ? name === owner : !alive.has(name))
    if (op === 'session.close') this.#returnLater(asked)
    else {
      this.#mustHaveRoom(this.#logOuts)
      this.#logOuts.add(asked, hasLeft, this.#options.wallMs())
    }
    const all = this.#givenTo(asked)
    // As in the cluster, an owner that is newer than the list before stays: this list may be older than it is.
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

  /** The numbers of grants are easy to guess, so a grant is known only to the credential that got it. */
  #ownGrant({ caller, command }: Asked): Given | undefined {
    const given = this.#given.get(Number(command.grant))
    return given?.caller.name === caller.name ? given : undefined
  }

  /** Looks at all grants. */
  #givenTo({ session }: Asked): [number, Given][] {
    const text = writeSession(session!)
    return [...this.#given].filter(([, given]) => {
      return given.session?.session === session!.session && writeSession(given.session) === text
    })
  }

  #end(grant: number, given: Given): void {
    if (given.taken === undefined && this.#given.has(grant)) this.#write('returned', given.line)
    this.#forget(grant)
  }

  #write(what: 'license' | 'returned', line: Given['line']): void {
    this.#options.journal.write({ at: new Date(this.#options.wallMs()).toISOString(), what, ...line })
  }

  #forget(grant: number): void {
    const given = this.#given.get(grant)
    if (given === undefined) return
    this.#given.delete(grant)
    this.#grants.delete(keyOf(given))
    if (given.taken === undefined) given.caller.owed--
  }

  #returnLater(asked: Asked): void {
    const key = keyOf(asked)
    if (this.#returned.has(key)) return
    this.#mustHaveRoom(this.#returned)
    this.#returned.set(key, asked)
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

const keyOf = ({ request, caller }: Asked): string => `${textOf(request)} ${caller.name}`

/**
 * The cluster grants the license again, once.
 *
 * @returns its number there; undefined if it was refused
 * @throws TrancaError
 */
function take(given: Given): Promise<number | undefined> {
  given.taken ??= repeat(given).then(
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
