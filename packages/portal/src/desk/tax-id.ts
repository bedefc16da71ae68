import { isCnpj, plainCnpj } from '@tranca/license-key/cnpj'
import { FieldError } from '@tranca/license-key/shape'
import { sql } from 'kysely'
import type { Db } from '../store/store.ts'
import type { Tables } from '../store/tables.ts'

const cnpjForm = /^(\w{2}\.\w{3}\.\w{3}\/\w{4}-\w{2}|\d{8}\/?\d{4}-?\d{2})$/
const otherForm = /^(?=.*\d)[\p{L}\d ./&_-]+$/u

/**
 * Checks the tax id of a new company. An id that is written like a CNPJ needs the right check digits. A company of another
 * country has an id of another form, with at least one digit.
 *
 * @throws FieldError
 */
export function checkTaxId(taxId: string, field: string): void {
  if (cnpjForm.test(taxId) ? isCnpj(plainCnpj(taxId)) : otherForm.test(taxId)) return
  throw new FieldError(field, taxId, 'a CNPJ with its check digits, or a foreign tax id such as PT501234567')
}

/** The company with this tax id. A CNPJ is the same with and without its punctuation. */
export async function findCompany(db: Db, taxId: string): Promise<Tables['companies'] | undefined> {
  const plain = plainCnpj(taxId)
  const printed = plain.replace(/^(..)(...)(...)(....)(..)$/, '$1.$2.$3/$4-$5')
  return db
    .selectFrom('companies')
    .selectAll()
    .where('taxId', 'in', isCnpj(plain) ? [taxId, plain, printed] : [taxId])
    .orderBy(sql`tax_id = ${taxId}`, 'desc')
    .executeTakeFirst()
}
