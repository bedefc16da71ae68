import { pino } from 'pino'
import t from 'tap'
import { type Fork, Histories } from '../src/members/histories.ts'
import { type OwnLog, pointsOf } from '../src/members/log-points.ts'
import type { Mark } from '../src/members/memory.ts'
import type { Hello } from '../src/peers/greeting.ts'
import { helloOf } from './hello-kit.ts'
import { entriesOf, logOf } from './log-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

const ours = logOf(entriesOf(0, '1a', '1b', '1c', '1d'))

/** Member 1, whose log ends at 4, of which 3 are known to be committed. */
function historiesOf({ stored = [] as readonly Fork[], log = ours, commit = 3 } = {}) {
  const kept: (readonly Fork[])[] = []
  let greetings = 0
  const clock = new VirtualClock()
  const histories = new Histories({
    self: 1,
    log,
    commit: () => commit,
    clock,
    logger: pino({ level: 'silent' }),
    nameOf: (id) => `n${id}`,
    stored,
    changed: (forks) => kept.push(forks),
    greetAgain: () => greetings++,
  })
  return { histories, kept, clock, greetings: () => greetings }
}

function greeting(log: OwnLog, commit: number, more: Partial<Hello> = {}): Hello {
  return helloOf(2, {
    log: pointsOf(log, commit),
    lastIndex: log.lastIndex(),
    starts: 5,
    run: 'now',
    ...more,
  })
}

const nothing: Mark = { starts: 0, run: '', lastIndex: 0, promoted: 0 }
/** Member 2 had started more often than its directory says. */
const more: Mark = { starts: 7, run: 'before', lastIndex: 4, promoted: 0 }

t.test('a fork is found when members greet, at equal terms and at committed entries', async (t) => {
  const cases: [string, OwnLog, number, number | undefined][] = [
    ['the same', ours, 4, undefined],
    ['behind', logOf(entriesOf(0, '1a', '1b')), 2, undefined],
    ['ahead', logOf(entriesOf(0, '1a', '1b', '1c', '1d', '2e')), 5, undefined],
    ['an uncommitted end that gives way', logOf(entriesOf(0, '1a', '1b', '1c', '2d')), 3, undefined],
    ['its uncommitted end at one of ours', logOf(entriesOf(0, '1a', '2x')), 1, undefined],
    ['equal term, other entry', logOf(entriesOf(0, '1a', '1b', '1c', '1X')), 3, 4],
    ['another entry long ago', logOf(entriesOf(0, '1a', '1X', '1c', '1d')), 2, 2],
    ['other terms, both committed', logOf(entriesOf(0, '1a', '2b', '2c')), 3, 3],
    ['not known any more', logOf(entriesOf(0, '1a', '2b', '2c', '2d', '2e', '2f'), 6), 6, undefined],
  ]
  for (const [name, log, commit, at] of cases) {
    const { histories, kept } = historiesOf()
    histories.met(greeting(log, commit), nothing)
    t.same(histories.forks, at === undefined ? [] : [2], name)
    if (at !== undefined) t.same(kept, [[{ id: 2, index: at }]], name)
  }
})

t.test('a fork outlives a start, until the member comes without those entries', async (t) => {
  const { histories, kept } = historiesOf({ stored: [{ id: 2, index: 3 }] })
  t.ok(histories.isForked(2))
  const [fork] = histories.complaints.map(String)
  t.match(fork, /'n2' holds other entries from index 3 or earlier. The log of this node ends at 4/)
  t.equal(histories.mayInstall(2), false)
  histories.met(greeting(logOf(entriesOf(0, '1a', '1b', '1X', '1d', '1e', '1f'), 6), 6), nothing)
  t.ok(histories.isForked(2), 'what was cut off proves nothing')
  histories.met(greeting(logOf([]), 0, { standing: 'joining', run: 'repaired' }), nothing)
  t.notOk(histories.isForked(2), 'it was repaired')
  t.same(kept, [[]])
})

t.test('what another says of this node holds until it says otherwise', async (t) => {
  const { histories, kept } = historiesOf()
  histories.met(greeting(ours, 3, { forks: [1] }), nothing)
  t.ok(histories.isForked(2))
  t.same(kept, [], 'its word alone is not kept')
  histories.met(greeting(ours, 3, { doubts: [1] }), nothing)
  t.notOk(histories.isForked(2))
  t.match(histories.complaints.join(), /'n2' accepts nothing: it remembers more than 'n1'/)
  histories.met(greeting(ours, 3, { doubts: [3] }), nothing)
  t.match(histories.complaints.join(), /more than 'n3' came back with/, 'of another one as well')
  histories.met(greeting(ours, 3), nothing)
  t.same(histories.complaints, [])
})

t.test('a member that takes part with less than is remembered of it is doubted', async (t) => {
  const { histories, greetings } = historiesOf()
  const shorter = logOf(entriesOf(0, '1a', '1b', '2x'))
  histories.met(greeting(shorter, 2, { takesPart: false }), more)
  t.notOk(histories.isInDoubt, 'it is still to be told')
  histories.met(greeting(shorter, 2), more)
  t.ok(histories.isInDoubt)
  t.same(histories.doubts, [2])
  t.equal(histories.mayStand, false, 'it holds what is not here')
  t.equal(histories.mayInstall(3), false, 'nor is the snapshot of any other taken')
  t.ok(greetings() > 0)
  histories.proved(3)
  t.notOk(histories.isInDoubt, 'a leader holds all that is here')
  t.same(histories.complaints, [])
  // A member that only answers is remembered as it was before: each answer would bring the doubt back.
  const before = greetings()
  histories.met(greeting(shorter, 2), more, 'as an answer')
  t.notOk(histories.isInDoubt, 'the same run is not doubted again')
  t.equal(greetings(), before, 'so nobody is greeted again and again')
  histories.met(greeting(shorter, 2, { run: 'later' }), more)
  t.ok(histories.isInDoubt, 'another run is')
})

t.test('a doubt keeps nobody from leading who has all that the other has', async (t) => {
  const { histories } = historiesOf()
  histories.met(greeting(logOf(entriesOf(0, '1a', '1b')), 2), more)
  t.ok(histories.isInDoubt)
  t.ok(histories.mayStand)
  histories.acknowledged(2, 3)
  t.ok(histories.isInDoubt)
  histories.acknowledged(2, 4)
  t.notOk(histories.isInDoubt, 'it holds again what it had lost')
})

t.test('an answer that a greeting has overtaken brings no complaint back', async (t) => {
  const { histories } = historiesOf()
  const earlier = greeting(ours, 3, { doubts: [3], forks: [1] })
  histories.met(earlier, nothing, 'as an answer')
  t.equal(histories.complaints.length, 2, 'it counts while that run has not greeted')
  histories.met(greeting(ours, 3), nothing)
  histories.met(earlier, nothing, 'as an answer')
  t.strictSame(histories.complaints, [])
})

t.test('the others hear of the end of a doubt, whatever ends it', async (t) => {
  const shorter = logOf(entriesOf(0, '1a', '1b'))
  const ends: Record<string, (histories: Histories) => void> = {
    'it has caught up': (histories) => histories.acknowledged(2, 4),
    'it was repaired': (histories) => histories.met(greeting(logOf([]), 0, { standing: 'joining' }), more),
    'its own directory is back': (histories) =>
      histories.met(greeting(ours, 3, { starts: 8, run: 'x' }), more),
    'it was removed': (histories) => histories.forget(2),
  }
  for (const [name, end] of Object.entries(ends)) {
    const { histories, greetings } = historiesOf()
    histories.met(greeting(shorter, 2), more)
    const before = greetings()
    end(histories)
    t.strictSame([histories.doubts, greetings() - before], [[], 1], name)
  }
})

t.test('a member that joined in order is not doubted', async (t) => {
  const empty = logOf([])
  const { histories } = historiesOf()
  histories.met(greeting(empty, 0, { standing: 'joining' }), more)
  histories.met(greeting(empty, 0), more)
  t.notOk(histories.isInDoubt, 'seen while it joined')
  const other = historiesOf()
  other.histories.met(greeting(empty, 0, { starts: 7, joined: { at: 7, as: 'repaired' } }), more)
  t.notOk(other.histories.isInDoubt, 'it says since when')
  const same = historiesOf()
  same.histories.met(greeting(empty, 0), { starts: 7, run: 'now', lastIndex: 90, promoted: 0 })
  t.notOk(same.histories.isInDoubt, 'the same process')
})

t.test('an answer proves only what this log holds now', async (t) => {
  const { histories } = historiesOf()
  const hello = greeting(ours, 3)
  histories.met(greeting(logOf(entriesOf(0, '1a', '2x')), 1), more)
  const memory = { starts: 0, run: '', lastIndex: 0, promoted: 0, founders: [] }
  const answered = (log: OwnLog, commit: number) =>
    histories.answered({
      self: hello,
      memory,
      log: historiesOf({ log: ours }).histories.verdictOn(greeting(log, commit)),
    })
  answered(logOf(entriesOf(0, '1a', '1b')), 2)
  t.ok(histories.isInDoubt, 'of an earlier end')
  answered(ours, 3)
  t.notOk(histories.isInDoubt)
})
