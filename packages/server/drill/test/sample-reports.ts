import type { DrillReport, Silence, Step, Timeline } from '../src/report.ts'

const DURATION_MS = 60_000
const STEP_MS = 100

/**
 * Returns sample response times for a drill's report. They are a few milliseconds, except for one long response time at
 * the end of each period without answers in `silences`.
 */
function timelineWith(silences: readonly Silence[]): Timeline {
  const points = Array.from({ length: DURATION_MS / STEP_MS }, (_, step) => {
    const atMs = step * STEP_MS
    const silence = silences.find((one) => atMs >= one.atMs && atMs < one.atMs + one.lengthMs + STEP_MS)
    if (silence === undefined)
      return { atMs, answers: 20, meanMs: 2 + (step % 3) / 4, maxMs: 4 + ((step * step) % 7) }
    const { lengthMs } = silence
    return atMs < silence.atMs + lengthMs ? [] : { atMs, answers: 200, meanMs: lengthMs / 2, maxMs: lengthMs }
  })
  return { stepMs: STEP_MS, points: points.flat() }
}

const short: Silence = { atMs: 20_000, lengthMs: 1_320, oldLeader: 'n1', newLeader: 'n2', hardlock: 'proved' }
const long: Silence = {
  atMs: 41_000,
  lengthMs: 7_400,
  oldLeader: 'n2',
  newLeader: 'n1',
  hardlock: 'notProved',
}

const passed: DrillReport = {
  verdict: 'passed',
  reasons: [],
  mode: 'wait',
  startedAt: '2026-11-21T14:30:00.000Z',
  durationMs: DURATION_MS,
  suspendedMs: 0,
  release: { cluster: '0.7.0', drill: '0.7.0' },
  host: 'appserver-1',
  cluster: 'erp',
  addresses: ['10.0.0.10:5555'],
  untested: [],
  members: ['n1', 'n2', 'n3'],
  machines: [1, 2, 3].map((id) => ({ member: `n${id}`, address: `10.0.0.${id}:5555` })),
  command: null,
  namespace: 'tranca-drill-0123456789ab',
  product: null,
  answers: 12_000,
  unsent: 0,
  wanted: 200,
  rate: 200,
  invoiceRate: 38,
  medianMs: 2.1,
  p99Ms: 640,
  silences: [short],
  addressSilences: [
    { address: '10.0.0.10:5555', port: 'client', atMs: 20_000, lengthMs: 1_300, isDead: false },
  ],
  absences: [{ member: 'n1', atMs: 20_000, lengthMs: 12_000, isBack: true }],
  maxSilenceMs: 5_000,
  faults: [{ atMs: 20_000, kind: 'observed', member: 'n1' }],
  lost: 0,
  twice: 0,
  unanswered: 0,
  findings: [],
  timeline: timelineWith([short]),
  steps: [],
  capacity: null,
  leftBehind: [],
  cleaned: [],
  isInHistory: true,
}

/** Returns a capacity step of one second, in which `rate` of the `wanted` requests were answered. */
export function step(wanted: number, rate: number): Step {
  const counts = { answers: rate, unanswered: 0, unsent: wanted - rate }
  return { atMs: 0, wanted, rate, invoiceRate: Math.round(rate / 5), ...counts, medianMs: 3, p99Ms: 11 }
}

const calm: DrillReport = {
  ...passed,
  silences: [],
  addressSilences: [],
  absences: [],
  faults: [],
  p99Ms: 9.4,
  timeline: timelineWith([]),
}

export const samples = {
  passed,
  failed: {
    ...passed,
    verdict: 'failed',
    reasons: [{ code: 'lost' }, { code: 'twice' }, { code: 'silenceTooLong' }],
    mode: 'command',
    command: 'ssh $TRANCA_LEADER_HOST reboot',
    product: '4000',
    silences: [short, long],
    faults: [short, long].map(({ atMs, oldLeader }) => ({ atMs, kind: 'command', member: oldLeader })),
    lost: 31,
    twice: 1,
    findings: (['lost', 'twice'] as const).map((kind) => ({
      atMs: 48_400,
      kind,
      thing: 'number',
      name: `${passed.namespace}.gapless`,
      value: '0000004711',
    })),
    timeline: timelineWith([short, long]),
    leftBehind: [{ kind: 'namespace', name: passed.namespace, cause: 'denied' }],
  },
  undecided: { ...calm, verdict: 'undecided', reasons: [{ code: 'noFault' }] },
  capacity: {
    ...calm,
    mode: 'capacity',
    wanted: null,
    steps: [step(3_200, 3_200), step(6_400, 5_100)],
    capacity: 3_200,
  },
} as const satisfies Record<string, DrillReport>
