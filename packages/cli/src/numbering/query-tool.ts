import { spawnSync } from 'node:child_process'
import { printable } from '@tranca/tool'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'

const TIMEOUT_MS = 120_000
const OUTPUT_SIZE_MAX = 1 << 20
const SHOWN_LENGTH_MAX = 400

/** A query tool such as `psql` or `mariadb`, which reads statements from its standard input. */
export class QueryTool {
  readonly #context: Context
  readonly #words: readonly string[]
  #lastError = ''

  constructor(context: Context, words: readonly string[]) {
    this.#context = context
    this.#words = words
  }

  /** Runs statements and returns the output. Some tools end with 0 after an error, so the caller checks the effect. */
  run(statements: readonly string[]): string {
    const [program = '', ...args] = this.#words
    const { error, stdout, stderr } = spawnSync(program, args, {
      input: statements.map((sql) => `${sql};\n`).join(''),
      env: this.#context.io.env,
      encoding: 'utf8',
      timeout: TIMEOUT_MS,
      maxBuffer: OUTPUT_SIZE_MAX,
      windowsHide: true,
    })
    const code = (error as NodeJS.ErrnoException | undefined)?.code
    // EPIPE only means that the tool has ended before reading its input, as when it cannot connect.
    // Its stderr says why.
    if (error !== undefined && code !== 'EPIPE') throw this.failure(error.message)
    if (stderr.trim() !== '') this.#lastError = stderr
    return stdout
  }

  /**
   * Runs a query for a whole number up to 2^40, and returns undefined if it fails.
   * Each tool formats its output in its own way, so the query adds a large constant by which the result is found.
   */
  selectNumber(select: string): number | undefined {
    const output = this.run([
      `SELECT 700000000000000 + 77000000000000 + (${select}) AS found FROM tranca_numbers WHERE counter = '#database'`,
    ])
    const found = /\b77[78]\d{12}\b/.exec(output)
    return found === null ? undefined : Number(found[0]) - 777_000_000_000_000
  }

  /** Returns an error that quotes the query tool's last message. */
  failure(said = this.#lastError): Error {
    const text = printable(said.trim().replace(/\s+/g, ' ').slice(0, SHOWN_LENGTH_MAX))
    return usage(
      this.#context.texts.get('copy.toolFailed', {
        tool: printable(this.#words[0] ?? ''),
        text: text || '-',
      }),
    )
  }
}
