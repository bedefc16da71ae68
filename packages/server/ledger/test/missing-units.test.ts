// The units that the monitor asks the vendor for. The monitor's own test buys them for a real member.
import type { ReadRequest, ResultOf } from '@tranca/protocol'
import { Random, testSeeds } from '@tranca/tool/random'
import t from 'tap'
import type { LicenseRule } from '../src/contract.ts'
import { type Client, granted, outcome, refused } from './kit.ts'
import { checkout, keyBody, LicenseWorld, type Product, rules, take, type Who } from './license-kit.ts'

const LACK = ['exhausted', 'reservedForOthers', 'notInContract']

function missingIn(world: LicenseWorld) {
  const answer = world.read({ op: 'license.denials', limit: 1, missing: true })
  return (answer as ResultOf<'license.denials'>).missing!.map(({ product, units }) => ({ product, units }))
}

function acquire(client: Client, wanted: string | number, who: Who) {
  const { user = '', group = '', company = '', host = '', module } = who
  const [feature, product] = typeof wanted === 'string' ? [wanted, 0] : ['', wanted]
  const seat = { feature, product, user, group, company, host, ...(module !== undefined && { module }) }
  return client.do({ op: 'seat.acquire', ...seat, durationMs: 3_600_000 })
}

function fiveOfTwo(level?: number) {
  const world = new LicenseWorld({}, level)
  granted(world.install(keyBody([{ id: 1, quantity: 5, overdraft: 0 }])))
  const erp = world.open('erp')
  for (const user of ['a', 'b', 'c', 'd', 'e']) take(erp, 1, { user, idleMs: 60_000 })
  granted(world.install(keyBody([{ id: 1, quantity: 2 }], {}, { serial: 2 })))
  return { world, erp }
}

t.test('with 5 of 2 in use, one refused user needs 4 units, and is promised no free unit', async (t) => {
  const { world, erp } = fiveOfTwo()
  t.notOk('earliestFreeMs' in refused(checkout(erp, 1, { user: 'ana' })))
  t.strictSame(missingIn(world), [{ product: 1, units: 4 }])
  granted(world.install(keyBody([{ id: 2, quantity: 2 }], {}, { serial: 3 })))
  t.strictSame(missingIn(world), [{ product: 1, units: 6 }], 'the key has dropped the product')
  t.match(world.view(1), { isDropped: true, used: 5, total: 0 })
  world.pass(16 * 60_000)
  t.strictSame(missingIn(world), [], 'the user has given up')
  t.equal(refused(checkout(fiveOfTwo(9).erp, 1, { user: 'ana' })).earliestFreeMs, 60_000, 'as in 0.6.0')
})

t.test('one unit of a dropped product is enough for a user who would share a unit in use', async (t) => {
  const world = new LicenseWorld()
  granted(world.install(keyBody([{ id: 1, quantity: 2, consumerKey: ['company'] }])))
  const erp = world.open('erp')
  take(erp, 1, { user: 'ana', company: '01' })
  granted(rules(erp, 1, [{ kind: 'max', product: 1, subject: { type: 'company', value: '01' }, amount: 1 }]))
  granted(world.install(keyBody([{ id: 2, quantity: 1 }], {}, { serial: 2 })))
  t.equal(outcome(checkout(erp, 1, { user: 'bia', company: '01' })), 'notInContract')
  t.strictSame(missingIn(world), [{ product: 1, units: 1 }])
})

t.test('a user who has got in since the refusal is not blocked, also after leaving again', async (t) => {
  const world = new LicenseWorld()
  granted(world.install(keyBody([{ id: 1, quantity: 1, consumerKey: [] }])))
  const erp = world.open('erp')
  const first = take(erp, 1, { user: 'ana' })
  for (const user of ['bia', 'bia', 'caio']) t.equal(outcome(acquire(erp, 1, { user })), 'exhausted')
  const blocked = () =>
    (
      world.read({ op: 'license.denials', limit: 1, blocked: true }) as ResultOf<'license.denials'>
    ).blocked!.map((one) => [one.refused, missingIn(world)[0]?.units])
  t.strictSame(blocked(), [[2, 2]])
  world.failOver()
  granted(erp.do({ op: 'license.checkin', owner: 'ana', grant: first.grant }))
  granted(acquire(erp, 1, { user: 'BIA' }))
  t.strictSame(blocked(), [[1, 1]])
  granted(
    erp.do({ op: 'seat.release', feature: '', product: 1, user: 'bia', group: '', company: '', host: '' }),
  )
  take(erp, 1, { user: 'ana' })
  world.failOver()
  t.strictSame(blocked(), [[1, 1]])
  t.equal(outcome(acquire(erp, 1, { user: 'bia' })), 'exhausted')
  t.strictSame(blocked(), [[2, 2]], 'a new refusal counts again')
})

t.test('a name too many in a list of named users is no refused person', async (t) => {
  const world = new LicenseWorld()
  granted(world.install(keyBody([{ id: 1, quantity: 1, nature: 'named' }])))
  const erp = world.open('erp')
  granted(erp.do({ op: 'license.assign', product: 1, user: 'ana' }))
  const traces = () => world.rows().filter(([key]) => !/^[asx]\b/.test(key))
  const before = structuredClone(traces())
  t.equal(outcome(erp.do({ op: 'license.assign', product: 1, user: 'bia' })), 'exhausted')
  t.strictSame(structuredClone(traces()), before, 'no refusal, incident or demand is stored')
  t.equal(outcome(checkout(erp, 1, { user: 'bia' })), 'exhausted')
  t.strictSame(missingIn(world), [{ product: 1, units: 1 }], 'once she tries to work, she counts')
})

interface Attempt {
  readonly wanted: string | number
  readonly who: Who
  readonly isSeat: boolean
}

/** Seeds in which a unit is shared within a business group, or a filled reservation lets a waiting request in. */
const FOUND_SEEDS = [7_670, 7_843, 8_502]
const IDS = [1, 2, 3, 4]
const PLACES = ['01', '02', '03']
const KINDS: readonly object[] = [
  {},
  {},
  { consumerKey: [] },
  { consumerKey: ['user'] },
  { consumerKey: ['session', 'owner'] },
  { consumerKey: ['company'] },
  { limitPerHost: 3 },
  { nature: 'named' },
  { nature: 'processing' },
]

function drawRule(random: Random): LicenseRule {
  const kind = random.pick(['reserve', 'reserve', 'max', 'exclude'] as const)
  const subject = { type: random.pick(['group', 'company', 'host'] as const), value: random.pick(PLACES) }
  const amount = kind !== 'exclude' && { amount: random.integer(1, 4) }
  return { kind, product: random.pick([0, ...IDS]), subject, ...amount }
}

/** Plays random keys, rules, seats and check-outs. The same seed always gives the same state. */
function play(seed: number) {
  const random = new Random(seed)
  const kinds = IDS.map((id) => ({ id, ...random.pick(KINDS) }))
  const listOf = () => [...new Set(Array.from({ length: random.integer(1, 3) }, () => random.pick(IDS)))]
  const features = { a: listOf(), b: listOf(), c: listOf() }
  const modules = Object.keys(features).map((feature, at) => ({
    id: at + 1,
    name: feature,
    group: at ? '01' : '02',
    feature,
  }))
  const hasModules = random.chance(0.3)
  const world = new LicenseWorld()
  let serial = 0
  let products: Product[] = []
  const install = (next: Product[]) => {
    products = next
    granted(world.install(keyBody(products, features, { ...(hasModules && { modules }), serial: ++serial })))
  }
  const draw = (kind: Product, most: number): Product => ({
    ...kind,
    quantity: random.integer(1, most),
    overdraft: random.pick([0, 0, 0, 1]),
  })
  install(kinds.map((kind) => draw(kind, 6)))
  const erp = world.open('erp')
  const send = ({ wanted, who, isSeat }: Attempt, waitMs = 0) =>
    outcome(isSeat ? acquire(erp, wanted, who) : checkout(erp, wanted, { ...who, waitMs }))
  const refusals: Attempt[] = []
  let users = 0
  const arrive = (waitMs = 0) => {
    const isSeat = waitMs === 0 && random.chance(0.5)
    const place = { group: random.pick(PLACES), company: random.pick(PLACES), host: random.pick(PLACES) }
    const who = { ...place, user: `u${++users}`, units: isSeat ? 1 : random.pick([1, 1, 1, 2]) }
    // One user in three also asks for a second feature, which may share the unit of the first.
    for (const wanted of new Set(
      [random.pick(['a', 'b', 'c', 1, 2]), 'b'].slice(0, random.pick([1, 1, 2])),
    )) {
      const module = hasModules ? modules.find(({ feature }) => feature === wanted)?.id : undefined
      const attempt = module ? { wanted: '', who: { ...who, module }, isSeat } : { wanted, who, isSeat }
      if (!['ok', 'waits'].includes(send(attempt, waitMs))) refusals.push(attempt)
    }
  }
  for (let count = random.below(12); count > 0; count--) arrive()
  if (random.chance(0.7)) install(kinds.filter(() => random.chance(0.8)).map((kind) => draw(kind, 3)))
  granted(
    rules(
      erp,
      1,
      Array.from({ length: random.below(4) }, () => drawRule(random)),
    ),
  )
  for (let count = random.integer(1, 8); count > 0; count--) arrive()
  for (let count = random.pick([0, 0, 2]); count > 0; count--) arrive(-1)
  const { products: known } = world.read({ op: 'license.list' }) as ResultOf<'license.list'>
  return {
    world,
    /** The cause with which each refused request would be refused now. */
    causes: () =>
      refusals.map(({ wanted, who, isSeat }) => {
        const [feature, product] = typeof wanted === 'string' ? [wanted, 0] : ['', wanted]
        const asker = { session: erp.session, owner: isSeat ? 'a seat' : who.user }
        return String(
          world.read({ op: 'license.explain', feature, product, ...who, ...asker } as ReadRequest).cause,
        )
      }),
    retry: (at: number) => send(refusals[at]!),
    buy: (purchase: ReturnType<typeof missingIn>) =>
      install(
        kinds.flatMap((kind) => {
          const units = purchase.find(({ product }) => product === kind.id)?.units ?? 0
          const inKey = products.find(({ id }) => id === kind.id)
          if (inKey !== undefined) return [{ ...inKey, quantity: inKey.quantity! + units }]
          // The ledger forgets how a dropped product counts, unless it is still in use.
          const isKnown = known.some(({ product }) => product === kind.id)
          return units > 0 ? [{ ...(isKnown ? kind : { id: kind.id }), quantity: units }] : []
        }),
      ),
  }
}

/** Buys units, lets the users who lacked one try again, and returns how many of them still lack one. */
function lackingAfter(seed: number, purchase: ReturnType<typeof missingIn>): number {
  const plenty = play(seed)
  plenty.buy(IDS.map((product) => ({ product, units: 1_000 })))
  const causesInPlenty = plenty.causes()
  const { causes, buy, retry } = play(seed)
  const lacking = causes().flatMap((cause, at) => (LACK.includes(cause) ? [at] : []))
  buy(purchase)
  return lacking.filter((at) => {
    const cause = retry(at)
    // Nobody needs to buy a product that a rule would then refuse to this user.
    return LACK.includes(cause) && (cause !== 'notInContract' || causesInPlenty[at] === '')
  }).length
}

t.test('the units to buy let in all who lack one, and one unit fewer does not', async (t) => {
  const wrong: string[] = []
  let purchases = 0
  for (const seed of [...FOUND_SEEDS, ...testSeeds(25)]) {
    const { world } = play(seed)
    const rows = JSON.stringify(world.rows())
    const missing = missingIn(world)
    const note = (fault: string) => wrong.push(`seed ${seed}: ${fault} in ${JSON.stringify(missing)}`)
    if (JSON.stringify(world.rows()) !== rows) note('the read has changed the ledger')
    if (lackingAfter(seed, missing) > 0) note('too few')
    for (const one of missing) {
      purchases += 1
      const fewer = missing.map((each) => (each === one ? { ...one, units: one.units - 1 } : each))
      if (lackingAfter(seed, fewer) === 0) note(`too many of ${one.product}`)
    }
  }
  t.strictSame(wrong, [])
  t.ok(purchases > 5, `${purchases} purchases were tried`)
})
