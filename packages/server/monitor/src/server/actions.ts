import type { Admin, RequestOf } from '@tranca/client'
import type { ExtraRoute } from '@tranca/gateway'
import { HttpError } from '@tranca/http'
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

/** What pages change. The nodes decide who may do it. */
export const actionRoutes: readonly ExtraRoute[] = [
  {
    method: 'POST',
    path: '/v1/monitor/command',
    scope: 'namespace',
    answer: async (visit, caller) => {
      const { namespace, seen, ...request } = await visit.json()
      const { op } = request
      if (!known.has(String(op))) throw wrongField('op', String(op), expect('anyOf', { options: commands }))
      // The client checks the fields, and the nodes the rights.
      const command = request as unknown as RequestOf<PageCommand>
      if (op === 'site.delegate' && seen !== undefined) {
        const { sites } = await caller.admin.request({ op: 'site.list' })
        const products = sites.find(({ site }) => site === request.site)?.products
        const { max = 0 } = products?.find(({ product }) => product === request.product) ?? {}
        mustBeAsSeen(`the units of ${request.site}`, seen, max)
      }
      if (op === 'user.remove' && seen !== undefined)
        await mustHaveRole(caller.admin, String(request.name), seen)
      const place = typeof namespace === 'string' && namespace !== '' ? namespace : undefined
      if (op === 'sequence.file' && seen !== undefined) {
        const [id = 0] = Array.isArray(request.gaps) ? request.gaps : []
        const asked = { namespace: place ?? '', name: String(request.name), after: String(id - 1), limit: 1 }
        const { gaps } = await caller.admin.request({ op: 'sequence.gaps', ...asked })
        mustBeAsSeen(`the declaration of gap ${id}`, seen, gaps[0]?.filing?.state ?? 'open')
      }
      visit.send(200, await caller.withSession((session) => session.request(command), place, visit))
    },
  },
  previewRoute,
  {
    // It changes nothing, but its rules do not fit into an address.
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
      // A hash takes time on purpose: only administrators may ask for one.
      const { role: own } = await caller.principal()
      const hash = password === '' || own !== 'admin' ? '' : await hashPassword(password)
      if (seen !== undefined) await mustHaveRole(caller.admin, name, seen)
      // A local user of such a name would shut its namesake of the directory out.
      if (name.startsWith(DIRECTORY_PREFIX) && (await roleOf(caller.admin, name)) === 'none')
        throw wrongField('name', name, expect('localName', { prefix: DIRECTORY_PREFIX }))
      const request = { op: 'user.set', name, role: known, password: hash } as const
      visit.send(200, await caller.withSession((session) => session.request(request), undefined, visit))
    },
  },
]

async function mustHaveRole(admin: Admin, name: string, seen: unknown): Promise<void> {
  mustBeAsSeen(name, seen, await roleOf(admin, name))
}

async function roleOf(admin: Admin, name: string): Promise<string> {
  const { users } = await admin.request({ op: 'user.list' })
  return users.find((user) => user.name === name)?.role ?? 'none'
}

/**
 * For commands that have no version in the ledger: a form names what it has shown, so that it does not undo a colleague's change.
 * The comparison is a read before the command, so two saves within the same milliseconds may both pass.
 */
function mustBeAsSeen(what: string, seen: unknown, present: string | number): void {
  if (seen === present) return
  const detail = { field: 'seen', value: String(seen), expected: String(present) }
  throw new HttpError(409, 'changedMeanwhile', `somebody has changed ${what} meanwhile`, detail)
}
