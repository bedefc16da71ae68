import { readDatabases } from '@tranca/client/internal'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { LONG_WORK } from '../numbering/batches.ts'
import { confirmMissing, countOf, missingOf, refuseTwoTables } from '../numbering/missing.ts'
import { counterMeant, counterText } from './sequence-counter.ts'
import { type ScopeOptions, scopeOf, scopeOptions } from './sequence-options.ts'
import { needReason } from './sequence-set.ts'
import { valueMeant } from './sequence-value.ts'

type DeclareOptions = ScopeOptions & {
  readonly reason?: string
  readonly lost?: boolean
  readonly yes?: boolean
}

/** Adds `sequence declare`, which records free numbers, or numbers whose documents are lost, as a gap. */
export function addDeclare(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'declare',
      help: 'help.sequence.declare',
      args: [
        ['<name>', 'argument.sequence'],
        ['[from]', 'argument.from'],
        ['[to]', 'argument.to'],
      ],
      options: [
        ['--reason <text>', 'option.reason'],
        ['--lost', 'option.declareLost'],
        ['--yes', 'option.yes'],
        ...scopeOptions,
      ],
      shared: 'namespace',
      examples: [
        "tranca sequence declare invoices 000000017 --reason 'form spoiled by the printer'",
        "tranca sequence declare invoices 000000017 000000019 --reason 'three forms lost in transit'",
        "tranca sequence declare nf 000000003 --company 01 --branch 0101 --reason 'canceled before sending'",
        "tranca sequence declare nf --lost --reason 'lost in a failover of the database'",
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    declare,
  )
}

async function declare(
  context: Context,
  options: DeclareOptions,
  name: string,
  first: string | undefined,
  last: string | undefined,
): Promise<void> {
  const { out, owner, timeoutMs } = context
  const reason = needReason(options.reason)
  if (first === undefined) {
    if (options.lost !== true) throw usage(context.texts.get('declare.noNumber'))
    return declareKnown(context, options, name, reason)
  }
  const scope = await counterMeant(context, options, name, 'issued')
  const from = await valueMeant(context, options, name, first)
  const to = last === undefined ? from : await valueMeant(context, options, name, last)
  const op = options.lost === true ? 'sequence.declareLost' : 'sequence.gap'
  const { count } = await context.withSession((session) =>
    session.request(
      { op, owner, name, scope: scopeOf(options), from, to, reason },
      { deadlineMs: timeoutMs },
    ),
  )
  const counter = counterText(context, name, scope)
  out.data({ name, scope, from, to, count, reason }, () =>
    out.say('say.declared', { counter, from, to, count }),
  )
}

/** Declares the numbers that the checks of the databases have found to be lost. */
async function declareKnown(
  context: Context,
  options: DeclareOptions,
  name: string,
  reason: string,
): Promise<void> {
  const { out, owner, namespace, texts, timeoutMs: deadlineMs } = context
  const databases = await context.withAdmin(async (admin) => {
    // Throw for an unknown sequence, which would otherwise seem to have no lost numbers.
    await admin.request({ op: 'sequence.get', namespace, name, scope: scopeOf({}) })
    return readDatabases(admin, namespace)
  })
  await counterMeant(context, options, name, 'filter')
  for (const one of databases) {
    const missing = [...one.missing, ...(one.other?.numbers ?? [])]
    if (missingOf([{ ...one, missing }], name, options).length > 0) refuseTwoTables(context, one)
  }
  // Skip databases whose table of numbers was emptied, because their missing rows do not prove that documents are lost.
  const lost = missingOf(
    databases.filter(({ isEmptied }) => !isEmptied),
    name,
    options,
  )
  if (lost.length > 0) {
    const values = { name, count: countOf(lost) }
    await confirmMissing(context, lost, texts.get('declare.ask', values), options.yes)
  }
  const gaps = await context.withSession(async (session) => {
    const declared = []
    for (const { scope, from, to } of lost) {
      const request = { op: 'sequence.declareLost', owner, name, scope, from, to, reason } as const
      declared.push({ scope, from, to, ...(await session.request(request, { deadlineMs })) })
    }
    return declared
  }, LONG_WORK)
  out.data({ name, gaps, reason }, () => {
    if (gaps.length === 0) out.say('declare.noneLost', { name, namespace })
    for (const { scope, from, to, count } of gaps)
      out.say('say.declared', { counter: counterText(context, name, scope), from, to, count })
  })
}
