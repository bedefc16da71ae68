import { withSession } from '@tranca/client'
import type { DevCluster } from '@tranca/dev-cluster'

// A test sets the products and the date of its temporary cluster through the standard input of `tranca dev`. Each line
// is a JSON object such as {"products":{"4000":5},"date":"2026-12-31"}. The answer is the line {} or {"error":"..."}.

/**
 * The names of the settings that a test can change in a temporary cluster. `tranca dev` lists them in its first line of
 * output, because the libraries of release 0.6.0 send no settings otherwise.
 */
export const DEV_SETTINGS = ['products', 'date']

/** The number of license units of each licensed product, by the product's id. */
export type Products = Readonly<Record<string, number>>

/**
 * Applies one line of settings to a temporary cluster, and returns the answer. Never rejects.
 *
 * @param install installs a license key with the given products. It is undefined if the cluster trusts an external
 *   vendor key (`--vendor-key`), and so cannot issue license keys itself.
 */
export async function applyDevSettings(
  line: string,
  cluster: DevCluster,
  install: ((products: Products) => Promise<void>) | undefined,
): Promise<{ error?: string }> {
  try {
    const settings: unknown = JSON.parse(line)
    if (!isObject(settings)) throw wrong('settings', settings, 'an object')
    const { products, date, ...others } = settings
    for (const [name, value] of Object.entries(others)) throw wrong(name, value, 'only products and date')
    const wallMs = date === undefined ? undefined : noonOf(date)
    if (products !== undefined) {
      if (install === undefined) throw wrong('products', products, 'none beside --vendor-key')
      await install(checkedProducts(products))
    }
    if (wallMs !== undefined) {
      await cluster.setDate(wallMs)
      // Open and close a session, only to add an entry to the Raft log. A read request takes the current date from the
      // latest log entry, so it would otherwise still see the old date.
      await withSession(
        { addresses: cluster.addresses, namespace: 'dev', ...cluster.network },
        async () => {},
      )
    }
    return {}
  } catch (error) {
    return { error: (error as Error).message }
  }
}

/** Returns 12:00 UTC of a day. At that time, the date is the same in nearly all time zones. */
function noonOf(date: unknown): number {
  const isWritten = typeof date === 'string' && /^2\d{3}-\d\d-\d\d$/.test(date)
  const noon = new Date(isWritten ? `${date}T12:00:00Z` : Number.NaN)
  if (isWritten && noon.toJSON()?.startsWith(date)) return noon.getTime()
  throw wrong('date', date, 'a day from the year 2000 on, such as "2026-12-31"')
}

function checkedProducts(products: unknown): Products {
  const entries = isObject(products) ? Object.entries(products) : []
  const isValid = ([id, units]: [string, unknown]) =>
    /^[1-9]\d*$/.test(id) && Number.isSafeInteger(units) && Number(units) > 0
  if (entries.length > 0 && entries.every(isValid)) return products as Products
  throw wrong('products', products, '1 or more units for each product by its id, such as {"4000":5}')
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function wrong(field: string, value: unknown, expected: string): Error {
  return new Error(`${field}: ${JSON.stringify(value)}: expected ${expected}`)
}
