import {
  COMMIT_UNPROVEN,
  DATABASE_BEHIND,
  DOUBT_AGE_MS,
  hasLossSince,
  hasLostCommits,
  meanings,
  single,
  verdictOf,
} from '@tranca/client/internal'
import type { Coverage } from './check-list.ts'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { keyOf } from './names.ts'
import type { CounterFacts } from './types.ts'

type Doubt = CounterFacts['doubts'][number]
/**
 * The planned outcome for a number in doubt: confirm it, free it for reuse, or record it as a gap (`gapDoubt`). With
 * `doubt`, and with `sent` (its document was sent out), the number stays unresolved. Undefined means that the program
 * that drew the number is still working, and will resolve it.
 */
type Fate = 'confirm' | 'free' | 'gapDoubt' | 'doubt' | 'sent' | undefined

/**
 * The time without a check of the table `tranca_numbers` after which a database counts as having no running client. A
 * client checks its table at least once a minute.
 */
const UNATTENDED_MS = 120_000

/**
 * Plans the outcome of each number of the counter that is in doubt.
 *
 * @param coverage the numbers that the document list covers, or undefined if there is no usable list for this counter
 */
export function planDoubts(draft: Draft, view: CounterView, coverage: Coverage | undefined): void {
  for (const doubt of view.facts.doubts) {
    const { id, value, document, sinceMs } = doubt
    const state = view.stateOf(value)
    // Skip a number in doubt that the tax authority has voided, because `planVoided` makes it a gap.
    if (state === 'voided') continue
    const isAbsent =
      coverage !== undefined &&
      value >= coverage.from &&
      value <= coverage.to &&
      sinceMs <= draft.facts.documents!.readMs &&
      (state === undefined || meanings[state].ifFree !== 'used')
    const code = fateOf(draft, view, doubt, { isAbsent, hasGone: (coverage?.gone.length ?? 0) > 0 })
    if (code === 'doubt' || code === 'sent') draft.open.push({ code, ...view.about, value, document })
    else if (code !== undefined) draft.steps.push({ code, ...view.about, value, id })
  }
}

function fateOf(
  draft: Draft,
  view: CounterView,
  doubt: Doubt,
  { isAbsent, hasGone }: { readonly isAbsent: boolean; readonly hasGone: boolean },
): Fate {
  const { documents, evidence, databases } = draft.facts
  const { id, value, document, database, sinceMs, isAbandoned } = doubt
  const isOld = documents?.graceMs === 0 || sinceMs + DOUBT_AGE_MS <= (documents?.readMs ?? evidence.nowMs)
  if (verdictOf(doubt, true, false) === undefined) {
    if (!isOld && !isAbandoned) return undefined
    const isAccepted = draft.ask({ code: 'accepted', id: `accepted:${id}`, ...view.about, value, document })
    if (isAccepted === undefined) return 'sent'
    return isAccepted || view.hasDocument(value) ? 'confirm' : 'gapDoubt'
  }
  const hasRow = view.facts.file?.used.some(({ from, to }) => from <= value && value <= to)
  if (hasRow && (database !== undefined || document === COMMIT_UNPROVEN)) return 'confirm'
  if (database !== undefined) {
    const { checkedMs = 0 } = databases.find((one) => one.database === database) ?? {}
    const isAttended = checkedMs > Math.max(evidence.nowMs - UNATTENDED_MS, evidence.heldMs ?? 0)
    if (!isOld && (isAttended || !isAbandoned)) return undefined
  }
  const shown = view.lines('numbers', [single(value)])
  if (view.hasDocument(value)) {
    if (document === DATABASE_BEHIND && !documents?.isInvoices) draft.relyOnList(shown)
    return 'confirm'
  }
  // The number of a rejected or unsent invoice is never freed, because the ERP may still send that invoice.
  const hasLoss =
    view.stateOf(value) !== undefined ||
    hasGone ||
    view.facts.isHeld ||
    view.lacked.length > 0 ||
    sinceMs <= (evidence.heldMs ?? -1) ||
    hasLossSince(sinceMs, view.facts.gaps)
  if (document === DATABASE_BEHIND) return fateOfHeld(draft, view, value, { isAbsent, hasLoss })
  // Keep the number in doubt if the document list does not prove that it has no document. Keep it too while the doubt
  // is recent and its session is alive, because the program may still store the document.
  if (!isAbsent || !(isOld || isAbandoned)) return 'doubt'
  draft.relyOnList(shown)
  const isComplete = !hasLoss && view.values.length > 0 && !draft.lacked.has(keyOf(view.about))
  return isOld && verdictOf(doubt, false, isComplete) === 'rollback' ? 'free' : 'gapDoubt'
}

/**
 * Decides the outcome of a number that was reserved and not yet confirmed when its database changed to another server
 * or table. Recording it as a gap is always safe. It is freed for reuse only if a person confirms that the database has
 * lost no commit.
 */
function fateOfHeld(
  draft: Draft,
  view: CounterView,
  value: string,
  { isAbsent, hasLoss }: { readonly isAbsent: boolean; readonly hasLoss: boolean },
): Fate {
  const database = draft.lacked
    .get(keyOf(view.about))
    ?.find(({ from, to }) => from <= value && value <= to)?.of
  if (database === undefined || database.twinMs !== undefined) return 'doubt'
  const question = {
    code: 'nothingLost',
    about: view.lines('numbers', [single(value)]),
    isOptional: true,
  } as const
  if (!hasLoss && !hasLostCommits(database) && draft.ask(question)) return 'free'
  return isAbsent ? 'gapDoubt' : 'doubt'
}
