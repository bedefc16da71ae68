// Needs: time
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import t from 'tap'
import { World } from './kit.ts'
import { post, runaways, type Tenant, tenant } from './tenant-kit.ts'

const COUNT = 10_000

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

const growths: Record<string, (send: Tenant, at: number, world: World) => unknown> = {
  ...runaways,
  'long names': (send, at) => post(send, `${at}`.padEnd(250, 'ő'), `${at}`.padEnd(30, 'x')),
  checks: (send, at) => post(send, 'receipt', `till-${at}`, { database: 1 }),
  sessions: (_, _at, world) => tenant(world, 'wild'),
  namespaces: (_, at, world) => post(tenant(world, `order-${at}`), 'nf'),
}

/** So that the garbage of one case is not collected during the next. */
const worlds: World[] = []

for (const [kind, grow] of Object.entries(growths)) {
  t.test(`the estimate for ${kind} is near to the real heap`, async (t) => {
    // Settlements have a limit of their own, and count as a member's base.
    const world = new World({ settlementsMax: 64 })
    worlds.push(world)
    const send = tenant(world, 'wild')
    const heapBytes = () => {
      world.ledger.takeChanges()
      collect()
      return process.memoryUsage().heapUsed
    }
    const before = heapBytes()
    for (let at = 0; at < COUNT; at += 1) grow(send, at, world)
    const [real, estimate] = [heapBytes() - before, world.ledger.capacity().usedBytes].map((bytes) =>
      Math.round(bytes / COUNT),
    )
    t.ok(real! < 1.25 * estimate! && estimate! < 2.5 * real!, `${estimate} bytes for each, really ${real}`)
  })
}
