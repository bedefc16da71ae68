import * as fc from 'fast-check'

// Values shrink to the first choice.

export type Weighted<T> = readonly (readonly [weight: number, fc.Arbitrary<T>])[]

/** The options of a record that is an ordinary object. */
export const plain = { noNullPrototype: true }

export function weighted<T>(choices: Weighted<T>): fc.Arbitrary<T> {
  const possible = choices.filter(([weight]) => weight > 0)
  return fc.oneof(
    { withCrossShrink: true },
    ...possible.map(([weight, arbitrary]) => ({ weight, arbitrary })),
  )
}

export function oneOf<const T>(...values: T[]): fc.Arbitrary<T> {
  return fc.constantFrom(...(values as [T]))
}
