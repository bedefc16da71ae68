import { settlementText } from '@tranca/messages'
import type { SettlementPlan } from '@tranca/settlement'
import type { Language } from '@tranca/web'
import type { LastNumber, Lines, PlanView, Unsent } from '../../api/settlement.ts'

const LINES_MAX = 1_000
const QUESTIONS_MAX = 50

type Line = Parameters<typeof settlementText>[0]

export const textOf = (line: Line, language: Language): string => settlementText(line).in(language, String)

/** Describes a settlement plan in the reader's language, cut to the length that a page can show. */
export function viewOf(plan: SettlementPlan, language: Language): Omit<PlanView, 'version' | 'rows'> {
  const linesOf = (lines: readonly Line[]): Lines => ({
    shown: lines
      .slice(0, LINES_MAX)
      .map((line) => ({ code: line.code, text: textOf(line, language), ...unsentIn(plan, line) })),
    total: lines.length,
  })
  const needed = plan.questions.filter(({ isOptional }) => !isOptional)
  // Only the first required question is shown, because its answer may make the next one needless.
  const asked = [
    ...needed.slice(0, 1),
    ...plan.questions.filter(({ isOptional, code }) => isOptional && code !== 'last').slice(0, QUESTIONS_MAX),
    ...plan.questions.filter(({ code }) => code === 'last').slice(0, QUESTIONS_MAX),
  ]
  return {
    refusals: linesOf(plan.refusals),
    steps: linesOf(plan.steps),
    open: linesOf(plan.open),
    notes: linesOf(plan.notes),
    lastNumbers: lastNumbersOf(plan),
    held: plan.held.slice(0, LINES_MAX),
    questions: asked.map((question) => {
      const { id, takes, isOptional, about } = question
      return { id, takes, isOptional, text: textOf(question, language), about: linesOf(about) }
    }),
  }
}

function unsentIn({ namespace }: SettlementPlan, { code, name, scope, from, to }: Line): { unsent?: Unsent } {
  if (code !== 'rejected' && code !== 'unanswered') return {}
  return { unsent: { namespace, name: name!, scope: scope!, from: from!, to: to! } }
}

/**
 * Returns the held counters whose last number the page asks for. Those beyond the limit stay held until the next plan.
 */
export function lastNumbersOf({ questions }: SettlementPlan): LastNumber[] {
  return questions
    .filter(({ code }) => code === 'last')
    .slice(0, LINES_MAX)
    .map(({ id, name, scope, about: [line] }) => ({
      id,
      name: name!,
      scope: scope!,
      known: line!.value!,
      ...(line!.document && { invoices: line!.document }),
      hasEvidence: line!.code !== 'noEvidence',
    }))
}

export const inBothLanguages = (line: Parameters<typeof textOf>[0]) => ({
  en: textOf(line, 'en'),
  'pt-BR': textOf(line, 'pt-BR'),
})
