import { addDays, checkNewLicense, dayOf, type KeyFile, type LicenseKey } from '@tranca/license-key'
import { withSuccessions } from '@tranca/license-key/internal'
import { devicesOf, hardlockOf, nextKey, termsOf } from '@tranca/vendor'
import { catalogOf } from '../contracts/catalog.ts'
import { type ContractRow, orderOf, sharedContract } from '../contracts/shares.ts'
import { refusal } from '../refusals.ts'
import type { Service } from '../service.ts'
import { json, type Tx } from '../store/store.ts'
import type { SignerChoice } from './signers.ts'
import type { InstallationRow } from './state.ts'

export type { ContractRow }

interface AuthorizeOptions {
  readonly days: number
  readonly until?: string
  readonly reason: string
  readonly signer: SignerChoice
  /** If false, the installation keeps its state until its cluster reports that it has installed the key. */
  readonly isAssumed?: boolean
}

export interface Authorized {
  readonly key: KeyFile & { readonly body: LicenseKey }
  /** Products of which the installation gets less than its share, because another one still has them. */
  readonly waiting: readonly number[]
}

/**
 * Signs a new authorization for an installation: its share of the contract, valid for some days from now. Whoever calls this
 * has locked the contract, so that two clusters never get the same unit.
 *
 * @throws HttpError `ended`, `revoked`, `signingUnavailable`
 */
export async function authorize(
  service: Service,
  tx: Tx,
  installation: InstallationRow,
  contract: ContractRow,
  { days, until, reason, signer, isAssumed = true }: AuthorizeOptions,
): Promise<Authorized> {
  const nowMs = service.now()
  const { utcOffsetMinutes } = contract
  const today = dayOf(nowMs, utcOffsetMinutes)
  if (contract.validUntil < today) {
    const detail = { field: 'contract', value: contract.validUntil, expected: `${today} or later` }
    throw refusal('ended', `contract ${contract.id} ended on ${contract.validUntil}`, detail)
  }
  const wanted = until ?? addDays(today, days)
  const validUntil = wanted < contract.validUntil ? wanted : contract.validUntil
  const customer = await tx
    .selectFrom('customers')
    .select(['id', 'name'])
    .where('id', '=', contract.customer)
    .executeTakeFirstOrThrow()
  const catalog = await catalogOf(tx)
  const order = orderOf(contract, customer, installation.id)
  const { delegation, toleranceDays } = contract.terms
  const { products, issued, lowered, waiting } = nextKey(
    await sharedContract(tx, contract, nowMs),
    installation.id,
    { isSite: delegation !== undefined },
  )
  const { serial: signed } = await service.signer.ask('marks', { installation: installation.id })
  const body = checkNewLicense({
    format: 1,
    kind: 'license',
    serial: Math.max(signed, installation.serial) + 1,
    customer,
    installationId: installation.id,
    issuedAt: new Date(nowMs).toISOString(),
    validFrom: today,
    validUntil,
    utcOffsetMinutes,
    ...(toleranceDays !== undefined && { onlineValidation: { toleranceDays } }),
    ...(delegation && { delegation }),
    products,
    ...termsOf(catalog, order),
    ...(installation.type === 'homologation' && {
      namespaces: [{ namespace: '*', installation: 'homologation' }],
    }),
    ...hardlockOf(
      { ...(installation.hardlock && { hardlock: installation.hardlock }), clones: installation.clones },
      undefined,
    ),
  })
  const key = withSuccessions(
    await service.signer.ask('key', { body, keyId: signer.keyId }),
    signer.successions,
  ) as Authorized['key']
  for (const { installation, serial, assured } of lowered) {
    await tx
      .updateTable('authorizations')
      .set({ assured: json(assured) })
      .where('installation', '=', installation)
      .where('serial', '=', serial)
      .execute()
  }
  await tx
    .insertInto('authorizations')
    .values({
      installation: installation.id,
      serial: body.serial,
      validFrom: today,
      validUntil,
      issuedMs: nowMs,
      reason,
      units: json(issued.units),
      development: json(issued.development),
      extraUnits: json(issued.extraUnits ?? {}),
      counted: issued.counted,
      signature: key.signature,
      keyId: key.keyId,
      hasSuccessions: key.successions !== undefined,
      devices: devicesOf(body),
    })
    .execute()
  await tx
    .updateTable('installations')
    .set({ serial: body.serial, ...(isAssumed && { inUse: body.serial, validUntil }) })
    .where('id', '=', installation.id)
    .execute()
  return { key, waiting }
}

/** The installation and its contract, locked until the end of the transaction. */
export async function lockInstallation(
  tx: Tx,
  id: string,
): Promise<{ readonly installation: InstallationRow; readonly contract: ContractRow } | undefined> {
  const found = await tx
    .selectFrom('installations')
    .select('contract')
    .where('id', '=', id)
    .executeTakeFirst()
  if (found === undefined) return undefined
  const contract = await tx
    .selectFrom('contracts')
    .selectAll()
    .where('id', '=', found.contract)
    .forUpdate()
    .executeTakeFirstOrThrow()
  const installation = await tx
    .selectFrom('installations')
    .selectAll()
    .where('id', '=', id)
    .executeTakeFirstOrThrow()
  return { installation, contract }
}
