import { FileError } from '@tranca/tool/saved-file'
import { NodeError } from '../errors.ts'

/**
 * Builds the configuration error for an unusable file that a setting refers to. The path is added unless the cause is a
 * `FileError`, whose message already contains it.
 */
export function refuseFile(setting: string, file: string, cause: unknown): NodeError {
  const place = cause instanceof FileError ? setting : `${setting}: ${file}`
  return new NodeError('CONFIG_INVALID', `${place}: ${(cause as Error).message}`, { cause })
}
