import { createHash } from 'node:crypto'
import { CLONES_MAX, type Clone, checkClone } from '@tranca/license-key'
import { id as anyId, list, record as shape } from '@tranca/license-key/shape'
import { checkHardlock, type Hardlock } from '@tranca/vendor'
import { record } from '../audit.ts'
import { line } from '../checks.ts'
import { lockInstallation } from '../installations/authorize.ts'
import { registerOf } from '../installations/hardlock.ts'
import { mustNotBeGivenUp } from '../installations/revision.ts'
import type { InstallationRow } from '../installations/state.ts'
import { refusal, unknown } from '../refusals.ts'
import type { ActionRoutes } from '../routes.ts'
import { json } from '../store/store.ts'

interface Kept {
  readonly installation: string
  readonly version: string
  readonly hardlock: Hardlock
  readonly clones: readonly Clone[]
}

/** The actions with which `tranca-vendor hardlock` reads and saves the service's records while it programs a device. */
export const hardlockActions: Pick<ActionRoutes, 'openHardlock' | 'keepHardlock'> = {
  openHardlock: {
    for: 'desk.clerk',
    check: shape({ installation: anyId }),
    answer: ({ service, email }, { installation: id }) =>
      service.store.change(async (tx) => {
        const found = await lockInstallation(tx, id)
        if (found === undefined) throw unknown('installation', id)
        const { installation, contract } = found
        const customer = await tx
          .selectFrom('customers')
          .select(['id', 'name'])
          .where('id', '=', installation.customer)
          .executeTakeFirstOrThrow()
        const entry = { by: email, action: 'openHardlock', customer: customer.id, target: id }
        await record(tx, entry, service.now())
        return { register: registerOf(installation, contract, customer), version: versionOf(installation) }
      }),
  },
  keepHardlock: {
    for: 'desk.clerk',
    check: shape<Kept>({
      installation: anyId,
      version: line,
      hardlock: checkHardlock,
      clones: list(checkClone, { max: CLONES_MAX, unique: (clone) => clone.serial, of: 'serial' }),
    }),
    answer: ({ service, email }, question) =>
      service.store.change(async (tx) => {
        const { installation: id, version, hardlock, clones } = question as Kept
        const found = await lockInstallation(tx, id)
        if (found === undefined) throw unknown('installation', id)
        const { customer } = found.installation
        await mustNotBeGivenUp(tx, found.installation)
        if (versionOf(found.installation) !== version) {
          throw refusal('changedMeanwhile', `somebody else has changed the hardlock of ${id}`, { value: id })
        }
        await tx
          .updateTable('installations')
          .set({ hardlock: json(hardlock), clones: json(clones) })
          .where('id', '=', id)
          .execute()
        const devices = hardlock.devices.map(({ serial, struck }) => (struck ? `${serial} struck` : serial))
        await record(
          tx,
          { by: email, action: 'keepHardlock', customer, target: id, detail: { devices } },
          service.now(),
        )
        return undefined
      }),
  },
}

function versionOf({ hardlock, clones }: InstallationRow): string {
  return createHash('sha256')
    .update(JSON.stringify([hardlock, clones]))
    .digest('hex')
}
