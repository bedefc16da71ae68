import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { connect, RefusedError } from '@tranca/client'
import { type DevCluster, startDevCluster } from '@tranca/dev-cluster'
import { Guide } from './guide.ts'
import { LetterBox } from './letters.ts'
import { programs, VendorProcesses } from './services.ts'
import { type Language, texts } from './texts.ts'
import { Visitor } from './visitor.ts'

export interface VendorDemoOptions {
  readonly directory: string
  readonly language: Language
  /** A callback that prints a line for each step and each user. */
  readonly say: (line: string) => void
  readonly signal: AbortSignal
}

export interface VendorDemo {
  /** The page to follow. */
  readonly guide: string
  readonly portal: string
  close(): Promise<void>
}

const customers = [
  { id: 'C-1', name: 'Padaria São João', administrator: 'Ana Lima', email: 'ana@padaria.example', units: 3 },
  {
    id: 'C-2',
    name: 'Metalúrgica Rio Claro',
    administrator: 'Bruno Reis',
    email: 'bruno@rioclaro.example',
    units: 20,
  },
] as const
const FULL = 10
const users = ['carla', 'diego', 'elisa', 'fabio'] as const

/** From an empty folder to an ERP at work: vendor, two customers, one cluster each. */
export async function runVendorDemo({
  directory,
  language,
  say,
  signal,
}: VendorDemoOptions): Promise<VendorDemo> {
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(directory, { recursive: true })
  await using stack = new AsyncDisposableStack()
  const steps: ((language: Language) => string)[] = []
  const step = (text: (language: Language) => string) => {
    steps.push(text)
    say(wrapped(`${steps.length}. ${text(language)}`))
  }
  step((one) => texts[one].steps.vendor)
  const box = new LetterBox()
  const mailServer = await box.open()
  stack.defer(() => box.close())
  const vendor = new VendorProcesses(directory)
  stack.defer(() => vendor.stop())
  const { url, link } = await vendor.start(mailServer)

  step((one) => texts[one].steps.contracts)
  const renata = new Visitor(url, 'renata@vendor.example')
  await renata.enter(link)
  const people = [{ name: 'Renata Prado', visitor: renata }]
  await publishTerms(renata)
  await renata.do('importContracts', { contracts: customers.map((one) => contractOf(one, one.units)) })

  const clusters: DevCluster[] = []
  for (const customer of customers) {
    const { id, name, administrator, email } = customer
    step((one) => texts[one].steps.customer(name))
    const proof = 'called back at the number of the contract'
    await renata.do('setFirstAdministrator', { customer: id, email, name: administrator, proof })
    const visitor = new Visitor(url, email)
    await visitor.enter(await box.linkTo(email, signal))
    people.push({ name: administrator, visitor })
    const made = await install(visitor, id, customer.units)

    step((one) => texts[one].steps.cluster(name))
    const cluster = await startDevCluster({
      directory: join(directory, id),
      members: 1,
      ports: 'free',
      vendorPublicKey: join(directory, 'keys', 'vendor-public.pem'),
      vendorService: `${url}/`,
    })
    stack.defer(() => cluster.close())
    clusters.push(cluster)
    await cluster.whenReady({ signal })
    await vendor.run(programs.tranca, ['activate', made.id, '--code', made.code, ...nodesOf(cluster)])
  }

  step((one) => texts[one].steps.morning)
  const [bakery] = clusters as [DevCluster, DevCluster]
  const session = await connect({
    addresses: bakery.addresses,
    namespace: 'production',
    client: 'appserver-1',
  })
  stack.defer(() => session.close())
  const enter = async (user: string): Promise<boolean> => {
    try {
      await session.owner(user).license('backoffice', { user, host: `ws-${user}` })
      say(`   ${texts[language].seat(user)}`)
      return true
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      const { cause } = error.detail
      if (cause !== 'exhausted') throw error
      say(`   ${texts[language].refused(user)}`)
      return false
    }
  }
  const waiting: string[] = []
  for (const user of users) if (!(await enter(user))) waiting.push(user)

  step((one) => texts[one].steps.more)
  const [first] = customers
  const more = first.units + 2
  await renata.do('importContracts', { contracts: [contractOf(first, more)] })
  await distribute(people[1]!.visitor, more)
  await vendor.run(programs.tranca, ['key', 'refresh', ...nodesOf(bakery)])
  for (const user of waiting) if (!(await enter(user))) throw new Error(`${user} still has no license`)

  const nodes = clusters.map((cluster) => nodesOf(cluster).join(' ')) as [string, string]
  const guide = new Guide(() => ({
    portal: url,
    done: (one) => steps.map((text) => text(one)),
    people: people.map(({ name, visitor }) => ({ name, email: visitor.email, code: visitor.code })),
    nodes,
    letters: box.letters,
  }))
  const page = await guide.open()
  stack.defer(() => guide.close())
  const running = stack.move()
  return { guide: page, portal: url, close: () => running.disposeAsync() }
}

/** At most 80 columns, as a terminal has them. */
function wrapped(text: string): string {
  return text.replace(/(.{1,76})(?: |$)/g, '$1\n   ').trimEnd()
}

const nodesOf = (cluster: DevCluster) => ['-a', cluster.addresses.join(',')]

function contractOf({ id, name }: (typeof customers)[number], units: number) {
  return {
    contract: `${id}-2026`,
    customer: { id, name },
    company: { taxId: `${id}/0001`, name },
    validUntil: `${new Date().getFullYear() + 1}-12-31`,
    products: [{ id: FULL, quantity: units }, { id: 70 }],
  }
}

async function publishTerms(supervisor: Visitor): Promise<void> {
  const size = 'companySize'
  const texts = [
    {
      language: 'pt-BR',
      text: 'Termos de uso da demonstração.',
      mandatory: ['O registro de uso é enviado a cada dia.'],
      optional: [{ id: size, text: 'Informar o número de funcionários.' }],
    },
    {
      language: 'en',
      text: 'Terms of use of the demonstration.',
      mandatory: ['The usage log is sent every day.'],
      optional: [{ id: size, text: 'Tell the number of employees.' }],
    },
  ]
  await supervisor.do('publishEula', { version: '1', fromMs: Date.now(), texts })
}

/** What an administrator does before the first activation. */
async function install(visitor: Visitor, customer: string, units: number) {
  const { eula } = await visitor.ask('eula', {})
  await visitor.do('acceptEula', { eula: eula!.id, choices: { companySize: false } })
  const wish = { contract: `${customer}-2026`, alias: 'Matriz', type: 'production' } as const
  const made = await visitor.do('createInstallation', wish)
  await distribute(visitor, units)
  return made
}

/** All units go to the only installation. */
async function distribute(visitor: Visitor, units: number): Promise<void> {
  const { version, columns, contract } = await visitor.ask('licenses', {})
  const { installation } = columns[0]!
  const cells = [{ installation, use: 'production' as const, product: FULL, units }]
  await visitor.do('distribute', { contract: contract.contract, version, cells })
}
