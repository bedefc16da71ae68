import type { ComponentType } from 'preact'
import type { Texts } from '../texts/index.ts'
import { AuditPage } from './audit.tsx'
import { AuthorizationPage } from './authorization.tsx'
import { ClusterPage } from './cluster.tsx'
import { ConnectionsPage } from './connections.tsx'
import { DatabasePage } from './database.tsx'
import { DemandPage } from './demand.tsx'
import { HistoryPage } from './history.tsx'
import { LicensesPage } from './licenses.tsx'
import { LocksPage } from './locks.tsx'
import { NamedPage } from './named.tsx'
import { NumbersPage } from './numbers/page.tsx'
import { OverviewPage } from './overview.tsx'
import type { PageProps } from './page-props.ts'
import { PeoplePage } from './people.tsx'
import { PolicyPage } from './policy.tsx'
import { RefusalsPage } from './refusals.tsx'
import { RulesPage } from './rules.tsx'
import { SessionsPage } from './sessions.tsx'
import { SitesPage } from './sites.tsx'
import { CompaniesPage, UsageLogPage } from './usage.tsx'

export interface MonitorPage {
  /** The page's name in its address, which is also the key of its title in the texts. */
  readonly name: keyof Texts['pages']
  readonly group: keyof Texts['groups']
  readonly view: ComponentType<PageProps>
  /** True if the page begins with the verdict, and shows the banners below it. */
  readonly hasVerdict?: true
}

/** All pages. The menu has one entry for each group, which opens its first page. The others are tabs. */
export const pages: readonly MonitorPage[] = [
  { name: 'overview', group: 'overview', view: OverviewPage, hasVerdict: true },
  { name: 'numbers', group: 'numbers', view: NumbersPage, hasVerdict: true },
  { name: 'locks', group: 'locks', view: LocksPage },
  { name: 'licenses', group: 'licenses', view: LicensesPage },
  { name: 'connections', group: 'licenses', view: ConnectionsPage },
  { name: 'refusals', group: 'licenses', view: RefusalsPage },
  { name: 'companies', group: 'licenses', view: CompaniesPage },
  { name: 'named', group: 'licenses', view: NamedPage },
  { name: 'demand', group: 'licenses', view: DemandPage },
  { name: 'dbaccess', group: 'licenses', view: DatabasePage },
  { name: 'history', group: 'usage', view: HistoryPage },
  { name: 'usage', group: 'usage', view: UsageLogPage },
  { name: 'authorization', group: 'contract', view: AuthorizationPage },
  { name: 'rules', group: 'contract', view: RulesPage },
  { name: 'sites', group: 'contract', view: SitesPage },
  { name: 'cluster', group: 'cluster', view: ClusterPage },
  { name: 'sessions', group: 'cluster', view: SessionsPage },
  { name: 'audit', group: 'administration', view: AuditPage },
  { name: 'users', group: 'administration', view: PeoplePage },
  { name: 'policy', group: 'administration', view: PolicyPage },
]
