import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { createSecureContext, TLSSocket } from 'node:tls'
import type { Context } from '../../context.ts'
import { signerOf } from '../authority-folder.ts'
import { readClusterSettings } from '../cluster-settings.ts'
import { PORTS } from '../configuration.ts'
import { digestOf } from '../progress.ts'
import { admit } from '../setup/admission.ts'
import { hasProvedKey, PSK_IDENTITY, type SetupRequest, setupRequestSchema } from '../setup/exchange.ts'
import { SetupStore } from '../setup/store.ts'
import { Invitations } from './invitations.ts'
import { type JoinAnswer, type JoinRequest, joinLimits, readMessage, requestSchema } from './messages.ts'

const LOOK_MS = 500

type Settings = Awaited<ReturnType<typeof readClusterSettings>>

/**
 * The server that answers joining machines, which prove themselves with a join token or the set-up secret.
 * It runs in a separate process, because it hands out the authority's key, which the member's user cannot read.
 */
export class JoinEndpoint {
  readonly #context: Context
  readonly #folder: string
  readonly #invitations: Invitations
  readonly #setup: SetupStore
  /** How many unknown join tokens each IP address has sent. */
  readonly #failures = new Map<string, number>()
  /** The end of the latest invitation. When it changes, the counts of unknown tokens are reset. */
  #endsMs = 0

  constructor(context: Context, folder: string) {
    this.#context = context
    this.#folder = folder
    this.#invitations = new Invitations(folder)
    this.#setup = new SetupStore(folder)
  }

  /** Listens while `isWanted` is true: by default, until this member's last invitation has ended or was deleted. */
  async serve(
    host: string,
    isWanted = () => this.#context.io.now() < this.#invitations.endsMs,
  ): Promise<void> {
    const server = createServer({ pauseOnConnect: true }, (socket) => void this.#accept(socket))
    server.maxConnections = joinLimits.connectionsMax
    await once(server.listen(PORTS.join, host), 'listening')
    while (isWanted()) await delay(LOOK_MS)
    server.close()
  }

  async #accept(plain: Socket): Promise<void> {
    const from = plain.remoteAddress ?? '?'
    const timer = setTimeout(() => plain.destroy(), joinLimits.connectionMs)
    plain.on('error', () => plain.destroy()).once('close', () => clearTimeout(timer))
    let isProbe = () => false
    try {
      // Read the key and the settings for each connection, because they may have changed since the start.
      const key = this.#setup.read('identity')?.key
      const member = await this.#member().catch((error: unknown) => {
        // A machine that is not a member yet has no settings, but with the set-up secret it still reports its state.
        if (key === undefined) throw error
      })
      const options = {
        isServer: true,
        secureContext: createSecureContext({ ...member?.pair, minVersion: 'TLSv1.3' }),
        pskCallback: (_: unknown, identity: string) =>
          key !== undefined && identity === PSK_IDENTITY ? Buffer.from(key, 'hex') : null,
      }
      const socket = new TLSSocket(plain, options)
      isProbe = () => plain.bytesRead === 0
      socket.on('error', () => socket.destroy())
      const message = await readMessage(socket, joinLimits.requestSizeMax)
      const answer = hasProvedKey(socket)
        ? await this.#handleSetup(setupRequestSchema.parse(message), from)
        : this.#handleToken(message, from, member!.settings)
      socket.resume().end(`${JSON.stringify(answer)}\n`)
    } catch (error) {
      // Do not log a connection that has sent nothing, such as a port check.
      if (!isProbe()) this.#log(from, (error as Error).message)
      plain.destroy()
    }
  }

  async #member() {
    const settings = await readClusterSettings(this.#context, this.#folder)
    const { cert, key } = settings.config.tls!
    const chain = `${readFileSync(cert, 'utf8')}\n${signerOf(settings.secrets.authority).cert}`
    return { settings, pair: { cert: chain, key: readFileSync(key) } }
  }

  async #handleSetup(request: SetupRequest, from: string): Promise<object> {
    if (request.action === 'report') return this.#setup.report(this.#context.io.now())
    const answer = await admit(this.#context, this.#setup, request)
    this.#log(from, 'refused' in answer ? answer.refused : request.action)
    return answer
  }

  #handleToken(message: unknown, from: string, settings: Settings): JoinAnswer {
    const request = requestSchema.safeParse(message)
    const answer = request.success ? this.#answer(request.data, from, settings) : this.#unknown(from)
    this.#log(from, 'refused' in answer ? answer.refused : request.data!.action)
    return answer
  }

  /** Answers a request with a join token. It is synchronous, so two machines cannot both redeem one token. */
  #answer({ action, claim, secret }: JoinRequest, from: string, { secrets, template }: Settings): JoinAnswer {
    const { endsMs } = this.#invitations
    if (endsMs !== this.#endsMs) this.#failures.clear()
    this.#endsMs = endsMs
    if ((this.#failures.get(from) ?? 0) >= joinLimits.failuresMax) return { refused: 'joinAttempts' }
    const invitation = this.#invitations.find(secret)
    const nowMs = this.#context.io.now()
    if (invitation === undefined) return this.#unknown(from)
    const usedBy = claim && digestOf(claim)
    if (invitation.isUsed && (usedBy === undefined || usedBy !== invitation.usedBy))
      return { refused: 'joinTokenUsed' }
    if (nowMs >= invitation.endsMs) return { refused: 'joinTokenExpired' }
    const { generation, id, members } = invitation
    if (action === 'preview') return { id, members, generation, template, nowMs }
    this.#invitations.save(secret, { ...invitation, isUsed: true, usedBy })
    return secrets
  }

  #unknown(from: string): JoinAnswer {
    const [oldest] = this.#failures.keys()
    if (this.#failures.size >= joinLimits.addressesMax) this.#failures.delete(oldest!)
    this.#failures.set(from, (this.#failures.get(from) ?? 0) + 1)
    return { refused: 'joinTokenUnknown' }
  }

  #log(from: string, outcome: string): void {
    this.#context.out.jsonLine({ time: this.#context.io.now(), from, outcome })
  }
}
