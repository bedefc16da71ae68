import type { Consequence } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { PreviewAnswer, PreviewRequest } from '../server/preview.ts'
import { useMonitor } from './context.ts'

/** The pause in typing after which the preview is requested, so that not every letter causes a request. */
const typingMs = 250

/** Previews which users a change would shut out. A dialog disables its action until the cluster has answered. */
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
