// An incarnation is `NUMBER-RANDOM`: the number is 1 for a cluster that begins, and grows with each restore
// (`restoreSecond`). The random part tells two with the same number apart.

const SHAPE = /^([1-9]\d{0,14})-([0-9a-f]{1,64})$/

/** Of a cluster that begins: the first leader's random number names it. */
export function firstIncarnation(nonce: string): string {
  return `1-${nonce}`
}

/** Of a cluster that is restored from a state of `before`, in this second. */
export function nextIncarnation(before: string, nonce: string, second = 0): string {
  return `${Math.max(numberOf(before) + 1, second)}-${nonce}`
}

/**
 * How another's incarnation stands to one's own. Without any, a node has nothing yet, or only the state in which the
 * cluster was founded: that fits the first incarnation, and an empty directory fits all.
 */
export function compareIncarnations(own: string, other: string): 'same' | 'older' | 'newer' | 'other' {
  if (own === other) return 'same'
  const [ownNumber, otherNumber] = [numberOf(own), numberOf(other)]
  if (ownNumber === otherNumber) return own === '' || other === '' ? 'same' : 'other'
  return otherNumber < ownNumber ? 'older' : 'newer'
}

/** The founding state counts as the first. */
export function numberOf(incarnation: string): number {
  const [, number] = SHAPE.exec(incarnation) ?? []
  return number === undefined ? 1 : Number(number)
}
