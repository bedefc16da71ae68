/**
 * The gateway offers the cluster's API over HTTP and JSON, for programs in any language. It also serves the web pages.
 *
 * ```ts
 * const gateway = await openGateway({ listen: '127.0.0.1:8080', cluster: { nodes: ['127.0.0.1:5555'] } })
 * console.log(gateway.url) // curl http://127.0.0.1:8080/v1/status
 * await gateway.close()
 * ```
 */

export type { Exchange, Explain, Language, ServerCredentials, Site } from '@tranca/http'
export type { Caller, Cluster } from './callers/caller.ts'
export type { People, Person } from './callers/people.ts'
export type { Rights } from './callers/rights.ts'
export type { SignedIn } from './callers/sign-ins.ts'
export type { EmergencyOptions } from './emergency/emergency.ts'
export { type GateConfig, loadGateConfig } from './gate/config.ts'
export { Gate, openGate } from './gate/gate.ts'
export { type ExtraRoute, type Gateway, type GatewayOptions, openGateway } from './gateway.ts'
