import type { Facts } from '../facts.ts'
import { type Finding, info, type Values, warn } from '../finding.ts'
import { worst } from './worst.ts'

type Blocked = NonNullable<Facts['blocked']>[number]

/** A `max` rule is meant to make requests wait for a moment. */
const LONG_WAIT_MS = 60_000
/** The findings about the key report these causes. */
const OF_KEY = ['notLicensed', 'expired', 'restricted', 'noHardlock']
/** With these causes, nobody has decided to keep this user out. */
const UNINTENDED = ['exhausted', 'reservedForOthers', 'notDistributed', 'invalid']

/** Reports people who wait or are refused, however full their product is. */
export function checkBlocked({ blocked = [], products = [], sites }: Facts): Finding[] {
  const found = blocked.flatMap((one) => {
    const { product, name, installation, cause, waiting, waitedMs, refused } = one
    if (OF_KEY.includes(cause)) return []
    // An ended lease has its own finding.
    const hasEnded = sites?.leases.some(
      (each) => each.isOwn && each.kind === 'ended' && each.product === product,
    )
    if (hasEnded && installation === 'production') return []
    const pool = products.find((each) => each.product === product && each.installation === installation)
    // A full product has its own alarm.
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

/** People cannot work, and nobody has decided that. Beside a full product, which has the alarm, this is only a note. */
export function keepsUsersOut({ code, values: { cause, installation } }: Finding): boolean {
  const isBlocked = code === 'usersRefused' || code === 'usersWaiting'
  return isBlocked && installation !== 'homologation' && UNINTENDED.includes(String(cause))
}

/** The arguments with which `license explain` repeats a request. */
function requestOf({ product, example }: Blocked): Values {
  const { module, feature, units, ...who } = example
  const wanted = module === undefined ? feature || String(product) : `module:${module}`
  return { wanted, ...who, ...(units > 1 && { units }) }
}
