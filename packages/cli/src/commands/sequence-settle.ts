import { existsSync } from 'node:fs'
import type { Reader } from '@tranca/client/internal'
import {
  type Answers,
  applySettlement,
  findSequence,
  gatherWhenCounted,
  invoiceCounters,
  knownCounters,
  listNamespaces,
  namespacesInUse,
  planSettlement,
  readDocuments,
  type SettlementFacts,
  type SettlementPlan,
  type Step,
  whenIdle,
} from '@tranca/settlement'
import { printable } from '@tranca/tool'
import { type Sentence, shellWord } from '@tranca/tool/sentences'
import { yesOrNo } from '../confirm.ts'
import type { Context } from '../context.ts'
import { parseDuration } from '../durations.ts'
import { Exit, usage } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { refuseGiven } from '../given-options.ts'
import { LONG_WORK } from '../numbering/batches.ts'
import { questionIdOf } from '../numbering/bound-answers.ts'
import { choicesOf, type FileFlags, flagsFor } from '../numbering/column-choices.ts'
import { DocumentFiles, pickEach } from '../numbering/documents.ts'
import { rangeOption } from '../numbering/list-range.ts'
import { STDIN } from '../numbering/query-files.ts'
import { readerIn } from '../numbering/reader.ts'
import { LIST_FLAGS, type ReconcileFlags, repeatedFlags } from '../numbering/reconcile-flags.ts'
import { SettleDialog } from '../numbering/settle-dialog.ts'
import { wholeNumber } from '../numbers.ts'
import { rowLimit } from '../pages.ts'

const ANSWER = /^(.+)=([^=]+)$/
const FILE_NAME = /\.(zip|xml|xlsx|csv|txt)$/i
/**
 * The most plans that one run with `--yes` applies.
 * The ERP keeps working, so a plan may be outdated when it is applied.
 */
const ROUNDS_MAX = 3

/** The result for one namespace: what is still to settle, and the steps that this run has applied. */
type Outcome = SettlementPlan & { readonly done: readonly Step[] }

/** Runs `sequence reconcile --settle`, which corrects the cluster's numbers after an incident. */
export async function settle(
  context: Context,
  options: ReconcileFlags,
  args: readonly string[],
): Promise<void> {
  const quiet = context.io.onSignal(['SIGINT', 'SIGTERM'], (signal) => {
    quiet()
    context.out.warn('settle.interrupted')
    process.kill(process.pid, signal)
  })
  await settleAll(context, options, args).finally(quiet)
}

async function settleAll(context: Context, options: ReconcileFlags, args: readonly string[]): Promise<void> {
  const { yes, reason } = options
  if (options.to === undefined && options.range !== 'listed')
    refuseGiven(options, ['forget'], 'onlyWith', '--range listed / --to')
  const given = answersOf(context, options)
  const dialog = new SettleDialog(context, rowLimit(options.limit), yes === true)
  const outcomes: Outcome[] = []
  const picked: string[] = []
  const { all, isPiped, chosen } = await context.withAdmin((admin) =>
    gather(context, admin, options, args, picked),
  )
  // A suggested command names piped input as `-`, so it fails if the user forgets the pipe.
  const words = [...args.map(shellWord), ...(isPiped ? [STDIN] : [])]
  for (const facts of all) {
    const { namespace } = facts
    if (facts.documents === undefined && isSettled(planSettlement(facts))) continue
    dialog.say('settle.namespace', { name: namespace })
    const { plan, answers, typed } = await dialog.plan(facts, given)
    const again = (asked: readonly string[]): string[] => {
      const retyped = typed.map(idOf)
      const earlier = (options.answer ?? []).filter((text) => !retyped.includes(idOf(text)))
      const answer = [...earlier, ...picked, ...typed].filter((text) => !asked.includes(idOf(text)))
      return [...words, '--settle', ...repeatedFlags({ ...options, ...chosen, namespace, answer })]
    }
    showPlan(dialog, plan)
    let outcome: Outcome = { ...plan, done: [] }
    if (plan.steps.length > 0 && (yes || (await dialog.agrees()))) {
      const session = await context.connect({ ...LONG_WORK, namespace })
      try {
        for (let round = 1; round <= (yes ? ROUNDS_MAX : 1) && outcome.steps.length > 0; round++) {
          if (round > 1) showPlan(dialog, outcome)
          const shown = { facts, answers, plan: outcome }
          const { done, after } = await applySettlement(session, shown, { owner: context.owner, reason })
          outcome = { ...after, done: [...outcome.done, ...done] }
          dialog.say('settle.done', { count: done.length })
        }
      } finally {
        await session.close()
      }
      const gaps = outcome.done.filter(isGap)
      if (
        facts.counters.some(
          ({ name, mustFile }) => mustFile === undefined && gaps.some((gap) => gap.name === name),
        )
      )
        dialog.say('settle.declareGaps')
      dialog.section('settle.changed', outcome.steps)
    } else if (plan.steps.length > 0) {
      dialog.command('settle.notApplied', [...again([]), '--yes'])
    }
    dialog.showRest(outcome, facts, answers, (asked) => [...again(asked), ...(yes ? ['--yes'] : [])])
    outcomes.push(outcome)
  }
  const isAllSettled = outcomes.every(isSettled)
  if (isAllSettled) dialog.say('settle.settled')
  // Say that no document list was compared, because a failed query in a pipe looks like no list at all.
  if (isAllSettled && all[0]?.documents === undefined) dialog.say('settle.noList')
  context.out.data({ isSettled: isAllSettled, namespaces: outcomes }, () => undefined)
  if (outcomes.some(({ refusals }) => refusals.length > 0)) throw new Exit(exitCodes.usage)
  if (!isAllSettled) throw new Exit(exitCodes.refused)
}

function showPlan(dialog: SettleDialog, { steps }: SettlementPlan): void {
  dialog.section('settle.plan', steps)
  if (steps.some(isGap)) dialog.say('settle.gaps')
}

function isGap({ code }: Step): boolean {
  return code.startsWith('gap')
}

function isSettled({ refusals, steps, open, questions }: SettlementPlan): boolean {
  return refusals.length + steps.length + open.length === 0 && questions.every(({ isOptional }) => isOptional)
}

/** Returns the id of the question that a value of `--answer` is for. */
function idOf(text: string): string {
  return questionIdOf(ANSWER.exec(text)?.[1] ?? text)
}

function answersOf(context: Context, { answer = [], rows, range, forget }: ReconcileFlags): Answers {
  const { texts } = context
  const pairs = answer.map((text) => {
    const [, id, value] = ANSWER.exec(text) ?? []
    if (id === undefined || value === undefined) throw usage(texts.get('settle.badAnswer', { text }))
    // An answer to `invoices:` names a counter, so a name such as `s` must not be read as "sim" (yes).
    return [id, id.startsWith('invoices:') ? value : (yesOrNo(value) ?? value)]
  })
  const count = wholeNumber('--rows', rows, 0, Number.MAX_SAFE_INTEGER)
  return {
    ...Object.fromEntries(pairs),
    ...(count !== undefined && { rows: String(count) }),
    ...(range !== undefined && { range: rangeOption(context, range) === 'listed' ? 'yes' : 'no' }),
    ...(forget && { forget: 'yes' }),
  }
}

/**
 * Reads what `sequence reconcile --settle` needs to correct the cluster's numbers: the state of the sequences, and the
 * list of the ERP's documents if files or standard input supply one. Such a list belongs to one namespace. Without a
 * list, all namespaces are read, unless `--namespace` names one.
 *
 * @param picked receives, as values for `--answer`, the counter that the user chooses for each group of invoices
 * @returns `all` has the data of each namespace. `isPiped` is true if the list came from standard input although no
 *   argument asked for that. `chosen` has the user's answers to the prompts about the files, as command-line options.
 */
async function gather(
  context: Context,
  admin: Reader,
  options: ReconcileFlags,
  args: readonly string[],
  picked: string[],
): Promise<{ all: SettlementFacts[]; isPiped: boolean; chosen?: FileFlags }> {
  const { company, branch, period, series, since, from, to, numberPrefix: prefix, grace } = options
  const namespaces =
    options.namespace === undefined ? await listNamespaces(admin, context.namespace) : [context.namespace]
  const homesOf = async (name: string) => {
    const found = await Promise.all(
      namespaces.map(async (namespace) => {
        await whenIdle(readerIn(admin, namespace))
        return findSequence(admin, namespace, name)
      }),
    )
    return namespaces.filter((_, at) => found[at] !== undefined)
  }
  /** This request throws for an unknown sequence, and that error then names the namespaces that have it. */
  const mustBeHere = (name: string) =>
    admin.request({
      op: 'sequence.get',
      namespace: context.namespace,
      name,
      scope: { company: '', branch: '' },
    })
  const [first] = args
  // A single argument such as `invoices.zip` counts as a file even if it is absent, so that the error names a file.
  const mayBeFile = first !== undefined && (existsSync(first) || (args.length === 1 && FILE_NAME.test(first)))
  const isFile = first === STDIN || (mayBeFile && (await homesOf(first)).length === 0)
  const [name, files] = isFile ? [undefined, args] : [first, args.slice(1)]
  const selection = { name, company, branch, period }
  if (files.length > 0 || (await context.io.hasInput?.())) {
    const session = readerIn(admin, context.namespace)
    const counters = async () => {
      const own = await invoiceCounters(session, selection)
      if (own !== undefined || name !== undefined) return own
      for (const other of await listNamespaces(admin, context.namespace)) {
        if ((await invoiceCounters(readerIn(admin, other), selection)) === undefined) continue
        const values = { here: context.namespace, other: shellWord(other) }
        throw usage(printable(context.texts.get('settle.noCounters', values)))
      }
      return undefined
    }
    const ask = async (
      question: Sentence,
      groups: readonly Sentence[],
      labels: readonly string[],
      ids: readonly string[],
    ) => {
      const chosen = await pickEach(context, question, groups, labels)
      picked.push(...chosen.flatMap((label, at) => (label === '' ? [] : `${ids[at]}=${label}`)))
      return chosen
    }
    const input = new DocumentFiles(context, files, {
      ...choicesOf(context, options),
      name,
      counters: () => knownCounters(session),
      hasSequences: true,
      assignment: {
        namespace: session.namespace,
        counters,
        answers: answersOf(context, options),
        ask: options.yes ? undefined : ask,
      },
      ...(options.yes && { ask: undefined }),
    })
    const graceMs = grace === undefined ? input.graceMs : parseDuration(grace)
    const settings = { ...selection, series, since, from, to, prefix, graceMs, ageMs: input.ageMs() }
    const documents = await readDocuments(session, input, settings).catch(input.explain)
    const [unknown] = documents.sequences.size === 0 ? documents.unknown : []
    if (unknown !== undefined && (await homesOf(unknown.name)).length > 0) await mustBeHere(unknown.name)
    const facts = await gatherWhenCounted(session, { documents }).catch(input.explain)
    return { all: [facts], isPiped: files.length === 0, chosen: flagsFor(input.answers, options) }
  }
  refuseGiven(options, LIST_FLAGS, 'onlyWith', '[files...]')
  const wanted = name === undefined ? namespaces : await homesOf(name)
  if (wanted.length === 0) await mustBeHere(name!)
  const all: SettlementFacts[] = []
  for (const namespace of wanted) all.push(await gatherWhenCounted(readerIn(admin, namespace), { selection }))
  return { all: namespacesInUse(all), isPiped: false }
}
