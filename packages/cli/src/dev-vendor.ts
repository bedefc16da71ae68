import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { writePair, writeWhole } from '@tranca/certificates'
import type { Admin } from '@tranca/client'
import { softHardlockFolder } from '@tranca/dev-cluster'
import { expectedAnswer, formatToken, makeVerifier, parseToken, type SoftToken } from '@tranca/hardlock'
import {
  addDays,
  dayOf,
  formatKeyFile,
  generateKeyPair,
  type LicenseKey,
  signKey,
  type Verifier,
} from '@tranca/license-key'
import type { Products } from './dev-settings.ts'
import { repeated } from './repeated.ts'

const DAYS = 30
/** A development license key with fewer days left than this is replaced. */
const DAYS_LEFT_MIN = 7
const SAMPLE_PRODUCTS: Products = { 4000: 100 }

/**
 * Acts as the vendor of a development cluster. It keeps a key pair in the cluster's folder, gives each member a soft
 * hardlock, and installs a license key that lists them and has the sample product 4000.
 */
export class DevVendor {
  readonly #directory: string

  constructor(directory: string) {
    this.#directory = directory
  }

  /** Returns the path of the vendor's public key, and creates the key pair if there is none. */
  publicKeyFile(): string {
    const file = join(this.#directory, 'vendor', 'vendor-public.pem')
    if (!existsSync(file)) {
      const { publicKeyPem, privateKeyPem } = generateKeyPair()
      writePair({ key: this.#privateKeyFile, cert: file }, { key: privateKeyPem, cert: publicKeyPem })
    }
    return file
  }

  /** Returns the folder of a member's soft hardlock, and creates that hardlock if there is none. */
  hardlockFolder(member: string): string {
    this.#token(member)
    return softHardlockFolder(this.#directory, member)
  }

  /**
   * Signs and installs a license key for the development cluster. Without `products`, an installed key stays if it
   * covers all members and does not expire soon.
   *
   * @param members the names of the members
   * @param products the license units of each product in the new key. Default: the sample products.
   */
  install(admin: Admin, members: readonly string[], products?: Products): Promise<void> {
    return repeated(() => this.#install(admin, members, products))
  }

  async #install(admin: Admin, members: readonly string[], products: Products | undefined): Promise<void> {
    const { body, validity } = await admin.request({ op: 'key.show' })
    const installed = body === '' ? undefined : (JSON.parse(body) as LicenseKey)
    const today = dayOf(Date.now(), 0)
    const listed = new Set(installed?.hardlock?.devices.map((device) => device.serial))
    const tokens = members.map((name) => this.#token(name))
    const isWhole = tokens.every((token) => listed.has(token.serial))
    const lasts = (installed?.hardlock?.softUntil ?? '') >= addDays(today, DAYS_LEFT_MIN)
    if (isWhole && lasts && products === undefined) return
    const license = licenseFor(tokens, products ?? SAMPLE_PRODUCTS, { serial: validity.serial + 1, today })
    const file = formatKeyFile(signKey(license, readFileSync(this.#privateKeyFile, 'utf8')))
    // `force` skips the check for a proved hardlock. No member opens a soft hardlock before a key allows it.
    await admin.request({ op: 'key.install', file, force: true })
  }

  get #privateKeyFile(): string {
    return join(this.#directory, 'vendor', 'vendor-private.pem')
  }

  /** Reads or creates a member's soft hardlock. All hardlocks of the cluster share one family secret. */
  #token(member: string): SoftToken {
    const folder = softHardlockFolder(this.#directory, member)
    const file = join(folder, `${member}.hardlock`)
    if (existsSync(file)) return parseToken(readFileSync(file, 'utf8'), file)
    const familyFile = join(this.#directory, 'vendor', 'family')
    if (!existsSync(familyFile)) writeWhole(familyFile, randomBytes(20).toString('hex'), 0o600)
    const family = Buffer.from(readFileSync(familyFile, 'utf8'), 'hex')
    const token = { serial: `soft-${member}`, family, device: randomBytes(20) }
    writeWhole(file, formatToken(token), 0o600)
    return token
  }
}

function licenseFor(
  tokens: readonly SoftToken[],
  products: Products,
  { serial, today }: { serial: number; today: string },
): LicenseKey {
  const validUntil = addDays(today, DAYS)
  return {
    format: 1,
    kind: 'license',
    serial,
    customer: { id: 'dev', name: 'Development' },
    installationId: 'dev',
    hardlockId: tokens[0]!.serial,
    issuedAt: new Date().toISOString(),
    validFrom: today,
    validUntil,
    utcOffsetMinutes: 0,
    products: Object.entries(products).map(([id, quantity]) => ({
      id: Number(id),
      name: products === SAMPLE_PRODUCTS ? 'Full' : `Product ${id}`,
      nature: 'concurrent',
      quantity,
      consumerKey: ['user', 'group'],
    })),
    features: [],
    hardlock: {
      original: tokens[0]!.serial,
      devices: tokens.map((token) => ({
        serial: token.serial,
        use: 'member',
        verifiers: [verifierFor(token.device)],
      })),
      family: [verifierFor(tokens[0]!.family)],
      softUntil: validUntil,
    },
  }
}

function verifierFor(secret: Uint8Array): Verifier {
  const challenge = randomBytes(32)
  return makeVerifier(challenge, expectedAnswer(secret, challenge))
}
