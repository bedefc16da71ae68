import { createPrivateKey } from 'node:crypto'
import {
  formatKeyFile,
  type HardlockConsent,
  type KeyPair,
  keyIdOf,
  type LicenseKey,
  type Product,
  publicKeyOf,
  signKey,
} from '@tranca/license-key'
import { temporaryFile } from './temporary-file.ts'

/** RFC 8410: what stands before the 32 bytes of an Ed25519 private key. */
const pkcs8 = Buffer.from('302e020100300506032b657004220420', 'hex')

/** An Ed25519 private key (PEM) made of the first 32 letters of a text. */
export function privateKeyOf(text: string): string {
  const key = createPrivateKey({
    key: Buffer.concat([pkcs8, Buffer.alloc(32, text)]),
    format: 'der',
    type: 'pkcs8',
  })
  return key.export({ type: 'pkcs8', format: 'pem' }).toString()
}

const vendorKey = privateKeyOf('a vendor who only sells to tests')
export const vendorKeys: KeyPair = {
  privateKeyPem: vendorKey,
  publicKeyPem: publicKeyOf(vendorKey),
  keyId: keyIdOf(publicKeyOf(vendorKey)),
}

let publicFile: string | undefined

/** The file with the vendor's public key, as nodes are configured with it. */
export function vendorPublicKey(): string {
  publicFile ??= temporaryFile('vendor.pub.pem', publicKeyOf(vendorKey))
  return publicFile
}

export const product = { full: 4_000, slaves: 4_010, fiscal: 4_134, cores: 4_200, named: 4_016 } as const

const files = new Map<string, string>()

/** The key file of a serial, signed when first asked for; with a consent it asks for hardlocks. */
export function keyFile(serial: number, consent?: HardlockConsent): string {
  const name = `${serial} ${consent?.devices.map((device) => device.serial)}`
  let file = files.get(name)
  if (file === undefined) {
    const license = licenseOf(serial)
    file = signedFile(consent ? withHardlock(license, consent) : license)
    files.set(name, file)
  }
  return file
}

export function signedFile(license: LicenseKey): string {
  return formatKeyFile(signKey(license, vendorKey))
}

/** Units of each product that the key of a serial puts in force, in production. */
export function unitsInForce(serial: number): ReadonlyMap<number, number> {
  return new Map(productsOf(serial).map(({ id, quantity, overdraft = 0 }) => [id, quantity + overdraft]))
}

/** Whom each product counts once. */
export const consumerKeys = new Map(
  productsOf(1).map(({ id, consumerKey }) => [id, consumerKey as readonly ('user' | 'group' | 'host')[]]),
)

function withHardlock(license: LicenseKey, hardlock: HardlockConsent): LicenseKey {
  const signed = {
    term: 'simulated',
    signedBy: 'Ana',
    signedOn: '2026-11-01',
    registeredAt: license.issuedAt,
  }
  const clones = hardlock.devices.slice(1).map(({ serial }) => ({ serial, ...signed }))
  return { ...license, hardlockId: 'HL-1', hardlock, ...(clones.length > 0 && { clones }) }
}

export function licenseOf(serial: number): LicenseKey {
  return {
    format: 1,
    kind: 'license',
    serial,
    customer: { id: '0001', name: 'Simulated' },
    installationId: 'simulated-1',
    issuedAt: '2026-11-01T12:00:00.000Z',
    validFrom: '2026-11-01',
    validUntil: '2027-10-31',
    utcOffsetMinutes: -180,
    products: productsOf(serial),
    features: [
      { id: 'full', name: 'Full', group: '01', products: [product.full] },
      { id: 'fiscal', name: 'Fiscal', group: '01', products: [product.fiscal, product.full] },
    ],
    // Every second key says the business groups itself.
    ...(serial % 2 === 0 && { modules: [{ id: 7, name: 'Fiscal', group: '02', feature: 'fiscal' }] }),
  }
}

/** Each key has more of some and less of others than the one before. */
function productsOf(serial: number): readonly Product[] {
  const step = serial % 3
  return [
    {
      id: product.full,
      name: 'Full',
      nature: 'concurrent',
      quantity: [1, 3, 2][step]!,
      consumerKey: ['user', 'group'],
    },
    {
      id: product.slaves,
      name: 'Slaves',
      nature: 'concurrent',
      quantity: [5, 4, 2][step]!,
      consumerKey: ['user'],
      reuse: { windowMs: 300, from: 'release' },
    },
    {
      id: product.fiscal,
      name: 'Fiscal',
      nature: 'concurrent',
      quantity: 1,
      overdraft: step,
      consumerKey: ['user', 'group'],
    },
    {
      id: product.cores,
      name: 'Cores',
      nature: 'processing',
      quantity: [4, 6, 5][step]!,
      consumerKey: ['host'],
    },
    { id: product.named, name: 'Named', nature: 'named', quantity: [2, 3, 2][step]!, consumerKey: ['user'] },
  ]
}
