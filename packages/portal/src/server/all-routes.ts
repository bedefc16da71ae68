import { eulaDeeds, eulaReads } from '../contracts/eula.ts'
import { licenseDeeds, licenseReads } from '../contracts/licenses.ts'
import { requestDeeds, requestReads } from '../contracts/requests.ts'
import { caseDeeds } from '../desk/cases.ts'
import { contractReads } from '../desk/contract-reads.ts'
import { importActions } from '../desk/contracts.ts'
import { customerDeeds, customerReads } from '../desk/customers.ts'
import { hardlockDeeds } from '../desk/hardlocks.ts'
import { houseDeeds, houseReads } from '../desk/house.ts'
import { deskInstallationDeeds, deskInstallationReads } from '../desk/installations.ts'
import { deskLists } from '../desk/lists.ts'
import { orderDeeds } from '../desk/order.ts'
import { accountActions } from '../desk/people.ts'
import { installationDeeds, installationReads } from '../installations/routes.ts'
import { vendorServiceReads } from '../installations/vendor-service.ts'
import { peopleDeeds, peopleReads } from '../people/routes.ts'
import { offlineDeeds } from '../protocol/offline.ts'
import type { DeedRoutes, ListRoutes, ReadRoutes } from '../routes.ts'
import { usageDeeds, usageLists, usageReads } from '../usage/routes.ts'

/** Everything that the pages can ask. A question of the API without an answer does not compile. */
export const reads: ReadRoutes = {
  ...eulaReads,
  ...licenseReads,
  ...requestReads,
  ...contractReads,
  ...customerReads,
  ...houseReads,
  ...deskInstallationReads,
  ...installationReads,
  ...peopleReads,
  ...usageReads,
  ...vendorServiceReads,
}

export const deeds: DeedRoutes = {
  ...eulaDeeds,
  ...licenseDeeds,
  ...requestDeeds,
  ...accountActions,
  ...caseDeeds,
  ...importActions,
  ...customerDeeds,
  ...houseDeeds,
  ...deskInstallationDeeds,
  ...installationDeeds,
  ...hardlockDeeds,
  ...offlineDeeds,
  ...orderDeeds,
  ...peopleDeeds,
  ...usageDeeds,
}

export const lists: ListRoutes = { ...deskLists, ...usageLists }
