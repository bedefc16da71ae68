import type { People, Person } from '@tranca/gateway'
import { HttpError } from '@tranca/http'
import { readUser, readUserOrCopy } from '../local-user.ts'
import { checkPassword, people as localPeople } from '../people.ts'
import type { BindRefusal, DirectoryTrouble } from './connection.ts'
import type { Account, Directory } from './directory.ts'
import { DIRECTORY_PREFIX } from './settings.ts'

/**
 * The limit on passwords that wait for the directory. The gateway admits 64, so local users can sign in while it hangs.
 */
const WAITING_MAX = 48

/** The local users, and the people of a directory. The password for a local user's name never goes to the directory. */
export function peopleWith(directory: Directory, passwordHelp: string | undefined): People {
  let waiting = 0
  const personOf = ({ dn, name, role, isDisabled, passwordTime }: Account): Person | undefined =>
    role === undefined || isDisabled
      ? undefined
      : {
          who: { name: DIRECTORY_PREFIX + name, role },
          mark: `${dn.toLowerCase()} ${passwordTime}`,
          directory: { passwordHelp, find: () => find(name) },
        }
  const find = async (name: string) => {
    const found = await directory.lookUp(name)
    return typeof found === 'string' ? undefined : personOf(found)
  }
  return {
    ...localPeople,
    hasDirectory: true,

    async check(admin, typed, password, attempt) {
      if (typed === '') return undefined
      const known = await readUserOrCopy(admin, typed)
      // Only the leader can say that a name belongs to no local user.
      const local = known.hash === '' && known.person.isProvisional ? await readUser(admin, typed) : known
      if (local.hash !== '') return checkPassword(local, password, attempt)
      const name = withoutPrefix(typed).trim()
      attempt?.count(`spelling ${spellingOf(name)}`)
      if (name === '') return undefined
      if (waiting >= WAITING_MAX) throw unavailable('busy')
      waiting++
      const found = await directory
        .verify(name, password, (account) => {
          attempt?.found(DIRECTORY_PREFIX + account.name)
          attempt?.count(`entry ${account.dn.toLowerCase()}`)
        })
        .catch(throwUnavailable)
        .finally(() => waiting--)
      if (found === 'nobody' || found === 'wrongPassword') return undefined
      if (typeof found === 'string') throw refused(found)
      const person = personOf(found)
      if (person === undefined) throw refused(found.isDisabled ? 'accountDisabled' : 'noGroup')
      if (await localPeople.find(admin, person.who.name)) throw refused('ambiguousName')
      return person
    },
  }
}

export const withoutPrefix = (name: string): string =>
  name.startsWith(DIRECTORY_PREFIX) ? name.slice(DIRECTORY_PREFIX.length) : name

/** Returns one spelling for all forms of a name that a directory may treat as equal. */
function spellingOf(name: string): string {
  return name
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\p{M}\p{Cf}\s]/gu, '')
    .replace(/^.*\\|@.*$/g, '')
}

function refused(reason: Exclude<BindRefusal, 'wrongPassword'> | 'ambiguousName' | 'noGroup'): HttpError {
  return new HttpError(401, 'unauthenticated', `the directory does not let this person in: ${reason}`, {
    reason,
  })
}

/** Returns the refusal for an unusable directory. It names no server, because the caller has not signed in. */
function unavailable(reason: string): HttpError {
  return new HttpError(503, 'directoryUnavailable', 'the directory cannot check the password now', { reason })
}

function throwUnavailable(error: unknown): never {
  throw error instanceof HttpError ? error : unavailable((error as DirectoryTrouble).trouble)
}
