import { integer, optional, record as shape } from '@tranca/license-key/shape'
import type { MailRow, Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { address } from '../checks.ts'
import { templatesWithLink } from '../mail/due.ts'
import { findOpenLink, tokenIn } from '../people/tokens.ts'
import { refusal, unknown } from '../refusals.ts'
import type { ActionRoutes } from '../routes.ts'
import type { Settings } from '../service.ts'

/**
 * Returns true if the vendor's staff may see the password link in an e-mail, to pass it on to the recipient. The link
 * gives access to an account, so it is shown only if the e-mail cannot be sent.
 */
export function canPassOn(
  { lacksMail }: Settings,
  { template, state }: Pick<MailRow, 'template' | 'state'>,
): boolean {
  return (
    templatesWithLink.includes(template) &&
    (state === 'failed' || (state === 'waiting' && lacksMail === true))
  )
}

export const unsentLinkActions: Pick<ActionRoutes, 'passOnLink'> = {
  passOnLink: {
    for: 'desk.clerk',
    check: shape<Question<'passOnLink'>>({
      email: address,
      mail: optional(integer({ min: 1, max: Number.MAX_SAFE_INTEGER })),
    }),
    answer: ({ service, person, email: by }, { email, mail }) =>
      service.store.change(async (tx) => {
        const found = await tx
          .selectFrom('mails')
          .innerJoin('people', 'people.email', 'mails.recipient')
          .select(['template', 'state', 'data', 'desk'])
          .where('recipient', '=', email)
          .where('template', 'in', templatesWithLink)
          .$if(mail !== undefined, (query) => query.where('id', '=', mail!))
          .orderBy('id', 'desc')
          .limit(1)
          .executeTakeFirst()
        if (found === undefined || !canPassOn(service.settings, found)) throw unknown('unsent link', email)
        if (found.desk !== null && person.desk !== 'supervisor') {
          const detail = { field: 'role', value: person.desk, expected: 'supervisor' }
          throw refusal('denied', 'a supervisor does this for people of the desk', detail)
        }
        const link = found.data.link!
        const token = await findOpenLink(tx, tokenIn(link), service.now())
        if (token === undefined) {
          throw refusal('linkEnded', `the link for ${email} was used already, or is too old`, {
            value: email,
          })
        }
        const memberships = await tx
          .selectFrom('members')
          .select('customer')
          .where('email', '=', email)
          .execute()
        // Record which employee of the vendor has viewed the password link of an unsent e-mail. The record goes into
        // the audit history of each customer that the e-mail's recipient belongs to.
        for (const { customer } of memberships.length > 0 ? memberships : [{ customer: '' }]) {
          await record(tx, { by, action: 'passOnLink', customer, target: email }, service.now())
        }
        return { link, untilMs: token.endMs }
      }),
  },
}
