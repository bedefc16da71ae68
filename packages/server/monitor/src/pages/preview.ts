import type { Consequence } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { PreviewAnswer, PreviewRequest } from '../server/preview.ts'
import { useMonitor } from './context.ts'

/** The leader is not asked for each letter that somebody types. */
const typingMs = 250

/** For a dialog: whom a change would shut out. Its action is disabled until the cluster has answered. */
export function usePreview(
  change: PreviewRequest | undefined,
  explain = (error: Error) => error.message,
): {
  readonly will: readonly Consequence[]
  readonly disabled: boolean
} {
  const { texts, server } = useMonitor()
  const [answer, setAnswer] = useState<{ readonly asked: string; readonly will: readonly Consequence[] }>()
  const asked = change && JSON.stringify(change)
  useEffect(() => {
    setAnswer(undefined)
    if (asked === undefined) return
    let isOver = false
    const show = (will: readonly Consequence[]): void => {
      if (!isOver) setAnswer({ asked, will })
    }
    const timer = setTimeout(() => {
      server.ask<PreviewAnswer>('/v1/monitor/preview', { method: 'POST', body: JSON.parse(asked) }).then(
        ({ lines }) => show(lines),
        (error: Error) => show([{ tone: 'warn', text: explain(error) }]),
      )
    }, typingMs)
    return () => {
      isOver = true
      clearTimeout(timer)
    }
  }, [asked, server])
  if (asked === undefined) return { will: [], disabled: false }
  if (answer?.asked === asked) return { will: answer.will, disabled: false }
  return { will: [{ tone: 'info', text: texts.rules.checking }], disabled: true }
}
