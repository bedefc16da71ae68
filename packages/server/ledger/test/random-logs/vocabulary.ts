// A small world of names, so that random requests meet each other. The names do not come in the order of the alphabet.
import type { Random } from '@tranca/tool'
import { periodOf } from '../../src/sequence/period.ts'
import { emergencyBody, keyBody } from '../license-kit.ts'
import type { Fact, Words } from './requests.ts'

const DAY_MS = 86_400_000
/** The sequence of this name is fast, and all others are gapless. */
export const FAST_NAME = 'order'
const PRODUCTS = [2, 1, 1, 3, 4, 5]

/** The words of one log. Some logs have one namespace and one counter for each name, and others have many. */
export function wordsOf(random: Random, wallMs: () => number): Words {
  const one =
    <T>(...values: T[]) =>
    (): T =>
      random.pick(values)
  const namespace = random.pick([one('sul'), one('sul', 'sul', 'norte', 'leste')])
  const name = random.pick([one('nf', 'nf', 'cte'), one('nf', 'nf', 'nf', 'cte', 'boleto', FAST_NAME)])
  const company = random.pick([one('01'), one('02', '01'), one('02', '01', '03')])
  const branch = random.pick([one('01'), one('01'), one('01', '01', '01 ', '00')])
  const reset = random.pick(['never', 'never', 'never', 'year', 'month', 'day'] as const)
  const reservationTtlMs = random.pick([0, 0, 5_000])
  const number = (): string => String(random.integer(1, 12)).padStart(6, '0')
  const near = ({ value }: Fact): string =>
    /^\d{6}$/.test(`${value}`) && random.chance(0.8) ? `${value}` : number()
  const user = one('rui', 'ana', 'ana', 'bia', 'Ana')
  const group = one('g1', 'g0')
  const host = one('10.0.0.2', '10.0.0.1')
  const subjects = { user, group, host, company, network: one('10.0.0.0/31'), all: one('') }
  const words: Readonly<Record<string, (fact: Fact) => unknown>> = {
    namespace,
    name,
    code: name,
    company,
    branch,
    user,
    group,
    host,
    owner: one('u2', 'u1', 'u3'),
    holder: one('t2', 't1', 't3'),
    installation: one('production', 'production', 'production', 'production', 'homologation'),
    application: one('shop', 'shop', 'shop', 'mill'),
    client: one('app-2', 'app-1'),
    serial: one('b2', 'a1'),
    site: one('recife', 'recife', 'belem'),
    cluster: one('1-ab', '1-ab', '1-ab', '2-cd'),
    reason: one('compared with the documents'),
    waitMs: one(0, 0, 40, 5_000, -1, -1),
    ttlMs: one(30_000, 2_000),
    lockDelayMs: one(0, 2_000),
    codesMax: one(2, 20),
    permits: one(1, 1, 2),
    total: one(2, 2, 3),
    spec: () => ({
      digits: 'decimal',
      width: 6,
      start: '000001',
      reset,
      reservationTtlMs,
      ...(random.chance(0.1) && random.pick([{ warnBelow: 5 }, { prefix: 'A' }, { start: '000003' }])),
    }),
    period: () => periodOf(wallMs(), 0, reset),
    prefix: one(''),
    before: one('2027', '2026-12', '2026'),
    database: one(7, 7, 7, 3, 3, 5),
    count: one(1, 2, 4),
    value: number,
    seedIfAbsent: number,
    last: near,
    from: near,
    to: near,
    used: number,
    unused: number,
    validFrom: one('2026-01-01'),
    validUntil: one('2026-11-30', '2027-12-31', '2027-12-31'),
    digest: () => random.pick(['cd', 'ab']).repeat(32),
    timeline: one('1', '1', '2'),
    product: one(...PRODUCTS),
    feature: one('both', 'both', 'one', 'named', 'cores', 'demand'),
    module: one(7, 9),
    mode: () => (random.chance(0.8) ? 'use' : undefined),
    units: one(1, 1, 2),
    unit: one(2, 1, 3),
    min: one(0, 1),
    max: one(2, 3),
    subject: () => {
      const [type, value] = random.pick(Object.entries(subjects))
      return { type, value: value() }
    },
    untilWallMs: () => wallMs() + random.pick([20_000, DAY_MS]),
    calendarMs: () => wallMs() + random.pick([-5_000, 0, 1_000]),
    signedMs: () => wallMs() + random.pick([-5_000, 0, 1_000]),
    leaseMs: one(0, 5_000, 3_600_000, DAY_MS),
    leftMs: one(5_000, DAY_MS),
    heapBytes: one(2 ** 31, 2 ** 31, 2 ** 31, 2 ** 19),
  }
  return (field, fact) => words[field]?.(fact)
}

/** A license key with products of every nature, or an emergency key for the day. */
export function keyOf(random: Random, serial: number, wallMs: number, isFirst: boolean): string {
  const today = new Date(wallMs).toISOString().slice(0, 10)
  if (!isFirst && random.chance(0.15)) return emergencyBody(serial, today)
  const reuse = { windowMs: 3_000, from: random.pick(['release', 'acquire']) }
  const products = [
    { id: 2, quantity: random.pick([1, 3]), consumerKey: random.pick([['user'], ['user', 'company'], []]) },
    {
      id: 1,
      quantity: random.pick([2, 5]),
      ...random.pick([{}, { reuse }, { overdraft: 1 }, { limitPerHost: 2 }]),
    },
    { id: 3, nature: random.chance(0.85) ? 'named' : 'concurrent', quantity: 2 },
    { id: 4, nature: 'onDemand', quantity: 3 },
    { id: 5, nature: 'processing', quantity: 4 },
  ]
  const modules = [
    { id: 7, name: 'Fiscal', group: 'g0', feature: 'both' },
    { id: 9, name: 'Stock', group: 'g1', feature: 'one' },
  ]
  return keyBody(
    products,
    { both: [2, 1], one: [1], named: [3, 1], cores: [5], demand: [4, 1] },
    {
      serial,
      validUntil: isFirst || random.chance(0.8) ? '2027-12-31' : today,
      ...(random.chance(0.3) && { modules }),
      ...(!isFirst && random.chance(0.2) && { validFrom: '2026-12-01', validUntil: '2027-12-31' }),
    },
  )
}
