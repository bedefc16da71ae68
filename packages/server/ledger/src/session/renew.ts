import type { SessionCommand } from '../operation.ts'
import { READY } from '../result.ts'

// `session.renew` is a sign of life of a session, and has no other effect. It goes through the log, so its answer
// proves that the session has survived every expiry that was proposed before it (invariant O26).

export const sessionRenew: SessionCommand<'session.renew'> = {
  look: () => READY,
  take: (_state, { ttlMs }) => ({ ok: true, value: { ttlMs } }),
}
