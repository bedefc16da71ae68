// The questions to a person about the columns of a table, and the refusal that a script gets in their place.
import { type Ask, excerpt } from '../documents/choice.ts'
import type { Sentence, SentenceError } from '../sentences.ts'
import type { ColumnAnswer, ColumnDoubt, Role } from './roles.ts'
import { flagOf, refusal, say } from './texts.ts'

/** Returns a column's title with some of its values, and with the role that it may have. */
export function describeColumn({ title, values, hasEmpty, role }: ColumnDoubt): Sentence {
  const column = say('offered', {
    title: excerpt(title),
    values: hasEmpty ? [...values, say('orEmpty')] : values,
  })
  return role === undefined ? column : say('mayBe', { column, role: say(role) })
}

/** Asks which of the columns has a role, such as the series. Returns its position among them. */
export async function askForColumn(
  ask: Ask | undefined,
  role: Role,
  columns: readonly ColumnDoubt[],
): Promise<number | undefined> {
  return ask?.(say('which', { role: say(role) }), columns.map(describeColumn))
}

/**
 * Asks one question about all columns in doubt: a person calls them all irrelevant, or gives one of them a role. Returns
 * undefined without an answer.
 */
export async function askAboutDoubts(
  ask: Ask | undefined,
  doubts: readonly ColumnDoubt[],
  roles: readonly Role[],
): Promise<ColumnAnswer | undefined> {
  const at = await ask?.(say('doubtQuestion'), [...doubts.map(describeColumn), say('noneMatters')])
  if (at === doubts.length) return { ignored: doubts.map(({ title }) => title) }
  const title = doubts[at ?? -1]?.title
  if (title === undefined) return undefined
  if (doubts[at!]!.role === 'status') return { columns: { status: title } }
  const picked = await ask?.(
    say('roleQuestion', { title: excerpt(title) }),
    roles.map((role) => say(role)),
  )
  const role = roles[picked ?? -1]
  return role && { columns: { [role]: title } }
}

/** Names the columns in doubt, and the options that answer for each of them. */
export function doubtRefusal(doubts: readonly ColumnDoubt[]): SentenceError {
  const option = (flag: string, title: string) => say('option', { flag, title: excerpt(title) })
  const likely = doubts.flatMap(({ title, role }) => (role === undefined ? [] : option(flagOf(role), title)))
  return refusal('doubtAdvice', {
    columns: doubts.map(describeColumn),
    use: likely.length > 0 ? likely : say('anyRole'),
    // The message suggests `--ignore-column` only for columns without a likely role, unless every column in doubt has
    // one.
    ignore: (doubts.some((one) => one.role === undefined)
      ? doubts.filter((one) => one.role === undefined)
      : doubts
    ).map((one) => option('--ignore-column', one.title)),
  })
}
