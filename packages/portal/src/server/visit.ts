import type { CompanyChoice, CustomerRole, DeskRole, Language } from '../api/index.ts'
import { refusal } from '../refusals.ts'
import type { Service } from '../service.ts'
import type { Db } from '../store/store.ts'

/** A request from somebody who has signed in. */
export interface Visit {
  readonly service: Service
  readonly email: string
  readonly person: PersonRow
  readonly companies: readonly CompanyChoice[]
  readonly company: CompanyChoice | undefined
  /** The token that every action must send in the header `Tranca-Page`. It is empty for programs. */
  readonly page: string
  readonly address: string
  readonly agent: string
}

export interface PersonRow {
  readonly email: string
  readonly name: string
  readonly language: Language
  readonly totp: string
  readonly desk: DeskRole | null
  readonly mark: number
}

/**
 * The role that a route requires. `person` means anybody who has signed in. Customer roles apply to the chosen company,
 * and a higher role includes the lower ones.
 */
export type Access = 'person' | CustomerRole | `desk.${DeskRole}`

const customerRanks: readonly CustomerRole[] = ['reader', 'technical', 'administrator']
const deskRanks: readonly DeskRole[] = ['reader', 'clerk', 'supervisor']

/** @throws HttpError `denied`, `secondFactorMissing`, `noContract` */
export function checkAccess(visit: Visit, access: Access): void {
  if (access === 'person') return
  if (factorOf(visit) === 'needed') {
    throw refusal('secondFactorMissing', 'administrators and the desk need a second factor', {
      field: 'secondFactor',
      value: 'off',
      expected: 'a code of an authenticator program: beginSecondFactor',
    })
  }
  if (access.startsWith('desk.')) {
    const role = access.slice('desk.'.length) as DeskRole
    if (visit.person.desk === null || deskRanks.indexOf(visit.person.desk) < deskRanks.indexOf(role)) {
      throw denied(visit.person.desk ?? 'none', deskRanks.slice(deskRanks.indexOf(role)))
    }
    return
  }
  const role = access as CustomerRole
  const own = visit.company?.role
  if (own === undefined || customerRanks.indexOf(own) < customerRanks.indexOf(role)) {
    throw denied(own ?? 'none', customerRanks.slice(customerRanks.indexOf(role)))
  }
}

/** The company whose pages are shown. @throws HttpError `denied` */
export function companyOf({ company }: Visit): CompanyChoice {
  if (company === undefined) throw denied('none', customerRanks)
  return company
}

/** Returns the state of a person's second factor. People whose role can harm others must have one. */
export function factorOf({
  person,
  companies,
}: Pick<Visit, 'person' | 'companies'>): 'on' | 'off' | 'needed' {
  if (person.totp !== '') return 'on'
  const isPowerful = person.desk !== null || companies.some(({ role }) => role === 'administrator')
  return isPowerful ? 'needed' : 'off'
}

function denied(value: string, expected: readonly string[]) {
  const detail = { field: 'role', value, expected: expected.join(', ') }
  return refusal('denied', `this needs the role ${expected.join(' or ')}`, detail)
}

/** The companies that a person can choose. */
export async function companiesOf(db: Db, email: string): Promise<readonly CompanyChoice[]> {
  const rows = await db
    .selectFrom('members')
    .innerJoin('customers', 'customers.id', 'members.customer')
    .innerJoin('companies', 'companies.customer', 'members.customer')
    .leftJoin('contracts', 'contracts.taxId', 'companies.taxId')
    .select([
      'companies.taxId as taxId',
      'companies.name as company',
      'customers.id as customer',
      'customers.name as customerName',
      'members.role as role',
      'contracts.id as contract',
      'contracts.validUntil as contractUntil',
    ])
    .where('members.email', '=', email)
    .orderBy('companies.name')
    .orderBy('contracts.validUntil', 'desc')
    .execute()
  const withContract = rows.filter(({ contract }) => contract !== null)
  const seen = new Set<string>()
  return rows.flatMap(({ contract: _, contractUntil, ...row }) => {
    if (seen.has(row.taxId)) return []
    seen.add(row.taxId)
    const here = withContract.some(({ taxId }) => taxId === row.taxId)
    const others = withContract
      .filter(({ customer }) => customer === row.customer)
      .map(({ company }) => company)
    return [
      {
        ...row,
        hasContract: here,
        ...(contractUntil !== null && { contractUntil }),
        contractsAt: here ? [] : [...new Set(others)],
      },
    ]
  })
}
