/** For the other packages of Tranca only: it may change with any release. */

export { MORE_UNITS_PARAMETER } from './activation/answers.ts'
export { UNDISTRIBUTED_MAX, UNDISTRIBUTED_PARAMETER } from './activation/undistributed.ts'
export { type ExtraUnits, extraUnitsOf, extraUnitsOn, productOn, withExtraUnits } from './extra-units.ts'
export { displacesEarly, type KeyPeriod, keyDuring, replacedMsOf, scheduleOf, startMsOf } from './schedule.ts'
export {
  brokenLinkOf,
  followerNonce,
  keyIdOfLine,
  signSuccession,
  withSuccessions,
} from './succession.ts'
export { checkSuccessions, SUCCESSIONS_MAX, type Succession } from './succession-shape.ts'
export { hasRoomAfter, isCounted, isOverLimit, totalUseOf } from './use.ts'
export { stateAt } from './validity.ts'
export { newSuccessions, trustedKeysOf } from './vendor-trust.ts'

/**
 * Among the features of a day of usage: what sessions of homologation used in a cluster that also has others. It is no part of
 * the other figures.
 */
export const HOMOLOGATION_USE = 'homologation.sessions'

/** Where the vendor's service answers a `POST` with the successions of its keys. Relative to its URL. */
export const SUCCESSIONS_PATH = 'v1/successions'
