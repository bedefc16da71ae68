import { checkNames } from '../capacity/room.ts'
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
    if (session.codeCount >= session.codesMax) return refuse('codesExceeded', { max: session.codesMax })
    return checkNames(codes.core, codes.table, session.namespace, 'codes') ?? { ok: true, key, isMine: false }
  },

  take({ codes }, session, { owner, code }, { key, isMine }) {
    if (!isMine) codes.hold(session.owner(owner), key, code)
    return RESERVED
  },
}
