import { TrancaError } from '../errors.ts'
import type { Reservation } from '../numbers/sequence.ts'
import { committedNumbers } from './committed-numbers.ts'
import { causeOf, type RollbackCause } from './rollback-cause.ts'
import { type Result, report, rowOf, type Settlement } from './settle.ts'
import type { SettleParts } from './settle-queue.ts'
import type { Connection } from './sql.ts'

/**
 * The timeout for each query that checks whether a stored document has a rolled-back number. After the timeout, the
 * number is returned to the cluster without the result of that check.
 */
const CAUSE_LOOKUP_MS = 2_000

/** Tells the cluster what has become of a number, and for a rollback also its cause. */
export class NumberReports {
  readonly #parts: SettleParts
  readonly #errors = new WeakMap<Reservation, unknown>()

  constructor(parts: SettleParts) {
    this.#parts = parts
  }

  /**
   * Confirms a committed number to the cluster. Returns the string `confirmed` instead of a promise if the session has
   * queued the confirmation, to send it in the background.
   */
  confirmSoon(number: Reservation): Promise<Settlement> | 'confirmed' {
    const report = () => this.report(number, 'used')
    committedNumbers.note(this.#parts.table.id, rowOf(number))
    return number.companions.length === 0 && number.confirmSoon(report) ? 'confirmed' : report()
  }

  /**
   * Reports the outcome of a number to the cluster, which confirms the number or takes it back. Never rejects.
   *
   * @param statements the connection for the queries that find the cause of a rollback. A caller passes its own
   *   connection if it can lend it until the report has finished.
   */
  async report(
    number: Reservation,
    result: Result,
    onError = this.#parts.onError,
    statements = this.#parts.source.statements,
  ): Promise<Settlement> {
    try {
      const canLook =
        (result === 'aborted' || result === 'notCommitted') &&
        (this.#errors.has(number) || number.sequence.hasDocument)
      const cause = canLook ? await this.#causeOf(number, statements) : undefined
      return await report(this.#parts.caller, number, result, this.#parts.table.id, cause)
    } catch (error) {
      onError(error)
      return 'pending'
    }
  }

  /**
   * Stores the error that ended the number's transaction, so that the cause of the rollback can be determined later.
   */
  noteError(number: Reservation, error: unknown): void {
    if (error !== undefined) this.#errors.set(number, error)
  }

  errorOf(number: Reservation): unknown {
    return this.#errors.get(number)
  }

  async #causeOf(number: Reservation, statements: Connection): Promise<RollbackCause | undefined> {
    const { caller, table, onError } = this.#parts
    const { value, text, period, companions, sequence } = number
    const withinLookupLimit = <T>(what: string, answer: Promise<T>): Promise<T> =>
      caller.within(answer, what, { deadlineMs: CAUSE_LOOKUP_MS })
    if (sequence.hasDocument !== undefined && companions.length === 0) {
      try {
        const answer: unknown = await withinLookupLimit(
          'hasDocument',
          Promise.resolve(sequence.hasDocument({ value, text, period })),
        )
        if (typeof answer === 'boolean') return answer ? 'numberStored' : 'other'
        // Reject a result of the application's `hasDocument` callback that is not a boolean. An empty list of rows is
        // truthy, and would otherwise mean that the document exists.
        throw new TrancaError(
          'invalid',
          `hasDocument: its result is of the type ${typeof answer}: expected true or false`,
        )
      } catch (error) {
        onError(error)
      }
    }
    if (!this.#errors.has(number)) return undefined
    const connection: Connection = { run: (sql) => withinLookupLimit('query', statements.run(sql)) }
    return causeOf(this.#errors.get(number), number, table.dialect, connection)
  }
}
