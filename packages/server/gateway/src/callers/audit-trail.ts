import { isIP } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { type Admin, RefusedError, type RequestOf } from '@tranca/client'
import type { Exchange } from '@tranca/http'
import { fitted, formatActor, type Note, NoteQueue, parseActor } from '@tranca/messages'
import type { Logger } from 'pino'

type Kind = RequestOf<'history.note'>['kind']

export interface AuditEvent {
  readonly kind: Kind
  /** The verified name of the person who performed the action. An event for a refused sign-in has no such name. */
  readonly who?: string
  /**
   * The name of the person that the audit event is about. For a refused sign-in, give **only a name that is known to
   * exist**: people sometimes type their password into the name field, and a line of the audit trail cannot be deleted.
   */
  readonly name?: string
  readonly value?: string
  readonly reason?: string
}

const RETRY_MS = 1_000
/**
 * The time limit for sending one audit event to the leader. The limit is long because an event that is sent again after
 * a timeout may be recorded twice.
 */
const DEADLINE_MS = 3_600_000
const LAST_WAIT_MS = 500

/**
 * Returns the IP address of the request's socket, or undefined if the socket has none. Headers such as
 * `X-Forwarded-For` are ignored, because a caller can write anything in them.
 */
export function addressOf({ request }: Exchange): string | undefined {
  const address = request.socket.remoteAddress?.replace(/^::ffff:/, '')
  return address !== undefined && isIP(address) !== 0 ? address : undefined
}

/**
 * Sends this gateway's audit events, such as sign-ins, to the cluster's history. The events are queued and sent in the
 * background, so no HTTP request waits for them. Sending is retried across a failover.
 */
export class AuditTrail {
  readonly #admin: () => Promise<Admin>
  readonly #logger: Logger
  readonly #queue = new NoteQueue<Kind>()
  readonly #closed = new AbortController()
  #sending: Promise<void> | undefined
  #hasWarned = false

  /** @param admin returns a connection to the cluster that has the gateway's own rights */
  constructor(admin: () => Promise<Admin>, logger: Logger) {
    this.#admin = admin
    this.#logger = logger
  }

  /** Queues an audit event for the cluster's history, with the IP address of the HTTP request. Never throws. */
  record(exchange: Exchange, { kind, who = '', name = '', value = '', reason = '' }: AuditEvent): void {
    const by = formatActor({ who, program: 'gateway', from: addressOf(exchange) ?? '' })
    const texts = { name: fitted(name), value: fitted(value), reason: fitted(reason) }
    this.#queue.add({ kind, by, ...texts, count: 1, firstMs: performance.now() })
    this.#sending ??= this.#sendAll()
  }

  async close(): Promise<void> {
    const { signal } = this.#closed
    await Promise.race([this.#sending, pause(LAST_WAIT_MS, undefined, { signal }).catch(() => {})])
    this.#closed.abort()
  }

  async #sendAll(): Promise<void> {
    const { signal } = this.#closed
    for (let [note] = this.#queue.take(1); note !== undefined; [note] = this.#queue.take(1)) {
      while (!(await this.#trySend(note))) await pause(RETRY_MS, undefined, { signal }).catch(() => {})
    }
    this.#sending = undefined
  }

  /**
   * Tries once to send an audit event to the cluster. Returns false if the attempt should be retried. Returns true if
   * the event was recorded or permanently refused, or if the audit trail is closed.
   */
  async #trySend({ by, firstMs, ...note }: Note<Kind>): Promise<boolean> {
    const { signal } = this.#closed
    if (signal.aborted) return true
    const { who, from } = parseActor(by)
    try {
      const admin = await this.#admin()
      const ageMs = Math.round(performance.now() - firstMs)
      await admin.request(
        { op: 'history.note', ...note, who, from, ageMs },
        { signal, deadlineMs: DEADLINE_MS },
      )
      return true
    } catch (error) {
      // A retry cannot help if the cluster refuses the event with any code but `busy`. Nor can a retry help after a 401,
      // which means that the gateway itself has no credentials.
      const isFinal =
        error instanceof RefusedError ? error.code !== 'busy' : (error as { status?: number }).status === 401
      if (isFinal && !this.#hasWarned)
        this.#logger.warn({ err: error }, 'the history does not take the sign-ins of this gateway')
      this.#hasWarned ||= isFinal
      return isFinal
    }
  }
}
