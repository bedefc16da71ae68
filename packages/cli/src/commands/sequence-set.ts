import type { Session } from '@tranca/client'
import { isValue } from '@tranca/protocol'
import { countBetween } from '@tranca/protocol/internal'
import { whenIdle } from '@tranca/settlement'
import { printable } from '@tranca/tool'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import { complaint, usage } from '../errors.ts'
import { refuseGiven } from '../given-options.ts'
import { LONG_WORK } from '../numbering/batches.ts'
import type { Planned } from '../numbering/plan.ts'
import { counterKey } from '../numbering/table.ts'
import {
  compare,
  listCounters,
  type NumberingFile,
  readNumberingFile,
  setCounters,
} from '../numbering/transfer.ts'
import { counterMeant, counterText } from './sequence-counter.ts'
import { releaseHeld } from './sequence-held.ts'
import {
  DEFAULT_WIDTH,
  type DefinitionOptions,
  definitionOf,
  type ScopeOptions,
  scopeOf,
  warnOfDefinition,
} from './sequence-options.ts'
import { valueMeant } from './sequence-value.ts'

export type SetOptions = ScopeOptions &
  DefinitionOptions & {
    readonly reason?: string
    readonly file?: string
    readonly accept?: boolean
    readonly yes?: boolean
    readonly tables?: readonly string[]
    readonly answer?: string
    readonly allDatabases?: boolean
    readonly namespace?: string
  }

/** Sets one counter, many counters from a file, or releases the counters held since a restore. */
export async function setSequences(
  context: Context,
  options: SetOptions,
  name: string | undefined,
  value: string | undefined,
): Promise<void> {
  const reason = needReason(options.reason)
  const { tables: files, allDatabases: hasAllDatabases = false, namespace } = options
  if (files !== undefined) {
    const flag = (['file', 'company', 'branch', 'period'] as const).find((one) => options[one] !== undefined)
    const given = name ?? (flag && `--${flag}`)
    if (given !== undefined) throw usage(context.texts.get('held.notWithTables', { given }))
    return releaseHeld(context, {
      files,
      namespace,
      reason,
      hasAllDatabases,
      accepts: options.accept === true,
      answer: options.answer,
      yes: options.yes === true,
    })
  }
  refuseGiven(options, ['answer'], 'onlyWith', '--tables')
  if (hasAllDatabases) throw usage(context.texts.get('held.needsTables'))
  if (options.file === undefined && options.accept !== true) {
    if (name === undefined || value === undefined)
      throw complaint('missing', { flag: '<name> and <value>, --file or --accept' })
    return setOne(context, options, { name, value, reason })
  }
  if (value !== undefined) throw complaint('notWithFile', { given: value })
  // Refuse the options of a single counter, because `--accept --branch 0101` would release all branches.
  const part = (['company', 'branch', 'period'] as const).find((flag) => options[flag] !== undefined)
  if (part !== undefined) throw complaint('notWithFile', { given: `--${part}` })
  const { file } = options
  const table =
    file === undefined ? undefined : readNumberingFile(context, { file, label: `--file ${file}` }, COLUMNS)
  const done = await context.withSession(async (session) => {
    const set = table === undefined ? 0 : await setAll(context, session, table, { reason, yes: options.yes })
    return { set, ...(options.accept === true ? await accept(context, session, name ?? '', reason) : {}) }
  }, LONG_WORK)
  const { out } = context
  out.data(done, () => {
    const { set, accepted = 0, released = [] } = done
    if (released.length > 0) {
      out.say('say.releasedUnchanged')
      out.table(
        ['name', 'company', 'branch', 'period', 'last'],
        released.map((one) => [one.name, one.company, one.branch, one.period, one.last]),
      )
    }
    out.say('say.setMany', { set, accepted })
    if (options.accept === true && name === undefined)
      out.say('held.accepted', { namespaces: context.namespace })
  })
}

/** Releases the held counters of the sequence `only`, or of all sequences if that name is empty. */
async function accept(context: Context, session: Session, only: string, reason: string) {
  const { owner, timeoutMs: deadlineMs } = context
  await whenIdle(session)
  const released = (await listCounters(context, session, only))
    .filter(({ name, heldFrom }) => heldFrom !== undefined && (only === '' || name === only))
    .map(({ name, company, branch, period, last }) => ({ name, company, branch, period, last }))
  const { count } = await session.request(
    { op: 'sequence.accept', owner, name: only, reason },
    { deadlineMs },
  )
  await whenIdle(session)
  return { accepted: count, released }
}

interface Numbered {
  readonly name: string
  readonly value: string
}

async function setOne(
  context: Context,
  options: SetOptions,
  { name, value: text, reason }: Numbered & { readonly reason: string },
): Promise<void> {
  const { out, owner, timeoutMs } = context
  const { spec } = definitionOf(context, options, 'gapless')
  warnOfDefinition(context, options)
  const scope = await counterMeant(context, options, name, 'creates')
  const value = await valueMeant(context, options, name, text)
  const counter = counterText(context, name, scope)
  const seen = await confirmJump(context, options, { name, value, counter })
  const result = await context.withSession((session) =>
    session.request(
      {
        op: 'sequence.set',
        owner,
        name,
        scope: scopeOf(options),
        value,
        reason,
        seen,
        ...(spec && { spec }),
      },
      { deadlineMs: timeoutMs },
    ),
  )
  out.data({ name, scope, value: result.value }, () => out.say('say.set', { counter, value: result.value }))
}

/** At a terminal, says how many numbers the counter would skip, asks, and returns what was shown. Scripts are not asked. */
async function confirmJump(
  context: Context,
  options: SetOptions,
  { name, value, counter }: Numbered & { readonly counter: string },
) {
  if (context.io.ask === undefined || options.yes) return undefined
  const asked = { op: 'sequence.get', namespace: context.namespace, name, scope: scopeOf(options) } as const
  const found = await context.ask(asked).catch((error: unknown) => {
    if ((error as { code?: string }).code !== 'unknownSequence') throw error
  })
  if (found?.last === undefined) return undefined
  const {
    last,
    heldFrom,
    spec: { digits, width },
  } = found
  const count = isValue(value, digits, width) ? countBetween(last, value, digits) - 1n : 0n
  if (count <= 0n) return undefined
  const isHeld = heldFrom !== undefined
  const question = context.texts.get(isHeld ? 'say.jumpHeldAsk' : 'say.jumpAsk', {
    counter,
    last,
    value,
    count: String(count),
  })
  await confirm(context, question, false)
  return { last, isHeld }
}

/** Sets the counters of a file in the order of its lines. It stops at the first refusal, and names that line. */
async function setAll(
  context: Context,
  session: Session,
  table: NumberingFile,
  { reason, yes }: { readonly reason: string; readonly yes: boolean | undefined },
): Promise<number> {
  const plan = await compare(context, session, table, DEFAULT_WIDTH)
  await confirmUnchanged(context, session, plan, yes)
  // Find the first line that the cluster will refuse: a lower number, or an unknown sequence.
  // Later lines are sent separately, so that none is applied after the refusal.
  const end = plan.findIndex(({ difference, spec }) => difference === 'behind' || spec !== undefined) + 1
  const lines = plan.map((line) => ({ ...line, spec: undefined }))
  await setCounters(context, session, lines.slice(0, end), reason)
  await setCounters(context, session, lines.slice(end), reason)
  return lines.length
}

/**
 * Warns if the file releases held counters at their present numbers, as an uncorrected export would.
 * Those numbers may also be right, so only a user at a terminal is asked.
 */
async function confirmUnchanged(
  context: Context,
  session: Session,
  plan: readonly Planned[],
  yes: boolean | undefined,
): Promise<void> {
  const same = plan.filter(({ difference }) => difference === 'same')
  if (same.length === 0) return
  const counters = await listCounters(context, session)
  const held = new Set(counters.filter(({ heldFrom }) => heldFrom !== undefined).map(counterKey))
  const unchanged = same.filter((one) => held.has(counterKey(one)))
  if (unchanged.length === 0) return
  const { line, name, value } = unchanged[0]!
  context.out.warn('held.unchanged', { count: unchanged.length, line, name: printable(name), value })
  if (context.io.ask !== undefined) await confirm(context, context.texts.get('held.askUnchanged'), yes)
}

/** The columns that `sequence set --file` needs. `sequence list --held --export csv` writes such a file. */
const COLUMNS = ['name', 'company', 'branch', 'period', 'last'] as const

export function needReason(reason: string | undefined): string {
  if (reason !== undefined && reason !== '') return reason
  throw complaint('noGapReason')
}
