import { operations } from '@tranca/protocol'
import type { Restriction } from '../security/rights.ts'
import { visible } from '../security/visible.ts'
import type { AdminPage, AdminPages } from './http.ts'

function json(value: object, status = 200): AdminPage {
  return { status, type: 'application/json', body: `${JSON.stringify(value, null, 2)}\n` }
}

/**
 * Returns the pages of the admin HTTP port. Each page shows only the names that its caller may see.
 *
 * - `/livez` returns 200 if the process responds.
 * - `/readyz` returns 200 if the member can do its work.
 * - `/leader` returns 200 only on the leader, for load balancers.
 * - `/status` and `/metrics` have more details, and need credentials if the cluster requires authentication.
 */
export function adminPages(sources: {
  health: (restriction?: Restriction) => { readonly ok: boolean; readonly leader: boolean }
  askedWhoLeads?: () => void
  status: () => object
  metrics: (restriction?: Restriction) => Promise<string>
}): AdminPages {
  const open = (make: AdminPages[string]['make']) => ({ isOpen: true, make })
  const guarded = (make: AdminPages[string]['make']) => ({ isOpen: false, make })
  return {
    '/livez': open(() => json({ ok: true })),
    '/readyz': open((restriction) => {
      const health = sources.health(restriction)
      return json(health, health.ok ? 200 : 503)
    }),
    '/leader': open((restriction) => {
      sources.askedWhoLeads?.()
      const health = sources.health(restriction)
      return json(health, health.leader ? 200 : 503)
    }),
    '/status': guarded((restriction) => {
      const answer = { status: sources.status() }
      const { fields } = operations.status.result
      return json((restriction ? visible(answer, fields, (one) => restriction.maySee(one)) : answer).status)
    }),
    '/metrics': guarded(async (restriction) => ({
      status: 200,
      type: 'text/plain; version=0.0.4',
      body: await sources.metrics(restriction),
    })),
  }
}
