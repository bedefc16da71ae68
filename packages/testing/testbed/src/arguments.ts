import { existsSync } from 'node:fs'
import { readArguments, UsageError, wholeNumber } from '@tranca/tool'
import { listOf } from './drill-options.ts'
import { binOf } from './earlier-build.ts'
import { kinds } from './kinds.ts'
import { limits } from './limits.ts'
import { type PeerFault, peerFaults } from './peers/gaps.ts'
import { type DrilledName, drilledNames } from './peers/peer.ts'
import type { Drill } from './runner.ts'
import { scenarios } from './scenarios/index.ts'
import type { Scenario } from './scenarios/scenario.ts'

export interface DrillArguments {
  readonly help: boolean
  readonly list: boolean
  /** In the given order, each only once. */
  readonly scenarios: readonly Scenario[]
  readonly trials: number
  /** Used instead of `trials`. */
  readonly minutes: number | undefined
  readonly clients: number
  readonly seed: number | undefined
  /** Election time-out of Tranca's members, in ms; undefined: the default. */
  readonly electionMs: number | undefined
  /** Duration of the cut in `silent-partition`; undefined: the default. */
  readonly cutMs: number | undefined
  /** Clients and members speak TLS, unless a driver cannot. */
  readonly tls: boolean
  /** The command of a driver that replaces the client library. */
  readonly driver: string | undefined
  /** The clients speak HTTP, with two gateways. */
  readonly http: boolean
  /** Members may lead only while they prove a simulated hardlock. */
  readonly hardlocks: boolean
  readonly hardlockMs: number | undefined
  /** A checkout with an earlier build, for `upgrade`; undefined: the last release. */
  readonly from: string | undefined
  readonly json: string | undefined
  readonly histories: string | undefined
  /** Other systems that are tested after Tranca in the same run. */
  readonly peers: readonly DrilledName[]
}

const DEFAULT_TRIALS = 5
const DEFAULT_CLIENTS = 2 * kinds.length
const SEED_MAX = 2 ** 32 - 1
/** The range that the configuration of a node accepts, with ten heartbeats in each time-out. */
const ELECTION_MS = { min: 50, max: 60_000 }
const width = Math.max(...scenarios.map(({ name }) => name.length))

export const scenarioLines = scenarios.map(({ name, summary, needs }) => {
  return `  ${name.padEnd(width)}  ${summary}${['network', 'mount', 'power'].includes(needs) ? ' (root)' : ''}`
})

export const helpText = (drills: readonly Drill[]): string => `Usage: npm run drill -- SCENARIO... [options]

Starts a cluster of three processes as they are shipped (TLS, simulated hardlocks, the Node of the packages), and clients
that send requests all the time. Then it causes faults. At the end it reports how long each kind of operation had no
answer, whether a request was lost or done twice, and whether the answers were correct.

Scenarios, or 'all':
${scenarioLines.join('\n')}

Drills with their own options (npm run drill -- NAME --help):
${listOf(drills.map(({ name, summary }) => [name, summary]))}

Options:
  --trials N     number of faults, one after the other in the same cluster (default: ${DEFAULT_TRIALS})
  --minutes M    instead of --trials: start new trials until this time is over; not with --peer
  --clients N    number of connections, shared between the kinds of operation (default: ${DEFAULT_CLIENTS}, at least ${kinds.length});
                 more than ${limits.busyClientsMax} take turns, and together begin ${limits.crowdTasksPerSecond} tasks a second
  --seed N       seed of all random choices, such as the member or the duration (default: TRANCA_SEED,
                 or a new one each time)
  --election MS  election time-out of Tranca's members, with ten heartbeats in it (default: the normal setting);
                 etcd uses 1000, etcd-tuned 200
  --cut S        duration of the cut in silent-partition, in seconds (default: 16)
  --from DIR     an earlier version for upgrade: a checkout that is built (default: the last release, from git)
  --no-tls       no TLS between members and for clients, nor for peers
  --no-hardlocks every member may lead without a hardlock
  --this-node    use the Node that runs this command
  --client CMD   use clients in another language: the command of their driver (packages/testing/client-kit)
  --http         clients speak HTTP with two gateways, and hang up now and then; with --client, the
                 driver gets the gateways' addresses; in upgrade they do not, because a gateway needs members of its
                 version
  --hardlock-ms N  each hardlock needs N milliseconds for an answer
  --json FILE    write all results to this file, as JSON
  --histories D  write the calls of the clients to this directory, a file for each scenario, for npm run check-history
  --peer NAMES   run the same faults with ${drilledNames.join(', ')} and compare the time without answers; only with
                 ${peerFaults.join(', ')} (the last three: etcd)
  --list         show the scenarios
  --help         show this help

Examples:
  npm run drill -- kill-leader --trials 20
  npm run drill -- kill-leader pause-leader --trials 20 --json drills.json
  npm run drill -- power-off pull-cable kill-leader --peer etcd,etcd-tuned
  npm run drill -- pause-leader --peer etcd-tuned --election 200
  npm run drill -- all --trials 1
  npm run drill -- upgrade --from ../tranca-1.4
  npm run drill -- kill-soak --minutes 10
  npm run drill -- chaos --minutes 10 --seed 7

Exit codes: 0 everything was correct, 1 something was wrong, 2 wrong arguments, 6 a drill failed before its end,
69 not possible on this machine or for this user ('root': root and network namespaces, or mounts; failed-sync and
hung-disk: a C compiler; clock-jump, clock-rate: faketime; power-cut: qemu; --peer: packages of Debian), 130 interrupted.`

/** @throws UsageError */
export function parseArguments(args: readonly string[]): DrillArguments {
  const { values, names } = readArguments(args, {
    takesNames: true,
    options: {
      help: { type: 'boolean', default: false },
      list: { type: 'boolean', default: false },
      json: { type: 'string' },
      histories: { type: 'string' },
      peer: { type: 'string', multiple: true, default: [] },
      trials: { type: 'string' },
      minutes: { type: 'string' },
      clients: { type: 'string' },
      seed: { type: 'string' },
      election: { type: 'string' },
      cut: { type: 'string' },
      from: { type: 'string' },
      'no-tls': { type: 'boolean', default: false },
      client: { type: 'string' },
      http: { type: 'boolean', default: false },
      // It is the default now.
      hardlocks: { type: 'boolean', default: false },
      'no-hardlocks': { type: 'boolean', default: false },
      'hardlock-ms': { type: 'string' },
    },
  })
  const { help, list, json, histories, http, from, client: driver } = values
  if (values['no-hardlocks'] && (values.hardlocks || values['hardlock-ms'] !== undefined)) {
    throw new UsageError('--no-hardlocks: not with --hardlocks or --hardlock-ms')
  }
  if (!help && !list && names.length === 0) throw new UsageError('no scenario is named')
  const peers = values.peer.flatMap((text) => text.split(',')).map(peerNamed)
  const odd = names.find((name) => !peerFaults.includes(name as PeerFault))
  if (peers.length > 0 && odd !== undefined) {
    throw new UsageError(`--peer: with ${peerFaults.join(', ')} only, not with ${odd}`)
  }
  if (peers.length > 0 && values.minutes !== undefined) {
    throw new UsageError(
      '--minutes: not with --peer; all go through as many faults, and --trials says how many',
    )
  }
  if (from !== undefined && !existsSync(binOf(from))) {
    throw new UsageError(`--from: ${JSON.stringify(from)}, expected a checkout of Tranca that is built`)
  }
  const cutS = wholeNumber('--cut', values.cut, 1, limits.cutSecondsMax)
  return {
    help,
    list,
    tls: !values['no-tls'],
    driver,
    http,
    hardlocks: !values['no-hardlocks'],
    hardlockMs: wholeNumber('--hardlock-ms', values['hardlock-ms'], 0, 3_000),
    from,
    json,
    histories,
    peers: [...new Set(peers)],
    scenarios: names.includes('all') ? scenarios : [...new Set(names.map(scenarioNamed))],
    trials: wholeNumber('--trials', values.trials, 1, limits.trialsMax) ?? DEFAULT_TRIALS,
    minutes: wholeNumber('--minutes', values.minutes, 1, limits.minutesMax),
    clients: wholeNumber('--clients', values.clients, kinds.length, limits.clientsMax) ?? DEFAULT_CLIENTS,
    seed: wholeNumber('--seed', values.seed, 0, SEED_MAX),
    cutMs: cutS === undefined ? undefined : cutS * 1_000,
    electionMs: wholeNumber('--election', values.election, ELECTION_MS.min, ELECTION_MS.max),
  }
}

function peerNamed(text: string): DrilledName {
  const found = drilledNames.find((name) => name === text.trim())
  if (found !== undefined) return found
  throw new UsageError(`--peer: ${JSON.stringify(text)}, expected one of ${drilledNames.join(', ')}`)
}

function scenarioNamed(name: string): Scenario {
  const found = scenarios.find((each) => each.name === name)
  if (found !== undefined) return found
  const names = scenarios.map((each) => each.name).join(', ')
  throw new UsageError(`${JSON.stringify(name)} is no scenario; there are ${names}, and all`)
}
