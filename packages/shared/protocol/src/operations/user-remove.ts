import { operation } from '../operation.ts'
import { boolean } from '../schema/scalars.ts'
import { keepsAdmin, seenRole, userName } from './user-shapes.ts'

/** Deletes a person's account for the web pages. */
export const userRemove = operation({
  code: 217,
  name: 'user.remove',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'Removes a person from those who may sign in to the web pages.',
  fields: { name: userName, seen: seenRole, keepsAdmin },
  result: { removed: boolean },
  example: { name: 'marina.luz' },
  exampleResult: { removed: true },
})
