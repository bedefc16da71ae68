import { single } from '../ranges.ts'
import { hasLostCommits } from '../read-databases.ts'
import { DATABASE_BEHIND, type OldDoubt } from '../types.ts'
import type { Coverage } from './check-list.ts'
import type { CounterView } from './counter-view.ts'
import type { Draft } from './draft.ts'
import { keyOf } from './names.ts'
import type { CounterFacts } from './types.ts'

type Doubt = CounterFacts['doubts'][number]
/** `doubt` and `sent` stay open. Undefined: its program is at work, and settles it. */
type Fate = 'confirm' | 'free' | 'gapDoubt' | 'doubt' | 'sent' | undefined

/** A client checks its table at least once a minute. */
const UNATTENDED_MS = 120_000
/** Until then, the program may still store the document of a number in doubt. */
export const DOUBT_AGE_MS = 3_600_000
/** The key with which a client puts a number into doubt when its transaction was lost. */
const TRANSACTION_LOST = 'transactionLost'
/**
 * The `document` of a number in doubt whose program reported a COMMIT, but could not find the number's row. Its invoice may
 * have been sent already, so the number is never issued again.
 */
const COMMIT_UNPROVEN = 'commitUnproven'

/**
 * How an old doubt ends without a question. A document that was sent needs the answer of its receiver. A number whose database
 * decides may be in a transaction that is still open.
 *
 * @param isComplete no documents of the counter seem to be left out, or to be lost since the doubt began
 */
export function verdictOf(
  doubt: Omit<Doubt, 'isAbandoned'>,
  isOnDocument: boolean,
  isComplete: boolean,
): OldDoubt['verdict'] {
  if (doubt.document === DATABASE_BEHIND || doubt.document === COMMIT_UNPROVEN)
    return isOnDocument ? 'confirm' : undefined
  const isOwn = doubt.document === TRANSACTION_LOST || doubt.setAside === true
  if (isOnDocument) return isOwn || doubt.database !== undefined ? 'confirm' : undefined
  return isOwn && isComplete && doubt.database === undefined ? 'rollback' : undefined
}

/** A database went back, so a document that has left the company may have a number that was in doubt then. */
export function hasLossSince(sinceMs: number, gaps: CounterFacts['gaps']): boolean {
  return gaps.some((gap) => gap.wasConfirmed && (gap.recordedMs ?? gap.wallMs) >= sinceMs)
}

/** @param coverage undefined: there is no list of this counter */
export function planDoubts(draft: Draft, view: CounterView, coverage: Coverage | undefined): void {
  for (const doubt of view.facts.doubts) {
    const { id, value, document, sinceMs } = doubt
    const isAbsent =
      coverage !== undefined &&
      value >= coverage.from &&
      sinceMs <= draft.facts.documents!.readMs &&
      !view.has(value)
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
    return isAccepted || view.has(value) ? 'confirm' : 'gapDoubt'
  }
  const hasRow = view.facts.file?.used.some(({ from, to }) => from <= value && value <= to)
  if (hasRow && (database !== undefined || document === COMMIT_UNPROVEN)) return 'confirm'
  if (database !== undefined) {
    const { checkedMs = 0 } = databases.find((one) => one.database === database) ?? {}
    const isAttended = checkedMs > Math.max(evidence.nowMs - UNATTENDED_MS, evidence.heldMs ?? 0)
    if (!isOld && (isAttended || !isAbandoned)) return undefined
  }
  const shown = view.lines('numbers', [single(value)])
  if (view.has(value)) {
    if (document === DATABASE_BEHIND && !documents?.isInvoices) draft.relyOnList(shown)
    return 'confirm'
  }
  const hasLoss =
    hasGone ||
    view.facts.isHeld ||
    view.lacked.length > 0 ||
    sinceMs <= (evidence.heldMs ?? -1) ||
    hasLossSince(sinceMs, view.facts.gaps)
  if (document === DATABASE_BEHIND) return fateOfHeld(draft, view, value, { isAbsent, hasLoss })
  // Until then its program may still store the document.
  if (!isAbsent || !(isOld || isAbandoned)) return 'doubt'
  draft.relyOnList(shown)
  const isComplete = !hasLoss && view.values.length > 0 && !draft.lacked.has(keyOf(view.about))
  return isOld && verdictOf(doubt, false, isComplete) === 'rollback' ? 'free' : 'gapDoubt'
}

/** It was open when its database changed. A gap is always safe, and only a person can know that no commit is lost. */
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
