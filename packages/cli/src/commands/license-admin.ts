import type { RequestOf } from '@tranca/client'
import { hasRoomAfter } from '@tranca/license-key/internal'
import { limits as wireLimits } from '@tranca/protocol'
import { printable } from '@tranca/tool'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import { formatDuration, formatMoment, parseDuration } from '../durations.ts'
import { CliError, complaint } from '../errors.ts'
import { collectFor } from '../lists.ts'
import { wholeNumber } from '../numbers.ts'
import { rowLimit, warnOfMore } from '../pages.ts'
import { type HolderOptions, holdersWanted, installationOf, productOf } from './license-options.ts'
import { addLicenseRules } from './license-rules.ts'

const GRANT_MAX = 999_999_999_999_999

export function addLicenseAdmin(kit: Kit, license: Command): void {
  leaf(
    kit,
    license,
    {
      name: 'metric',
      help: 'help.license.metric',
      args: [
        ['<product>', 'argument.product'],
        ['<value>', 'argument.metric'],
      ],
      options: [
        ['--company <code>', 'option.licenseCompany'],
        ['--installation <type>', 'option.installation', 'production'],
      ],
      shared: 'namespace',
      examples: [
        'tranca license metric 4177 480 --company 01',
        'tranca license metric 4177 12 --installation development',
        'tranca license metric 4177 480 -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    metric,
  )
  addLicenseRules(kit, license)
  leaf(
    kit,
    license,
    {
      name: 'named',
      help: 'help.license.named',
      options: [
        ['--product <number>', 'option.product'],
        ['--user <name>', 'option.user'],
        ['--limit <count>', 'option.limit', '1000'],
      ],
      shared: 'nodes',
      examples: [
        'tranca license named',
        'tranca license named --product 4016',
        'tranca license named --user ana -o json',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    named,
  )
  for (const name of ['assign', 'unassign'] as const) {
    leaf(
      kit,
      license,
      {
        name,
        help: `help.license.${name}`,
        args: [
          ['<product>', 'argument.product'],
          ['<user>', 'argument.user'],
        ],
        options: [['--installation <type>', 'option.installation', 'production']],
        shared: 'namespace',
        examples: [
          `tranca license ${name} 4016 ana`,
          `tranca license ${name} 4016 ana --installation homologation`,
          `tranca license ${name} 4017 bia -o json`,
        ],
        exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
      },
      name === 'assign' ? assign : unassign,
    )
  }
  leaf(
    kit,
    license,
    {
      name: 'release',
      help: 'help.license.release',
      args: [['<grant>', 'argument.grant']],
      options: [
        ['--reason <text>', 'option.reason'],
        ['--cool-down <duration>', 'option.coolDown', '0s'],
        ['-y, --yes', 'option.yes'],
      ],
      shared: 'namespace',
      examples: [
        "tranca license release 812 --reason 'left for the day' --yes",
        "tranca license release 812 --reason 'stuck process' --cool-down 10m --yes",
        "tranca license release 812 --reason 'left for the day' --yes -o json",
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    release,
  )
}

type OfInstallation = { readonly installation?: string }

async function assign(context: Context, options: OfInstallation, text: string, user: string): Promise<void> {
  const product = productOf('<product>', text)
  const request = { op: 'license.assign', product, user } as const
  const result = await inInstallation(context, options.installation, request)
  context.out.data({ product, user, ...result }, () => {
    context.out.say('say.assigned', { product, user, ...result })
  })
}

async function unassign(
  context: Context,
  options: OfInstallation,
  text: string,
  user: string,
): Promise<void> {
  const product = productOf('<product>', text)
  const installation = installationOf(options.installation) ?? 'production'
  const look = async () => {
    const request = { op: 'license.named', product, installation, user, limit: 1 } as const
    return (await context.ask(request)).named[0]
  }
  const before = await look()
  const request = { op: 'license.unassign', product, user } as const
  const result = await inInstallation(context, installation, request)
  // The user had no unit. Report that, so that a mistyped name does not look like success.
  if (before === undefined) throw new CliError('unknownNamed', `${user} has no unit`, { product, user })
  const { freeInMs, grants = 0 } = (await look()) ?? {}
  const { products } = await context.ask({ op: 'license.list', installation })
  const pool = products.find((each) => each.product === product)
  const isKept = freeInMs !== undefined || grants > 0
  const hasRoom = pool !== undefined && hasRoomAfter(pool, Number(isKept))
  const key = !hasRoom ? 'over' : freeInMs !== undefined ? 'waits' : grants > 0 ? 'inUse' : 'free'
  const wait = freeInMs === undefined ? undefined : formatDuration(freeInMs)
  context.out.data({ product, user, ...result, ...(freeInMs !== undefined && { freeInMs }) }, () => {
    context.out.say(`say.unassigned.${key}`, { product, user, wait, ...result })
  })
}

async function named(context: Context, options: HolderOptions): Promise<void> {
  const { out } = context
  const limit = rowLimit(options.limit)
  const wanted = holdersWanted(options)
  const { rows, total } = await context.withAdmin((admin) =>
    collectFor(context)(admin, { op: 'license.named', ...wanted }, 'named', { limit }),
  )
  out.data(rows, () => {
    out.table(
      ['product', 'name', 'installation', 'user', 'assigned', 'grants', 'since', 'freeIn'],
      rows.map((each) => [
        each.product,
        each.name,
        out.word(each.installation),
        each.user,
        out.word(each.assigned ? 'yes' : 'no'),
        each.grants,
        formatMoment(each.sinceMs),
        each.freeInMs === undefined ? undefined : formatDuration(each.freeInMs),
      ]),
    )
  })
  warnOfMore(out, limit, total)
}

async function metric(
  context: Context,
  options: { installation?: string; company?: string },
  productText: string,
  valueText: string,
): Promise<void> {
  const product = productOf('<product>', productText)
  const value = wholeNumber('<value>', valueText, 0, wireLimits.metricMax)!
  const { company } = options
  const result = await inInstallation(context, options.installation, {
    op: 'license.metric',
    product,
    value,
    ...(company === undefined ? {} : { company }),
  })
  const { sum: now = result.value, limit } = result
  context.out.data({ product, ...result }, () =>
    context.out.say('say.metric', { product, value: now, limit }),
  )
}

/** Sends one request in a session of the given installation type, because metrics and named users belong to a type. */
async function inInstallation<
  R extends { readonly op: 'license.metric' | 'license.assign' | 'license.unassign' },
>(context: Context, installationText: string | undefined, request: R & RequestOf<R['op']>) {
  const installation = installationOf(installationText) ?? 'production'
  const { timeoutMs: deadlineMs } = context
  return context.withSession((session) => session.request<R['op']>(request, { deadlineMs }), { installation })
}

interface ReleaseOptions {
  readonly reason?: string
  readonly coolDown?: string
  readonly yes?: boolean
}

async function release(context: Context, options: ReleaseOptions, grantText: string): Promise<void> {
  const { out } = context
  const grant = wholeNumber('<grant>', grantText, 1, GRANT_MAX)!
  const { reason } = options
  if (reason === undefined || reason === '') throw complaint('noReleaseReason')
  const coolDownMs = parseDuration(options.coolDown ?? '0s')
  const seen = options.yes ? undefined : await confirmRelease(context, grant)
  const deadlineMs = context.timeoutMs
  const result = await context.withSession((session) =>
    session.request({ op: 'license.forceRelease', grant, coolDownMs, reason, seen }, { deadlineMs }),
  )
  out.data({ grant, ...result }, () => {
    out.say('say.grantReleased', { grant, ended: result.ended })
    if (result.staysInUse) out.say('say.unitStaysInUse')
  })
}

/**
 * Asks before a forced release, and shows whose unit it is and how many grants share it.
 * Returns what was shown, so that the cluster can refuse if it has changed.
 */
async function confirmRelease(context: Context, grant: number) {
  const { grants } = await context.ask({ op: 'license.grants', after: grant - 1, limit: 1 })
  const own = grants.find((one) => one.grant === grant)
  if (own === undefined)
    throw new CliError('unknownGrant', `there is no grant ${grant}`, { grant, name: grant })
  const { product, installation, unit, name, user, owner } = own
  const { rows } = await context.withAdmin((admin) =>
    collectFor(context)(admin, { op: 'license.grants', product }, 'grants'),
  )
  const others = rows.filter(
    (one) => one.grant !== grant && unit > 0 && one.unit === unit && one.installation === installation,
  )
  const seen = {
    grants: others.length + 1,
    latest: others.reduce((most, one) => Math.max(most, one.grant), grant),
  }
  const shown = { grant, user: printable(user || owner), product: printable(name), count: seen.grants }
  await confirm(context, context.texts.get('say.releaseAsk', shown), false)
  return seen
}
