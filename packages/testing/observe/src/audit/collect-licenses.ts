import type { openAdmin } from '@tranca/client'
import { consumerKeyOf, type LicenseKey } from '@tranca/license-key'
import { limits } from '../limits.ts'
import { from, pages } from './pages.ts'
import type { LicenseState } from './state.ts'

type Admin = ReturnType<typeof openAdmin>

/** `undefined` if no license key is installed. */
export async function licenseState(admin: Admin, usageFromMs: number): Promise<LicenseState | undefined> {
  const { body } = await admin.request({ op: 'key.show' })
  if (body === '') return undefined
  const key = JSON.parse(body) as LicenseKey
  const consumerKeys = new Map(key.products.map((product) => [product.id, consumerKeyOf(product)]))
  const { products } = await admin.request({ op: 'license.list', installation: 'production' })
  const grants = await pages(async (after: number | undefined) => {
    const page = await admin.request({ op: 'license.grants', limit: limits.page, ...from(after) })
    return { items: page.grants, next: page.next }
  })
  const usage = await pages(async (after: string | undefined) => {
    const range = { fromMs: usageFromMs, toMs: Number.MAX_SAFE_INTEGER }
    const page = await admin.request({
      op: 'license.usage',
      by: 'product',
      ...range,
      limit: limits.page,
      ...from(after),
    })
    return { items: page.rows, next: page.next }
  })
  const { modules = [], features } = key
  const ofModule = new Map(modules.map((module) => [module.id, module.group]))
  const ofFeature = new Map(features.map((feature) => [feature.id, feature.group ?? '']))
  return {
    serial: key.serial,
    caseSensitiveUsers: key.caseSensitiveUsers === true,
    ...(modules.length > 0 && { groups: { ofModule, ofFeature } }),
    products: products.map(({ product, name, nature, total, overdraft, used, ...more }) => ({
      product,
      name,
      nature,
      total,
      overdraft,
      used,
      kept: more.lingering + more.assigned + more.borrowed,
      // A product that left the key is listed as long as somebody uses it.
      consumerKey: consumerKeys.get(product) ?? ['user', 'group'],
    })),
    grants: grants.map(({ grant, product, session, owner }) => ({ grant, product, session, owner })),
    usageFromMs,
    usage: usage.map(({ key: product, checkouts, peak, denials }) => {
      return { product: Number(product), checkouts, peak, denials: { ...denials } }
    }),
  }
}
