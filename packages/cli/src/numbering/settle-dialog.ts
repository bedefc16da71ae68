import { type SettlementLine, settlementText } from '@tranca/messages'
import {
  type Answers,
  planSettlement,
  type Question,
  type SettlementFacts,
  type SettlementPlan,
} from '@tranca/settlement'
import { printable } from '@tranca/tool'
import { shellWord } from '@tranca/tool/sentences'
import { yesOrNo } from '../confirm.ts'
import type { Context } from '../context.ts'
import type { TextKey, TextValues } from '../texts/index.ts'
import { answerKeyOf, questionIdOf } from './bound-answers.ts'
import { commandLines, declareAdvice } from './command-lines.ts'
import { STDIN } from './query-files.ts'
import { wrapped } from './wrapped.ts'

/** The questions that need a yes for the document list to be used. After a no, further questions are pointless. */
const DECISIVE: ReadonlySet<Question['code']> = new Set(['gone', 'ours', 'complete', 'absent'] as const)
const LINE_WIDTH = 80

/** Prints the plan of `sequence reconcile --settle`, and asks its questions. */
export class SettleDialog {
  readonly #context: Context
  readonly #limit: number
  /** Asks the user at the terminal. It is undefined in a script. */
  readonly #ask: ((question: string) => Promise<string>) | undefined

  constructor(context: Context, limit: number, isScript: boolean) {
    this.#context = context
    this.#limit = limit
    this.#ask = isScript ? undefined : (context.io.ask ?? context.io.askBesidePipe)
  }

  get canAsk(): boolean {
    return this.#ask !== undefined
  }

  /**
   * Makes the settlement's plan, asking one question after the other. An empty answer leaves a question open.
   * @returns `typed` has the person's answers, as values for `--answer`
   */
  async plan(
    facts: SettlementFacts,
    given: Answers,
  ): Promise<{ plan: SettlementPlan; answers: Answers; typed: string[] }> {
    const answers = { ...given }
    const asked = new Set<string>()
    const typed: string[] = []
    const replan = (): SettlementPlan => {
      const made = planSettlement(facts, answers)
      const bound = made.questions.find(
        (one) => !Object.hasOwn(answers, one.id) && Object.hasOwn(given, answerKeyOf(one)),
      )
      if (bound === undefined) return made
      answers[bound.id] = given[answerKeyOf(bound)]!
      return replan()
    }
    let plan = replan()
    const answered = new Set(Object.keys(given).map(questionIdOf))
    if (plan.questions.some(({ id }) => answered.has(id) && !Object.hasOwn(answers, id)))
      this.say('settle.otherNumbers')
    while (this.#ask !== undefined && !plan.isListWrong) {
      const question = questionsOf(plan, facts).find(({ id }) => !asked.has(id))
      if (question === undefined) break
      asked.add(question.id)
      if (question.code === 'latest' && facts.documents === undefined) this.#suggestInvoices(plan.namespace)
      const answer = await this.answerTo(
        question,
        question.code === 'range' ? [] : plan.refusals.filter(({ code }) => code !== 'unproven'),
      )
      if (answer !== undefined) {
        answers[question.id] = answer
        typed.push(`${answerKeyOf(question)}=${answer}`)
      }
      plan = replan()
      if (
        plan.refusals.length > 0 &&
        question.code !== 'last' &&
        question.code !== 'range' &&
        (answer === undefined || (answer === 'no' && DECISIVE.has(question.code)))
      )
        break
    }
    return { plan, answers, typed }
  }

  /** Asks one question of the settlement. Returns undefined if the person does not know, or if there is no terminal. */
  async answerTo(
    question: SettlementLine & Pick<Question, 'takes' | 'about'>,
    causes: readonly SettlementLine[] = [],
  ): Promise<string | undefined> {
    if (this.#ask === undefined) return undefined
    const { code, takes, about } = question
    this.#write('\n')
    this.#lines([...causes, ...about])
    this.#write(wrapped(this.#textOf(question)))
    const known = code === 'last' && about[0]!.code !== 'noEvidence' ? about[0]!.value : undefined
    const prompt = code === 'latest' ? code : known === undefined ? takes : 'known'
    const typed = (await this.#ask(this.#context.texts.get(`settle.prompt.${prompt}`))).trim()
    if (takes === 'yesNo') return yesOrNo(typed)
    if (yesOrNo(typed) === undefined) return typed || undefined
    return yesOrNo(typed) === 'yes' ? known : undefined
  }

  async agrees(): Promise<boolean> {
    const { texts } = this.#context
    return (
      yesOrNo((await this.#ask?.(texts.get('say.ask', { question: texts.get('settle.ask') }))) ?? '') ===
      'yes'
    )
  }

  say(key: TextKey, values?: TextValues): void {
    this.#write(wrapped(this.#context.texts.get(key, values)))
  }

  section(key: TextKey, lines: readonly SettlementLine[]): void {
    if (lines.length === 0) return
    this.#write('\n')
    this.say(key)
    this.#lines(lines)
  }

  /**
   * Prints what the settlement has left open, its unanswered questions, and the commands with which to go on.
   * @param given the answers with which the plan was made
   * @param again returns the arguments that repeat this run, without its answers to the given questions
   */
  showRest(
    plan: SettlementPlan,
    facts: SettlementFacts,
    given: Answers,
    again: (ids: readonly string[]) => string[],
  ): void {
    const { namespace, needs, refusals, open } = plan
    if (refusals.length > 0) this.section('settle.refused', refusals)
    else {
      this.section('settle.notes', plan.notes)
      this.section('settle.open', open)
      this.#write(declareAdvice(this.#context, namespace, open.slice(0, this.#limit), again([])))
    }
    if (plan.isListWrong) {
      for (const { id } of plan.questions.slice(0, 1))
        this.say('settle.gone', { answer: shellWord(`${id}=NUMBERS`) })
      return
    }
    const now = questionsOf(plan, facts)
    const all = this.canAsk ? now : [...now, ...followUps(now, facts, given)]
    // If the document list seems wrong, show only the first question, because its answer decides which ones follow.
    const questions = all.slice(0, refusals.some(({ code }) => code !== 'unproven') ? 1 : this.#limit)
    for (const question of questions) {
      this.#write('\n')
      this.#write(wrapped(`[${question.id}] ${this.#textOf(question)}`))
      this.#lines(question.about)
    }
    if (questions.length > 0) {
      const answers = questions.map(
        (one) =>
          `--answer ${shellWord(`${answerKeyOf(one)}=${one.takes === 'number' ? 'NUMBER' : 'ANSWER'}`)}`,
      )
      this.command('settle.answer', [...again(questions.map(({ id }) => id)), ...answers])
    }
    const lasts = plan.questions.filter(({ code }) => code === 'last')
    const unknown = lasts.filter(({ about }) => about[0]!.code === 'noEvidence')
    this.section(
      'settle.noEvidence',
      unknown.filter((one) => !questions.includes(one)).flatMap(({ about }) => about),
    )
    const asksLatest = questions.some(({ code }) => code === 'latest')
    // The printed command can settle everything, so a script is shown the alternatives only after it has answered no.
    if (!this.canAsk && asksLatest && unknown.length === 0 && facts.documents === undefined) {
      this.say('settle.ifUnsure')
      return
    }
    if (lasts.length > 0 && (unknown.length > 0 || asksLatest)) {
      this.#write('\n')
      this.say('settle.later', { answer: shellWord(`${(unknown[0] ?? lasts[0]!).id}=NUMBER`) })
      const flag = printable(`-n ${shellWord(namespace)}`)
      this.#write(`  tranca sequence list --held --export csv ${flag} > last.csv\n`)
      this.#write(`  tranca sequence set --file last.csv --reason TEXT ${flag}\n`)
    }
    if (needs === undefined || refusals.length > 0) return
    this.#suggestInvoices(namespace)
    this.#write('\n')
    this.say('settle.query')
    for (const line of needs.query.split('\n')) this.#write(`  ${printable(line)}\n`)
    this.command('settle.next', ['documents.txt', '--settle', `-n ${shellWord(namespace)}`])
    if (open.some(({ code }) => code === 'closed')) this.say('settle.newOnes')
  }

  command(key: TextKey, words: readonly string[]): void {
    this.#write('\n')
    this.say(key)
    this.#write(commandLines('tranca sequence reconcile', words))
    if (words.includes(STDIN)) this.say('settle.pipeAgain')
  }

  #suggestInvoices(namespace: string): void {
    this.command('settle.invoices', ['invoices.zip', '--settle', `-n ${shellWord(namespace)}`])
  }

  #lines(lines: readonly SettlementLine[]): void {
    for (const line of lines.slice(0, this.#limit))
      this.#write(`- ${wrapped(this.#textOf(line), LINE_WIDTH - 2).replace(/\n(?=.)/g, '\n  ')}`)
    if (lines.length > this.#limit) this.say('settle.more', { count: lines.length - this.#limit })
  }

  #textOf(line: SettlementLine): string {
    return this.#context.texts.phrase(settlementText(line))
  }

  /** Prints to stderr if questions are asked, so that the user sees the plan even if standard output is redirected. */
  #write(text: string): void {
    const { io, out } = this.#context
    if (this.canAsk) io.stderr.write(text)
    else if (out.form !== 'json') out.raw(text)
  }
}

/**
 * Returns the questions to ask now. A held counter's last number is asked for only as a last resort: after a no, for a
 * named sequence, or after a document list has left the counter held.
 */
function questionsOf(
  { questions, open }: SettlementPlan,
  { documents, selection }: SettlementFacts,
): Question[] {
  const held = new Set(
    open
      .filter(({ code }) => code === 'held' || code === 'heldNew')
      .map(({ name, scope }) => JSON.stringify([name, scope])),
  )
  const isNamed = (documents ?? selection.name) !== undefined
  const isAnswered = questions.every(({ code }) => code !== 'latest')
  return questions.filter(
    ({ code, name, scope, about }) =>
      code !== 'last' ||
      (held.has(JSON.stringify([name, scope])) && (about[0]!.code === 'noEvidence' ? isNamed : isAnswered)),
  )
}

/**
 * Returns the questions that follow if `open` and each later question get a yes. A script can then give all its answers
 * in one run. An answer has no effect while the plan does not ask its question.
 */
function followUps(open: readonly Question[], facts: SettlementFacts, given: Answers): Question[] {
  const known = new Map(open.map((one) => [one.id, one]))
  const answers = { ...given }
  for (;;) {
    const assumed = [...known.values()].filter(
      ({ id, takes, isOptional }) => takes === 'yesNo' && !isOptional && answers[id] !== 'yes',
    )
    if (assumed.length === 0) return [...known.values()].slice(open.length)
    for (const { id } of assumed) answers[id] = 'yes'
    for (const one of questionsOf(planSettlement(facts, answers), facts))
      if (!one.isOptional) known.getOrInsert(one.id, one)
  }
}
