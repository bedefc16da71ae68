import { resolve } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fingerprintOf, memberFiles } from '@tranca/certificates'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import { parseDuration } from '../durations.ts'
import { CliError } from '../errors.ts'
import { INSTALLED } from '../installed.ts'
import {
  authorityRoom,
  type KeptAuthority,
  newKeptAuthority,
  openAuthority,
  permitOf,
  permitOption,
} from '../machine/authority-folder.ts'
import { noteInHistory } from '../machine/history-note.ts'
import { clientsOf, unfinished, withoutNext } from '../machine/renewal/authority-change.ts'
import { hostsInUse, hostsShown } from '../machine/renewal/hosts-in-use.ts'
import { updateMember } from '../machine/renewal/member-certificates.ts'
import { offerFor, readNotice } from '../machine/renewal/notice.ts'
import { type Renewal, renewMember } from '../machine/renewal/renew-member.ts'
import type { MemberReport } from '../machine/renewal/survey.ts'

const WAIT = '5m'
const LOOK_MS = 1_000

interface ChangeOptions {
  readonly dir?: string
  readonly wait?: string
  readonly yes?: boolean
  readonly force?: boolean
  readonly permit?: string
}

export function addAuthority(kit: Kit, cert: Command): void {
  const authority = group(kit, cert, 'authority', 'help.cert.authority')
  const options = [
    ['--wait <duration>', 'option.authorityWait', WAIT],
    ['--dir <folder>', 'option.initDir', INSTALLED.config],
  ] as const
  const exits = ['ok', 'refused', 'usage', 'unreachable', 'timeout'] as const
  leaf(
    kit,
    authority,
    {
      name: 'begin',
      help: 'help.cert.authority.begin',
      options: [permitOption, ...options],
      shared: 'output',
      examples: [
        'tranca cert authority begin',
        'tranca cert authority begin --permit 192.168.0.0/16,dr.example.com',
        'tranca cert authority begin --wait 10m -o json',
      ],
      exits,
    },
    begin,
  )
  leaf(
    kit,
    authority,
    {
      name: 'finish',
      help: 'help.cert.authority.finish',
      options: [['-y, --yes', 'option.yes'], ['--force', 'option.authorityForce'], ...options],
      shared: 'output',
      examples: [
        'tranca cert authority finish',
        'tranca cert authority finish --yes',
        'tranca cert authority finish --yes --force',
      ],
      exits,
    },
    finish,
  )
}

/**
 * Begins a change of the certificate authority. If one is under way, its new authority is offered to the members again,
 * because a member may have been replaced since.
 */
async function begin(context: Context, options: ChangeOptions): Promise<void> {
  const permit = permitOf(options)
  const { io, out } = context
  const config = resolve(options.dir ?? INSTALLED.config)
  const waitMs = parseDuration(options.wait ?? WAIT)
  const { kept, members } = await look(context, config)
  const notices = members.map(({ certificates }) => readNotice(certificates?.renewal, kept))
  const current = fingerprintOf(kept.current.cert)
  refuse('AUTHORITY_MEMBERS_ABSENT', namesOf(members.filter((_, at) => notices[at]?.current !== current)))
  const { ca, certs } = memberFiles(config)
  const { permitsAll, scopeAfter } = await authorityRoom()
  const { cluster } = await openAuthority(certs)
  if (kept.next !== undefined && !permitsAll(kept.next.cert, permit)) refuse('AUTHORITY_CHANGING', permit)
  const scope = scopeAfter(kept.current.cert, { hosts: await hostsInUse(config, kept, members), permit })
  const next = kept.next ?? (await newKeptAuthority(cluster, io.now(), scope)).current
  const offers = notices.map((notice) => offerFor(notice!, next.key))
  await updateMember(config, { kept, wanted: { ...kept, next, offers }, nowMs: io.now() })
  if (kept.next === undefined) await noteInHistory(context, config, { kind: 'authority.begun' })
  const done = await waitFor(context, { config, waitMs }, withoutNext)
  out.data(resultOf(done), () => {
    out.say('say.authorityBegun', { names: namesOf(done.members).join(', '), ca, certs })
    const clients = clientsOf(kept.current.cert, done.members)
    if (clients.length > 0) out.say('say.authorityClients', { names: clients.join(', ') })
  })
}

async function finish(context: Context, options: ChangeOptions): Promise<void> {
  const { io, out, texts } = context
  const config = resolve(options.dir ?? INSTALLED.config)
  const waitMs = parseDuration(options.wait ?? WAIT)
  const { kept, members } = await look(context, config)
  const { current, isSwitched, next } = kept
  if (next !== undefined && isSwitched !== true) {
    refuse('AUTHORITY_MEMBERS_BEHIND', withoutNext(kept, members))
    const { hostsOutside } = await authorityRoom()
    const shown = await hostsShown(kept, members)
    refuse('AUTHORITY_TOO_NARROW', hostsOutside(next.cert, shown))
    const clients = clientsOf(current.cert, members)
    if (options.force !== true) refuse('AUTHORITY_CLIENTS_BEHIND', clients)
    if (clients.length > 0) out.warn('say.authorityClients', { names: clients.join(', ') })
    await confirm(context, texts.get('say.authorityAsk', { ca: memberFiles(config).ca }), options.yes)
    const wanted: KeptAuthority = { version: 1, current, next, isSwitched: true }
    await updateMember(config, { kept, wanted, nowMs: io.now() })
    await noteInHistory(context, config, { kind: 'authority.finished' })
  }
  const done = await waitFor(context, { config, waitMs }, unfinished)
  out.data(resultOf(done), () => {
    out.say(next === undefined ? 'say.authorityNoChange' : 'say.authorityFinished')
  })
  out.warn('say.authorityRecovery')
}

async function look(context: Context, config: string): Promise<Renewal> {
  const renewal = await renewMember(context, config)
  if (renewal.members.length > 0) return renewal
  throw new CliError('unreachable', 'no node answered', { lines: context.texts.get('say.startNodes') })
}

/** Waits until `behind` names no member. Meanwhile it takes this member's steps of the authority change. */
async function waitFor(
  context: Context,
  { config, waitMs }: { readonly config: string; readonly waitMs: number },
  behind: (kept: KeptAuthority, members: readonly MemberReport[]) => string[],
): Promise<Renewal> {
  const untilMs = performance.now() + waitMs
  for (let said = ''; ; await pause(LOOK_MS)) {
    const renewal = await look(context, config)
    const late = behind(renewal.kept, renewal.members)
    if (late.length === 0) return renewal
    if (performance.now() >= untilMs) refuse('AUTHORITY_WAITING', late)
    const names = late.join(', ')
    if (names !== said) context.out.say('say.authorityWaiting', { names })
    said = names
  }
}

function refuse(code: `AUTHORITY_${string}`, all: readonly string[]): void {
  const names = all.join(', ')
  if (all.length > 0) throw new CliError(code, `${code}: ${names}`, { names })
}

function namesOf(members: readonly MemberReport[]): string[] {
  return members.map(({ name }) => name)
}

function resultOf({ kept, members }: Renewal): object {
  const { current, next } = kept
  return {
    authority: fingerprintOf(current.cert),
    next: next && fingerprintOf(next.cert),
    members: namesOf(members),
  }
}
