import { type Admin, type NodeStatus, type Role, roles } from '@tranca/client'
import type { Finding } from '@tranca/health'
import { mayTakeOver, votersOf } from '@tranca/health/internal'
import { awayIn, type ClusterWatch } from './cluster-watch.ts'
import type { Mode } from './report.ts'

/** The reason why a drill cannot begin. */
export type Hindrance =
  | { readonly code: 'role'; readonly has: Role; readonly needs: Role }
  | { readonly code: 'namespace' | 'noSuccessor' }
  | { readonly code: 'votersAway'; readonly names: string }
  | { readonly code: 'wouldNotSurvive'; readonly finding: Finding }
  | { readonly code: 'productUnknown' | 'productNotConcurrent' | 'productFull'; readonly product: number }

/** The drill has not begun, and has changed nothing. */
export class DrillRefusedError extends Error {
  override readonly name = 'DrillRefusedError'
  readonly hindrance: Hindrance

  constructor(hindrance: Hindrance) {
    super(`the drill cannot begin: ${hindrance.code}`)
    this.hindrance = hindrance
  }
}

/** @throws DrillRefusedError */
export async function checkPreconditions(
  admin: Admin,
  watch: ClusterWatch,
  { mode, product, role }: { readonly mode: Mode; readonly product: number | undefined; readonly role: Role },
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
  if (product !== undefined) await checkProduct(admin, product)
}

function hasTwoLeaders(status: NodeStatus): boolean {
  return votersOf(status).filter(mayTakeOver).length >= 2
}

/** Only a concurrent unit is free again after its check-in. A named unit would stay assigned to the drill. */
async function checkProduct(admin: Admin, product: number): Promise<void> {
  const { products } = await admin.request({ op: 'license.list', installation: 'production' })
  const found = products.find((each) => each.product === product)
  if (found === undefined) throw new DrillRefusedError({ code: 'productUnknown', product })
  if (found.nature !== 'concurrent') throw new DrillRefusedError({ code: 'productNotConcurrent', product })
  if (found.available === 0) throw new DrillRefusedError({ code: 'productFull', product })
}
