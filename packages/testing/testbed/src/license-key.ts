import { dayOf, formatKeyFile, generateKeyPair, type HardlockConsent, signKey } from '@tranca/license-key'
import { checkCatalog, checkOrder, emptyRegister, issue } from '@tranca/vendor'

/** The products in the contract of the benchmark. */
export const products = {
  /** One unit for each user and group. There are more units than users. */
  users: 4_000,
  /** One unit for each user and group. There are fewer units than users. */
  hot: 4_107,
  /** One unit for each request. A returned unit rests for a minute, and can be taken again in this time. */
  requests: 4_199,
} as const

export const hotUsers = 10_000
export const hotUnits = 5_000

const PLENTY = 2_000_000

/** A license key for the cluster of the benchmark, and the public key with which its nodes verify it. */
export interface BenchKey {
  readonly publicKeyPem: string
  readonly keyFile: string
  /** The signed content of the key file. */
  readonly body: Parameters<typeof signKey>[0]
  /** Signs the emergency key of a day. */
  readonly emergencyFile: (nowMs: number) => string
}

/**
 * Issues a development license key. The private key is not stored.
 *
 * @param hardlock if given, members may lead only while they prove one of these devices
 */
export function issueBenchKey(nowMs: number, hardlock?: HardlockConsent): BenchKey {
  const { privateKeyPem, publicKeyPem } = generateKeyPair()
  const catalog = checkCatalog(
    {
      format: 1,
      name: 'Benchmark',
      products: [
        { id: products.users, name: 'Full', nature: 'concurrent', consumerKey: ['user', 'group'] },
        { id: products.hot, name: 'Back Office', nature: 'concurrent', consumerKey: ['user', 'group'] },
        {
          id: products.requests,
          name: 'REST Line',
          nature: 'concurrent',
          consumerKey: [],
          reuse: { windowMs: 60_000, from: 'acquire' },
        },
      ],
      features: [{ id: 'erp', name: 'ERP', products: [products.users] }],
    },
    'catalog',
  )
  const order = checkOrder(catalog)(
    {
      format: 1,
      customer: { id: 'BENCH', name: 'Benchmark' },
      installationId: 'tranca-bench',
      months: 1,
      utcOffsetMinutes: 0,
      products: [
        { id: products.users, quantity: PLENTY },
        { id: products.hot, quantity: hotUnits },
        { id: products.requests, quantity: PLENTY },
      ],
    },
    'order',
  )
  const issued = issue({ register: emptyRegister, catalog, order, nowMs })
  const license = issued.ok ? issued.licenses[0] : undefined
  if (license === undefined) throw new Error(`no key was issued: ${JSON.stringify(issued)}`)
  const body = hardlock === undefined ? license : { ...license, hardlockId: 'BENCH', hardlock }
  const sign = (content: BenchKey['body']): string => formatKeyFile(signKey(content, privateKeyPem))
  const { serial, installationId } = license
  const emergency = {
    format: 1,
    kind: 'emergency',
    serial,
    installationId,
    utcOffsetMinutes: 0,
    number: 1,
  } as const
  const emergencyFile = (atMs: number): string => sign({ ...emergency, day: dayOf(atMs, 0) })
  return { publicKeyPem, keyFile: sign(body), body, emergencyFile }
}
