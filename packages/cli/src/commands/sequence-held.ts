import {
  type Answers,
  applyToCounter,
  type CounterName,
  countersIn,
  gatherWhenCounted,
  listCountersOf,
  listNamespaces,
  planTables,
  type Remaining,
  type SettlementFacts,
  whenIdle,
  withTables,
} from '@tranca/settlement'
import { printable } from '@tranca/tool'
import { yesOrNo } from '../confirm.ts'
import type { Context } from '../context.ts'
import { Exit, usage } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { LONG_WORK } from '../numbering/batches.ts'
import { readNumberTables } from '../numbering/number-tables.ts'
import { readerIn } from '../numbering/reader.ts'
import { SettleDialog } from '../numbering/settle-dialog.ts'
import { paragraphFor } from '../numbering/wrapped.ts'
import { warnOfMore } from '../pages.ts'
import type { TextKey, TextValues } from '../texts/index.ts'

// A held counter that `sequence set --tables` has released.

interface Released extends CounterName {
  readonly last: string
  /** How many of the numbers that the cluster had lost are in no database's table. */
  readonly unused: number
  /** True if `last` comes from a client's report, and is higher than the last number in the tables. */
  readonly isFromClient?: true
}

interface Outcome {
  readonly released: readonly Released[]
  readonly remaining: readonly Remaining[]
  /** The namespaces in which new counters may begin again. */
  readonly accepted: readonly string[]
}

/** Prints the table of `sequence list --held`. It covers all namespaces, unless `--namespace` names one. */
export async function listHeld(
  context: Context,
  options: { readonly namespace: string | undefined; readonly prefix: string; readonly limit: number },
): Promise<void> {
  const { out } = context
  const { namespace, prefix, limit } = options
  const namespaces = await namespacesOf(context, namespace)
  const held = await context.withAdmin((admin) => listCountersOf(admin, namespaces, { prefix, only: 'held' }))
  showCounters(context, held.slice(0, limit), ['last', 'held'], (one) => [one.last, one.heldFrom])
  warnOfMore(out, limit, held.length)
  if (held.length > 0) out.say('held.advice')
}

/** Runs `sequence set --tables`: releases held counters at the last numbers in the databases' exported tables. */
export async function releaseHeld(
  context: Context,
  options: {
    readonly files: readonly string[]
    readonly namespace: string | undefined
    readonly reason: string
    readonly hasAllDatabases: boolean
    readonly accepts: boolean
    readonly answer: string | undefined
    readonly yes: boolean
  },
): Promise<void> {
  const { owner } = context
  const { files, reason, hasAllDatabases, accepts, answer: text, yes } = options
  const answer = yesOrNo(/^latest=(.*)$/.exec(text ?? '')?.[1] ?? '')
  if (text !== undefined && answer === undefined) throw usage(context.texts.get('held.badAnswer', { text }))
  const tables = await readNumberTables(context, files)
  const namespaces = await namespacesOf(context, options.namespace)
  const { found, remaining: unmatched } = await context.withAdmin((admin) =>
    countersIn(admin, tables, namespaces),
  )
  // With `--namespace`, ignore the rows that match no namespace. They most likely belong to another one.
  let remaining = unmatched.filter((one) => one.namespace !== '' || options.namespace === undefined)
  const all = new Map<string, SettlementFacts>()
  for (const namespace of new Set(found.map((one) => one.namespace))) {
    const inFiles = found.filter((one) => one.namespace === namespace)
    const facts = await context.withAdmin((admin) =>
      gatherWhenCounted(readerIn(admin, namespace), { inFiles }),
    )
    const read = withTables(facts, tables, hasAllDatabases)
    all.set(namespace, read.facts)
    remaining = remaining.concat(read.remaining)
  }
  const answers = answer === undefined ? await askLatest(context, [...all.values()], yes) : { latest: answer }
  const released: Released[] = []
  const accepted: string[] = []
  for (const namespace of namespaces) {
    const facts = all.get(namespace)
    if (facts === undefined && !accepts) continue
    const session = await context.connect({ ...LONG_WORK, namespace })
    try {
      for (const { counter, steps, last, unused } of facts ? planTables(facts, answers) : []) {
        const { name, scope, isHeld, claim, file } = counter
        const isMoved = steps.some(({ code }) => code === 'release' || code === 'raise')
        if (!isMoved && (isHeld || last !== counter.last)) {
          remaining.push({ namespace, name, scope, last, obstacle: 'unconfirmed' })
          continue
        }
        await applyToCounter({ session, facts: facts!, counter, author: { owner, reason } }, steps)
        const source = last === claim?.value &&
          last > file!.used.at(-1)!.to && { isFromClient: true as const }
        if (isMoved) released.push({ namespace, name, scope, last, unused, ...source })
      }
      if (accepts && !remaining.some((one) => [namespace, ''].includes(one.namespace))) {
        await session.request({ op: 'sequence.accept', owner, name: '', reason })
        await whenIdle(session)
        accepted.push(namespace)
      }
    } finally {
      await session.close()
    }
  }
  const outcome = { released, remaining, accepted }
  context.out.data(outcome, () => show(context, outcome))
  if (remaining.length > 0) throw new Exit(exitCodes.refused)
}

/** Asks once, for all namespaces, whether the numbers at which the counters would be released are really the last. */
async function askLatest(context: Context, all: readonly SettlementFacts[], yes: boolean): Promise<Answers> {
  const about = all.flatMap((facts) =>
    planTables(facts, { latest: 'yes' })
      .flatMap(({ steps }) => steps.filter(({ code }) => code === 'release'))
      .map((step) => ({ ...step, code: 'lastNumber' as const, name: `${facts.namespace}/${step.name}` })),
  )
  const dialog = new SettleDialog(context, about.length, yes)
  if (!dialog.canAsk || about.length === 0) return {}
  return { latest: (await dialog.answerTo({ code: 'latest', takes: 'yesNo', about })) ?? 'no' }
}

function namespacesOf(context: Context, only: string | undefined): Promise<string[]> | string[] {
  return only === undefined ? context.withAdmin((admin) => listNamespaces(admin, context.namespace)) : [only]
}

function show(context: Context, { released, remaining, accepted }: Outcome): void {
  const { out, texts } = context
  const paragraph = (key: TextKey, values?: TextValues) =>
    out.raw(`${paragraphFor(context.io.stdout, texts.get(key, values))}\n`)
  if (released.length > 0) {
    paragraph('held.released')
    showCounters(context, released, ['last', 'unused'], (one) => [one.last, one.unused])
    out.line('')
    if (released.some(({ unused }) => unused > 0)) paragraph('held.unused')
  }
  const fromClients = released.filter(({ isFromClient }) => isFromClient)
  if (fromClients.length > 0) {
    paragraph('held.fromClient')
    showCounters(context, fromClients, ['last'], (one) => [one.last])
    out.line('')
  }
  for (const obstacle of new Set(remaining.map((one) => one.obstacle))) {
    paragraph(`held.${obstacle}`)
    const counters = remaining.filter((one) => one.obstacle === obstacle)
    if (obstacle === 'holes')
      showCounters(context, counters, ['last', 'from', 'to'], ({ last, hole }) => [
        last,
        hole?.from,
        hole?.to,
      ])
    else showCounters(context, counters, ['last'], (one) => [one.last])
    out.line('')
  }
  if (accepted.length > 0) paragraph('held.accepted', { namespaces: printable(accepted.join(', ')) })
  else if (released.length > 0) paragraph('held.newCounters')
  out.line(texts.get('held.total', { released: released.length, remaining: remaining.length }))
}

/**
 * Prints a table of counters. The columns for company, branch and period appear only if a counter has a value there.
 */
function showCounters<Counter extends CounterName>(
  { out }: Context,
  counters: readonly Counter[],
  titles: Parameters<Context['out']['table']>[0],
  cellsOf: (counter: Counter) => readonly (string | number | undefined)[],
): void {
  const parts = (['company', 'branch', 'period'] as const).filter((part) =>
    counters.some(({ scope }) => scope[part] !== ''),
  )
  out.table(
    ['namespace', 'name', ...parts, ...titles],
    counters.map((one) => [
      one.namespace,
      one.name,
      ...parts.map((part) => one.scope[part]),
      ...cellsOf(one),
    ]),
  )
}
