import { eulaActions, eulaReads } from '../contracts/eula.ts'
import { licenseActions, licenseReads } from '../contracts/licenses.ts'
import { requestActions, requestReads } from '../contracts/requests.ts'
import { caseActions } from '../desk/cases.ts'
import { contractReads } from '../desk/contract-reads.ts'
import { importActions } from '../desk/contracts.ts'
import { customerActions, customerReads } from '../desk/customers.ts'
import { hardlockActions } from '../desk/hardlocks.ts'
import { deskInstallationActions, deskInstallationReads } from '../desk/installations.ts'
import { deskLists } from '../desk/lists.ts'
import { orderActions } from '../desk/order.ts'
import { accountActions } from '../desk/people.ts'
import { unsentLinkActions } from '../desk/unsent-links.ts'
import { vendorSettingActions, vendorSettingReads } from '../desk/vendor-settings.ts'
import { installationActions, installationReads } from '../installations/routes.ts'
import { vendorServiceReads } from '../installations/vendor-service.ts'
import { peopleActions, peopleReads } from '../people/routes.ts'
import { offlineActions } from '../protocol/offline.ts'
import type { ActionRoutes, ListRoutes, ReadRoutes } from '../routes.ts'
import { usageActions, usageLists, usageReads } from '../usage/routes.ts'

/** Everything that the pages can ask. A question of the API without an answer does not compile. */
export const reads: ReadRoutes = {
  ...eulaReads,
  ...licenseReads,
  ...requestReads,
  ...contractReads,
  ...customerReads,
  ...vendorSettingReads,
  ...deskInstallationReads,
  ...installationReads,
  ...peopleReads,
  ...usageReads,
  ...vendorServiceReads,
}

export const actions: ActionRoutes = {
  ...eulaActions,
  ...licenseActions,
  ...requestActions,
  ...accountActions,
  ...unsentLinkActions,
  ...caseActions,
  ...importActions,
  ...customerActions,
  ...vendorSettingActions,
  ...deskInstallationActions,
  ...installationActions,
  ...hardlockActions,
  ...offlineActions,
  ...orderActions,
  ...peopleActions,
  ...usageActions,
}

export const lists: ListRoutes = { ...deskLists, ...usageLists }
