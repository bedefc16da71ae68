import type { Feature, LicenseKey, Module } from '@tranca/license-key'
import type { Installation } from '../contract.ts'
import { PeakMeter } from './peak-meter.ts'
import { INSTALLATIONS, Pool, poolId } from './pool.ts'
import type { ProductSpec } from './product-spec.ts'
import { WaitQueue } from './queue.ts'

/**
 * The content of the current license key: the pools (one for each product and installation type), and the features with
 * the products that can serve them.
 */
export class Catalog {
  readonly pools = new Map<string, Pool>()
  /** All pools, sorted by product and then by installation type. */
  poolList: readonly Pool[] = []
  readonly features = new Map<string, Feature>()
  readonly modules = new Map<number, Module>()
  readonly #namespaces = new Map<string, Installation>()
  /**
   * True if the license key defines the business groups of the ERP's modules. If false, the group that the application
   * sends is used.
   */
  hasGroups = false
  /** True if user names are case-sensitive, so that `ANA` and `ana` are two users. */
  isCaseSensitive = false
  /** True if the license key is that of a site, which leases its production units from the customer's central cluster. */
  isOfSite = false
  /** True if all units of the license key are development units, and the key assigns no type to a namespace. */
  isOnlyForDevelopment = false
  /**
   * A cache of the pool lists that `poolsOf` and `poolsOfGroup` have computed. It is cleared when pools or features
   * change.
   */
  readonly #lists: { readonly [installation in Installation]: Lists } = {
    production: newLists(),
    homologation: newLists(),
    development: newLists(),
  }

  pool(product: number, installation: Installation): Pool | undefined {
    return this.pools.get(poolId(product, installation))
  }

  /** Returns the pool of a product and an installation type, and creates the pool if it does not exist. */
  openPool(spec: ProductSpec, installation: Installation): Pool {
    const known = this.pool(spec.id, installation)
    if (known !== undefined) return known
    const id = poolId(spec.id, installation)
    const pool = new Pool(spec, installation, new WaitQueue(), new PeakMeter(id, spec.id))
    this.pools.set(id, pool)
    return pool
  }

  /**
   * Loads the features, modules and namespace settings of a license key. The pools of the key's products must already
   * exist.
   */
  read({
    features,
    modules = [],
    namespaces = [],
    caseSensitiveUsers = false,
    delegation,
  }: LicenseKey): void {
    this.isOfSite = delegation !== undefined
    this.isCaseSensitive = caseSensitiveUsers
    this.features.clear()
    for (const feature of features) this.features.set(feature.id, feature)
    this.modules.clear()
    for (const module of modules) this.modules.set(module.id, module)
    this.hasGroups = modules.length > 0
    this.#namespaces.clear()
    for (const { namespace, installation } of namespaces) this.#namespaces.set(namespace, installation)
    this.arrange()
    const specs = this.poolList.flatMap(({ listed, spec }) =>
      listed && spec.nature !== 'enabling' ? [spec] : [],
    )
    this.isOnlyForDevelopment =
      !this.isOfSite &&
      !this.bindsNamespaces &&
      specs.some(({ development }) => development > 0) &&
      specs.every((spec) => spec.production === 0 && (spec.inDevelopment || !spec.inProduction))
  }

  /** True if the license key assigns installation types (production, homologation or development) to namespaces. */
  get bindsNamespaces(): boolean {
    return this.#namespaces.size > 0
  }

  /**
   * The installation type that the license key assigns to the namespace `*`, which makes the whole cluster that type.
   * Undefined if the key does not list `*`.
   */
  get soleInstallation(): Installation | undefined {
    return this.#namespaces.get('*')
  }

  /**
   * Returns the installation type (production, homologation or development) of a session in this namespace.
   *
   * @param said the type that the client requested. It is used only if the license key lists no namespaces.
   */
  installationOf(namespace: string, said: Installation): Installation {
    return this.bindsNamespaces ? (this.#namespaces.get(namespace) ?? 'production') : said
  }

  /** Sorts the list of pools again and clears the cached lists. Call it after pools or features have changed. */
  arrange(): void {
    this.poolList = [...this.pools.values()].sort(
      (a, b) =>
        a.product - b.product ||
        INSTALLATIONS.indexOf(a.installation) - INSTALLATIONS.indexOf(b.installation),
    )
    for (const installation of INSTALLATIONS) {
      this.#lists[installation].byFeature.clear()
      this.#lists[installation].byProduct.clear()
      this.#lists[installation].byGroup.clear()
    }
  }

  /**
   * Returns the ids of the products that can serve a request: `product` itself if it is not 0, or else the products of
   * the feature. Returns undefined if the license key has no such feature.
   */
  productsOf(feature: string, product: number): readonly number[] | undefined {
    if (product !== 0) return [product]
    return this.features.get(feature)?.products
  }

  /**
   * Returns the existing pools of the requested feature or product, for one installation type. Returns undefined if the
   * license key has no such feature.
   */
  poolsOf(installation: Installation, feature: string, product: number): readonly Pool[] | undefined {
    const { byFeature, byProduct } = this.#lists[installation]
    const known = product === 0 ? byFeature.get(feature) : byProduct.get(product)
    if (known !== undefined) return known
    const products = this.productsOf(feature, product)
    if (products === undefined) return undefined
    const pools: Pool[] = []
    for (const id of products) {
      const pool = this.pool(id, installation)
      if (pool !== undefined) pools.push(pool)
    }
    // Do not cache an empty result, so that requests for unknown products cannot fill the memory.
    if (pools.length === 0) return pools
    if (product === 0) byFeature.set(feature, pools)
    else byProduct.set(product, pools)
    return pools
  }

  /**
   * Returns the pools in which one unit covers all of a user's modules of this business group. A user who has a unit in
   * one of these pools shares that unit with requests for the others.
   */
  poolsOfGroup(installation: Installation, group: string): readonly Pool[] {
    if (group === '') return []
    const { byGroup } = this.#lists[installation]
    const known = byGroup.get(group)
    if (known !== undefined) return known
    const features = new Set<string>()
    for (const feature of this.features.values()) if (feature.group === group) features.add(feature.id)
    for (const module of this.modules.values()) if (module.group === group) features.add(module.feature)
    const found = new Set<Pool>()
    for (const feature of features) {
      for (const pool of this.poolsOf(installation, feature, 0) ?? []) {
        if (pool.spec.nature === 'concurrent' && pool.spec.consumerKey.join() === 'user,group')
          found.add(pool)
      }
    }
    const pools = [...found]
    byGroup.set(group, pools)
    return pools
  }
}

interface Lists {
  readonly byGroup: Map<string, readonly Pool[]>
  readonly byFeature: Map<string, readonly Pool[]>
  readonly byProduct: Map<number, readonly Pool[]>
}

function newLists(): Lists {
  return { byFeature: new Map(), byProduct: new Map(), byGroup: new Map() }
}
