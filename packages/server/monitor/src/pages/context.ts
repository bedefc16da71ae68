import { type Format, Server } from '@tranca/web'
import { createContext } from 'preact'
import { useContext } from 'preact/hooks'
import type { Now } from '../server/now.ts'
import type { Texts } from '../texts/index.ts'

export const base = '/monitor/'

/** The person who has signed in. */
export interface Me {
  readonly name: string
  readonly role: string
  /** The namespaces to which the person is limited. Absent if there is no such limit. */
  readonly namespaces?: readonly string[]
  /** How the person signed in. Absent for a client certificate, and if the cluster needs no sign-in. */
  readonly method?: 'password' | 'directory' | 'token'
  readonly passwordHelp?: string
  /** The person signed in without a leader, and may only look. */
  readonly isProvisional?: true
}

/** What every page of the monitor has at hand. */
export interface Monitor {
  readonly server: Server
  readonly texts: Texts
  readonly format: Format
  readonly me: Me
  /** The cluster's state as the server last sent it. Undefined until the first update. */
  readonly now: Now | undefined
  /** True if the shown data is old, because the cluster has no leader or the page has no connection. */
  readonly isStale: boolean
  /** Returns how long the page has waited for an update from the server. */
  readonly silentMs: () => number
}

export const MonitorContext = createContext<Monitor | undefined>(undefined)

export function useMonitor(): Monitor {
  const monitor = useContext(MonitorContext)
  if (monitor === undefined) throw new Error('outside of the monitor')
  return monitor
}

/** The lists that the server has answered with old rows, by path: when they were read, and for which page. */
const oldLists = new Map<string, { readonly atMs: number; readonly page: string }>()

class MonitorServer extends Server {
  override async ask<T>(...request: Parameters<Server['ask']>): Promise<T> {
    const page = location.href
    const answer = await super.ask<T>(...request)
    const { atMs, ageMs } = (answer ?? {}) as { readonly atMs?: number; readonly ageMs?: number }
    const [path = ''] = request[0].split('?')
    if (atMs !== undefined && ageMs !== undefined) oldLists.set(path, { atMs, page })
    else oldLists.delete(path)
    return answer
  }
}

export const server: Server = new MonitorServer()

/** Returns the time at which the oldest list of this page was read, or infinity if all its lists are fresh. */
export function oldestListMs(): number {
  return Math.min(
    ...[...oldLists.values()].filter(({ page }) => page === location.href).map(({ atMs }) => atMs),
  )
}

export const to = (page: string, query: Readonly<Record<string, string | number>> = {}): string => {
  const params = new URLSearchParams(Object.entries(query).map(([name, value]) => [name, String(value)]))
  return `${base}${page}${params.size > 0 ? `?${params}` : ''}`
}
