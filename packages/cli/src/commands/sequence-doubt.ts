import type { ResultOf } from '@tranca/client'
import { collect, HOLDER_LOST } from '@tranca/client/internal'
import { stateInGap } from '@tranca/health/internal/gap-filing'
import { gapReasonText } from '@tranca/messages/internal'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { printList } from '../lists.ts'
import { wholeNumber } from '../numbers.ts'
import { counterMeant, counterText } from './sequence-counter.ts'
import { type ScopeOptions, scopeOf, scopeOptions } from './sequence-options.ts'
import { valueMeant } from './sequence-value.ts'

/** Prints the numbers in doubt, for `sequence list --in-doubt`. */
export async function listInDoubt(context: Context, prefix: string, limit: number): Promise<void> {
  const total = await printList(context, {
    limit,
    read: (collect, admin, namespace) =>
      collect(admin, { op: 'sequence.inDoubt', namespace, prefix }, 'numbers', { limit }),
    columns: ['id', 'name', 'company', 'branch', 'period', 'value', 'document', 'owner', 'client', 'since'],
    cells: ({ id, name, scope, value, document, owner, client, sinceMs }) => [
      id,
      name,
      scope.company,
      scope.branch,
      scope.period,
      value,
      documentText(context, document),
      owner,
      client,
      formatMoment(sinceMs),
    ],
  })
  if (total > 0) context.out.say('settle.doubts')
}

function documentText({ out }: Context, document: string | undefined): string | undefined {
  return document === HOLDER_LOST ? out.word(HOLDER_LOST) : document
}

async function stateOfGap(
  context: Context,
  { name, scope, value }: ResultOf<'sequence.lookup'>,
): Promise<ReturnType<typeof stateInGap>> {
  const { rows } = await context.withAdmin((admin) =>
    collect(admin, { op: 'sequence.gaps', namespace: context.namespace, name, scope }, 'gaps', {
      where: ({ from, to }) => from <= value && value <= to,
    }),
  )
  return rows[0] === undefined ? 'gap' : stateInGap(rows[0])
}

export function addLookup(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'lookup',
      help: 'help.sequence.lookup',
      args: [
        ['<name>', 'argument.sequence'],
        ['<value>', 'argument.value'],
      ],
      options: scopeOptions,
      shared: 'namespace',
      examples: [
        'tranca sequence lookup invoices 000000017',
        'tranca sequence lookup nf 000000017 --company 01 --branch 0101 --period 2026',
        'tranca sequence lookup invoices 000000017 -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, options: ScopeOptions, name: string, text: string) => {
      const { out, namespace } = context
      const scope = await counterMeant(context, options, name, 'issued')
      const value = await valueMeant(context, options, name, text)
      const found = await context.ask({
        op: 'sequence.lookup',
        namespace,
        name,
        scope: scopeOf(options),
        value,
      })
      const state = found.state === 'gap' ? await stateOfGap(context, found) : found.state
      out.data(found, () => {
        const { id, owner, client, atMs, document, reason } = found
        out.table(
          ['value', 'state', 'id', 'owner', 'client', 'since', 'document', 'reason'],
          [
            [
              value,
              out.word(found.beganAt === undefined ? `number.${state}` : 'number.beforeCounter'),
              id,
              owner,
              client,
              atMs === undefined ? undefined : formatMoment(atMs),
              documentText(context, document),
              reason && gapReasonText(reason, context.texts.language),
            ],
          ],
        )
        out.say('counter.named', { counter: counterText(context, name, scope) })
        if (found.beganAt !== undefined) out.say('sequence.beganAt', { first: found.beganAt })
        if (found.missingIn !== undefined) out.say('lookup.missing', { database: String(found.missingIn) })
      })
    },
  )
}

export type ByIdOptions = ScopeOptions & {
  readonly id?: string
  readonly evidence?: string
  readonly hash?: string
}

/** Confirms or rolls back a number by its reservation id. The number may be in doubt, or belong to another session. */
export async function settleById(
  context: Context,
  verb: 'confirm' | 'rollback',
  options: ByIdOptions,
  name: string,
  text: string,
): Promise<void> {
  const { out, owner, timeoutMs } = context
  const id = wholeNumber('--id', options.id, 1, Number.MAX_SAFE_INTEGER)!
  const scope = await counterMeant(context, options, name, 'known')
  const value = await valueMeant(context, options, name, text)
  const { evidence, hash } = options
  const number = { owner, name, scope: scopeOf(options), value, id }
  await context.withSession((session) =>
    session.request(
      verb === 'confirm'
        ? hash === undefined
          ? { op: 'sequence.confirm', ...number }
          : { op: 'sequence.link', ...number, hash }
        : { op: 'sequence.rollback', ...number, ...(evidence === undefined ? {} : { evidence }) },
      { deadlineMs: timeoutMs },
    ),
  )
  out.data({ name, scope, value, id }, () => {
    out.say(verb === 'confirm' ? 'say.confirmed' : 'say.rolledBack', {
      text,
      counter: counterText(context, name, scope),
    })
  })
}
