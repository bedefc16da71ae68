import type { AdminRequest } from '@tranca/protocol'

/**
 * Returns the fields to log for an administrative request that changes the cluster: the operation, and the affected
 * member. Returns undefined for a request that is not logged, such as a preview or a dry run.
 */
export function adminActionOf(
  request: AdminRequest,
): { readonly op: string; readonly member?: number | undefined } | undefined {
  const { op } = request
  switch (request.op) {
    case 'license.borrowToken':
    case 'license.preview':
      return undefined
    case 'key.install':
      return request.dryRun ? undefined : { op }
    case 'hardlock.strike':
    case 'activation.activate':
    case 'activation.emergency':
    case 'activation.release':
      return { op }
    case 'activation.refresh':
      return request.dryRun ? undefined : { op }
    case 'activation.request':
    case 'site.lend':
      return undefined
    case 'leader.transfer':
      return { op, member: request.to }
    default:
      return { op, member: request.id }
  }
}
