import type { Arrived, Conduct } from '../cluster/conduct.ts'
import { after, type Scenario, times, Unexpected } from '../stage.ts'

/** Larger than the answers that are cut here, but for hello's. */
const answerSizeMax = 40
/** Of hello's answer: its first bytes, then some in between. */
const helloCuts = [0, 1, 2, 3, 4, 5, 6, 7, 8, 20, 50, 100, 150, 200]

/** The next request of this kind is answered so; all others as they should be. */
function once(wanted: string, conduct: Conduct): (arrived: Arrived) => Conduct | undefined {
  let isOver = false
  return ({ op }) => {
    if (isOver || op !== wanted) return undefined
    isOver = true
    return conduct
  }
}

/** First a request is lost, so that the client comes back; then `op` is cut at a byte. */
function onReturn(op: string, cutAt: number): (arrived: Arrived) => Conduct | undefined {
  const [first, second] = [once('sequence.next', { isDone: false, cutAt: 0 }), once(op, { cutAt })]
  return (arrived) => first(arrived) ?? second(arrived)
}

export const breaks: readonly Scenario[] = [
  {
    name: 'cut-answers',
    expects: 'a request whose answer is cut off at any byte is asked again under its id, and done once',
    async run({ cluster, open, next }) {
      await open()
      for (let cutAt = 0; cutAt <= answerSizeMax; cutAt++) {
        cluster.conduct = once('sequence.next', { cutAt })
        await next()
      }
      return `${times(answerSizeMax + 1, 'cut')}, and as many numbers without a gap`
    },
  },
  {
    name: 'lost-requests',
    expects: 'a request that never arrived is done after the session was resumed',
    async run({ cluster, open, next }) {
      await open()
      for (let count = 0; count < 10; count++) {
        cluster.conduct = once('sequence.next', { isDone: false, cutAt: 0 })
        await next()
      }
      return 'all 10 were done, once each'
    },
  },
  {
    name: 'cut-open',
    expects: 'session.open is asked again with the same key: one session, whatever became of its answers',
    async run({ cluster, open, next }) {
      let cuts = 0
      cluster.conduct = ({ op }) => (op === 'session.open' && cuts < 12 ? { cutAt: cuts++ } : undefined)
      await open()
      await next()
      const { length } = cluster.sessions
      if (length !== 1) throw new Unexpected(`${times(length, 'session')} at the cluster`)
      return `${times(cuts, 'answer')} cut off, one session`
    },
  },
  {
    name: 'cut-resume',
    expects: 'a break while the session is resumed changes nothing: it is resumed again',
    async run({ cluster, open, next }) {
      await open()
      for (let cutAt = 0; cutAt < 14; cutAt++) {
        cluster.conduct = onReturn('session.resume', cutAt)
        await next()
      }
      return 'cut at each byte of the answer, and every request was done once'
    },
  },
  {
    name: 'cut-hello',
    expects: 'a break in the middle of a greeting is followed by another one',
    async run({ cluster, open, next }) {
      await open()
      for (const cutAt of helloCuts) {
        cluster.conduct = onReturn('hello', cutAt)
        await next()
      }
      return `${times(helloCuts.length, 'greeting')} cut off, and every request was done once`
    },
  },
  {
    name: 'wait-over-a-break',
    expects:
      'a request that waits for a lock is asked again after a break, and gets the lock when it is free',
    async run({ cluster, open, done, lock }) {
      await open()
      cluster.take('a')
      const granted = done('lock.acquire', lock('a', 20_000))
      await cluster.whenArrived('lock.acquire')
      cluster.lead(1)
      await after(300)
      cluster.give('a')
      const { token } = await granted
      if (typeof token !== 'number') throw new Unexpected(`a grant without a token: ${token}`)
      const asked = cluster.arrived.filter(({ op }) => op === 'lock.acquire')
      const ids = new Set(asked.map(({ id }) => id))
      if (ids.size !== 1) throw new Unexpected(`it was asked under the ids ${[...ids].join(', ')}`)
      return `granted with the token ${token}, asked ${times(asked.length, 'time')} under one id`
    },
  },
]
