import { type ClientRow, clientShape, hasRevoked, merged, NEW_CLIENT } from '../credential/client.ts'
import { byCodeUnits } from '../names.ts'
import type { RowEntry } from '../rows.ts'

const PREFIX = 'K/'

/**
 * Finds the changes to clients' revocations that other states of the cluster contain, and that the restored state
 * lacks.
 *
 * @returns the client rows that replace those of the restored state, sorted by client name
 */
export function laterRevocations(
  restored: Iterable<RowEntry>,
  others: readonly Iterable<RowEntry>[],
): Map<string, ClientRow> {
  const own = clientsIn(restored)
  const later = new Map<string, ClientRow>()
  for (const [name, row] of others.flatMap((rows) => [...clientsIn(rows)])) {
    const before = later.get(name) ?? own.get(name) ?? NEW_CLIENT
    const after = merged(before, row)
    if (
      (hasRevoked(before) || hasRevoked(after)) &&
      revocationFingerprint(after) !== revocationFingerprint(before)
    )
      later.set(name, after)
  }
  return new Map([...later].sort(([one], [other]) => byCodeUnits(one, other)))
}

function clientsIn(rows: Iterable<RowEntry>): Map<string, ClientRow> {
  const clients = new Map<string, ClientRow>()
  for (const { key, value } of rows) {
    if (key.startsWith(PREFIX)) clients.set(key.slice(PREFIX.length), clientShape(key, value))
  }
  return clients
}

/**
 * Returns a text of all facts that decide which certificates and tokens of a client are refused, so that two rows can
 * be compared.
 */
function revocationFingerprint({ entries, revocation }: ClientRow): string {
  const exceptions = entries.filter(({ isRevoked }) => isRevoked !== (revocation !== undefined))
  return JSON.stringify([revocation?.count, exceptions.map(({ serial }) => serial).sort()])
}
