import type { Cause } from '@tranca/client'
import { type Call, type Client, doneAs } from '../record/history.ts'

/**
 * A period in which an owner certainly had a grant: from the answer that gave it to the call that may have ended it. As
 * with locks, the real period can be a little longer on both sides.
 */
export interface License {
  readonly grant: number
  readonly product: number
  /** Number of the unit in its pool; 0 for a lease, because its owner does not learn the numbers of its units. */
  readonly unit: number
  /** The number of units that it certainly uses. */
  readonly units: number
  readonly by: Call
  toMs: number
}

/** A unit of a lease that a holder has. */
export interface Handed {
  readonly lease: License
  readonly holder: string
  readonly by: Call
  toMs: number
}

/** The licenses as clients saw them. */
export interface Licensing {
  readonly licenses: readonly License[]
  readonly handed: readonly Handed[]
  /** Calls that were refused, although their owner certainly had the grant. */
  readonly lost: readonly Call[]
  /** Check-outs and leases that used units, by product, and those without an answer. */
  readonly taken: ReadonlyMap<number, number>
  readonly unseen: number
  /** Check-outs that only asked and took no unit. */
  readonly queries: readonly License[]
}

/** Refusals with the meaning: this grant does not belong to you, or no longer. */
const gone: readonly string[] = ['unknownGrant', 'notHolder'] satisfies readonly Cause[]

/** Reads the calls in order. The calls of one owner about one grant or holder do not overlap. */
export function licensingOf(calls: readonly Call[]): Licensing {
  const licenses: License[] = []
  const queries: License[] = []
  const handed: Handed[] = []
  const lost: Call[] = []
  const taken = new Map<number, number>()
  /** The grants that are held at this point of the calls, by client and grant. */
  const held = new Map<Client, Map<number, License>>()
  const hands = new Map<License, Map<string, Handed>>()
  let unseen = 0

  const heldBy = (client: Client): Map<number, License> => {
    return held.getOrInsert(client, new Map())
  }
  const end = (license: License, toMs: number): void => {
    heldBy(license.by.client).delete(license.grant)
    license.toMs = Math.min(license.toMs, toMs)
    for (const hand of hands.get(license)?.values() ?? []) hand.toMs = Math.min(hand.toMs, toMs)
    hands.delete(license)
  }
  const give = (call: Call, license: License): void => {
    licenses.push(license)
    heldBy(call.client).set(license.grant, license)
    taken.set(license.product, (taken.get(license.product) ?? 0) + 1)
  }
  const isGone = ({ outcome }: Call): boolean => outcome.status === 'refused' && gone.includes(outcome.cause)

  for (const call of calls) {
    const { request, client, callMs } = call
    const toMs = Number.POSITIVE_INFINITY
    switch (request.op) {
      case 'license.checkout': {
        const result = doneAs(call, 'license.checkout')?.result
        if (result === undefined) {
          if (call.outcome.status !== 'refused' && request.mode !== 'query') unseen++
          break
        }
        const { grant, product, unit, status } = result
        // Another grant may have made this unit larger. When that grant ends, the unit may become smaller again.
        const license = {
          grant,
          product,
          unit,
          units: Math.min(result.units, request.units ?? 1),
          by: call,
          toMs,
        }
        if (status !== 'query') give(call, license)
        else {
          queries.push(license)
          heldBy(client).set(grant, license)
        }
        break
      }
      case 'license.lease': {
        const result = doneAs(call, 'license.lease')?.result
        if (result !== undefined) give(call, { ...result, product: request.product, unit: 0, by: call, toMs })
        else if (call.outcome.status !== 'refused') unseen++
        break
      }
      case 'license.checkin': {
        const license = heldBy(client).get(request.grant)
        if (license === undefined) break
        if (isGone(call)) lost.push(call)
        end(license, callMs)
        break
      }
      case 'license.leaseTake':
      case 'license.leaseGive': {
        const lease = heldBy(client).get(request.grant)
        if (lease === undefined) break
        if (isGone(call)) lost.push(call)
        const mine = hands.getOrInsert(lease, new Map())
        const { holder } = request
        const before = mine.get(holder)
        if (request.op === 'license.leaseGive') {
          if (before !== undefined) before.toMs = Math.min(before.toMs, callMs)
          mine.delete(holder)
        } else if (call.outcome.status === 'ok' && before === undefined) {
          const hand = { lease, holder, by: call, toMs }
          mine.set(holder, hand)
          handed.push(hand)
        }
        break
      }
      case 'owner.release':
        for (const license of [...heldBy(client).values()]) {
          if (license.by.request.owner === request.owner) end(license, callMs)
        }
        break
      default:
        break
    }
  }
  for (const [client, mine] of held) {
    if (client.endedMs === undefined) continue
    for (const license of [...mine.values()]) end(license, client.endedMs)
  }
  return { licenses, handed, lost, taken, unseen, queries }
}
