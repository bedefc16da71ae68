/**
 * The values of the field `expected` in the refusal `wrongNature` (the license product is of the wrong kind). Programs
 * compare them as codes, and stored answers contain them.
 */
export const natures = { withUnits: 'a product with units', leasable: 'concurrent or processing' } as const
