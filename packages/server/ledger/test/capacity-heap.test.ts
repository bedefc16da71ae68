// Needs: time
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import t from 'tap'
import { GAPLESS, granted, World } from './kit.ts'
import { keyBody } from './license-kit.ts'
import { about, finishJobs, post, runaways, type Tenant, tenant } from './tenant-kit.ts'

const COUNT = 10_000

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

function leaveFree(send: Tenant, branch: string): void {
  const { value } = granted(send({ op: 'sequence.reserve', ...about('nf', branch), spec: GAPLESS }))
  granted(send({ op: 'sequence.rollback', ...about('nf', branch), value }))
}

const growths: Record<string, (send: Tenant, at: number, world: World) => unknown> = {
  ...runaways,
  'long names': (send, at) => post(send, `${at}`.padEnd(250, 'ő'), `${at}`.padEnd(30, 'x')),
  checks: (send, at) => post(send, 'receipt', `till-${at}`, { database: 1 }),
  'free numbers of many counters': (send, at) => leaveFree(send, `till-${at}`),
  'free numbers of one counter': (send, at) => {
    const { value } = granted(send({ op: 'sequence.reserve', ...about('nf'), spec: GAPLESS, count: 2 }))
    send({ op: 'sequence.confirm', ...about('nf'), value })
    if (at === COUNT - 1) send({ op: 'owner.release', owner: 'u' })
  },
  'long answers that nobody acknowledges': (send, at, world) => {
    const operation = { op: 'sequence.reserve', ...about('nf'), spec: GAPLESS, count: 20 } as const
    world.ledger.apply({
      session: send.session,
      generation: 1,
      id: 2 * at + 1,
      acks: [],
      body: 0,
      operation,
    } as never)
    const release = { op: 'owner.release', owner: 'u' } as const
    world.ledger.apply({
      session: send.session,
      generation: 1,
      id: 2 * at + 2,
      acks: [],
      body: 0,
      operation: release,
    })
    world.events.length = 0
  },
  seats: (send, at, world) => {
    if (at === 0) {
      const body = keyBody([{ id: 1, quantity: COUNT, consumerKey: ['user'] }])
      world.ledger.applyDuty({ op: 'key.installed', body, signature: '', keyId: '' })
    }
    const seat = { feature: '', product: 1, user: `user-${at}`, group: 'sales', company: '', host: '' }
    granted(send({ op: 'seat.acquire', ...seat, durationMs: 3_600_000 }))
  },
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
    finishJobs(world)
    world.events.length = 0
    const [real, estimate] = [heapBytes() - before, world.ledger.capacity().usedBytes].map((bytes) =>
      Math.round(bytes / COUNT),
    )
    t.ok(real! < 1.25 * estimate! && estimate! < 2.5 * real!, `${estimate} bytes for each, really ${real}`)
  })
}
