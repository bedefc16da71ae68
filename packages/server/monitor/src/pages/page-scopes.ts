import type { Texts } from '../texts/index.ts'
import type { Me } from './context.ts'

type PageName = keyof Texts['pages']

/** The pages that a person who is limited to namespaces can open. All other pages are about the whole cluster. */
const ofNamespaces: ReadonlySet<PageName> = new Set([
  'overview',
  'numbers',
  'locks',
  'licenses',
  'connections',
  'refusals',
  'named',
  'demand',
  'dbaccess',
  'authorization',
  'sites',
  'cluster',
  'sessions',
  'audit',
])

export const isTenant = (me: Me): boolean => me.namespaces !== undefined

export const mayOpen = (me: Me, page: PageName): boolean => !isTenant(me) || ofNamespaces.has(page)
