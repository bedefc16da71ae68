import { type Format, Server } from '@tranca/web'
import { createContext } from 'preact'
import { useContext } from 'preact/hooks'
import type { Now } from '../server/now.ts'
import type { Texts } from '../texts/index.ts'

export const base = '/monitor/'

/** Who has signed in. */
export interface Me {
  readonly name: string
  readonly role: string
  /** Only if the person is limited to namespaces. */
  readonly namespaces?: readonly string[]
  /** Absent: by a certificate, or the cluster asks nobody. */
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
  /** The last state that the server told; undefined until the first one. */
  readonly now: Now | undefined
  /** The data is old: no leader, or no connection. */
  readonly isStale: boolean
  /** How long the server has said nothing to somebody who looks. */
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
