import type { ResultOf } from '@tranca/client'
import type { Page, Server } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import { useMonitor } from './context.ts'

/** The nature of the products that each of these pages is about. */
const natures: Readonly<Record<string, string>> = {
  named: 'named',
  demand: 'onDemand',
  dbaccess: 'processing',
}

/** Returns the pages of a menu group for which the license key has no product. */
export function useUnusedPages(group: string): readonly string[] {
  const { server, now } = useMonitor()
  const [unused, setUnused] = useState(Object.keys(natures))
  useEffect(() => {
    if (group !== 'licenses') return
    const stop = new AbortController()
    // If the cluster cannot tell, nothing is hidden.
    readUnused(server, stop.signal).then(setUnused, () => stop.signal.aborted || setUnused([]))
    return () => stop.abort()
  }, [server, group, now?.validity?.serial])
  return unused
}

async function readUnused(server: Server, signal: AbortSignal): Promise<string[]> {
  const { products } = await server.ask<ResultOf<'license.list'>>('/v1/ops/license.list', { signal })
  const unused = Object.keys(natures).filter(
    (page) => !products.some(({ nature }) => nature === natures[page]),
  )
  if (!unused.includes('dbaccess')) return unused
  // The page of databases stays if it has rows, because a database server may also lease units of an ordinary product.
  const { total } = await server.ask<Page<unknown>>('/v1/monitor/database?size=1', { signal })
  return unused.filter((page) => page !== 'dbaccess' || total === 0)
}
