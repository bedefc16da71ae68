import { id as anyId, list, optional, record as shape } from '@tranca/license-key/shape'
import { sql } from 'kysely'
import type { CustomerRow, InstallationState, Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { line } from '../checks.ts'
import { currentEula, employeesOf } from '../contracts/eula.ts'
import { historyOf } from '../installations/routes.ts'
import { showInstallations } from '../installations/show.ts'
import { peopleOf } from '../people/members.ts'
import { invalid, unknown } from '../refusals.ts'
import type { ActionRoutes, ReadRoutes } from '../routes.ts'
import type { Service } from '../service.ts'
import type { Db } from '../store/store.ts'
import { digestOf, mustBeAsSeen } from '../versions.ts'
import { deskContracts } from './contract-reads.ts'
import { checkTaxId, findCompany } from './tax-id.ts'

const COMPANIES_MAX = 1_000
/** The states of an installation, the worst first. */
const worst: readonly InstallationState[] = [
  'duplicate',
  'expired',
  'revoked',
  'contingency',
  'late',
  'created',
  'active',
  'released',
]

export const customerReads: Pick<ReadRoutes, 'customer'> = {
  customer: {
    for: 'desk.reader',
    check: shape({ customer: anyId }),
    answer: async ({ service }, { customer }) => {
      const { db } = service.store
      // The revision is read first, so that it is never newer than the data shown.
      const { revision } = await holdingsOf(db, customer)
      const [row] = await customerRows(service, customer)
      if (row === undefined) throw unknown('customer', customer)
      const [companies, contractList, installationList, people, history, employees] = await Promise.all([
        db.selectFrom('companies').select(['taxId', 'name']).where('customer', '=', customer).execute(),
        deskContracts(service, customer),
        showInstallations(db, service.now(), { customer }),
        peopleOf(db, customer),
        historyOf(service, 'customer', customer),
        employeesOf(db, customer),
      ])
      return {
        ...row,
        revision,
        companies,
        contractList,
        installationList,
        people,
        history,
        ...(employees !== undefined && { employees }),
      }
    },
  },
}

export const customerActions: Pick<ActionRoutes, 'createCustomer' | 'mergeCustomers'> = {
  createCustomer: {
    for: 'desk.clerk',
    check: shape<Question<'createCustomer'>>({
      id: anyId,
      name: line,
      salesman: optional(line),
      companies: list(shape<{ taxId: string; name: string }>({ taxId: line, name: line }), {
        min: 1,
        max: COMPANIES_MAX,
        unique: ({ taxId }) => taxId,
        of: 'taxId',
      }),
    }),
    answer: async ({ service, email }, { companies, ...customer }) => {
      await service.store.change(async (tx) => {
        const known = await tx
          .selectFrom('customers')
          .select('id')
          .where('id', '=', customer.id)
          .executeTakeFirst()
        if (known !== undefined) throw invalid('id', customer.id, 'the id of a new customer')
        await tx
          .insertInto('customers')
          .values({ ...customer, createdMs: service.now(), mergedInto: null })
          .execute()
        for (const { taxId, name } of companies) {
          const owner = await findCompany(tx, taxId)
          if (owner !== undefined)
            throw invalid('taxId', taxId, `a new company: it is one of ${owner.customer}`)
          checkTaxId(taxId, 'taxId')
          await tx.insertInto('companies').values({ taxId, name, customer: customer.id }).execute()
        }
        const entry = { by: email, action: 'createCustomer', customer: customer.id, target: customer.id }
        await record(tx, entry, service.now())
      })
      return (await customerRows(service, customer.id))[0]!
    },
  },
  mergeCustomers: {
    for: 'desk.supervisor',
    check: shape<Question<'mergeCustomers'>>({
      from: anyId,
      into: anyId,
      seen: optional(shape<{ from: string; into: string }>({ from: line, into: line })),
    }),
    answer: async ({ service, email }, { from, into, seen }) => {
      if (from === into) throw invalid('into', into, 'another customer')
      await service.store.change(async (tx) => {
        const both = await tx
          .selectFrom('customers')
          .select('id')
          .where('id', 'in', [from, into])
          .where('mergedInto', 'is', null)
          .orderBy('id')
          .forUpdate()
          .execute()
        for (const id of [from, into]) if (!both.some((one) => one.id === id)) throw unknown('customer', id)
        for (const [id, shown] of [
          [from, seen?.from],
          [into, seen?.into],
        ] as const) {
          const { revision, ...now } = await holdingsOf(tx, id)
          mustBeAsSeen(`customer ${id}`, 'seen', shown, revision, now)
        }
        for (const table of ['companies', 'contracts', 'installations', 'requests', 'mails'] as const) {
          await tx.updateTable(table).set({ customer: into }).where('customer', '=', from).execute()
        }
        // Terms that either customer has accepted count for the merged one. Otherwise its clusters would be refused.
        await sql`insert into acceptances (eula, customer, email, at_ms, accepted, address, agent, choices, employees, language)
          select eula, ${into}, email, at_ms, accepted, address, agent, choices, employees, language from acceptances
          where customer = ${from} and accepted on conflict do nothing`.execute(tx)
        // A person who belongs to both customers keeps their role at the one that stays.
        await sql`insert into members (email, customer, role) select email, ${into}, role from members
          where customer = ${from} on conflict do nothing`.execute(tx)
        await tx.deleteFrom('members').where('customer', '=', from).execute()
        await sql`insert into invitations (customer, email, name, role, invited_by, at_ms)
          select ${into}, email, name, role, invited_by, at_ms from invitations
          where customer = ${from} on conflict do nothing`.execute(tx)
        await sql`delete from invitations where customer = ${from}
          or (customer = ${into} and email in (select email from members where customer = ${into}))`.execute(
          tx,
        )
        await tx
          .updateTable('customers')
          .set({ mergedInto: into })
          .where((e) => e.or([e('id', '=', from), e('mergedInto', '=', from)]))
          .execute()
        const entry = { by: email, action: 'mergeCustomers', customer: into, target: into, detail: { from } }
        await record(tx, entry, service.now())
      })
      return (await customerRows(service, into))[0]!
    },
  },
}

/** What a merge would move from a customer, or join with it. */
async function holdingsOf(db: Db, customer: string) {
  const row = await db.selectFrom('customers').select('name').where('id', '=', customer).executeTakeFirst()
  const companies = await db
    .selectFrom('companies')
    .select('taxId')
    .where('customer', '=', customer)
    .orderBy('taxId')
    .execute()
  const contracts = await db
    .selectFrom('contracts')
    .select('id')
    .where('customer', '=', customer)
    .orderBy('id')
    .execute()
  const installations = await db
    .selectFrom('installations')
    .select('id')
    .where('customer', '=', customer)
    .where('state', '!=', 'released')
    .orderBy('id')
    .execute()
  const people = (await peopleOf(db, customer)).map(({ email }) => email).sort()
  return {
    revision: digestOf([row?.name, companies, contracts, installations, people]),
    name: row?.name,
    contracts: contracts.length,
    installations: installations.length,
    people: people.length,
  }
}

/** Returns the row of one customer, or of all if no id is given. */
export async function customerRows(service: Service, id?: string): Promise<readonly CustomerRow[]> {
  const { db } = service.store
  const nowMs = service.now()
  let query = db.selectFrom('customers').selectAll().where('mergedInto', 'is', null).orderBy('name')
  if (id !== undefined) query = query.where('id', '=', id)
  const customers = await query.execute()
  if (id !== undefined && customers.length === 0) return []
  const [companies, contracts, installations, eula] = await Promise.all([
    db.selectFrom('companies').selectAll().execute(),
    db.selectFrom('contracts').select(['id', 'customer']).execute(),
    showInstallations(db, nowMs, id === undefined ? {} : { customer: id }),
    currentEula(db, nowMs),
  ])
  const accepted = new Set(
    eula === undefined
      ? []
      : (
          await db
            .selectFrom('acceptances')
            .select('customer')
            .where('eula', '=', eula.id)
            .where('accepted', '=', true)
            .execute()
        ).map(({ customer }) => customer),
  )
  const by = <Each extends { readonly customer: string }>(rows: readonly Each[]) => {
    const groups = Map.groupBy(rows, (row) => row.customer)
    return (customer: string): readonly Each[] => groups.get(customer) ?? []
  }
  const [companiesOf, contractsOf, installationsOf] = [by(companies), by(contracts), by(installations)]
  return customers.map((customer) => {
    const states = new Set(installationsOf(customer.id).map(({ state }) => state))
    const state = worst.find((one) => states.has(one))
    return {
      id: customer.id,
      name: customer.name,
      taxIds: companiesOf(customer.id).map(({ taxId }) => taxId),
      salesman: customer.salesman,
      contracts: contractsOf(customer.id).length,
      installations: installationsOf(customer.id).filter((one) => one.state !== 'released').length,
      ...(state && { worst: state }),
      eula: eula === undefined ? 'none' : accepted.has(customer.id) ? 'accepted' : 'pending',
    }
  })
}
