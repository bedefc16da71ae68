import { FileError } from '@tranca/tool/saved-file'
import { NodeError } from '../errors.ts'

/** The error for a file that a setting names. The reader's own messages name the file already. */
export function refuseFile(setting: string, file: string, cause: unknown): NodeError {
  const place = cause instanceof FileError ? setting : `${setting}: ${file}`
  return new NodeError('CONFIG_INVALID', `${place}: ${(cause as Error).message}`, { cause })
}
