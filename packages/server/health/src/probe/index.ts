// Probes that test the cluster step by step, as an ERP would use it. Both the members' periodic self-test and
// `tranca probe` use them.
export { probeCluster, probeGateway } from './as-erp.ts'
export { probeClientPort } from './client-port.ts'
export { probeHttpPort } from './http-port.ts'
export type { ProbeOptions, ProbeResult } from './steps.ts'
