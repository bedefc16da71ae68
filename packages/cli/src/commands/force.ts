import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { complaint, usage } from '../errors.ts'
import { wholeNumber } from '../numbers.ts'

export interface ForceOptions {
  readonly session?: string
  readonly token?: string
  readonly reason?: string
}

/**
 * Takes locks, record codes or permits from their holders, for `lock release --force`, `code release` and
 * `semaphore release`.
 */
export async function takeAway(
  context: Context,
  kind: 'lock' | 'code' | 'semaphore',
  options: ForceOptions,
  names: readonly string[],
): Promise<void> {
  const { out, timeoutMs: deadlineMs } = context
  const reason = needWhy(options.reason)
  const from = wholeNumber('--session', options.session, 1, Number.MAX_SAFE_INTEGER)
  const given = options.token?.split(',') ?? []
  const tokens = given.map((text) => wholeNumber('--token', text, 1, Number.MAX_SAFE_INTEGER))
  if (tokens.length > 1 && tokens.length !== names.length)
    throw usage(context.texts.get('say.tokenForEach', { tokens: tokens.length, names: names.length }))
  const taken = await context.withSession(async (session) => {
    const done: { name: string; ended: number }[] = []
    for (const [at, name] of names.entries()) {
      const token = tokens[at] ?? tokens[0]
      const request = { op: 'holding.forceRelease', kind, name, reason, session: from, token } as const
      done.push({ name, ended: (await session.request(request, { deadlineMs })).ended })
    }
    return done
  })
  out.data(taken, () => {
    for (const { name, ended } of taken) out.say('say.taken', { name, ended })
  })
}

/** Adds the group `tranca code`, with its command `release`. */
export function addCode(kit: Kit, program: Command): void {
  addTakeAway(kit, group(kit, program, 'code', 'help.code'), 'code')
}

export function addTakeAway(kit: Kit, parent: Command, kind: 'code' | 'semaphore'): void {
  leaf(
    kit,
    parent,
    {
      name: 'release',
      help: `help.${kind}.release`,
      args: [['<names...>', 'argument.names']],
      options: [
        ['--reason <text>', 'option.reason'],
        ['--session <number>', 'option.fromSession'],
        ...(kind === 'semaphore' ? ([['--token <number>', 'option.fromToken']] as const) : []),
      ],
      shared: 'namespace',
      examples:
        kind === 'code'
          ? [
              "tranca code release SC5000123 --reason 'terminal closed by hand'",
              "tranca code release SC5000123 SC5000124 --reason 'terminal closed by hand'",
              "tranca code release SC5000123 --reason 'terminal closed by hand' -n homologation",
            ]
          : [
              "tranca semaphore release jobs --reason 'the report hangs'",
              "tranca semaphore release jobs --session 17 --reason 'the report hangs'",
              "tranca semaphore release jobs --reason 'the report hangs' -n homologation",
            ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    (context, options: ForceOptions, names: readonly string[]) => takeAway(context, kind, options, names),
  )
}

export function addSessionEnd(kit: Kit, session: Command): void {
  leaf(
    kit,
    session,
    {
      name: 'end',
      help: 'help.session.end',
      args: [['<session>', 'argument.session']],
      options: [['--reason <text>', 'option.reason']],
      shared: 'nodes',
      examples: [
        "tranca session end 17 --reason 'the machine hangs'",
        "tranca session end 17 --reason 'left for the day' -o json",
        "tranca session end 17 --reason 'the machine hangs' --addresses 10.0.0.1:5555",
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    async (context, options: ForceOptions, text: string) => {
      const { out, timeoutMs: deadlineMs } = context
      const reason = needWhy(options.reason)
      const ending = wholeNumber('<session>', text, 1, Number.MAX_SAFE_INTEGER)!
      await context.withSession((session) =>
        session.request({ op: 'session.end', session: ending, reason }, { deadlineMs }),
      )
      out.data({ session: ending }, () => out.say('say.sessionEnded', { session: ending }))
    },
  )
}

function needWhy(reason: string | undefined): string {
  if (reason !== undefined && reason.trim() !== '') return reason
  throw complaint('noForceReason')
}
