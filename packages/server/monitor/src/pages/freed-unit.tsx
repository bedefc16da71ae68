import { hasRoomAfter, isCounted } from '@tranca/license-key/internal/use'
import type { Connection } from '../server/lists/connections.ts'
import type { NamedUser } from '../server/lists/named.ts'
import { useMonitor } from './context.ts'
import { useProductUse } from './products.ts'

// These sentences say whether somebody else gets a unit that a dialog takes away. They are empty until that is known.

/**
 * Says whether somebody else gets the unit after a release.
 *
 * @param props `together`: the connections that end, which share their units
 */
export function AfterRelease({ together }: { together: readonly Connection[] }) {
  const { texts, format } = useMonitor()
  const words = texts.connections
  const pool = useProductUse(together[0]!)
  if (pool === undefined) return null
  if (!isCounted(pool.nature) || together[0]!.status === 'query') return <>{words.hasNoUnit}</>
  if (pool.nature === 'named') return <>{words.staysNamed}</>
  const units = Math.max(1, ...together.map((one) => one.units))
  if (!hasRoomAfter(pool, units))
    return <>{words.staysOver(format.number(pool.used - units), format.number(pool.total))}</>
  return <>{pool.queued > 0 ? words.someoneWaits(pool.queued) : words.nobodyWaits}</>
}

export function AfterUnassign({ user }: { user: NamedUser }) {
  const { texts, format } = useMonitor()
  const pool = useProductUse(user)
  if (pool === undefined) return null
  if (!hasRoomAfter(pool, 1))
    return <>{texts.connections.staysOver(format.number(pool.used - 1), format.number(pool.total))}</>
  return <>{user.grants > 0 ? texts.named.unassignInUse : texts.named.unassignWill}</>
}
