/** The parts of the license key that the health rules need. */
export interface KeyOutline {
  /** The features of the license key, each with the ids of the products whose units can license it. */
  readonly features: readonly {
    readonly id?: string
    readonly name: string
    readonly products: readonly number[]
    readonly assignedOnly?: boolean
  }[]
  /** True if this cluster is a site: it leases its license units from a central cluster. */
  readonly isSite: boolean
}

/**
 * Extracts from a license key the parts that the health rules need.
 * @param body the key's JSON as `key.show` returns it, already validated by the cluster; empty if no key is installed
 */
export function outlineOf(body: string): KeyOutline {
  const key: Partial<KeyOutline> & { readonly delegation?: object } = body === '' ? {} : JSON.parse(body)
  return { features: key.features ?? [], isSite: key.delegation !== undefined }
}
