import { randomBytes } from 'node:crypto'
import { hostname } from 'node:os'
import { type Connector, type Grant, RefusedError, type Wanted } from '@tranca/client'
import { limits } from '../limits.ts'
import type { Catalog, ClusterFacts, Facts } from './cluster-facts.ts'

const WEB_SERVICES = 'webservices'

/** The licenses to request for a call to a web service: an optional first choice, and a fallback. */
interface Choices {
  /** The on-demand license to try first. The resulting unit is kept only if it belongs to `product`. */
  readonly onDemand?: { readonly wanted: Wanted; readonly product: number }
  readonly otherwise: Wanted
}

/**
 * Chooses the licenses to request for a web service of an ERP module. The feature `rest.moduleN` is used if the license
 * key has it. The next choices are the module's on-demand product and then the feature `webservices`. The module's own
 * product list holds the units meant for people, so that list is the fallback only if the key has no `webservices`
 * feature.
 */
function choicesFor(module: number, { products, features, modules = [] }: Catalog): Choices {
  const featureOf = (id: string | undefined) => features.find((feature) => feature.id === id)
  const own = `rest.module${module}`
  if (featureOf(own) !== undefined) return { otherwise: own }
  const ofPeople = featureOf(modules.find(({ id }) => id === module)?.feature)
  if (ofPeople === undefined || featureOf(WEB_SERVICES) === undefined) return { otherwise: { module } }
  const contracted = ofPeople.products.flatMap((id) => products.filter((product) => product.id === id))
  const at = contracted.findIndex(({ nature }) => nature === 'onDemand')
  if (at < 0) return { otherwise: WEB_SERVICES }
  const product = contracted[at]!.id
  // If the on-demand product is first in the module's list, request it by module instead of by product id. Only a
  // request by module has a business group, which the product may need.
  return { onDemand: { wanted: at === 0 ? { module } : product, product }, otherwise: WEB_SERVICES }
}

/**
 * Checks out license units from the cluster for the reverse proxy: one for an HTTP request, or one for a thread of the
 * proxied service.
 */
export class CheckOuts {
  readonly #cluster: Connector
  readonly #facts: ClusterFacts
  readonly #host = hostname()
  /**
   * A random suffix for the owner names of this gate (the licensing reverse proxy), so that no other gate uses the same
   * names.
   */
  readonly #id = randomBytes(4).toString('hex')

  constructor(cluster: Connector, facts: ClusterFacts) {
    this.#cluster = cluster
    this.#facts = facts
  }

  /**
   * Checks out one license unit from the cluster.
   *
   * @param name the name of the request or thread, unique within this gate (the licensing reverse proxy)
   * @throws TrancaError if no unit is granted
   */
  async take(wanted: Wanted, name: string): Promise<Grant> {
    const facts = await this.#facts.get(typeof wanted === 'object')
    const ask = (choice: Wanted) => this.#ask(choice, `${name}@${this.#id}`, facts)
    if (typeof wanted !== 'object') return ask(wanted)
    const { onDemand, otherwise } = choicesFor(wanted.module, facts.catalog)
    if (onDemand === undefined) return ask(otherwise)
    try {
      const grant = await ask(onDemand.wanted)
      if (grant.product === onDemand.product || grant.isEmergency) return grant
      await grant.release({ deadlineMs: limits.checkOutMs })
    } catch (error) {
      if (!allowsNext(error)) throw error
    }
    return ask(otherwise)
  }

  #ask(wanted: Wanted, user: string, { address }: Facts): Promise<Grant> {
    const request = {
      user,
      host: this.#host,
      isRequest: true,
      ...(address !== undefined && { hostAddress: address }),
    }
    return this.#cluster.owner(user).license(wanted, { ...request, deadlineMs: limits.checkOutMs })
  }
}

/**
 * Returns true if the next product may be tried after this error. That holds for any refusal except `metricExceeded`:
 * as in the cluster's own product lists, a product that is over its licensed metric has no fallback.
 */
const allowsNext = (error: unknown): boolean =>
  error instanceof RefusedError && error.code !== 'metricExceeded'
