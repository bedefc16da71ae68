import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, type NodeReport, type NodeStatus, TrancaError } from '@tranca/client'
import { type Assessment, factsOf, type Votes, votesOf } from '@tranca/health'
import {
  bridgeIn,
  cutLines,
  isLeaderBehindCut,
  isLeaderSlow,
  QuickAssessor,
  reportOn,
  slowMembers,
} from '@tranca/health/internal'
import type { LicenseKey } from '@tranca/license-key'
import type { SentenceData } from '@tranca/tool/sentences'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatDuration, formatMoment, parseDuration } from '../durations.ts'
import { CliError, Exit } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { explain } from '../explain.ts'
import { type MayLead, mayLead, troubleText } from '../may-lead.ts'
import { withoutEmergency } from '../member-statuses.ts'
import { sayIfLimited, showVerdict } from '../verdict.ts'
import { type Faults, faultLines, faultsOf } from './faults.ts'
import { type UpgradeState, upgradeOf } from './upgrade-state.ts'
import { sayValidated, sayValidity, type ValidationShown, type ValidityShown } from './validity-line.ts'
import { roleIn } from './votes.ts'

const LICENSE_TIMEOUT_MS = 2_000

/** One member's row in `tranca status`, merged from all answers. `commit` and `applied` are log indexes. */
interface MemberRow {
  readonly id: number
  readonly name: string
  readonly client: string
  readonly peer: string
  /** `leader`, `follower`, `candidate`, `learner`, `waiting`, `slow`, or `unreachable` if no member hears from it. */
  readonly role: string
  readonly vote: string
  /** How the leader sends its log to this member, such as `probe`, `replicate` or `snapshot`. */
  readonly state?: string | undefined
  readonly term?: number | undefined
  readonly commit?: number | undefined
  readonly applied?: number | undefined
  readonly lag?: number | undefined
  readonly place?: string | undefined
  readonly witness?: boolean | undefined
  readonly preferred?: boolean | undefined
  readonly drained: boolean
  /** The time at which the member was drained. `drainForMs` is the duration, where 0 means until it is undrained. */
  readonly drainedMs?: number | undefined
  readonly drainForMs?: number | undefined
  readonly uptimeMs?: number | undefined
  /** How far the member's clock is ahead of the leader's. */
  readonly clockMs?: number | undefined
  readonly version?: string | undefined
  /** The state of the member's hardlock. It is absent if the license key requires none. */
  readonly hardlock?: MayLead | undefined
}

/** The state of one network path between two members that have several. */
interface PathRow {
  readonly from: string
  readonly to: string
  readonly address: string
  readonly works: boolean
  readonly reason?: string | undefined
  readonly problem?: SentenceData | undefined
}

type LicenseStatus = ValidityShown & ValidationShown

interface ClusterStatus extends Faults {
  readonly cluster: string
  /**
   * True while an emergency key lets every member lead.
   * A member's `hardlock` then says whether it may lead after midnight.
   */
  readonly isEmergency?: true
  readonly leader?: { readonly id: number; readonly name: string } | undefined
  /** The leader has not answered in time, but the others follow it. */
  readonly isSlow?: true
  /** True if the leader did not answer because a network connection is cut. */
  readonly isBehindCut?: true
  readonly term: number
  readonly commit: number
  readonly revision: number
  readonly votes: Votes
  /** The member that must not fail, because the others do not reach each other. */
  readonly bridge?: string | undefined
  readonly upgrade: UpgradeState
  readonly counts: {
    readonly sessions: number
    readonly locks: number
    readonly codes: number
    readonly semaphores: number
    readonly sequences: number
    readonly waiting: number
  }
  readonly members: readonly MemberRow[]
  /** The network paths between the members. The list is empty if each member has only one peer address. */
  readonly paths: readonly PathRow[]
  /** The state of the license key. It is absent if no key is installed, or if no leader has answered. */
  readonly license?: LicenseStatus | undefined
  /** Addresses that did not answer. */
  readonly silent: readonly {
    readonly address: string
    readonly reason: string
    readonly problem: SentenceData
  }[]
}

type JudgedStatus = ClusterStatus & Assessment

export function addStatus(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'status',
      help: 'help.status',
      options: [
        ['-w, --watch', 'option.watch'],
        ['--interval <duration>', 'option.interval', '1s'],
      ],
      shared: 'nodes',
      examples: [
        'tranca status',
        'tranca status --watch --interval 500ms',
        'tranca status -o json --addresses 10.0.0.1:5555,10.0.0.2:5555',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    async (context, options: { watch?: boolean; interval?: string }) => {
      const intervalMs = parseDuration(options.interval ?? '1s')
      await context.withAdmin(async (admin) => {
        if (!options.watch) {
          const status = await look(context, admin)
          show(context, status)
          if (status.leader === undefined) throw new Exit(exitCodes.unreachable)
          return
        }
        const stop = new AbortController()
        const done = context.io.onSignal(['SIGINT', 'SIGTERM'], () => stop.abort())
        try {
          await watch(context, admin, intervalMs, stop.signal)
        } finally {
          done()
        }
      })
    },
  )
}

async function watch(context: Context, admin: Admin, intervalMs: number, stop: AbortSignal): Promise<void> {
  const { io, out } = context
  const clear = io.stdout.isTTY === true ? '\u001b[H\u001b[2J' : ''
  const assessor = new QuickAssessor(admin)
  while (!stop.aborted) {
    // Keep watching while the cluster is unreachable, and show that error in place of the status.
    const status = await look(context, admin, assessor).catch((error: unknown) => {
      if (error instanceof CliError && error.code === 'unreachable') return error
      throw error
    })
    if (stop.aborted) return
    if (out.form === 'json') out.jsonLine(status)
    else {
      io.stdout.write(clear)
      if (status instanceof CliError) out.text(explain(status, context.texts).text)
      else show(context, status)
      if (clear === '') io.stdout.write('\n')
    }
    await delay(intervalMs, undefined, { signal: stop }).catch(() => undefined)
  }
}

async function look(
  context: Context,
  admin: Admin,
  assessor = new QuickAssessor(admin),
): Promise<JudgedStatus> {
  const reports = await admin.statusOfAll()
  sayIfLimited(context, reports)
  const status = combine(reports)
  if (status === undefined) throw context.nobodyAnswered(reports)
  const [assessment, license] = await Promise.all([
    assessor.assess(reports, context.io.now()),
    status.leader !== undefined && !status.isSlow ? lookAtLicense(admin) : undefined,
  ])
  return { ...assessment, ...status, license }
}

/** Reads the license key's state. Returns undefined if the leader fails to answer, so that the rest is still shown. */
async function lookAtLicense(admin: Admin): Promise<LicenseStatus | undefined> {
  const request = admin.request({ op: 'key.show' }, { deadlineMs: LICENSE_TIMEOUT_MS })
  const found = await request.catch((error: unknown) => {
    if (error instanceof TrancaError) return undefined
    throw error
  })
  if (found === undefined || found.body === '') return undefined
  const { state, reason, serial, customer, endMs, validUntil, onlineMs, failure, upcoming } = found.validity
  const { onlineValidation } = JSON.parse(found.body) as LicenseKey
  const license = { state, reason, serial, customer, endMs, validUntil, ...(upcoming && { upcoming }) }
  return { ...license, toleranceDays: onlineValidation?.toleranceDays, onlineMs, failure }
}

/** Merges the members' reports into one status. Where they differ, the leader with the highest term counts. */
export function combine(reports: readonly NodeReport[]): ClusterStatus | undefined {
  const facts = factsOf(reports)
  if (facts === undefined) return undefined
  const { best, isLed: isLeader } = facts
  const answered = reports.flatMap((report) => (report.ok ? [report.status] : []))
  const byId = new Map(answered.map((status) => [status.node, status]))
  const cuts = cutLines(facts)
  const slow = slowMembers(facts)
  const isBehindCut = isLeaderBehindCut(facts)
  const slowLeader =
    isBehindCut || isLeaderSlow(facts) ? best.members.find(({ id }) => id === best.leader?.node) : undefined
  const members = best.members.map((member) => {
    const said = byId.get(member.id)
    const role = !isLeader && slow.includes(member.id) ? 'slow' : roleIn(best, isLeader, member, said)
    const row = memberRow(member, isBehindCut && member === slowLeader ? 'leader' : role, said)
    const clock = best.clocks?.find((each) => each.member === member.id)
    return {
      ...row,
      // Show no clock difference for an unreachable member, because its last measurement is outdated.
      clockMs: row.role === 'unreachable' ? undefined : clock?.aheadMs,
      hardlock: mayLead(
        withoutEmergency(reportOn(member.id, best, cuts)),
        member.id,
        said && withoutEmergency(said),
      ),
    }
  })
  const known = new Set(best.members.map((member) => member.id))
  const strangers = answered.filter((status) => !known.has(status.node)).map(strangerRow)
  const { sessions, locks, codes, semaphores, sequences, waiting } = best
  return {
    cluster: best.cluster,
    ...(best.hardlockAfterEmergency && { isEmergency: true }),
    leader: isLeader ? { id: best.node, name: best.name } : undefined,
    ...(slowLeader && { leader: { id: slowLeader.id, name: slowLeader.name }, isSlow: true }),
    ...(isBehindCut && { isBehindCut }),
    term: best.term,
    commit: best.commit,
    revision: best.revision,
    votes: votesOf(best, isLeader, new Set([...byId.keys(), ...slow])),
    bridge: bridgeIn(best, cuts),
    ...faultsOf(facts),
    upgrade: upgradeOf(best),
    counts: { sessions, locks, codes, semaphores, sequences, waiting },
    members: [...members, ...strangers],
    paths: answered.flatMap((said) => pathsFrom(said, byId)),
    silent: facts.silent.map(({ address, reason, problem }) => ({ address, reason, problem: problem! })),
  }
}

function memberRow(
  member: NodeStatus['members'][number],
  role: string,
  said: NodeStatus | undefined,
): MemberRow {
  return {
    id: member.id,
    name: member.name,
    client: member.client,
    peer: member.peer,
    role,
    vote: member.role,
    state: member.state,
    term: said?.term,
    // A waiting member has no log yet, so its indexes are left out.
    commit: role === 'waiting' ? undefined : said?.commit,
    applied: role === 'waiting' ? undefined : said?.applied,
    lag: member.lag,
    place: member.place,
    witness: member.witness,
    preferred: member.preferred,
    drained: member.drained,
    ...(member.drained && { drainedMs: member.drainedMs, drainForMs: member.drainForMs }),
    uptimeMs: said?.uptimeMs,
    version: said?.version,
  }
}

/** Returns the network paths from one member to the others. Paths to members that are down are left out. */
function pathsFrom({ name: from, members }: NodeStatus, there: ReadonlyMap<number, NodeStatus>): PathRow[] {
  return members
    .filter(({ id, alive }) => alive || there.has(id))
    .flatMap(({ name: to, paths = [] }) =>
      paths.map(({ address, works, reason, problem }) => ({ from, to, address, works, reason, problem })),
    )
}

/** Returns the row of a node that answers, but is not a member: it was not added yet, or was removed. */
function strangerRow(said: NodeStatus): MemberRow {
  const self = said.members.find((member) => member.id === said.node)
  return {
    id: said.node,
    name: said.name,
    client: self?.client ?? '',
    peer: self?.peer ?? '',
    role: said.role,
    vote: 'none',
    term: said.term,
    commit: said.commit,
    applied: said.applied,
    drained: false,
    uptimeMs: said.uptimeMs,
    version: said.version,
  }
}

/**
 * The replication states that are shown in place of the lag: the member gets a snapshot, is stuck after one, or has a
 * log that differs or may differ from the leader's.
 */
const tellingStates: ReadonlySet<string> = new Set(['snapshot', 'stuck', 'forked', 'doubted'])

function show(context: Context, status: JudgedStatus): void {
  const { out, texts } = context
  out.data(status, () => {
    const { cluster, term, commit, revision, upgrade } = status
    const leader = status.leader?.name ?? texts.get('say.nobody')
    showVerdict(context, status)
    out.text(votesLine(context, status))
    const facts = { cluster, leader, term, commit, revision, level: upgrade.level }
    out.text(texts.get(out.isForPerson ? 'say.clusterLeader' : 'say.clusterLine', facts))
    out.text(texts.get('say.countsLine', status.counts))
    if (status.license !== undefined) {
      sayValidity(context, status.license)
      sayValidated(context, status.license)
    }
    sayUpgrade(context, upgrade)
    for (const member of status.members) if (member.drained) sayDrained(context, member)
    for (const { name, preferred, witness } of status.members) {
      if (preferred) out.text(texts.get('say.preferred', { name }))
      if (witness) out.text(texts.get('say.declaredWitness', { name }))
    }
    for (const line of faultLines(context, status)) out.text(line)
    sayHardlocks(context, status)
    saySilent(context, status)
    sayPaths(context, status)
    out.line('')
    const hasPlaces = status.members.some((member) => member.place !== undefined)
    const isAsked = status.members.some((member) => member.hardlock !== undefined)
    out.table(
      [
        ...(['node', 'id', 'role', 'vote', 'lag', 'up', 'clock', 'client'] as const),
        ...(hasPlaces ? (['place'] as const) : []),
        ...(isAsked ? (['hardlock'] as const) : []),
      ],
      status.members.map((member) => [
        member.name,
        member.id,
        out.word(member.role),
        out.yesNo(member.vote === 'voter'),
        member.state !== undefined && tellingStates.has(member.state) ? member.state : member.lag,
        member.uptimeMs === undefined ? undefined : formatDuration(member.uptimeMs),
        member.clockMs === undefined ? undefined : clockText(member.clockMs),
        member.client,
        ...(hasPlaces ? [member.place] : []),
        ...(isAsked ? [member.hardlock?.may ? 'ok' : out.yesNo(false)] : []),
      ]),
    )
  })
}

/** Formats a clock difference. Less than a second is shown as "ok", because that is mostly network delay. */
function clockText(aheadMs: number): string {
  const distanceMs = Math.abs(aheadMs)
  if (distanceMs < 1_000) return 'ok'
  return `${aheadMs < 0 ? '-' : '+'}${formatDuration(distanceMs)}`
}

/** Says why an address that accepts connections has not answered. Members that are simply down show in the table. */
function saySilent({ out, texts }: Context, { silent }: ClusterStatus): void {
  for (const { address, problem } of silent) {
    if (problem.code !== 'silence.nobodyThere')
      out.say('say.silent', { address, reason: texts.problem(problem) })
  }
}

/** Prints the broken network paths between members, which would go unnoticed while another path works. */
function sayPaths({ out, texts }: Context, { paths }: ClusterStatus): void {
  if (paths.length === 0) return
  const broken = paths.filter(({ works }) => !works)
  const counts = { all: paths.length, works: paths.length - broken.length }
  out.text(texts.get('say.paths', counts))
  for (const { from, to, address, reason: words = '', problem } of broken) {
    const reason = problem ? texts.problem(problem) : texts.phrase(words)
    out.text(texts.get('say.pathBroken', { from, to, address, reason }))
  }
}

export function votesLine(
  { texts }: Context,
  { votes, leader, bridge, isBehindCut, isSlow }: ClusterStatus,
): string {
  if (isSlow)
    return texts.get(isBehindCut ? 'say.leaderBehindCut' : 'say.leaderSlow', { name: leader?.name ?? '' })
  const { there, all, spare } = votes
  if (spare < 0 || leader === undefined) return texts.get('say.votesShort', { there, all })
  if (spare === 0) return texts.get('say.votesNone', { there, all })
  if (bridge !== undefined) return texts.get('say.votesBridge', { there, all, name: bridge })
  return texts.get(spare === 1 ? 'say.votesOne' : 'say.votesMany', { there, all, spare })
}

/** Names the members that keep the cluster from raising its feature level after an upgrade, if there are any. */
function sayUpgrade({ out, texts }: Context, { older, unheard }: UpgradeState): void {
  if (older.length > 0) out.text(texts.get('say.older', { names: older.join(', ') }))
  if (unheard.length > 0) out.text(texts.get('say.unheard', { names: unheard.join(', ') }))
}

/** Says which members may not lead for lack of a hardlock, and why. Unreachable members show only in the table. */
function sayHardlocks({ out, texts }: Context, { members, isEmergency }: ClusterStatus): void {
  if (isEmergency) {
    const names = members.flatMap(({ name, hardlock }) => (hardlock?.may ? [name] : [])).join(', ')
    out.text(texts.get(names === '' ? 'say.nobodyAfterEmergency' : 'say.leadersAfterEmergency', { names }))
  }
  for (const { name: node, role, hardlock, witness } of members) {
    if (witness) continue
    if (hardlock === undefined || hardlock.may || role === 'unreachable' || role === 'slow') continue
    const why = troubleText({ texts }, hardlock)
    const today = role === 'leader' ? 'say.leadsWithoutHardlock' : 'cause.notProved'
    out.text(texts.get(isEmergency ? 'say.notAfterEmergency' : today, { node, why }))
  }
}

/** Prints a reminder that a member is drained, because a forgotten drain leaves one machine fewer that can lead. */
function sayDrained({ out, texts }: Context, { name, drainedMs = 0, drainForMs = 0 }: MemberRow): void {
  const since = formatMoment(drainedMs)
  const key = drainForMs === 0 ? 'say.drainedSince' : 'say.drainedUntil'
  out.text(texts.get(key, { node: name, since, until: formatMoment(drainedMs + drainForMs) }))
}
