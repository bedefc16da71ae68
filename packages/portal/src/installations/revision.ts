import { sharesByInstallation } from '../contracts/shares.ts'
import type { Found } from '../protocol/outcome.ts'
import { refusal } from '../refusals.ts'
import type { Db } from '../store/store.ts'
import { digestOf, mustBeAsSeen } from '../versions.ts'
import { lossOf } from './losses.ts'
import { type InstallationRow, stateOf } from './state.ts'

/** Returns a digest of the installation's state. It changes with everything that a dialog about the installation shows. */
export async function revisionOf(db: Db, found: Found, nowMs: number): Promise<string> {
  return (await presentOf(db, found, nowMs)).revision
}

/**
 * Refuses an action if the installation has changed since its dialog showed the revision `seen`.
 *
 * @throws HttpError `changedMeanwhile`, with the installation's present state, cluster and units
 */
export async function mustHaveRevision(
  db: Db,
  found: Found,
  seen: string | undefined,
  nowMs: number,
): Promise<void> {
  if (seen === undefined) return
  const { revision, now } = await presentOf(db, found, nowMs)
  mustBeAsSeen(found.installation.id, 'seen', seen, revision, now)
}

async function presentOf(db: Db, { installation, contract }: Found, nowMs: number) {
  const { id, state, revoked, raised, codeHash, validUntil, freed, binding } = installation
  const shares = [...((await sharesByInstallation(db, [contract.id])).get(id) ?? [])]
  const { left, held } = await lossOf(db, installation, contract, nowMs)
  const rivals = state === 'duplicate' && binding?.chain.left.length
  const cluster = [binding?.clusterUuid, rivals]
  return {
    revision: digestOf([state, revoked, raised, codeHash, validUntil, freed, cluster, shares, held && left]),
    now: {
      state: stateOf(installation, contract.utcOffsetMinutes, nowMs),
      cluster: binding?.cluster,
      units: shares.reduce((sum, [, units]) => sum + units, 0),
      validUntil: validUntil ?? undefined,
    },
  }
}

/**
 * Refuses an action on a given-up id. It would seem to work, while the installation goes on under its new id.
 *
 * @throws HttpError `wrongState`, which names the new id
 */
export async function mustNotBeGivenUp(db: Db, { id, customer, state }: InstallationRow): Promise<void> {
  if (state !== 'released') return
  const others = await db
    .selectFrom('installations')
    .select(['id', 'formerIds'])
    .where('customer', '=', customer)
    .where('state', '!=', 'released')
    .execute()
  const successors = others.filter(({ formerIds }) => formerIds.includes(id)).map((one) => one.id)
  const expected =
    successors.length > 0 ? `its new id ${successors.join(' or ')}` : 'an id that was not given up'
  const detail = { field: 'installation', value: 'released', expected }
  throw refusal('wrongState', `${id} was given up; expected ${expected}`, detail)
}
