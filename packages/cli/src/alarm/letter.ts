import { hostname } from 'node:os'
import { type Assessment, isStopped } from '@tranca/health'
import { caveatOf, worksAgainText } from '@tranca/health/texts'
import type { Config } from '@tranca/node'
import type { Texts } from '../texts/index.ts'
import { verdictText } from '../verdict.ts'
import type { News, Trouble } from './memory.ts'

/** Chat services refuse long messages. */
const LINES_MAX = 15
const LINE_LENGTH_MAX = 700
const HEADLINE_LENGTH_MAX = 100

type Heading = `alarm.${'begun' | 'remaining' | 'past' | 'over' | 'missed'}`

export interface Letter {
  readonly subject: string
  readonly text: string
  /** For programs that read a webhook. */
  readonly data: object
}

/** The member that reports. The host name alone says nothing in a container. */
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
  // The subject of an alarm must not say that all works. Nor has it room for the names.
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

/** The subject for the end of a stop, unless something bad has begun. */
function allClearOf({ begun, over }: News, assessment: Assessment, { language }: Texts): string | undefined {
  const isBad = ({ severity }: Trouble) => severity === 'bad'
  const before = new Set(over.flatMap(({ nature, stopped = [] }) => (nature === 'outage' ? stopped : [])))
  const services = [...before].filter((service) => assessment.verdict[service].state === 'works')
  if (services.length === 0 || begun.some(isBad)) return undefined
  const text = worksAgainText(services, language)
  const caveat = caveatOf(assessment, language)
  return caveat ? `${text}. ${caveat}` : text
}

/** It has every part of a real alarm, so a receiver that takes the test takes those too. */
export function testLetter(texts: Texts, sender: Sender): Letter {
  const begun = [{ key: 'test', severity: 'warn', text: texts.get('alarm.testLine') }] as const
  return {
    ...letterOf({ begun, over: [], missed: [], remaining: [] }, texts, sender),
    subject: texts.get('alarm.test', { cluster: sender.cluster }),
  }
}

/**
 * Outages, then what is bad, then what has just happened, then the warnings. A cut line comes before the clients that it
 * has cut off.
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

/** The first sentence of a finding says what is so. */
function headlineOf(text: string): string {
  const letters = [...text.replace(/\s+/g, ' ').split(/\.(?: |$)/)[0]!]
  return letters.slice(0, HEADLINE_LENGTH_MAX).join('') + (letters.length > HEADLINE_LENGTH_MAX ? '...' : '')
}

/** The lines of each cause. What several members say alike is one line. */
function causesOf(troubles: readonly Trouble[]): string[][] {
  // Solved troubles come from several looks, so the cause of one may be a part of another.
  const keys = new Set(troubles.filter(({ partOf }) => partOf === undefined).map(({ key }) => key))
  const causes = troubles.filter(({ partOf }) => partOf === undefined || !keys.has(partOf.key))
  return [...new Map(causes.map(({ key, text }) => [text, key]))].map(([text, key]) => {
    const details = troubles.filter(({ partOf }) => keys.has(key) && partOf?.key === key && !partOf.isImplied)
    return [`- ${text}`, ...new Set(details.map((detail) => `  - ${detail.text}`))]
  })
}

/** A finding ends with its cure, so a long one loses its middle. */
function shortened(line: string): string {
  const half = LINE_LENGTH_MAX / 2
  return line.length <= LINE_LENGTH_MAX ? line : `${line.slice(0, half)} ... ${line.slice(-half)}`
}
