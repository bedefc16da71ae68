import { transactionEnded } from './mistakes.ts'

/** The names of the methods with which the database drivers run SQL. */
const STATEMENTS: ReadonlySet<PropertyKey> = new Set([
  'query',
  'execute',
  'executeMany',
  'exec',
  'prepare',
  'run',
  'get',
  'all',
])

/**
 * Wraps a driver's connection for the callback of one transaction, so that statements throw once `admits` returns
 * false. A task that the callback has started may outlive the callback, as the other tasks in a `Promise.all` do when
 * one fails. Without the wrapper, that task's statement would commit by itself, or in the transaction of the
 * connection's next user.
 */
export function guarded<Handle extends object>(
  connection: Handle,
  admits: (method: string) => boolean,
): Handle {
  return new Proxy(connection, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name)
      if (typeof value !== 'function' || name === 'constructor') return value
      return (...args: unknown[]): unknown => {
        if (STATEMENTS.has(name) && !admits(String(name))) throw transactionEnded(String(name))
        const result = Reflect.apply(value, target, args)
        const isPrepared = name === 'prepare' && result instanceof Promise
        return isPrepared ? result.then((statement) => guarded(statement, admits)) : result
      }
    },
    set: (target, name, value) => Reflect.set(target, name, value),
  })
}
