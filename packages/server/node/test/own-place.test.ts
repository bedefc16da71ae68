import { pino } from 'pino'
import t from 'tap'
import { OwnIdentityCheck } from '../src/members/own-place.ts'
import type { PeerAnswer } from '../src/peers/ask.ts'
import { helloOf, memoryOf } from './hello-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

const own = helloOf(2, { starts: 3 })
const other = {
  code: 'anotherRun',
  words: 'another process runs as this member and answers at n2:1',
} as const

/** Member 2, whom the ledger has at `recorded`; its configuration says `n2:1`. */
function place(recorded: string | undefined = 'n2:1') {
  const stops: (string | undefined)[] = []
  const one = new OwnIdentityCheck({
    clock: new VirtualClock(),
    logger: pino({ level: 'silent' }),
    hello: () => own,
    recorded: () => recorded,
    stop: (error) => stops.push(error && (error as Error & { code: string }).code),
  })
  return { place: one, stops }
}

t.test('a copy that is configured elsewhere stops when a member says that its original runs', async (t) => {
  const { place: copy, stops } = place('old:1')
  copy.refused(helloOf(1), { code: 'unproved', words: 'not known yet' })
  t.same(stops, [], 'it may have moved')
  copy.refused(helloOf(1), other)
  copy.refused(helloOf(3), other)
  t.same(stops, ['ANOTHER_RUN'], 'once')
})

t.test('a member that has moved and is not believed is no copy', async (t) => {
  const { place: moved, stops } = place('old:1')
  moved.refused(helloOf(3), { code: 'distrusted', words: 'it sent impossible data: a message from 77' })
  t.same(stops, [])
  t.match(moved.complaints.map(String), [/'n3' refuses this process: it sent impossible data/])
  moved.accepted(3, memoryOf({ starts: 4, run: 'of a copy' }))
  t.same(stops, [], 'nobody has taken its place')
  t.same(moved.complaints, [])
})

t.test('what a member said against this one goes with it', async (t) => {
  const { place: one } = place()
  for (const id of [1, 3]) one.refused(helloOf(id), { code: 'distrusted', words: 'it sent impossible data' })
  one.forget(3)
  t.match(one.complaints.map(String), [/'n1' refuses/])
})

t.test('before it takes part it asks where the ledger has it', async (t) => {
  const asks = (recorded: string | undefined, answer?: PeerAnswer) => {
    const { place: one, stops } = place(recorded)
    let isFree = false
    one.look(
      (_address, answered) => answer && answered(answer),
      () => {
        isFree = true
      },
    )
    return { isFree, stops }
  }
  t.match(asks('n2:1'), { isFree: true }, 'it is where it was')
  t.match(asks('old:1'), { isFree: false }, 'no answer yet')
  t.match(asks('old:1', { failure: 'ECONNREFUSED' }), { isFree: true, stops: { length: 0 } })
  t.match(asks('old:1', { who: helloOf(3) }), { isFree: true, stops: { length: 0 } }, 'two have swapped')
  t.match(asks('old:1', { who: helloOf(2, { run: 'original' }) }), { isFree: false, stops: ['ANOTHER_RUN'] })
})

t.test('one that was put out of its place starts again once it is accepted', async (t) => {
  const { place: one, stops } = place()
  const theirs = memoryOf({ starts: 4, run: 'of a copy' })
  one.accepted(1, theirs)
  t.same(stops, [], 'what others remember at a start is judged elsewhere')
  one.refused(helloOf(1), other)
  t.match(one.complaints.map(String), [/'n1' refuses this process: another process/])
  one.accepted(1, memoryOf({ starts: 3, run: own.run }))
  t.same(stops, [], 'the other was never believed')
  t.same(one.complaints, [])
  one.accepted(3, theirs)
  t.same(stops, ['DISPLACED'])
})

t.test(
  'a member that has applied its own removal stays until those who remain can do without it',
  async (t) => {
    const removed = { code: 'removed', words: 'member 2 was removed' } as const
    for (const [remaining, knowing] of [
      [[1], [1]],
      [[1, 3], [3]],
      [
        [1, 3, 4],
        [4, 1],
      ],
    ] as const) {
      const { place: one, stops } = place()
      one.leaves(removed.words, remaining)
      for (const id of knowing) {
        t.same(stops, [], `${remaining}: not before ${id} knows`)
        one.refused(helloOf(id), removed)
        one.refused(helloOf(9), removed)
      }
      t.same(stops, [undefined], `${remaining}: ${knowing} know`)
    }
  },
)

t.test('a member that was removed stops in order, once', async (t) => {
  const { place: one, stops } = place()
  one.refused(helloOf(1), { code: 'removed', words: 'member 2 was removed' })
  one.leaves('member 2 was removed', [1])
  t.same(stops, [undefined])
})
