import { transactionEnded } from './mistakes.ts'

/** The methods by which the drivers run SQL. */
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
 * The driver's connection, for the work of one transaction. A task of that work may outlive it, as the others in a
 * `Promise.all` do when one fails. Its statement would then commit alone, or in the transaction of the next caller.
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
