import { HardlockError } from '@tranca/hardlock'
import { CliError } from './errors.ts'

/** A device that does not do what it should is a refusal, with what can be done about it. */
export function refused(error: unknown): never {
  if (!(error instanceof HardlockError)) throw error
  const { code, message, advice } = error
  // As a rule by the node of this machine, which nobody should stop for a look.
  if (code === 'IN_USE') throw new CliError('hardlockInUse', message, { device: code })
  throw new CliError('hardlockFailed', error.sentence ?? message, { device: code, message, advice })
}
