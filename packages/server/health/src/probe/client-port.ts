import { randomBytes } from 'node:crypto'
import type { Socket } from 'node:net'
import {
  decodeServerFrame,
  encodePing,
  encodeRequest,
  type FieldsOf,
  FrameReader,
  limits,
  type OperationName,
  operations,
  type ResultOf,
  type ServerFrame,
  versions,
  Writer,
} from '@tranca/protocol'
import { openSocket } from './open-socket.ts'
import {
  judgeLicense,
  type ProbeOptions,
  type ProbeResult,
  SESSION_TTL_MS,
  StepError,
  Steps,
  systemFailure,
} from './steps.ts'

/**
 * Probes the client port of one member, once. Does not use the client library, which would retry at other members and
 * so hide the step that fails.
 */
export function probeClientPort(options: ProbeOptions): Promise<ProbeResult> {
  const { as, client, relay, token: auth } = options
  const steps = new Steps(options)
  return steps.run(async () => {
    const wire = new ProbeConnection(await openSocket(steps, options))
    if (as.kind === 'member' && !as.canLogIn) return wire.ping()
    await steps.step('login', async () => {
      const behalf = as.kind === 'member' ? as.behalf : undefined
      const { welcome } = await wire.ask('hello', { hi: { ...versions, client, auth, behalf, relay } })
      if (as.kind === 'member' && welcome.cluster !== as.cluster) throw new StepError('otherCluster')
      steps.found.member = welcome.name
    })
    const key = randomBytes(limits.sessionKeySize)
    if (as.kind === 'member') {
      return steps.step('write', async () => {
        await commitNothing(wire, key)
        const { http } = (await wire.ask('status', {})).status
        if (http !== undefined) steps.found.http = http
      })
    }
    const { namespace, feature } = as
    await steps.step('session', () =>
      wire.ask('session.open', { key, namespace, client, installation: 'production', ttlMs: SESSION_TTL_MS }),
    )
    await steps.step('write', () => wire.ask('session.close', {}))
    steps.found.health = (await wire.ask('health', {})).health
    await steps.step('license', async () =>
      judgeLicense(
        steps,
        await (feature ? wire.ask('license.explain', feature) : wire.ask('license.validity', {})),
      ),
    )
  })
}

/**
 * Tests that the cluster can commit a write, without changing any state. Asks to resume session 0, which never exists.
 * Only the ledger sends the expected refusal, after a majority has the request on disk.
 */
async function commitNothing(wire: ProbeConnection, key: Uint8Array): Promise<void> {
  try {
    await wire.ask('session.resume', { session: 0, key, outstanding: [] })
  } catch (error) {
    if (!(error instanceof StepError) || error.code !== 'sessionUnknown') throw error
  }
}

/** A minimal client of the binary protocol on one socket. It supports one request at a time. */
class ProbeConnection {
  readonly #socket: Socket
  readonly #frames = new FrameReader()
  readonly #writer = new Writer()
  #nextId = 0
  #pendingOperation: OperationName | undefined
  #waiting: { resolve(value: unknown): void; reject(error: Error): void } | undefined
  #failure: StepError | undefined

  constructor(socket: Socket) {
    this.#socket = socket
    socket.on('data', (chunk: Buffer) => this.#receive(chunk))
    socket.on('error', (error) => this.#fail(systemFailure(error)))
    socket.on('close', () => this.#fail(new StepError('closed')))
  }

  ask<N extends OperationName>(name: N, fields: FieldsOf<N>): Promise<ResultOf<N>> {
    this.#pendingOperation = name
    encodeRequest(this.#writer, name, this.#nextId++, [], fields)
    return this.#send() as Promise<ResultOf<N>>
  }

  /** Sends a ping and waits for the pong. A member answers a ping even before the client has logged in with `hello`. */
  async ping(): Promise<void> {
    encodePing(this.#writer, 1)
    await this.#send()
  }

  #send(): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#failure) return reject(this.#failure)
      this.#waiting = { resolve, reject }
      this.#socket.write(this.#writer.take())
    })
  }

  #receive(chunk: Buffer): void {
    try {
      this.#frames.feed(chunk)
      for (let body = this.#frames.next(); body !== undefined; body = this.#frames.next())
        this.#handleFrame(
          decodeServerFrame(body, () => this.#pendingOperation && operations[this.#pendingOperation]),
        )
    } catch {
      this.#fail(new StepError('otherProgram'))
    }
  }

  #handleFrame(frame: ServerFrame): void {
    if (frame.kind === 'ok') this.#waiting?.resolve(frame.value)
    else if (frame.kind === 'pong') this.#waiting?.resolve(undefined)
    else if (frame.kind === 'unreadable') this.#fail(new StepError('otherProgram'))
    else if (frame.kind === 'refused') {
      const { cause, detail } = frame
      const leader = (detail.leader as { address?: string } | undefined)?.address
      // Some refusals have a more exact reason in `detail.why`. Prefer it to the general cause.
      const error = new StepError(typeof detail.why === 'string' ? detail.why : cause, { leader })
      // A member that has no capacity for the connection sends a refusal with id 0, without waiting for a request.
      // Treat that as a failure of the whole connection.
      if (frame.id === 0) this.#fail(error)
      else this.#waiting?.reject(error)
    }
  }

  #fail(error: StepError): void {
    this.#failure ??= error
    this.#waiting?.reject(this.#failure)
  }
}
