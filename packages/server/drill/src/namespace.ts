import { createHash, randomBytes } from 'node:crypto'
import {
  type Admin,
  RefusedError,
  type ResultOf,
  type Session,
  type SessionOptions,
  TrancaError,
  withSession,
} from '@tranca/client'
import { DRILL_NAMESPACE_PREFIX, isDrillNamespace } from '@tranca/messages/internal'
import { limits } from './limits.ts'
import type { Leftover } from './report.ts'
import { SCOPE, sequenceSpecs } from './tasks.ts'
import { waitFor } from './waiting.ts'

// These request fields select a whole namespace instead of one sequence.

const TENANT = { name: '*', isTenant: true } as const

/** The connections with which a drill reads and removes namespaces. */
export interface Access {
  readonly admin: Admin
  readonly connection: Omit<SessionOptions, 'namespace'> & { readonly deadlineMs: number }
  /**
   * This callback runs once for each namespace that cannot be removed yet, because a session that a drill has left open
   * in it must expire first.
   */
  readonly onRemovalWaits: (namespace: string, withinMs: number) => void
}

export function newNamespace(): string {
  return DRILL_NAMESPACE_PREFIX + randomBytes(6).toString('hex')
}

export function sequencesOf(namespace: string): { readonly fast: string; readonly gapless: string } {
  return { fast: `${namespace}.fast`, gapless: `${namespace}.gapless` }
}

export async function defineSequences(session: Session, deadlineMs: number): Promise<void> {
  const names = sequencesOf(session.namespace)
  for (const kind of ['fast', 'gapless'] as const) {
    const request = { op: 'sequence.define', name: names[kind], spec: sequenceSpecs[kind] } as const
    await session.request(request, { deadlineMs })
  }
}

/** Returns the state of the drill's counter in the sequence `name`, or undefined if that sequence does not exist. */
export async function counterOf(
  admin: Admin,
  namespace: string,
  name: string,
): Promise<ResultOf<'sequence.get'> | undefined> {
  try {
    return await admin.request({ op: 'sequence.get', namespace, name, scope: SCOPE })
  } catch (error) {
    if (error instanceof RefusedError && error.code === 'unknownSequence') return undefined
    throw error
  }
}

/**
 * Removes the namespace of this drill, after waiting for any lost session in it to expire. Returns a description of the
 * namespace if it could not be removed.
 */
export async function removeOwn(access: Access, namespace: string): Promise<Leftover | undefined> {
  const cause = await removeWhenIdle(access, namespace, async () => false)
  // The cause `empty` means that the namespace had nothing to remove. That is no failure, because another drill may
  // have removed the namespace a moment ago.
  return cause === undefined || cause === 'empty' ? undefined : { kind: 'namespace', name: namespace, cause }
}

/**
 * Removes the namespaces that earlier drills have left, and leaves those of running drills alone.
 *
 * @returns the names of the removed namespaces
 */
export async function removeEarlier(access: Access, own: string): Promise<string[]> {
  const removed: string[] = []
  try {
    for await (const namespace of drillNamespaces(access.admin)) {
      if (namespace === own) continue
      // A namespace belongs to a running drill if the next number of its fast sequence keeps changing. Open sessions
      // prove nothing, because the sessions of a killed drill stay open until they expire.
      const lastOf = async () => (await counterOf(access.admin, namespace, sequencesOf(namespace).fast))?.next
      let first: string | undefined
      const isInUse = async () => {
        const last = await lastOf()
        first ??= last
        return last === undefined || last !== first
      }
      if ((await removeWhenIdle(access, namespace, isInUse)) === undefined) removed.push(namespace)
    }
  } catch (error) {
    // A failure to remove the namespaces of other drills must not affect this drill's report. The next run tries again.
    if (!(error instanceof TrancaError)) throw error
  }
  return removed
}

async function* drillNamespaces(admin: Admin): AsyncGenerator<string> {
  let after: string | undefined
  do {
    const page: ResultOf<'namespace.list'> = await admin.request({
      op: 'namespace.list',
      ...(after !== undefined && { after }),
    })
    yield* page.namespaces.filter(isDrillNamespace)
    after = page.next
  } while (after !== undefined)
}

/**
 * Removes a namespace. If sessions or reservations prevent that, it waits for them to expire, unless `isInUse` reports
 * that a running drill uses the namespace.
 *
 * @returns a code that says why, if the namespace was not removed
 */
async function removeWhenIdle(
  access: Access,
  namespace: string,
  isInUse: () => Promise<boolean>,
): Promise<string | undefined> {
  let cause: string | undefined
  const isSettled = async (): Promise<boolean> => {
    try {
      cause = (await reasonToKeep(access.admin, namespace)) ?? (await remove(access, namespace))
      return true
    } catch (error) {
      if (!(error instanceof TrancaError)) throw error
      cause = error.code
      const isBusy = ['session', 'reserved', 'inDoubt'].includes(String(error.detail.obstacle))
      return !isBusy || (await isInUse())
    }
  }
  if (await waitFor(isSettled, limits.calmMs)) return cause
  access.onRemovalWaits(namespace, limits.removalWaitMs)
  await waitFor(isSettled, limits.removalWaitMs)
  return cause
}

/**
 * Returns the reason not to remove a namespace, if there is one: it has data that no drill has created, or it is empty.
 * The name of the namespace alone never allows a removal. A drill's sequences are recognized by their names, which
 * repeat the random name of the namespace.
 *
 * @throws RefusedError `removalRefused` while the namespace has a session
 */
async function reasonToKeep(
  admin: Admin,
  namespace: string,
): Promise<'foreignContent' | 'empty' | undefined> {
  const own: readonly string[] = Object.values(sequencesOf(namespace))
  const { names, sequences, semaphores, databases, next } = await admin.request({
    op: 'sequence.removal',
    namespace,
    ...TENANT,
  })
  const hasOthers = semaphores + databases > 0 || sequences > own.length || next !== undefined
  if (hasOthers || names.some((name) => !own.includes(name))) return 'foreignContent'
  return sequences === 0 ? 'empty' : undefined
}

async function remove({ connection }: Access, namespace: string): Promise<undefined> {
  const within = { deadlineMs: connection.deadlineMs }
  await withSession({ ...connection, namespace }, async (session) => {
    const closed = await session.request({ op: 'sequence.close', ...TENANT }, within)
    // `sequence.remove` requires the hash of an export of the sequences' audit records. No real document uses the
    // drill's numbers, so the drill exports nothing and sends the hash of empty input.
    const request = { op: 'sequence.remove', ...TENANT, ...closed, digest: EMPTY_DIGEST } as const
    let after: string | undefined
    do {
      after = (await session.request({ ...request, ...(after !== undefined && { after }) }, within)).next
    } while (after !== undefined)
    // `reuse` frees the namespace's name. The cluster would otherwise remember the removed name permanently.
    await session.request({ op: 'sequence.close', ...TENANT, reuse: true }, within)
  })
  return undefined
}

const EMPTY_DIGEST = createHash('sha256').digest('hex')
