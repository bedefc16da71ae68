import { QUANTITY_MAX } from '@tranca/license-key'
import { extraUnitsOf } from '@tranca/license-key/internal'
import {
  id as anyId,
  boolean,
  integer,
  list,
  oneOf,
  optional,
  record as shape,
} from '@tranca/license-key/shape'
import type { ContractChoice, Licenses, Question } from '../api/index.ts'
import { stateOf } from '../installations/state.ts'
import { refusal, unknown } from '../refusals.ts'
import type { ActionRoutes, ReadRoutes } from '../routes.ts'
import { companyOf, type Visit } from '../server/visit.ts'
import type { Service } from '../service.ts'
import type { Db } from '../store/store.ts'
import { distribute } from './distribute.ts'
import { gridOf } from './grid.ts'
import { type ContractRow, sharedContract } from './shares.ts'

const CELLS_MAX = 10_000
const unit = integer({ min: 0, max: QUANTITY_MAX })

export const licenseReads: Pick<ReadRoutes, 'licenses'> = {
  licenses: {
    for: 'reader',
    check: shape<{ contract?: string }>({ contract: optional(anyId) }),
    answer: async (visit, { contract }) => {
      const { service } = visit
      const contracts = await contractsOf(service.store.db, visit, contract)
      return licensesOf(
        service,
        service.store.db,
        contracts.chosen,
        contracts.all,
        visit.company?.role === 'administrator',
      )
    },
  },
}

export const licenseActions: Pick<ActionRoutes, 'distribute'> = {
  distribute: {
    for: 'administrator',
    check: shape<Question<'distribute'>>({
      contract: anyId,
      version: integer({ min: 0, max: Number.MAX_SAFE_INTEGER }),
      preview: optional(boolean),
      wholeContractTo: optional(anyId),
      cells: list(
        shape<Question<'distribute'>['cells'][number]>({
          installation: anyId,
          use: oneOf(['production', 'development']),
          product: integer({ min: 1, max: 2 ** 31 - 1 }),
          units: unit,
        }),
        { max: CELLS_MAX },
      ),
    }),
    answer: async (visit, question) => {
      const { service } = visit
      try {
        return await service.store.change(async (tx) => {
          const { chosen, all } = await contractsOf(tx, visit, question.contract, true)
          const after = await distribute(service, tx, chosen, question, visit.email)
          const answer = await licensesOf(service, tx, after, all, true)
          if (question.preview === true) throw new Preview(answer)
          return answer
        })
      } catch (error) {
        if (error instanceof Preview) return error.answer
        throw error
      }
    },
  },
}

/** Thrown to roll a preview's transaction back. It carries the answer out of the transaction. */
class Preview extends Error {
  readonly answer: Licenses

  constructor(answer: Licenses) {
    super('only a preview')
    this.answer = answer
  }
}

/** What was distributed in a contract, by product. It is more than the contract has if that became smaller. */
export async function distributedIn(
  db: Db,
  contract: string,
): Promise<readonly { product: number; units: number }[]> {
  const rows = await db
    .selectFrom('shares')
    .innerJoin('installations', 'installations.id', 'shares.installation')
    .select((e) => ['product', e.fn.sum<string>(e('production', '+', e.ref('development'))).as('units')])
    .where('installations.contract', '=', contract)
    .where('installations.state', '!=', 'released')
    .where('installations.type', '!=', 'homologation')
    .groupBy('product')
    .execute()
  return rows.map(({ product, units }) => ({ product, units: Number(units) }))
}

export async function licensesOf(
  service: Service,
  db: Db,
  contract: ContractRow,
  contracts: readonly ContractChoice[],
  isAdministrator: boolean,
): Promise<Licenses> {
  const nowMs = service.now()
  const shared = await sharedContract(db, contract, nowMs)
  const extraUnits = shared.products
    .flatMap((one) => extraUnitsOf(one).map((extra) => ({ product: one.id, name: one.name, ...extra })))
    .filter(({ validUntil }) => validUntil >= shared.today)
  return {
    ...(extraUnits.length > 0 && { extraUnits }),
    contracts,
    contract: choiceOf(contract, contracts.find((one) => one.contract === contract.id)?.company ?? ''),
    version: contract.version,
    ...gridOf(shared, (row) => stateOf(row, contract.utcOffsetMinutes, nowMs)),
    mayDistribute: isAdministrator && contract.modality === 'current',
  }
}

/** The contracts of the customer, and the one that was chosen: first that of the company. */
async function contractsOf(
  db: Db,
  visit: Visit,
  wanted: string | undefined,
  isLocked = false,
): Promise<{ readonly chosen: ContractRow; readonly all: readonly ContractChoice[] }> {
  const company = companyOf(visit)
  const rows = await db
    .selectFrom('contracts')
    .innerJoin('companies', 'companies.taxId', 'contracts.taxId')
    .selectAll('contracts')
    .select('companies.name as company')
    .where('contracts.customer', '=', company.customer)
    .orderBy('contracts.id')
    .execute()
  const found =
    wanted === undefined
      ? rows.find(({ taxId }) => taxId === company.taxId)
      : rows.find(({ id }) => id === wanted)
  if (found === undefined) {
    if (wanted !== undefined) throw unknown('contract', wanted)
    const expected = company.contractsAt.join(', ') || 'a company with a contract'
    const detail = { field: 'company', value: company.company, expected, contractsAt: company.contractsAt }
    throw refusal('noContract', `${company.company} has no contract; ${expected} has one`, detail)
  }
  const all = rows.map((row) => choiceOf(row, row.company))
  if (!isLocked) return { chosen: found, all }
  const locked = db.selectFrom('contracts').selectAll().where('id', '=', found.id).forUpdate()
  return { chosen: await locked.executeTakeFirstOrThrow(), all }
}

export function choiceOf(
  { id, modality, validUntil }: Pick<ContractRow, 'id' | 'modality' | 'validUntil'>,
  company: string,
): ContractChoice {
  return { contract: id, company, modality, validUntil }
}
