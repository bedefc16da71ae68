import type { AnyOperation, OperationName } from '../operations.ts'

/**
 * The operations that a program cannot send directly through a session. They open or close sessions and connections, or
 * belong to one connection. The library sends them itself when the program uses the corresponding methods.
 */
const notForSessions: ReadonlySet<string> = new Set<OperationName>([
  'hello',
  'session.open',
  'session.resume',
  'session.close',
  'watch.start',
  'watch.stop',
  'mark.show',
])

/**
 * Returns true if a program may send the operation through a session. The only administrative operation that is allowed
 * is `license.borrowToken`, which changes nothing.
 */
export function isForSessions({ kind, name }: AnyOperation): boolean {
  return kind === 'admin' ? name === 'license.borrowToken' : !notForSessions.has(name)
}

/** The operations that release resources which other tasks of the same owner may still be using. */
export const endsOthers: ReadonlySet<string> = new Set<OperationName>([
  'owner.release',
  'code.release',
  'code.releaseAll',
])
