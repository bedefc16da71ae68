import { userInfo } from 'node:os'
import { forSystem } from '@tranca/tool/internal/system-advice'
import { fill, type Sentence } from '@tranca/tool/sentences'
import { errorCode, StorageRefusal } from './errors.ts'
import { say } from './texts.ts'

const GIVE_ALL =
  "Give everything in it to the user that runs the node ('chown -R {user} {directory:arg}'), or run the node as the owner; the data is not damaged, and there is nothing to repair"

/**
 * Returns a NOT_PERMITTED refusal if `error` or one of its causes is a permission error or reports a read-only file
 * system. Returns undefined otherwise. Such an error must not be treated as damage, because a repair would move good
 * data aside.
 *
 * @param remedy the advice for a permission error; the default is the advice for a node that fails to start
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

/**
 * Turns a permission error into a refusal that advises running the command as root, and returns other errors unchanged.
 * It is meant for commands that replace a data directory: run as root, they give the new directory to the owner of the
 * old one.
 */
export function withRunAsRootAdvice(error: unknown, directory: string): unknown {
  return permissionRefusal(error, directory, say('runAsRoot')) ?? error
}

/**
 * Returns the name of the operating system user that runs this process, or the numeric user id if that user has no
 * name.
 */
export function userName(): string {
  try {
    return userInfo().username
  } catch {
    return String(process.getuid?.() ?? 'unknown')
  }
}
