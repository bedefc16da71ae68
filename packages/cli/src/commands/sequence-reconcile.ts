import { type ListPart, type Reconciliation, reconcile } from '@tranca/client'
import { DATABASE_BEHIND, documentsMax, type Requester } from '@tranca/client/internal'
import { reconcileProblem, settlementText } from '@tranca/messages'
import { hasRows, knownCounters } from '@tranca/settlement'
import { printable } from '@tranca/tool'
import { shellWord } from '@tranca/tool/sentences'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { parseDuration } from '../durations.ts'
import { complaint, Exit, usage } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { refuseGiven } from '../given-options.ts'
import { LONG_WORK } from '../numbering/batches.ts'
import { choicesOf, flagsFor } from '../numbering/column-choices.ts'
import { declareAdvice, reconcileAdvice } from '../numbering/command-lines.ts'
import { DocumentFiles } from '../numbering/documents.ts'
import { askRange, partsText, rangeOption } from '../numbering/list-range.ts'
import { countOf } from '../numbering/missing.ts'
import { ownRows } from '../numbering/own-rows.ts'
import { STDIN } from '../numbering/query-files.ts'
import { type ReconcileFlags, repeatedFlags } from '../numbering/reconcile-flags.ts'
import { wrapped } from '../numbering/wrapped.ts'
import { wholeNumber } from '../numbers.ts'
import { rowLimit, warnOfMore } from '../pages.ts'
import type { TextKey, TextValues } from '../texts/index.ts'
import { settle } from './sequence-settle.ts'

/** The options of `sequence reconcile` that may be given several times. */
const REPEATABLE = ['--number-prefix', '--answer', '--status', '--ignore-column']
/**
 * The kinds of differences between the ERP's documents and the cluster's numbers that `--settle` cannot repair,
 * such as one number on two documents. A person must resolve them in the ERP or with the tax authority.
 */
const NEED_PERSON: ReadonlySet<string> = new Set([
  'twice',
  'conflict',
  'rejected',
  'unanswered',
  'contingency',
])

/** Adds `sequence reconcile`, which compares a sequence with the numbers on the ERP's documents. */
export function addReconcile(kit: Kit, sequence: Command): void {
  const command = leaf(
    kit,
    sequence,
    {
      name: 'reconcile',
      help: 'help.sequence.reconcile',
      args: [
        ['[name]', 'argument.reconciled'],
        ['[files...]', 'argument.documents'],
      ],
      options: [
        ['--settle', 'option.settle'],
        ['--answer <id=value>', 'option.settleAnswer'],
        ['--yes', 'option.settleYes'],
        ['--reason <text>', 'option.reason'],
        ['--company <code>', 'option.reconcileCompany'],
        ['--branch <code>', 'option.reconcileBranch'],
        ['--period <period>', 'option.reconcilePeriod'],
        ['--series <series>', 'option.reconcileSeries'],
        ['--cnpj <id>', 'option.reconcileCnpj'],
        ['--model <model>', 'option.reconcileModel'],
        ['--column <title>', 'option.reconcileColumn'],
        ['--series-column <title>', 'option.reconcileSeriesColumn'],
        ['--model-column <title>', 'option.reconcileModelColumn'],
        ['--issuer-column <title>', 'option.reconcileIssuerColumn'],
        ['--company-column <title>', 'option.reconcileCompanyColumn'],
        ['--branch-column <title>', 'option.reconcileBranchColumn'],
        ['--status-column <title>', 'option.reconcileStatusColumn'],
        ['--item-column <title>', 'option.reconcileItemColumn'],
        ['--ignore-column <title>', 'option.reconcileIgnoreColumn'],
        ['--empty-cells <above|empty>', 'option.reconcileEmptyCells'],
        ['--status <word=state>', 'option.reconcileStatus'],
        ['--sheet <name>', 'option.reconcileSheet'],
        ['--since <period>', 'option.reconcileSince'],
        ['--from <number>', 'option.reconcileFrom'],
        ['--to <number>', 'option.reconcileTo'],
        ['--range <listed|all>', 'option.reconcileRange'],
        ['--forget', 'option.reconcileForget'],
        ['--number-prefix <text>', 'option.reconcilePrefix'],
        ['--grace <duration>', 'option.reconcileGrace'],
        ['--rows <count>', 'option.reconcileRows'],
        ['--repair', 'option.reconcileRepair'],
        ['--limit <count>', 'option.limit', '1000'],
      ],
      shared: 'namespace',
      examples: [
        "psql erp -c 'SELECT number, branch FROM invoice' | tranca sequence reconcile nf",
        'tranca sequence reconcile nf invoices.csv --branch 0101 --from 000045001',
        'tranca sequence reconcile nf december.zip --range listed',
        'tranca sequence reconcile nf north.txt south.txt --repair',
        'tranca sequence reconcile --settle',
        'tranca sequence reconcile documents.txt --settle',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    run,
  )
  for (const option of command.options.filter(({ long }) => REPEATABLE.includes(long!)))
    option.argParser((value, earlier: readonly string[] = []) => [...earlier, value])
}

async function run(
  context: Context,
  options: ReconcileFlags,
  name: string | undefined,
  files: readonly string[],
): Promise<void> {
  if (options.settle) return settle(context, options, name === undefined ? [] : [name, ...files])
  refuseGiven(options, ['answer', 'yes', 'reason'], 'onlyWith', '--settle')
  if (name === undefined) throw complaint('missing', { flag: '<name> / --settle' })
  const { texts } = context
  const { company, branch, period, series, since, from, to, forget, numberPrefix: prefix, repair } = options
  const limit = rowLimit(options.limit)
  const givenRange = rangeOption(context, options.range)
  const rows = wholeNumber('--rows', options.rows, 1, Number.MAX_SAFE_INTEGER)
  const isWhole = [company, branch, period, series, since].every((one) => one === undefined)
  if (isWhole && (rows ?? 0) > documentsMax())
    throw usage(
      reconcileProblem({ problem: 'tooMany', values: { field: 'documents', expected: documentsMax() } }),
    )
  let requester: Requester
  let ofOtherSequences = 0
  const input = new DocumentFiles(context, files, {
    ...choicesOf(context, options),
    name,
    counters: () => knownCounters(requester),
  })
  const graceMs = options.grace === undefined ? input.graceMs : parseDuration(options.grace)
  async function* documents(session: Requester, own: string) {
    requester = session
    for await (const some of ownRows(session, input, own, (count) => (ofOtherSequences += count)))
      for (const row of some) yield row
    if (rows !== undefined && !hasRows(input, rows)) {
      const { totals } = input
      const text = texts.get('reconcile.otherCount', { rows, count: input.rows })
      if (totals === undefined || input.rows < rows) throw usage(text)
      const hint = settlementText({ code: 'totals', value: totals.label, count: totals.line })
      throw usage(`${text}. ${texts.phrase(hint)}`)
    }
    if (repair && rows === undefined && !(input.isComplete && input.isText))
      throw usage(texts.get('reconcile.needsCount'))
  }
  let chosenRange = givenRange
  const range =
    givenRange ??
    (async (parts: readonly ListPart[]) => {
      if (input.mayBePart) chosenRange = await askRange(context, name, parts.slice(0, limit))
      return chosenRange ?? 'all'
    })
  const settings = {
    company,
    branch,
    period,
    series,
    since,
    from,
    to,
    range,
    forget,
    prefix,
    repair,
    graceMs,
  }
  const compared = await context
    .withSession(
      (session) =>
        reconcile(session, name, () => documents(session, name), { ...settings, ageMs: input.ageMs() }),
      LONG_WORK,
    )
    .catch(input.explain)
  const result = { ...compared, leftOut: compared.leftOut + input.leftOut + ofOtherSequences }
  const chosen = {
    ...options,
    ...flagsFor(input.answers, options),
    ...(chosenRange && { range: chosenRange }),
  }
  const again = (more: ReconcileFlags = {}) => [
    ...[name, ...(files.length === 0 ? [STDIN] : files)].map(shellWord),
    ...repeatedFlags({ ...chosen, namespace: context.namespace, forget: false, ...more }),
  ]
  context.out.data(result, () => show(context, result, limit, again()))
  if (result.hasEarlierDifferences)
    context.io.stderr.write(reconcileAdvice(context, 'reconcile.earlier', again({ forget: true })))
  if (!result.isClean) throw new Exit(exitCodes.refused)
}

/**
 * Prints the differences between the ERP's documents and the numbers that the cluster has issued, with advice.
 *
 * @param again the command-line arguments that repeat this comparison, with options in place of the answers that the
 *   user typed at its prompts
 */
function show(context: Context, result: Reconciliation, limit: number, again: readonly string[]): void {
  const { out, texts } = context
  const { name, counters, differences, doubts, drafts, amendments } = result
  const paragraph = (key: TextKey, values?: TextValues) =>
    out.raw(wrapped(texts.get(key, { name: printable(name), ...values })))
  const parts = (['company', 'branch', 'period'] as const).filter((part) =>
    counters.some(({ scope }) => scope[part] !== ''),
  )
  const placeOf = ({ scope }: (typeof counters | typeof differences | typeof doubts)[number]) =>
    parts.map((part) => scope[part])
  const sum = (field: 'documents' | 'differences' | 'inFlight' | 'foreign') =>
    counters.reduce((total, counter) => total + counter[field], 0)

  out.table(
    [...parts, 'from', 'to', 'documents', 'differences'],
    counters
      .slice(0, limit)
      .map((one) => [...placeOf(one), one.from, one.to, one.documents, one.differences]),
  )
  const findings = [
    ...differences.map((one) => {
      const repaired = one.kind === 'voided' ? 'recorded' : 'repaired'
      return { ...one, word: one.isRepaired ? repaired : one.kind } as const
    }),
    ...doubts.map((one) => {
      const unused = one.document === DATABASE_BEHIND ? 'doubtBehind' : 'doubtUnused'
      const word = one.isRepaired ? one.verdict! : one.isOnDocument ? 'doubtUsed' : unused
      return { ...one, from: one.value, to: one.value, count: 1, word } as const
    }),
  ]
  if (findings.length > 0) {
    out.line('')
    out.table(
      [...parts, 'from', 'to', 'count', 'finding'],
      findings
        .slice(0, limit)
        .map((one) => [...placeOf(one), one.from, one.to, one.count, texts.get(`reconcile.is.${one.word}`)]),
    )
  }
  // If all lost numbers are also missing rows of a database, the advice about those rows is enough.
  const isLossKnown =
    countOf(differences.filter(({ kind }) => kind === 'lost')) ===
    countOf(result.missingRows.filter(({ state }) => state === 'lost'))
  for (const word of new Set(findings.map((one) => one.word))) {
    if (word === 'repaired' || word === 'recorded' || word === 'confirm' || word === 'rollback') continue
    if (word === 'lost' && isLossKnown) continue
    out.line('')
    paragraph(`reconcile.do.${word}`)
  }
  // `tranca sequence declare` records unused numbers as a gap in the numbering. Suggest it only for numbers that have
  // no gap record yet. It skips a number whose record says that a document has used it, and only `--settle` makes such
  // a number a gap.
  const declarable = differences.slice(0, limit).filter(({ gap }) => gap === undefined)
  out.raw(
    declareAdvice(
      context,
      context.namespace,
      declarable.map((one) => ({ ...one, name, code: one.kind })),
      again,
    ),
  )
  for (const state of ['onDocument', 'undecided', 'lost', 'held'] as const) {
    const count = countOf(result.missingRows.filter((one) => one.state === state))
    if (count > 0) out.raw(`\n${wrapped(texts.get(`reconcile.rows.${state}`, { count }))}`)
  }
  out.line('')
  if (findings.some((one) => !one.isRepaired && (!NEED_PERSON.has(one.word) || 'gap' in one)))
    out.raw(reconcileAdvice(context, 'reconcile.settle', [...again, '--settle']))
  if (result.parts !== undefined) {
    out.raw(partsText(context, name, result.parts.slice(0, limit)))
    out.raw(wrapped(texts.phrase(settlementText({ code: 'onlyListed' }))))
  }
  if (counters.some((one) => !one.knowsFirst)) paragraph('reconcile.firstUnknown')
  for (const field of ['foreign', 'inFlight'] as const) {
    if (sum(field) > 0) paragraph(`reconcile.${field}`, { count: sum(field) })
  }
  if (result.leftOut > 0)
    out.raw(wrapped(texts.phrase(settlementText({ code: 'unselected', count: result.leftOut }))))
  if (drafts > 0) paragraph('reconcile.drafts', { count: drafts })
  if (amendments > 0) paragraph('reconcile.amendments', { count: amendments })
  if (result.closed !== undefined) paragraph('reconcile.closed', { count: result.closed })
  paragraph('reconcile.total', { documents: sum('documents'), differences: sum('differences') })
  warnOfMore(out, limit, Math.max(counters.length, findings.length))
}
