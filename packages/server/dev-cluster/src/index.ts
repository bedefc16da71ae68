/**
 * A whole cluster on loopback, one operating-system process per member, as `tranca dev`, the demonstration
 * and the tests use it:
 *
 * ```ts
 * import { startDevCluster } from '@tranca/dev-cluster'
 *
 * const cluster = await startDevCluster({ directory: '.tranca/dev' })
 * const session = await connect({ addresses: cluster.addresses, namespace: 'production' })
 *
 * const leader = await cluster.leader()
 * await cluster.kill(leader.name) // SIGKILL; the others elect a new one
 * await cluster.restart(leader.name)
 * await cluster.close()
 * ```
 */

export { isPortFree as isFree } from '@tranca/tool/free-ports'
export { DevCertificates, type DevTls } from './certificates.ts'
export {
  type DevCluster,
  type DevClusterOptions,
  type DevMember,
  startDevCluster,
  type WaitOptions,
} from './dev-cluster.ts'
export { DevClusterError, type DevClusterErrorCode } from './errors.ts'
export { MemberProcess, type ProcessEnd } from './member-process.ts'
export { type DevHost, MEMBERS_MAX, openPlan, softHardlockFolder } from './plan.ts'
export { choosePorts, type MemberPorts, type PortChoice } from './ports.ts'
