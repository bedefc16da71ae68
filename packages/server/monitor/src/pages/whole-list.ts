import type { Page } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import { useMonitor } from './context.ts'

const pageSize = 200
const retryMs = 2_000

/** Fetches all rows of a list for printing. Returns undefined until the last row has arrived. */
export function useWholeList<Row>(path: string, query: Readonly<Record<string, string>>) {
  const { server } = useMonitor()
  const [whole, setWhole] = useState<{ readonly asked: string; readonly rows: readonly Row[] }>()
  const [tries, setTries] = useState(0)
  const asked = `${path}?${new URLSearchParams({ ...query, size: String(pageSize) })}`
  useEffect(() => {
    const stop = new AbortController()
    let timer: ReturnType<typeof setTimeout> | undefined
    const read = async () => {
      const all: Row[] = []
      for (let page = 1; ; page++) {
        const { rows, total } = await server.ask<Page<Row>>(`${asked}&page=${page}`, { signal: stop.signal })
        all.push(...rows)
        if (rows.length < pageSize || all.length >= total) return setWhole({ asked, rows: all })
      }
    }
    read().catch(() => {
      if (!stop.signal.aborted) timer = setTimeout(() => setTries((count) => count + 1), retryMs)
    })
    return () => {
      clearTimeout(timer)
      stop.abort()
    }
  }, [server, asked, tries])
  return whole?.asked === asked ? whole.rows : undefined
}
