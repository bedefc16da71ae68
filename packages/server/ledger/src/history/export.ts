// The command `history.export`, which sets the server that receives the audit trail. The leader has validated the URL
// and the CA certificates before it proposed the command.
import type { SessionCommand } from '../operation.ts'
import { READY } from '../result.ts'

export const historyExport: SessionCommand<'history.export'> = {
  look: () => READY,
  take({ history }, session, { target: url, format, ca }) {
    const line = history.sendTo(url === '' ? undefined : { url, format, ca }, session.who)
    return { ok: true, value: { line } }
  },
}
