import type { SessionCommand } from '../operation.ts'
import { READY, refuse } from '../result.ts'

// The command `policy.set`, which sets what the web pages show to users who were refused a license. As with license
// rules, the request must have the next version number, so it cannot overwrite a change that another administrator has
// just made.

export const policySet: SessionCommand<'policy.set'> = {
  look({ users }, _session, { version }) {
    const has = users.policy.value.version
    if (version === has + 1) return READY
    return refuse('versionDiffers', { version: has, got: version, expected: has + 1 })
  },

  take({ users, history }, session, { version, holders, helpDesk, telephone, publicUrl }) {
    users.setPolicy({ version, holders, helpDesk, telephone, publicUrl })
    history.write('policy.set', { by: session.who, value: String(version) })
    return { ok: true, value: { version } }
  },
}
