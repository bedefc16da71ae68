import type { ShareChange, Undistributed } from '../api/index.ts'
import { tell } from '../mail/tell.ts'
import type { Service } from '../service.ts'
import type { Tx } from '../store/store.ts'
import type { ContractRow } from './shares.ts'

const LINES_MAX = 100

/** Writes to the people of a customer which shares a change of their contract has moved. */
export async function tellOfShares(
  service: Service,
  tx: Tx,
  { id, customer }: Pick<ContractRow, 'id' | 'customer'>,
  changes: readonly ShareChange[],
): Promise<void> {
  if (changes.length === 0) return
  const lines = changes.map(({ alias, name, from, to }) => `${alias}, ${name}: ${from} → ${to}`)
  await tell(service, tx, customer, 'sharesChanged', { contract: id, changes: listOf(lines) })
}

/** E-mails the people of a customer which units of their contract are not distributed to any installation. */
export async function tellOfUndistributed(
  service: Service,
  tx: Tx,
  { id, customer }: Pick<ContractRow, 'id' | 'customer'>,
  undistributed: readonly Undistributed[],
): Promise<void> {
  const lines = undistributed.map(({ name, units }) => `${name}: ${units}`)
  await tell(service, tx, customer, 'undistributed', { contract: id, units: listOf(lines) })
}

function listOf(lines: readonly string[]): string {
  const rest = lines.length > LINES_MAX ? [`… (+${lines.length - LINES_MAX})`] : []
  return [...lines.slice(0, LINES_MAX), ...rest].map((line) => `  ${line}`).join('\n')
}
