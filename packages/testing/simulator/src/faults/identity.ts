import { type Fault, later } from './fault.ts'

/** Members die and come back with other addresses for the others: some of them, or all. */
export const move: Fault = {
  name: 'move',
  hidesMembers: true,
  strike(stage) {
    const { cluster, random, world } = stage
    if (cluster.isChanging) return undefined
    const all = random.chance(0.4)
    const movers = cluster.present.filter((member) => !member.isLeaving && (all || random.chance(0.4)))
    if (movers.length === 0) return undefined
    for (const member of movers) {
      member.restartMs = world.schedule.nowMs + (random.chance(0.5) ? 0 : random.exponential(1_500))
      member.crash({ machine: random.chance(0.5) })
    }
    const swap = movers.length === 2 && random.chance(0.5)
    const places = movers.map(({ address }) => address.peer)
    for (const [at, member] of movers.entries()) {
      if (swap) member.moveTo(places[1 - at]!)
      else member.moveTo(`10.0.0.${member.id}:${5_600 + cluster.nextPlace()}`)
    }
    // Those that move know where all are now; the others go by what they knew.
    for (const member of movers) member.founders = cluster.addresses
    return `${movers.map(({ name, address }) => `${name} to ${address.peer}`).join(', ')}${swap ? ', swapped' : ''}`
  },
}

/** Copies of directories are started elsewhere, while their originals run or are stopped for a while. */
export const copies: Fault = {
  name: 'copies',
  // A copy may come to be the member while its original is away: what it acknowledges goes with it.
  needsWitnesses: true,
  strike(stage) {
    const { cluster, random } = stage
    // The copy of a single member has nobody to ask while its original is away.
    if (cluster.isChanging || cluster.present.length < 3) return undefined
    const sources = cluster.present.filter((member) => member.isUp && !member.isTainted && random.chance(0.5))
    if (sources.length === 0) return undefined
    const ghosts = cluster.haunt(sources)
    // A member whose copy runs in its place later looks as if it had lost data, and the checkers allow such a loss only
    // for a minority.
    const stopped = random.chance(0.3) && cluster.taintsLeft > 0 ? random.pick(sources) : undefined
    if (stopped) {
      stopped.hadStandIn = true
      stopped.restartMs = stage.world.schedule.nowMs + random.exponential(2_500)
      stopped.close()
    }
    for (const ghost of ghosts) later(stage, random.exponential(4_000), () => ghost.end())
    return `${ghosts.map(({ name }) => name).join(' ')}${stopped ? `, and ${stopped.name} is stopped` : ''}`
  },
}
