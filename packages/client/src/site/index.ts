/**
 * This module keeps a site (a cluster at a remote place) supplied with license units and ranges of document numbers
 * from the central cluster. See docs/sites.md.
 */
export { type Looked, SiteAgent, type SiteAgentOptions } from './agent.ts'
export { rangesOf } from './numbers.ts'
