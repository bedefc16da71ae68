/**
 * The lowest feature level at which a cluster serves. A new cluster begins at this level. Stored data with a lower level
 * is first raised to it by the package `converter`.
 */
export const levelMin = 9
