import type { Grant } from '@tranca/client'
import { hotUnits, hotUsers, products } from '@tranca/testbed/license-key'
import type { Work } from './work.ts'

/** The users of one client. They take turns, so each check-out belongs to another user. */
const USERS_PER_CLIENT = 50

/** Check-out and check-in of a unit, each time by another user. There are enough units for all users. */
export const license: Work = {
  steps: ['checkout', 'checkin'],
  client: ({ owner, index }, { meter }) => {
    const users = Array.from({ length: USERS_PER_CLIENT }, (_, number) => `user-${index}-${number}`)
    let turn = 0
    return async () => {
      const user = users[turn++ % users.length]!
      const sinceMs = meter.now()
      const grant = await owner.license(products.users, { user, group: '01' })
      meter.step(0, sinceMs)
      const grantedMs = meter.now()
      await grant.release()
      meter.step(1, grantedMs)
      meter.operation(sinceMs)
    }
  },
}

/**
 * 10,000 users with 5,000 units of one product. Each client does the work of some users: it returns its oldest unit and
 * takes one for the next user. So almost all units are always in use.
 */
export const licenseHot: Work = {
  steps: ['checkin', 'checkout'],
  client: async ({ owner, index }, { meter, clients }) => {
    const users = Array.from(
      { length: share(hotUsers, clients, index) },
      (_, number) => `hot-${index}-${number}`,
    )
    const held: Grant[] = []
    let turn = 0
    const checkOut = () => owner.license(products.hot, { user: users[turn++ % users.length]!, group: '01' })
    const units = share(hotUnits, clients, index)
    while (held.length < units) held.push(await checkOut())
    let oldest = 0
    return async () => {
      const sinceMs = meter.now()
      await held[oldest]!.release()
      meter.step(0, sinceMs)
      const freeMs = meter.now()
      held[oldest] = await checkOut()
      meter.step(1, freeMs)
      oldest = (oldest + 1) % held.length
      meter.operation(sinceMs)
    }
  },
}

/** The cost of a license for a web-service request without a session: it takes a resting unit and returns it. */
export const stateless: Work = {
  steps: ['checkout', 'checkin'],
  client: ({ owner }, { meter }) => {
    return async () => {
      const sinceMs = meter.now()
      const grant = await owner.license(products.requests)
      meter.step(0, sinceMs)
      const grantedMs = meter.now()
      await grant.release()
      meter.step(1, grantedMs)
      meter.operation(sinceMs)
    }
  },
}

/** The part of `total` for one client. */
export function share(total: number, clients: number, index: number): number {
  return Math.floor(total / clients) + (index < total % clients ? 1 : 0)
}
