import { useAnswer, useLive } from '@tranca/web'
import { useEffect } from 'preact/hooks'
import { useMonitor } from '../context.ts'

const BEATS = 3

/** Fetches data of the page Numbers. It fetches again every few seconds, and after this page has changed something. */
export function useFresh<T>(path: string): ReturnType<typeof useAnswer<T>> {
  const { server } = useMonitor()
  const round = Math.floor(useLive().beat / BEATS)
  const answer = useAnswer<T>(server, `/v1/monitor/numbers/${path}`)
  useEffect(() => {
    // A reload would abort the first request, which may take long.
    if (answer.value !== undefined) answer.reload()
  }, [server.changes, round])
  return answer
}
