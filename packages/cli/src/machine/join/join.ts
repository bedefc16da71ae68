import { randomBytes } from 'node:crypto'
import { join, resolve } from 'node:path'
import type { Config } from '@tranca/node'
import { z } from 'zod'
import type { Context } from '../../context.ts'
import { formatMoment } from '../../durations.ts'
import { CliError, usage } from '../../errors.ts'
import { INSTALLED } from '../../installed.ts'
import { checkMachine } from '../checks.ts'
import { type Declared, declaredOf, ownMemberOf } from '../configuration.ts'
import { tellDevices } from '../hardlocks.ts'
import type { MachineOptions } from '../options.ts'
import { planMachine } from '../plan.ts'
import { digestOf, Progress } from '../progress.ts'
import { startMember } from '../service.ts'
import { askEndpoint } from './client.ts'
import { declareOwn } from './declare-own.ts'
import { memberSchema } from './messages.ts'
import { repeatedJoin } from './repeat.ts'
import { type JoinToken, parseToken } from './token.ts'

const CLAIM_BYTES = 16
/** The most that a joining machine's clock may differ from the member's, because it dates its own certificate. */
const CLOCK_DIFFERENCE_MAX_MS = 86_400_000

export interface JoinOptions extends MachineOptions {
  readonly dir?: string
  readonly place?: string
  readonly witness?: boolean
}

const notesSchema = z.object({
  claim: z.string(),
  /** Digests of the token and the options, by which a repeated `tranca join` is recognized. */
  line: z.object({ token: z.string(), options: z.string() }),
  declared: memberSchema.pick({ place: true, witness: true }).optional(),
})

type Notes = z.infer<typeof notesSchema>

/** Runs `tranca join`. Repeating the same command on a member changes nothing. */
export async function joinCluster(context: Context, options: JoinOptions, given?: string): Promise<void> {
  const { out } = context
  const folder = resolve(options.dir ?? INSTALLED.config)
  const isRepeated = given !== undefined && new Progress(context, folder, 'join', notesSchema).isFinished
  const config = isRepeated
    ? await repeatedJoin(context, folder, tokenOf(context, given), options)
    : await becomeMember(context, options, given)
  const { client, id, name, peer } = ownMemberOf(config)
  const { cluster, hardlock } = config
  out.data(
    { changed: !isRepeated, cluster, id, name, peer, client, folder, hardlocks: hardlock.devices },
    () => {
      if (isRepeated) out.say('setup.unchanged', { name, cluster })
    },
  )
}

/** Makes this machine the member that the token is for, or finishes a join that was interrupted. */
export async function becomeMember(context: Context, options: JoinOptions, given?: string): Promise<Config> {
  const { io, out, texts } = context
  const folder = resolve(options.dir ?? INSTALLED.config)
  const progress = new Progress(context, folder, 'join', notesSchema)
  progress.mustBeOpen()
  const { isWritten, notes } = progress
  const declared = { ...notes?.declared, ...declaredOf(options) }
  const own = digestOf([options.data, options.interface, options.tpm])
  if (given !== undefined || !isWritten) {
    const token = tokenOf(context, given ?? (await io.askSecret?.(texts.get('say.ask.token'))))
    const line = { token: digestOf(token.secret), options: own }
    if (!isWritten) await install(context, { ...options, declared, folder, line, progress, token })
    else if (line.token !== notes?.line.token) throw progress.otherLine()
  }
  const hasOptions = (options.data ?? options.interface ?? options.tpm) !== undefined
  if (isWritten && hasOptions && own !== notes?.line.options) throw progress.otherLine()
  if (isWritten) out.say('say.resuming')
  await startMember(context, folder)
  const { loadConfig } = await import('@tranca/node')
  const config = loadConfig(join(folder, 'node.yml'))
  const { name } = ownMemberOf(config)
  await declareOwn(context, folder, config, declared)
  out.say('say.joinedCluster', { name, cluster: config.cluster })
  if (out.form !== 'json') tellDevices(context, name, config)
  progress.end()
  return config
}

function tokenOf({ texts }: Context, text = ''): JoinToken {
  // Remove white space from the token, because terminals and mail programs break long lines.
  const token = parseToken(text.replace(/\s/g, ''))
  if (token === undefined) throw usage(texts.get('say.tokenDamaged'))
  return token
}

interface Installation extends MachineOptions {
  readonly declared: Declared
  readonly folder: string
  readonly line: Notes['line']
  readonly progress: Progress<Notes>
  readonly token: JoinToken
}

/** Checks this machine, redeems the join token, and writes the member. A failed check leaves the token unused. */
async function install(
  context: Context,
  { declared, line, progress, token, ...options }: Installation,
): Promise<void> {
  const { io, out, texts } = context
  const claim = progress.notes?.claim ?? randomBytes(CLAIM_BYTES).toString('hex')
  const { nowMs, ...offer } = await askEndpoint(token, 'preview', claim).catch((error: unknown) => {
    // The inviting member stops listening when its last token expires, so report an expired token then.
    const isClosed = error instanceof CliError && error.code === 'joinUnreachable'
    throw isClosed && io.now() >= token.endsMs
      ? new CliError('joinTokenExpired', 'the token has expired')
      : error
  })
  if (Math.abs(nowMs - io.now()) > CLOCK_DIFFERENCE_MAX_MS)
    throw usage(texts.get('say.joinClock', { here: formatMoment(io.now()), there: formatMoment(nowMs) }))
  const members = offer.members.map((member) =>
    member.id === offer.id ? { ...member, ...declared } : member,
  )
  const machine = await planMachine(context, { ...options, ...offer, members })
  const { cluster, data, id } = machine.config
  // The token is not part of the run's identity, so an interrupted join can be finished with a newer token.
  const identity = { cluster, data, id }
  progress.mustOwn(machine, identity)
  await checkMachine(context, machine)
  const { repairNode } = await import('@tranca/node')
  if (progress.notes !== undefined) out.say('say.resuming')
  await progress.begin(identity, { claim, line, declared }, data)
  const secrets = await askEndpoint(token, 'redeem', claim)
  // `repairNode` makes an empty data directory that never founds a cluster, and votes only once it has caught up.
  await progress.install(machine, secrets, () => repairNode(machine.config))
}
