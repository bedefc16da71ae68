import { nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { READY } from '../result.ts'

// `code.release` releases a reserved record code. Clients also call it after a failed reservation, so it never fails,
// and it never releases the code of another owner.

export const codeRelease: SessionCommand<'code.release'> = {
  look: () => READY,

  take({ codes }, session, { owner, code }) {
    const held = codes.table.get(nameKey(session.namespace, code))
    const isMine = held !== undefined && held.owner.session === session && held.owner.name === owner
    if (isMine) codes.drop(held, code)
    return { ok: true, value: { released: isMine } }
  },
}
