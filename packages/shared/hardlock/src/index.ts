/**
 * Hardlocks of a member: dongles, TPMs and token files behind one interface. A device proves that it is there by
 * answering challenges with a secret that nobody can read back; the family's secret is the same in all clones of a
 * customer's hardlock, the device's is its alone. Nothing here listens, and no vendor's driver is needed.
 *
 * @example
 * const driver = tpmDriver({ path: '/dev/tpmrm0', cloneFile: '/etc/tranca/n1.clone' })
 * const [found] = await driver.enumerate()
 * const hardlock = await driver.open(found.serial)
 * const answer = await hardlock.challenge(randomBytes(32), 'family')
 * await hardlock.close()
 */
export { expectedAnswer } from './challenge.ts'
export { HardlockError, type HardlockErrorCode } from './errors.ts'
export type { AnswerHash, CloneRequest, Driver, FoundDevice, Hardlock, Secret } from './hardlock.ts'
export { limits } from './limits.ts'
export { type Candidature, type HardlockBook, judge } from './proof/judge.ts'
export { challengeOf, isTag, type Meeting, tagOf } from './proof/meeting.ts'
export { type Demand, type Doubt, decodeDemand, decodeProof, encode, type Proof } from './proof/messages.ts'
export { type Leading, Prover, type Question } from './proof/prover.ts'
export { AnswerKey, isAnswer, makeVerifier } from './proof/verifier.ts'
export { type SoftPermission, softDriver } from './soft/driver.ts'
export { formatToken, parseToken, type SoftToken } from './soft/token.ts'
export { clusterTermText, termDeclarations } from './term.ts'
export {
  type CloneFile,
  type ClusterRequest,
  formatCloneFile,
  formatCloneRequest,
  formatClusterRequest,
  makeCloneFile,
  packClone,
  parseCloneFile,
  parseCloneRequest,
  parseClusterRequest,
} from './tpm/clone-file.ts'
export { CloneError, openTpmHardlock, tpmDriver, tpmRequest } from './tpm/driver.ts'
export { MACHINE_TPM } from './tpm/transport.ts'
export { yubikeyDriver } from './yubikey/driver.ts'
export { hidBus } from './yubikey/node-hid-bus.ts'
export { programKey } from './yubikey/program.ts'
export type { KeyBus, KeyPlace, KeyTransport } from './yubikey/transport.ts'
