import { Admin, type AdminOptions } from './admin/admin.ts'
import { ADMIN, CONNECT, checkConnectOptions, SESSION } from './known-options.ts'
import type { SessionOptions } from './options.ts'
import type { CallOptions } from './session/caller.ts'
import { isRoleTooLow } from './session/needing.ts'
import { Session } from './session/session.ts'

/**
 * Opens a session and waits until it is open.
 *
 * @throws RangeError for an option that is unknown or out of range
 * @throws DeadlineError after `deadlineMs` (default 30 s), with the last status or error of each node address
 * @throws AbortedError, RefusedError
 */
export async function connect(options: SessionOptions & CallOptions): Promise<Session> {
  const { emergency, ...others } = options as typeof options & { readonly emergency?: unknown }
  // A single session has no emergency mode. Ignoring the option would show only in the next outage.
  if (emergency !== undefined) {
    throw new RangeError(
      'emergency: given to connect, expected new Connector({ emergency }), with emergency.database for numbers and locks',
    )
  }
  checkConnectOptions(others, CONNECT)
  const { signal, deadlineMs = 30_000 } = options
  const session = new Session(options)
  return whenReady(session, session.opened({ signal, deadlineMs }))
}

/**
 * Opens a session, runs `work` with it, and then closes the session. `work` runs even if the client's role is too low
 * to open a session. Its first request is then refused, and the refusal names the role that this request needs.
 *
 * @param options `deadlineMs` limits the opening and the closing of the session, but not `work`
 * @throws the same errors as {@link connect}, and any error of `work`
 */
export async function withSession<T>(
  options: SessionOptions & CallOptions,
  work: (session: Session) => Promise<T>,
): Promise<T> {
  checkConnectOptions(options, CONNECT)
  const { deadlineMs = 30_000, signal } = options
  const session = new Session(options)
  const opened = session.opened({ signal, deadlineMs }).catch((error: unknown) => {
    if (!isRoleTooLow(error)) throw error
  })
  await whenReady(session, opened)
  try {
    return await work(session)
  } finally {
    await session.close({ deadlineMs })
  }
}

async function whenReady(session: Session, ready: Promise<unknown>): Promise<Session> {
  try {
    await ready
    return session
  } catch (error) {
    await session.close({ deadlineMs: 0 })
    throw error
  }
}

/**
 * Starts to open a session, and returns it without waiting. You can make requests immediately; they wait until the
 * session is open.
 */
export function openSession(options: SessionOptions): Session {
  checkConnectOptions(options, SESSION)
  return new Session(options)
}

/** Connects to a cluster to read and manage it, without a session. */
export function openAdmin(
  addresses: string | readonly string[],
  options: Omit<AdminOptions, 'addresses'> = {},
): Admin {
  checkConnectOptions(options, ADMIN)
  return new Admin({ ...options, addresses })
}
