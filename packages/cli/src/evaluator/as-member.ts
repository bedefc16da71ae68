import { openAdmin } from '@tranca/client'
import { evaluate } from '@tranca/health/internal'
import type { Config } from '@tranca/node'
import { gatewayCredentials, logFor, PROBE_NAME } from '@tranca/node/for-gateway'
import type { Evaluator } from '@tranca/node/internal/evaluator'

/** Returns a function that computes the cluster's health findings, using this member's credentials. */
export function evaluatorFor(config: Config): Evaluator['run'] {
  // Log only errors here, because the member itself already logs changes of its certificates.
  const credentials = gatewayCredentials(config, logFor({ ...config, log: { level: 'error' } }, 'findings'))
  return async (request) => {
    const tls = credentials?.cluster
    // Act in the role `admin`, because `access.rights` may limit what every other role sees.
    const access =
      request.token === undefined
        ? { tls, behalf: { name: PROBE_NAME, role: 'admin' } as const }
        : { tls: tls && { ca: tls.ca }, auth: request.token }
    const admin = openAdmin([request.address], { ...access, client: PROBE_NAME })
    return evaluate(admin, request, Date.now()).finally(() => admin.close())
  }
}
