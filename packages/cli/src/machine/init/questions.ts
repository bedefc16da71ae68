import { shellWord } from '@tranca/tool/sentences'
import { checkNewClusterName, hostList } from '../../certified-members.ts'
import type { Context } from '../../context.ts'
import { CliError, sentenceOf, usage } from '../../errors.ts'
import { readGiven } from '../../given-files.ts'
import { flagOf } from '../../given-options.ts'
import type { StartOptions } from '../options.ts'
import { ownPlace, placesOf, virtualAddressOf } from './places.ts'

const ATTEMPTS_MAX = 3

type Field =
  | 'cluster'
  | 'members'
  | 'address'
  | 'balancer'
  | 'vendorKey'
  | 'license'
  | 'user'
  | 'client'
  | 'mail'
  | 'smtp'
  | 'smtpUser'
  | 'webhook'
  | 'watcher'

interface Question {
  readonly field: Field
  /** The question is asked only if this other option has a value. */
  readonly after?: Field
  /** The question is skipped if this other option has a value. */
  readonly unless?: Field
  readonly isRequired?: boolean
  /** Throws if the answer is wrong. */
  readonly check?: (answer: string, options: StartOptions, context: Context) => unknown
}

const questions: readonly Question[] = [
  { field: 'cluster', isRequired: true, check: (name) => checkNewClusterName(name) },
  {
    field: 'members',
    isRequired: true,
    check: (list, options, context) => ownPlace(context, options, placesOf(list)),
  },
  {
    field: 'address',
    unless: 'balancer',
    check: (address, options) => virtualAddressOf({ ...options, address }),
  },
  { field: 'balancer', unless: 'address', check: (hosts) => hostList('--balancer', hosts) },
  { field: 'vendorKey', check: (file) => readGiven('--vendor-key', file) },
  { field: 'license', after: 'vendorKey', check: (file) => readGiven('--license', file) },
  { field: 'user' },
  { field: 'client' },
  { field: 'mail' },
  { field: 'smtp', after: 'mail' },
  { field: 'smtpUser', after: 'smtp' },
  { field: 'webhook' },
  { field: 'watcher' },
]

/** Asks at the terminal for each option that was not given. */
export async function askOptions(context: Context, given: StartOptions): Promise<StartOptions> {
  context.out.warn('say.askIntro')
  let options = given
  for (const question of questions) {
    const { after, field, unless } = question
    if (unless !== undefined && options[unless] !== undefined) continue
    if (options[field] !== undefined || (after !== undefined && options[after] === undefined)) continue
    const answer = await answerTo(context, question, options)
    if (answer !== '') options = { ...options, [field]: answer }
  }
  return options
}

/** Returns the `tranca init` command line that gives all these answers as options. */
export function lineOf(options: StartOptions): string {
  const words = Object.entries({ start: true, ...options }).map(([name, value]) =>
    value === true ? flagOf(name) : `${flagOf(name)} ${shellWord(String(value))}`,
  )
  return `tranca init ${words.join(' ')}`
}

async function answerTo(context: Context, question: Question, options: StartOptions): Promise<string> {
  const { io, out, texts } = context
  for (let attempt = 1; ; attempt++) {
    const answer = (await io.ask!(texts.get(`say.ask.${question.field}`))).trim()
    try {
      if (answer !== '') await question.check?.(answer, options, context)
      else if (question.isRequired) throw usage(texts.get('say.askRequired'))
      return answer
    } catch (error) {
      if (!(error instanceof CliError) || attempt === ATTEMPTS_MAX) throw error
      out.warn('say.askAgain', { why: texts.phrase(sentenceOf(error)) })
    }
  }
}
