import { extraUnitsOn } from '@tranca/license-key/internal'
import { nextKey } from '@tranca/vendor'
import { sharedContract } from '../contracts/shares.ts'
import type { Db } from '../store/store.ts'
import { endOf, type Found } from './outcome.ts'

/**
 * Returns true if a license key issued now would give the installation more license units for production use today than
 * its existing key with the number `serial`. Changes nothing in the database.
 */
export async function hasMoreUnits(db: Db, found: Found, serial: number, nowMs: number): Promise<boolean> {
  const { installation, contract } = found
  if (installation.state !== 'bound' || endOf(found, nowMs) !== undefined) return false
  const shared = await sharedContract(db, contract, nowMs)
  const own = shared.installations.find(({ id }) => id === installation.id)
  const key = own?.keys.find((each) => each.serial === serial)
  if (key === undefined) return false
  const { issued } = nextKey(shared, installation.id, { isSite: contract.terms.delegation !== undefined })
  const productionUnits = ({ units, development, extraUnits }: typeof issued, product: string) =>
    (units[product] ?? 0) -
    (development[product] ?? 0) +
    extraUnitsOn(extraUnits?.[product] ?? [], shared.today)
  return Object.keys(issued.units).some(
    (product) => productionUnits(issued, product) > productionUnits(key, product),
  )
}
