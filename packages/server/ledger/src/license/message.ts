import type { SessionCommand } from '../operation.ts'
import { type Found, refuse } from '../result.ts'
import type { Grant } from './grant.ts'

// `license.message` sends a text to the user of a license grant. The ledger emits the text as an event. The user's
// application must watch the events and show the text.

interface Looked extends Found {
  readonly grant: Grant
}

export const licenseMessage: SessionCommand<'license.message', Looked> = {
  look({ licenses }, session, { grant: id }) {
    const grant = licenses.grants.table.get(id)
    return grant === undefined || !session.mayUse(grant.owner.session.namespace)
      ? refuse('unknownGrant', { grant: id })
      : { ok: true, grant }
  },

  take({ core, history }, session, { kind, text }, { grant }) {
    const { pool, owner, subject } = grant
    const { namespace, id } = owner.session
    const name = String(pool.product)
    const user = subject.user === '' ? owner.name : subject.user
    const event = kind === 'asked' ? 'license.asked' : 'license.message'
    core.emitReason(event, namespace, name, id, owner.name, user, text)
    if (kind === 'message')
      history.write(event, {
        name,
        by: session.who,
        value: user,
        reason: text,
        namespace: owner.session.namespace,
      })
    return { ok: true, value: {} }
  },
}
