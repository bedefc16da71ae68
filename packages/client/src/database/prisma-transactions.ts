import { isRolledBack } from './driver-errors.ts'
import { transactionEnded } from './mistakes.ts'
import { type Foreign, has } from './shape.ts'

// This file makes the calls of a Prisma transaction, and its COMMIT or ROLLBACK, run one after another. Prisma checks
// that a transaction is open only when a call begins, and a nested write is one call with several statements. The
// statements that follow a ROLLBACK would commit by themselves. Prisma's transaction timeout would not wait for the
// running call, so a timer in this file replaces it. All this applies to every transaction of the Prisma client,
// because any of them may draw a number later.

/**
 * The longest delay that a Node.js timer accepts. It is passed to Prisma as the transaction timeout, to disable
 * Prisma's own timer.
 */
const NEVER_MS = 2 ** 31 - 1
/**
 * The longest time that a ROLLBACK waits for a statement that has timed out in `pg` but is still running on the server.
 */
const BUSY_MS = 60_000
const PROBE = { action: 'executeRaw', query: { arguments: { query: 'SELECT 1', parameters: '[]' } } }

/**
 * Prisma's reference to a transaction or a savepoint. A savepoint has the same `id` as its transaction, but a different
 * `payload` object.
 */
interface Scope {
  readonly id: string
  readonly payload: object
}

/** The original methods of Prisma's engine, from before this library wrapped them. */
interface Engine {
  transaction(action: string, headers: object, given: object): Promise<Scope>
  request(query: object, options: object): Promise<unknown>
}

class OrderedTransaction {
  readonly scope: Scope
  readonly #engine: Engine
  readonly #timer: NodeJS.Timeout
  readonly #undone = new WeakSet<object>()
  #last: Promise<unknown> = Promise.resolve()
  #savepoints = 0
  #expiredMs: number | undefined
  #rolledBack: unknown
  #isBusy = false

  constructor(engine: Engine, scope: Scope, timeoutMs: number) {
    this.#engine = engine
    this.scope = scope
    this.#timer = setTimeout(() => {
      this.#expiredMs = timeoutMs
      this.end('rollback', {}, scope).catch(() => undefined)
    }, timeoutMs).unref()
  }

  call(scope: Scope, send: () => Promise<unknown>): Promise<unknown> {
    return this.#inTurn(async () => {
      if (this.#rolledBack !== undefined) throw this.#rolledBack
      if (this.#undone.has(scope.payload)) throw transactionEnded('query')
      const result = await send()
      // A Prisma batch returns its errors as elements of the result instead of throwing them, so inspect each element.
      if (Array.isArray(result)) for (const one of result) if (one instanceof Error) this.#recordError(one)
      return result
    })
  }

  savepoint(begin: () => Promise<Scope>): Promise<Scope> {
    return this.#inTurn(async () => {
      const scope = await begin()
      this.#savepoints += 1
      return scope
    })
  }

  end(action: string, headers: object, scope: Scope): Promise<unknown> {
    const send = () => this.#engine.transaction(action, headers, scope)
    if (scope === this.scope) clearTimeout(this.#timer)
    return this.#inTurn(async () => {
      await this.#whenIdle()
      if (scope === this.scope) {
        for (; this.#savepoints > 0; this.#savepoints -= 1) await send().catch(() => undefined)
      } else {
        this.#savepoints -= 1
        if (action === 'rollback') this.#undone.add(scope.payload)
      }
      return send()
    })
  }

  /**
   * Waits until the connection has finished a statement that exceeded the `query_timeout` of `pg`. A ROLLBACK queued
   * behind that statement would time out and be dropped too, and Prisma would return the connection to the pool with
   * the transaction open.
   */
  async #whenIdle(): Promise<void> {
    for (const endMs = performance.now() + BUSY_MS; this.#isBusy && performance.now() < endMs;) {
      this.#isBusy = false
      await this.#engine.request(PROBE, { interactiveTransaction: this.scope }).catch(this.#recordError)
    }
  }

  #inTurn<T>(step: () => Promise<T>): Promise<T> {
    const result = this.#last.then(step)
    this.#last = result.catch(this.#recordError)
    return result
  }

  readonly #recordError = (error: Foreign): void => {
    if (isRolledBack(error)) this.#rolledBack = error
    // Detect the query timeout of `pg` by its message, because that error has no code.
    this.#isBusy ||= error?.message === 'Query read timeout'
    if (error?.code !== 'P2028' || this.#expiredMs === undefined) return
    error.message = `Transaction API error: A call cannot be executed on an expired transaction. The timeout for this transaction was ${this.#expiredMs} ms.`
    error.meta = { ...error.meta, timeout: this.#expiredMs }
  }
}

const ordered = new WeakSet<object>()

/**
 * Patches a Prisma client so that none of its transactions ends in the middle of a call. Does nothing for a client
 * without a driver adapter, whose transactions run outside the patched code.
 */
export function orderTransactions({ _engine: engine, _engineConfig: config }: Foreign): void {
  if (!config?.adapter || !has(engine, 'transaction', 'request', 'requestBatch') || ordered.has(engine))
    return
  ordered.add(engine)
  const own: Engine = { transaction: engine.transaction.bind(engine), request: engine.request.bind(engine) }
  const open = new Map<string, OrderedTransaction>()
  for (const name of ['request', 'requestBatch']) {
    const send = engine[name].bind(engine)
    engine[name] = (query: unknown, options: Foreign) => {
      const scope = options.interactiveTransaction ?? options.transaction?.options
      return open.get(scope?.id)?.call(scope, () => send(query, options)) ?? send(query, options)
    }
  }
  engine.transaction = async (action: string, headers: object, given: Foreign) => {
    const known = open.get(given.newTxId ?? given.id)
    const begin = async (): Promise<Scope> => {
      const scope = await own.transaction(action, headers, { ...given, timeout: given.timeout && NEVER_MS })
      return { ...scope, payload: scope.payload ?? {} }
    }
    // Track only interactive transactions. Prisma's engine begins the transaction of a batch by itself, without
    // headers, and no number can be drawn in such a transaction.
    if (action === 'start' && given.newTxId === undefined && Object.keys(headers).length > 0) {
      const scope = await begin()
      open.set(scope.id, new OrderedTransaction(own, scope, given.timeout))
      return scope
    }
    if (known === undefined) return own.transaction(action, headers, given)
    if (action === 'start') return known.savepoint(begin)
    return known.end(action, headers, given).finally(() => given === known.scope && open.delete(given.id))
  }
}

/**
 * Sets, releases or rolls back a savepoint through Prisma's mechanism for nested transactions. Prisma sends all other SQL as
 * prepared statements, and MySQL cannot prepare savepoint statements.
 */
export async function runSavepoint(transaction: Foreign, sql: string): Promise<void> {
  const { _engine: engine, _engineConfig: config } = transaction
  const { id } = await transaction._createPrismaPromise((scope: Scope) => scope)
  if (sql.startsWith('RELEASE')) await engine.transaction('commit', {}, { id })
  else if (sql.startsWith('ROLLBACK')) await engine.transaction('rollback', {}, { id, payload: {} })
  else await engine.transaction('start', {}, { ...config.transactionOptions, newTxId: id })
}
