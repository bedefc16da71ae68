import { parseAddress } from '@tranca/client/internal'
import { type PeerName, peerNames } from '@tranca/testbed/peers/peer'
import { number, readArguments, UsageError, wholeNumber } from '@tranca/tool'
import { type ClientName, cells, clientNames } from '../guide/cells.ts'
import { peerRows, rowsFor } from '../peers/rows.ts'
import { experimentFamilies, experimentIds } from './experiments.ts'
import { costUnits, quickCostUnits } from './ledger-cost.ts'
import { limits } from './limits.ts'
import { allRows, families, httpRows, isWanted } from './rows.ts'

export interface BenchArguments {
  readonly help: boolean
  readonly quick: boolean
  /** Also measure the stages of a request. */
  readonly stages: boolean
  /** One run at a fixed load while one thing after the other goes wrong. In this case, nothing else is measured. */
  readonly adversity: boolean
  /** Measure over HTTP, beside the binary protocol. */
  readonly http: boolean
  /** Only the figures of the manual's first table. */
  readonly headline: boolean
  readonly failover: boolean
  /** Only the calls that the guides teach. */
  readonly guide: boolean
  /** The clients that make the calls of the guides. */
  readonly from: readonly ClientName[]
  /** Only many numbers in one transaction. */
  readonly billing: boolean
  /** Only the preview of a change of licenses. */
  readonly preview: boolean
  /** Only a small tenant beside a thousand others. */
  readonly tenants: boolean
  readonly tls: boolean
  readonly hardlocks: boolean
  readonly json: string | undefined
  readonly html: string | undefined
  /** Families (`lock`) or rows (`lock/64`); with `adversity`, phases. */
  readonly only: readonly string[] | undefined
  readonly clients: readonly number[]
  /** The time of each row, after a warm-up. */
  readonly seconds: number
  readonly warmSeconds: number
  /** The addresses of a running cluster. */
  readonly addresses: readonly string[] | undefined
  readonly loadProcesses: number
  /** Other systems that are measured in turns with Tranca. In this case, nothing else is measured. */
  readonly peers: readonly PeerName[]
}

export const helpText = `Usage: npm run bench -- [options]

Measures a cluster. It starts three processes on this machine as they are shipped: with TLS, simulated hardlocks and
the Node of the packages. They sync all data to disk. Or it measures a running cluster (--addresses). The clients run
in separate processes.

Options:
  --headline         the main figures beside etcd and PostgreSQL, and their plot in .tranca/headline.svg; takes ten
                     minutes, and records nothing if the machine is busy; only with --json and --html
  --failover         the same for failovers only, each beside the last release; takes about four minutes
  --guide            a seat, a lock and the guide's whole request from each client, and on PostgreSQL alone; takes
                     five minutes; only with --from, --only, --seconds, --quick, --no-tls, --no-hardlocks and --json.
                     Its rows are seat, lock, request and request-20ms, each with /1 and /64 users
  --from CLIENTS     with --guide, only these: ${clientNames.join(', ')}
  --billing          10,000 numbers in one transaction on PostgreSQL, and their rollback: one call beside the loop of
                     an earlier release; only with --quick (1,000 numbers), --no-tls, --no-hardlocks and --json
  --preview          the preview of a license rule for 10,000 and 100,000 holders, and the pause of other clients;
                     only with --quick (10,000 holders), --no-tls, --no-hardlocks and --json
  --tenants          a small tenant beside 1,000 namespaces with a million counters, and beside a tenth of that; takes
                     eight minutes and 6 GB; only with --quick (a tenth of both), --no-tls, --no-hardlocks and --json
  --quick            measure less, and only with 1, 64 and 256 clients; takes several minutes
  --only ROWS        measure only these families (lock) or rows (lock/64, lock/1x256), separated by commas
  --clients COUNTS   numbers of connections, separated by commas (default: 1,16,64,256,1000; with --quick 1,64,256);
                     not with --peer
  --seconds N        duration of each row (default: 3; with --quick 0.3)
  --addresses LIST   measure this running cluster, without the license rows; for TLS, set TRANCA_CA, TRANCA_CERT and
                     TRANCA_KEY
  --no-tls           no TLS, also for peers
  --no-hardlocks     every member may lead without a hardlock
  --this-node        use the Node that runs this command
  --load N           maximum number of client processes (default: 2)
  --stages           measure only locks, with 1, 64 and 256 clients, and show the time of each stage of a request;
                     not with --addresses
  --http             measure locks, numbers and stateless licenses over HTTP, each beside the binary protocol, and the
                     gate for REST services, with 1, 64 and 256 clients; --peer etcd adds etcd's JSON gateway; not with
                     --addresses, --stages or other peers
  --adversity        one run of ten minutes with the same load all the time, while members are restarted, lost and
                     replaced, disks are slow or hang, and the network is cut. --seconds is the duration of a phase
                     (default: 75; with --quick 5); --only killed-leader does the calm phase and this one. Otherwise only with
                     --json and --html. Some phases need root or a C compiler
  --peer NAMES       compare with postgres, etcd, zookeeper or redis, separated by commas. They are installed from
                     Debian's packages if necessary, and measured in turns with Tranca. --only selects rows of the
                     comparison.
                     bare: three processes that only copy, sync and answer bytes, as the limit of this machine
  --json FILE        write all results to this file, as JSON
  --html FILE        write a page with plots to this file; it works without a network
  --help             show this help

Families: ${[...families, ...experimentFamilies].join(', ')}

Examples:
  npm run bench -- --headline
  npm run bench -- --quick
  npm run bench -- --guide --from java,dotnet --only request/64
  npm run bench -- --peer postgres --only document-20ms
  npm run bench -- --stages
  npm run bench -- --adversity --html adversity.html
  npm run bench -- --peer etcd,zookeeper,redis --seconds 2
  npm run bench -- --only lock,ratio --clients 64,256 --json bench.json
  npm run bench -- --addresses 10.0.0.1:5555,10.0.0.2:5555,10.0.0.3:5555 --only lock/64

Exit codes: 0 everything was measured, 1 a row failed, 2 wrong arguments, 6 nothing could be measured,
75 the machine is busy, 130 interrupted.
`

const DEFAULT_CLIENTS = [1, 16, 64, 256, 1_000]
const FEW_CLIENTS = [1, 64, 256]

/** @throws UsageError */
export function parseArguments(args: readonly string[]): BenchArguments {
  const { values } = readArguments(args, {
    options: {
      help: { type: 'boolean', default: false },
      quick: { type: 'boolean', default: false },
      stages: { type: 'boolean', default: false },
      http: { type: 'boolean', default: false },
      adversity: { type: 'boolean', default: false },
      headline: { type: 'boolean', default: false },
      failover: { type: 'boolean', default: false },
      guide: { type: 'boolean', default: false },
      from: { type: 'string' },
      billing: { type: 'boolean', default: false },
      preview: { type: 'boolean', default: false },
      tenants: { type: 'boolean', default: false },
      'no-tls': { type: 'boolean', default: false },
      'no-hardlocks': { type: 'boolean', default: false },
      json: { type: 'string' },
      html: { type: 'string' },
      only: { type: 'string' },
      clients: { type: 'string' },
      seconds: { type: 'string' },
      addresses: { type: 'string' },
      load: { type: 'string' },
      peer: { type: 'string', multiple: true, default: [] },
    },
  })
  const { help, quick, stages, http, adversity, headline, failover, guide, billing, preview, json, html } =
    values
  // Its figures are comparable only if each run is the same.
  if (headline) refuseOthers(args, 'headline', ['json', 'html'])
  if (failover) refuseOthers(args, 'failover', ['json', 'html'])
  if (guide)
    refuseOthers(args, 'guide', ['from', 'only', 'seconds', 'quick', 'no-tls', 'no-hardlocks', 'json'])
  else if (values.from !== undefined) throw new UsageError('--from: only with --guide')
  if (billing) refuseOthers(args, 'billing', ['quick', 'no-tls', 'no-hardlocks', 'json'])
  if (preview) refuseOthers(args, 'preview', ['quick', 'no-tls', 'no-hardlocks', 'json'])
  if (values.tenants) refuseOthers(args, 'tenants', ['quick', 'no-tls', 'no-hardlocks', 'json'])
  refuseTogether(values)
  const clients = values.clients === undefined ? undefined : clientCounts(values.clients)
  const defaults = stages || http || quick ? FEW_CLIENTS : DEFAULT_CLIENTS
  const seconds =
    number('--seconds', values.seconds, limits.secondsMin, limits.secondsMax) ??
    (adversity ? (quick ? 5 : 75) : quick ? 0.3 : 3)
  const counts = clients ?? defaults
  const peers = namesOf('--peer', values.peer, peerNames)
  const knownIds = (): string[] => {
    if (guide) return cells.map(({ id }) => id)
    if (http) return httpRows(counts, peers.length > 0).map(({ id }) => id)
    return peers.length > 0 ? rowsFor(peers).map(({ id }) => id) : rowIds(counts, quick)
  }
  return {
    help,
    quick,
    stages,
    http,
    adversity,
    headline,
    failover,
    guide,
    from: values.from === undefined ? clientNames : namesOf('--from', [values.from], clientNames),
    billing,
    preview,
    tenants: values.tenants,
    tls: !values['no-tls'],
    hardlocks: !values['no-hardlocks'],
    json,
    html,
    only:
      values.only === undefined
        ? stages
          ? ['lock']
          : undefined
        : adversity
          ? listOf('--only', values.only)
          : onlyRows(values.only, knownIds()),
    clients: counts,
    seconds,
    warmSeconds: Math.min(1, seconds / 2),
    addresses: values.addresses === undefined ? undefined : addressesOf(values.addresses),
    loadProcesses: wholeNumber('--load', values.load, 1, limits.loadProcessesMax) ?? 2,
    peers,
  }
}

function refuseOthers(args: readonly string[], mode: string, allowed: readonly string[]): void {
  const known = [mode, 'help', ...allowed].map((name) => `--${name}`)
  const other = args.find((arg) => arg.startsWith('--') && !known.includes(arg.split('=')[0]!))
  if (other !== undefined) throw new UsageError(`--${mode}: not with ${other}`)
}

/** Refuses combinations in which one option would be ignored. */
function refuseTogether(values: {
  readonly stages: boolean
  readonly http: boolean
  readonly adversity: boolean
  readonly addresses?: string | undefined
  readonly clients?: string | undefined
  readonly load?: string | undefined
  readonly peer: readonly string[]
}): void {
  const { stages, http, adversity, addresses, clients, load, peer } = values
  const withPeers = peer.length > 0 && !http
  const others = { stages, http, peer: peer.length > 0, addresses, clients, load }
  const other = Object.entries(others).find(([, value]) => value !== undefined && value !== false)
  if (adversity && other !== undefined) throw new UsageError(`--adversity: not with --${other[0]}`)
  if (http && (stages || addresses !== undefined || peer.some((name) => name !== 'etcd'))) {
    throw new UsageError('--http: not with --addresses, --stages or a --peer other than etcd')
  }
  if (stages && addresses !== undefined) {
    throw new UsageError('--stages: not with --addresses; only nodes that are started here tell their stages')
  }
  if (stages && withPeers) throw new UsageError('--stages: not with --peer; peers have other stages')
  if (clients !== undefined && withPeers) {
    throw new UsageError(
      `--clients: not with --peer; choose with --only among ${peerRows.map((row) => row.id).join(', ')}`,
    )
  }
}

function addressesOf(text: string): string[] {
  const addresses = listOf('--addresses', text)
  try {
    for (const address of addresses) parseAddress(address)
    return addresses
  } catch (error) {
    throw new UsageError(`--addresses: ${error instanceof Error ? error.message : error}`)
  }
}

function listOf(option: string, text: string): string[] {
  const list = text.split(',').map((part) => part.trim())
  if (list.some((part) => part === '')) {
    throw new UsageError(`${option}: ${JSON.stringify(text)}, expected values with commas between them`)
  }
  return [...new Set(list)]
}

function clientCounts(text: string): number[] {
  const counts = listOf('--clients', text).map((part) => wholeNumber('--clients', part, 1, limits.clientsMax))
  if (counts.length > limits.clientCountsMax) {
    throw new UsageError(`--clients: ${counts.length} counts, expected at most ${limits.clientCountsMax}`)
  }
  return counts
}

function namesOf<Name extends string>(
  option: string,
  texts: readonly string[],
  known: readonly Name[],
): Name[] {
  return [...new Set(texts.flatMap((text) => listOf(option, text)))].map((text) => {
    const found = known.find((name) => name === text)
    if (found !== undefined) return found
    throw new UsageError(`${option}: ${JSON.stringify(text)}, expected one of ${known.join(', ')}`)
  })
}

function rowIds(counts: readonly number[], quick: boolean): string[] {
  const costs = (quick ? quickCostUnits : costUnits).map((units) => `license-cost/${units}`)
  return [...allRows(counts).map((row) => row.id), 'ratio', ...experimentIds(quick), ...costs]
}

/** A row outside of the usual counts, such as `lock/200`, adds its count by `--clients`. */
function onlyRows(text: string, ids: readonly string[]): string[] {
  const wanted = listOf('--only', text)
  for (const each of wanted) {
    if (ids.some((id) => isWanted(id, [each]))) continue
    throw new UsageError(
      `--only: ${JSON.stringify(each)} is no row; there are ${familiesOf(ids).join(', ')}, and rows such as ${ids[0]}`,
    )
  }
  return wanted
}

function familiesOf(ids: readonly string[]): string[] {
  return [...new Set(ids.map((id) => id.split('/')[0]!))]
}
