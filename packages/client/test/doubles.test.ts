// Tests that the client's real classes and handwritten test doubles fit the same interfaces. Most of the checks are
// type checks, which the compiler makes.
import t from 'tap'
import {
  Connector,
  type ConnectorLike,
  type DrawsLike,
  type LockLike,
  type NumbersLike,
  type OwnerLike,
} from '../src/index.ts'
import { fakeCluster } from './fake-cluster.ts'

const tokenOf = (owner: Pick<OwnerLike, 'withLock'>) => owner.withLock('order/1', ({ token }) => token)
const invoice = (numbers: Pick<NumbersLike, 'transaction'>) =>
  numbers.transaction(async (_, draw) => (await draw('invoice', { branch: '02' })).text)

await t.test('code that takes the interfaces runs with a real connector', async (t) => {
  const { world, reach } = fakeCluster()
  const tranca: ConnectorLike = new Connector({ ...reach, namespace: 'test' })
  t.ok((await world.until(tokenOf(tranca.owner('ana')))) > 0)
  await world.until(tranca.close())
})

await t.test('the same code runs with plain objects', async (t) => {
  const release = async () => {}
  const { signal } = new AbortController()
  const lock: LockLike = {
    names: [],
    token: 7,
    isHeld: true,
    signal,
    release,
    [Symbol.asyncDispose]: release,
  }
  t.equal(await tokenOf({ withLock: async (_, work) => work(lock) }), 7)

  const one = async (name: string) => ({ value: '1', text: `${name}-1`, period: '', reissued: false })
  const draw: DrawsLike = Object.assign(one, { many: async () => [], lock: async () => {} })
  t.equal(await invoice({ transaction: (work) => work(undefined, draw) }), 'invoice-1')
})
