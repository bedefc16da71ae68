import { challengeOf, type HardlockBook, isTag, type Meeting, tagOf } from '@tranca/hardlock'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { OwnHardlocks } from './own-hardlocks.ts'

/**
 * A message with which one member challenges the hardlock (USB or TPM key) of another. A request has no `answer` field.
 * A response has that field, and repeats the request's nonce.
 */
interface Message {
  readonly nonce: string
  readonly term: number
  readonly answer?: { readonly nonce: string; readonly tag: string }
}

interface Peer {
  /** The hardlock challenge that was sent to the other member and has not been answered yet. */
  asked: { readonly nonce: string; readonly term: number; readonly atMs: number } | undefined
  metMs: number
  /** The times of the hardlock challenges that the other member has sent in the last minute, for rate limiting. */
  questions: number[]
  failures: number
  quarantinedMs: number
}

/**
 * Lets members with hardlocks (USB or TPM keys) challenge each other periodically. A member verifies the response with
 * its own device, which has the same secret. This is a fallback for elections: a voter that cannot verify a candidate's
 * signed hardlock proof still accepts the candidate if it has recently answered a challenge, and the ledger records the
 * device as that candidate's.
 */
export class Meetings {
  readonly #self: number
  readonly #cluster: string
  readonly #clock: Clock
  readonly #everyMs: number
  readonly #own: OwnHardlocks
  readonly #nonce: () => string
  readonly #send: (member: number, body: Uint8Array) => void
  readonly #peers = new Map<number, Peer>()
  #nextMs = 0

  constructor(options: {
    self: number
    cluster: string
    clock: Clock
    /** The interval between two challenges to the hardlock (USB or TPM key) of each other member. */
    everyMs: number
    own: OwnHardlocks
    nonce: () => string
    send: (member: number, body: Uint8Array) => void
  }) {
    this.#self = options.self
    this.#cluster = options.cluster
    this.#clock = options.clock
    this.#everyMs = options.everyMs
    this.#own = options.own
    this.#nonce = options.nonce
    this.#send = options.send
  }

  lately(member: number): boolean {
    const agoMs = this.#clock.nowMs() - this.#peer(member).metMs
    return agoMs <= (1 + limits.hardlockMeetingsMissed) * this.#everyMs
  }

  /**
   * Sends a challenge to each of the given members, which have reported a hardlock (USB or TPM key), if the next round
   * of challenges is due.
   */
  tick(book: HardlockBook, term: number, members: readonly number[]): void {
    const nowMs = this.#clock.nowMs()
    if (nowMs < this.#nextMs || this.#own.held(book) === undefined) return
    this.#nextMs = nowMs + this.#everyMs
    for (const member of members) {
      const peer = this.#peer(member)
      if (nowMs < peer.quarantinedMs) continue
      peer.asked = { nonce: this.#nonce(), term, atMs: nowMs }
      this.#sendMessage(member, { nonce: peer.asked.nonce, term })
    }
  }

  /**
   * Handles another member's hardlock challenge, or its response to this member's challenge.
   *
   * @throws RangeError if the bytes are not a valid message
   */
  take(book: HardlockBook, from: number, bytes: Buffer): void {
    const message = parse(bytes)
    if (message.answer === undefined) this.#answer(book, from, message)
    else this.#check(book, from, message.answer, message.nonce)
  }

  #answer(book: HardlockBook, from: number, { nonce, term }: Message): void {
    const peer = this.#peer(from)
    const nowMs = this.#clock.nowMs()
    peer.questions = peer.questions.filter((atMs) => nowMs - atMs < 60_000)
    if (peer.questions.length >= limits.hardlockQuestionsPerMinute) return
    peer.questions.push(nowMs)
    const own = this.#nonce()
    const nonces = { proverNonce: own, verifierNonce: nonce }
    const challenge = this.#challenge(book, { prover: this.#self, verifier: from, term, ...nonces })
    this.#own.ask(book, { secret: 'family', challenge }, (answer) => {
      this.#sendMessage(from, { nonce, term, answer: { nonce: own, tag: tagOf(answer).toString('base64') } })
    })
  }

  #check(book: HardlockBook, from: number, shown: { nonce: string; tag: string }, nonce: string): void {
    const peer = this.#peer(from)
    const { asked } = peer
    // Accept the other member's response only if it repeats the nonce of the pending hardlock challenge, and arrives
    // within the timeout.
    if (asked?.nonce !== nonce || this.#clock.nowMs() - asked.atMs > limits.hardlockMeetingMs) return
    peer.asked = undefined
    const nonces = { proverNonce: shown.nonce, verifierNonce: nonce }
    const challenge = this.#challenge(book, {
      prover: from,
      verifier: this.#self,
      term: asked.term,
      ...nonces,
    })
    this.#own.ask(book, { secret: 'family', challenge }, (answer) => {
      if (isTag(answer, Buffer.from(shown.tag, 'base64'))) {
        peer.metMs = this.#clock.nowMs()
        peer.failures = 0
      } else if (++peer.failures >= limits.hardlockFailuresMax) {
        peer.failures = 0
        peer.quarantinedMs = this.#clock.nowMs() + limits.hardlockQuarantineMs
      }
    })
  }

  #challenge({ consent }: HardlockBook, meeting: Omit<Meeting, 'cluster' | 'hardlock'>): string {
    const hardlock = consent?.original ?? ''
    return challengeOf({ cluster: this.#cluster, hardlock, ...meeting }).toString('base64')
  }

  #sendMessage(member: number, message: Message): void {
    this.#send(member, Buffer.from(JSON.stringify(message)))
  }

  #peer(member: number): Peer {
    let peer = this.#peers.get(member)
    if (peer === undefined) {
      const never = Number.NEGATIVE_INFINITY
      peer = { asked: undefined, metMs: never, questions: [], failures: 0, quarantinedMs: never }
      this.#peers.set(member, peer)
    }
    return peer
  }
}

function parse(bytes: Buffer): Message {
  const value =
    bytes.length <= limits.hardlockMessageSizeMax
      ? (JSON.parse(bytes.toString('utf8')) as Message)
      : undefined
  const { answer } = value ?? {}
  const isAnswer =
    answer === undefined || (typeof answer?.nonce === 'string' && typeof answer.tag === 'string')
  if (typeof value?.nonce !== 'string' || !Number.isSafeInteger(value.term) || !isAnswer) {
    throw new RangeError(`${bytes.length} bytes that are no part of a meeting of two hardlocks`)
  }
  return value
}
