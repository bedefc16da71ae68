import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { documented } from '../schema/schema.ts'
import { many, wallMs } from './shapes.ts'
import { userName, userRole } from './user-shapes.ts'

/** Lists the people who may sign in to the web pages. */
export const userList = operation({
  code: 218,
  name: 'user.list',
  kind: 'read',
  role: 'monitor',
  scope: 'cluster',
  doc: 'People who may sign in to the web pages, in the order of their names.',
  fields: {},
  result: {
    users: many(
      struct({
        name: userName,
        role: userRole,
        passwordMs: documented(wallMs, 'When the password was set.'),
      }),
    ),
  },
  example: {},
  exampleResult: { users: [{ name: 'marina.luz', role: 'keyUser', passwordMs: 1_795_262_400_000 }] },
})
