import type { ManagedSystem } from '../system.ts'
import type { Trial } from '../trial.ts'

/** The member with the fault: the leader and a follower in turn. */
export async function leaderOrFollower({ system, random, number }: Trial<ManagedSystem>): Promise<string> {
  const leader = await system.leader()
  const follower = random.pick(system.members.filter((member) => member !== leader))
  return number % 2 === 1 ? leader : follower
}
