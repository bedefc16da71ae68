import { pino } from 'pino'
import t from 'tap'
import { systemClock } from '../src/environment/clock.ts'
import { OtherIncarnations } from '../src/members/other-incarnations.ts'
import { decodeHello, encodeGreeting, type Hello } from '../src/peers/greeting.ts'
import { helloOf } from './hello-kit.ts'

const nowMs = 1_800_000_000_000

/** What a node says of a member of another incarnation, whether it stops, and what it reports. */
function meeting(own: string, other: string, more: Partial<Hello> & { mayVote?: boolean } = {}) {
  const { mayVote = false, ...greeting } = more
  const stops: [code: string, recorded: string | undefined][] = []
  const served: number[] = []
  const others = new OtherIncarnations({
    own: () => helloOf(2, { incarnation: own }),
    mayVote: () => mayVote,
    clock: { ...systemClock, wallMs: () => nowMs },
    logger: pino({ level: 'silent' }),
    superseded: ({ code }, by) => stops.push([code, by]),
    served: (wallMs) => served.push(wallMs),
  })
  const words = others.judge(decodeHello(encodeGreeting(helloOf(1, { incarnation: other, ...greeting }))))
  return { words, stops, served }
}

t.test('a node that meets a later incarnation records it and stops, also one that serves', (t) => {
  for (const more of [{}, { mayVote: true }, { standing: 'joining' }] as const)
    t.strictSame(meeting('1-a', '2-b', more).stops, [['SUPERSEDED', '2-b']], JSON.stringify(more))
  t.strictSame(meeting('2-b', '1-a').stops, [])
  t.strictSame(meeting('1-a', '1-a'), { words: undefined, stops: [], served: [] })
  t.end()
})

t.test('of two restores with one number, only a node without a vote stops, and records nothing', (t) => {
  t.strictSame(meeting('2-b', '2-c').stops, [['SUPERSEDED', undefined]])
  t.strictSame(meeting('2-b', '2-c', { mayVote: true }).stops, [])
  t.end()
})

t.test('a node reports when an earlier incarnation served last, by its own clock', (t) => {
  const cases: [string, Partial<Hello>, number[]][] = [
    ['a slow greeting', { wall: { nowMs: nowMs - 900, writtenMs: nowMs - 60_000 } }, [nowMs - 60_000]],
    ['a clock that is behind', { wall: { nowMs: 70_000, writtenMs: 10_000 } }, [nowMs - 60_000]],
    ['a clock that is ahead', { wall: { nowMs: 2 * nowMs, writtenMs: 2 * nowMs - 7 } }, [nowMs - 7]],
    ['a clock that was set back', { wall: { nowMs: 0, writtenMs: nowMs - 60_000 } }, [nowMs]],
    ['an earlier release that takes part', {}, [nowMs]],
    ['an earlier release that waits', { takesPart: false }, []],
  ]
  for (const [name, more, served] of cases) t.strictSame(meeting('2-b', '1-a', more).served, served, name)
  t.end()
})

t.test(
  'a member that lost its disk and began the cluster anew does not stop those who have the data',
  (t) => {
    const { stops, words } = meeting('1-a', '1-b')
    t.same(stops, [])
    t.match(words, /began anew with an empty directory\. Stop that one/)
    t.end()
  },
)
