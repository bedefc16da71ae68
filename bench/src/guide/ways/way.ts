/** The calls of the guide "Connect an ERP", as one client makes them. Each call has a new order. */
export interface Way {
  readonly seat: (user: string) => Promise<unknown>
  readonly lock: (user: string, order: number) => Promise<unknown>
  readonly request: (user: string, order: number, workMs: number) => Promise<unknown>
  readonly newSession?: () => Promise<void>
}

export const SEAT_MS = 30 * 60_000
export const LOCK_WAIT_MS = 5_000
export const scope = { company: '01', branch: '0101' } as const

export const CREATE_INVOICES = `CREATE TABLE invoice (
  number text, order_id int UNIQUE, company text, branch text, PRIMARY KEY (company, branch, number))`
export const FIND_INVOICE = 'SELECT number FROM invoice WHERE order_id = $1'
