import type { Admin, RequestOf } from '@tranca/client'
import type { ExtraRoute } from '@tranca/gateway'
import { expect } from '@tranca/messages'
import { personRoles } from '@tranca/protocol'
import { hashPassword } from '@tranca/web/server'
import { DIRECTORY_PREFIX } from './directory/settings.ts'
import { importMax, importNamed } from './import-named.ts'
import { wrongField } from './list-route.ts'
import { checkPasswordSize } from './people.ts'
import { previewRoute } from './preview.ts'

/** Commands that need a session, which a page does not have. */
const commands = [
  'license.forceRelease',
  'license.assign',
  'license.unassign',
  'site.delegate',
  'license.rules',
  'license.message',
  'sequence.confirm',
  'sequence.rollback',
  'sequence.set',
  'sequence.gap',
  'sequence.declareLost',
  'sequence.file',
  'sequence.attest',
  'holding.forceRelease',
  'session.end',
  'policy.set',
  'user.remove',
] as const
type PageCommand = (typeof commands)[number]
const known: ReadonlySet<string> = new Set(commands)

/** The routes with which pages change the cluster. The members decide who may use them. */
export const actionRoutes: readonly ExtraRoute[] = [
  {
    method: 'POST',
    path: '/v1/monitor/command',
    scope: 'namespace',
    answer: async (visit, caller) => {
      const { namespace, installation, ...request } = await visit.json()
      const { op } = request
      if (!known.has(String(op))) throw wrongField('op', String(op), expect('anyOf', { options: commands }))
      // The command is passed on unchecked: the client library checks its fields, and the members check the rights.
      const command = {
        ...request,
        ...(op === 'user.remove' && { keepsAdmin: true }),
      } as RequestOf<PageCommand>
      const type = installation as RequestOf<'license.named'>['installation']
      const place = typeof namespace === 'string' && namespace !== '' ? namespace : undefined
      visit.send(200, await caller.withSession((session) => session.request(command), place, visit, type))
    },
  },
  previewRoute,
  {
    // This route changes nothing. It uses POST because the rules do not fit into an address.
    method: 'POST',
    path: '/v1/monitor/rules/try',
    scope: 'cluster',
    answer: async (visit, { admin }) => {
      const { rules } = (await visit.json()) as unknown as RequestOf<'license.rulesTry'>
      visit.send(200, await admin.request({ op: 'license.rulesTry', rules }))
    },
  },
  {
    method: 'POST',
    path: '/v1/monitor/named/import',
    scope: 'namespace',
    answer: async (visit, caller) => {
      const { product, users } = await visit.json()
      const isList = Array.isArray(users) && users.length <= importMax
      if (!isList || users.some((user) => typeof user !== 'string' || user === '')) {
        const found = isList ? 'other things' : Array.isArray(users) ? `${users.length} names` : 'no list'
        throw wrongField('users', found, expect('namesMax', { max: importMax }))
      }
      if (!Number.isSafeInteger(product))
        throw wrongField('product', String(product), expect('productNumber'))
      visit.send(
        200,
        await caller.withSession((session) => importNamed(session, Number(product), users), undefined, visit),
      )
    },
  },
  {
    method: 'POST',
    path: '/v1/monitor/people',
    scope: 'cluster',
    answer: async (visit, caller) => {
      const { name, role, password = '', seen } = await visit.json()
      const known = personRoles.find((one) => one === role)
      if (known === undefined)
        throw wrongField('role', String(role), expect('anyOf', { options: personRoles }))
      if (typeof name !== 'string' || name === '') throw wrongField('name', String(name), expect('name'))
      if (typeof password !== 'string') throw wrongField('password', 'no text', expect('text'))
      if (password !== '') checkPasswordSize('password', password)
      // The role is checked before the password is hashed, because hashing is deliberately slow.
      const { role: own } = await caller.principal()
      const hash = password === '' || own !== 'admin' ? '' : await hashPassword(password)
      // A new local user must not have the directory's prefix, because it would shut out the directory's user of that
      // name.
      if (name.startsWith(DIRECTORY_PREFIX) && !(await isUser(caller.admin, name)))
        throw wrongField('name', name, expect('localName', { prefix: DIRECTORY_PREFIX }))
      const request = {
        op: 'user.set',
        name,
        role: known,
        password: hash,
        seen,
        keepsAdmin: true,
      } as RequestOf<'user.set'>
      visit.send(200, await caller.withSession((session) => session.request(request), undefined, visit))
    },
  },
]

async function isUser(admin: Admin, name: string): Promise<boolean> {
  const { users } = await admin.request({ op: 'user.list' })
  return users.some((user) => user.name === name)
}
