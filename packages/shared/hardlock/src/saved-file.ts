import { FileError, readText } from '@tranca/tool/saved-file'
import { HardlockError } from './errors.ts'
import { limits } from './limits.ts'
import { say } from './texts.ts'

/**
 * A clone file or a soft hardlock, however a mail program or an editor saved it.
 *
 * @throws {HardlockError} NO_PERMISSION, FILE_DAMAGED, or `ifAbsent`
 */
export function readHardlockFile(file: string, ifAbsent: HardlockError): string {
  try {
    return readText(file, { sizeMax: limits.fileSizeMax })
  } catch (cause) {
    if (!(cause instanceof FileError)) throw cause
    const { code, syscall } = (cause.cause ?? {}) as NodeJS.ErrnoException
    if (code === 'ENOENT') throw ifAbsent
    throw new HardlockError(syscall ? 'NO_PERMISSION' : 'FILE_DAMAGED', say('unreadable', { file }), {
      cause,
    })
  }
}
