import type { AnyOperation, OperationName } from './operations.ts'

/** These open or end sessions and connections, or belong to one connection; other calls stand for them. */
const notForSessions: ReadonlySet<string> = new Set<OperationName>([
  'hello',
  'session.open',
  'session.resume',
  'session.close',
  'watch.start',
  'watch.stop',
  'mark.show',
])

/** Whether a program may send it in a session. Of the operations that manage the cluster, only one that changes nothing. */
export function isForSessions({ kind, name }: AnyOperation): boolean {
  return kind === 'admin' ? name === 'license.borrowToken' : !notForSessions.has(name)
}

/** These give up things whose holders may be other tasks. */
export const endsOthers: ReadonlySet<string> = new Set<OperationName>([
  'owner.release',
  'code.release',
  'code.releaseAll',
])
