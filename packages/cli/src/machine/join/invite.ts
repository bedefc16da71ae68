import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fingerprintOf } from '@tranca/certificates'
import type { Admin } from '@tranca/client'
import { parseAddress } from '@tranca/client/internal'
import { factsOf } from '@tranca/health'
import type { Config } from '@tranca/node'
import { isWildcard } from '@tranca/protocol'
import { readText } from '@tranca/tool/saved-file'
import { parseDocument } from 'yaml'
import { checkName, hostList } from '../../certified-members.ts'
import type { Context } from '../../context.ts'
import { CliError, usage } from '../../errors.ts'
import { rewriteFile } from '../../given-files.ts'
import { mustPermit, signerOf } from '../authority-folder.ts'
import { readClusterSettings } from '../cluster-settings.ts'
import { declaredOf, listenerOf, type Member, memberAt, movedTo, setMembers } from '../configuration.ts'
import { noteInHistory } from '../history-note.ts'
import { addLearner } from '../new-member.ts'
import { parseUnwritten } from '../plan.ts'
import { connectedTo, reloadMember, startTask } from '../service.ts'
import { connectionText } from '../writer.ts'
import { askEndpoint } from './client.ts'
import { Invitations } from './invitations.ts'
import { joinLimits } from './messages.ts'
import { formatToken, type JoinToken, PIN_SIZE, SECRET_SIZE } from './token.ts'

const START_MS = 60_000
const POLL_MS = 100

/** A member to invite. `host` is given for a new member, or for one whose new machine has another address. */
interface Wanted {
  readonly name: string
  readonly host?: string | undefined
}

export interface Invited {
  readonly name: string
  readonly host: string
  readonly token: string
  readonly endsMs: number
}

/**
 * Issues a join token for each member, and returns once this machine accepts the tokens.
 * New members are added to the cluster as learners first.
 */
export async function invite(
  context: Context,
  folder: string,
  wanted: readonly Wanted[],
): Promise<Invited[]> {
  const { config, secrets } = await readClusterSettings(context, folder)
  await mustPermit(
    secrets.authority,
    wanted.flatMap(({ host }) => host ?? []),
  )
  const { generations, members } = await connectedTo(context, folder, config).withAdmin((admin) =>
    membersWith(context, admin, { folder, self: config.id, wanted }),
  )
  const host = parseAddress(members.find(({ id }) => id === config.id)!.peer).host
  const pin = fingerprintOf(signerOf(secrets.authority).cert).slice(0, 2 * PIN_SIZE)
  const endsMs = context.io.now() + joinLimits.tokenMs
  const invitations = new Invitations(folder)
  const given = wanted.map(({ name }) => {
    const { id, peer } = members.find((member) => member.name === name)!
    const token = { host, pin, secret: randomBytes(SECRET_SIZE).toString('hex'), endsMs }
    invitations.add(token.secret, { id, members, generation: generations.get(id), endsMs, isUsed: false })
    return { name, host: parseAddress(peer).host, token }
  })
  await openEndpoint(folder, given[0]!.token, endpointHost(config, host))
  for (const { name } of given) await noteInHistory(context, folder, { kind: 'member.invited', name })
  return given.map(({ token, ...member }) => ({ ...member, token: formatToken(token), endsMs }))
}

/** Returns the host at which a member listens for joining machines: its peer wildcard if it has one, else `host`. */
export function endpointHost({ listen: { peer } }: Config, host: string): string {
  return peer !== undefined && isWildcard(peer) ? listenerOf(peer).host : host
}

export function showInvitations({ out }: Context, invitations: readonly Invited[]): void {
  if (invitations.length > 0) out.say('say.invited')
  for (const { host, name, token } of invitations) out.raw(`${name}, ${host}:\n  tranca join ${token}\n`)
}

/**
 * Adds the invited members to the cluster and to this machine's files, and returns the new list of members.
 * A machine that replaces another one gets the next generation.
 */
async function membersWith(
  context: Context,
  admin: Admin,
  { folder, self, wanted }: { folder: string; self: number; wanted: readonly Wanted[] },
): Promise<{ members: Member[]; generations: Map<number, number> }> {
  const { texts } = context
  const listed = await admin.request({ op: 'member.list' })
  const running = factsOf(await admin.statusOfAll())?.best.members.filter(({ alive }) => alive) ?? []
  const members: Member[] = listed.members.map(({ id, name, peer, client, ...rest }) => ({
    id,
    name,
    peer,
    client,
    ...declaredOf(rest),
  }))
  const known = members.length
  for (const { host, name } of wanted) {
    const at = members.findIndex((member) => member.name === name)
    const member = members[at]
    if (member?.id === self || running.some((each) => each.name === name))
      throw new CliError('memberRuns', `${name} runs`, { name })
    if (host === undefined) {
      if (member !== undefined) continue
      throw usage(
        texts.get('say.inviteUnknown', { name, names: members.map((each) => each.name).join(', ') }),
      )
    }
    if (member !== undefined) members[at] = movedTo(host, member)
    else members.push(memberAt({ id: Math.max(...members.map(({ id }) => id)) + 1, name, host }))
  }
  const file = join(folder, 'node.yml')
  const document = parseDocument(readText(file))
  // Validate the new list before the cluster is changed. This refuses two members at one address.
  setMembers(document, members)
  await parseUnwritten(document.toString(), file)
  for (const [at, { name, peer, client }] of members.entries())
    if (at >= known) members[at] = { id: await addLearner(admin, { name, peer, client }), name, peer, client }
  if (wanted.some(({ host }) => host !== undefined)) {
    setMembers(document, members)
    rewriteFile(file, document.toString({ lineWidth: 0 }))
    rewriteFile(
      join(folder, 'connection.json'),
      connectionText(
        members.map(({ client }) => client),
        folder,
      ),
    )
  }
  if (members.length > known) await reloadMember(context, folder)
  const generations = listed.members.flatMap(({ generation, id, starts }) =>
    generation === undefined || starts === 0 ? [] : [[id, generation + 1] as const],
  )
  return { members, generations: new Map(generations) }
}

/** Starts the process that answers joining machines, unless that of an earlier invitation still runs. */
async function openEndpoint(folder: string, token: JoinToken, host: string): Promise<void> {
  const untilMs = performance.now() + START_MS
  for (let isStarted = false; ; isStarted = true) {
    try {
      return void (await askEndpoint(token, 'preview'))
    } catch (error) {
      // The token may be canceled already, because a machine with the set-up secret has fetched a newer one.
      const isUnknown = error instanceof CliError && error.code === 'joinTokenUnknown'
      if (isUnknown && new Invitations(folder).find(token.secret) === undefined) return
      const isClosed = error instanceof CliError && error.detail.reason === 'ECONNREFUSED'
      if (!isClosed || performance.now() >= untilMs) throw error
    }
    if (!isStarted) await startTask(folder, 'invite', ['member', 'invite', host, '--serve', '--dir', folder])
    await delay(POLL_MS)
  }
}

/** Parses the members to invite, such as `n2` and `n4=10.0.0.4`. */
export function wantedOf({ texts }: Context, words: readonly string[]): Wanted[] {
  const items = words.flatMap((word) => word.split(','))
  const wanted = items.map((item) => {
    const [name = '', ...rest] = item.split('=')
    return { name: checkName('<members>', name), host: hostList('<members>', rest.join('='))[0] }
  })
  const twice = wanted.find(({ name }, at) => wanted.findIndex((each) => each.name === name) !== at)
  if (twice !== undefined) throw usage(texts.get('say.inviteTwice', { name: twice.name }))
  return wanted
}
