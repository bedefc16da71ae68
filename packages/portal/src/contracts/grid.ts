import { allot } from '@tranca/vendor'
import { homologationUnits, totalOf } from '@tranca/vendor/shares'
import type { InstallationState, LicenseRow, Licenses, ShareColumn } from '../api/index.ts'
import { heldUnits } from '../installations/losses.ts'
import type { InstallationRow } from '../installations/state.ts'
import { UNKNOWN } from '../installations/unknown-keys.ts'
import { heldOf } from './held.ts'
import { type StoredContract, type StoredSharer, usesOf } from './shares.ts'
import { wholeCandidatesOf, wholeHolderOf } from './whole-contract.ts'

type Use = ShareColumn['use']

/** What each installation of a contract should have, has, and gets with its next key. */
export function gridOf(
  contract: StoredContract,
  stateOf: (row: InstallationRow) => InstallationState,
): Pick<Licenses, 'columns' | 'rows' | 'homologations' | 'gone' | 'wholeContract' | 'wholeContractFor'> {
  const { installations, products, today } = contract
  const named = ({ id, row }: StoredSharer) => ({ installation: id, alias: row.alias })
  const cells = installations.flatMap((one, at) =>
    one.role === 'counted'
      ? usesOf(one.row.type).map((use, place) => ({ at, use, isFirst: place === 0 }))
      : [],
  )
  const holder = wholeHolderOf(contract)
  const candidates = wholeCandidatesOf(contract)
  return {
    ...(holder && { wholeContract: named(holder) }),
    ...(candidates.length > 0 && { wholeContractFor: candidates.map(named) }),
    columns: cells.map(({ at, use }) => ({
      ...named(installations[at]!),
      use,
      state: stateOf(installations[at]!.row),
    })),
    rows: products.map((product) => rowOf(contract, product, cells)),
    homologations: installations.filter(({ role }) => role === 'homologation').map(named),
    gone: installations.flatMap((one) => {
      const units = one.role === 'gone' ? heldUnits(heldOf(one, today)) : undefined
      return units === undefined ? [] : [{ ...named(one), ...units }]
    }),
  }
}

/**
 * Returns the grid's row of one product.
 *
 * @param cells for each column, the index of its installation, and whether it is that installation's first column
 */
function rowOf(
  contract: StoredContract,
  product: StoredContract['products'][number],
  cells: readonly { readonly at: number; readonly use: Use; readonly isFirst: boolean }[],
): LicenseRow {
  const { installations, today } = contract
  const { id, name, nature, quantity } = product
  const all = allot(contract, product)
  const holders = new Map(
    installations.map((one, at) => [one.id, { alias: one.row.alias, until: all[at]!.holding.until }]),
  )
  const counted = installations.flatMap((one, at) =>
    one.role === 'counted' ? [{ ...one, ...all[at]! }] : [],
  )
  const distributed = counted.reduce((sum, { share }) => sum + totalOf(share), 0)
  const given = counted
    .flatMap((one) => one.distributed.filter((share) => share.id === id))
    .reduce((sum, { production, development = 0 }) => sum + production + development, 0)
  return {
    product: id,
    name,
    nature,
    contracted: quantity,
    units: cells.map(({ at, use }) => all[at]!.share[use]),
    installed: cells.map(({ at, use }) => installedUnits(installations[at]!, id, use, today)),
    waiting: cells.map(({ at, use }) => {
      const { share, granted, waitsFor } = all[at]!
      if (granted[use] >= share[use]) return null
      return { units: granted[use], holders: waitsFor.map((holder) => holders.get(holder)!) }
    }),
    bound: cells.map(({ at, isFirst }) => {
      const { share, holding } = all[at]!
      return isFirst && holding.units > totalOf(share) ? { units: holding.units, until: holding.until } : null
    }),
    ...(given > quantity && !contract.isLegacy && { reducedFrom: given }),
    distributed,
    free: quantity - distributed,
    homologation: homologationUnits(
      quantity,
      counted.map(({ share }) => share),
    ),
  }
}

function installedUnits(
  { row, keys }: StoredSharer,
  product: number,
  use: Use,
  today: string,
): number | null {
  const key = row.inUse === 0 ? keys.at(-1) : keys.find(({ serial }) => serial === row.inUse)
  if (key === undefined || key.validUntil < today || key.reason === UNKNOWN) return null
  const units = key.units[product] ?? 0
  if (row.type !== 'shared') return units
  // A stored key may lack its part for development.
  const development = key.development[product] ?? (units === 0 ? 0 : undefined)
  if (development === undefined) return null
  return use === 'development' ? development : units - development
}
