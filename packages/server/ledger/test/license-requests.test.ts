// A check-out for a request to a service is no person.
import t from 'tap'
import type { LicenseRule } from '../src/contract.ts'
import { granted, outcome } from './kit.ts'
import { checkin, checkout, keyBody, LicenseWorld, type Product, rules, take, twice } from './license-kit.ts'

const REQUEST = { user: 'request', host: 'web-1', hostAddress: '10.1.2.3', isRequest: true }
const NAMED = { id: 16, nature: 'named', quantity: 3 }

function licensed(products: readonly Product[]) {
  const world = new LicenseWorld()
  granted(world.install(keyBody(products, { web: products.map(({ id }) => id) })))
  return { world, gate: world.open('gate'), erp: world.open('erp') }
}

await t.test('each request has a unit, whatever the product counts by', async (t) => {
  const keys = [
    [],
    ['user'],
    ['user', 'group'],
    ['host'],
    ['session'],
    ['owner'],
    ['company'],
    ['callerGroup'],
  ]
  const kinds = [...keys.map((consumerKey) => ({ consumerKey })), { nature: 'processing' }]
  for (const kind of kinds) {
    twice((failOver) => {
      const { world, gate } = licensed([{ id: 1, quantity: 2, ...kind }])
      const [first] = [take(gate, 1, REQUEST), take(gate, 'web', REQUEST)]
      failOver(world)
      const third = outcome(checkout(gate, 1, REQUEST))
      t.strictSame([world.used(1), third], [2, 'exhausted'], JSON.stringify(kind))
      checkin(gate, first, 'request')
      t.equal(world.used(1), 1)
    })
  }
})

await t.test('a request gets no named unit, also if its name has one, or while it waits', async (t) => {
  twice((failOver) => {
    const { world, gate, erp } = licensed([NAMED, { id: 1, quantity: 1 }])
    take(erp, 16, { user: 'request' })
    t.equal(outcome(checkout(gate, 16, { ...REQUEST, waitMs: 1_000 })), 'notAssigned')
    const first = take(gate, 'web', REQUEST)
    t.equal(checkout(gate, 'web', { ...REQUEST, owner: 'second', waitMs: 60_000 }), undefined)
    failOver(world)
    checkin(gate, first, 'request')
    t.strictSame([first.product, world.used(1), world.view(16).assigned], [1, 1, 1])
  })
})

await t.test('a request and a person never share a unit that was kept for reuse', async (t) => {
  twice((failOver) => {
    const reuse = { windowMs: 30_000, from: 'release' }
    const { world, gate, erp } = licensed([{ id: 1, quantity: 1, consumerKey: ['user'], reuse }])
    t.equal(checkin(erp, take(erp, 1, { user: 'ana' }), 'ana'), 'resting')
    const request = take(gate, 1, REQUEST)
    failOver(world)
    t.equal(outcome(checkout(erp, 1, { user: 'ana' })), 'exhausted')
    checkin(gate, request, 'request')
    t.equal(take(erp, 1, { user: 'ana' }).status, 'inUse')
  })
})

await t.test('no unit lingers for a request', async (t) => {
  const { world, gate } = licensed([{ id: 1, quantity: 1 }])
  granted(rules(gate, 1, [{ kind: 'linger', product: 0, subject: { type: 'all', value: '' }, ms: 60_000 }]))
  t.strictSame([checkin(gate, take(gate, 1, REQUEST), 'request'), world.used(1)], ['released', 0])
})

await t.test('rules apply to the name of the host and to its address, each rule once', async (t) => {
  const subjects: readonly (readonly [LicenseRule['subject']['type'], string, string])[] = [
    ['host', 'WEB-1', 'overMax'],
    ['host', '10.1.2.3', 'overMax'],
    ['host', '10.1.*', 'overMax'],
    ['host', '*1*', 'overMax'],
    ['network', '10.1.0.0/16', 'overMax'],
    ['network', '10.2.0.0/16', 'ok'],
    ['host', 'web-2', 'ok'],
  ]
  for (const [type, value, third] of subjects) {
    twice((failOver) => {
      const { world, gate } = licensed([{ id: 1, quantity: 9 }])
      granted(rules(gate, 1, [{ kind: 'max', product: 1, subject: { type, value }, amount: 2 }]))
      take(gate, 1, REQUEST)
      failOver(world)
      take(gate, 1, REQUEST)
      t.equal(outcome(checkout(gate, 1, REQUEST)), third, `${type} ${value}`)
    })
  }
})

await t.test('a refusal is explained as that of a request', async (t) => {
  const { world, gate } = licensed([NAMED, { id: 1, quantity: 1 }])
  take(gate, 'web', REQUEST)
  t.equal(outcome(checkout(gate, 'web', REQUEST)), 'exhausted')
  world.failOver()
  t.has(world.read({ op: 'license.denials', limit: 10, blocked: true }), {
    denials: [{ isRequest: true, hostAddress: '10.1.2.3' }],
    blocked: [{ product: 1, refused: 1 }],
  })
  const asked = { op: 'license.explain', feature: 'web', product: 0, group: '', company: '' } as const
  t.equal(world.read({ ...asked, ...REQUEST }).would, 'refuse')
})
