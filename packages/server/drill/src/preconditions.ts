import type { Admin, NodeStatus } from '@tranca/client'
import type { Finding } from '@tranca/health'
import { mayTakeOver, votersOf } from '@tranca/health/internal'
import { type Role, roles } from '@tranca/protocol'
import { awayIn, type ClusterWatch } from './cluster-watch.ts'
import type { Mode } from './report.ts'
import { LICENSE_USER, licenseFields } from './tasks.ts'

/** The reason why a drill cannot begin. */
export type Hindrance =
  | { readonly code: 'role'; readonly has: Role; readonly needs: Role }
  | { readonly code: 'namespace' | 'noSuccessor' }
  | { readonly code: 'votersAway'; readonly names: string }
  | { readonly code: 'wouldNotSurvive'; readonly finding: Finding }
  | { readonly code: 'productUnknown' | 'productNotConcurrent' | 'productFull'; readonly product: number }
  | { readonly code: 'productRefused'; readonly product: number; readonly cause: string }

/** The error for a drill that cannot begin. The drill has changed nothing in the cluster. */
export class DrillRefusedError extends Error {
  override readonly name = 'DrillRefusedError'
  readonly hindrance: Hindrance

  constructor(hindrance: Hindrance) {
    super(`the drill cannot begin: ${hindrance.code}`)
    this.hindrance = hindrance
  }
}

interface Plan {
  readonly mode: Mode
  readonly namespace: string
  readonly product: number | undefined
  readonly role: Role
}

/**
 * Throws a `DrillRefusedError` if the user's role, the cluster's health or the chosen product does not allow the drill.
 */
export async function checkPreconditions(
  admin: Admin,
  watch: ClusterWatch,
  { mode, namespace, product, role }: Plan,
): Promise<void> {
  const needs = mode === 'planned' ? 'admin' : 'client'
  if (roles.indexOf(role) < roles.indexOf(needs))
    throw new DrillRefusedError({ code: 'role', has: role, needs })
  if (mode === 'planned' || mode === 'command') {
    const finding = await watch.obstacleOfAll()
    if (finding !== undefined) throw new DrillRefusedError({ code: 'wouldNotSurvive', finding })
    const away = awayIn(watch.status)
    if (away.length > 0) throw new DrillRefusedError({ code: 'votersAway', names: away.join(', ') })
  }
  if (mode === 'planned' && !hasTwoLeaders(watch.status)) throw new DrillRefusedError({ code: 'noSuccessor' })
  if (product !== undefined) await checkProduct(admin, namespace, product)
}

function hasTwoLeaders(status: NodeStatus): boolean {
  return votersOf(status).filter(mayTakeOver).length >= 2
}

/**
 * Throws a `DrillRefusedError` unless the drill can take a license of the product. The product must have concurrent
 * licenses, because a named license would stay assigned to the drill after its check-in.
 */
async function checkProduct(admin: Admin, namespace: string, product: number): Promise<void> {
  const { products } = await admin.request({ op: 'license.list', installation: 'production' })
  const found = products.find((each) => each.product === product)
  if (found === undefined) throw new DrillRefusedError({ code: 'productUnknown', product })
  if (found.nature !== 'concurrent') throw new DrillRefusedError({ code: 'productNotConcurrent', product })
  if (found.available === 0) throw new DrillRefusedError({ code: 'productFull', product })
  // The drill asks with `license.explain`, which changes nothing. A real check-out that is refused would raise the
  // alarm about users who get no license.
  const asked = { ...licenseFields(LICENSE_USER, product), namespace, installation: 'production' } as const
  const { would, cause } = await admin.request({ op: 'license.explain', ...asked })
  if (would === 'refuse') throw new DrillRefusedError({ code: 'productRefused', product, cause })
}
