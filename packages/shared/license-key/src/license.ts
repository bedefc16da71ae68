import { type Day, utcOffsetLimits } from './calendar.ts'
import { canonicalize, readable } from './canonical.ts'
import { FieldError, memberField } from './field-error.ts'
import { checkConsent, checkConsentRules, type HardlockConsent } from './hardlock-consent.ts'
import {
  CAPACITIES_MAX,
  CLONES_MAX,
  ESCALATION_LENGTH_MAX,
  FEATURES_MAX,
  KEY_BODY_SIZE_MAX,
  KEY_FILE_FRAME_SIZE,
  KEY_FILE_SIZE_MAX,
  LONG_NAMES_PRODUCTS_MAX,
  MODULE_ID_MAX,
  MODULES_MAX,
  NAMESPACES_MAX,
  PRODUCT_ID_MAX,
  PRODUCT_NAME_BYTES_MAX,
  PRODUCTS_MAX,
  QUANTITY_MAX,
  REASSIGN_DAYS_MAX,
  REUSE_WINDOW_MS_MAX,
  SERIAL_MAX,
  TEXT_BYTES_MAX,
  TOLERANCE_DAYS_MAX,
} from './limits.ts'
import { checkPublicKey } from './public-key.ts'
import {
  boolean,
  type Check,
  day,
  id,
  instant,
  integer,
  list,
  mapOf,
  oneOf,
  optional,
  record,
  text,
} from './shape.ts'

export const natures = ['concurrent', 'onDemand', 'processing', 'enabling', 'named'] as const
/** What a unit of the product counts. */
export type Nature = (typeof natures)[number]

export const installationTypes = ['production', 'homologation', 'development'] as const
export type InstallationType = (typeof installationTypes)[number]

export const consumerParts = ['user', 'group', 'callerGroup', 'company', 'host', 'session', 'owner'] as const
/**
 * The values that can distinguish one consumer of a unit from another. `group` is the business group of the module, as this
 * key says it. `callerGroup` is the group that the application says.
 */
export type ConsumerPart = (typeof consumerParts)[number]

export interface Reuse {
  readonly windowMs: number
  /** The moment at which the window starts. */
  readonly from: 'acquire' | 'release'
}

/** Units per installation type. Homologation always gets the same number as production, in addition. */
export interface Distribution {
  readonly production: number
  readonly development: number
}

export interface Product {
  readonly id: number
  readonly name: string
  readonly nature: Nature
  /** Contract total: units; 0 for `enabling`; the metric's limit for `onDemand`. */
  readonly quantity: number
  /** Requests with the same values in these fields share a unit. Empty: each request takes its own unit. */
  readonly consumerKey?: readonly ConsumerPart[]
  readonly reuse?: Reuse
  /** Only for `onDemand`: the metric that is counted, such as `employees`. */
  readonly metric?: string
  /** Maximum number of units for one host. */
  readonly limitPerHost?: number
  /** Units that are granted beyond the quantity; reports show them. */
  readonly overdraft?: number
  /** By default: all units in production, none in development. */
  readonly distribution?: Distribution
  /** Other limits by name, such as `companies`. */
  readonly capacity?: Readonly<Record<string, number>>
  /** Only for `named`: after a user was unassigned, nobody else gets the unit for this many days. */
  readonly reassignDays?: number
}

/** A feature that an application requests: its products in the order in which they are tried, contracted or not. */
export interface Feature {
  readonly id: string
  readonly name: string
  readonly products: readonly number[]
  /** Business group of an application that asks for the feature and names no module. */
  readonly group?: string
  /** Units of `named` products go only to users who were assigned before. */
  readonly assignedOnly?: boolean
}

/**
 * A feature whose id begins with `product.` gives its business group to requests that name one of its products. It is an
 * ordinary feature, because a cluster refuses a key with an unknown field.
 */
export function isProductGroup({ id }: Feature): boolean {
  return id.startsWith('product.')
}

/** A module of the ERP: applications know its number. */
export interface Module {
  readonly id: number
  readonly name: string
  /** Business group: a user takes one unit for all modules of a group. */
  readonly group: string
  /** Id of the feature whose products are tried. */
  readonly feature: string
}

/** A namespace (environment) whose sessions belong to one installation type. */
export interface BoundNamespace {
  readonly namespace: string
  readonly installation: InstallationType
}

/** A registered clone of the hardlock, with the signed term of responsibility. */
export interface Clone {
  readonly serial: string
  /** Reference of the signed term. */
  readonly term: string
  readonly signedBy: string
  readonly signedOn: Day
  readonly registeredAt: string
}

/** Who may lend units to a site. */
export interface Delegation {
  /** Name of the site at the center. */
  readonly site: string
  /** Of the center's borrow key: see `publicKeyOfPem`. */
  readonly publicKey: string
}

export interface LicenseKey {
  readonly format: 1
  readonly kind: 'license'
  /** Grows with each key issued for the installation. */
  readonly serial: number
  readonly customer: { readonly id: string; readonly name: string }
  readonly installationId: string
  readonly hardlockId?: string
  /** ISO instant in UTC. */
  readonly issuedAt: string
  readonly validFrom: Day
  /** The last valid day: it ends at midnight in the key's own offset. */
  readonly validUntil: Day
  readonly utcOffsetMinutes: number
  readonly onlineValidation?: { readonly toleranceDays: number }
  readonly products: readonly Product[]
  readonly features: readonly Feature[]
  /** If a key has modules, business groups come only from it, never from the application. */
  readonly modules?: readonly Module[]
  /** If true, `ANA` and `ana` are two users. */
  readonly caseSensitiveUsers?: boolean
  readonly namespaces?: readonly BoundNamespace[]
  readonly clones?: readonly Clone[]
  /** This cluster is a site: the center, another cluster of the customer, may lend it units. */
  readonly delegation?: Delegation
  /** With this field, a member may lead only while it has one of these devices. */
  readonly hardlock?: HardlockConsent
}

const line = text({ bytesMax: TEXT_BYTES_MAX })
const amount = integer({ min: 0, max: QUANTITY_MAX })
export const checkProductId = integer({ min: 1, max: PRODUCT_ID_MAX })
export const checkCustomer = record<LicenseKey['customer']>({ id, name: line })
export const checkConsumerKey: Check<readonly ConsumerPart[]> = list(oneOf(consumerParts), {
  max: consumerParts.length,
  unique: (part) => part,
})
export const checkReuse = record<Reuse>({
  windowMs: integer({ min: 1, max: REUSE_WINDOW_MS_MAX }),
  from: oneOf(['acquire', 'release']),
})
export const checkDistribution = record<Distribution>({ production: amount, development: amount })
export const checkCapacity: Check<Readonly<Record<string, number>>> = mapOf(amount, { max: CAPACITIES_MAX })
export const checkOnlineValidation = record<{ readonly toleranceDays: number }>({
  toleranceDays: integer({ min: 1, max: TOLERANCE_DAYS_MAX }),
})
export const checkFeature = record<Feature>({
  id,
  name: line,
  products: list(checkProductId, { min: 1, max: ESCALATION_LENGTH_MAX, unique: (product) => product }),
  group: optional(line),
  assignedOnly: optional(boolean),
})
export const checkModule = record<Module>({
  id: integer({ min: 1, max: MODULE_ID_MAX }),
  name: line,
  group: line,
  feature: id,
})
export const checkNamespace = record<BoundNamespace>({
  namespace: line,
  installation: oneOf(installationTypes),
})
export const checkClone = record<Clone>({
  serial: id,
  term: line,
  signedBy: line,
  signedOn: day,
  registeredAt: instant,
})

export const checkDelegation = record<Delegation>({ site: id, publicKey: checkPublicKey })

export const checkProductName = line
const checkShortName = text({ bytesMax: PRODUCT_NAME_BYTES_MAX })
const checkProduct = record<Product>({
  id: checkProductId,
  name: checkProductName,
  nature: oneOf(natures),
  quantity: amount,
  consumerKey: optional(checkConsumerKey),
  reuse: optional(checkReuse),
  metric: optional(id),
  limitPerHost: optional(integer({ min: 1, max: QUANTITY_MAX })),
  overdraft: optional(amount),
  distribution: optional(checkDistribution),
  capacity: optional(checkCapacity),
  reassignDays: optional(integer({ min: 0, max: REASSIGN_DAYS_MAX })),
})

const checkShape = record<LicenseKey>({
  format: oneOf([1]),
  kind: oneOf(['license']),
  serial: integer({ min: 1, max: SERIAL_MAX }),
  customer: checkCustomer,
  installationId: id,
  hardlockId: optional(id),
  issuedAt: instant,
  validFrom: day,
  validUntil: day,
  utcOffsetMinutes: integer(utcOffsetLimits),
  onlineValidation: optional(checkOnlineValidation),
  products: list(checkProduct, { max: PRODUCTS_MAX, unique: (product) => product.id, of: 'id' }),
  features: list(checkFeature, { max: FEATURES_MAX, unique: (feature) => feature.id, of: 'id' }),
  modules: optional(list(checkModule, { max: MODULES_MAX, unique: (module) => module.id, of: 'id' })),
  caseSensitiveUsers: optional(boolean),
  namespaces: optional(
    list(checkNamespace, { max: NAMESPACES_MAX, unique: (each) => each.namespace, of: 'namespace' }),
  ),
  clones: optional(list(checkClone, { max: CLONES_MAX, unique: (clone) => clone.serial, of: 'serial' })),
  hardlock: optional(checkConsent),
  delegation: optional(checkDelegation),
})

/** Shape and rules of a license; throws a `FieldError`. */
export const checkLicense: Check<LicenseKey> = (value, field, rules) => {
  const license = checkShape(value, field, rules)
  if (rules === 'types') return license
  if (license.validUntil < license.validFrom) {
    const expected = `${license.validFrom} (validFrom) or later`
    throw new FieldError(memberField(field, 'validUntil'), license.validUntil, expected)
  }
  if (license.hardlock !== undefined) {
    const hardlock = memberField(field, 'hardlock')
    if (license.hardlockId === undefined) {
      throw new FieldError(
        memberField(field, 'hardlockId'),
        undefined,
        `the id of the hardlock in ${hardlock}`,
      )
    }
    checkConsentRules(license.hardlock, hardlock, license.clones ?? [])
  }
  const features = new Set(license.features.map((feature) => feature.id))
  for (const [at, module] of (license.modules ?? []).entries()) {
    if (features.has(module.feature)) continue
    const name = `${memberField(memberField(field, 'modules'), at)}.feature`
    throw new FieldError(name, module.feature, 'the id of a feature of this key')
  }
  const products = memberField(field, 'products')
  // A site may have only the units that the center lends it.
  const isSite = license.delegation !== undefined
  for (const [at, product] of license.products.entries()) {
    if (license.products.length > LONG_NAMES_PRODUCTS_MAX)
      checkShortName(product.name, memberField(memberField(products, at), 'name'))
    checkRules(product, { isSite, field: memberField(products, at) })
  }
  return license
}

/** The same for whoever makes a license, who learns here that no cluster could install the key. */
export function checkNewLicense(value: unknown): LicenseKey {
  const license = checkLicense(value, '')
  const size = Buffer.byteLength(readable({ body: license })) + KEY_FILE_FRAME_SIZE
  const isTooLong = size > KEY_FILE_SIZE_MAX || Buffer.byteLength(canonicalize(license)) > KEY_BODY_SIZE_MAX
  if (!isTooLong) return license
  const expected = `fewer or shorter products, features and modules: no cluster can install a key file of ${size} bytes`
  throw new FieldError('products', license.products.length, expected)
}

/** The fields that each nature of a product may have. */
function checkRules(
  product: Product,
  { isSite, field }: { readonly isSite: boolean; readonly field: string },
): void {
  const { nature, quantity, distribution } = product
  const only = (name: keyof Product, allowed: readonly Nature[]): void => {
    if (product[name] === undefined || allowed.includes(nature)) return
    const expected = `absent for a product of nature ${nature}`
    throw new FieldError(memberField(field, name), product[name], expected)
  }
  if (nature === 'enabling' ? quantity !== 0 : quantity === 0 && !isSite) {
    const expected = nature === 'enabling' ? '0 for a product of nature enabling' : 'at least 1'
    throw new FieldError(memberField(field, 'quantity'), quantity, expected)
  }
  if (nature === 'onDemand' && product.metric === undefined) {
    throw new FieldError(memberField(field, 'metric'), undefined, 'the name of the metric that is counted')
  }
  only('metric', ['onDemand'])
  only('reuse', ['concurrent'])
  only('limitPerHost', ['concurrent', 'named'])
  only('overdraft', ['concurrent', 'processing', 'named', 'onDemand'])
  only('consumerKey', ['concurrent', 'processing', 'named'])
  only('reassignDays', ['named'])
  only('distribution', ['concurrent', 'processing', 'named', 'onDemand'])
  if (distribution !== undefined && distribution.production + distribution.development > quantity) {
    const expected = `a sum of at most ${quantity} (quantity)`
    throw new FieldError(memberField(field, 'distribution'), distribution, expected)
  }
}
