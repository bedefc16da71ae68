import type { ResultOf } from '@tranca/client'
import { pagesOf, type Reader } from '@tranca/client/internal'
import { withoutBlankEnds } from '@tranca/protocol'
import { findSequence } from '@tranca/settlement'
import { printable } from '@tranca/tool'
import { shellWord } from '@tranca/tool/sentences'
import type { Context } from '../context.ts'
import { CliError } from '../errors.ts'
import { refuseUnnamedNamespace } from '../numbering/other-namespaces.ts'
import { checkPeriod } from '../numbering/period.ts'
import { type ScopeOptions, scopeOf } from './sequence-options.ts'

// The cluster treats a counter that does not exist as one that has issued nothing. So a forgotten or mistyped option
// would give a false answer, or begin a second counter. This file refuses such a command.

export type Scope = ResultOf<'sequence.get'>['scope']

/**
 * What a command needs of its counter, if the sequence has any counter.
 *
 * - `issued`: the command is about numbers that were issued. If it names no period, the current one must have begun.
 * - `known`: the company and branch have a counter of some period, or an authorized range.
 * - `creates`: the same, unless the options ask for a new counter.
 * - `filter`: an omitted option stands for all, and some counter fits the others.
 */
type Need = 'issued' | 'known' | 'creates' | 'filter'

const PLACE = ['company', 'branch'] as const
const LISTED_MAX = 10

/**
 * Returns the company, branch and period of the counter that the options name.
 *
 * @throws CliError that lists the counters of the sequence, if the named one is not among them
 */
export async function counterMeant(
  context: Context,
  options: ScopeOptions,
  name: string,
  need: Need,
): Promise<Scope> {
  if (need === 'creates') await refuseUnnamedNamespace(context)
  const { namespace } = context
  const asked = scopeOf(options)
  const isNew = options.newCounter === true || PLACE.some((part) => options[part] === '')
  return context.withAdmin(async (admin) => {
    const found = await findSequence(admin, namespace, name, asked)
    if (found === undefined) return { period: '', ...asked }
    const { scope, last, spec } = found
    if (last !== undefined) return scope
    checkPeriod('--period:', options.period, spec.reset)
    const counters = await countersOf(admin, namespace, name)
    const compared = PLACE.filter((part) => need !== 'filter' || options[part] !== undefined)
    const fitting = counters.filter((one) =>
      compared.every((part) => withoutBlankEnds(one[part]) === withoutBlankEnds(scope[part])),
    )
    const lacksPeriod = need === 'issued' && options.period === undefined && scope.period !== ''
    if (counters.length === 0 || (fitting.length > 0 && !lacksPeriod)) return scope
    const flags = need === 'creates' ? flagsToCreate(options, counters, isNew) : undefined
    if (flags?.length === 0) return scope
    const { ranges } = await admin.request({ op: 'sequence.ranges', namespace, name, scope })
    if (ranges.length > 0) return scope
    throw unknownCounter(context, name, scope, fitting.length > 0 ? fitting : counters, flags)
  })
}

/** Returns a counter's name for messages, such as `'nf' (company 01, branch 0101)`. */
export function counterText({ texts }: Context, name: string, scope: Scope): string {
  const parts = ([...PLACE, 'period'] as const)
    .filter((part) => scope[part] !== '')
    .map((part) => texts.get(`counter.${part}`, { code: scope[part] }))
  if (PLACE.every((part) => scope[part] === '')) parts.unshift(texts.get('counter.unscoped'))
  return printable(`'${name}' (${parts.join(', ')})`)
}

async function countersOf(reader: Reader, namespace: string, name: string): Promise<Scope[]> {
  const scopes: Scope[] = []
  for await (const { sequences } of pagesOf(reader, { op: 'sequence.list', namespace, prefix: name })) {
    const own = sequences.filter((one) => one.name === name)
    scopes.push(...own.map((one) => one.scope))
    // The list is sorted by name, so the rest belongs to sequences with longer names.
    if (own.length < sequences.length) break
  }
  return scopes
}

/** Returns the options that the user must add to create a new counter beside the existing `counters`. */
function flagsToCreate(options: ScopeOptions, counters: readonly Scope[], isNew: boolean): string[] {
  const omitted = PLACE.filter(
    (part) => options[part] === undefined && counters.every((one) => one[part] !== ''),
  )
  if (omitted.length > 0) return omitted.map((part) => `--${part} ${shellWord('')}`)
  return isNew ? [] : ['--new-counter']
}

function unknownCounter(
  context: Context,
  name: string,
  scope: Scope,
  counters: readonly Scope[],
  flags: readonly string[] | undefined,
): CliError {
  const { texts, namespace } = context
  const listed = counters.slice(0, LISTED_MAX)
  const lines = listed.map(({ company, branch, period }) => {
    const words = [`--company ${shellWord(company)}`, `--branch ${shellWord(branch)}`]
    return printable([...words, ...(period === '' ? [] : [`--period ${shellWord(period)}`])].join(' '))
  })
  if (counters.length > listed.length) lines.push(texts.get('counter.more', { name, namespace }))
  return new CliError('UNKNOWN_COUNTER', `${name} has no such counter`, {
    name,
    scope,
    counters: listed,
    counter: counterText(context, name, scope),
    lines: lines.map((line) => `  ${line}`).join('\n'),
    cure: flags ? texts.get('counter.orNew', { flags: flags.join(' ') }) : texts.get('counter.choose'),
  })
}
