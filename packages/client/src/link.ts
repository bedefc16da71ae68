import {
  type Behalf,
  decodeServerFrame,
  encodePing,
  encodePong,
  FrameReader,
  features,
  ProtocolError,
  type ServerEvent,
  versions,
  Writer,
} from '@tranca/protocol'
import { markIn } from '@tranca/protocol/internal'
import type { Clock } from './clock.ts'
import { ConnectionError, RefusedError } from './errors.ts'
import type { Limits } from './limits.ts'
import {
  type AnyOperation,
  type AnyRequest,
  operationNamed,
  type ResultOf,
  writeRequest,
} from './operations.ts'
import { isLoopback, type Transport, type Wire } from './transport.ts'

/** The first two bytes of a TLS alert. */
const [TLS_ALERT, TLS_MAJOR] = [21, 3]

/** The leader's location, as a node reported it. */
export interface LeaderHint {
  readonly node: number
  readonly address: string | undefined
}

/** A node's answer to one request. */
export type Answer =
  | { readonly kind: 'ok'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'refused'; readonly id: number; readonly cause: string; readonly detail: Detail }
  | { readonly kind: 'unreadable'; readonly id: number; readonly detail: Detail }
type Detail = Readonly<Record<string, unknown>>

export interface LinkOwner {
  /** Hello was answered. */
  onReady(link: Link): void
  /** The node reported news about the leader: see `leads` and `leader`. */
  onNews(link: Link): void
  /** Bytes arrived, with any meaning. */
  onHeard(link: Link): void
  onAnswer(link: Link, answer: Answer): void
  onEvent(link: Link, event: ServerEvent): void
  /** The operation that was requested under this id. */
  operationOf(link: Link, id: number): AnyOperation | undefined
  /** The connection is gone, and not through `close`. */
  onClosed(link: Link, error: Error): void
}

/** How a client introduces itself. */
export interface Greeting {
  readonly client: string
  readonly auth: string | undefined
  readonly behalf?: Behalf | undefined
  readonly from?: string | undefined
}

export type { Behalf }

export interface LinkOptions {
  readonly address: string
  /** See {@link Transport.dial}. */
  readonly attempt?: number
  readonly transport: Transport
  readonly clock: Clock
  readonly hello: Greeting
  /** A node that follows is asked to relay this connection to the leader. */
  readonly relay?: boolean
  readonly limits: Pick<Limits, 'socketSizeMax' | 'unsentSizeMax'>
}

type Welcome = ResultOf<'hello'>['welcome']

const helloId = 0
const helloOperation = operationNamed('hello')

/**
 * One connection to one node: frames, hello, keep-alive, and one write for everything sent in a turn. It knows nothing
 * about sessions.
 */
export class Link {
  readonly address: string
  readonly dialedMs: number
  /** A follower was asked to relay. */
  readonly relay: boolean
  status: 'dialing' | 'greeting' | 'ready' | 'closed' = 'dialing'
  /** The node reports to be the leader. */
  leads = false
  /** The leader, according to this node. */
  leader: LeaderHint | undefined
  /** The term of that leader, if the node has named it. */
  term: number | undefined
  /** How long the other machine needed to take the connection. */
  connectMs: number | undefined
  /** When the last bytes arrived. */
  heardMs: number
  /** When the first request after that was sent; from then on, silence is suspicious. */
  awaitedMs: number | undefined
  /** When the unanswered ping was sent. */
  pingedMs: number | undefined
  readonly #owner: LinkOwner
  readonly #clock: Clock
  readonly #hello: LinkOptions['hello']
  readonly #limits: LinkOptions['limits']
  readonly #wire: Wire
  readonly #transport: Transport
  readonly #frames = new FrameReader()
  readonly #writer = new Writer()
  #welcome: Welcome | undefined
  #lastId = 0
  #nonce = 0
  /** The last ping that has no pong yet; those before it need none. */
  #pongDue: number | undefined
  /** It is shown before the next request. */
  #markDue: Uint8Array | undefined
  #beforeWrite: (() => void) | undefined
  #flushing = false
  #turnMs = 0

  constructor(owner: LinkOwner, options: LinkOptions) {
    this.#owner = owner
    this.#clock = options.clock
    this.#hello = options.hello
    this.#limits = options.limits
    this.address = options.address
    this.relay = options.relay ?? false
    this.dialedMs = options.clock.now()
    this.heardMs = this.dialedMs
    this.#transport = options.transport
    this.#wire = options.transport.dial(
      options.address,
      {
        onReached: () => this.#reached(),
        onOpen: () => this.#guarded(() => this.#greet()),
        onData: (chunk) => this.#onData(chunk),
        onDrain: () => this.#guarded(this.#flush),
        onClose: (error) => {
          const cause = error ?? this.#whyClosed()
          this.#fail(cause?.message ?? 'the connection was closed', cause)
        },
      },
      options.attempt,
    )
  }

  /** The node's number; 0 before hello was answered. */
  get node(): number {
    return this.#welcome?.node ?? 0
  }

  /** The other machine has taken the connection; the rest is up to its node. */
  get isReached(): boolean {
    return this.connectMs !== undefined
  }

  /** The leader answers, but through a follower. */
  get isRelayed(): boolean {
    return this.#welcome?.via !== undefined
  }

  get welcome(): Welcome | undefined {
    return this.#welcome
  }

  /** A request number for requests of the connection, not of a session. */
  nextId(): number {
    return ++this.#lastId
  }

  /**
   * Sends a request, together with all others of this turn.
   *
   * @returns when, at the earliest, the bytes may leave
   * @throws InvalidRequestError; then nothing is sent
   */
  send(id: number, acks: readonly number[], request: AnyRequest): number {
    if (this.#markDue !== undefined) this.showMark(this.#markDue)
    writeRequest(this.#writer, id, acks, request)
    return this.#sent()
  }

  /** Calls `send` once at the end of this turn, also if the connection has ended. Its requests leave in the write of this turn. */
  beforeWrite(send: () => void): void {
    this.#beforeWrite = send
    this.#sent()
  }

  /** Nobody waits for the answer, so it needs no number of its own. */
  showMark(mark: Uint8Array): void {
    this.#markDue = undefined
    if (this.#welcome?.features.includes('marks')) this.send(helloId, [], { op: 'mark.show', mark })
  }

  showMarkWithRequest(mark: Uint8Array): void {
    this.#markDue = mark
  }

  ping(): void {
    encodePing(this.#writer, ++this.#nonce)
    this.pingedMs = this.#sent(true)
  }

  /** Ends the connection without notifying the owner; with `gently`, what was already sent still leaves. */
  close(gently = false): void {
    if (this.status === 'closed') return
    if (gently && this.status === 'ready') this.#write()
    this.status = 'closed'
    this.#wire.close(gently)
  }

  #reached(): void {
    this.connectMs ??= this.#clock.now() - this.dialedMs
  }

  #greet(): void {
    if (this.status !== 'dialing') return
    this.status = 'greeting'
    this.#reached()
    const { client, auth, behalf, from } = this.#hello
    // The address may be one that a node has named.
    const isExposed = this.#transport.isPlain === true && !isLoopback(this.address)
    if (auth !== undefined && isExposed) return this.#fail('a token is not sent without TLS')
    const relay = this.relay || undefined
    const software = 'tranca-client/0.5.0'
    const hi = { ...versions, features: [...features], client, software, auth, behalf, from, relay }
    this.send(helloId, [], { op: 'hello', hi })
    this.#flush()
  }

  /** @param isUrgent the node is judged by the time of its answer, so the program's other events must not delay it */
  #sent(isUrgent = false): number {
    if (!this.#flushing) {
      this.#flushing = true
      this.#turnMs = this.#clock.now()
      this.awaitedMs ??= this.#turnMs
      const flush = () => this.#guarded(this.#flush)
      if (isUrgent || this.#clock.endOfTurn === undefined) this.#clock.defer(flush)
      else this.#clock.endOfTurn(flush)
    }
    return this.#turnMs
  }

  readonly #flush = (): void => {
    const send = this.#beforeWrite
    this.#beforeWrite = undefined
    send?.()
    this.#flushing = false
    if (this.status === 'closed') return
    const { socketSizeMax, unsentSizeMax } = this.#limits
    if (this.#wire.backlog <= socketSizeMax) this.#write()
    else if (this.#writer.size > unsentSizeMax) {
      this.#fail(`more than ${unsentSizeMax} bytes are unsent: the node does not read`)
    }
  }

  #write(): void {
    if (this.#pongDue !== undefined) encodePong(this.#writer, this.#pongDue)
    this.#pongDue = undefined
    if (this.#writer.size > 0) this.#wire.write(this.#writer.take())
  }

  #whyClosed(): Error | undefined {
    const isPlain = this.#transport.isPlain === true
    // A node with TLS cannot say so in a way that is understood here.
    if (!isPlain || this.status !== 'greeting') return undefined
    return Object.assign(new Error('closed without an answer; the node may expect TLS'), {
      code: 'CLOSED_IN_GREETING',
    })
  }

  #fail(reason: string, cause?: unknown): void {
    if (this.status === 'closed') return
    this.status = 'closed'
    this.#wire.close()
    this.#owner.onClosed(this, new ConnectionError(this.address, reason, cause))
  }

  #onData(chunk: Buffer): void {
    if (this.status === 'closed') return
    this.heardMs = this.#clock.now()
    this.awaitedMs = undefined
    this.#owner.onHeard(this)
    try {
      this.#frames.feed(chunk)
      // The owner may close the connection while it handles a frame.
      while (!this.#isClosed()) {
        const body = this.#frames.next()
        if (body === undefined) break
        const mark = markIn(body)
        if (mark === undefined) this.#onFrame(body)
        else this.#onEvent({ event: 'mark', mark })
      }
    } catch (error) {
      // Some systems let a node with TLS answer with an alert before it closes.
      const needsTls = chunk[0] === TLS_ALERT && chunk[1] === TLS_MAJOR ? this.#whyClosed() : undefined
      if (needsTls !== undefined) this.#fail(needsTls.message, needsTls)
      else if (error instanceof ProtocolError) this.#fail(`not of this protocol: ${error.message}`, error)
      else this.#failOurselves(error)
    }
  }

  /**
   * A mistake of our own ends the connection, and its owner gets the cause. If it were thrown further, it would end an
   * application that has no call to catch it.
   */
  #failOurselves(error: unknown): void {
    this.#fail('the client failed', error)
  }

  #guarded(step: () => void): void {
    try {
      step()
    } catch (error) {
      this.#failOurselves(error)
    }
  }

  #isClosed(): boolean {
    return this.status === 'closed'
  }

  readonly #operationOf = (id: number): AnyOperation | undefined => {
    if (this.status !== 'greeting') return this.#owner.operationOf(this, id)
    return id === helloId ? helloOperation : undefined
  }

  #onFrame(body: Buffer): void {
    const frame = decodeServerFrame(body, this.#operationOf)
    switch (frame.kind) {
      case 'ok':
        if (this.status === 'greeting') this.#onWelcome((frame.value as ResultOf<'hello'>).welcome)
        else this.#owner.onAnswer(this, frame)
        return
      case 'refused':
        if (this.status === 'greeting') {
          const detail = withVersions(frame.cause, frame.detail)
          const refusal = new RefusedError('hello', frame.cause, detail)
          const { reason } = detail
          this.#fail(
            `hello was refused: ${frame.cause}${reason === undefined ? '' : ` (${reason})`}`,
            refusal,
          )
        } else this.#owner.onAnswer(this, frame)
        return
      case 'event':
        this.#onEvent(frame.event)
        return
      case 'ping':
        this.#pongDue = frame.nonce
        this.#sent()
        this.awaitedMs = undefined
        return
      case 'pong':
        this.#onPong(frame.nonce)
        return
      case 'unreadable':
        if (frame.id === 0 || this.status === 'greeting') {
          this.#fail(`a frame cannot be read: ${frame.detail.field} is ${frame.detail.value}`)
        } else this.#owner.onAnswer(this, frame)
        return
      case 'orphan':
      case 'unknown':
        return
      default:
        frame satisfies never
    }
  }

  #onWelcome(welcome: Welcome): void {
    // An earlier version would take us for ourselves, with all our rights.
    if (this.#hello.behalf !== undefined && !welcome.features.includes('behalf')) {
      return this.#fail('the node is older and cannot tell for whom this gateway speaks')
    }
    this.#welcome = welcome
    this.status = 'ready'
    this.leader = hintOf(welcome.leader)
    this.term = welcome.term
    this.leads = welcome.role === 'leader' && !welcome.draining
    this.#owner.onReady(this)
  }

  #onEvent(event: ServerEvent): void {
    if (this.status !== 'ready') return
    if (event.event === 'leader') this.#onLeader(hintOf(event), event.term)
    else if (event.event === 'draining') this.#onLeader(hintOf(event.leader))
    else this.#owner.onEvent(this, event)
  }

  #onLeader(hint: LeaderHint | undefined, term?: number): void {
    this.term = term
    this.leader = hint
    this.leads = hint !== undefined && hint.node === this.node
    this.#owner.onNews(this)
  }

  #onPong(nonce: number): void {
    if (nonce === this.#nonce) this.pingedMs = undefined
  }
}

/** The leader that a welcome, an event or the detail of a refusal names. */
export function hintOf(said: unknown): LeaderHint | undefined {
  if (typeof said !== 'object' || said === null) return undefined
  const { node, address } = said as { node?: unknown; address?: unknown }
  if (typeof node !== 'number') return undefined
  return { node, address: typeof address === 'string' ? address : undefined }
}

/** If the node and this client have no version of the protocol in common, people must read both. */
function withVersions(cause: string, detail: Detail): Detail {
  if (cause !== 'unsupportedVersion') return detail
  const [own, node] = [spanOf(versions), spanOf(detail)]
  const reason = `this client speaks version ${own} of the protocol, and the node speaks version ${node}`
  return { ...detail, own, node, reason }
}

const spanOf = ({ min, max }: Detail) => (min === max ? String(min) : `${min}-${max}`)
