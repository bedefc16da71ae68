/** Keeps a site supplied with units and numbers of its center: see docs/sites.md. */
export { type Looked, SiteAgent, type SiteAgentOptions } from './agent.ts'
export { rangesOf } from './numbers.ts'
