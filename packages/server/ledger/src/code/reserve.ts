import { checkNames } from '../capacity/room.ts'
import type { Session } from '../graph.ts'
import { CODES_MAX_DEFAULT, CODES_MAX_MAX } from '../limits.ts'
import { isName, isOwner, NAME_EXPECTED, nameKey, OWNER_EXPECTED } from '../names.ts'
import type { OperationResult, SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'

// `code.reserve` reserves a record code exclusively, and never waits. An owner that already has the code gets the same
// successful answer again.

const RESERVED: OperationResult<'code.reserve'> = Object.freeze({
  ok: true,
  value: Object.freeze({ reserved: true }),
})

interface Looked extends Found {
  readonly key: string
  readonly isMine: boolean
}

export const codeReserve: SessionCommand<'code.reserve', Looked> = {
  look({ codes }, session, { owner, code }) {
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    if (!isName(code)) return invalid('code', code, NAME_EXPECTED)
    const key = nameKey(session.namespace, code)
    const held = codes.table.get(key)
    if (held !== undefined) {
      const isMine = held.owner.session === session && held.owner.name === owner
      return isMine ? { ok: true, key, isMine } : refuse('codeHeld', { code, holder: held.view() })
    }
    const max = reachedLimit(session, owner)
    if (max !== undefined) return refuse('codesExceeded', { max })
    return checkNames(codes.core, codes.table, session.namespace, 'codes') ?? { ok: true, key, isMine: false }
  },

  take({ codes }, session, { owner, code }, { key, isMine }) {
    if (!isMine) codes.hold(session.owner(owner), key, code)
    return RESERVED
  },
}

/**
 * Returns the limit on reserved record codes (keys of ERP records) that an owner has reached, or undefined if the owner
 * may reserve one more. An owner is one user or thread of a session, and a session often serves all users of a server.
 * So a `codesMax` that has the default value applies to each owner separately. Any other value applies to the whole
 * session.
 */
function reachedLimit({ codeCount, codesMax, owners }: Session, owner: string): number | undefined {
  if (codeCount < codesMax) return undefined
  if (codesMax !== CODES_MAX_DEFAULT) return codesMax
  if (codeCount >= CODES_MAX_MAX) return CODES_MAX_MAX
  let count = 0
  for (let held = owners.get(owner)?.firstHolding; held !== undefined; held = held.nextOfOwner) {
    if (held.kind === 'code') count++
  }
  return count < codesMax ? undefined : codesMax
}
