// The entry point `tranca/dev-cluster` of the first release.

export {
  /** @deprecated Import it from `@tranca/dev-cluster`, like all names of this entry point. */
  choosePorts,
  type DevCluster,
  DevClusterError,
  type DevClusterErrorCode,
  type DevClusterOptions,
  type DevHost,
  type DevMember,
  type DevTls,
  type MemberPorts,
  type PortChoice,
  type ProcessEnd,
  /** @deprecated Import it from `@tranca/dev-cluster`. */
  startDevCluster,
  type WaitOptions,
} from '@tranca/dev-cluster'
