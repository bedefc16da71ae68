import t from 'tap'
import { granted, outcome } from './kit.ts'
import { checkin, checkout, keyBody, LicenseWorld, take } from './license-kit.ts'

const cores = (id: number, quantity: number) => ({ id, quantity, nature: 'processing' })
const wait = (host: string, units: number) => ({ owner: host, host, units, waitMs: -1 })

function contract() {
  const world = new LicenseWorld()
  granted(world.install(keyBody([cores(1, 8), cores(2, 16)], { server: [1, 2] })))
  return { world, client: world.open('erp') }
}

t.test(
  'a request for more than the contract has is refused at once, and one for all of it waits',
  async (t) => {
    const { client } = contract()
    t.equal(outcome(checkout(client, 1, wait('large', 9))), 'exhausted')
    take(client, 1, wait('small', 2))
    t.equal(outcome(checkout(client, 1, wait('whole', 8))), 'waits')
    t.equal(outcome(checkout(client, 1, wait('later', 2))), 'waits', 'nobody overtakes it')
  },
)

t.test('a request that waits for a larger product of its list keeps nobody from a smaller one', async (t) => {
  const { world, client } = contract()
  const other = take(client, 2, wait('other', 1))
  t.equal(outcome(checkout(client, 'server', wait('large', 16))), 'waits')
  const large = client.id
  const first = take(client, 1, wait('first', 8))
  t.equal(outcome(checkout(client, 1, wait('second', 2))), 'waits')
  const second = client.id
  world.failOver()
  checkin(client, first, 'first')
  t.equal(outcome(world.answerOf(client, second)), 'ok')
  checkin(client, other, 'other')
  t.equal(granted(world.answerOf(client, large)).product, 2)
})

t.test('a smaller key ends such a wait', async (t) => {
  const { world, client } = contract()
  take(client, 1, wait('first', 1))
  checkout(client, 1, wait('whole', 8))
  checkout(client, 1, wait('small', 2))
  granted(world.install(keyBody([cores(1, 4)], {}, { serial: 2 })))
  t.strictSame(
    world.answers.map(({ result }) => outcome(result)),
    ['exhausted', 'ok'],
  )
})
