import { addMonths, dayOf } from '@tranca/license-key'
import type { HeldUnits, Loss } from '../api/index.ts'
import { type Held, heldBy } from '../contracts/held.ts'
import { announce } from '../rounds/hooks.ts'
import type { Service } from '../service.ts'
import type { Db, Tx } from '../store/store.ts'
import type { Freed } from '../store/tables.ts'
import type { ContractRow } from './authorize.ts'
import type { InstallationRow } from './state.ts'

/**
 * The rules for an id that an administrator gives up or moves without its cluster. A cluster without network works
 * until its authorization ends, so nobody knows whether it is gone. After a fire, the customer should not wait that
 * long. So the customer's word frees the units, but only a few times, because each move could duplicate them. After
 * that, units become free when the authorization ends, or when a supervisor confirms the loss.
 */

/** How often the customer's word alone frees the units of a lost cluster, for each contract. */
const LOSSES_MAX = 3
/** The months within which `LOSSES_MAX` applies. */
const LOSS_MONTHS = 12

/** What would happen to the units of an installation if its customer gave the id up now. */
export async function lossOf(
  db: Db,
  { id }: Pick<InstallationRow, 'id'>,
  { id: contract, utcOffsetMinutes }: Pick<ContractRow, 'id' | 'utcOffsetMinutes'>,
  nowMs: number,
): Promise<Loss> {
  const today = dayOf(nowMs, utcOffsetMinutes)
  const held = heldUnits((await heldBy(db, contract, today)).get(id))
  const gone = await db
    .selectFrom('installations')
    .select(['freed', 'releasedMs', 'heardMs', 'validUntil'])
    .where('contract', '=', contract)
    .where('state', '=', 'released')
    .execute()
  const since = addMonths(today, -LOSS_MONTHS)
  const lost = gone.filter(
    ({ freed, releasedMs }) => freed === 'lost' && dayOf(releasedMs ?? 0, utcOffsetMinutes) > since,
  )
  // The customer's word no longer counts while a cluster that was declared gone still asks for authorizations.
  const isDoubtful = gone.some(
    ({ heardMs, validUntil }) => heardMs !== null && validUntil !== null && validUntil >= today,
  )
  return {
    left: isDoubtful ? 0 : Math.max(0, LOSSES_MAX - lost.length),
    ...(held && { held }),
  }
}

/** All units of a cluster together; undefined: it has none. */
export function heldUnits(held: Held | undefined): HeldUnits | undefined {
  const counts = Object.entries(held?.units ?? {}).filter(([, units]) => units > 0)
  if (held === undefined || counts.length === 0) return undefined
  const until = counts.map(([product]) => held.until[product]!).reduce((a, b) => (a > b ? a : b))
  return { units: counts.reduce((sum, [, units]) => sum + units, 0), until }
}

/**
 * Ends an installation's id without the confirmation of its cluster.
 *
 * @returns the units that the cluster still has
 */
export async function giveUpLost(
  service: Service,
  tx: Tx,
  installation: InstallationRow,
  contract: ContractRow,
): Promise<HeldUnits | undefined> {
  const { left, held } = await lossOf(tx, installation, contract, service.now())
  await release(service, tx, installation.id, held === undefined ? 'returned' : left > 0 ? 'lost' : '')
  return left > 0 ? undefined : held
}

/** Blocks an installation's id permanently. */
export async function release(service: Service, tx: Tx, id: string, freed: Freed): Promise<void> {
  await announce(service, tx, 'released', { installation: id })
  await tx
    .updateTable('installations')
    .set({ state: 'released', codeHash: '', releasedMs: service.now(), freed })
    .where('id', '=', id)
    .execute()
}
