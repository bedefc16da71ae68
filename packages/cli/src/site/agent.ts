/** `tranca/site-agent`, for programs that were written against it. */
export { type Looked, SiteAgent, type SiteAgentOptions } from '@tranca/client/site'
