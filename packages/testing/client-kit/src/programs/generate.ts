import * as fc from 'fast-check'
import { oneOf, plain, type Weighted, weighted } from './choices.ts'
import {
  type Action,
  hintedCycleMs,
  owners,
  type Program,
  permitsTotal,
  tasksPerOwner,
  unitsTotal,
  type Want,
} from './program.ts'

// A program keeps to one theme, because steps of all kinds together seldom meet each other.

const stepsMax = 24

const owner = oneOf(...owners)
const pick = fc.nat(5)
const name = oneOf('A', 'B', 'C')
const oneName = name.map((one) => [one])
const names = weighted([
  [12, oneName],
  [8, fc.uniqueArray(name, { minLength: 2 })],
  [2, fc.array(name, { maxLength: 4 })],
])

function lock(more: { reentrant?: boolean[]; lines?: number[] }): fc.Arbitrary<Want> {
  const { reentrant = [true], lines = [0] } = more
  const mode = oneOf('exclusive', 'exclusive', 'shared')
  return fc.record(
    { kind: oneOf('lock'), names, mode, lines: oneOf(...lines), reentrant: oneOf(...reentrant) },
    plain,
  )
}

const anyLock = lock({ reentrant: [true, false] })
const callLock = oneOf('A', 'B').map(
  (one): Want => ({ kind: 'lock', names: [one], mode: 'exclusive', lines: 0, reentrant: false }),
)
const callList = oneOf<Want>({
  kind: 'lock',
  names: ['A', 'B', 'C'],
  mode: 'exclusive',
  lines: 0,
  reentrant: false,
})
const mixedLock = fc
  .tuple(oneName, oneOf(false, false, false, true))
  .map(([names, reentrant]): Want => ({ kind: 'lock', names, mode: 'exclusive', lines: 0, reentrant }))
const code = fc.record({ kind: oneOf('code'), name: oneOf('A', 'B') }, plain)
const permits = fc.record(
  { kind: oneOf('permits'), count: oneOf(1, 1, 2, 2, permitsTotal, permitsTotal + 1) },
  plain,
)
const license = fc.record(
  { kind: oneOf('license'), user: oneOf('bia', 'caio', 'davi'), units: oneOf(1, 1, 1, unitsTotal) },
  plain,
)
const number = oneOf<Want>({ kind: 'number' })

interface Theme {
  readonly weight: number
  readonly want: fc.Arbitrary<Want>
  /** Steps that only this theme has, beside 30 of the usual ones. */
  readonly more?: Weighted<Action>
  readonly waitsMs?: readonly number[]
  /** Who takes. Default: any owner. */
  readonly taker?: typeof owner
  /** What the tasks of the taker ask for first, one each. Random steps seldom build a queue before all tasks are stuck. */
  readonly opening?: readonly fc.Arbitrary<Want>[]
}

const downgrade = fc.record({ op: oneOf('downgrade'), pick }, plain)
const next = fc.record({ op: oneOf('next'), owner }, plain)
/** The longer one outlasts a cycle that rests on a hint. */
const pause = fc.record({ op: oneOf('pause'), ms: oneOf(50, hintedCycleMs + 1_000) }, plain)

const themes: readonly Theme[] = [
  { weight: 6, want: lock({}), more: [[3, downgrade]] },
  {
    weight: 5,
    want: lock({ reentrant: [false] }),
    more: [
      [3, downgrade],
      [1, pause],
    ],
  },
  {
    weight: 8,
    want: anyLock,
    more: [
      [2, downgrade],
      [1, pause],
    ],
  },
  { weight: 3, want: callLock, more: [[4, pause]], waitsMs: [-1] },
  {
    weight: 3,
    want: weighted([
      [4, mixedLock],
      [1, callList],
    ]),
    waitsMs: [-1],
    taker: oneOf('maria'),
    opening: [mixedLock, callList],
  },
  {
    weight: 1,
    want: lock({ reentrant: [true, true, false], lines: [0, 0, 65, 997] }),
    more: [[2, downgrade]],
  },
  { weight: 2, want: code },
  { weight: 3, want: permits },
  { weight: 4, want: license },
  { weight: 2, want: number, more: [[4, next]] },
  {
    weight: 6,
    want: fc.oneof(lock({}), anyLock, permits, license, code, number),
    more: [
      [1, downgrade],
      [1, next],
    ],
  },
]

function programsOf(theme: Theme, faults: Weighted<Action>): fc.Arbitrary<Program['steps']> {
  const { want, more = [], taker = owner, opening = [], waitsMs = [-1, -1, 0, 30, 600_000] } = theme
  const take = (want: fc.Arbitrary<Want>, task: fc.Arbitrary<number>) =>
    fc.record(
      {
        op: oneOf('take'),
        owner: taker,
        task,
        want,
        waitMs: oneOf(...waitsMs),
        block: fc.boolean(),
        bundle: fc.boolean(),
      },
      plain,
    )
  const action = weighted<Action>([
    [17, take(want, fc.nat(tasksPerOwner - 1))],
    [6, fc.record({ op: oneOf('release'), pick, confirm: fc.boolean() }, plain)],
    [4, fc.record({ op: oneOf('leave'), pick, throws: fc.boolean() }, plain)],
    [2, fc.record({ op: oneOf('cancel'), pick }, plain)],
    [1, fc.record({ op: oneOf('releaseOwner', 'releaseOwner', 'restart'), owner }, plain)],
    ...more,
    ...faults,
  ])
  const raceMs = oneOf(undefined, undefined, undefined, undefined, 0, 0, 2, 15)
  const first = opening.map((one, at) => fc.record({ action: take(one, oneOf(at)), raceMs }, plain))
  const rest = fc.array(fc.record({ action, raceMs }, plain), { maxLength: stepsMax, size: 'max' })
  return fc.tuple(fc.tuple(...first), rest).map((parts) => parts.flat())
}

const failover = oneOf<Action>({ op: 'failover' })
const outage = fc.record({ op: oneOf('outage'), afterMs: oneOf(0, 12_000) }, plain)
const weathers: readonly { weight: number; faults: Weighted<Action>; emergency: boolean }[] = [
  { weight: 6, faults: [], emergency: false },
  { weight: 2, faults: [[3, failover]], emergency: false },
  {
    weight: 1,
    faults: [
      [2, outage],
      [1, failover],
    ],
    emergency: false,
  },
  { weight: 1, faults: [[2, outage]], emergency: true },
]

/** Small, correct programs: without a fault, with failovers, and with outages. */
export const programs: fc.Arbitrary<Program> = fc.oneof(
  ...themes.flatMap((theme) =>
    weathers.map(({ weight, faults, emergency }) => ({
      weight: theme.weight * weight,
      arbitrary: fc.record(
        { steps: programsOf(theme, faults), emergency: oneOf(false, emergency, emergency) },
        plain,
      ),
    })),
  ),
)
