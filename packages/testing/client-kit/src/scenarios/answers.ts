import { describeOutcome } from '../driver.ts'
import { type Scenario, times, Unexpected } from '../stage.ts'

/** What a node says when it has not done a request: it is done elsewhere, or later. */
const notDone = ['notLeader', 'noLeader', 'draining', 'uncertain']
const keptMax = 4
const hugeSize = 1_200_000

export const answers: readonly Scenario[] = [
  {
    name: 'two-answers',
    expects: 'an answer that comes twice counts once',
    async run({ cluster, open, next }) {
      await open()
      cluster.conduct = () => ({ times: 2 })
      for (let count = 0; count < 10; count++) await next()
      return '10 requests, 20 answers, 10 numbers'
    },
  },
  {
    name: 'late-answers',
    expects: 'a node that answers pings is waited for, though an answer takes long',
    async run({ cluster, open, next }) {
      await open()
      cluster.conduct = ({ op }) => (op === 'sequence.next' ? { delayMs: 1_500 } : undefined)
      await next()
      cluster.conduct = () => undefined
      await next()
      return 'the answer came after 1.5 s, and the next one was not taken for it'
    },
  },
  {
    name: 'refusal',
    expects:
      'a refusal of the ledger reaches the caller with its cause and detail, also a cause that the client does not know',
    async run({ cluster, open, ask, lock, next }) {
      await open()
      cluster.take('a')
      const held = await ask('lock.acquire', lock('a'))
      if (held.kind !== 'refused' || held.cause !== 'held' || held.detail.name !== 'a') {
        throw new Unexpected(`a lock that is held: ${describeOutcome(held)}`)
      }
      cluster.conduct = () => ({ refusal: { cause: 'brandNew', detail: { why: 1 } } })
      const odd = await ask('lock.acquire', lock('b'))
      if (odd.kind !== 'refused' || odd.cause !== 'brandNew')
        throw new Unexpected(`an unknown cause: ${describeOutcome(odd)}`)
      cluster.conduct = () => undefined
      await next()
      return 'held and brandNew, as they were sent'
    },
  },
  {
    name: 'not-done',
    expects: `a request that a node refuses with ${notDone.join(', ')} is done in the end, and the caller sees nothing of it`,
    async run({ cluster, open, next }) {
      await open()
      for (const cause of notDone) {
        let isOver = false
        cluster.conduct = ({ op }) => {
          if (isOver || op !== 'sequence.next') return undefined
          isOver = true
          return { refusal: { cause } }
        }
        await next()
      }
      return 'all were done, once each'
    },
  },
  {
    name: 'too-large',
    expects: 'a request that is larger than a frame may be is refused, and the session lives',
    async run({ ask, lock, open, next }) {
      await open()
      const outcome = await ask('lock.acquire', { ...lock('a'), owner: 'x'.repeat(hugeSize) })
      if (outcome.kind === 'ok') throw new Unexpected('it was done')
      // A client that sends it again and again loses its session.
      await next()
      return 'refused, and the session went on'
    },
  },
  {
    name: 'acks',
    expects: 'answers that have come are acknowledged, so that the cluster can forget them',
    async run({ cluster, open, next }) {
      await open()
      for (let count = 0; count < 40; count++) await next()
      const kept = cluster.answersKept
      if (kept > keptMax)
        throw new Unexpected(`after 40 requests the cluster still keeps ${times(kept, 'answer')}`)
      return `after 40 requests the cluster keeps ${times(kept, 'answer')}`
    },
  },
]
