import type { Clock, Random, Transport } from '@tranca/client'
import type { Random as Stream } from '@tranca/tool'
import type { Host } from '../world/host.ts'
import { clientClock, clientRandom, clientTransport } from '../world/seams.ts'
import type { World } from '../world/world.ts'

/** The environment that a client library needs on a host. */
export function clientOptions(
  world: World,
  host: Host,
  random: Stream = world.random,
): { client: string; clock: Clock; transport: Transport; random: Random } {
  return {
    // The default has the number of the process, and would make each run another one.
    client: host.name,
    clock: clientClock(host, world.schedule),
    transport: clientTransport(host, world.network),
    random: clientRandom(random.fork()),
  }
}

/** The options of a lock that is also granted while some members run the last release. */
export const atAnyLevel = { reentrant: true, within: null } as const
