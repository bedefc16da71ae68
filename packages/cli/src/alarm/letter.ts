import { hostname } from 'node:os'
import type { Config } from '@tranca/node'
import type { Texts } from '../texts/index.ts'
import type { News, Trouble } from './memory.ts'

/** Chat services refuse long messages. */
const LINES_MAX = 15
const LINE_LENGTH_MAX = 500

export interface Letter {
  readonly subject: string
  readonly text: string
  /** For programs that read a webhook. */
  readonly data: object
}

/** The member that reports. The host name alone says nothing in a container. */
type Sender = Pick<Config, 'cluster' | 'id'> & { readonly members: readonly { id: number; name: string }[] }

export function letterOf({ begun, missed, over }: News, texts: Texts, sender: Sender): Letter {
  const { cluster } = sender
  const name = sender.members.find(({ id }) => id === sender.id)?.name ?? hostname()
  const part = (title: 'alarm.begun' | 'alarm.over' | 'alarm.missed', troubles: readonly Trouble[]) => {
    const lines = linesOf(troubles)
    if (lines.length === 0) return []
    const shown = lines.slice(0, LINES_MAX).map((line) => `- ${line.slice(0, LINE_LENGTH_MAX)}`)
    const count = lines.length - shown.length
    return [texts.get(title), ...shown, ...(count > 0 ? [texts.get('alarm.more', { count })] : []), '']
  }
  const foot = texts.get('alarm.foot', { host: name === hostname() ? name : `${name} (${hostname()})` })
  const brief = ({ key, severity, text }: Trouble) => ({ key, severity, text })
  return {
    subject: texts.get(missed.length > 0 ? 'alarm.subjectMissed' : 'alarm.subject', {
      cluster,
      begun: linesOf(begun).length,
      over: linesOf(over).length,
      missed: linesOf(missed).length,
    }),
    text: [
      ...part('alarm.begun', begun),
      ...part('alarm.over', over),
      ...part('alarm.missed', missed),
      foot,
    ].join('\n'),
    data: {
      cluster,
      begun: begun.map(brief),
      over: over.map(brief),
      ...(missed.length > 0 && { missed: missed.map(brief) }),
    },
  }
}

/** It has every part of a real alarm, so a receiver that takes the test takes those too. */
export function testLetter(texts: Texts, sender: Sender): Letter {
  const begun = [{ key: 'test', severity: 'warn', text: texts.get('alarm.testLine') }] as const
  return {
    ...letterOf({ begun, over: [], missed: [] }, texts, sender),
    subject: texts.get('alarm.test', { cluster: sender.cluster }),
  }
}

/** What several members say alike is one line. */
function linesOf(troubles: readonly Trouble[]): string[] {
  return [...new Set(troubles.map(({ text }) => text))]
}
