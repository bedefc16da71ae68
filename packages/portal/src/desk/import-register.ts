import type { LicenseKey } from '@tranca/license-key'
import { startMsOf } from '@tranca/license-key/internal'
import type { Installation, Register } from '@tranca/vendor'
import { coverageOf, extraUnitsIn, mainRunOf, periodsOf } from '@tranca/vendor/internal'
import { record } from '../audit.ts'
import { catalogOf } from '../contracts/catalog.ts'
import type { Service } from '../service.ts'
import { json, type Tx } from '../store/store.ts'
import type { ContractTerms } from '../store/tables.ts'

/** The last day for imported contracts, because the register records no end. */
const NO_END = '2999-12-31'

export interface Imported {
  readonly contracts: number
  readonly installations: number
  /** The installations that the store already has. They stay unchanged. */
  readonly known: readonly string[]
  /** The installations with a key that begins later. The store keeps only one version of their terms. */
  readonly waiting: readonly { readonly installation: string; readonly validFrom: string }[]
  /** The installations with a key that begins after days without one. The service does not count that key. */
  readonly afterGap: Imported['waiting']
}

/** Takes over the register of `tranca-vendor`: contracts, installations, serial numbers, emergency keys and hardlocks. */
export async function importRegister(service: Service, register: Register): Promise<Imported> {
  return service.store.change(async (tx) => {
    const known: string[] = []
    const waiting: Imported['waiting'][number][] = []
    const afterGap: Imported['waiting'][number][] = []
    let installations = 0
    for (const installation of register.installations) {
      const { id } = installation
      const found = await tx.selectFrom('installations').select('id').where('id', '=', id).executeTakeFirst()
      if (found !== undefined) {
        known.push(id)
        continue
      }
      await addContract(service, tx, register, installation)
      await addInstallation(tx, installation, service.now())
      installations++
      const later = periodsOf(installation).find(({ key }) => startMsOf(key) > service.now())
      if (later !== undefined) waiting.push({ installation: id, validFrom: later.key.validFrom })
      const { current, later: runs } = coverageOf(installation, service.now())
      const beyond = runs[current === undefined ? 1 : 0]?.[0]
      if (beyond !== undefined) afterGap.push({ installation: id, validFrom: beyond.firstDay })
    }
    await record(tx, { by: 'service', action: 'importRegister', detail: { installations } }, service.now())
    return { contracts: register.contracts.length, installations, known, waiting, afterGap }
  })
}

async function addContract(
  service: Service,
  tx: Tx,
  register: Register,
  { contractId, license }: Installation,
): Promise<void> {
  const { customer } = license
  const { id, name } = customer
  const nowMs = service.now()
  await tx
    .insertInto('customers')
    .values({ id, name, createdMs: nowMs, mergedInto: null })
    .onConflict((conflict) => conflict.column('id').doNothing())
    .execute()
  // The customer's code stands in for the tax id, which the register lacks. A later import of contracts corrects it.
  await tx
    .insertInto('companies')
    .values({ taxId: id, name, customer: id })
    .onConflict((conflict) => conflict.column('taxId').doNothing())
    .execute()
  const counted = register.contracts.find((one) => one.id === contractId)?.products ?? []
  const enabling = license.products
    .filter(({ nature }) => nature === 'enabling')
    .map((product) => ({ id: product.id }))
  const overdrafts = new Map(license.products.map((product) => [product.id, product.overdraft]))
  const products = counted.map((product) => {
    const overdraft = overdrafts.get(product.id)
    return overdraft === undefined ? product : { ...product, overdraft }
  })
  await tx
    .insertInto('contracts')
    .values({
      id: contractId,
      customer: id,
      taxId: id,
      modality: 'current',
      validUntil: NO_END,
      utcOffsetMinutes: license.utcOffsetMinutes,
      products: json([...products, ...enabling]),
      terms: json(termsOf(license, (await catalogOf(tx)).features.length)),
      version: 1,
    })
    .onConflict((conflict) => conflict.column('id').doNothing())
    .execute()
}

function termsOf(
  { delegation, onlineValidation, features, namespaces }: LicenseKey,
  all: number,
): ContractTerms {
  return {
    validDays: 30,
    offlineDays: 90,
    ...(onlineValidation && { toleranceDays: onlineValidation.toleranceDays }),
    ...(features.length < all && { features: features.map(({ id }) => id) }),
    ...(namespaces && { namespaces }),
    ...(delegation && { delegation }),
  }
}

async function addInstallation(tx: Tx, installation: Installation, nowMs: number): Promise<void> {
  const {
    id,
    contractId: contract,
    license,
    serial,
    issues,
    emergencies,
    clones,
    hardlock,
    revoked,
  } = installation
  const { customer, validFrom, issuedAt, products } = license
  const validUntil = periodsOf(installation).at(-1)!.lastDay
  const counted = products.filter(({ nature }) => nature !== 'enabling')
  await tx
    .insertInto('installations')
    .values({
      id,
      customer: customer.id,
      contract,
      alias: id,
      type: 'shared',
      // An imported installation counts as bound, because it has a hardlock instead of a cluster that refreshes.
      state: 'bound',
      createdBy: 'tranca-vendor',
      createdMs: Date.parse(issuedAt),
      serial,
      // A renewal goes on from this day, so a key beyond a gap does not count.
      validUntil: mainRunOf(installation, nowMs).at(-1)!.lastDay,
      lastRefreshMs: null,
      releasedMs: null,
      revoked: revoked ? json({ reason: revoked.reason, atMs: Date.parse(revoked.at) }) : null,
      hardlock: hardlock ? json(hardlock) : null,
      clones: json(clones),
    })
    .execute()
  for (const { id: product, quantity, distribution, overdraft = 0 } of counted) {
    const { production, development } = distribution ?? { production: quantity, development: 0 }
    await tx
      .insertInto('shares')
      .values({ installation: id, product, production, development, overdraft })
      .execute()
  }
  const units = Object.fromEntries(counted.map((product) => [product.id, product.quantity]))
  await tx
    .insertInto('authorizations')
    .values({
      installation: id,
      serial: license.serial,
      validFrom,
      validUntil,
      issuedMs: Date.parse(issuedAt),
      reason: 'import',
      units: json(units),
      extraUnits: json(extraUnitsIn(products).extraUnits ?? {}),
      signature: issues.find((one) => one.serial === license.serial)?.signature ?? '',
    })
    .execute()
  for (const emergency of emergencies) {
    const row = { installation: id, ...emergency, issuedBy: 'tranca-vendor', reason: '-', byPhone: true }
    await tx.insertInto('emergencies').values(row).execute()
  }
}
