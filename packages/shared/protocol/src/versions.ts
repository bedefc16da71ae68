/**
 * The range of protocol versions that this package supports. Client and node use the highest version that both support.
 */
export const versions = { min: 1, max: 1 } as const

/**
 * The optional features of protocol version 1 that a client or node may announce in `hello`. The receiver ignores
 * unknown features.
 */
export const features = ['watch', 'resume', 'behalf', 'marks', 'repeats', 'calls'] as const

/**
 * Returns the highest protocol version that both this package and the other end of the connection support.
 *
 * @returns `undefined` if they have no version in common; the node then refuses with `unsupportedVersion`
 */
export function agreeVersion(other: { readonly min: number; readonly max: number }): number | undefined {
  const version = Math.min(versions.max, other.max)
  return version >= versions.min && version >= other.min ? version : undefined
}

/**
 * Returns true if the field `software` of a `hello` names one of Tranca's own libraries from before release 0.6.0. Members
 * refuse their requests, because those libraries misread some answers.
 */
export function isOutdatedLibrary(software: string): boolean {
  return /^tranca-(client|python|java)\/0\.[0-5]\./.test(software)
}
