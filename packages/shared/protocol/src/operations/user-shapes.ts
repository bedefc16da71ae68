import { limits } from '../limits.ts'
import { personRoles } from '../roles.ts'
import { boolean, oneOf, text } from '../schema/scalars.ts'
import { documented, hintSince, optional } from '../schema/schema.ts'
import { seen } from './seen.ts'

// This file has the field schemas that the `user.*` operations share. These operations manage the people who sign in to
// the web pages with a name and a password.

export const userName = documented(
  text({ min: 1, max: limits.userNameSizeMax, plain: true }),
  'Name with which the person signs in.',
)
export const userRole = documented(
  oneOf(...personRoles),
  '`monitor` looks, `keyUser` also takes units back and names users, `admin` does everything.',
)
export const passwordHash = text({ max: limits.passwordHashSizeMax, plain: true })
export const seenRole = seen(
  oneOf('none', ...personRoles),
  'The role that the person must still have. `none`: the person must not exist.',
)
export const keepsAdmin = hintSince(
  10,
  optional(
    boolean,
    'True: the request is refused with `lastAdmin` if no person with the role `admin` would be left.',
  ),
)
