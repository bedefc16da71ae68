import { after, type Scenario, Unexpected } from '../stage.ts'

const ttlMs = 2_000
/** For what lies between the client's word and this program. */
const slackMs = 1_000

export const sessions: readonly Scenario[] = [
  {
    name: 'idle',
    expects: 'a session lives while its program has nothing to ask',
    isTimed: true,
    async run({ cluster, open, next }) {
      await open({ ttlMs })
      const [session] = cluster.sessions
      await after(1.7 * ttlMs)
      if (cluster.sessions[0] !== session)
        throw new Unexpected('the session had ended: nothing came for too long')
      await next()
      return `${1.7 * ttlMs} ms of idleness with ${ttlMs} ms to live, and the session is there`
    },
  },
  {
    name: 'expired',
    expects:
      'a session that the cluster has ended is reported as lost; no other one takes its place in silence',
    async run({ cluster, open, done, lock, lost }) {
      await open()
      await done('lock.acquire', lock('a'))
      cluster.expire(cluster.sessions[0]!)
      await lost('lock.release', { owner: 'u1', names: ['a'] })
      await lost('lock.acquire', lock('b'))
      return 'sessionLost, twice'
    },
  },
  {
    name: 'deadline',
    expects: 'without answers the session counts as lost before the cluster may give its locks to others',
    isTimed: true,
    async run({ cluster, open, lock, lost }) {
      await open({ ttlMs })
      let answeredMs = cluster.arrived.at(-1)!.atMs
      // Pings are answered all the while: a leader that was deposed without knowing it does so too.
      cluster.conduct = () => ({ isDone: false, isSilent: true })
      for (const { op, atMs } of cluster.arrived) if (op === 'session.open') answeredMs = atMs
      await lost('lock.acquire', lock('a', 60_000))
      const tookMs = Math.round(performance.now() - answeredMs)
      if (tookMs > ttlMs + slackMs) {
        throw new Unexpected(
          `sessionLost came ${tookMs} ms after the last request that was answered; it has ${ttlMs}`,
        )
      }
      return `sessionLost came ${tookMs} ms after the last request that was answered`
    },
  },
  {
    name: 'pongs',
    expects: 'answers to pings do not prolong what an idle client may rely on',
    isTimed: true,
    async run({ cluster, open, lost, lock }) {
      await open({ ttlMs })
      cluster.conduct = () => ({ isDone: false, isSilent: true })
      await after(1.2 * ttlMs)
      cluster.conduct = () => undefined
      await lost('lock.acquire', lock('a'))
      return 'with pongs alone the session was lost in time'
    },
  },
  {
    name: 'frozen',
    expects:
      'a program that stood still for longer than its session lives does not go on as if nothing had been',
    isTimed: true,
    async run({ cluster, driver, open, done, lock, lost }) {
      await open({ ttlMs })
      await done('lock.acquire', lock('a'))
      driver.pause()
      while (cluster.sessions.length > 0) await after(50)
      cluster.take('a')
      driver.resume()
      await lost('lock.acquire', lock('b'))
      return 'sessionLost, when it went on'
    },
  },
  {
    name: 'frozen-answer',
    expects: 'a grant that a program reads only after its session is over is not believed',
    isTimed: true,
    async run({ cluster, driver, open, lock, lost }) {
      await open({ ttlMs })
      cluster.conduct = ({ op }) => (op === 'lock.acquire' ? { delayMs: 300 } : undefined)
      const answered = lost('lock.acquire', lock('a'))
      await cluster.whenArrived('lock.acquire')
      driver.pause()
      while (cluster.sessions.length > 0) await after(50)
      cluster.take('a')
      driver.resume()
      await answered
      return 'sessionLost, though the answer was there'
    },
  },
  {
    name: 'close',
    expects: 'a client that closes tells the cluster, so that nobody waits for what it held',
    async run({ cluster, open, done, lock }) {
      await open()
      await done('lock.acquire', lock('a'))
      await done('close')
      if (cluster.sessions.length > 0) throw new Unexpected('the session still lives')
      cluster.take('a')
      return 'the lock was free at once'
    },
  },
]
