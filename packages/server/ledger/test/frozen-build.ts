import { loadFrozenRelease } from '@tranca/converter'
import * as protocol from '@tranca/protocol'
import type { Build } from './logs/replay.ts'

/**
 * Returns the converter's ledger and decoder, which are those of release 0.6.0. The rest of the protocol is today's.
 * The converter declares only the few methods that the node calls, but its ledger has all the others too.
 */
export function frozenBuild(): Build {
  const { Ledger, decodeOperation, operationList } = loadFrozenRelease()
  return { Ledger, protocol: { ...protocol, decodeOperation, operationList } } as unknown as Build
}
