import { useLive } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { UseHistory } from '../server/history.ts'
import { useMonitor } from './context.ts'

/** The curve draws the value of each hour in the middle of that hour. */
export const halfHourMs = 1_800_000

const retryMs = 2_000

/** Returns the license use by hour, and reads it again each minute. */
export function useHistory(query: string): UseHistory | undefined {
  const { server } = useMonitor()
  const { nowMs } = useLive()
  const [history, setHistory] = useState<UseHistory>()
  const [tries, setTries] = useState(0)
  const minute = Math.floor(nowMs() / 60_000)
  useEffect(() => {
    // Only the answer to the latest request counts, because an older answer may arrive after it.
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
