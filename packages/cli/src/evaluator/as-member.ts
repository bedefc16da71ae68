import { openAdmin } from '@tranca/client'
import { evaluate } from '@tranca/health/internal'
import type { Config } from '@tranca/node'
import { gatewayCredentials, logFor, PROBE_NAME } from '@tranca/node/for-gateway'
import type { Evaluator } from '@tranca/node/internal/evaluator'

/** Evaluates the findings with the credentials of this member. */
export function evaluatorFor(config: Config): Evaluator['run'] {
  // The member itself logs what happens to its certificates.
  const credentials = gatewayCredentials(config, logFor({ ...config, log: { level: 'error' } }, 'findings'))
  return async (request) => {
    const tls = credentials?.cluster
    // `access.rights` may limit every other role.
    const access =
      request.token === undefined
        ? { tls, behalf: { name: PROBE_NAME, role: 'admin' } as const }
        : { tls: tls && { ca: tls.ca }, auth: request.token }
    const admin = openAdmin([request.address], { ...access, client: PROBE_NAME })
    return evaluate(admin, request, Date.now()).finally(() => admin.close())
  }
}
