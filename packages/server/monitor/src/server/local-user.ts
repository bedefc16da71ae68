import { createHash } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { type Admin, type RequestOf, type ResultOf, TrancaError } from '@tranca/client'
import type { Person } from '@tranca/gateway'

/** How long a sign-in waits for a leader. An ordinary election is over within this time. */
const LEADER_WAIT_MS = 2_000

export interface LocalUser {
  /** The hash of the user's password, or empty if there is no such user. */
  readonly hash: string
  readonly person: Person
}

interface Reader {
  request(request: RequestOf<'user.password'>): Promise<ResultOf<'user.password'>>
}

export const markOf = (hash: string): string => createHash('sha256').update(hash).digest('base64')

/** Reads a local user from the leader. */
export async function readUser(admin: Reader, name: string): Promise<LocalUser> {
  const { role, password } = await admin.request({ op: 'user.password', name })
  return { hash: password, person: { who: { name, role }, mark: markOf(password) } }
}

/** Without a leader, the user comes from a member's copy and is provisional. A leader that is only slow is waited for. */
export async function readUserOrCopy(
  admin: Admin,
  name: string,
  waitMs: number = LEADER_WAIT_MS,
): Promise<LocalUser> {
  const done = new AbortController()
  const { signal } = done
  const confirmed = readUser({ request: (request) => admin.request(request, { signal }) }, name)
  const copied = async (): Promise<LocalUser> => {
    await pause(waitMs, undefined, { signal })
    return (await readCopy(admin, name)) ?? copied()
  }
  return Promise.race([confirmed, copied()]).finally(() => done.abort())
}

/** Reads a local user from the newest reachable copy of the ledger. Undefined if a member leads, or none can answer. */
async function readCopy(admin: Admin, name: string): Promise<LocalUser | undefined> {
  const members = (await admin.statusOfAll()).flatMap((report) => (report.ok ? [report] : []))
  const [newest] = members.toSorted((one, other) => other.status.applied - one.status.applied)
  if (newest === undefined || members.some(({ status }) => status.role === 'leader')) return undefined
  try {
    const { password } = await admin.ask<'node.password'>(newest.address, { op: 'node.password', name })
    return {
      hash: password,
      person: { who: { name, role: 'monitor' }, mark: markOf(password), isProvisional: true },
    }
  } catch (error) {
    // The member has gone away meanwhile, or refuses the question.
    if (error instanceof TrancaError) return undefined
    throw error
  }
}
