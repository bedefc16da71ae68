import { id as anyId, oneOf, optional, record as shape } from '@tranca/license-key/shape'
import type { Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { address, line, sentence } from '../checks.ts'
import {
  addMember,
  deleteUnusedAccount,
  factorIdOf,
  lockPeople,
  personOf,
  removeMember,
  resetSecondFactor,
  sendLink,
} from '../people/members.ts'
import { keepOneAdministrator, mustHaveRole } from '../people/routes.ts'
import { refusal, unknown } from '../refusals.ts'
import type { ActionRoutes } from '../routes.ts'
import { checkAccess } from '../server/visit.ts'
import { lockWriters, mustBeAsSeen } from '../versions.ts'

const deskRole = oneOf(['clerk', 'supervisor', 'reader', 'none'])

/** What the vendor's staff does with the accounts of customers' people, and with its own. */
export const accountActions: Pick<
  ActionRoutes,
  'setFirstAdministrator' | 'removeCustomerPerson' | 'resetSecondFactor' | 'setDeskPerson'
> = {
  setFirstAdministrator: {
    for: 'desk.clerk',
    check: shape({ customer: anyId, email: address, name: line, proof: sentence }),
    answer: async ({ service, email: by }, { customer, email, name, proof }) => {
      await service.store.change(async (tx) => {
        await lockPeople(tx, customer)
        const found = await tx
          .selectFrom('customers')
          .selectAll()
          .where('id', '=', customer)
          .executeTakeFirst()
        if (found === undefined || found.mergedInto !== null) throw unknown('customer', customer)
        await addMember(service, tx, { email, name, role: 'administrator', customer })
        await sendLink(
          service,
          tx,
          email,
          'invitation',
          {
            by: service.settings.vendor,
            customer: found.name,
          },
          { customer },
        )
        const entry = { by, action: 'setFirstAdministrator', customer, target: customer }
        await record(tx, { ...entry, detail: { name, proof, email } }, service.now())
      })
      return personOf(service.store.db, customer, email)
    },
  },
  removeCustomerPerson: {
    for: 'desk.clerk',
    check: shape<Question<'removeCustomerPerson'>>({
      customer: anyId,
      email: address,
      proof: sentence,
      seen: optional(line),
    }),
    answer: async ({ service, email: by, page }, { customer, email, proof, seen }) => {
      await service.store.change(async (tx) => {
        await mustHaveRole(tx, customer, email, seen)
        await personOf(tx, customer, email)
        const isBrowser = page !== ''
        if (isBrowser) await keepOneAdministrator(tx, customer, email, undefined)
        await removeMember(tx, customer, email)
        await record(
          tx,
          { by, action: 'removePerson', customer, target: email, detail: { proof } },
          service.now(),
        )
      })
      return undefined
    },
  },
  resetSecondFactor: {
    for: 'desk.clerk',
    check: shape<Question<'resetSecondFactor'>>({ email: address, proof: sentence, seen: optional(line) }),
    answer: async ({ service, person, email: by }, { email, proof, seen }) => {
      await service.store.change(async (tx) => {
        const found = await tx
          .selectFrom('people')
          .select(['desk', 'totp'])
          .where('email', '=', email)
          .forUpdate()
          .executeTakeFirst()
        if (found === undefined) throw unknown('person', email)
        if (found.desk !== null && person.desk !== 'supervisor') {
          const detail = { field: 'role', value: person.desk, expected: 'supervisor' }
          throw refusal('denied', 'a supervisor does this for people of the desk', detail)
        }
        const [factor, secondFactor] =
          found.totp === '' ? ['none', 'off'] : [factorIdOf(found.totp), 'replaced']
        mustBeAsSeen(`the second factor of ${email}`, 'seen', seen, factor, { secondFactor })
        await resetSecondFactor(tx, email)
        const memberships = await tx
          .selectFrom('members')
          .select('customer')
          .where('email', '=', email)
          .execute()
        // The action is recorded in the history of each of the person's customers.
        for (const { customer } of memberships.length > 0 ? memberships : [{ customer: '' }]) {
          const entry = { by, action: 'resetSecondFactor', customer, target: email, detail: { proof } }
          await record(tx, entry, service.now())
        }
      })
      return undefined
    },
  },
  setDeskPerson: {
    for: 'desk.supervisor',
    check: shape<Question<'setDeskPerson'>>({
      email: address,
      name: line,
      role: deskRole,
      seen: optional(deskRole),
    }),
    answer: async (visit, { email, name, role, seen }) => {
      const { service } = visit
      if (email === visit.email && role !== 'supervisor') {
        throw refusal('lastAdministrator', 'another supervisor changes your role', {
          field: 'email',
          value: email,
        })
      }
      await service.store.change(async (tx) => {
        const desk = role === 'none' ? null : role
        await lockWriters(tx, 'desk')
        const before = await tx
          .selectFrom('people')
          .select(['password', 'desk'])
          .where('email', '=', email)
          .executeTakeFirst()
        const present = before?.desk ?? 'none'
        mustBeAsSeen(`the role of ${email}`, 'seen', seen, present, { role: present })
        // The caller's role is read again: if two supervisors remove each other at the same time, the first one stays.
        const own = await tx
          .selectFrom('people')
          .select('desk')
          .where('email', '=', visit.email)
          .executeTakeFirst()
        checkAccess({ ...visit, person: { ...visit.person, desk: own?.desk ?? null } }, 'desk.supervisor')
        await tx
          .insertInto('people')
          .values({ email, name, language: service.settings.language, desk, lastSignInMs: null })
          .onConflict((conflict) => conflict.column('email').doUpdateSet({ desk, name }))
          .execute()
        const entry = { by: visit.email, action: 'setDeskPerson', target: email, detail: { role } }
        await record(tx, entry, service.now())
        if (before?.password) return
        if (desk === null) return deleteUnusedAccount(tx, email)
        const { vendor } = service.settings
        await sendLink(
          service,
          tx,
          email,
          'invitation',
          { by: visit.person.name, customer: vendor },
          { customer: '' },
        )
      })
      return undefined
    },
  },
}
