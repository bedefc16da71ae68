import { holdingOf, usableKeys } from '@tranca/vendor'
import type { Sharer } from '@tranca/vendor/shares'
import type { Db } from '../store/store.ts'
import { sharersOf } from './shares.ts'

/** Units that a cluster may be using, by an authorization that is still valid. */
export interface Held {
  readonly units: Readonly<Record<string, number>>
  /** For each product, the last day of the authorization that gives the most units. */
  readonly until: Readonly<Record<string, string>>
}

/** What the installations of a contract may be using now. */
export async function heldBy(db: Db, contract: string, today: string): Promise<ReadonlyMap<string, Held>> {
  return new Map((await sharersOf(db, contract)).map((one) => [one.id, heldOf(one, today)]))
}

export function heldOf(installation: Sharer, today: string): Held {
  const products = new Set(usableKeys(installation, today).flatMap(({ units }) => Object.keys(units)))
  const holdings = [...products].map((id) => ({ id, ...holdingOf(installation, Number(id), today) }))
  return {
    units: Object.fromEntries(holdings.map(({ id, units }) => [id, units])),
    until: Object.fromEntries(holdings.map(({ id, until }) => [id, until])),
  }
}
