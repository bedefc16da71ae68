import { isOverLimit } from '@tranca/license-key/internal'
import type { Facts } from '../facts.ts'
import { bad, type Finding, info, warn } from '../finding.ts'
import type { KeyOutline } from '../key-outline.ts'
import { worst } from './worst.ts'

type Product = NonNullable<Facts['products']>[number]
type Feature = KeyOutline['features'][number]

const NEARLY_FULL = 0.95
const FEATURES_NAMED_MAX = 3

/**
 * Reports the products that are over their limit, or whose license units are all or nearly all in use. Unless requests
 * are queued, a product that is merely full is not reported while each of its features can get a unit from another one.
 */
export function checkProducts({ products = [], key, sites }: Facts): Finding[] {
  // The end of a site's lease also leaves units in use beyond the total, and has a finding of its own.
  const hasLeaseEnded = ({ product }: Product) =>
    sites?.leases.some((each) => each.isOwn && each.kind === 'ended' && each.product === product)
  const over = products.filter((one) => isOverLimit(one) && !hasLeaseEnded(one)).map(overLimitFinding)
  const ending = endingSeats(products)
  // Skip the products that only enable a feature, because they have no license units that could run out.
  const counted = products.filter(({ nature }) => nature !== 'enabling')
  if (key?.isSite === false && counted.length > 0 && counted.every(({ total }) => total === 0)) {
    return [warn('noUnits'), ...ending, ...worst(over, 'moreProducts')]
  }
  const pools = new Map(products.map((one) => [`${one.product} ${one.installation}`, one]))
  const hasOther = ({ products: list, assignedOnly }: Feature, own: Product): boolean =>
    list.some((id) => {
      const other = pools.get(`${id} ${own.installation}`)
      if (other === undefined || other === own || (assignedOnly && other.nature === 'named')) return false
      return hasCapacity(other)
    })
  const found = counted.flatMap((one) => {
    const { product, name, nature, used, total, queued, installation } = one
    if (total === 0 || used / total < NEARLY_FULL) return []
    const values = {
      name,
      product,
      queued,
      total,
      used,
      ...(installation !== 'production' && { installation }),
    }
    // A full product in a homologation (test) installation is only a note. A load test is no reason to buy units or to
    // raise an alarm.
    if (installation === 'homologation')
      return hasCapacity(one) || isOverLimit(one) ? [] : [info('homologationFull', values)]
    if (used >= total && queued > 0) return [bad('productQueued', values)]
    if (isOverLimit(one)) return []
    const features = key?.features.filter(({ products: list }) => list.includes(product)) ?? []
    // Find the features that have no other product to take a unit from. For an on-demand product, that is all its
    // features: above its limit, a request is refused without trying the products listed after it.
    const depending = nature === 'onDemand' ? features : features.filter((feature) => !hasOther(feature, one))
    if (features.length > 0 && depending.length === 0) return []
    if (hasCapacity(one)) return [info('productNearlyFull', values)]
    return [warn('productFull', { ...values, features: namesOf(depending) || name })]
  })
  return [...ending, ...worst([...over, ...found], 'moreProducts')]
}

/** Reports the products whose seats will end although they are in use, with the earliest of these ends. */
function endingSeats(products: readonly Product[]): Finding[] {
  const ending = products.filter((one) => one.seatsEndMs !== undefined && one.installation !== 'homologation')
  if (ending.length === 0) return []
  const list = [...new Set(ending.map(({ name, product }) => `${name} (${product})`))].join(', ')
  return [warn('seatsEnding', { list, endMs: Math.min(...ending.map(({ seatsEndMs }) => seatsEndMs!)) })]
}

function overLimitFinding({
  product,
  name,
  used,
  total,
  overdraft,
  installation,
  isDropped,
}: Product): Finding {
  const values = { name, product, used, total, ...(installation !== 'production' && { installation }) }
  if (installation === 'homologation') return info('homologationFull', values)
  return isDropped
    ? warn('productDropped', values)
    : warn('productOver', { ...values, count: used - total - overdraft })
}

/**
 * Returns true if the product can license another user. An on-demand product does not count users, so it serves all of
 * them as long as its usage does not exceed its limit.
 */
function hasCapacity({ nature, used, total, overdraft, available }: Product): boolean {
  if (nature === 'enabling') return true
  if (nature === 'onDemand') return total > 0 && used <= total + overdraft
  return used < total || available > 0
}

/**
 * Returns the names of the first few features, for display. Omits the features `product.*`, which users never see: they
 * only assign a business group to license requests that name a product directly.
 */
function namesOf(features: readonly Feature[]): string {
  const names = features.filter(({ id }) => !id?.startsWith('product.')).map(({ name }) => name)
  const more = names.length - FEATURES_NAMED_MAX
  return names.slice(0, FEATURES_NAMED_MAX).join('; ') + (more > 0 ? ` (+${more})` : '')
}
