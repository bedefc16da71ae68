import type { SessionCommand } from '../operation.ts'
import { READY } from '../result.ts'

// `license.emergencyUse` records, as ordinary usage, the license units that programs granted themselves while the
// cluster was unreachable. The usage rows have the id of the program's journal in place of a user name, so a report
// that is sent twice counts once.

const DAY_MS = 86_400_000

export const licenseEmergencyUse: SessionCommand<'license.emergencyUse'> = {
  look: () => READY,
  take({ licenses }, session, { journal, hours }) {
    const { catalog, usage, validity } = licenses
    const kept = hours.filter(({ feature, product, module, ...use }) => {
      const asked = module === undefined ? feature : (catalog.modules.get(module)?.feature ?? '')
      const pool = catalog.poolsOf(session.installation, asked, product)?.[0]
      return pool !== undefined && usage.gaveAlone(pool, journal, use)
    })
    const days = kept.map(({ hourMs }) => Math.floor(hourMs / DAY_MS))
    if (days.length > 0) validity.sendAgainFrom(Math.min(...days))
    return { ok: true, value: { kept: kept.length } }
  },
}
