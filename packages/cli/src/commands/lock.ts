import { holdersText } from '@tranca/messages'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { DetachableSession } from '../detached.ts'
import { formatDuration, formatMoment, parseDuration } from '../durations.ts'
import { CliError, complaint, usage } from '../errors.ts'
import { printList } from '../lists.ts'
import { refuseUnnamedNamespace } from '../numbering/other-namespaces.ts'
import { wholeNumber } from '../numbers.ts'
import { rowLimit, warnOfCut } from '../pages.ts'
import { type DetachedSession, forget, type HeldThing, mustRemember, readSessions } from '../state-file.ts'
import { type ForceOptions, takeAway } from './force.ts'
import { lockLeaf } from './lock-names.ts'
import { addLockRun } from './lock-run.ts'
import { queueTable } from './queue-table.ts'

interface AcquireOptions {
  readonly ttl?: string
  readonly wait?: string
  readonly shared?: boolean
  readonly owner?: string
}

interface TokenOption {
  readonly token?: string
}

type HeldLock = DetachedSession & { readonly held: Extract<HeldThing, { kind: 'lock' }> }

export function addLock(kit: Kit, program: Command): void {
  const lock = group(kit, program, 'lock', 'help.lock')
  leaf(
    kit,
    lock,
    {
      name: 'list',
      help: 'help.lock.list',
      options: [
        ['--prefix <text>', 'option.prefix'],
        ['--codes', 'option.codes'],
        ['--queued', 'option.queued'],
        ['--limit <count>', 'option.limit', '1000'],
      ],
      shared: 'namespace',
      examples: [
        'tranca lock list',
        'tranca lock list --prefix jobs. -o json',
        'tranca lock list --codes --namespace homologation',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    async (context, options: { prefix?: string; codes?: boolean; queued?: boolean; limit?: string }) => {
      const limit = rowLimit(options.limit)
      const prefix = options.prefix ?? ''
      if (options.codes && options.queued) throw usage(context.texts.get('say.codesHaveNoQueue'))
      await (options.codes
        ? listCodes(context, prefix, limit)
        : listLocks(context, prefix, limit, options.queued === true))
    },
  )
  lockLeaf(
    kit,
    lock,
    {
      name: 'get',
      help: 'help.lock.get',
      args: [['<name>', 'argument.name']],
      shared: 'namespace',
      examples: [
        'tranca lock get jobs.nightly',
        'tranca lock get MATA410 --company 01 --branch 0101',
        'tranca lock get SA1000001 -n homologation',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    async (context, _options: object, names) => {
      const { out, namespace } = context
      const name = names[0]!
      const found = await context.ask({ op: 'lock.get', namespace, name })
      out.data(found, () => {
        const untilMs = found.holders[0]?.untilMs
        out.table(
          [
            'holders',
            'client',
            'session',
            'mode',
            'token',
            'count',
            'since',
            ...(untilMs ? ['until' as const] : []),
          ],
          found.holders.map((holder) => [
            holder.owner,
            holder.client,
            holder.session,
            out.word(holder.mode),
            holder.token,
            holder.count,
            formatMoment(holder.sinceMs),
            ...(holder.untilMs ? [formatMoment(holder.untilMs)] : []),
          ]),
        )
        queueTable(context, found.queue)
      })
      warnOfCut(out, found.holders, found.holderCount)
      warnOfCut(out, found.queue, found.queueLength)
    },
  )
  lockLeaf(
    kit,
    lock,
    {
      name: 'acquire',
      help: 'help.lock.acquire',
      args: [['<names...>', 'argument.names']],
      options: [
        ['--ttl <duration>', 'option.ttl', '60s'],
        ['--wait <duration>', 'option.wait', '0s'],
        ['--shared', 'option.shared'],
        ['--owner <name>', 'option.owner'],
      ],
      shared: 'sessions',
      examples: [
        'tranca lock acquire month-end --ttl 5m',
        'tranca lock acquire MATA410 --company 01 --branch 0101',
        'tranca lock acquire stock.01 stock.02 --wait 30s',
        'tranca lock acquire report --shared -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    acquire,
  )
  lockLeaf(
    kit,
    lock,
    {
      name: 'release',
      help: 'help.lock.release',
      args: [['<names...>', 'argument.names']],
      options: [
        ['--token <number>', 'option.releaseToken'],
        ['--force', 'option.forceRelease'],
        ['--reason <text>', 'option.reason'],
        ['--session <number>', 'option.fromSession'],
      ],
      shared: 'sessions',
      examples: [
        'tranca lock release month-end',
        'tranca lock release stock.01 stock.02',
        'tranca lock release report --token 42',
        "tranca lock release month-end --force --token 42 --reason 'the report hangs'",
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    release,
  )
  lockLeaf(
    kit,
    lock,
    {
      name: 'downgrade',
      help: 'help.lock.downgrade',
      args: [['<names...>', 'argument.names']],
      options: [['--token <number>', 'option.token']],
      shared: 'sessions',
      examples: [
        'tranca lock downgrade month-end',
        'tranca lock downgrade stock.01 stock.02',
        'tranca lock downgrade report --token 42',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    downgrade,
  )
  addLockRun(kit, lock)
}

async function listLocks(context: Context, prefix: string, limit: number, queued: boolean): Promise<void> {
  await printList(context, {
    limit,
    read: (collect, admin, namespace) =>
      collect(admin, { op: 'lock.list', namespace, prefix, ...(queued && { queued }) }, 'locks', { limit }),
    columns: ['name', 'mode', 'token', 'holders', 'queued', 'wait'],
    cells: (lock) => [
      lock.name,
      lock.holders[0] && context.out.word(lock.holders[0].mode),
      lock.holders[0]?.token,
      holdersText(lock.holders, context.texts, lock.holderCount),
      lock.queued,
      lock.delayMs === undefined ? undefined : formatDuration(lock.delayMs),
    ],
  })
}

async function listCodes(context: Context, prefix: string, limit: number): Promise<void> {
  await printList(context, {
    limit,
    read: (collect, admin, namespace) =>
      collect(admin, { op: 'code.list', namespace, prefix }, 'codes', { limit }),
    columns: ['code', 'owner', 'client', 'session', 'since'],
    cells: ({ code, holder }) => [
      code,
      holder.owner,
      holder.client,
      holder.session,
      formatMoment(holder.sinceMs),
    ],
  })
}

async function acquire(context: Context, options: AcquireOptions, names: readonly string[]): Promise<void> {
  const { io, out, timeoutMs } = context
  const ttlMs = parseDuration(options.ttl ?? '60s')
  const waitMs = parseDuration(options.wait ?? '0s')
  const owner = options.owner ?? context.owner
  const mode = options.shared ? 'shared' : 'exclusive'
  await mustRemember(context.sessionFile, io.now())
  await refuseUnnamedNamespace(context)
  const opened = await DetachableSession.open(context, ttlMs)
  const left = await opened.leaveWith(context, async () => {
    const locks = names.map((name) => ({ name, mode }) as const)
    const { token } = await opened.request({ op: 'lock.acquire', owner, locks, waitMs }, waitMs + timeoutMs)
    return { held: { kind: 'lock', names, token }, owner, result: token }
  })
  const { session, untilMs } = left.session
  const said = { names, token: left.result, session, owner, untilMs }
  const until = formatMoment(said.untilMs)
  out.data(said, () => {
    out.table(
      ['name', 'token', 'session', 'until'],
      names.map((name) => [name, said.token, said.session, until]),
    )
    out.say('say.acquired', { names, token: said.token, session: said.session, until })
  })
}

type ReleaseOptions = TokenOption & ForceOptions & { readonly force?: boolean }

async function release(context: Context, options: ReleaseOptions, names: readonly string[]): Promise<void> {
  if (options.force === true) return takeAway(context, 'lock', options, names)
  if (options.reason !== undefined || options.session !== undefined)
    throw complaint('onlyWith', { flag: '--reason, --session', other: '--force' })
  const { io, out, timeoutMs, sessionFile } = context
  const left = findHeld(context, options, names)
  const { names: held, token } = left.held
  const opened = await reopen(context, left)
  try {
    await opened.request({ op: 'lock.release', owner: left.owner, names: held, token }, timeoutMs)
  } finally {
    await opened.close(timeoutMs)
  }
  await forget(sessionFile, io.now(), left)
  const said = { names: held, token, session: left.session }
  out.data(said, () => out.say('say.released', { names: said.names.join(' ') }))
}

async function downgrade(context: Context, options: TokenOption, names: readonly string[]): Promise<void> {
  const { out, timeoutMs } = context
  const left = findHeld(context, options, names)
  const { names: held, token } = left.held
  const opened = await reopen(context, left)
  let again: DetachedSession
  try {
    await opened.request({ op: 'lock.downgrade', owner: left.owner, names: held, token }, timeoutMs)
  } finally {
    // Keep the session alive even if the downgrade has failed, because it still holds the lock.
    again = await opened.leaveAgain(context, left)
  }
  const said = { names: held, token, session: left.session, untilMs: again.untilMs }
  const until = formatMoment(again.untilMs)
  out.data(said, () => out.say('say.downgraded', { names: held.join(' '), until }))
}

async function reopen(context: Context, left: HeldLock): Promise<DetachableSession> {
  try {
    return await DetachableSession.reopen(context, left)
  } catch (error) {
    // If the session is over, it is forgotten. After any other error, the release can be tried again.
    if (error instanceof CliError && error.code === 'sessionUnknown')
      await forget(context.sessionFile, context.io.now(), left)
    throw error
  }
}

/** Finds the saved session in which an earlier `lock acquire` holds exactly these locks. */
function findHeld(
  { sessionFile, namespace }: Context,
  options: TokenOption,
  names: readonly string[],
): HeldLock {
  const token = wholeNumber('--token', options.token, 1, Number.MAX_SAFE_INTEGER)
  const wanted = [...names].sort().join('\n')
  const found = readSessions(sessionFile).filter((each): each is HeldLock => {
    const { held, namespace: where } = each
    if (held.kind !== 'lock' || where !== namespace) return false
    const isNamed = [...held.names].sort().join('\n') === wanted
    return isNamed && (token === undefined || held.token === token)
  })
  const detail = { name: names.join(' '), file: sessionFile }
  if (found.length > 1) throw new CliError('AMBIGUOUS', `${detail.name} is held several times`, detail)
  if (found[0] === undefined)
    throw new CliError('NOTHING_HELD', `${detail.name} is not in ${sessionFile}`, detail)
  return found[0]
}
