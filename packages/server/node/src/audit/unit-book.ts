import type { Change, DelegatedRow, KeyRow, RulesRow, SeatRow } from '@tranca/ledger'
import { installationTypes, type LicenseKey, type Product, unitsInForce } from '@tranca/license-key'

/**
 * The license units of one product in one installation type (such as production), counted only from the ledger's stored
 * rows.
 */
export interface UnitCount {
  readonly product: number
  readonly name: string
  readonly installation: string
  /**
   * The number of license units that may be in use, including the permitted overdraft (extra units) and the units
   * borrowed from another cluster. It is null for a product whose units are not limited.
   */
  readonly inForce: number | null
  readonly units: number
  /** The highest number of units in use that the audit has seen. */
  readonly most: number
  readonly mostIndex: number
}

export interface UnitExcess {
  readonly product: number
  readonly name: string
  readonly installation: string
  readonly units: number
  readonly inForce: number
}

interface Account {
  readonly product: number
  readonly installation: string
  units: number
  /**
   * The number of license units in use before the command that the audit is replaying. If it already exceeds the
   * licensed units, the command may keep or lower the number, but not raise it.
   */
  unitsBefore: number
  most: number
  mostIndex: number
}

/**
 * Counts the license units in use for the audit, without using the ledger's counting code. It reads the stored rows of
 * seats (the units that one consumer uses), license keys, rules and borrowed units, which have the row kinds `t`, `i`,
 * `u` and `G`. The limits come from `unitsInForce` of the license key package.
 */
export class UnitBook {
  readonly #seats = new Map<string, SeatRow>()
  readonly #accounts = new Map<string, Account>()
  readonly #keys = new Map<string, LicenseKey>()
  /**
   * True if the content of an earlier license key is unknown, because the ledger does not keep the bodies of replaced
   * keys. Then the audit cannot check how many units were allowed before the checkpoint.
   */
  #hasUnknownKey = false
  #rules: RulesRow['rules'] = []
  /** The license units that another cluster has lent to this cluster, by product id. */
  #delegated: ReadonlyMap<number, number> = new Map()
  #index = 0
  /**
   * The unit counts (one for each product and installation type) whose units or limits may have changed in the command
   * that the audit is replaying.
   */
  readonly #touched = new Set<Account>()

  /**
   * Updates the counts of license units from the ledger rows that a replayed command has changed, or from the rows of
   * the checkpoint.
   */
  take(changes: readonly Change[], index: number): void {
    this.#index = index
    for (const { key, value } of changes) {
      if (key.startsWith('t/')) this.#takeSeat(key, value as SeatRow | undefined)
      else if (key.startsWith('i/')) this.#takeKey(key, value as KeyRow | undefined)
      else if (key === 'u/rules') {
        this.#rules = (value as RulesRow | undefined)?.rules ?? []
        this.#touchAll()
      } else if (key === 'G/units') {
        this.#delegated = new Map((value as DelegatedRow | undefined)?.inForce)
        this.#touchAll()
      }
    }
  }

  /**
   * Returns the first product that uses more units than the license allows, or undefined. An excess that existed before
   * the last replayed command is tolerated, as long as that command did not increase it.
   */
  check(): UnitExcess | undefined {
    let found: UnitExcess | undefined
    for (const account of this.#touched) {
      const inForce = this.#inForce(account)
      const bound = Math.max(inForce, account.unitsBefore)
      if (account.units > bound) found ??= this.#excess(account, inForce)
      account.unitsBefore = account.units
    }
    this.#touched.clear()
    return found
  }

  /**
   * Checks the license units in the checkpoint with which the replay begins, and returns the first excess. Units that
   * an earlier license key allowed may still be in use. So the limit is the highest one of all keys, and nothing is
   * checked if the content of a key is unknown.
   */
  checkFirst(): UnitExcess | undefined {
    let found: UnitExcess | undefined
    for (const account of this.#touched) {
      const allowed = [...this.#keys.values()].map((key) =>
        allowedUnitsOf(productOf(key, account), account, []),
      )
      if (!this.#hasUnknownKey && account.units > Math.max(0, ...allowed) + this.#lentTo(account))
        found ??= this.#excess(account, this.#inForce(account))
      account.unitsBefore = account.units
    }
    this.#touched.clear()
    return found
  }

  /**
   * Returns the counts of license units, sorted by product and then by installation type. Combinations that have no
   * licensed units and never used any are left out.
   */
  counts(): UnitCount[] {
    for (const { id } of this.#current()?.products ?? []) {
      for (const installation of installationTypes) this.#account(`${id}/${installation}`)
    }
    const order: readonly string[] = installationTypes
    return [...this.#accounts.values()]
      .sort((a, b) => a.product - b.product || order.indexOf(a.installation) - order.indexOf(b.installation))
      .map((account) => {
        const { product, installation, units, most, mostIndex } = account
        const inForce = this.#inForce(account)
        return {
          product,
          name: this.#nameOf(product),
          installation,
          inForce: Number.isFinite(inForce) ? inForce : null,
          units,
          most,
          mostIndex,
        }
      })
      .filter(({ inForce, most }) => inForce === null || inForce > 0 || most > 0)
  }

  #takeSeat(key: string, value: SeatRow | undefined): void {
    const before = this.#seats.get(key)
    if (before !== undefined) this.#count(before, -1)
    if (value === undefined) this.#seats.delete(key)
    else {
      this.#seats.set(key, value)
      this.#count(value, 1)
    }
  }

  #count({ pool, units }: SeatRow, sign: 1 | -1): void {
    const account = this.#account(pool)
    account.units += sign * units
    this.#touched.add(account)
    if (account.units <= account.most) return
    account.most = account.units
    account.mostIndex = this.#index
  }

  #takeKey(key: string, value: KeyRow | undefined): void {
    if (value === undefined) this.#keys.delete(key)
    else if (value.body === '') this.#hasUnknownKey ||= !this.#keys.has(key)
    else if (value.kind === 'license') {
      this.#keys.set(key, JSON.parse(value.body) as LicenseKey)
      this.#touchAll()
    }
  }

  #touchAll(): void {
    for (const account of this.#accounts.values()) this.#touched.add(account)
  }

  #account(pool: string): Account {
    const known = this.#accounts.get(pool)
    if (known !== undefined) return known
    const at = pool.indexOf('/')
    const made = {
      product: Number(pool.slice(0, at)),
      installation: pool.slice(at + 1),
      units: 0,
      unitsBefore: 0,
      most: 0,
      mostIndex: 0,
    }
    this.#accounts.set(pool, made)
    return made
  }

  /**
   * Returns the license keys with the most recently installed first. Serial numbers cannot give this order, because
   * keys for another installation id have their own series of serial numbers.
   */
  #newestFirst(): readonly LicenseKey[] {
    const order = (key: string): number => Number(key.slice('i/'.length))
    return [...this.#keys].sort(([a], [b]) => order(b) - order(a)).map(([, key]) => key)
  }

  #current(): LicenseKey | undefined {
    return this.#newestFirst()[0]
  }

  #inForce(account: Account): number {
    const current = this.#current()
    const product = current && productOf(current, account)
    if (product !== undefined) return allowedUnitsOf(product, account, this.#rules) + this.#lentTo(account)
    // The current license key does not have this product, so find the last key that had it. If the product's units were
    // not counted under that key, they stay unlimited. Otherwise the limit is 0.
    const earlier = this.#lastWith(account.product)
    return earlier !== undefined && !isCounted(earlier) ? Number.POSITIVE_INFINITY : 0
  }

  #lentTo({ product, installation }: Account): number {
    return installation === 'production' ? (this.#delegated.get(product) ?? 0) : 0
  }

  #lastWith(product: number): Product | undefined {
    return this.#newestFirst()
      .map((key) => productOf(key, { product }))
      .find((found) => found !== undefined)
  }

  #nameOf(product: number): string {
    return this.#lastWith(product)?.name ?? ''
  }

  #excess(account: Account, inForce: number): UnitExcess {
    const { product, installation, units } = account
    return { product, name: this.#nameOf(product), installation, units, inForce }
  }
}

function productOf(key: LicenseKey, { product }: { readonly product: number }): Product | undefined {
  return key.products.find(({ id }) => id === product)
}

function isCounted({ nature }: Product): boolean {
  return nature !== 'onDemand' && nature !== 'enabling'
}

/**
 * Returns the number of units of a product that may be in use. An overdraft rule can lower the overdraft (extra units)
 * that the license key allows, but never raise it.
 */
function allowedUnitsOf(product: Product | undefined, account: Account, rules: RulesRow['rules']): number {
  if (product === undefined) return 0
  if (!isCounted(product)) return Number.POSITIVE_INFINITY
  const limits = rules
    .filter((rule) => rule.kind === 'overdraft' && (rule.product === 0 || rule.product === product.id))
    .map(({ amount }) => amount ?? 0)
  const overdraft = Math.min(product.overdraft ?? 0, ...limits)
  const installation = installationTypes.find((type) => type === account.installation)
  return installation === undefined ? 0 : unitsInForce({ ...product, overdraft }, installation)
}
