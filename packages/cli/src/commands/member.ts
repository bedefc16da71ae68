import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, OutcomeUnknownError, RefusedError, type ResultOf } from '@tranca/client'
import { checkBeforeStop, factsOf } from '@tranca/health'
import { cutLines } from '@tranca/health/internal'
import { readAddress, limits as wireLimits } from '@tranca/protocol'
import type { Command } from 'commander'
import { checkName } from '../certified-members.ts'
import { group, type Kit, leaf } from '../command-kit.ts'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import { formatDuration, formatMoment, parseDuration } from '../durations.ts'
import { CliError, complaint, Exit, unknownMember, usage } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { findingText } from '../findings.ts'
import { refuseGiven, warnGiven } from '../given-options.ts'
import { addLearner } from '../machine/new-member.ts'
import { mayLead, troubleText } from '../may-lead.ts'
import { parseComing } from '../moments.ts'
import { wholeNumber } from '../numbers.ts'
import { repeated } from '../repeated.ts'
import { faultLines, faultsOf } from './faults.ts'
import { addInvite } from './invite.ts'
import { addMove } from './renumber.ts'
import { obstacleOf, showSuccessors } from './successors.ts'

type Member = ResultOf<'member.list'>['members'][number]

const LEADER_POLL_MS = 50
/** The fewest voting members with which a cluster survives the failure of one. */
const SAFE_MIN = 3

interface PromoteOptions {
  readonly dryRun?: boolean
  readonly at?: string
  readonly planned?: boolean
  readonly cancel?: boolean
}

export function addLeadership(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'promote',
      help: 'help.promote',
      args: [['[node]', 'argument.node']],
      options: [
        ['--dry-run', 'option.promoteDryRun'],
        ['--at <time>', 'option.promoteAt'],
        ['--planned', 'option.promotePlanned'],
        ['--cancel', 'option.promoteCancel'],
      ],
      shared: 'nodes',
      examples: [
        'tranca promote n2',
        'tranca promote --dry-run',
        'tranca promote n2 --dry-run',
        'tranca promote n2 --timeout 30s -o json',
        'tranca promote n2 --at 02:30',
        'tranca promote --planned',
        'tranca promote n2 --cancel',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    async (context, options: PromoteOptions, node?: string) => {
      if (options.planned) {
        refuseGiven(options, ['at', 'cancel'], 'notWith', '--planned')
        warnGiven(context, options, ['dryRun'], 'unusedWith', '--planned')
        return showPlans(context)
      }
      if (options.dryRun) {
        refuseGiven(options, ['at', 'cancel'], 'notWith', '--dry-run')
        const reports = await context.withAdmin((admin) => admin.statusOfAll())
        if (!showSuccessors(context, reports, node)) throw new Exit(exitCodes.refused)
        return
      }
      if (node === undefined) throw complaint('noLeaderNamed')
      if (options.at !== undefined || options.cancel) return plan(context, options, node)
      await context.withAdmin(async (admin) => {
        const member = await findMember(admin, node)
        const transfer = () => admin.request({ op: 'leader.transfer', to: member.id })
        await settled(repeated(transfer, hasStayed)).catch(async (error: unknown) => {
          if (hasStayed(error)) await warnOfFaults(context, admin)
          await explainHardlock(context, admin, { member, error })
        })
        const leader = await awaitLeader(context, admin, member, (id) => id === member.id)
        context.out.data({ leader, name: member.name }, () =>
          context.out.say('say.promoted', { node: member.name }),
        )
      })
    },
  )
  leaf(
    kit,
    program,
    {
      name: 'drain',
      help: 'help.drain',
      args: [['<node>', 'argument.node']],
      options: [
        ['--for <duration>', 'option.drainFor'],
        ['-y, --yes', 'option.yes'],
      ],
      shared: 'nodes',
      examples: [
        'tranca drain n1',
        'tranca drain n1 --for 2h',
        'tranca drain n1 && tranca doctor --before-stop n1 && systemctl stop tranca',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    async (context, options: { for?: string; yes?: boolean }, node: string) => {
      const forMs = options.for === undefined ? 0 : parseDuration(options.for)
      if (options.for !== undefined && forMs === 0) throw usage(context.texts.get('say.drainForNothing'))
      await context.withAdmin(async (admin) => {
        const member = await findMember(admin, node)
        const mayAsk = context.io.ask !== undefined && context.out.form === 'table' && !options.yes
        if (mayAsk && !(await mayStop(context, admin, member)))
          await confirm(context, context.texts.get('say.drainAnyway', { node: member.name }), false)
        await drain(context, admin, member, forMs)
        const leader = await awaitLeader(context, admin, member, (id) => id !== member.id)
        const said = { id: member.id, name: member.name, drained: true, forMs, leader }
        const words = { node: member.name, duration: formatDuration(forMs) }
        context.out.data(said, () => context.out.say(forMs === 0 ? 'say.drained' : 'say.drainedFor', words))
        await mayStop(context, admin, member, { saysAll: true })
      })
    },
  )
  leaf(
    kit,
    program,
    {
      name: 'undrain',
      help: 'help.undrain',
      args: [['<node>', 'argument.node']],
      shared: 'nodes',
      examples: ['tranca undrain n1', 'tranca undrain 1', 'tranca undrain n1 && tranca promote n1'],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, _options: object, node: string) => {
      await context.withAdmin(async (admin) => {
        const member = await findMember(admin, node)
        await repeated(() => admin.request({ op: 'member.undrain', id: member.id }))
        const said = { id: member.id, name: member.name, drained: false }
        context.out.data(said, () => context.out.say('say.undrained', { node: member.name }))
      })
    },
  )
}

/** Plans or cancels a change of the leader. The cluster stores the plan, so this machine may be off at that time. */
async function plan(context: Context, { at, cancel = false }: PromoteOptions, node: string): Promise<void> {
  if (cancel && at !== undefined) throw complaint('onlyOne', { flags: '--at, --cancel' })
  const atMs = at === undefined ? 0 : parseComing('--at', at, context.io.now())
  await context.withAdmin(async (admin) => {
    const { id, name } = await findMember(admin, node)
    await repeated(() => admin.request({ op: 'leader.plan', id, atMs }))
    const words = { node: name, at: formatMoment(atMs) }
    context.out.data({ id, name, atMs }, () =>
      context.out.say(cancel ? 'say.planCanceled' : 'say.planned', words),
    )
    const obstacle = cancel ? undefined : obstacleOf(await admin.statusOfAll(), id)
    if (obstacle !== undefined)
      context.out.warn('say.planObstacle', { node: name, why: context.out.word(obstacle) })
  })
}

async function showPlans(context: Context): Promise<void> {
  const { out } = context
  const { members } = await context.ask({ op: 'member.list' })
  const plans = members.flatMap(({ id, leadAtMs, name }) => (leadAtMs ? [{ id, name, atMs: leadAtMs }] : []))
  out.data(plans, () => {
    if (plans.length === 0) return out.say('say.noPlans')
    out.table(
      ['node', 'leadsFrom'],
      plans.map(({ atMs, name }) => [name, formatMoment(atMs)]),
    )
  })
}

/** Refuses a malformed address before the cluster is changed, because nobody could reach a member that has it. */
function mustBeAddress(flag: string, text: string): void {
  const read = readAddress(text, {})
  if (typeof read === 'string')
    throw complaint('expected', { subject: `${flag}: ${JSON.stringify(text)}`, expected: read })
}

interface AddOptions {
  readonly id?: string
  readonly peer: string
  readonly client: string
}

export function addMember(kit: Kit, program: Command): void {
  const member = group(kit, program, 'member', 'help.member')
  leaf(
    kit,
    member,
    {
      name: 'list',
      help: 'help.member.list',
      shared: 'nodes',
      examples: [
        'tranca member list',
        'tranca member list -o json',
        'tranca member list --addresses 10.0.0.1:5555',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    showMembers,
  )
  leaf(
    kit,
    member,
    {
      name: 'set',
      help: 'help.member.set',
      args: [['<node>', 'argument.node']],
      options: [
        ['--place <name>', 'option.place'],
        ['--no-place', 'option.noPlace'],
        ['--witness', 'option.witness'],
        ['--no-witness', 'option.noWitness'],
        ['--preferred', 'option.preferred'],
        ['--no-preferred', 'option.noPreferred'],
      ],
      shared: 'nodes',
      examples: [
        'tranca member set n1 --place room-a --preferred',
        'tranca member set n3 --place cloud --witness',
        'tranca member set n1 --no-preferred',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    declare,
  )
  const add = leaf(
    kit,
    member,
    {
      name: 'add',
      help: 'help.member.add',
      args: [['<name>', 'argument.name']],
      options: [
        ['--peer <address>', 'option.peer'],
        ['--client <address>', 'option.client'],
        ['--id <number>', 'option.id'],
      ],
      shared: 'nodes',
      examples: [
        'tranca member add n4 --peer 10.0.0.4:5655 --client 10.0.0.4:5555',
        'tranca member add n4 --id 4 --peer 10.0.0.4:5655 --client 10.0.0.4:5555',
        'tranca member add n4 --peer 10.0.0.4:5655 --client 10.0.0.4:5555 && tranca member promote n4',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, options: AddOptions, name: string) => {
      mustBeAddress('--peer', options.peer)
      mustBeAddress('--client', options.client)
      await context.withAdmin(async (admin) => {
        const wanted = wholeNumber('--id', options.id, 1, wireLimits.memberIdMax)
        const { peer, client } = options
        const id = await addLearner(admin, { name, peer, client }, wanted)
        const said = { id, name, peer, client }
        context.out.data(said, () => context.out.say('say.added', { node: name, id }))
      })
    },
  )
  for (const flag of ['--peer', '--client'])
    add.options.find((option) => option.long === flag)!.makeOptionMandatory()
  leaf(
    kit,
    member,
    {
      name: 'promote',
      help: 'help.member.promote',
      args: [['<node>', 'argument.node']],
      shared: 'nodes',
      examples: ['tranca member promote n4', 'tranca member promote 4', 'tranca member promote n4 -o json'],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, _options: object, node: string) => {
      await context.withAdmin(async (admin) => {
        const { id, name } = await findMember(admin, node)
        await admin.request({ op: 'member.promote', id })
        context.out.data({ id, name }, () => context.out.say('say.memberPromoted', { node: name }))
      })
    },
  )
  leaf(
    kit,
    member,
    {
      name: 'remove',
      help: 'help.member.remove',
      args: [['<node>', 'argument.node']],
      options: [
        ['-y, --yes', 'option.yes'],
        ['--force', 'option.removeForce'],
      ],
      shared: 'nodes',
      examples: [
        'tranca member remove n4 --yes',
        'tranca member remove 4 -y',
        'tranca drain n1 && tranca member remove n1 --yes',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, options: { force?: boolean; yes?: boolean }, node: string) => {
      await context.withAdmin(async (admin) => {
        const { id, name } = await findMember(admin, node)
        if (!options.yes) throw usage(context.texts.get('say.removeAsk', { node: name }))
        if (!options.force && !(await mayStop(context, admin, { id, name }, { isForever: true }))) {
          throw new Exit(exitCodes.refused)
        }
        await admin.request({ op: 'member.remove', id })
        context.out.data({ id, name }, () => context.out.say('say.removed', { node: name }))
        const remaining = factsOf(await admin.statusOfAll())?.best.members ?? []
        const count = remaining.filter((each) => each.role === 'voter' && each.id !== id).length
        if (count > 0 && count < SAFE_MIN) context.out.warn('say.fewRemain', { count })
      })
    },
  )
  addInvite(kit, member)
  addMove(kit, member)
}

async function showMembers(context: Context): Promise<void> {
  const { out } = context
  const { members } = await context.ask({ op: 'member.list' })
  const declared = (['place', 'witness', 'preferred'] as const).filter((field) =>
    members.some((each) => each[field]),
  )
  out.data(members, () => {
    out.table(
      ['id', 'name', 'client', 'peer', 'drained', 'starts', ...declared],
      members.map((each) => [
        each.id,
        each.name,
        each.client,
        each.peer,
        out.yesNo(each.drained),
        each.starts,
        ...declared.map((field) =>
          field === 'place' ? each.place || undefined : out.yesNo(each[field] === true),
        ),
      ]),
    )
  })
}

interface SetOptions {
  readonly place?: string | false
  readonly witness?: boolean
  readonly preferred?: boolean
}

async function declare(context: Context, options: SetOptions, node: string): Promise<void> {
  const { place: given, preferred, witness } = options
  if ((given ?? witness ?? preferred) === undefined) throw complaint('nothingToSet')
  if (witness && preferred) throw complaint('onlyOne', { flags: '--witness, --preferred' })
  const declared = {
    ...(given !== undefined && { place: given === false ? '' : checkName('--place', given) }),
    ...(witness !== undefined && { witness }),
    ...(preferred !== undefined && { preferred }),
  }
  await context.withAdmin(async (admin) => {
    const { id } = await findMember(admin, node)
    await repeated(() => admin.request({ op: 'member.declare', id, ...declared }))
  })
  await showMembers(context)
}

/** Returns true if the cluster would keep working without the member. Otherwise it prints the reasons. */
async function mayStop(
  { out, texts }: Context,
  admin: Admin,
  member: Pick<Member, 'id' | 'name'>,
  options: { readonly isForever?: boolean; readonly saysAll?: boolean } = {},
): Promise<boolean> {
  const facts = factsOf(await admin.statusOfAll())
  const findings = facts === undefined ? [] : checkBeforeStop(facts, member, options)
  const troubles = findings.filter(({ severity }) => severity === 'bad')
  for (const trouble of troubles) out.warn('say.finding', { text: findingText(trouble, texts) })
  if (troubles.length > 0) return false
  if (options.saysAll)
    for (const finding of findings) out.say('say.finding', { text: findingText(finding, texts) })
  return true
}

/** Finds a member by its name, or else by its id. */
async function findMember(admin: Admin, node: string): Promise<Member> {
  const { members } = await admin.request({ op: 'member.list' })
  const found = members.find((each) => each.name === node) ?? members.find((each) => String(each.id) === node)
  if (found !== undefined) return found
  throw unknownMember(node, members)
}

/**
 * Awaits a request, and ignores an unknown outcome.
 * The answer may be lost when the leader changes, so the caller checks the result in the cluster.
 */
async function settled(request: Promise<unknown>): Promise<void> {
  try {
    await request
  } catch (error) {
    if (!(error instanceof OutcomeUnknownError)) throw error
  }
}

/** Returns true if a handover has timed out. The old leader still leads, and the new one may only have been busy. */
function hasStayed(error: unknown): error is RefusedError {
  return error instanceof RefusedError && error.code === 'transferFailed'
}

/**
 * Drains a member, and retries a failed handover.
 * It does not retry if the leader has found no successor, because each request adds a line to the history.
 */
export async function drain(
  context: Context,
  admin: Admin,
  { id, name }: Pick<Member, 'id' | 'name'>,
  forMs: number,
): Promise<void> {
  try {
    await repeated(
      () => admin.request({ op: 'member.drain', id, forMs }),
      (error) => error instanceof OutcomeUnknownError || (hasStayed(error) && error.detail.to !== 0),
    )
  } catch (error) {
    if (hasStayed(error)) {
      await warnOfFaults(context, admin)
      context.out.warn('say.staysDrained', { node: name })
    }
    throw error
  }
}

async function warnOfFaults(context: Context, admin: Admin): Promise<void> {
  const facts = factsOf(await admin.statusOfAll())
  if (facts === undefined) return
  for (const text of faultLines(context, faultsOf(facts))) context.out.warn('say.finding', { text })
}

/** Waits until the cluster has a leader that `isRight` accepts, and returns its id. */
async function awaitLeader(
  context: Context,
  admin: Admin,
  member: Member,
  isRight: (id: number) => boolean,
): Promise<number> {
  const untilMs = performance.now() + context.timeoutMs
  for (;;) {
    const reports = await admin.statusOfAll()
    const newest = reports.flatMap((report) => (report.ok ? [report.status] : [])).toSorted(byTerm)
    const leader = newest.find((status) => status.role === 'leader')
    if (leader !== undefined && isRight(leader.node)) return leader.node
    if (performance.now() >= untilMs) {
      const message = `leadership did not move within ${context.timeoutMs} ms`
      throw new CliError('transferFailed', message, { to: member.name })
    }
    await delay(LEADER_POLL_MS)
  }
}

function byTerm(one: { readonly term: number }, other: { readonly term: number }): number {
  return other.term - one.term
}

/** Throws the error of a failed promotion. If the member lacks a hardlock proof, it first asks the member why. */
export async function explainHardlock(
  context: Context,
  admin: Admin,
  { member, error }: { member: Pick<Member, 'id' | 'name'>; error: unknown },
): Promise<never> {
  if (!(error instanceof RefusedError) || error.code !== 'noHardlock') throw error
  const reports = await admin.statusOfAll()
  const answered = reports.flatMap((report) => (report.ok ? [report.status] : []))
  const leader = answered.find((status) => status.role === 'leader')
  const said = answered.find((status) => status.node === member.id)
  const facts = factsOf(reports)
  const isCutOff = (facts ? cutLines(facts) : []).some(({ ends, third }) =>
    ends.every(({ id }) => id === member.id || id === third.leader?.node),
  )
  const found = isCutOff
    ? { trouble: 'cutOff', sinceMs: undefined }
    : leader && mayLead(leader, member.id, said)
  const why = troubleText(context, found ?? {})
  const detail = { node: member.name, why, trouble: found?.trouble, sinceMs: found?.sinceMs }
  throw new CliError('notProved', error.message, detail)
}
