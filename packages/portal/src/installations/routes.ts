import { randomBytes } from 'node:crypto'
import { addDays, dayOf, formatKeyFile } from '@tranca/license-key'
import { ID_RANDOM_BYTES, newInstallationId, settleChain } from '@tranca/license-key/activation'
import { id as anyId, boolean, oneOf, optional, record as shape } from '@tranca/license-key/shape'
import type { Installation, NewInstallation, Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { line, nothing, sentence } from '../checks.ts'
import { distributeFreeUnits } from '../contracts/distribute.ts'
import { sharesByInstallation } from '../contracts/shares.ts'
import { tell } from '../mail/tell.ts'
import { refusal, unknown } from '../refusals.ts'
import { announce } from '../rounds/hooks.ts'
import type { ActionRoutes, ReadRoutes } from '../routes.ts'
import { companyOf, type Visit } from '../server/visit.ts'
import type { Service } from '../service.ts'
import { total, withEarlier } from '../store/earlier.ts'
import { json, type Tx } from '../store/store.ts'
import type { Binding } from '../store/tables.ts'
import { usageDaysOf } from '../usage/routes.ts'
import { mustBeAsSeen } from '../versions.ts'
import { authorize, type ContractRow, lockInstallation } from './authorize.ts'
import { newCode } from './codes.ts'
import { emergencyFile, emergencyKey } from './emergency.ts'
import { keepFormerIds } from './former-ids.ts'
import { giveUpLost, lossOf } from './losses.ts'
import { mustHaveRevision, revisionOf } from './revision.ts'
import { type Shown, showInstallations } from './show.ts'
import { hardlockSignerOf, signerOf } from './signers.ts'
import { type InstallationRow, stateOf } from './state.ts'

const historyMax = 200
/** The limit on the installations of one contract. */
const INSTALLATIONS_MAX = 500
/** The limit on the refused copies of one cluster that are remembered. */
const REFUSED_MAX = 32
const one = shape<{ installation: string }>({ installation: anyId })
const oneSeen = shape<Question<'moveInstallation'>>({ installation: anyId, seen: optional(line) })
const types = ['production', 'homologation', 'development', 'shared'] as const

export const installationReads: Pick<
  ReadRoutes,
  'installations' | 'installation' | 'authorization' | 'emergencies'
> = {
  installations: {
    for: 'reader',
    check: nothing,
    answer: async (visit) => ({ installations: await own(visit) }),
  },
  installation: {
    for: 'reader',
    check: one,
    answer: async (visit, { installation }) => {
      const { service } = visit
      // The revision is read first, so that it is never newer than the data shown.
      const revision = await change(visit, { installation }, (tx, row, contract) =>
        revisionOf(tx, { installation: row, contract }, service.now()),
      )
      const found = await ownOne(visit, installation)
      const contract = { id: found.contract, utcOffsetMinutes: found.utcOffsetMinutes }
      return {
        ...found,
        revision,
        history: await historyOf(service, 'target', installation),
        loss: await lossOf(service.store.db, found, contract, service.now()),
        usageDays: await usageDaysOf(service.store.db, installation),
      }
    },
  },
  authorization: {
    for: 'technical',
    check: one,
    answer: async (visit, { installation }) => {
      await ownOne(visit, installation)
      return download(visit, installation, 'download')
    },
  },
  emergencies: {
    for: 'reader',
    check: nothing,
    answer: async (visit) => {
      const installations = await own(visit)
      const issued = await visit.service.store.db
        .selectFrom('emergencies')
        .innerJoin('installations', 'installations.id', 'emergencies.installation')
        .select(['installation', 'day', 'number', 'issuedBy as by', 'reason', 'byPhone'])
        .where('installations.customer', '=', companyOf(visit).customer)
        .orderBy('day', 'desc')
        .execute()
      return { installations, issued, phone: visit.service.settings.phone }
    },
  },
}

export const installationActions: Pick<
  ActionRoutes,
  | 'createInstallation'
  | 'newCode'
  | 'renameInstallation'
  | 'moveInstallation'
  | 'releaseInstallation'
  | 'resolveDuplicate'
  | 'emergency'
> = {
  createInstallation: {
    for: 'administrator',
    check: shape<Question<'createInstallation'>>({
      contract: anyId,
      alias: line,
      type: oneOf(types),
      takesFreeUnits: optional(boolean),
      takesWholeContract: optional(boolean),
    }),
    answer: async (visit, { contract, alias, type, takesFreeUnits = false, takesWholeContract = false }) => {
      const { customer } = companyOf(visit)
      const { store, now } = visit.service
      return store.change(async (tx) => {
        const found = await tx
          .selectFrom('contracts')
          .selectAll()
          .where('id', '=', contract)
          .where('customer', '=', customer)
          .forUpdate()
          .executeTakeFirst()
        if (found === undefined) throw unknown('contract', contract)
        if (found.validUntil < dayOf(now(), found.utcOffsetMinutes)) {
          throw refusal('ended', `contract ${contract} ended on ${found.validUntil}`, {
            value: found.validUntil,
          })
        }
        const made = await createInstallation(visit.service, tx, {
          customer,
          contract,
          alias,
          type,
          by: visit.email,
        })
        await note(visit, tx, 'createInstallation', made.id, { contract, alias, type })
        if (takesFreeUnits || takesWholeContract) {
          const wish = { id: made.id, type, takesWholeContract }
          await distributeFreeUnits(visit.service, tx, found, wish, visit.email)
        }
        return shownNew(tx, contract, made)
      })
    },
  },
  newCode: {
    for: 'technical',
    check: oneSeen,
    answer: (visit, question) =>
      change(visit, question, async (tx, row) => {
        if (row.state !== 'created') throw wrongState(row.state, 'created')
        const made = newCode(visit.service.now())
        const { codeHash, codeUntilMs, code } = made
        // A new code restarts the time after which an unused id becomes void.
        const createdMs = visit.service.now()
        await tx
          .updateTable('installations')
          .set({ codeHash, codeUntilMs, createdMs })
          .where('id', '=', row.id)
          .execute()
        await note(visit, tx, 'newCode', row.id)
        return shownNew(tx, row.contract, { id: row.id, code, codeUntilMs })
      }),
  },
  renameInstallation: {
    for: 'administrator',
    check: shape<Question<'renameInstallation'>>({ installation: anyId, alias: line, seen: optional(line) }),
    answer: async (visit, { installation, alias, seen }) => {
      await change(visit, { installation }, async (tx, row) => {
        mustBeAsSeen(`the name of ${row.id}`, 'seen', seen, row.alias, { alias: row.alias })
        await tx.updateTable('installations').set({ alias }).where('id', '=', row.id).execute()
        await note(visit, tx, 'renameInstallation', row.id, { from: row.alias, to: alias })
      })
      return ownOne(visit, installation)
    },
  },
  moveInstallation: {
    for: 'administrator',
    check: oneSeen,
    answer: (visit, question) =>
      change(visit, question, async (tx, row, of) => {
        if (row.state === 'released') throw wrongState('released', 'one whose id still counts')
        if (row.revoked !== null) throw refusal('revoked', row.revoked.reason, { value: row.id })
        const { customer, contract, alias, type } = row
        const made = await createInstallation(visit.service, tx, {
          customer,
          contract,
          alias,
          type,
          by: visit.email,
        })
        await tx
          .updateTable('shares')
          .set({ installation: made.id })
          .where('installation', '=', row.id)
          .execute()
        // The hardlock moves to the new id, because its devices are not tied to an id.
        const { hardlock, clones, hasWholeContract } = row
        await tx
          .updateTable('installations')
          .set({ hardlock: hardlock && json(hardlock), clones: json(clones), hasWholeContract })
          .where('id', '=', made.id)
          .execute()
        const held = await giveUpLost(visit.service, tx, row, of)
        await keepFormerIds(tx, made.id, [row], visit.service.now())
        await note(visit, tx, 'moveInstallation', row.id, { to: made.id, heldUntil: held?.until })
        return shownNew(tx, contract, made)
      }),
  },
  releaseInstallation: {
    for: 'administrator',
    check: oneSeen,
    answer: async (visit, { installation, seen }) => {
      await change(visit, { installation, seen }, async (tx, row, of) => {
        if (row.state === 'released') throw wrongState('released', 'one whose id still counts')
        await tx.deleteFrom('shares').where('installation', '=', row.id).execute()
        const held = await giveUpLost(visit.service, tx, row, of)
        await note(visit, tx, 'releaseInstallation', row.id, { heldUntil: held?.until })
      })
      return ownOne(visit, installation)
    },
  },
  resolveDuplicate: {
    for: 'administrator',
    check: shape<Question<'resolveDuplicate'>>({ installation: anyId, keep: line, seen: optional(line) }),
    answer: async (visit, { installation, keep, seen }) => {
      await change(visit, { installation, seen }, async (tx, row) => {
        await settleDuplicate(tx, row, keep)
        await note(visit, tx, 'resolveDuplicate', row.id, { keep })
      })
      return ownOne(visit, installation)
    },
  },
  emergency: {
    for: 'technical',
    check: shape({ installation: anyId, reason: sentence }),
    answer: async (visit, { installation, reason }) => {
      await ownOne(visit, installation)
      return emergencyFile(await emergencyKey(visit.service, { installation, by: visit.email, reason }))
    },
  },
}

type NewId = Pick<NewInstallation, 'id' | 'code' | 'codeUntilMs'>

/** A new id with its one-time code. The customer's contract must be locked. */
export async function createInstallation(
  { now }: Service,
  tx: Tx,
  of: {
    readonly customer: string
    readonly contract: string
    readonly alias: string
    readonly type: (typeof types)[number]
    readonly by: string
  },
): Promise<NewId> {
  const { count } = await tx
    .selectFrom('installations')
    .select((e) => e.fn.countAll<string>().as('count'))
    .where('contract', '=', of.contract)
    .where('state', '!=', 'released')
    .executeTakeFirstOrThrow()
  if (Number(count) >= INSTALLATIONS_MAX) {
    const detail = { field: 'installations', value: count, expected: `fewer than ${INSTALLATIONS_MAX}` }
    throw refusal('wrongState', `contract ${of.contract} has ${count} installations`, detail)
  }
  const id = newInstallationId(randomBytes(ID_RANDOM_BYTES))
  const { code, codeHash, codeUntilMs } = newCode(now())
  const { by, ...rest } = of
  await tx
    .insertInto('installations')
    .values({
      ...rest,
      id,
      state: 'created',
      createdBy: by,
      createdMs: now(),
      codeHash,
      codeUntilMs,
      lastRefreshMs: null,
      validUntil: null,
    })
    .execute()
  return { id, code, codeUntilMs }
}

/**
 * Chooses one of two clusters that use the same id.
 *
 * @param keep the hash of the chosen cluster's last nonce; the others are refused from now on
 */
export async function settleDuplicate(
  tx: Tx,
  { id, state, binding }: Pick<InstallationRow, 'id' | 'state' | 'binding'>,
  keep: string,
): Promise<void> {
  if (state !== 'duplicate' || binding === null) throw wrongState(state, 'duplicate')
  const { head, left } = binding.chain
  const all = [head, ...left]
  if (!all.some(({ nonceHash }) => nonceHash === keep)) throw unknown('rival', keep)
  const chain = settleChain(binding.chain, keep)
  const refused = [...binding.refused, ...chain.left.map(({ nonceHash }) => nonceHash)].slice(-REFUSED_MAX)
  const settled: Binding = { ...binding, chain: { ...chain, left: [] }, refused }
  await tx
    .updateTable('installations')
    .set({ state: 'bound', binding: json(settled) })
    .where('id', '=', id)
    .execute()
}

/** A key file for a cluster that gets it by hand. */
export async function download(
  visit: Visit,
  id: string,
  reason: string,
  until?: string,
): Promise<{ fileName: string; text: string; validUntil: string; waiting: readonly number[] }> {
  const { service } = visit
  return service.store.change(async (tx) => {
    const found = await lockInstallation(tx, id)
    if (found === undefined) throw unknown('installation', id)
    const { installation, contract } = found
    const state = stateOf(installation, contract.utcOffsetMinutes, service.now())
    if (installation.revoked !== null) throw refusal('revoked', installation.revoked.reason, { value: id })
    // An id that was never activated gets no key, because such a key would run on any cluster.
    if (installation.state !== 'bound') throw wrongState(state, 'one that was activated')
    const days = contract.terms.validDays
    // A downloaded key never ends before the previous one, which may have been issued for months.
    const usual = addDays(dayOf(service.now(), contract.utcOffsetMinutes), days)
    const last = installation.validUntil ?? usual
    const { key, waiting } = await authorize(service, tx, installation, contract, {
      days,
      reason,
      until: until ?? (last > usual ? last : usual),
      signer: await (installation.binding === null ? hardlockSignerOf(service) : signerOf(service, tx, id)),
    })
    const { serial, validUntil } = key.body
    await record(
      tx,
      {
        by: visit.email,
        action: reason,
        customer: installation.customer,
        target: id,
        detail: { serial, validUntil },
      },
      service.now(),
    )
    return { fileName: `${id}-${serial}.key.json`, text: formatKeyFile(key), validUntil, waiting }
  })
}

export async function revoke(service: Service, tx: Tx, id: string, reason: string): Promise<void> {
  const row = await tx.selectFrom('installations').selectAll().where('id', '=', id).executeTakeFirstOrThrow()
  await tx
    .updateTable('installations')
    .set({ revoked: json({ reason, atMs: service.now() }) })
    .where('id', '=', id)
    .execute()
  const until = row.validUntil ?? addDays(dayOf(service.now(), 0), -1)
  await announce(service, tx, 'revoked', { installation: id, reason })
  await tell(service, tx, row.customer, 'revoked', { installation: id, alias: row.alias, reason, until })
}

/** Returns the audit's lines about one target or one customer, the latest first. */
export async function historyOf({ store }: Service, of: 'target' | 'customer', name: string) {
  const lines = await store.db
    .selectFrom('audit')
    .select(['atMs', 'doneBy as by', 'action', 'target', 'detail', total])
    .where(of, '=', name)
    .orderBy('seq', 'desc')
    .limit(historyMax)
    .execute()
  return withEarlier(lines).map((each) => ({
    ...each,
    detail: JSON.parse(each.detail) as Readonly<Record<string, unknown>>,
  }))
}

function own(visit: Visit): Promise<readonly Installation[]> {
  const { store, now } = visit.service
  return showInstallations(store.db, now(), { customer: companyOf(visit).customer })
}

/** @throws HttpError `unknown`, also for an installation of another customer */
async function ownOne(visit: Visit, installation: string): Promise<Shown> {
  const { store, now } = visit.service
  const [found] = await showInstallations(store.db, now(), {
    customer: companyOf(visit).customer,
    installation,
  })
  if (found === undefined) throw unknown('installation', installation)
  return found
}

function change<T>(
  visit: Visit,
  { installation: id, seen }: { readonly installation: string; readonly seen?: string | undefined },
  work: (tx: Tx, row: InstallationRow, contract: ContractRow) => Promise<T>,
): Promise<T> {
  return visit.service.store.change(async (tx) => {
    const found = await lockInstallation(tx, id)
    if (found?.installation.customer !== companyOf(visit).customer) throw unknown('installation', id)
    await mustHaveRevision(tx, found, seen, visit.service.now())
    return work(tx, found.installation, found.contract)
  })
}

function note(
  { email, company, service }: Visit,
  tx: Tx,
  action: string,
  target: string,
  detail: Readonly<Record<string, unknown>> = {},
): Promise<void> {
  return record(tx, { by: email, action, customer: company?.customer ?? '', target, detail }, service.now())
}

function wrongState(value: string, expected: string) {
  return refusal('wrongState', `the installation is ${value}, expected ${expected}`, {
    field: 'installation',
    value,
    expected,
  })
}

async function shownNew(
  tx: Tx,
  contract: string,
  { id, code, codeUntilMs }: NewId,
): Promise<NewInstallation> {
  const shares = (await sharesByInstallation(tx, [contract])).get(id)?.values() ?? []
  const units = [...shares].reduce((sum, one) => sum + one, 0)
  return { id, code, codeUntilMs, command: `tranca activate ${id} --code ${code}`, units }
}
