import * as fc from 'fast-check'
import { oneOf, plain, weighted } from '../choices.ts'
import { owners } from '../program.ts'
import { type Block, lockNames, type NestedProgram, type Task } from './program.ts'

/**
 * What a program may spend time on. A `quick` one never waits for the cluster's timer of 5 s, and a `patient` one may. A
 * `simulated` one also has holders that are slower than that timer, and outages.
 */
export type Pace = 'quick' | 'patient' | 'simulated'

interface Style extends Pick<NestedProgram, 'order' | 'contexts'> {
  readonly pace: Pace
  readonly callers: readonly Block['caller'][]
}

const depthMax = 3
const tasksMax = 16
const runsMax = 14
/** In real time, a slow holder is faster by this factor. */
const speedUp = 250

const owner = oneOf(...owners)
const pick = fc.nat(lockNames.length - 1)
const picks = weighted<number[]>([
  [6, fc.tuple(fc.nat(2))],
  [3, fc.tuple(pick, pick)],
  [1, fc.array(pick, { maxLength: 4 })],
])

function rarely<T>(value: fc.Arbitrary<T>, oneIn: number): fc.Arbitrary<T | undefined> {
  return weighted([
    [oneIn - 1, oneOf(undefined)],
    [1, value],
  ])
}

function slow({ pace }: Style, ...timesMs: number[]): fc.Arbitrary<number> {
  return oneOf(...timesMs.map((ms) => (pace === 'simulated' ? ms : ms / speedUp)))
}

/**
 * Whether a block can leave out `within`, and never wait for the timer. In a fixed order, a hint only has to move it ahead
 * in a queue. That happens at once if the hinted lock has not passed a queue itself.
 */
function isHintQuick({ order, contexts }: Style, depth: number): boolean {
  return order === 'fixed' && contexts === 'clean' && depth === 2
}

function blocks(style: Style, depth: number, own: Partial<Choices> = {}): fc.Arbitrary<Block> {
  const mayOmitLock = style.pace !== 'quick' || isHintQuick(style, depth)
  const usual: Choices = {
    caller: oneOf(...style.callers),
    picks,
    repeats: rarely(fc.nat(1), 5),
    mode: oneOf('exclusive', 'exclusive', 'shared'),
    passesLock: oneOf(true, !mayOmitLock),
    runs: oneOf('sameTask', 'sameTask', 'child', 'child', 'child', 'job'),
    cancelMs: rarely(fc.oneof(oneOf(0, 10), slow(style, 2_000)), 12),
    workMs: weighted([
      [30, oneOf(0, 5, 20)],
      [1, slow(style, 1_500, 7_000, 7_000, 30_000)],
    ]),
    inner:
      depth < depthMax ? fc.array(blocks(style, depth + 1), { maxLength: depthMax + 1 - depth }) : oneOf([]),
  }
  return fc.record({ ...usual, ...own }, plain)
}

type Choices = { readonly [Field in keyof Block]: fc.Arbitrary<Block[Field]> }

/** Many tasks that begin at almost the same time. */
function crowds(style: Style): fc.Arbitrary<Task[]> {
  const stranger = rarely(fc.nat(5), style.contexts === 'leaked' ? 2 : 6)
  const task = fc.record(
    { owner, startMs: fc.nat(40), stranger, block: blocks(style, 1), stream: oneOf(undefined) },
    plain,
  )
  return fc.array(task, { maxLength: tasksMax, size: 'max' })
}

/** Streams of slow, overlapping readers, and a few writers that begin while they run. */
function streams(style: Style): fc.Arbitrary<Task[]> {
  const steady = { cancelMs: oneOf(undefined), runs: oneOf('sameTask', 'child') }
  const reading = { ...steady, mode: oneOf('shared', 'shared', 'shared', 'exclusive') }
  const reader = (depth: number) =>
    blocks(style, depth, {
      ...reading,
      picks: oneOf([0]),
      workMs: slow(style, 2_000, 7_000),
      inner: oneOf([]),
    })
  const outer = blocks(style, 1, {
    ...reading,
    picks: oneOf<number[]>([], [0]),
    workMs: oneOf(0),
    inner: fc.tuple(reader(2)),
  })
  const stream = fc.record(
    {
      count: fc.integer({ min: 1, max: runsMax }),
      everyMs: slow(style, 1_000, 3_000),
      isChain: fc.boolean(),
    },
    plain,
  )
  const stranger = rarely(fc.nat(5), 6)
  const readers = fc.record(
    { owner, startMs: fc.nat(40), stranger, block: fc.oneof(reader(1), outer), stream },
    plain,
  )
  const writing = blocks(style, 1, {
    mode: oneOf('exclusive'),
    picks: oneOf([0], [0, 1], [1]),
    inner: fc.array(blocks(style, depthMax), { maxLength: 1 }),
  })
  const writer = fc.record(
    { owner, startMs: slow(style, 500, 4_000), stranger, block: writing, stream: oneOf(undefined) },
    plain,
  )
  const some = (task: fc.Arbitrary<Task>) => fc.array(task, { minLength: 1, maxLength: 2 })
  return fc.tuple(some(readers), some(writer)).map((parts) => parts.flat())
}

function programsOf(style: Style): fc.Arbitrary<NestedProgram> {
  const kind = oneOf('failover', 'failover', style.pace === 'simulated' ? 'outage' : 'failover')
  return fc.record(
    {
      order: oneOf(style.order),
      contexts: oneOf(style.contexts),
      tasks: fc.oneof({ weight: 2, arbitrary: crowds(style) }, { weight: 1, arbitrary: streams(style) }),
      fault: rarely(fc.record({ kind, atMs: fc.oneof(oneOf(30), slow(style, 4_500)) }, plain), 6),
      groupMax: fc.oneof(oneOf(0), fc.nat(tasksMax)),
    },
    plain,
  )
}

export function nestedPrograms(pace: Pace): fc.Arbitrary<NestedProgram> {
  const styles: Style[] = []
  for (const order of ['fixed', 'any'] as const)
    for (const contexts of ['clean', 'leaked'] as const)
      for (const callers of [['connector'], ['owner'], ['connector', 'owner']] as const)
        styles.push({ pace, order, contexts, callers })
  return fc.oneof(...styles.map(programsOf))
}
