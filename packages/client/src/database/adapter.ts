/**
 * The interface to a database framework that has a pool of connections, and that begins and ends transactions itself.
 *
 * @typeParam Handle the framework's object for a transaction
 */
export interface Adapter<Handle = unknown> {
  /**
   * Runs one SQL statement without parameters. If no `transaction` is given, the statement must run on the primary
   * database and commit. Returns the rows of a SELECT, or `{ rows, rowCount }`.
   */
  run(sql: string, transaction?: Handle): Promise<unknown>
  /**
   * Runs `work` in a new transaction, and commits if `work` resolves. The result rejects unless that COMMIT has
   * succeeded. After `work` has rejected, no statement of the transaction may commit, because the numbers that it drew
   * are given to other documents.
   */
  transaction<T>(work: (transaction: Handle) => Promise<T>, options: object): Promise<T>
}
