import { HardlockError } from '@tranca/hardlock'
import { CliError } from './errors.ts'

/** Throws a hardlock's error as a refusal of the command, with advice. Other errors are thrown unchanged. */
export function refused(error: unknown): never {
  if (!(error instanceof HardlockError)) throw error
  const { code, message, advice } = error
  // The device is usually in use by this machine's member. Do not advise stopping that member only for a test.
  if (code === 'IN_USE') throw new CliError('hardlockInUse', message, { device: code })
  throw new CliError('hardlockFailed', error.sentence ?? message, { device: code, message, advice })
}
