import type { AdminRequest } from '@tranca/protocol'

/** What changes the cluster, for the log: the operation, and the member that it is about. */
export function deedOf(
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
