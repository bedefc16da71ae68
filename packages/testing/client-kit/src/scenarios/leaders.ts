import { VirtualAddress } from '../cluster/virtual-address.ts'
import { after, type Scenario, Unexpected, Unsupported, until } from '../stage.ts'

const patienceMs = 5_000
/** More than a client may want to remember. */
const replacedMembers = 100

export const leaders: readonly Scenario[] = [
  {
    name: 'leader-changes',
    expects: 'the session follows the leader, and every request is done once',
    async run({ cluster, open, next }) {
      await open()
      for (let count = 0; count < 15; count++) {
        if (count % 3 === 0) cluster.lead(((cluster.leader ?? 0) + 1) % 3)
        await next()
      }
      if (cluster.sessions.length !== 1) throw new Unexpected('another session was opened')
      return '5 changes, 15 numbers, one session'
    },
  },
  {
    name: 'leader-hangs',
    expects: `a leader that is there and silent is left for the next one within ${patienceMs / 1_000} s`,
    isTimed: true,
    async run({ cluster, open, next }) {
      await open()
      await next()
      cluster.nodes[0]!.hangs = true
      cluster.lead(1)
      const startMs = performance.now()
      await next()
      const tookMs = Math.round(performance.now() - startMs)
      if (tookMs > patienceMs) throw new Unexpected(`it took ${tookMs} ms`)
      return `the next leader did the work after ${tookMs} ms`
    },
  },
  {
    name: 'address-moves',
    expects: 'a client knocks at a silent virtual address, and connects anew when a knock is answered',
    isTimed: true,
    async run({ cluster, done, open, next }) {
      if ((await done('features')).knocks !== true) throw new Unsupported('the client sends no knocks')
      const virtual = await VirtualAddress.start(cluster)
      try {
        await open({ addresses: [virtual.address] })
        await next()
        virtual.freeze()
        const answered = next()
        answered.catch(() => undefined)
        // The client's request gets no answer. Wait until the client opens a new connection and begins a handshake (a
        // `greeting`). That handshake hangs too, because the virtual address still leads to the hung leader.
        await until('the silent address was not dialed', async () => virtual.arrivals.includes('greeting'))
        if (virtual.arrivals[0] !== 'knock')
          throw new Unexpected('the silent leader got a greeting before a knock')
        cluster.lead(1)
        virtual.moveTo(1)
        await answered
        const seen = virtual.arrivals.join(', ')
        if (!/^(knock, )+greeting$/.test(seen)) throw new Unexpected(`the next leader got: ${seen}`)
        return `the next leader got: ${seen}`
      } finally {
        virtual.close()
      }
    },
  },
  {
    name: 'marks',
    expects:
      'the last mark is shown before a session is resumed, and before the process opens its next session',
    async run({ cluster, open, next, done }) {
      const expectShownBefore = async (op: string, step: () => Promise<void>): Promise<void> => {
        const [last, known] = [cluster.mark, cluster.arrived.length]
        if (last === undefined) throw new Unexpected('hello did not name the feature marks')
        await step()
        const arrived = cluster.arrived.slice(known)
        const at = arrived.findLastIndex((one) => one.op === op)
        const before = arrived.slice(0, at).findLast(({ line }) => line === arrived[at]?.line)
        const shown = before?.request.operation
        if (shown?.op !== 'mark.show' || Buffer.compare(shown.mark, last) !== 0) {
          throw new Unexpected(`${op} did not come right after mark.show with the last mark`)
        }
      }
      cluster.sendsMarks = true
      await open()
      await next()
      await expectShownBefore('session.resume', () => {
        cluster.lead(1)
        return next()
      })
      await done('close')
      await expectShownBefore('session.open', open)
      return 'it was shown both times'
    },
  },
  {
    name: 'other-cluster',
    expects: 'an address that belongs to another cluster by now does not end the session',
    async run({ cluster, open, next }) {
      await open()
      await next()
      cluster.nodes[1]!.isStranger = true
      cluster.conduct = ({ node, op }) =>
        node === 1 && op !== 'hello' ? { refusal: { cause: 'sessionUnknown' } } : undefined
      const known = cluster.arrived.length
      cluster.lead(undefined)
      for (const { lines } of cluster.nodes) for (const line of [...lines]) line.cut()
      const isMet = () => cluster.arrived.slice(known).some(({ node, op }) => node === 1 && op === 'hello')
      while (!isMet()) await after(10)
      cluster.lead(2)
      await next()
      return 'its leader was left alone, and the session went on'
    },
  },
  {
    name: 'replaced-members',
    expects: 'a client that has seen many members come and go still finds those of today',
    async run({ cluster, open, next }) {
      const [first, , last] = cluster.addresses
      cluster.name([first!])
      await open({ addresses: [first!] })
      // Nobody listens there any more.
      for (let count = 1; count <= replacedMembers; count++) cluster.name([`127.0.0.1:${count}`])
      cluster.name([first!, last!])
      await next()
      // All addresses that the client knows are asked before one answers.
      cluster.conduct = ({ op }) => (op === 'hello' ? { delayMs: 300 } : undefined)
      cluster.lead(2)
      await next()
      return `after ${replacedMembers} others the next leader was found`
    },
  },
]
