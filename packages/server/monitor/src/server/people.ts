import type { People, Person } from '@tranca/gateway'
import { HttpError } from '@tranca/http'
import { expect } from '@tranca/messages'
import { hashPassword, isPassword, passwordLimits } from '@tranca/web/server'
import { wrongField } from './list-route.ts'
import { type LocalUser, markOf, readUser, readUserOrCopy } from './local-user.ts'

const nameSizeMax = 128

/** The users in the ledger: `tranca user`. */
export const people: People = {
  async check(admin, name, password, attempt) {
    const isPossible =
      name !== '' && Buffer.byteLength(name) <= nameSizeMax && password.length <= passwordLimits.sizeMax
    if (!isPossible) return undefined
    return checkPassword(await readUserOrCopy(admin, name), password, attempt)
  },

  async find(admin, name) {
    const { hash, person } = await readUser(admin, name)
    return hash === '' ? undefined : person
  },

  async setPassword(session, { who: { name }, mark }, password) {
    checkPasswordSize('newPassword', password)
    const next = await hashPassword(password)
    const { hash: replaces, person } = await readUser(session, name)
    if (person.mark !== mark)
      throw new HttpError(409, 'changedMeanwhile', `somebody has changed ${name} meanwhile`)
    const request = { op: 'user.set', name, role: 'monitor', password: next, replaces } as const
    await session.request(request)
    return { ...person, mark: markOf(next) }
  },
}

/** @throws TrancaError `invalid`, which never repeats the value */
export function checkPasswordSize(field: string, { length }: string): void {
  const { sizeMin: min, sizeMax: max } = passwordLimits
  if (length < min || length > max) throw wrongField(field, `${length}`, expect('length', { min, max }))
}

/** Returns the user's person if the password is right. The check takes the same time for an unknown user. */
export async function checkPassword(
  { hash, person }: LocalUser,
  password: string,
  attempt: Parameters<People['check']>[3],
): Promise<Person | undefined> {
  if (hash !== '') attempt?.found(person.who.name)
  return (await isPassword(hash, password)) ? person : undefined
}
