import { addDays, addMonths, dayOf } from '@tranca/license-key'
import { id as anyId, day, integer, optional, record as shape } from '@tranca/license-key/shape'
import { devicesOf, hardlockOf, keepsEndFor } from '@tranca/vendor'
import type { DeskInstallation, Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { line, sentence } from '../checks.ts'
import { lockInstallation } from '../installations/authorize.ts'
import { newCode } from '../installations/codes.ts'
import { emergencyFile, emergencyKey, raiseQuota } from '../installations/emergency.ts'
import { hardlockRows, strikeHardlock } from '../installations/hardlock.ts'
import { mustHaveRevision, mustNotBeGivenUp, revisionOf } from '../installations/revision.ts'
import { download, historyOf, revoke, settleDuplicate } from '../installations/routes.ts'
import { type Shown, showInstallations } from '../installations/show.ts'
import type { InstallationRow } from '../installations/state.ts'
import { refusal, unknown } from '../refusals.ts'
import type { ActionRoutes, ReadRoutes } from '../routes.ts'
import type { Visit } from '../server/visit.ts'
import type { Service } from '../service.ts'
import type { Tx } from '../store/store.ts'

/** The default validity of a key for an installation with a hardlock, in months. */
const MONTHS = 4
const reasoned = shape<Question<'revoke'>>({ installation: anyId, reason: sentence, seen: optional(line) })

export const deskInstallationReads: Pick<ReadRoutes, 'deskInstallation'> = {
  deskInstallation: {
    for: 'desk.reader',
    check: shape({ installation: anyId }),
    answer: async (visit, { installation }) => {
      // The revision is read first, so that it is never newer than the data shown.
      const revision = await visit.service.store.change(async (tx) => {
        const found = await lockInstallation(tx, installation)
        if (found === undefined) throw unknown('installation', installation)
        return revisionOf(tx, found, visit.service.now())
      })
      const history = await historyOf(visit.service, 'target', installation)
      return { ...(await shown(visit, installation)), revision, history }
    },
  },
}

export const deskInstallationActions: Pick<
  ActionRoutes,
  | 'renew'
  | 'revoke'
  | 'liftRevocation'
  | 'extend'
  | 'confirmLoss'
  | 'unblock'
  | 'settleDuplicate'
  | 'emergencyByPhone'
  | 'raiseEmergency'
  | 'strikeHardlock'
> = {
  renew: {
    for: 'desk.clerk',
    check: shape<Question<'renew'>>({
      installation: anyId,
      months: optional(integer({ min: 1, max: 60 })),
      validUntil: optional(day),
    }),
    answer: async (visit, { installation, months, validUntil }) => {
      const { service } = visit
      const [found] = await showInstallations(service.store.db, service.now(), { installation })
      if (found === undefined) throw unknown('installation', installation)
      if (found.cluster !== undefined) {
        const detail = { field: 'installation', value: found.state, expected: 'one with a hardlock' }
        throw refusal('wrongState', `${installation} renews itself: tranca key refresh`, detail)
      }
      const kept = months === undefined ? await keptEnd(service, found) : undefined
      const next = kept ?? monthsAfter(service.now(), found.utcOffsetMinutes, months, found.validUntil)
      return download(visit, installation, 'renew', validUntil ?? next)
    },
  },
  revoke: {
    for: 'desk.supervisor',
    check: reasoned,
    answer: async (visit, { installation, reason, seen }) => {
      await change(visit, installation, 'revoke', { reason, seen }, async (tx, row) => {
        await mustNotBeGivenUp(tx, row)
        await revoke(visit.service, tx, installation, reason)
      })
      return shown(visit, installation)
    },
  },
  liftRevocation: {
    for: 'desk.supervisor',
    check: reasoned,
    answer: async (visit, { installation, reason, seen }) => {
      await change(visit, installation, 'liftRevocation', { reason, seen }, (tx) =>
        tx.updateTable('installations').set({ revoked: null }).where('id', '=', installation).execute(),
      )
      return shown(visit, installation)
    },
  },
  extend: {
    for: 'desk.supervisor',
    check: shape<Question<'extend'>>({
      installation: anyId,
      validUntil: day,
      reason: sentence,
      seen: optional(line),
    }),
    answer: async (visit, { installation, validUntil, reason, seen }) => {
      await change(visit, installation, 'extendBecause', { reason, validUntil, seen }, async () => undefined)
      return download(visit, installation, 'extend', validUntil)
    },
  },
  confirmLoss: {
    for: 'desk.supervisor',
    check: reasoned,
    answer: async (visit, { installation, reason, seen }) => {
      await change(visit, installation, 'confirmLoss', { reason, seen }, (tx, { state, freed }) => {
        if (state !== 'released' || freed !== '') {
          const detail = {
            field: 'installation',
            value: state,
            expected: 'one that was given up, with units',
          }
          throw refusal('wrongState', `the units of ${installation} are not with a lost cluster`, detail)
        }
        return tx
          .updateTable('installations')
          .set({ freed: 'confirmed' })
          .where('id', '=', installation)
          .execute()
      })
      return shown(visit, installation)
    },
  },
  unblock: {
    for: 'desk.supervisor',
    check: reasoned,
    answer: async (visit, { installation, reason, seen }) => {
      const { code, ...stored } = newCode(visit.service.now())
      await change(visit, installation, 'unblock', { reason, seen }, (tx, row) => {
        if (row.state === 'released') {
          const detail = { field: 'installation', value: 'released', expected: 'an id that was not given up' }
          throw refusal('wrongState', `${installation} was released: its units may be elsewhere`, detail)
        }
        const free = { state: 'created' as const, binding: null, createdMs: visit.service.now() }
        return tx
          .updateTable('installations')
          .set({ ...free, ...stored })
          .where('id', '=', installation)
          .execute()
      })
      return { code, codeUntilMs: stored.codeUntilMs }
    },
  },
  settleDuplicate: {
    for: 'desk.supervisor',
    check: shape<Question<'settleDuplicate'>>({
      installation: anyId,
      keep: line,
      reason: sentence,
      seen: optional(line),
    }),
    answer: async (visit, { installation, keep, reason, seen }) => {
      await change(visit, installation, 'resolveDuplicate', { keep, reason, seen }, (tx, row) =>
        settleDuplicate(tx, row, keep),
      )
      return shown(visit, installation)
    },
  },
  emergencyByPhone: {
    for: 'desk.clerk',
    check: shape({ installation: anyId, caller: line, proof: sentence, reason: sentence }),
    answer: async ({ service, email, person }, { installation, caller, proof, reason }) => {
      const isSupervisor = person.desk === 'supervisor'
      const wish = { installation, by: email, reason: `${caller}: ${reason}`, proof, isSupervisor }
      return emergencyFile(await emergencyKey(service, wish))
    },
  },
  raiseEmergency: {
    for: 'desk.supervisor',
    check: reasoned,
    answer: async (visit, { installation, reason, seen }) => {
      await change(visit, installation, 'raiseEmergency', { reason, seen }, async (tx, row) => {
        await mustNotBeGivenUp(tx, row)
        await raiseQuota(visit.service, tx, row, { by: visit.email, reason })
      })
      return shown(visit, installation)
    },
  },
  strikeHardlock: {
    for: 'desk.clerk',
    // The reason must be a single line, as in the register of tranca-vendor.
    check: shape({ installation: anyId, serial: anyId, reason: line }),
    answer: async (visit, { installation: id, serial, reason }) => {
      await change(visit, id, 'strikeHardlock', { serial, reason }, async (tx) => {
        const found = (await lockInstallation(tx, id))!
        await mustNotBeGivenUp(tx, found.installation)
        await strikeHardlock(tx, { ...found, nowMs: visit.service.now() }, { serial, reason })
      })
      const { db } = visit.service.store
      const row = await db
        .selectFrom('installations')
        .selectAll()
        .where('id', '=', id)
        .executeTakeFirstOrThrow()
      const { customerName } = await shown(visit, id)
      return hardlockRows(row, customerName).find((one) => one.serial === serial)!
    },
  },
}

/** The end of the last key, if a renewal only brings changed hardlocks. */
async function keptEnd(
  { store, now }: Service,
  { id, utcOffsetMinutes }: Shown,
): Promise<string | undefined> {
  const last = await store.db
    .selectFrom('authorizations')
    .innerJoin('installations', 'installations.id', 'authorizations.installation')
    .select(['authorizations.validUntil', 'devices', 'hardlock', 'clones'])
    .where('installation', '=', id)
    .orderBy('authorizations.serial', 'desc')
    .limit(1)
    .executeTakeFirst()
  if (last === undefined || last.devices === null) return undefined
  const { validUntil, devices, hardlock, clones } = last
  const next = devicesOf(hardlockOf({ ...(hardlock && { hardlock }), clones }, undefined))
  return keepsEndFor({ validUntil, devices }, next, dayOf(now(), utcOffsetMinutes)) ? validUntil : undefined
}

async function shown({ service }: Visit, installation: string): Promise<DeskInstallation> {
  const [found] = await showInstallations(service.store.db, service.now(), { installation })
  if (found === undefined) throw unknown('installation', installation)
  return found
}

async function change(
  { service, email }: Visit,
  id: string,
  action: string,
  { seen, ...detail }: Readonly<Record<string, unknown>> & { readonly seen?: string | undefined },
  work: (tx: Tx, row: InstallationRow) => Promise<unknown>,
): Promise<void> {
  await service.store.change(async (tx) => {
    const found = await lockInstallation(tx, id)
    if (found === undefined) throw unknown('installation', id)
    await mustHaveRevision(tx, found, seen, service.now())
    await work(tx, found.installation)
    const { customer } = found.installation
    await record(tx, { by: email, action, customer, target: id, detail }, service.now())
  })
}

/** The last day of a key for some months, which begins today or after the last one. */
export function monthsAfter(nowMs: number, utcOffsetMinutes: number, months = MONTHS, last = ''): string {
  const today = dayOf(nowMs, utcOffsetMinutes)
  return addDays(addMonths(last >= today ? addDays(last, 1) : today, months), -1)
}
