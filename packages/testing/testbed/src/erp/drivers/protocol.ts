// What a drill and a test driver say to each other: one JSON object in each line. The drills' README describes the variables.

/**
 * - `draw`: a number. In the statements after it, `{number}` is its text, and `{emergency}` is true or false.
 * - `many`: so many numbers in one call. After it, `{rows}` is a list of `('text', id of the act)`.
 * - `fail`: the user gives up, with the error `failed`.
 * - `try`: an error of these steps is swallowed.
 * - `savepoint`: these steps, in the driver's or framework's own way. An error rolls back to the savepoint, and goes on up.
 * - `nested`: these steps, in a second call of `transaction`.
 * - `batch`: these steps in a pipeline, where the driver has one.
 * - `late`: a task that outlives the work. Its steps run after the end, with the connection and the `draw` of the work.
 * - `beside`: a task that begins at once, and that the work does not await. Its error is reported as that of a late task.
 * - `lock`: until the end of the transaction; only with emergency mode.
 */
export type Step =
  | readonly ['draw' | 'fail']
  | readonly ['sql' | 'lock', string]
  | readonly ['sleep' | 'many', number]
  | readonly ['try' | 'savepoint' | 'nested' | 'batch' | 'late' | 'beside', readonly Step[]]

/**
 * Who begins and ends the transaction.
 *
 * - `transaction`: the library, on a connection of its pool.
 * - `borrowed`: the library, on a connection that the program has taken.
 * - `draw`: the program. It verifies, commits, says whether that succeeded, and waits while it holds the connection.
 * - `hook`: a framework, or a program that does not wait.
 * - `autocommit`: nobody.
 */
export type Form = 'transaction' | 'borrowed' | 'draw' | 'hook' | 'autocommit'

/** One document of one user. A driver runs its acts side by side. */
export interface Act {
  readonly id: number
  readonly form: Form
  readonly sequence: { readonly name: string; readonly company: string; readonly width: number }
  readonly steps: readonly Step[]
  /** For `draw` and `hook`: the program has no hook before COMMIT. */
  readonly skipsVerify?: boolean
  /** For `draw` and `hook`, in TypeScript and Python: the program settles after it has released the connection and handled the error. */
  readonly settlesLast?: boolean
  /** For `draw` and `hook`, in TypeScript: `settle` gets the error that has ended the transaction. */
  readonly passesError?: boolean
  /** For `draw` and `hook`, in TypeScript: `draw` gets a function that runs SQL, in place of the connection. */
  readonly drawsByCallback?: boolean
  /** For `borrowed`: the program's connection leads there, and is not one of the library's pool. */
  readonly at?: { readonly port: number; readonly database: string }
}

export interface DriverAnswer {
  /** Of the act. The first answer has none: it says whether the driver could open its numbers. */
  readonly id?: number
  /** A code of the library, `failed`, `conflict` (a deadlock or serialization failure, in TypeScript), or `driver`. */
  readonly error?: string
  readonly message?: string
  /** What the act has drawn. Without an error, the program has seen its COMMIT succeed. */
  readonly numbers?: readonly string[]
  /** For `draw`, in TypeScript and Python: the result of each call of `settle`. */
  readonly settled?: readonly string[]
  /** In TypeScript and Python: the duration of the act in the driver. */
  readonly ms?: number
  /** The error of the late task. */
  readonly late?: string
  /** A step `try` has swallowed a deadlock or a serialization failure. */
  readonly hasHiddenConflict?: boolean
  /** The session is lost, so this process can draw no more. */
  readonly isLost?: boolean
}
