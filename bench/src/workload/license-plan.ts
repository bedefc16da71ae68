import { z } from 'zod'
import { limits } from '../limits.ts'
import { different, milliseconds, percent, range, text, weights, whole } from './values.ts'

export type LicensesPlan = z.output<typeof licensesPlan>
export type DbAccessPlan = z.output<typeof dbaccess>
export type SlavePlan = z.output<typeof slave>

const PRODUCT_ID_MAX = 999_999
const units = whole(0, limits.unitsMax)

const product = z.strictObject({
  id: whole(1, PRODUCT_ID_MAX),
  /** Absent for products that are only enabled. */
  quantity: whole(1, limits.unitsMax).exactOptional(),
  overdraft: units.exactOptional(),
})

const ruleFields = {
  /** 0 means each product by itself. */
  product: whole(0, PRODUCT_ID_MAX),
  subject: z.strictObject({ type: z.enum(['user', 'group', 'host', 'company']), value: text }),
}

const rule = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.enum(['reserve', 'max']), ...ruleFields, amount: units }),
  z.strictObject({ kind: z.enum(['include', 'exclude']), ...ruleFields }),
])

const slave = z.strictObject({
  name: text,
  /** The slave's machine. Slaves on one machine take its cores once. */
  host: text,
  cores: whole(1, 1_024),
  /** The number of threads that open and close data connections. */
  threads: whole(1, 1_000),
  /** How long a data connection stays open. */
  workMs: range(),
  /** The pause before each data connection. */
  thinkMs: range(1),
})

/** A DBAccess master, which takes licenses for its slaves and their data connections. */
const dbaccess = z.strictObject({
  name: text,
  host: text,
  /** The largest number of data connections; 0 means all that are free at the start. */
  licenseLimit: units,
  slaves: z.array(slave).min(1).max(limits.slavesMax).superRefine(different('name')),
})

/** The licensed products and their users. */
export const licensesPlan = z.strictObject({
  installationId: text,
  /** The products in the form of an order. The other data are in the sample catalog of the vendor. */
  products: z.array(product).min(1).max(limits.productsMax).superRefine(different('id')),
  rules: z.array(rule).max(limits.productsMax).default([]),
  logIn: z.strictObject({
    /** Each user takes one of these features. */
    features: weights,
    /** Percentage of users that open a second function. */
    secondPercent: percent,
    /** Percentage of tasks before which a refused user tries again and waits in the queue. */
    againPercent: percent,
    waitMs: milliseconds,
  }),
  dbaccess: dbaccess.optional(),
})
