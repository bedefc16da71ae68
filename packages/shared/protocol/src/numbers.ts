// The values of sequences, without the schemas and the wire format, so that a web page can import them.
export { countBetween } from './digit-arithmetic.ts'
export { successor } from './digits.ts'
export { valueIn, withoutFraction } from './written-number.ts'
