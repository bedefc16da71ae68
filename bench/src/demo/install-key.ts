import { connect, openAdmin, RefusedError } from '@tranca/client'
import { addDays, checkLicense, dayOf, type LicenseKey } from '@tranca/license-key'
import { limits } from '../limits.ts'
import type { LicensesPlan } from '../workload/license-plan.ts'
import type { DemoVendor } from './demo-vendor.ts'

/** A key that ends sooner is renewed, so that the validity does not change during a run. */
const daysLeftMin = 20

/**
 * Makes sure that a key for the products of the workload is installed, and the rules of the workload. If the installed
 * key fits, it stays. Otherwise a key with the next serial number is installed.
 */
export async function installLicenses(options: {
  readonly plan: LicensesPlan
  readonly vendor: DemoVendor
  /** The names of the members. Each gets a hardlock. */
  readonly members: readonly string[]
  readonly addresses: readonly string[]
  readonly namespace: string
  readonly onEvent: (text: string) => void
}): Promise<void> {
  const { plan, vendor, members, addresses, namespace, onEvent } = options
  const admin = openAdmin(addresses, { client: 'license-desk', deadlineMs: limits.connectMs })
  try {
    const { body } = await admin.request({ op: 'key.show' })
    const installed = body === '' ? undefined : checkLicense(JSON.parse(body), '')
    if (installed !== undefined && fits(installed, plan, Date.now())) {
      onEvent(`license key ${installed.serial} is installed, valid until ${installed.validUntil}`)
    } else {
      const result = await admin.request({ op: 'key.install', file: await vendor.issue(plan, members) })
      const products = plan.products.length
      onEvent(
        `tranca-vendor issued development key ${result.serial} for ${products} products; it is installed (${result.validity})`,
      )
    }
    const { version, rules } = await admin.request({ op: 'license.rulesGet' })
    if (JSON.stringify(rules) === JSON.stringify(plan.rules)) return
    const session = await connect({ addresses, namespace, client: 'license-desk' })
    try {
      await session.request({ op: 'license.rules', rules: plan.rules, version: version + 1 })
    } finally {
      await session.close()
    }
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error
    throw new Error(
      `the license key was not installed: ${error.message}; --fresh begins with an empty cluster`,
      {
        cause: error,
      },
    )
  } finally {
    await admin.close()
  }
}

/** Whether a key has the products of the plan and is valid long enough. */
export function fits(key: LicenseKey, plan: LicensesPlan, nowMs: number): boolean {
  const today = dayOf(nowMs, key.utcOffsetMinutes)
  if (key.validFrom > today || key.validUntil < addDays(today, daysLeftMin)) return false
  if (key.hardlock === undefined || key.products.length !== plan.products.length) return false
  return plan.products.every(({ id, quantity = 0, overdraft = 0 }) => {
    const product = key.products.find((each) => each.id === id)
    return product?.quantity === quantity && (product.overdraft ?? 0) === overdraft
  })
}
