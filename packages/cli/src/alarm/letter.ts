import { hostname } from 'node:os'
import { type Assessment, isStopped } from '@tranca/health'
import { caveatOf, worksAgainText } from '@tranca/health/texts'
import type { Config } from '@tranca/node'
import type { Texts } from '../texts/index.ts'
import { verdictText } from '../verdict.ts'
import type { News, Trouble } from './memory.ts'

/** The most lines in one section of an alarm message. Chat services refuse long messages. */
const LINES_MAX = 15
const LINE_LENGTH_MAX = 700
const HEADLINE_LENGTH_MAX = 100

type Heading = `alarm.${'begun' | 'remaining' | 'past' | 'over' | 'missed'}`

export interface Letter {
  readonly subject: string
  readonly text: string
  /** The alarm as structured data, for programs that receive the webhook. */
  readonly data: object
}

/** The member that sends an alarm. Its name is shown, because a container's host name tells nothing. */
type Sender = Pick<Config, 'cluster' | 'id'> & { readonly members: readonly { id: number; name: string }[] }

export function letterOf(
  { begun, missed, over, remaining }: News,
  texts: Texts,
  sender: Sender,
  assessment?: Assessment,
): Letter {
  const { cluster } = sender
  const { verdict, worstFinding } = assessment ?? {}
  const name = sender.members.find(({ id }) => id === sender.id)?.name ?? hostname()
  const part = (title: Heading, troubles: readonly Trouble[]) => {
    const lines = causesOf(worstFirst(troubles)).flat()
    if (lines.length === 0) return []
    const shown = lines.slice(0, LINES_MAX).map(shortened)
    const count = lines.length - shown.length
    return [texts.get(title), ...shown, ...(count > 0 ? [texts.get('alarm.more', { count })] : []), '']
  }
  const foot = texts.get('alarm.foot', { host: name === hostname() ? name : `${name} (${hostname()})` })
  const brief = ({ key, severity, text }: Trouble) => ({ key, severity, text })
  const counts = texts.get(missed.length > 0 ? 'alarm.countsMissed' : 'alarm.counts', {
    begun: causesOf(begun).length,
    over: causesOf(over).length,
    missed: causesOf(missed).length,
  })
  const [worst] = worstFirst([...begun, ...remaining])
  const fresh = begun.filter(({ nature }) => nature !== 'past')
  const others = remaining.filter(({ text }) => !fresh.some((one) => one.text === text))
  const wrong = [part('alarm.begun', fresh), part('alarm.remaining', others)]
  const opening = assessment && verdictText(assessment, texts)
  const allClear = assessment && allClearOf({ begun, missed, over, remaining }, assessment, texts)
  const [ended] = worstFirst([...over, ...missed])
  const solved = ended && `${texts.get('alarm.over')} ${headlineOf(ended.text)}`
  // While a service is stopped, the subject is the verdict without the names in parentheses, which would not fit.
  // Otherwise the subject names a recovery or a trouble, and never says that all works.
  const headline =
    verdict && isStopped(verdict)
      ? headlineOf(opening!.split(' (')[0]!)
      : (allClear ?? (worst ? headlineOf(worst.text) : solved))
  return {
    subject: `[Tranca ${cluster}] ${headline ? `${headline} (${counts})` : counts}`,
    text: [
      ...(opening ? [shortened(opening), ''] : []),
      ...(worst && remaining.includes(worst) ? wrong.toReversed() : wrong).flat(),
      ...part(
        'alarm.past',
        begun.filter(({ nature }) => nature === 'past'),
      ),
      ...part('alarm.over', over),
      ...part('alarm.missed', missed),
      foot,
    ].join('\n'),
    data: {
      cluster,
      ...(verdict && { verdict }),
      ...(worstFinding && { worstFinding }),
      begun: begun.map(brief),
      over: over.map(brief),
      ...(missed.length > 0 && { missed: missed.map(brief) }),
      ...(remaining.length > 0 && { remaining: remaining.map(brief) }),
    },
  }
}

/** Returns the subject that says that stopped services work again. There is none if a bad trouble has begun. */
function allClearOf({ begun, over }: News, assessment: Assessment, { language }: Texts): string | undefined {
  const isBad = ({ severity }: Trouble) => severity === 'bad'
  const before = new Set(over.flatMap(({ nature, stopped = [] }) => (nature === 'outage' ? stopped : [])))
  const services = [...before].filter((service) => assessment.verdict[service].state === 'works')
  if (services.length === 0 || begun.some(isBad)) return undefined
  const text = worksAgainText(services, language)
  const caveat = caveatOf(assessment, language)
  return caveat ? `${text}. ${caveat}` : text
}

/** Returns a test alarm. It has the form of a real one, so a receiver that accepts it also accepts real alarms. */
export function testLetter(texts: Texts, sender: Sender): Letter {
  const begun = [{ key: 'test', severity: 'warn', text: texts.get('alarm.testLine') }] as const
  return {
    ...letterOf({ begun, over: [], missed: [], remaining: [] }, texts, sender),
    subject: texts.get('alarm.test', { cluster: sender.cluster }),
  }
}

/**
 * Sorts troubles: outages first, then bad ones, then past events, then warnings.
 * A broken connection between members comes before the clients that it has cut off.
 */
function worstFirst(troubles: readonly Trouble[]): Trouble[] {
  const rank = ({ key, nature, severity }: Trouble) => {
    const [code] = key.split(' ')
    const isOutage = nature === 'outage'
    return [
      isOutage && code !== 'clientsCutOff',
      code === 'lineCut',
      isOutage,
      severity === 'bad',
      nature === 'past',
      true,
    ].indexOf(true)
  }
  return troubles.toSorted((one, other) => rank(one) - rank(other))
}

/** Returns the first sentence of a finding, which states the problem, shortened for a subject line. */
function headlineOf(text: string): string {
  const letters = [...text.replace(/\s+/g, ' ').split(/\.(?: |$)/)[0]!]
  return letters.slice(0, HEADLINE_LENGTH_MAX).join('') + (letters.length > HEADLINE_LENGTH_MAX ? '...' : '')
}

/** Groups troubles by cause, and returns the lines of each group. Equal texts of several members become one line. */
function causesOf(troubles: readonly Trouble[]): string[][] {
  // A trouble is indented only below a top-level cause.
  // Solved troubles come from several runs, so a cause may itself be a part of another cause.
  const keys = new Set(troubles.filter(({ partOf }) => partOf === undefined).map(({ key }) => key))
  const causes = troubles.filter(({ partOf }) => partOf === undefined || !keys.has(partOf.key))
  return [...new Map(causes.map(({ key, text }) => [text, key]))].map(([text, key]) => {
    const details = troubles.filter(({ partOf }) => keys.has(key) && partOf?.key === key && !partOf.isImplied)
    return [`- ${text}`, ...new Set(details.map((detail) => `  - ${detail.text}`))]
  })
}

/** Shortens a long line in the middle, because a finding ends with the advice that the reader needs. */
function shortened(line: string): string {
  const half = LINE_LENGTH_MAX / 2
  return line.length <= LINE_LENGTH_MAX ? line : `${line.slice(0, half)} ... ${line.slice(-half)}`
}
