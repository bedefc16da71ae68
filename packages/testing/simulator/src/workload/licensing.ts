import type { Random } from '@tranca/tool'
import type { Action } from './action.ts'
import { gapless } from './numbering.ts'
import { product } from './vendor.ts'

export const people = ['ana', 'bia', 'caio', 'davi'] as const
const groups = ['01', '02'] as const

function person(random: Random): { user: string; group: string } {
  const user = random.pick(people)
  return { user: random.chance(0.2) ? user.toUpperCase() : user, group: random.pick(groups) }
}

export const license: Action = {
  name: 'license',
  async perform(context) {
    const { owner, random, note, pause } = context
    const wanted = random.pick(['fiscal', 'full', product.slaves, product.named])
    note(`license ${wanted}`)
    const grant = await owner.license(wanted, {
      ...person(random),
      waitMs: random.pick([0, 0, 300, 3_000]),
      priority: random.integer(0, 1),
      ...(random.chance(0.2) && { lingerMs: random.pick([50, 800]) }),
      ...(random.chance(0.1) && { idleMs: 500 }),
      ...(random.chance(0.2) && { deadlineMs: random.pick([20, 200, 1_500]) }),
    })
    context.saw('license.granted', String(grant.product), grant.token)
    note(`has ${grant.product}, ${grant.status}`)
    await pause(random.exponential(100))
    if (random.chance(0.2)) await grant.renew()
    await grant.release()
  },
}

/** Several units in one check-out, which all users on a host share. */
export const cores: Action = {
  name: 'cores',
  async perform(context) {
    const { owner, random, pause } = context
    const grant = await owner.license(product.cores, {
      host: random.pick(['h1', 'h2', 'h3']),
      units: random.integer(1, 4),
      waitMs: random.pick([0, 1_000]),
    })
    context.saw('license.granted', String(product.cores), grant.token)
    await pause(random.exponential(60))
    await grant.release()
  },
}

export const askOnly: Action = {
  name: 'ask for a license',
  async perform({ owner, random }) {
    const grant = await owner.license('fiscal', { ...person(random), mode: 'query' })
    await grant.release()
  },
}

/** A lease of which the owner gives units away. */
export const lease: Action = {
  name: 'lease',
  async perform(context) {
    const { owner, random, pause } = context
    const lease = await owner.lease(product.slaves, random.integer(0, 3))
    context.saw('license.granted', String(product.slaves), lease.token)
    for (let taken = 0; taken < Math.min(lease.units, 2); taken++) await lease.take(`slave ${taken}`)
    await pause(random.exponential(80))
    await lease.give('slave 0')
    await lease.release()
  },
}

export const bundle: Action = {
  name: 'bundle',
  async perform(context) {
    const { owner, random, note, pause } = context
    const name = random.pick(['SA1', 'SF2'])
    const taken = await owner.bundle([
      { op: 'license.checkout', feature: 'full', ...person(random) },
      { op: 'lock.acquire', locks: [{ name, mode: 'exclusive' }] },
      { op: 'sequence.reserve', name: 'invoices', scope: { company: '', branch: '' }, spec: gapless },
    ])
    const [grant, , number] = taken.held
    note(`has ${grant.product}, ${name} and ${number.value}`)
    context.saw('license.granted', String(grant.product), taken.token)
    context.saw('lock.granted', name, taken.token)
    context.saw('sequence.issued', 'invoices', number.value)
    await pause(random.exponential(60))
    if (random.chance(0.5)) await number.rollback()
    else {
      await number.confirm()
      context.saw('sequence.confirmed', 'invoices', number.value)
    }
    await taken.release()
  },
}

/** The refusals of licenses that a correct cluster may give to these actions. */
export const refusals = [
  'notLicensed',
  'noHardlock',
  'unknownFeature',
  'notInContract',
  'exhausted',
  'overMax',
  'reservedForOthers',
  'excluded',
  'coolDown',
  // An administrator or the idle time has ended it.
  'unknownGrant',
] as const
