import { isDeepStrictEqual } from 'node:util'
import {
  checkProductId,
  type Delegation,
  PRODUCTS_MAX,
  QUANTITY_MAX,
  UTC_OFFSET_MINUTES_MAX,
  UTC_OFFSET_MINUTES_MIN,
} from '@tranca/license-key'
import {
  id as anyId,
  boolean,
  day,
  FieldError,
  integer,
  list,
  oneOf,
  optional,
  record as shape,
} from '@tranca/license-key/shape'
import { type Catalog, checkOrder, type OrderProduct } from '@tranca/vendor'
import { checkExtraUnits } from '@tranca/vendor/internal'
import type { ContractChange, ImportedContract, Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { line } from '../checks.ts'
import { catalogOf } from '../contracts/catalog.ts'
import { followChange } from '../contracts/follow-change.ts'
import { checkKeyOf } from '../contracts/key-fault.ts'
import { distributedIn } from '../contracts/licenses.ts'
import { type ContractRow, orderOf } from '../contracts/shares.ts'
import { invalidField } from '../refusals.ts'
import type { ActionRoutes } from '../routes.ts'
import type { Service } from '../service.ts'
import { type Db, json, type Tx } from '../store/store.ts'
import type { ContractTerms } from '../store/tables.ts'
import { lockWriters, mustBeAsSeen } from '../versions.ts'
import { contractsVersion } from './contract-version.ts'
import { checkTaxId, findCompany } from './tax-id.ts'

const CONTRACTS_MAX = 10_000
const amount = integer({ min: 0, max: QUANTITY_MAX })
/** The default time zone of a contract, in minutes from UTC: that of Brasília. */
const OFFSET_DEFAULT = -180

const termsDefault: ContractTerms = { validDays: 30, offlineDays: 90, toleranceDays: 15 }

const checkImported = shape<ImportedContract>({
  contract: anyId,
  customer: shape<ImportedContract['customer']>({ id: anyId, name: optional(line) }),
  company: shape<ImportedContract['company']>({ taxId: line, name: optional(line) }),
  modality: optional(oneOf(['current', 'legacy'])),
  validUntil: day,
  utcOffsetMinutes: optional(integer({ min: UTC_OFFSET_MINUTES_MIN, max: UTC_OFFSET_MINUTES_MAX })),
  salesman: optional(line),
  products: list(
    shape<ImportedContract['products'][number]>({
      id: checkProductId,
      quantity: optional(amount),
      overdraft: optional(amount),
      extraUnits: optional(checkExtraUnits),
    }),
    { min: 1, max: PRODUCTS_MAX, unique: (product) => product.id, of: 'id' },
  ),
})

export const importActions: Pick<ActionRoutes, 'importContracts'> = {
  importContracts: {
    for: 'desk.clerk',
    check: shape<Question<'importContracts'>>({
      contracts: list(checkImported, {
        min: 1,
        max: CONTRACTS_MAX,
        unique: (one) => one.contract,
        of: 'contract',
      }),
      preview: optional(boolean),
      keepOverdraft: optional(boolean),
      version: optional(line),
    }),
    answer: async ({ service, email }, { contracts, preview = false, keepOverdraft = false, version }) => {
      // These fields keep their stored values, because an ERP's export lacks the limits that an order has set.
      const kept: Kept[] = [
        'limitPerHost',
        'capacity',
        'extraUnits',
        ...(keepOverdraft ? (['overdraft'] as const) : []),
      ]
      // The version is read before the preview, so that any later change is refused, even if the preview shows it.
      const compared = await contractsVersion(service.store.db, contracts)
      const options = { by: email, isPreview: preview, kept, version }
      return { changes: await importContracts(service, contracts, options), version: compared }
    },
  },
}

type Kept = 'limitPerHost' | 'capacity' | 'extraUnits' | 'overdraft'

interface ImportOptions {
  readonly by: string
  readonly isPreview: boolean
  /** Fields of a product that keep their stored value if the import does not have them. */
  readonly kept?: readonly Kept[]
  /** Set if the contract belongs to a site, which needs no units of its own. */
  readonly delegation?: Delegation | undefined
  /**
   * True if the contract is imported as part of a customer's order. The order assigns the contract's license units
   * itself, so the import must not assign them automatically.
   */
  readonly isOrder?: boolean
  /** The version of the contracts that the caller has seen: see `contractsVersion`. */
  readonly version?: string | undefined
}

/**
 * Makes the contracts as the vendor's ERP says they are. Contracts and fields that it does not name stay. A preview is the same
 * import, rolled back.
 *
 * @throws HttpError `invalid`, whose field begins with `contracts[N]`; `changedMeanwhile`
 */
export async function importContracts(
  service: Service,
  contracts: readonly ImportedContract[],
  options: ImportOptions,
): Promise<readonly ContractChange[]> {
  let changes: readonly ContractChange[] = []
  await service.store
    .change(async (tx) => {
      changes = await importAll(service, tx, contracts, options)
      if (options.isPreview) throw rollback
    })
    .catch((error: unknown) => {
      if (error !== rollback) throw error
    })
  return changes
}

const rollback = new Error('only a preview')

async function importAll(
  service: Service,
  tx: Tx,
  contracts: readonly ImportedContract[],
  options: ImportOptions,
): Promise<readonly ContractChange[]> {
  if (!options.isPreview) await lockWriters(tx, 'contracts')
  if (options.version !== undefined) {
    mustBeAsSeen('a contract', 'version', options.version, await contractsVersion(tx, contracts))
  }
  const { isOrder = false } = options
  const catalog = await catalogOf(tx)
  const check = checkOrder(catalog)
  const done: { readonly change: ContractChange; readonly customer: string }[] = []
  // All imports lock contracts in the same order, and the audit last, so that they cannot deadlock.
  const sorted = [...contracts.entries()].sort(([, one], [, other]) =>
    one.contract < other.contract ? -1 : 1,
  )
  for (const [at, given] of sorted) {
    try {
      const { before, after } = await plan(tx, given, options.kept ?? [])
      const { contract } = after
      const delegation = options.delegation ?? contract.terms.delegation
      const order = orderOf(contract, { id: contract.customer, name: after.customerName }, 'any')
      check({ ...order, ...(delegation && { delegation }) }, '')
      checkKeyOf(catalog, contract, delegation)
      const change = await apply(service, tx, before, after, { catalog, isOrder })
      done.push({ change, customer: contract.customer })
    } catch (error) {
      if (!(error instanceof FieldError)) throw error
      throw invalidField(Object.assign(error, { field: `contracts[${at}].${error.field}` }))
    }
  }
  for (const { change, customer } of done) {
    if (options.isPreview || change.kind === 'same') continue
    const differences = change.changes
    const detail = { changes: differences.map(({ field, to = '' }) => `${field}: ${to}`), differences }
    const entry = { by: options.by, action: 'importContract', customer, target: change.contract, detail }
    await record(tx, entry, service.now())
  }
  return done.map(({ change }) => change)
}

/** A contract, with the names of its customer and of its company. */
interface Named {
  readonly contract: ContractRow
  readonly customerName: string
  readonly company: string
}

/** The stored contract and names. Each is undefined if the store does not have it yet. */
type Stored = { readonly [Field in keyof Named]: Named[Field] | undefined }

/** @throws FieldError */
async function plan(
  tx: Tx,
  given: ImportedContract,
  kept: readonly Kept[],
): Promise<{ readonly before: Stored; readonly after: Named }> {
  const stored = await tx
    .selectFrom('contracts')
    .selectAll()
    .where('id', '=', given.contract)
    .forUpdate()
    .executeTakeFirst()
  const customer = await findCustomer(tx, given.customer.id)
  const id = customer?.id ?? given.customer.id
  if (stored !== undefined && stored.customer !== id) {
    throw new FieldError('customer.id', id, `${stored.customer}, whose contract it is`)
  }
  const company = await findCompany(tx, given.company.taxId)
  const taxId = company?.taxId ?? given.company.taxId
  if (company !== undefined && company.customer !== id) {
    throw new FieldError('company.taxId', taxId, `a company of ${id}: it is one of ${company.customer}`)
  }
  // Orders and registers have no tax id: the customer's code stands in for it.
  if (company === undefined && taxId !== id) checkTaxId(taxId, 'company.taxId')
  // If the given customer was merged into another one, its name must not overwrite that customer's name.
  const givenName = id === given.customer.id ? given.customer.name : undefined
  const customerName = givenName ?? customer?.name ?? given.company.name ?? id
  const contract: ContractRow = {
    ...stored,
    id: given.contract,
    customer: id,
    taxId,
    modality: given.modality ?? stored?.modality ?? 'current',
    validUntil: given.validUntil,
    utcOffsetMinutes: given.utcOffsetMinutes ?? stored?.utcOffsetMinutes ?? OFFSET_DEFAULT,
    salesman: given.salesman ?? stored?.salesman ?? '',
    products: given.products.map((product) => {
      const old = Object.entries(productOf(stored, product.id) ?? {})
      return { ...Object.fromEntries(old.filter(([field]) => kept.includes(field as Kept))), ...product }
    }),
    terms: stored?.terms ?? termsDefault,
    version: (stored?.version ?? 0) + 1,
  }
  return {
    before: { contract: stored, customerName: customer?.name, company: company?.name },
    after: { contract, customerName, company: given.company.name ?? company?.name ?? customerName },
  }
}

/** The customer with this code, or the one that it was merged into: the vendor's ERP may still know both. */
export async function findCustomer(
  db: Db,
  code: string,
): Promise<{ readonly id: string; readonly name: string } | undefined> {
  return db
    .selectFrom('customers as given')
    .innerJoin('customers as kept', (join) =>
      join.on((e) => e('kept.id', '=', e.fn.coalesce('given.mergedInto', 'given.id'))),
    )
    .select(['kept.id', 'kept.name'])
    .where('given.id', '=', code)
    .executeTakeFirst()
}

async function apply(
  service: Service,
  tx: Tx,
  before: Stored,
  after: Named,
  source: { readonly catalog: Catalog; readonly isOrder: boolean },
): Promise<ContractChange> {
  const { contract } = after
  const changes = differencesOf(before, after)
  const hasSameLimits = contract.products.every(({ id, limitPerHost, capacity }) => {
    const old = productOf(before.contract, id)
    return old?.limitPerHost === limitPerHost && isDeepStrictEqual(old?.capacity, capacity)
  })
  const isSame = changes.length === 0 && hasSameLimits
  const kind = before.contract === undefined ? 'new' : isSame ? 'same' : 'changed'
  if (kind === 'same') return { contract: contract.id, kind, changes, over: await overIn(tx, contract) }
  await write(service, tx, after)
  const effects = await followChange(service, tx, { before: before.contract, after: contract, ...source })
  return { contract: contract.id, kind, changes, over: await overIn(tx, contract), ...effects }
}

/** Returns the products of which more license units are assigned to installations than the contract provides. */
async function overIn(tx: Tx, contract: ContractRow): Promise<readonly number[]> {
  return (await distributedIn(tx, contract.id)).flatMap(({ product, units }) =>
    units > (productOf(contract, product)?.quantity ?? 0) ? [product] : [],
  )
}

async function write(service: Service, tx: Tx, { contract, customerName, company }: Named): Promise<void> {
  const { customer, salesman, taxId } = contract
  await tx
    .insertInto('customers')
    .values({ id: customer, name: customerName, salesman, createdMs: service.now(), mergedInto: null })
    .onConflict((conflict) =>
      conflict.column('id').doUpdateSet({ name: customerName, ...(salesman && { salesman }) }),
    )
    .execute()
  await tx
    .insertInto('companies')
    .values({ taxId, name: company, customer })
    .onConflict((conflict) => conflict.column('taxId').doUpdateSet({ name: company }))
    .execute()
  const written = { ...contract, products: json(contract.products), terms: json(contract.terms) }
  await tx
    .insertInto('contracts')
    .values(written)
    .onConflict((conflict) => conflict.column('id').doUpdateSet(written))
    .execute()
}

function productOf(contract: ContractRow | undefined, id: number): OrderProduct | undefined {
  return contract?.products.find((product) => product.id === id)
}

/** Returns the values that an import changes. For a new contract, these are all values that are not defaults. */
function differencesOf(before: Stored, after: Named): ContractChange['changes'] {
  const [old, next] = [fieldsOf(before), fieldsOf(after)]
  const defaults: Readonly<Record<string, string>> = {
    modality: 'current',
    utcOffsetMinutes: String(OFFSET_DEFAULT),
    salesman: '',
  }
  return [...new Set([...next.keys(), ...old.keys()])].flatMap((field) => {
    const [from, to] = [old.get(field), next.get(field)]
    if ((from ?? defaults[field]) === to) return []
    return [{ field, ...(from !== undefined && { from }), ...(to !== undefined && { to }) }]
  })
}

function fieldsOf({ contract, customerName, company }: Stored): ReadonlyMap<string, string | undefined> {
  const fields = new Map(Object.entries({ customerName, company }))
  if (contract === undefined) return fields
  for (const field of ['taxId', 'modality', 'validUntil', 'utcOffsetMinutes', 'salesman'] as const) {
    fields.set(field, String(contract[field]))
  }
  for (const { id, quantity = 0, overdraft = 0, extraUnits = [] } of contract.products) {
    fields.set(`product ${id}`, overdraft === 0 ? String(quantity) : `${quantity} + ${overdraft}`)
    for (const extra of extraUnits) {
      const field = `extraUnits ${id} ${extra.validFrom} ${extra.validUntil}`
      fields.set(field, String(Number(fields.get(field) ?? 0) + extra.quantity))
    }
  }
  return fields
}
