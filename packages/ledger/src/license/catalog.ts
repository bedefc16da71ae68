import type { Feature, LicenseKey, Module } from '@tranca/license-key'
import type { Installation } from '../contract.ts'
import { PeakMeter } from './peak-meter.ts'
import { INSTALLATIONS, Pool, poolId } from './pool.ts'
import type { ProductSpec } from './product-spec.ts'
import { WaitQueue } from './queue.ts'

/**
 * The content of the current key: pools by product and installation type, and the features with their lists
 * of products.
 */
export class Catalog {
  readonly pools = new Map<string, Pool>()
  /** By product, then installation type. */
  poolList: readonly Pool[] = []
  readonly features = new Map<string, Feature>()
  readonly modules = new Map<number, Module>()
  readonly #namespaces = new Map<string, Installation>()
  /** The key says the business groups. If not, the application does. */
  hasGroups = false
  /** `ANA` and `ana` are two users. */
  isCaseSensitive = false
  /** What `poolsOf` found, until pools or features change. */
  readonly #lists: { readonly [installation in Installation]: Lists } = {
    production: newLists(),
    homologation: newLists(),
    development: newLists(),
  }

  pool(product: number, installation: Installation): Pool | undefined {
    return this.pools.get(poolId(product, installation))
  }

  /** The pool, made if absent. */
  openPool(spec: ProductSpec, installation: Installation): Pool {
    const known = this.pool(spec.id, installation)
    if (known !== undefined) return known
    const id = poolId(spec.id, installation)
    const pool = new Pool(spec, installation, new WaitQueue(), new PeakMeter(id, spec.id))
    this.pools.set(id, pool)
    return pool
  }

  /** Features and modules of the key; the pools are there already. */
  read({ features, modules = [], namespaces = [], caseSensitiveUsers = false }: LicenseKey): void {
    this.isCaseSensitive = caseSensitiveUsers
    this.features.clear()
    for (const feature of features) this.features.set(feature.id, feature)
    this.modules.clear()
    for (const module of modules) this.modules.set(module.id, module)
    this.hasGroups = modules.length > 0
    this.#namespaces.clear()
    for (const { namespace, installation } of namespaces) this.#namespaces.set(namespace, installation)
    this.arrange()
  }

  /** The key says which namespaces are not production. */
  get bindsNamespaces(): boolean {
    return this.#namespaces.size > 0
  }

  /** The type of all sessions, if the key binds the namespace `*`: the whole cluster is of this type. */
  get soleInstallation(): Installation | undefined {
    return this.#namespaces.get('*')
  }

  /** @param said by the client: it counts only if the key says nothing about namespaces */
  installationOf(namespace: string, said: Installation): Installation {
    return this.bindsNamespaces ? (this.#namespaces.get(namespace) ?? 'production') : said
  }

  /** After pools or features changed. */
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

  /** The products that a feature or a product id stands for; undefined if the key has no such feature. */
  productsOf(feature: string, product: number): readonly number[] | undefined {
    if (product !== 0) return [product]
    return this.features.get(feature)?.products
  }

  /** Those of them that the customer has. */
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
    // An unknown product must not fill the memory.
    if (pools.length === 0) return pools
    if (product === 0) byFeature.set(feature, pools)
    else byProduct.set(product, pools)
    return pools
  }

  /**
   * The pools in which a user has one unit for all modules of a business group: whoever has a unit in one of them shares it
   * in the others.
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
