// An incarnation is the life of a cluster between two restores. Its name has the form `NUMBER-RANDOM`. The number is 1
// for a new cluster, and grows with each restore (see `restoreSecond`). The random part distinguishes two incarnations
// with the same number.

const SHAPE = /^([1-9]\d{0,14})-([0-9a-f]{1,64})$/

/**
 * Returns the name of a new cluster's first incarnation (its life until the first restore). `nonce` is the random
 * number of the first leader.
 */
export function firstIncarnation(nonce: string): string {
  return `1-${nonce}`
}

/**
 * Returns the name of the incarnation (life of the cluster) that begins when a state of the incarnation `before` is
 * restored. `second` is the time of the restore, from `restoreSecond`.
 */
export function nextIncarnation(before: string, nonce: string, second = 0): string {
  return `${Math.max(numberOf(before) + 1, second)}-${nonce}`
}

/**
 * Returns how another member's incarnation (life of the cluster between two restores) compares with this member's. The
 * result `other` means the same number with another random part. An empty name belongs to a node that has no data, or
 * only the cluster's founding state, and matches the first incarnation. The caller must handle an empty data directory,
 * which matches every incarnation.
 */
export function compareIncarnations(own: string, other: string): 'same' | 'older' | 'newer' | 'other' {
  if (own === other) return 'same'
  const [ownNumber, otherNumber] = [numberOf(own), numberOf(other)]
  if (ownNumber === otherNumber) return own === '' || other === '' ? 'same' : 'other'
  return otherNumber < ownNumber ? 'older' : 'newer'
}

/**
 * Returns the number in the name of an incarnation (life of the cluster between two restores). The cluster's founding
 * state has no name yet, and counts as number 1.
 */
export function numberOf(incarnation: string): number {
  const [, number] = SHAPE.exec(incarnation) ?? []
  return number === undefined ? 1 : Number(number)
}
