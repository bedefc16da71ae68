import { HardlockError } from './errors.ts'
import type { Secret } from './hardlock.ts'
import { say } from './texts.ts'

/** @throws {HardlockError} NOT_PROGRAMMED, HALF_PROGRAMMED: not both secrets are there */
export function mustHaveBoth(has: Readonly<Record<Secret, boolean>>, name: string): void {
  if (has.family && has.device) return
  if (!has.family && !has.device) throw new HardlockError('NOT_PROGRAMMED', say('noSecret', { name }))
  throw new HardlockError('HALF_PROGRAMMED', say(has.family ? 'noOwnSecret' : 'noFamilySecret', { name }))
}
