/**
 * The shipping code of a whole cluster and its clients in one process, in virtual time, with everything going
 * wrong that one number decides.
 *
 * @example
 * const { failure, hash } = await runSeed({ seed: 7 })
 * if (failure !== undefined) console.log(failure)
 */

/** The parts of a run, for a scene that people direct themselves. */
export { Panel } from './check/panel.ts'
export { addressOf, Cluster } from './cluster/cluster.ts'
export type { Member } from './cluster/member.ts'
export { type RunOptions, type RunVerdict, runSeed } from './run.ts'
export { clientOptions } from './workload/client-options.ts'
export { keyFile, product, unitsInForce } from './workload/vendor.ts'
export type { Flight } from './world/connection.ts'
export { Dongles } from './world/dongles.ts'
export type { Host } from './world/host.ts'
export { messageOf, type PeerMessageName } from './world/peer-frames.ts'
export { World } from './world/world.ts'
