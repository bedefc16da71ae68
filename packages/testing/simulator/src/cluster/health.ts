import { openAdmin } from '@tranca/client'
import { clientOptions } from '../workload/client-options.ts'
import { finish, pass } from '../world/reach.ts'
import type { World } from '../world/world.ts'
import type { Cluster } from './cluster.ts'

const patienceMs = 60_000
const pauseMs = 500

/** Asks all members for their health until all are well. Answers the complaints that stay. */
export async function lastingComplaints(world: World, cluster: Cluster): Promise<string[]> {
  const admin = openAdmin(cluster.clientAddresses, clientOptions(world, world.addHost('doctor')))
  const ask = () =>
    Promise.all(
      cluster.present.map(({ name, address }) =>
        admin.ask(address.client, 'health').then(
          ({ health }) => health.reasons.map((reason) => `${name}: ${reason}`),
          (error: Error) => [`${name}: ${error.message}`],
        ),
      ),
    )
  const endMs = world.schedule.nowMs + patienceMs
  for (;;) {
    const complaints = (await finish(world, 'health', ask())).flat()
    if (complaints.length === 0 || world.schedule.nowMs > endMs) {
      await finish(world, 'the end of the questions', admin.close())
      return complaints
    }
    await pass(world, pauseMs)
  }
}
