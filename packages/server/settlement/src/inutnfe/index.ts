/**
 * This module turns the gaps of a sequence into declarations of unused invoice numbers (inutilização) for Brazil's tax
 * authority.
 */
export {
  checkIssuer,
  type Declaration,
  DeclarationError,
  declarationsOf,
  type GapSeen,
  type Issuer,
  stateCode,
} from './declaration.ts'
export { xmlOf } from './xml.ts'
