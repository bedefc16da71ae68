import type { Facts } from '../facts.ts'
import { type Finding, info, type Values, warn } from '../finding.ts'
import { worst } from './worst.ts'

type Blocked = NonNullable<Facts['blocked']>[number]

/**
 * The wait after which license requests that are queued by a `max` rule (a configured cap on units) cause a warning.
 * Short waits are the intended effect of such a rule.
 */
const LONG_WAIT_MS = 60_000
/**
 * The causes of license refusals that come from the license key itself. The findings about the key already report them.
 */
const LICENSE_KEY_CAUSES = ['notLicensed', 'expired', 'restricted', 'noHardlock']
/** The causes of license refusals that are not deliberate: no administrator has decided to exclude the user. */
const UNINTENDED = ['exhausted', 'reservedForOthers', 'notDistributed', 'invalid']

/** Reports the users who wait for a license or are refused one, even if the product still has free units. */
export function checkBlocked({ blocked = [], products = [], sites }: Facts): Finding[] {
  const found = blocked.flatMap((one) => {
    const { product, name, installation, cause, waiting, waitedMs, refused } = one
    if (LICENSE_KEY_CAUSES.includes(cause)) return []
    // Skip production users of a product whose lease from the central cluster has ended, because another finding
    // reports that.
    const hasEnded = sites?.leases.some(
      (each) => each.isOwn && each.kind === 'ended' && each.product === product,
    )
    if (hasEnded && installation === 'production') return []
    const pool = products.find((each) => each.product === product && each.installation === installation)
    // A product with no free units has its own alarm, so its blocked users are reported only as a note.
    const isFull = pool !== undefined && pool.total > 0 && pool.available === 0
    const mayAlarm = installation !== 'homologation' && !isFull
    const values = {
      name: name || one.example.feature || String(product),
      product,
      cause,
      installation,
      ...requestOf(one),
    }
    const ofWaiting = mayAlarm && (cause !== 'overMax' || waitedMs >= LONG_WAIT_MS) ? warn : info
    const ofRefused = mayAlarm && UNINTENDED.includes(cause) ? warn : info
    return [
      ...(waiting > 0 ? [ofWaiting('usersWaiting', { ...values, count: waiting })] : []),
      ...(refused > 0 ? [ofRefused('usersRefused', { ...values, count: refused })] : []),
    ]
  })
  return worst(found, 'moreBlocked')
}

/**
 * Returns true if the finding reports users who get no license although no administrator intended that. Homologation
 * (test) installations are ignored. The finding may be a mere note, if its product is full and has its own alarm.
 */
export function keepsUsersOut({ code, values: { cause, installation } }: Finding): boolean {
  const isBlocked = code === 'usersRefused' || code === 'usersWaiting'
  return isBlocked && installation !== 'homologation' && UNINTENDED.includes(String(cause))
}

/** Returns the arguments with which `tranca license explain` reproduces an example of the blocked license requests. */
function requestOf({ product, example }: Blocked): Values {
  const { module, feature, units, ...who } = example
  const wanted = module === undefined ? feature || String(product) : `module:${module}`
  return { wanted, ...who, ...(units > 1 && { units }) }
}
