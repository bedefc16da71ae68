import type { Waiter } from '../waiter.ts'
import { CheckoutWaiter } from './checkout.ts'
import { deny } from './explain.ts'
import { isOutOfReach } from './lack.ts'
import type { Licenses } from './licenses.ts'

// This file handles the check-outs that are waiting when the license key or the rules change. A request that can no
// longer be granted is refused at once, as a new request would be.

/**
 * Removes all waiting check-outs from their queues, and returns them in order of arrival. Call it before the product
 * lists of features change; `joinQueues` then queues the requests again in the same order.
 */
export function leaveQueues(licenses: Licenses): readonly CheckoutWaiter[] {
  const waiting = waitingFor(licenses)
  for (const waiter of waiting) waiter.leave()
  return waiting
}

export function joinQueues(licenses: Licenses, waiting: readonly CheckoutWaiter[]): void {
  for (const waiter of waiting) {
    const unknown = waiter.lookAgain()
    if (unknown !== undefined) licenses.waiters.refuse(waiter, unknown)
    else if (isOutOfReach(licenses, waiter.asked)) refuse(licenses, waiter)
    else {
      waiter.join()
      // Re-evaluate the waiting request directly. The new license key may put it in a business group in which its user
      // already has a unit, and a scan of its queues would not detect that.
      licenses.waiters.nominate(waiter)
    }
  }
}

/** Refuses the waiting check-outs that no pool can ever grant. Call it after the license rules have changed. */
export function refuseExcluded(licenses: Licenses): void {
  for (const waiter of waitingFor(licenses))
    if (isOutOfReach(licenses, waiter.asked)) refuse(licenses, waiter)
}

/** Returns all waiting license check-outs, in order of arrival. */
export function waitingFor(licenses: Licenses): readonly CheckoutWaiter[] {
  const waiting = new Set<Waiter>()
  for (const { queue } of licenses.catalog.poolList)
    for (const { caller } of queue.places()) waiting.add(caller)
  return [...waiting].filter((waiter) => waiter instanceof CheckoutWaiter).sort((a, b) => a.order - b.order)
}

function refuse(licenses: Licenses, waiter: CheckoutWaiter): void {
  const { asked, operation } = waiter
  const products = licenses.catalog.productsOf(asked.feature, operation.product) ?? []
  licenses.waiters.refuse(waiter, deny(licenses, asked, products, { self: waiter }))
}
