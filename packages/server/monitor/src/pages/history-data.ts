import { useLive } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { UseHistory } from '../server/history.ts'
import { useMonitor } from './context.ts'

/** The value of an hour stands in its middle. */
export const halfHourMs = 1_800_000

const retryMs = 2_000

/** Use by hour, read again each minute. */
export function useHistory(query: string): UseHistory | undefined {
  const { server } = useMonitor()
  const { nowMs } = useLive()
  const [history, setHistory] = useState<UseHistory>()
  const [tries, setTries] = useState(0)
  const minute = Math.floor(nowMs() / 60_000)
  useEffect(() => {
    // An older answer may come later.
    let isLast = minute >= 0
    let timer: ReturnType<typeof setTimeout> | undefined
    server.ask<UseHistory>(`/v1/monitor/history?${query}`).then(
      (answer) => isLast && setHistory(answer),
      () => {
        if (isLast) timer = setTimeout(() => setTries((count) => count + 1), retryMs)
      },
    )
    return () => {
      isLast = false
      clearTimeout(timer)
    }
  }, [server, query, minute, tries])
  return history
}
