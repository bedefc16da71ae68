import { HOLDER_LOST } from '@tranca/client/internal'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { DetachableSession } from '../detached.ts'
import { formatMoment, parseDuration } from '../durations.ts'
import { CliError, complaint } from '../errors.ts'
import { type DetachedSession, forget, type HeldThing, mustRemember, readSessions } from '../state-file.ts'
import { counterMeant, counterText, type Scope } from './sequence-counter.ts'
import { type ByIdOptions, settleById } from './sequence-doubt.ts'
import {
  type DefinitionOptions,
  definitionOf,
  definitionOptions,
  newCounterOption,
  omittedOf,
  type ScopeOptions,
  scopeOf,
  scopeOptions,
  warnOfDefinition,
} from './sequence-options.ts'
import { valueMeant } from './sequence-value.ts'

type Reserved = DetachedSession & { readonly held: Extract<HeldThing, { kind: 'reservation' }> }

type ReserveOptions = ScopeOptions &
  DefinitionOptions & { readonly ttl?: string; readonly owner?: string; readonly reuse?: boolean }

/** Adds `sequence reserve`, and the commands that end a reservation: `depart`, `confirm` and `rollback`. */
export function addReservations(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'reserve',
      help: 'help.sequence.reserve',
      args: [['<name>', 'argument.sequence']],
      options: [
        ['--ttl <duration>', 'option.ttl', '60s'],
        ['--owner <name>', 'option.owner'],
        ['--reuse', 'option.reuseNumber'],
        ...scopeOptions,
        newCounterOption,
        ...definitionOptions,
      ],
      shared: 'sessions',
      examples: [
        'tranca sequence reserve invoices --ttl 5m',
        'tranca sequence reserve invoices --kind gapless --width 9',
        'tranca sequence reserve nf --company 01 --branch 0101 -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    reserve,
  )
  leaf(
    kit,
    sequence,
    {
      name: 'depart',
      help: 'help.sequence.depart',
      args: [
        ['<name>', 'argument.sequence'],
        ['<value>', 'argument.value'],
      ],
      options: [['--document <key>', 'option.document'], ...scopeOptions],
      shared: 'sessions',
      examples: [
        'tranca sequence depart invoices 000000001',
        'tranca sequence depart nf 000000101 --company 01 --branch 0101 --document 3526121234567800019555001',
        'tranca sequence depart invoices 000000001 -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    async (context, options: ScopeOptions & { readonly document?: string }, name: string, value: string) => {
      const { document } = options
      const doubt = await endOrDoubt(context, 'depart', options, name, value)
      if (doubt === undefined) return
      const { id, scope, isLost } = doubt
      if (document !== undefined || isLost) {
        const { owner, timeoutMs: deadlineMs } = context
        const meant = await valueMeant(context, scope, name, value)
        const number = { owner, name, scope, value: meant, id }
        await context.withSession((session) =>
          session.request({ op: 'sequence.depart', ...number, document: document ?? '' }, { deadlineMs }),
        )
      }
      context.out.data({ name, scope, value, id }, () => {
        context.out.say('say.departed', {
          ...scope,
          text: value,
          counter: counterText(context, name, scope),
          name,
          value,
          id,
        })
      })
    },
  )
  for (const verb of ['confirm', 'rollback'] as const) {
    leaf(
      kit,
      sequence,
      {
        name: verb,
        help: `help.sequence.${verb}`,
        args: [
          ['<name>', 'argument.sequence'],
          ['<value>', 'argument.value'],
        ],
        options: [
          ['--id <id>', 'option.reservationId'],
          verb === 'rollback' ? ['--evidence <text>', 'option.evidence'] : ['--hash <text>', 'option.hash'],
          ...scopeOptions,
        ],
        shared: 'sessions',
        examples: [
          `tranca sequence ${verb} invoices 000000001`,
          `tranca sequence ${verb} nf 000000101 --company 01 --branch 0101`,
          verb === 'confirm'
            ? 'tranca sequence confirm invoices 000000001 --id 5012'
            : "tranca sequence rollback invoices 000000001 --id 5012 --evidence 'not in the database of the tax authority'",
        ],
        exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
      },
      async (context, options: ByIdOptions, name: string, value: string) => {
        if (options.hash !== undefined && options.id === undefined)
          throw complaint('onlyWith', { flag: '--hash', other: '--id' })
        if (options.id !== undefined) return settleById(context, verb, options, name, value)
        const doubt = await endOrDoubt(context, verb, options, name, value)
        if (doubt !== undefined)
          await settleById(context, verb, { ...options, ...doubt.scope, id: String(doubt.id) }, name, value)
      },
    )
  }
}

async function reserve(context: Context, options: ReserveOptions, name: string): Promise<void> {
  const { io, out, timeoutMs } = context
  const ttlMs = parseDuration(options.ttl ?? '60s')
  const owner = options.owner ?? context.owner
  const scope = scopeOf(options)
  const definition = definitionOf(context, options, 'gapless')
  warnOfDefinition(context, options)
  await mustRemember(context.sessionFile, io.now())
  await counterMeant(context, options, name, 'creates')
  const opened = await DetachableSession.open(context, ttlMs)
  const { session: left, result: reissued } = await opened.leaveWith(context, async () => {
    const got = await opened.request(
      {
        op: 'sequence.reserve',
        owner,
        name,
        scope,
        ...definition,
        omitted: omittedOf(options),
        doubts: options.reuse !== true,
      },
      timeoutMs,
    )
    const { company, branch } = scope
    const { value, period } = got
    const text = got.prefix + value
    const held = { kind: 'reservation', name, company, branch, period, value, text } as const
    return { held, owner, result: got.reissued }
  })
  const { session, untilMs, held } = left
  if (held.kind !== 'reservation') return
  const { value, text, period } = held
  const until = formatMoment(untilMs)
  const named = { ...scope, period }
  out.data({ name, scope: named, value, text, period, session, owner, untilMs, reissued }, () => {
    out.line(text)
    out.say('say.reserved', { text, counter: counterText(context, name, named), session, until, name, value })
    if (reissued) out.say('say.reissued')
  })
}

/**
 * Ends a reservation through its saved session. A number in doubt has no session, so the caller must settle it.
 * @returns the id and counter of a number in doubt, or undefined if the reservation was ended
 */
async function endOrDoubt(
  context: Context,
  verb: 'confirm' | 'rollback' | 'depart',
  options: ScopeOptions & { readonly document?: string },
  name: string,
  value: string,
): Promise<{ readonly id: number; readonly scope: Scope; readonly isLost: boolean } | undefined> {
  try {
    await end(context, verb, options, name, value)
    return undefined
  } catch (error) {
    if (!(error instanceof CliError && ['NOTHING_HELD', 'reservationLost'].includes(error.code))) throw error
    const lost = error.detail as { readonly scope?: Scope; readonly session?: number }
    const { namespace } = context
    const scope = lost.scope ?? (await counterMeant(context, options, name, 'issued'))
    const meant = await valueMeant(context, scope, name, value)
    const asked = { op: 'sequence.lookup', namespace, name, scope, value: meant } as const
    // If the lookup fails, the original error is thrown below, because it says more.
    const found = await context.ask(asked).catch(() => undefined)
    const isOwn = lost.session === undefined || lost.session === found?.session
    if (found?.state === 'inDoubt' && found.id !== undefined && isOwn)
      return { id: found.id, scope, isLost: found.document === HOLDER_LOST }
    if (found === undefined || found.state === 'reserved' || lost.scope !== undefined) throw error
    // Fail even if the number has the wanted state, because another user may have reserved and used it meanwhile.
    const state = context.out.word(`number.${found.state}`)
    throw new CliError('numberEnded', `${name} ${meant} is ${found.state}`, {
      name,
      scope,
      value: meant,
      state,
    })
  }
}

async function end(
  context: Context,
  verb: 'confirm' | 'rollback' | 'depart',
  options: ScopeOptions & { readonly document?: string },
  name: string,
  value: string,
): Promise<void> {
  const { io, out, timeoutMs, sessionFile, namespace } = context
  const left = find(readSessions(sessionFile))
  const { company, branch, period, value: exact, text } = left.held
  const scope = { company, branch, period }
  let id: number | undefined
  try {
    const opened = await DetachableSession.reopen(context, left)
    try {
      const number = { owner: left.owner, name, scope, value: exact }
      if (verb === 'depart') {
        const { document = '' } = options
        id = (await opened.request({ op: 'sequence.depart', ...number, document }, timeoutMs)).id
      } else await opened.request({ op: `sequence.${verb}`, ...number }, timeoutMs)
    } finally {
      await opened.close(timeoutMs)
    }
  } catch (error) {
    if (!(error instanceof CliError && error.code === 'sessionUnknown')) throw error
    // The session is over and cannot be used again: forget it, and report that the reservation is lost.
    await forget(sessionFile, io.now(), left)
    throw new CliError('reservationLost', error.message, { name, value, scope, session: left.session })
  }
  await forget(sessionFile, io.now(), left)
  const counter = counterText(context, name, scope)
  const ended = {
    name,
    scope,
    value: exact,
    text,
    period,
    session: left.session,
    ...(id !== undefined && { id }),
  }
  out.data(ended, () => {
    if (id !== undefined) out.say('say.departed', { ...scope, text, counter, name, value: exact, id })
    else out.say(verb === 'confirm' ? 'say.confirmed' : 'say.rolledBack', { text, counter })
  })

  function find(sessions: readonly DetachedSession[]): Reserved {
    const found = sessions.filter((each): each is Reserved => {
      const { held, namespace: where } = each
      if (held.kind !== 'reservation' || where !== namespace || held.name !== name) return false
      const { company = held.company, branch = held.branch, period = held.period } = options
      const sameScope = held.company === company && held.branch === branch && held.period === period
      const isMeant = held.text === value || held.value === value.padStart(held.value.length, '0')
      return sameScope && isMeant
    })
    const detail = { name: `${name} ${value}`, file: sessionFile }
    if (found.length > 1) throw new CliError('AMBIGUOUS', `${detail.name} is reserved several times`, detail)
    if (found[0] === undefined)
      throw new CliError('NOTHING_HELD', `${detail.name} is not in ${sessionFile}`, detail)
    return found[0]
  }
}
