import { addDays, dayOf, type UsageDay } from '@tranca/license-key'
import { Random } from '@tranca/tool'
import type { ImportedContract } from '../../src/api/index.ts'
import { codeAt, stepAt } from '../../src/people/second-factor.ts'
import { TestCluster } from '../kit/cluster.ts'
import { type Browser, DAY_MS, type Hands, openHands, secret } from '../kit/service.ts'

export { password } from '../kit/service.ts'

/** Units by product of the vendor's sample catalog. */
const quantities: Readonly<Record<number, number>> = {
  10: 60,
  11: 330,
  12: 40,
  20: 20,
  30: 15,
  50: 8,
  51: 60,
}

const people = {
  administrator: { email: 'marcia@serra-azul.example', name: 'Márcia de Oliveira' },
  technical: { email: 'tiago@serra-azul.example', name: 'Tiago Vasconcelos' },
  reader: { email: 'ivone@serra-azul.example', name: 'Ivone Okabe' },
} as const

export const desk = 'renata@vendor.example'
export const emails = {
  administrator: people.administrator.email,
  technical: people.technical.email,
  reader: people.reader.email,
  desk,
} as const

/** The vendor's service with customers, clusters, and weeks of use. */
export interface Scene {
  readonly hands: Hands
  readonly url: string
  /** Installations of the first customer: one works, one was copied, one waits. */
  readonly ids: { readonly main: string; readonly copied: string; readonly waiting: string }
  /** That of the first installation, which works. */
  readonly cluster: TestCluster
  /** The next code of the second factor: none works twice. */
  code(): string
  close(): Promise<void>
}

/** @param names of customers that try to break the pages */
export async function playScene(names: readonly string[] = []): Promise<Scene> {
  const hands = await openHands()
  const { db } = hands.service.store
  hands.nowMs -= 42 * DAY_MS
  const renata = await hands.person(desk, { desk: 'supervisor' })
  await db.updateTable('people').set({ name: 'Renata Prado' }).where('email', '=', desk).execute()
  await publish(renata, hands.nowMs)
  const companies = [
    ['serra-azul', 'Alimentos Serra Azul S.A.', '12.345.678/0001-95'],
    ['rio-claro', 'Metalúrgica Rio Claro Ltda.', '23.456.789/0001-95'],
    ['aurora', 'Têxtil Aurora Ltda.', '34.567.890/0001-30'],
    ...names.map((name, at) => [`hostile-${at}`, name, `PT50000000${at}`] as const),
  ] as const
  await renata.do('importContracts', {
    contracts: companies.map(([id, name, taxId], at) => contractOf(id, name, taxId, at)),
  })
  await db
    .insertInto('companies')
    .values({ taxId: '12.345.678/0002-76', customer: 'serra-azul', name: 'Serra Azul Transportes Ltda.' })
    .execute()
  const [marcia, ivan] = await Promise.all([
    enter(hands, 'serra-azul', 'administrator', people.administrator),
    enter(hands, 'rio-claro', 'administrator', { email: 'ivan@rio-claro.example', name: 'Ivan Schmidt' }),
    enter(hands, 'serra-azul', 'technical', people.technical),
    enter(hands, 'serra-azul', 'reader', people.reader),
  ])
  await marcia.do('switchCompany', { taxId: '12.345.678/0001-95' })
  const eula = (await marcia.ask('eula', {})).eula!.id
  await marcia.do('acceptEula', { eula, choices: { companySize: true } })
  await ivan.do('acceptEula', { eula, choices: {} })

  const create = (
    by: Browser,
    contract: string,
    alias: string,
    type: 'production' | 'shared' | 'development',
  ) => {
    // Installations are listed by their age.
    hands.nowMs += 1
    return by.do('createInstallation', { contract, alias, type })
  }
  const main = await create(marcia, '2026-0417', 'Matriz', 'shared')
  const copied = await create(marcia, '2026-0417', 'Nordeste', 'production')
  const late = await create(ivan, '2026-0418', 'Fundição', 'production')
  await distribute(marcia, main.id, copied.id)
  const head = new TestCluster(hands, 'srv-lic01', main.id)
  const north = new TestCluster(hands, 'srv-recife', copied.id)
  const foundry = new TestCluster(hands, 'fundicao', late.id)
  await head.activate(main.code)
  await north.activate(copied.code)
  await foundry.activate(late.code)
  hands.nowMs += 20 * DAY_MS
  await Promise.all([head.refresh(), north.refresh(), foundry.refresh()])
  const copy = north.copy('vm-teste')
  hands.nowMs += 22 * DAY_MS
  await north.refresh(usageOf(hands.nowMs, 0.25))
  await copy.refresh()
  // Now both go on: one of them is a copy.
  await north.refresh()
  head.lent = [{ site: 'filial-santos', product: 10, units: 6 }]
  await head.refresh(usageOf(hands.nowMs, 1))
  // The people of the first weeks have signed out meanwhile.
  const today = await hands.person(people.administrator.email)
  await today.do('switchCompany', { taxId: '12.345.678/0001-95' })
  const waiting = await create(today, '2026-0417', 'Fábrica de software', 'development')
  const reason = 'Datacenter sem energia desde 05:40; previsão de volta às 14:00.'
  await today.do('emergency', { installation: copied.id, reason })
  await today.do('sendRequest', { kind: 'units', text: 'Mais 40 unidades de Back Office até janeiro.' })
  await program(await hands.person(desk, { desk: 'supervisor' }), main.id, hands.nowMs)
  await db.updateTable('people').set({ name: 'Renata Prado' }).where('email', '=', desk).execute()
  for (const { email, name } of Object.values(people)) {
    await db.updateTable('people').set({ name }).where('email', '=', email).execute()
  }
  return {
    hands,
    url: hands.server.url,
    cluster: head,
    ids: { main: main.id, copied: copied.id, waiting: waiting.id },
    code: () => {
      hands.nowMs += 30_000
      return codeAt(secret, stepAt(hands.nowMs))
    },
    close: () => hands.close(),
  }
}

function contractOf(id: string, name: string, taxId: string, at: number): ImportedContract {
  return {
    contract: `2026-0${417 + at}`,
    customer: { id, name },
    company: { taxId, name },
    validUntil: '2027-03-31',
    salesman: 'Paulo Bezerra',
    products: [
      ...Object.entries(quantities).map(([product, quantity]) => ({ id: Number(product), quantity })),
      { id: 70 },
    ],
  }
}

async function enter(
  hands: Hands,
  customer: string,
  role: 'administrator' | 'technical' | 'reader',
  { email, name }: { readonly email: string; readonly name: string },
): Promise<Browser> {
  const { db } = hands.service.store
  const person = { email, name, language: 'pt-BR' as const, desk: null, lastSignInMs: null }
  await db.insertInto('people').values(person).execute()
  await db.insertInto('members').values({ email, customer, role }).execute()
  return hands.person(email)
}

/** As `tranca-vendor hardlock program` does it. */
async function program(by: Browser, installation: string, nowMs: number): Promise<void> {
  const { version } = await by.do('openHardlock', { installation })
  const programmedAt = new Date(nowMs).toISOString()
  const devices = [{ kind: 'dongle', serial: '9001001', use: 'member', programmedAt }]
  const hardlock = { seed: 'ab'.repeat(32), devices, terms: [] }
  await by.do('keepHardlock', { installation, version, hardlock, clones: [] })
}

async function publish(by: Browser, fromMs: number): Promise<void> {
  const text = (parts: readonly string[]) => parts.join('\n\n')
  await by.do('publishEula', {
    version: '2026-10',
    fromMs,
    texts: [
      {
        language: 'pt-BR',
        text: text([
          'Este termo vale para o uso do software pela empresa que o contratou, em todas as suas instalações.',
          'As unidades contratadas podem ser distribuídas entre as instalações da empresa, sem passar do total.',
          'Cada instalação renova sua autorização uma vez por dia. Sem renovação, ela continua a funcionar até o fim da autorização.',
        ]),
        mandatory: [
          'Enviar os totais de uso por produto e dia.',
          'Manter atualizada a lista de quem tem acesso ao portal.',
        ],
        optional: [{ id: 'companySize', text: 'Informar o porte da empresa, para condições melhores.' }],
      },
      {
        language: 'en',
        text: text([
          'These terms apply to the use of the software by the company that has the contract, in all its installations.',
          'Units of the contract may be distributed over the installations of the company, within the total.',
          'Each installation renews its authorization once a day. Without renewal it goes on until the authorization ends.',
        ]),
        mandatory: [
          'To send the totals of use by product and day.',
          'To keep the list of people with access up to date.',
        ],
        optional: [{ id: 'companySize', text: 'To tell the size of the company, for better conditions.' }],
      },
    ],
  })
}

async function distribute(by: Browser, main: string, second: string): Promise<void> {
  const { version, rows } = await by.ask('licenses', {})
  const cells = rows
    .filter(({ contracted }) => contracted > 0)
    .flatMap(({ product, contracted }) => [
      { installation: main, use: 'production' as const, product, units: Math.floor(contracted * 0.7) },
      { installation: main, use: 'development' as const, product, units: Math.floor(contracted * 0.02) },
      { installation: second, use: 'production' as const, product, units: Math.floor(contracted * 0.2) },
    ])
  await by.do('distribute', { contract: '2026-0417', version, cells })
}

/** Six weeks of use: quiet on Sundays, short on Mondays, a little more each week. */
function usageOf(nowMs: number, part: number): readonly UsageDay[] {
  const random = new Random(7)
  const today = dayOf(nowMs, -180)
  return Array.from({ length: 40 }, (_, at) => addDays(today, at - 40)).flatMap((day, at) => {
    const weekday = new Date(`${day}T12:00:00Z`).getUTCDay()
    const busy = weekday === 0 ? 0.05 : weekday === 6 ? 0.3 : 0.72 + at * 0.004 + (weekday === 1 ? 0.1 : 0)
    return Object.entries(quantities).map(([product, quantity]) => {
      const limit = Math.floor(quantity * 0.7)
      const wanted = Math.round(
        limit * busy * (0.96 + random.below(10) / 100) * (product === '11' ? 1.12 : 0.9),
      )
      const peak = Math.round(Math.min(limit, wanted) * part)
      const denied = Math.max(0, Math.round((wanted - limit) * part))
      // Local hours from 8 to 18, with the most at 9.
      const byHour = (most: number, others: number) =>
        Array.from({ length: 24 }, (_, hour) => (hour === 12 ? most : hour > 10 && hour < 21 ? others : 0))
      return {
        day,
        product: Number(product),
        unitMs: Math.round(peak * 0.35 * DAY_MS),
        checkouts: peak * 3,
        peak,
        denied,
        ...(denied > 0 && { causes: { exhausted: denied } }),
        hours: { peaks: byHour(peak, Math.round(peak * 0.7)), denied: byHour(denied, 0) },
      }
    })
  })
}
