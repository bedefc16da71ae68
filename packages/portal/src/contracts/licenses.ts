import { dayOf, QUANTITY_MAX } from '@tranca/license-key'
import {
  id as anyId,
  boolean,
  integer,
  list,
  oneOf,
  optional,
  record as shape,
} from '@tranca/license-key/shape'
import { productsOf } from '@tranca/vendor'
import type { ContractChoice, LicenseRow, Licenses, Question, ShareColumn } from '../api/index.ts'
import { record } from '../audit.ts'
import { type ContractRow, orderOf } from '../installations/authorize.ts'
import { heldUnits } from '../installations/losses.ts'
import { stateOf } from '../installations/state.ts'
import { refusal, unknown } from '../refusals.ts'
import type { DeedRoutes, ReadRoutes } from '../routes.ts'
import { companyOf, type Visit } from '../server/visit.ts'
import type { Service } from '../service.ts'
import type { Db } from '../store/store.ts'
import { catalogOf } from './catalog.ts'
import { heldBy } from './held.ts'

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

export const licenseDeeds: Pick<DeedRoutes, 'distribute'> = {
  distribute: {
    for: 'administrator',
    check: shape<Question<'distribute'>>({
      contract: anyId,
      version: integer({ min: 0, max: Number.MAX_SAFE_INTEGER }),
      preview: optional(boolean),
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

/** Takes the changes back, and keeps the answer. */
class Preview extends Error {
  readonly answer: Licenses

  constructor(answer: Licenses) {
    super('only a preview')
    this.answer = answer
  }
}

async function distribute(
  service: Service,
  tx: Db,
  contract: ContractRow,
  { version, cells }: Question<'distribute'>,
  by: string,
): Promise<ContractRow> {
  if (contract.modality === 'legacy') {
    throw refusal('legacyContract', `the units of contract ${contract.id} cannot be distributed`, {
      value: contract.id,
    })
  }
  if (contract.version !== version) {
    const detail = { field: 'version', value: String(version), expected: String(contract.version) }
    throw refusal('changedMeanwhile', 'somebody has changed the distribution meanwhile', detail)
  }
  const installations = await tx
    .selectFrom('installations')
    .select(['id', 'type'])
    .where('contract', '=', contract.id)
    .where('state', '!=', 'released')
    .execute()
  const items = new Map(contract.products.map((item) => [item.id, item]))
  for (const { installation, use, product, units } of cells) {
    const found = installations.find(({ id }) => id === installation)
    if (found === undefined) throw unknown('installation', installation)
    if (!usesOf(found.type).includes(use)) {
      throw refusal('wrongState', `${installation} has no ${use}`, {
        field: 'use',
        value: use,
        expected: found.type,
      })
    }
    if (!items.has(product)) throw unknown('product', String(product))
    await tx
      .insertInto('shares')
      .values({ installation, product, production: 0, development: 0, [use]: units })
      .onConflict((conflict) => conflict.columns(['installation', 'product']).doUpdateSet({ [use]: units }))
      .execute()
  }
  for (const { product, units } of await distributedIn(tx, contract.id)) {
    const quantity = items.get(product)?.quantity ?? 0
    // What the contract lost since may stay until somebody changes it; nobody may add to it.
    if (units <= quantity || !cells.some((cell) => cell.product === product)) continue
    const detail = {
      field: `product ${product}`,
      value: String(units),
      expected: `at most ${quantity}`,
      product,
    }
    throw refusal('contractExceeded', `product ${product}: ${units} of ${quantity} units`, detail)
  }
  const next = { ...contract, version: version + 1 }
  await tx.updateTable('contracts').set({ version: next.version }).where('id', '=', contract.id).execute()
  const changes = cells.map(
    ({ installation, use, product, units }) => `${installation} ${use} ${product}: ${units}`,
  )
  await record(
    tx as never,
    { by, action: 'distribute', customer: contract.customer, target: contract.id, detail: { changes } },
    service.now(),
  )
  return next
}

/** Sums of the shares of a contract, by product. */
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
    .groupBy('product')
    .execute()
  return rows.map(({ product, units }) => ({ product, units: Number(units) }))
}

function usesOf(
  type: 'production' | 'homologation' | 'development' | 'shared',
): readonly ShareColumn['use'][] {
  if (type === 'shared') return ['production', 'development']
  return [type === 'development' ? 'development' : 'production']
}

export async function licensesOf(
  service: Service,
  db: Db,
  contract: ContractRow,
  contracts: readonly ContractChoice[],
  isAdministrator: boolean,
): Promise<Licenses> {
  const nowMs = service.now()
  const { utcOffsetMinutes } = contract
  const today = dayOf(nowMs, utcOffsetMinutes)
  const installations = await db
    .selectFrom('installations')
    .selectAll()
    .where('contract', '=', contract.id)
    .where('state', '!=', 'released')
    .orderBy('createdMs')
    .execute()
  const shares = await db
    .selectFrom('shares')
    .innerJoin('installations', 'installations.id', 'shares.installation')
    .selectAll('shares')
    .where('installations.contract', '=', contract.id)
    .execute()
  const byCell = new Map(shares.map((share) => [`${share.installation} ${share.product}`, share]))
  const held = await heldBy(db, contract.id, today)
  const givenUp = await db
    .selectFrom('installations')
    .select(['id', 'alias'])
    .where('contract', '=', contract.id)
    .where('state', '=', 'released')
    .where('freed', '=', '')
    .execute()
  const gone = givenUp.flatMap(({ id, alias }) => {
    const units = heldUnits(held.get(id))
    return units === undefined ? [] : [{ installation: id, alias, ...units }]
  })
  const columns = installations.flatMap(({ type, ...row }) =>
    usesOf(type).map(
      (use): ShareColumn => ({
        installation: row.id,
        alias: row.alias,
        use,
        state: stateOf({ type, ...row }, utcOffsetMinutes, nowMs),
      }),
    ),
  )
  const order = orderOf(contract, { id: contract.customer, name: contract.customer }, 'none')
  const rows = productsOf(await catalogOf(db), order).map(({ id, name, nature, quantity }): LicenseRow => {
    const shareOf = ({ installation }: ShareColumn) => byCell.get(`${installation} ${id}`)
    const units = columns.map((column) => shareOf(column)?.[column.use] ?? 0)
    const distributed = units.reduce((sum, one) => sum + one, 0)
    const production = columns.reduce((sum, { use }, at) => sum + (use === 'production' ? units[at]! : 0), 0)
    const bound = columns.map((column) => {
      const one = held.get(column.installation)
      const share = shareOf(column)
      const has = one?.units[id] ?? 0
      const isFirst = columns.find(({ installation }) => installation === column.installation) === column
      return isFirst && has > (share?.production ?? 0) + (share?.development ?? 0)
        ? { units: has, until: one!.until[id]! }
        : null
    })
    return {
      product: id,
      name,
      nature,
      contracted: quantity,
      units,
      bound,
      distributed,
      free: quantity - distributed,
      homologation: production,
    }
  })
  return {
    contracts,
    contract: choiceOf(contract, contracts.find((one) => one.contract === contract.id)?.company ?? ''),
    version: contract.version,
    columns,
    rows,
    gone,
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
