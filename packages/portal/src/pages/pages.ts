import type { ComponentType } from 'preact'
import type { Texts } from '../texts/index.ts'
import { ActivationPage } from './customer/activation.tsx'
import { EmergencyPage } from './customer/emergency.tsx'
import { HardlockPage } from './customer/hardlock.tsx'
import { InstallationsPage } from './customer/installations.tsx'
import { LicensesPage } from './customer/licenses.tsx'
import { OfflinePage } from './customer/offline.tsx'
import { PeoplePage } from './customer/people.tsx'
import { RequestsPage } from './customer/requests.tsx'
import { TermsPage } from './customer/terms.tsx'
import { UsagePage } from './customer/usage.tsx'
import { AuditPage } from './desk/audit.tsx'
import { CatalogPage } from './desk/catalog.tsx'
import { ContractsPage } from './desk/contracts.tsx'
import { CustomersPage } from './desk/customers.tsx'
import { EmergenciesPage } from './desk/emergencies.tsx'
import { EulasPage } from './desk/eulas.tsx'
import { HardlocksPage } from './desk/hardlocks.tsx'
import { DeskInstallationsPage } from './desk/installations.tsx'
import { KeysPage } from './desk/keys.tsx'
import { MailsPage } from './desk/mails.tsx'
import { DeskPeoplePage } from './desk/people.tsx'
import { TodayPage } from './desk/today.tsx'
import type { PageProps } from './page-props.ts'

export interface PortalPage {
  /** The page's address below `/portal/`. */
  readonly path: string
  /** The key of the page's title in the texts. */
  readonly name: keyof Texts['pages']
  readonly area: 'customer' | 'desk'
  readonly group: keyof Texts['groups']
  readonly view: ComponentType<PageProps>
}

const desk = { area: 'desk' } as const
const customer = { area: 'customer', group: 'company' } as const

/** All pages, in the order of the menu. The portal opens on the first one that the person may see. */
export const pages: readonly PortalPage[] = [
  { path: 'desk/today', name: 'today', ...desk, group: 'work', view: TodayPage },
  { path: 'desk/emergencies', name: 'emergencies', ...desk, group: 'work', view: EmergenciesPage },
  { path: 'desk/hardlocks', name: 'hardlocks', ...desk, group: 'work', view: HardlocksPage },
  { path: 'desk/customers', name: 'customers', ...desk, group: 'register', view: CustomersPage },
  { path: 'desk/contracts', name: 'contracts', ...desk, group: 'register', view: ContractsPage },
  {
    path: 'desk/installations',
    name: 'installations',
    ...desk,
    group: 'register',
    view: DeskInstallationsPage,
  },
  { path: 'desk/catalog', name: 'catalog', ...desk, group: 'records', view: CatalogPage },
  { path: 'desk/terms', name: 'terms', ...desk, group: 'records', view: EulasPage },
  { path: 'desk/people', name: 'deskPeople', ...desk, group: 'records', view: DeskPeoplePage },
  { path: 'desk/keys', name: 'keys', ...desk, group: 'records', view: KeysPage },
  { path: 'desk/mails', name: 'mails', ...desk, group: 'records', view: MailsPage },
  { path: 'desk/audit', name: 'audit', ...desk, group: 'records', view: AuditPage },
  { path: 'licenses', name: 'licenses', ...customer, view: LicensesPage },
  { path: 'installations', name: 'installations', ...customer, view: InstallationsPage },
  { path: 'activation', name: 'activation', ...customer, view: ActivationPage },
  { path: 'emergency', name: 'emergency', ...customer, view: EmergencyPage },
  { path: 'offline', name: 'offline', ...customer, view: OfflinePage },
  { path: 'usage', name: 'usage', ...customer, view: UsagePage },
  { path: 'hardlock', name: 'hardlock', ...customer, view: HardlockPage },
  { path: 'people', name: 'people', ...customer, view: PeoplePage },
  { path: 'terms', name: 'terms', ...customer, view: TermsPage },
  { path: 'requests', name: 'requests', ...customer, view: RequestsPage },
]
