import { type Format, Server } from '@tranca/web'
import { createContext } from 'preact'
import { useContext } from 'preact/hooks'
import type { Actions, Me, Question, Reads, RouteAnswer } from '../api/index.ts'
import type { Texts } from '../texts/index.ts'
import { once } from './once.ts'

export const base = '/portal/'

/** What every page of the portal has at hand. */
export interface Portal {
  readonly texts: Texts
  readonly format: Format
  readonly me: Me
  /** Called when somebody has signed in or out, or has switched the company. */
  readonly onMe: (me: Me | null) => void
  /** Makes every page read its data again, after something has changed. */
  readonly refresh: () => void
}

export const PortalContext = createContext<Portal | undefined>(undefined)

export function usePortal(): Portal {
  const portal = useContext(PortalContext)
  if (portal === undefined) throw new Error('outside of the portal')
  return portal
}

export const server = new Server()

const api = '/v1/portal/'

/** @throws Problem, TypeError as `Server.ask` */
export function read<Name extends keyof Reads>(
  name: Name,
  question: Question<Name>,
  signal?: AbortSignal,
): Promise<RouteAnswer<Name>> {
  const query = new URLSearchParams(question as Readonly<Record<string, string>>)
  const path = `${api}${name}${query.size > 0 ? `?${query}` : ''}`
  const ask = () => server.ask<RouteAnswer<Name>>(path, signal ? { signal } : {})
  // These two reads sign a key and write a term, so they count as actions.
  return name === 'authorization' || name === 'term' ? once(path, ask) : ask()
}

/** @throws Problem, TypeError as `Server.ask` */
export function act<Name extends keyof Actions>(
  name: Name,
  question: Question<Name>,
): Promise<RouteAnswer<Name>> {
  return once(JSON.stringify([name, question, server.headers]), () =>
    server.ask(`${api}${name}`, { method: 'POST', body: question }),
  )
}

export const listPath = (name: string): string => `${api}list/${name}`

/** The address of a page, for links. */
export const to = (page: string, query: Readonly<Record<string, string | number>> = {}): string => {
  const params = new URLSearchParams(Object.entries(query).map(([name, value]) => [name, String(value)]))
  return `${base}${page}${params.size > 0 ? `?${params}` : ''}`
}
