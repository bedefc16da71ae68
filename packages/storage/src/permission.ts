import { userInfo } from 'node:os'
import { forSystem } from '@tranca/tool/internal/system-advice'
import { fill, type Sentence } from '@tranca/tool/sentences'
import { errorCode, StorageRefusal } from './errors.ts'
import { say } from './texts.ts'

const GIVE_ALL =
  "Give everything in it to the user that runs the node ('chown -R {user} {directory:arg}'), or run the node as the owner; the data is not damaged, and there is nothing to repair"

/**
 * Finds an error in the chain of causes that says that this user has no permission, and returns a refusal. Nothing is
 * damaged in this case, so nothing may be repaired: a repair would set good data aside.
 *
 * @param remedy default: what helps a node that starts
 */
export function permissionRefusal(
  error: unknown,
  directory: string,
  remedy?: Sentence,
): StorageRefusal | undefined {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (cause instanceof StorageRefusal) return undefined
    const isReadOnly = errorCode(cause) === 'EROFS' || /read-only file system/i.test(cause.message)
    const isForbidden =
      ['EACCES', 'EPERM'].includes(errorCode(cause) ?? '') ||
      /permission denied|operation not permitted/i.test(cause.message)
    if (!isReadOnly && !isForbidden) continue
    const [, named] = /(?:'([^']*)'|(\/[^:]*):)/.exec(cause.message) ?? []
    const file = named ?? /(\/[^:']*)/.exec(cause.message)?.[1] ?? directory
    if (isReadOnly) {
      return new StorageRefusal('NOT_PERMITTED', 'the file system is read-only', {
        file,
        cause: error,
        advice: `Mount it for writing; a service of systemd also needs ReadWritePaths=${directory}. Then start again; the data is not damaged, and there is nothing to repair`,
      })
    }
    const user = userName()
    return new StorageRefusal('NOT_PERMITTED', say('notPermitted', { user }), {
      file,
      cause: error,
      advice: remedy ?? fill(forSystem(GIVE_ALL), { user, directory }),
    })
  }
  return undefined
}

/** For commands that replace a directory: as root, they give the new one to the owner of the old one. */
export function asRootOnly(error: unknown, directory: string): unknown {
  return permissionRefusal(error, directory, say('runAsRoot')) ?? error
}

/** The user of this process: a name, or a number without a name. */
export function userName(): string {
  try {
    return userInfo().username
  } catch {
    return String(process.getuid?.() ?? 'unknown')
  }
}
