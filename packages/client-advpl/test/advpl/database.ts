import pg from 'pg'
import type { Box, BuiltIn, Value } from './thread.ts'

/** The connection of one thread to PostgreSQL, as DBAccess offers it. Outside a transaction, each statement commits. */
export class Connection {
  readonly #client: pg.Client
  /** Transactions nest, and only the outer one commits. */
  #depth = 0
  #error = ''

  private constructor(client: pg.Client) {
    this.#client = client
  }

  static async open(address: pg.ClientConfig): Promise<Connection> {
    const client = new pg.Client(address)
    await client.connect()
    return new Connection(client)
  }

  get functions(): Readonly<Record<string, BuiltIn>> {
    return {
      begintran: async () => (this.#depth++ === 0 ? this.#run('BEGIN') : null),
      disarmtransaction: async () => {
        await this.#run('ROLLBACK')
        return this.#run('BEGIN')
      },
      endtran: async () => (--this.#depth === 0 ? this.#run('COMMIT') : null),
      intransact: () => this.#depth > 0,
      tcgetdb: () => 'POSTGRES',
      tcsqlerror: () => this.#error,
      tcsqlexec: (sql: string) => this.#run(sql),
      tcsqltoarr: (sql: string, rows: Box) => this.#run(sql, rows),
    }
  }

  /** An open transaction is rolled back, as when the thread dies. */
  close(): Promise<void> {
    return this.#client.end()
  }

  async #run(text: string, into?: Box): Promise<number> {
    try {
      const { rows, fields } = await this.#client.query<string[]>({ text, rowMode: 'array' })
      const typed = (cell: string, at: number): Value =>
        fields[at]!.dataTypeID === pg.types.builtins.NUMERIC ? Number(cell) : cell
      if (into !== undefined) into.value = rows.map((row) => row.map(typed))
      return 0
    } catch (error) {
      this.#error = String(error)
      return -19
    }
  }
}
