import t from 'tap'
import { connect, type Transport } from '../src/index.ts'
import { defaultLimits } from '../src/limits.ts'
import { type FakeNode, fakeCluster } from './fake-cluster.ts'
import { slowHandshakes } from './slow-handshakes.ts'
import type { ServerWire } from './world.ts'

const VIRTUAL = 'virtual:5555'
const handshakeMs = 40
/**
 * The most extra delay that the tests allow a connected client after a failover, compared with a client that connects
 * right after the virtual IP address has moved.
 */
const lateMsMax = 150

/** Returns a fake cluster behind a firewall, whose clients can reach only its virtual IP address. */
function behindVirtualAddress() {
  const kit = fakeCluster()
  const { cluster, network, world } = kit
  const handshakes = slowHandshakes(kit, handshakeMs)
  const seen = { knocks: 0 }
  const wires: ServerWire[] = []
  let holder: FakeNode | undefined

  /**
   * Moves the virtual IP address to the node `next`, or to no node. Packets of existing connections are lost while no
   * node has the address, and the next node answers them with a TCP reset.
   */
  function moveTo(next: FakeNode | undefined): void {
    for (const wire of wires.splice(0)) {
      wire.write = () => undefined
      wire.onData = () => (holder === undefined ? undefined : wire.cut())
    }
    holder = next
    if (next === undefined) network.blackholes.add(VIRTUAL)
    else network.blackholes.delete(VIRTUAL)
  }

  function knock(onAnswer: () => void): () => void {
    seen.knocks++
    let isOpen = true
    holder?.whenAwake(() => world.setTimer(() => isOpen && onAnswer(), 4 * network.delayMs))
    return () => {
      isOpen = false
    }
  }

  const transport: Transport = {
    dial: (address, handlers) => ({ ...handshakes.transport.dial(address, handlers), knock }),
  }
  cluster.virtualAddress = VIRTUAL
  for (const address of cluster.addresses) network.blackholes.add(address)
  network.listen(VIRTUAL, { accept: (wire) => wires.push(wire) > 0 && holder!.accept(wire) })
  moveTo(cluster.leader)

  return {
    ...kit,
    seen,
    handshakes: handshakes.begun,
    open: () => world.until(connect({ ...kit.reach, addresses: VIRTUAL, transport, namespace: 'test' })),
    /**
     * Moves the leadership and the virtual IP address to the second node. Returns how many ms later `answer` arrives
     * than it would for a client that connects right after the move.
     */
    async lateAfterMove(answer: Promise<unknown>, dropMs: number, takeMs: number): Promise<number> {
      const freshMs = world.now() + takeMs + handshakeMs
      world.setTimer(() => moveTo(undefined), dropMs)
      world.setTimer(() => {
        cluster.lead(cluster.nodes[1])
        moveTo(cluster.leader)
      }, takeMs)
      await world.until(answer)
      return world.now() - freshMs
    },
  }
}

/**
 * Pairs of times in ms: when the old leader's machine drops the virtual IP address, and when the next machine takes it.
 * The old machine drops the address when its permission to keep it (a short or a long lease) runs out, or, in the last
 * pair, when the operating system expires the address.
 */
const moves = [
  [250, 310],
  [250, 570],
  [700, 720],
  [700, 799],
  [2_400, 3_050],
] as const

for (const [dropMs, takeMs] of moves) {
  await t.test(`a frozen leader, whose address arrives elsewhere after ${takeMs} ms`, async (t) => {
    const kit = behindVirtualAddress()
    const session = await kit.open()
    kit.cluster.leader!.isFrozen = true
    const lateMs = await kit.lateAfterMove(session.owner('u').sequence('s').next(), dropMs, takeMs)
    t.ok(lateMs < lateMsMax, `${lateMs} ms late`)
    await kit.world.until(session.close())
  })

  await t.test(`a leader that is cut off and answers pings, with a move after ${takeMs} ms`, async (t) => {
    const kit = behindVirtualAddress()
    const session = await kit.open()
    kit.cluster.fate = ({ operation }, node) =>
      node.id === 1 && operation.op !== 'hello' ? 'swallow' : 'pass'
    const lateMs = await kit.lateAfterMove(session.owner('u').sequence('s').next(), dropMs, takeMs)
    t.ok(lateMs < lateMsMax, `${lateMs} ms late`)
    await kit.world.until(session.close())
  })

  await t.test(
    `a leader that steps down before it drops the address, with a move after ${takeMs} ms`,
    async (t) => {
      const kit = behindVirtualAddress()
      const session = await kit.open()
      kit.cluster.lead(undefined)
      const lateMs = await kit.lateAfterMove(session.owner('u').sequence('s').next(), dropMs, takeMs)
      t.ok(lateMs < lateMsMax, `${lateMs} ms late`)
      await kit.world.until(session.close())
    },
  )
}

await t.test('a leader that stalls gets knocks, and no handshake', async (t) => {
  const kit = behindVirtualAddress()
  const session = await kit.open()
  const leader = kit.cluster.leader!
  leader.isFrozen = true
  const answer = session.owner('u').sequence('s').next()
  await kit.world.pass(350)
  leader.thaw()
  await kit.world.until(answer)
  await kit.world.pass(5_000)
  t.strictSame([kit.seen.knocks, kit.handshakes.count, session.generation], [2, 1, 1])
  await kit.world.until(session.close())
})

await t.test('the knocks end when the address has had its time to move', async (t) => {
  const kit = behindVirtualAddress()
  const session = await kit.open()
  const leader = kit.cluster.leader!
  leader.isFrozen = true
  const answer = session.owner('u').sequence('s').next()
  await kit.world.pass(8_000)
  t.equal(kit.seen.knocks, defaultLimits.addressMoveMs / defaultLimits.connectMinMs)
  leader.thaw()
  await kit.world.until(answer)
  await kit.world.until(session.close())
})

await t.test('an idle session sends no ping, and one that waits for a lock only pings', async (t) => {
  const kit = behindVirtualAddress()
  const [holder, waiter] = [await kit.open(), await kit.open()]
  const lock = await kit.world.until(holder.owner('ana').lock('a'))
  await kit.world.pass(60_000)
  t.equal(kit.cluster.pings, 0)
  const granted = waiter.owner('bia').lock('a')
  await kit.world.pass(10_000)
  t.ok(kit.cluster.pings <= 10_000 / defaultLimits.probeMs, `${kit.cluster.pings} pings`)
  await kit.world.until(lock.release())
  await kit.world.until(granted)
  t.strictSame([kit.seen.knocks, kit.handshakes.count, waiter.generation], [0, 2, 1])
  for (const session of [holder, waiter]) await kit.world.until(session.close())
})
