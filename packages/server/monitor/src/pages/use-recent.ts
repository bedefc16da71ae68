import { useLive } from '@tranca/web'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { RecentUse } from '../server/recent.ts'
import { useMonitor } from './context.ts'

/**
 * Returns the license use and the cluster's load of the last minutes. They are fetched again with each update of the
 * page.
 */
export function useRecent(): RecentUse | undefined {
  const { server } = useMonitor()
  const { beat } = useLive()
  const [recent, setRecent] = useState<RecentUse>()
  const isBusy = useRef(false)
  useEffect(() => {
    // Only one request runs at a time, because two could be answered in the wrong order.
    if (isBusy.current) return
    isBusy.current = true
    const end = () => {
      isBusy.current = false
    }
    server
      .ask<RecentUse>('/v1/monitor/recent')
      .then(setRecent, () => undefined)
      .then(end)
  }, [server, beat])
  return recent
}
