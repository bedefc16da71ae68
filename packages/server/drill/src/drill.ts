import { setMaxListeners } from 'node:events'
import { hostname } from 'node:os'
import { type Admin, connect, RefusedError, type RequestOf, type Session, TrancaError } from '@tranca/client'
import type { Finding } from '@tranca/health'
import { Absences } from './absences.ts'
import { AddressWatch } from './address-watch.ts'
import { capacityOf, raiseRate } from './capacity.ts'
import { awayIn, ClusterWatch } from './cluster-watch.ts'
import { type EndpointOptions, findEndpoints } from './endpoints.ts'
import { checkCounters } from './final-check.ts'
import { limits } from './limits.ts'
import { Load } from './load.ts'
import { type Access, defineSequences, newNamespace, removeEarlier, removeOwn } from './namespace.ts'
import { checkPreconditions, DrillRefusedError } from './preconditions.ts'
import type { Absence, DrillReport, Fault, Leftover, Mode, Port, Reason, Silence, Step } from './report.ts'
import { lengthOf } from './silence-log.ts'
import { type FaultCommand, Trials } from './trials.ts'
import { judge } from './verdict.ts'
import { pause, waitFor } from './waiting.ts'

export interface DrillOptions extends Access {
  readonly mode: Mode
  /** How long the drill sends requests. The drill runs longer if its fault trials need more time. */
  readonly durationMs: number
  /** The request rate, per second. In the mode `capacity`, this is the rate of the first step. */
  readonly rate: number
  readonly maxSilenceMs: number
  /** How long the drill waits for a member to come back after a trial of its own. */
  readonly maxAwayMs: number
  readonly product: number | undefined
  readonly http: EndpointOptions['http']
  /** The release of the program that runs the drill. */
  readonly release: string
  /** The user's command that causes a fault, and how many times to run it. Only the mode `command` has this option. */
  readonly command?:
    | { readonly line: string; readonly run: FaultCommand; readonly trials: number }
    | undefined
  /** Returns true if a member with this client address runs on the drill's own machine. */
  readonly isOwnAddress: (address: string) => Promise<boolean>
  /** Aborting this signal stops the drill's requests early. The drill still checks the results, cleans up and reports. */
  readonly signal: AbortSignal
  readonly onProgress: (progress: Progress) => void
}

/** The state of a running drill, which `onProgress` receives several times a second. */
export interface Progress {
  readonly namespace: string
  readonly atMs: number
  readonly answers: number
  readonly leader: string
  /** True if the leader runs on the drill's own machine, so that pulling its network cable also cuts off the drill. */
  readonly isLeaderHere: boolean
  /**
   * For how long the cluster has now left the drill's requests unanswered. A time shorter than `limits.silenceMinMs` is
   * reported as 0.
   */
  readonly silentMs: number
  readonly silences: number
  readonly lost: number
  readonly twice: number
  /** The reason why the cluster would not survive the loss of its leader now. */
  readonly obstacle: Finding | undefined
  /**
   * True if the cluster would survive the loss of its leader, and every voting member has answered the leader recently.
   */
  readonly isReadyForFault: boolean
  readonly isWaitingForHealth: boolean
}

type Measured = Omit<DrillReport, 'leftBehind' | 'cleaned' | 'isInHistory'>

/**
 * Runs a failover drill on a running cluster, and then removes the data that the drill has created.
 *
 * @throws DrillRefusedError, or an error of the client library, if the drill cannot begin
 */
export async function runDrill(options: DrillOptions): Promise<DrillReport> {
  const { admin, http, maxAwayMs, mode, product, signal } = options
  const { status } = await admin.request({ op: 'status' })
  const role = (await admin.principal())?.role ?? 'admin'
  const watch = new ClusterWatch(admin, status)
  const namespace = newNamespace()
  await checkPreconditions(admin, watch, { mode, namespace, product, role })
  const ownMembers = new Set<number>()
  for (const { id, client } of status.members) if (await options.isOwnAddress(client)) ownMembers.add(id)
  const given = [options.connection.addresses].flat()
  const { endpoints, unreached } = await findEndpoints({ admin, addresses: given, http }, status, signal)
  // A session declares whether it belongs to a production or a development installation of the ERP. The cluster raises
  // an alarm when a production session stops responding. So the drill declares `production` only if it must take a
  // license.
  const installation = product === undefined ? 'development' : 'production'
  const session = { ...options.connection, namespace, installation, ttlMs: limits.sessionTtlMs } as const
  const sessions = await openSessions(session)
  const isInHistory =
    role === 'admin' && (await note(admin, { kind: 'drill.began', name: namespace, value: mode }))
  const silenceMinMs = Math.min(limits.silenceMinMs, options.maxSilenceMs)
  const load = new Load(sessions, { session, product, silenceMinMs })
  const timeoutMs = session.deadlineMs
  const addresses = new AddressWatch(endpoints, load, watch, Math.max(timeoutMs, options.maxSilenceMs))
  const trials = new Trials({ admin, watch, addresses, load, signal, timeoutMs, maxAwayMs })
  const run = { namespace, load, trials, watch, addresses, unreached, ownMembers }
  const measured = await measure(options, run).finally(() => load.close())
  if (isInHistory) await note(admin, { kind: 'drill.ended', name: namespace, reason: measured.verdict })
  const denied: Leftover = { kind: 'namespace', name: namespace, cause: 'denied' }
  // The cleanup also uses the members' own addresses, because a given address may have died in the drill.
  const known = [...new Set([...given, ...watch.status.members.flatMap(({ client }) => client || [])])]
  const access = { ...options, connection: { ...options.connection, addresses: known } }
  const leftover = role === 'admin' ? await removeOwn(access, namespace) : denied
  const cleaned = leftover === undefined && !signal.aborted ? await removeEarlier(access, namespace) : []
  for (const name of cleaned) await note(admin, { kind: 'drill.ended', name, reason: 'cleaned' })
  return {
    ...measured,
    isInHistory,
    cleaned,
    leftBehind: [...trials.leftBehind, ...(leftover ? [leftover] : [])],
  }
}

async function openSessions(options: Access['connection'] & { namespace: string }): Promise<Session[]> {
  const sessions: Session[] = []
  try {
    while (sessions.length < limits.sessions) sessions.push(await connect(options))
    await defineSequences(sessions[0]!, options.deadlineMs)
    return sessions
  } catch (error) {
    await Promise.all(sessions.map((session) => session.close()))
    const isDenied = error instanceof RefusedError && error.code === 'denied'
    throw isDenied ? new DrillRefusedError({ code: 'namespace' }) : error
  }
}

interface Run {
  readonly namespace: string
  readonly load: Load
  readonly trials: Trials
  readonly watch: ClusterWatch
  readonly addresses: AddressWatch
  readonly unreached: readonly Port[]
  /** The ids of the members that run on the drill's own machine. */
  readonly ownMembers: ReadonlySet<number>
}

async function measure(options: DrillOptions, run: Run): Promise<Measured> {
  const { admin, connection, maxSilenceMs, mode, signal } = options
  const { namespace, load, trials, watch, addresses } = run
  const { deadlineMs } = connection
  const startedAt = new Date().toISOString()
  const { term, version } = watch.status
  const absences = new Absences(watch.status)
  const noteStatus = () => {
    absences.note(watch.status, load)
    // Search the silences from the latest back, because more may have followed the one in which the leader took over.
    for (const silence of load.log.silences.toReversed()) {
      if (silence.after !== watch.status.node) return
      // A new leader's late hardlock proof still counts, if it has taken no longer than an acceptable silence.
      const isInTime = silence.hardlock === 'notProved' && load.now() - silence.fromMs <= maxSilenceMs
      if (silence.hardlock === 'unknown' || isInTime) silence.hardlock = watch.hardlock
    }
  }
  const ended = new AbortController()
  // Allow any number of listeners, because each open connection to a tested address listens to this signal.
  setMaxListeners(0, ended.signal)
  const following = Promise.all([watch.follow(ended.signal, noteStatus), addresses.follow(ended.signal)])
  let wasReady = false
  const ticker = setInterval(() => {
    const progress = progressOf(run)
    wasReady ||= progress.isReadyForFault
    options.onProgress(progress)
  }, limits.pollMs)
  let steps: readonly Step[]
  let durationMs: number
  let hasRecovered: boolean
  let isInterrupted: boolean
  try {
    load.start(options.rate)
    steps = await causeFaults(options, run)
    isInterrupted = signal.aborted
    const stopMs = load.now()
    hasRecovered = await load.stop(isInterrupted ? deadlineMs : Math.max(deadlineMs, maxSilenceMs))
    durationMs = Math.round(Math.max(stopMs, load.log.silences.at(-1)?.toMs ?? 0))
    if (hasRecovered) {
      await watch.look()
      const isWhole = () => !watch.isDamaged && watch.hardlock !== 'notProved'
      if (!trials.hasGivenUp) await waitFor(isWhole, limits.lastLookMs, signal)
      await addresses.finish(signal)
    }
    isInterrupted ||= signal.aborted
  } finally {
    clearInterval(ticker)
    ended.abort()
    await following
  }
  noteStatus()
  const silences = load.log.silences.map(
    (one): Silence => ({
      atMs: Math.round(one.fromMs),
      lengthMs: Math.ceil(lengthOf(one)),
      oldLeader: watch.nameOf(one.before),
      newLeader: watch.nameOf(one.after),
      hardlock: one.hardlock,
    }),
  )
  const changes = silences.filter(({ oldLeader, newLeader }) => oldLeader !== newLeader)
  const seen = {
    mode,
    ...load.delays.all.figures(durationMs),
    silences,
    addressSilences: addresses.silences(changes),
    absences: absences.list(load.now()),
    maxSilenceMs,
  }
  const { longestSuspensionMs, suspendedMs } = load.clock
  const unchecked = hasRecovered
    ? await checkCounters(admin, load, { namespace, deadlineMs })
    : isInterrupted
      ? 'deadline'
      : undefined
  const faults = mode === 'planned' || mode === 'command' ? trials.faults : observed(changes, seen.absences)
  const hasFault = faults.length > 0 || watch.status.term !== term
  const { lost, twice, findings } = load.checks
  const doubts: Reason[] = [
    ...(hasRecovered || isInterrupted ? [] : whyStillSilent(run)),
    ...(isInterrupted ? [{ code: 'interrupted' } as const] : []),
    ...(mode === 'wait' && !hasFault ? whyNoFault(run, wasReady) : []),
    ...(trials.reason === undefined ? [] : [trials.reason]),
    ...[...load.refusals].map((detail) => ({ code: 'refused', detail }) as const),
    ...(unchecked === undefined ? [] : [{ code: 'notChecked', detail: unchecked } as const]),
  ]
  const { cluster, members, name: leader } = watch.status
  const end = {
    leaderWithoutHardlock: watch.hardlock === 'notProved' ? leader : undefined,
    damage: watch.damage,
    hasGivenUp: trials.hasGivenUp,
  }
  return {
    ...judge({ ...seen, ...end, lost, twice, longestSuspensionMs }, doubts),
    startedAt,
    durationMs,
    suspendedMs: Math.round(suspendedMs),
    release: { cluster: version, drill: options.release },
    host: hostname(),
    cluster,
    addresses: [connection.addresses].flat(),
    untested: run.unreached,
    members: members.map(({ name }) => name),
    machines: members.map(({ client, name }) => ({ member: name, address: client })),
    command: options.command?.line ?? null,
    namespace,
    product: options.product === undefined ? null : String(options.product),
    wanted: mode === 'capacity' ? null : options.rate,
    ...seen,
    faults,
    lost,
    twice,
    findings,
    steps,
    capacity: capacityOf(steps),
    timeline: load.delays.timeline(),
  }
}

function whyStillSilent({ ownMembers, watch: { status } }: Run): Reason[] {
  const own: Reason[] = ownMembers.has(status.node) ? [{ code: 'ownMachine', detail: status.name }] : []
  return [{ code: 'noRecovery' }, ...own]
}

function whyNoFault({ watch }: Run, wasReady: boolean): Reason[] {
  if (wasReady) return [{ code: 'noFault' }]
  const away = awayIn(watch.status).join(', ')
  return [{ code: 'notReady' }, ...(away === '' ? [] : [{ code: 'away', detail: away } as const])]
}

/**
 * Runs the part of the drill that depends on its mode, such as causing faults. The mode `capacity` raises the request
 * rate step by step, and returns the measurements of each step. The other modes return an empty list.
 */
async function causeFaults(options: DrillOptions, { load, trials }: Run): Promise<Step[]> {
  const { command, durationMs, mode, signal } = options
  if (mode === 'capacity') return raiseRate(load, durationMs, signal)
  if (mode === 'planned') await trials.planned()
  if (command !== undefined) await trials.commanded(command.run, command.trials, durationMs)
  // Wait by the drill's own clock. A timer would also count the time in which this process was suspended.
  while (trials.reason === undefined && load.now() < durationMs && !signal.aborted)
    await pause(durationMs - load.now(), signal)
  return []
}

/**
 * Returns the faults that the drill saw but did not cause, in order of time: changes of the leader, and followers that
 * have left.
 */
function observed(changes: readonly Silence[], absences: readonly Absence[]): Fault[] {
  const wasLeader = ({ atMs, member }: Absence) =>
    changes.some(
      (one) =>
        one.oldLeader === member &&
        atMs >= one.atMs - limits.sameChangeMs &&
        atMs <= one.atMs + one.lengthMs + limits.faultWaitMs,
    )
  return [
    ...changes.map(({ atMs, oldLeader }): Fault => ({ atMs, kind: 'observed', member: oldLeader })),
    ...absences
      .filter((absence) => !wasLeader(absence))
      .map(({ atMs, member }): Fault => ({ atMs, kind: 'observed', member })),
  ].sort((a, b) => a.atMs - b.atMs)
}

function progressOf({ namespace, load, trials, watch, addresses, ownMembers }: Run): Progress {
  const { silentMs, checks } = load
  return {
    namespace,
    atMs: load.now(),
    answers: load.delays.all.answers,
    leader: watch.status.name,
    isLeaderHere: ownMembers.has(watch.status.node),
    silentMs: silentMs < limits.silenceMinMs ? 0 : silentMs,
    silences: load.log.count,
    lost: checks.lost,
    twice: checks.twice,
    obstacle: watch.obstacle,
    isReadyForFault: watch.isReadyForFault(load) && !addresses.isSilent,
    isWaitingForHealth: trials.isWaitingForHealth,
  }
}

/** Adds a line to the cluster's history of administrative events. Returns false if that fails. */
async function note(admin: Admin, line: Omit<RequestOf<'history.note'>, 'op'>): Promise<boolean> {
  try {
    await admin.request({ op: 'history.note', ...line })
    return true
  } catch (error) {
    if (error instanceof TrancaError) return false
    throw error
  }
}
