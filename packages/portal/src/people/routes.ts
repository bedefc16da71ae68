import { id as anyId, boolean, oneOf, optional, record as shape } from '@tranca/license-key/shape'
import { renderSVG } from 'uqr'
import type { Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { address, line, nothing } from '../checks.ts'
import { refusal, unknown } from '../refusals.ts'
import type { ActionRoutes, ReadRoutes } from '../routes.ts'
import { companyOf } from '../server/visit.ts'
import type { Tx } from '../store/store.ts'
import { mustBeAsSeen } from '../versions.ts'
import { answerInvitation, invite } from './invitations.ts'
import { addMember, lockPeople, peopleOf, personOf, removeMember, sendLink } from './members.ts'
import { newSecret, uriOf } from './second-factor.ts'
import { giveToken } from './tokens.ts'

const roles = ['administrator', 'technical', 'reader'] as const
type Role = (typeof roles)[number]
const seenRole = optional(oneOf([...roles, 'none']))

export const peopleReads: Pick<ReadRoutes, 'people'> = {
  people: {
    for: 'reader',
    check: nothing,
    answer: async (visit) => ({ people: await peopleOf(visit.service.store.db, companyOf(visit).customer) }),
  },
}

export const peopleActions: Pick<
  ActionRoutes,
  | 'invite'
  | 'answerInvitation'
  | 'changeRole'
  | 'removePerson'
  | 'chooseLanguage'
  | 'beginSecondFactor'
  | 'makeToken'
> = {
  invite: {
    for: 'administrator',
    check: shape<Question<'invite'>>({ email: address, name: line, role: oneOf(roles), seen: seenRole }),
    answer: async (visit, { seen, ...wish }) => {
      const company = companyOf(visit)
      const { customer, customerName } = company
      const { service, email: by } = visit
      await service.store.change(async (tx) => {
        await mustHaveRole(tx, customer, wish.email, seen)
        const member = await tx
          .selectFrom('members')
          .select('email')
          .where('email', '=', wish.email)
          .where('customer', '=', customer)
          .executeTakeFirst()
        const { name } = visit.person
        if (member === undefined) await invite(service, tx, company, { ...wish, by: name })
        else {
          await keepOneAdministrator(tx, customer, wish.email, wish.role)
          await addMember(service, tx, { ...wish, customer })
          await sendLink(
            service,
            tx,
            wish.email,
            'invitation',
            { by: name, customer: customerName },
            { customer },
          )
        }
        const detail = { name: wish.name, role: wish.role }
        await record(tx, { by, action: 'invite', customer, target: wish.email, detail }, service.now())
      })
      return personOf(service.store.db, customer, wish.email)
    },
  },
  answerInvitation: {
    for: 'person',
    check: shape({ customer: anyId, accept: boolean }),
    answer: async ({ service, email }, answer) => {
      const isFound = await service.store.change((tx) => answerInvitation(service, tx, { ...answer, email }))
      if (!isFound) throw unknown('invitation', answer.customer)
      return undefined
    },
  },
  changeRole: {
    for: 'administrator',
    check: shape<Question<'changeRole'>>({ email: address, role: oneOf(roles), seen: seenRole }),
    answer: async (visit, { email, role, seen }) => {
      const { customer } = companyOf(visit)
      const { service } = visit
      await service.store.change(async (tx) => {
        await mustHaveRole(tx, customer, email, seen)
        await keepOneAdministrator(tx, customer, email, role)
        for (const table of ['members', 'invitations'] as const) {
          await tx
            .updateTable(table)
            .set({ role })
            .where('email', '=', email)
            .where('customer', '=', customer)
            .execute()
        }
        const entry = { by: visit.email, action: 'changeRole', customer, target: email, detail: { role } }
        await record(tx, entry, service.now())
      })
      return personOf(service.store.db, customer, email)
    },
  },
  removePerson: {
    for: 'administrator',
    check: shape<Question<'removePerson'>>({ email: address, seen: optional(oneOf(roles)) }),
    answer: async (visit, { email, seen }) => {
      const { customer } = companyOf(visit)
      const { service } = visit
      await service.store.change(async (tx) => {
        await mustHaveRole(tx, customer, email, seen)
        await keepOneAdministrator(tx, customer, email, undefined)
        await removeMember(tx, customer, email)
        await record(tx, { by: visit.email, action: 'removePerson', customer, target: email }, service.now())
      })
      return undefined
    },
  },
  chooseLanguage: {
    for: 'person',
    check: shape({ language: oneOf(['pt-BR', 'en']) }),
    answer: async ({ service, email }, { language }) => {
      await service.store.db.updateTable('people').set({ language }).where('email', '=', email).execute()
      return undefined
    },
  },
  makeToken: {
    for: 'desk.reader',
    check: nothing,
    answer: async ({ service, email, person: { mark } }) =>
      service.store.change(async (tx) => {
        const { token } = await giveToken(tx, { kind: 'program', email, mark, nowMs: service.now() })
        await record(tx, { by: email, action: 'makeToken', target: email }, service.now())
        return { token }
      }),
  },
  beginSecondFactor: {
    for: 'person',
    check: nothing,
    answer: async ({ service, email }) => {
      const secret = newSecret()
      await service.store.db
        .updateTable('people')
        .set({ totpDraft: secret })
        .where('email', '=', email)
        .execute()
      const uri = uriOf(secret, email, service.settings.vendor)
      return { secret, uri, qr: renderSVG(uri) }
    },
  },
}

/** Locks the people of the customer. @throws HttpError `changedMeanwhile` */
export async function mustHaveRole(tx: Tx, customer: string, email: string, seen: string | undefined) {
  await lockPeople(tx, customer)
  const role = (await peopleOf(tx, customer)).find((one) => one.email === email)?.role ?? 'none'
  mustBeAsSeen(`the role of ${email}`, 'seen', seen, role, { role })
}

/** @throws HttpError `lastAdministrator`, `unknown` */
export async function keepOneAdministrator(
  tx: Tx,
  customer: string,
  email: string,
  role: Role | undefined,
): Promise<void> {
  // The lock keeps two administrators from removing each other at the same time.
  await lockPeople(tx, customer)
  await personOf(tx, customer, email)
  const members = await tx.selectFrom('members').selectAll().where('customer', '=', customer).execute()
  const own = members.find((member) => member.email === email)
  const others = members.filter((member) => member.role === 'administrator' && member !== own)
  if (own?.role !== 'administrator' || role === 'administrator' || others.length > 0) return
  throw refusal('lastAdministrator', `${email} is the last administrator`, {
    field: 'email',
    value: email,
    expected: 'another administrator first',
  })
}
