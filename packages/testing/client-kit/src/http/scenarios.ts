import { describeOutcome } from '../driver.ts'
import { application } from '../scenarios/application.ts'
import { losses } from '../scenarios/losses.ts'
import { reach } from '../scenarios/reach.ts'
import { watchStart } from '../scenarios/watches.ts'
import { after, type Scenario, times, Unexpected } from '../stage.ts'
import type { HttpStage } from './http-stage.ts'
import type { HttpArrived, HttpConduct, RudeGateways } from './rude-gateways.ts'

const ttlMs = 2_000
/** Leaves time for a second attempt, also on a busy machine. */
const longTtlMs = 6_000
/** For what lies between the client's word and this program. */
const slackMs = 1_500
const nobodyListens = 'http://127.0.0.1:1'
/** An answer has about 400 bytes. */
const cuts = [0, 1, 9, 12, 13, 60, 120, 200, 260, 300, 340, 400]
const busyMs = 1_500
const askedMax = 20
const requests = 40
const waits = 12
const patienceMs = 5_000

const isCommand = ({ key }: HttpArrived): boolean => key !== undefined
const isOpening = ({ what }: HttpArrived): boolean => what === 'POST /v1/sessions'

/** The next request of this kind is answered so; all others as they should be. */
function once(
  isWanted: (arrived: HttpArrived) => boolean,
  conduct: HttpConduct,
): (arrived: HttpArrived) => HttpConduct | undefined {
  let isOver = false
  return (arrived) => {
    if (isOver || !isWanted(arrived)) return undefined
    isOver = true
    return conduct
  }
}

/** Each attempt to open a session has a key: with the same key it is the same session. */
function keysOf({ arrived }: RudeGateways): Set<string | undefined> {
  return new Set(arrived.filter(isOpening).map(({ body }) => JSON.parse(body).key))
}

/** What proxies and gateways say when they have not done a request, or do not know. */
const passing: readonly HttpConduct['instead'][] = [
  { status: 502, headers: { 'content-type': 'text/html' }, body: '<html>Bad Gateway</html>' },
  { status: 503, headers: { 'retry-after': '1' }, body: '{"type":"noLeader","status":503}' },
  { status: 503 },
  { status: 504, headers: { 'content-type': 'text/plain' }, body: 'upstream timed out' },
  { status: 500, headers: { 'content-type': 'text/html' }, body: '<html>Internal Server Error</html>' },
]

/** Names that a client must not change on their way. */
const names = ['a ', ' a', 'SC5/000123', 'ação & <b>"1"</b>', 'x%2Fy?z=#', '..', '日本 🔒']

export const httpScenarios: readonly Scenario<HttpStage>[] = [
  {
    name: 'marks',
    expects: 'a request shows the mark of the last answer',
    async run({ gateways, open, next }) {
      await open()
      await next()
      const known = gateways.marks.length
      await next()
      const { mark = '' } = gateways.arrived.findLast(isCommand)!
      // A sign of life may have brought a later one.
      if (!gateways.marks.slice(known - 1).includes(mark))
        throw new Unexpected('Tranca-Mark was missing, or old')
      return 'it was shown'
    },
  },
  {
    name: 'gone-gateway',
    expects: 'an address where nobody listens does not keep the client from the next',
    async run({ gateways, open, next }) {
      await open({ addresses: [nobodyListens, ...gateways.urls] })
      await next()
      return 'the next address served'
    },
  },
  {
    name: 'silent-gateway',
    expects: 'a gateway that hangs is left for another one before the session ends',
    isTimed: true,
    async run({ gateways, open, next }) {
      await open({ ttlMs: longTtlMs })
      const hung = gateways.arrived.at(-1)!.gateway
      gateways.conduct = ({ gateway }) => (gateway === hung ? { isDone: false, isSilent: true } : undefined)
      await next()
      await after(1.2 * longTtlMs)
      await next()
      if (keysOf(gateways).size > 1) throw new Unexpected('another session was opened')
      return 'the other one did the work, and the session lives'
    },
  },
  {
    name: 'busy',
    expects:
      'a request that is answered with 502, 503, 504 or the error page of a proxy is sent again without haste, and done once',
    isTimed: true,
    async run({ gateways, open, next }) {
      await open()
      for (const instead of passing) {
        gateways.conduct = once(isCommand, { instead: instead! })
        await next()
      }
      gateways.conduct = (arrived) => (isCommand(arrived) ? { instead: passing[1]! } : undefined)
      const before = gateways.arrived.length
      const done = next()
      await after(busyMs)
      const asked = gateways.arrived.slice(before).filter(isCommand).length
      gateways.conduct = () => undefined
      await done
      if (asked > askedMax) throw new Unexpected(`${times(asked, 'request')} in ${busyMs} ms`)
      return `all were done, once each; ${times(asked, 'request')} in the ${busyMs} ms without a leader`
    },
  },
  {
    name: 'cut-answers',
    expects: 'a request whose answer is cut off at any byte is sent again with its key, and done once',
    async run({ gateways, open, next }) {
      await open()
      for (const cutAt of cuts) {
        gateways.conduct = once(isCommand, { cutAt })
        await next()
      }
      return `${times(cuts.length, 'cut')}, and as many numbers without a gap`
    },
  },
  {
    name: 'lost-requests',
    expects: 'a request that never arrived is sent again',
    async run({ gateways, open, next }) {
      await open()
      for (let count = 0; count < 5; count++) {
        gateways.conduct = once(isCommand, { isDone: false, cutAt: 0 })
        await next()
      }
      return 'all 5 were done, once each'
    },
  },
  {
    name: 'cut-open',
    expects: 'a session is asked for again with the same key: one session, whatever became of its answers',
    async run({ gateways, open, next }) {
      let count = 0
      gateways.conduct = (arrived) => (isOpening(arrived) && count < 5 ? { cutAt: 80 * count++ } : undefined)
      await open()
      await next()
      const keys = keysOf(gateways)
      if (keys.size !== 1 || keys.has(undefined)) throw new Unexpected('each attempt opened another session')
      return `${times(count, 'answer')} cut off, one session`
    },
  },
  {
    name: 'late-answers',
    expects: 'an answer that takes long is waited for',
    async run({ gateways, open, next }) {
      await open()
      gateways.conduct = once(isCommand, { delayMs: 1_500 })
      await next()
      await next()
      return 'the answer came after 1.5 s, and the next one was not taken for it'
    },
  },
  {
    name: 'refusal',
    expects:
      'a refusal reaches the caller with its cause and detail, also a cause that the client does not know',
    async run({ gateways, open, ask, lock, take, next }) {
      await open()
      await take('a')
      const held = await ask('lock.acquire', lock('a'))
      if (held.kind !== 'refused' || held.cause !== 'held' || held.detail.name !== 'a') {
        throw new Unexpected(`a lock that is held: ${describeOutcome(held)}`)
      }
      const body = '{"type":"brandNew","status":409,"why":1}'
      const headers = { 'content-type': 'application/problem+json' }
      gateways.conduct = once(isCommand, { instead: { status: 409, headers, body } })
      const odd = await ask('lock.acquire', lock('b'))
      if (odd.kind !== 'refused' || odd.cause !== 'brandNew') {
        throw new Unexpected(`an unknown cause: ${describeOutcome(odd)}`)
      }
      await next()
      return 'held and brandNew, as they were sent'
    },
  },
  {
    name: 'names',
    expects: 'names arrive as they are, with accents, slashes, and blanks at the end',
    async run({ open, done, lock, holderOf }) {
      await open()
      for (const name of names) {
        await done('lock.acquire', { ...lock(name), owner: `joão ${name}` })
        const holder = await holderOf(name)
        if (holder !== `joão ${name}`) throw new Unexpected(`'${name}' is held by ${holder ?? 'nobody'}`)
        await done('lock.release', { owner: `joão ${name}`, names: [name] })
        if ((await holderOf(name)) !== undefined) throw new Unexpected(`'${name}' is still held`)
      }
      return times(names.length, 'strange name')
    },
  },
  {
    name: 'long-wait',
    expects:
      'a request that waits keeps its key after 202 and after a break, and gets the lock when it is free',
    async run({ gateways, open, done, lock, take, give, whenWaiting }) {
      await open()
      await take('a')
      let asked = 0
      const keys = new Set<string | undefined>()
      gateways.conduct = ({ key }) => {
        if (key === undefined) return undefined
        keys.add(key)
        return ++asked % 2 === 0 ? { holdMs: 200, cutAt: 0 } : { holdMs: 200 }
      }
      const granted = done('lock.acquire', lock('a', 30_000))
      await whenWaiting('a')
      while (asked < 4) await after(20)
      await give('a')
      const { token } = await granted
      if (typeof token !== 'number') throw new Unexpected(`a grant without a token: ${token}`)
      if (keys.size !== 1) throw new Unexpected(`it was asked with ${times(keys.size, 'key')}`)
      return `granted with the token ${token}, asked ${times(asked, 'time')} with one key`
    },
  },
  {
    name: 'idle',
    expects:
      'a session lives while its program has nothing to ask, also if a proxy answers once in its own words',
    isTimed: true,
    async run({ gateways, open, done, lock, holderOf }) {
      await open({ ttlMs: longTtlMs })
      await done('lock.acquire', lock('a'))
      // Many write the name of the encoding like this, and some libraries do not know it.
      const headers = { 'content-type': 'text/html; charset=utf8' }
      gateways.conduct = once(() => true, { instead: { status: 500, headers, body: '<html>Error</html>' } })
      await after(1.2 * longTtlMs)
      if ((await holderOf('a')) === undefined) throw new Unexpected('its lock is gone')
      if (keysOf(gateways).size > 1) throw new Unexpected('another session was opened')
      return `${1.2 * longTtlMs} ms of idleness with ${longTtlMs} ms to live, and the lock is there`
    },
  },
  {
    name: 'expired',
    expects:
      'a session that the cluster has ended is reported as lost; no other one takes its place in silence',
    async run({ open, done, lock, lost, endSession }) {
      await open()
      await done('lock.acquire', lock('a'))
      await endSession()
      await lost('lock.acquire', lock('b'))
      return 'sessionLost'
    },
  },
  {
    name: 'deadline',
    expects: 'without answers the session counts as lost before the cluster may give its locks to others',
    isTimed: true,
    async run({ gateways, open, done, lock, lost }) {
      await open({ ttlMs })
      await done('lock.acquire', lock('a'))
      const answeredMs = gateways.arrived.at(-1)!.atMs
      gateways.conduct = () => ({ isDone: false, isSilent: true })
      await lost('lock.acquire', lock('b', 60_000))
      const tookMs = Math.round(performance.now() - answeredMs)
      const said = `sessionLost came ${tookMs} ms after the last request that was answered`
      if (tookMs > ttlMs + slackMs) throw new Unexpected(`${said}; it has ${ttlMs}`)
      return said
    },
  },
  {
    name: 'frozen',
    expects:
      'a program that stood still for longer than its session lives does not go on as if nothing had been',
    isTimed: true,
    async run({ driver, open, done, lock, lost, take }) {
      await open({ ttlMs })
      await done('lock.acquire', lock('a'))
      driver.pause()
      await take('a')
      driver.resume()
      await lost('lock.acquire', lock('b'))
      return 'sessionLost, when it went on'
    },
  },
  {
    name: 'frozen-answer',
    expects: 'a grant that a program reads only after its session is over is not believed',
    isTimed: true,
    async run({ gateways, driver, open, lock, lost, take, holderOf }) {
      await open({ ttlMs })
      gateways.conduct = once(isCommand, { delayMs: 300 })
      const answered = lost('lock.acquire', lock('a'))
      while (!gateways.arrived.some(isCommand)) await after(10)
      driver.pause()
      while ((await holderOf('a')) === undefined) await after(10)
      await take('a')
      driver.resume()
      await answered
      return 'sessionLost, though the answer was there'
    },
  },
  {
    name: 'close',
    expects: 'a client that closes tells the cluster, so that nobody waits for what it held',
    async run({ open, done, lock, holderOf }) {
      await open()
      await done('lock.acquire', lock('a'))
      await done('close')
      if ((await holderOf('a')) !== undefined) throw new Unexpected('the lock is still held')
      return 'the lock was free at once'
    },
  },
  {
    name: 'pipeline',
    expects: 'many requests at a time are each done once, also when answers get lost among them',
    isParallel: true,
    async run({ gateways, open, done, numbers }) {
      await open()
      let arrived = 0
      gateways.conduct = (one) =>
        isCommand(one) && ++arrived % 5 === 0 ? { isDone: arrived % 2 === 0, cutAt: 0 } : undefined
      const drawn = await Promise.all(
        Array.from({ length: requests }, () => done('sequence.next', numbers())),
      )
      const values = new Set(drawn.map(({ first }) => Number(first)))
      const largest = Math.max(...values)
      if (values.size !== requests || largest !== requests) {
        throw new Unexpected(
          `${requests} requests got ${values.size} numbers, the largest of them ${largest}`,
        )
      }
      return `${requests} requests, ${requests} numbers without a gap`
    },
  },
  {
    name: 'wait-beside-work',
    expects: `${waits} requests that wait do not hold up the others`,
    isParallel: true,
    isTimed: true,
    async run({ open, ask, lock, take, next, whenWaiting }) {
      await open()
      await take('a')
      for (let count = 0; count < waits; count++) {
        void ask('lock.acquire', { ...lock('a', 60_000), owner: `w${count}` })
      }
      await whenWaiting('a')
      const startMs = performance.now()
      for (let count = 0; count < 5; count++) await next()
      const tookMs = Math.round(performance.now() - startMs)
      if (tookMs > patienceMs) throw new Unexpected(`5 numbers took ${tookMs} ms`)
      return `5 numbers in ${tookMs} ms beside ${waits} that wait`
    },
  },
  ...application,
  ...losses,
  ...reach,
  watchStart,
]
