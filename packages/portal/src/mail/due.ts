import type { Selectable } from 'kysely'
import { findOpenLink, tokenIn } from '../people/tokens.ts'
import type { Db } from '../store/store.ts'
import type { Tables } from '../store/tables.ts'

/** The templates of e-mails whose link lets a person choose a password. */
export const templatesWithLink = ['invitation', 'password']
/** A notice that has waited longer than this for a mail server describes a state that has passed. */
const NOTICE_WAIT_MS = 7 * 86_400_000

/** Returns true if a queued e-mail is still of use, and its recipient may still read it. */
export async function isDue(db: Db, mail: Selectable<Tables['mails']>, nowMs: number): Promise<boolean> {
  const { template, data, nextMs } = mail
  // The copy of accepted terms is always sent, however late.
  if (template === 'eula') return true
  const isCurrent = templatesWithLink.includes(template)
    ? (await findOpenLink(db, tokenIn(data.link ?? ''), nowMs)) !== undefined
    : nowMs - nextMs <= NOTICE_WAIT_MS
  return isCurrent && (template === 'password' || (await stillBelongs(db, mail)))
}

/** Whether the recipient is still a member of, or invited to, the customer or the desk that the e-mail is about. */
async function stillBelongs(
  db: Db,
  { recipient, customer, template }: Selectable<Tables['mails']>,
): Promise<boolean> {
  const isIn = async (table: 'members' | 'invitations') => {
    const rows = await db.selectFrom(table).select('customer').where('email', '=', recipient).execute()
    return rows.some((row) => customer === null || row.customer === customer)
  }
  if (template === 'invitationToAccept') return isIn('invitations')
  if (await isIn('members')) return true
  if (template !== 'invitation') return false
  const person = await db
    .selectFrom('people')
    .select('desk')
    .where('email', '=', recipient)
    .executeTakeFirst()
  return (!customer && Boolean(person?.desk)) || isIn('invitations')
}
