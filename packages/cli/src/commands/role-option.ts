import { type Role, roles } from '@tranca/protocol'
import { complaint } from '../errors.ts'

/** The value of `--role`. There is no default: the rights of a client must always be stated. */
export function chosenRole(text: string | undefined): Role {
  const role = roles.find((each) => each === text)
  if (role !== undefined) return role
  throw wrongRole(text, roles)
}

export function wrongRole(text: string | undefined, known: readonly string[]): Error {
  const roles = known.join(', ')
  return text === undefined ? complaint('noRole', { roles }) : complaint('notRole', { text, roles })
}
