import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { type Installation, scriptFolder } from './installation.ts'

export interface Company {
  readonly database: string
  /** Its fiscal year. */
  readonly year: number
  /** The password of all users. */
  readonly password: string
  /** The ids of the records to which an invoice refers. */
  readonly invoice: Readonly<Record<string, number>> & { readonly company: number }
  readonly revenue: number
  readonly invoicesBefore: number
}

/** Runs company.py in a database that has Tryton's invoices. */
export async function createCompany(
  installation: Installation,
  database: string,
  logins: readonly string[],
): Promise<Company> {
  // Tryton asks a question about an invoice with a date in the future.
  const year = new Date().getUTCFullYear() - 1
  const password = randomBytes(18).toString('base64url')
  const script = [join(scriptFolder, 'company.py'), String(year), ...logins]
  const printed = await installation.run(installation.python, script, {
    DB_NAME: database,
    PASSWORD: password,
  })
  return { ...(JSON.parse(printed) as Company), database, year, password }
}
