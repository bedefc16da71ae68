import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, openAdmin, RefusedError, type Session } from '@tranca/client'
import { type DevCluster, startDevCluster } from '@tranca/dev-cluster'
import { type Gateway, openGateway } from '@tranca/gateway'
import { addDays, dayOf, formatKeyFile, generateKeyPair, type LicenseKey, signKey } from '@tranca/license-key'
import { Random } from '@tranca/tool'
import { checkCatalog, sampleCatalog } from '@tranca/vendor'
import {
  hashPassword,
  monitorOptions,
  monitorSites,
  people as usersOfLedger,
} from '../../src/server/index.ts'

/** Units by product of the vendor's sample catalog. */
const quantities: Readonly<Record<number, number>> = {
  10: 24,
  11: 60,
  12: 20,
  20: 9,
  21: 4,
  30: 15,
  40: 2_500,
  50: 8,
  51: 60,
  70: 0,
}

const servers = [
  { client: 'app-01', company: '01', branch: '0101' },
  { client: 'app-02', company: '01', branch: '0102' },
  { client: 'app-03', company: '02', branch: '0201' },
] as const

const rooms = { en: ['room-a', 'room-b', 'warehouse'], 'pt-BR': ['sala-a', 'sala-b', 'deposito'] } as const

const given =
  'Márcia Paulo Ana José Renato Cíntia Luiz Patrícia Érica Tiago Sônia Wagner Fernanda Gilberto Ivone'.split(
    ' ',
  )
const family =
  'Oliveira Farias Bezerra Brandão Schmidt Lacerda Kowalski Albuquerque Vasconcelos Teixeira Okabe'.split(' ')
const routines = {
  fiscal: 'MATA920',
  backoffice: 'MATA410',
  payroll: 'GPEA010',
} as const
const modules = { fiscal: 5, backoffice: 3, payroll: 6 } as const
const features = Object.keys(routines) as (keyof typeof routines)[]

/** The sample catalog is in English; a Brazilian vendor calls its products like this. */
const portuguese: Readonly<Record<string, string>> = {
  '10': 'Usuário completo',
  '11': 'Usuário light',
  '12': 'Usuário fiscal',
  '20': 'Web service',
  '21': 'Requisição REST',
  '30': 'Usuário nominal',
  '40': 'Folha por funcionários',
  '50': 'Servidor de banco, por núcleos',
  '51': 'Conexão de banco',
  '70': 'Acordo corporativo',
  backoffice: 'Compras, estoque e financeiro',
  fiscal: 'Livros fiscais',
  payroll: 'Folha de pagamento',
  Billing: 'Faturamento',
  'Fiscal books': 'Livros fiscais',
  Payroll: 'Folha de pagamento',
}

/** Of the users `monitor`, `keyUser` and `admin`, who have the role of their name. */
export const password = 'uma senha comprida'

export interface Scene {
  readonly cluster: DevCluster
  readonly sessions: readonly Session[]
  readonly gateway: Gateway
  /** The text of the next license key, which has one product less. */
  readonly nextKey: string
  /** Of somebody who was refused. */
  readonly ticket: string
  /** Defects that the gateway has caught. */
  readonly defects: readonly string[]
  /** Installs a key with other numbers of units. A product with 0 is dropped. Call it at most once. */
  shrinkContract(units: Readonly<Record<number, number>>): Promise<void>
  /** More people try to take a license. */
  arrive(count: number): Promise<void>
  close(): Promise<void>
}

export interface SceneOptions {
  readonly directory: string
  /** People who try to take a license. */
  readonly users?: number
  /** Names that somebody typed, whatever they are. */
  readonly names?: readonly string[]
  readonly seed?: number
  /** Where the gateway listens. */
  readonly listen?: string
  /** Of the names of products and features. */
  readonly language?: 'en' | 'pt-BR'
}

/** A cluster of real processes on a working day: licenses in use, refusals, locks and numbers. */
export async function playScene({
  directory,
  users = 300,
  names = [],
  seed = 7,
  listen = '127.0.0.1:0',
  language = 'en',
}: SceneOptions): Promise<Scene> {
  const { publicKeyPem, privateKeyPem } = generateKeyPair()
  const cluster = await startDevCluster({
    directory,
    fresh: true,
    ports: 'free',
    tls: true,
    // A browser takes both processors now and then.
    timing: { heartbeatMs: 100, electionMs: 2_000 },
    vendorPublicKey: (at) => {
      const file = join(at, 'vendor.pem')
      writeFileSync(file, publicKeyPem)
      return file
    },
  })
  const { addresses, network } = cluster
  await cluster.whenReady()
  const admin = openAdmin(addresses, { ...network, deadlineMs: 60_000 })
  await admin.request({
    op: 'key.install',
    file: formatKeyFile(signKey(contract(1, language), privateKeyPem)),
  })
  for (const [at, place] of rooms[language].entries())
    await admin.request({ op: 'member.declare', id: at + 1, place })
  await admin.close()
  const sessions = await Promise.all(
    servers.map(({ client }) => connect({ ...network, addresses, namespace: 'production', client })),
  )
  const random = new Random(seed)
  let inside = 0
  const come = async (people: readonly string[]) => {
    for (let from = 0; from < people.length; from += 200) {
      await Promise.all(people.slice(from, from + 200).map((name) => enter(inside++, name, sessions, random)))
    }
  }
  const arrive = (count: number) =>
    come(Array.from({ length: count }, () => `${random.pick(given)} ${random.pick(family)}`))
  await come(names)
  await arrive(users)
  const [first, second] = sessions
  await first!.request({ op: 'license.metric', product: 40, value: 1_240, company: '01' })
  await first!.request({ op: 'license.metric', product: 40, value: 1_100, company: '02' })
  await first!.request({ op: 'license.lease', owner: 'dbaccess', product: 51, max: 40, host: 'db-1' })
  await first!.request({ op: 'site.add', site: 'curitiba' })
  await first!.request({ op: 'site.delegate', site: 'curitiba', product: 51, min: 2, max: 20 })
  await first!.request({ op: 'site.add', site: 'recife' })
  await first!.owner('slave-1').license(50, { host: 'db-1', units: 4 })
  await first!.owner('maria').lock(['SA1000001', 'job/01/MATA330'])
  void second!
    .owner('joao')
    .lock('SA1000001', { waitMs: -1 })
    .catch(() => undefined)
  await second!.owner('paulo').reserveCode('SA1/000042')
  await number(first!)
  const reserve = {
    kind: 'reserve',
    product: 4_000,
    subject: { type: 'group', value: '01' },
    amount: 2,
  } as const
  const idle = { kind: 'idle', product: 0, subject: { type: 'all', value: '' }, ms: 3_600_000 } as const
  await first!.request({ op: 'license.rules', rules: [reserve, idle], version: 1 })
  for (const role of ['monitor', 'keyUser', 'admin'] as const) {
    await first!.request({ op: 'user.set', name: role, role, password: await hashPassword(password) })
  }
  const policy = {
    holders: 'names',
    helpDesk: 'Suporte de TI',
    telephone: '(11) 4003-0000',
    publicUrl: '',
  } as const
  await first!.request({ op: 'policy.set', version: 1, ...policy })
  const { denials } = await first!.request({ op: 'license.denials', limit: 1 })
  const defects: string[] = []
  const gateway = await openGateway({
    listen,
    cluster: { nodes: addresses, tls: network.tls },
    sites: monitorSites,
    ...monitorOptions(),
    people: usersOfLedger,
    onDefect: (error, where) => defects.push(`${where}: ${(error as Error).stack}`),
  })
  return {
    cluster,
    sessions,
    gateway,
    ticket: denials[0]?.ticket ?? '',
    nextKey: formatKeyFile(signKey(contract(2, language), privateKeyPem)),
    defects,
    arrive,
    async shrinkContract(units) {
      const key = contract(100, language)
      const products = key.products
        .filter(({ id }) => units[id] !== 0)
        .map((product) => ({ ...product, quantity: units[product.id] ?? product.quantity }))
      const installer = openAdmin(addresses, { ...network, deadlineMs: 60_000 })
      await installer.request({
        op: 'key.install',
        file: formatKeyFile(signKey({ ...key, products }, privateKeyPem)),
      })
      await installer.close()
    },
    async close() {
      await gateway.close()
      await Promise.all(
        sessions.map((session) => session.close({ deadlineMs: 2_000 }).catch(() => undefined)),
      )
      await cluster.close()
    },
  }
}

/** Invoices: issued, one that nobody knows about, one that is void, and a series that is nearly full. */
async function number(session: Session): Promise<void> {
  const spec = { kind: 'gapless', digits: 'decimal', width: 9, prefix: '1-', start: '000000001' } as const
  const place = { owner: 'fiscal', name: 'NFE-1', scope: { company: '01', branch: '0102' } }
  await session.request({ op: 'sequence.define', name: place.name, spec })
  await session.request({ op: 'sequence.configure', name: place.name, mustFile: true })
  await session.request({
    op: 'sequence.set',
    ...place,
    value: '000048210',
    reason: 'first number of this year',
  })
  const drawn: string[] = []
  for (let at = 0; at < 5; at++) {
    drawn.push((await session.request({ op: 'sequence.reserve', ...place, ttlMs: 0 })).value)
  }
  const [used, doubtful, spoilt] = drawn
  await session.request({ op: 'sequence.confirm', ...place, value: used! })
  const document = '35261212345678000195550010000482121000482120'
  await session.request({ op: 'sequence.depart', ...place, value: doubtful!, document })
  await session.request({ op: 'sequence.rollback', ...place, value: spoilt! })
  const reason = 'rejeitada pela Sefaz: duplicidade'
  await session.request({ op: 'sequence.gap', ...place, from: spoilt!, to: spoilt!, reason })
  const orders = { owner: 'vendas', name: 'SC5', scope: { company: '01', branch: '' } }
  const code = { kind: 'gapless', digits: 'soma1', width: 6, prefix: '', start: '000001' } as const
  await session.request({ op: 'sequence.define', name: orders.name, spec: code })
  await session.request({
    op: 'sequence.set',
    ...orders,
    value: 'ZMW4K1',
    reason: 'taken over from the old server',
  })
  await session.request({ op: 'sequence.reserve', ...orders, ttlMs: 0 })
}

async function enter(at: number, name: string, sessions: readonly Session[], random: Random): Promise<void> {
  const server = random.below(servers.length)
  const { company, branch } = servers[server]!
  const feature = random.pick(features)
  const user = /^[\p{L} ]+$/u.test(name)
    ? `${name.normalize('NFD').replace(/\p{M}/gu, '').toLowerCase().replace(' ', '.')}${at}`
    : name
  const who = {
    user,
    company,
    host: `ws-${String(at).padStart(4, '0')}`,
    about: { userName: name, routine: routines[feature], branch, thread: String(4_100 + at) },
  }
  const owner = sessions[server]!.owner(`t${4_100 + at}`)
  try {
    const wanted = { module: modules[feature] }
    await owner.license(wanted, who)
    // One in three opens a second function, which shares the unit.
    if (at % 3 === 0) await sessions[server]!.owner(`t${4_100 + at}b`).license(wanted, who)
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error
  }
}

function contract(serial: number, language: 'en' | 'pt-BR'): LicenseKey {
  const named = <One extends { readonly id: string | number; readonly name: string }>(one: One): One =>
    language === 'en' ? one : { ...one, name: portuguese[one.id] ?? one.name }
  const catalog = checkCatalog(JSON.parse(readFileSync(sampleCatalog, 'utf8')), '')
  const today = dayOf(Date.now(), -180)
  return {
    format: 1,
    kind: 'license',
    serial,
    customer: { id: 'C-0042', name: 'Alimentos Serra Azul S.A.' },
    installationId: 'serra-azul',
    issuedAt: new Date().toISOString(),
    validFrom: today,
    validUntil: addDays(today, 120),
    utcOffsetMinutes: -180,
    products: catalog.products
      .filter(({ id }) => id in quantities && (serial === 1 || id !== 21))
      .map((product) => ({ ...named(product), quantity: quantities[product.id]! })),
    features: catalog.features.map(named),
    modules: catalog.modules!.map((module) => ({
      ...module,
      name: named({ ...module, id: module.name }).name,
    })),
  }
}
