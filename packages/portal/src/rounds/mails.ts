import { loggerOf } from '@tranca/http/log'
import type { Transporter } from 'nodemailer'
import { isDue } from '../mail/due.ts'
import type { Template } from '../mail/texts.ts'
import { compose } from '../mail/texts.ts'
import type { Service } from '../service.ts'
import { json } from '../store/store.ts'
import { nextTry, triesMax } from './tries.ts'

export interface Post {
  readonly transport: Pick<Transporter, 'sendMail'>
  /** The sender of the e-mails, such as `Licenses <licenses@vendor.example>`. */
  readonly from: string
}

const batch = 50

/** Sends the letters that wait and are still due. One that fails is tried again, and after five times the desk sees it. */
export async function sendMails({ store, now, log }: Service, { transport, from }: Post): Promise<void> {
  const waiting = await store.db
    .selectFrom('mails')
    .selectAll()
    .where('state', '=', 'waiting')
    .where('nextMs', '<=', now())
    .orderBy('id')
    .limit(batch)
    .execute()
  const domain = /@([\w.-]+)>?\s*$/.exec(from)?.[1] ?? 'tranca'
  for (const mail of waiting) {
    const { id, messageId, recipient, language, template, data, tries } = mail
    // The link is removed once the e-mail leaves the queue, so that no copy of the store can open an account.
    const { link: _, ...kept } = data
    if (!(await isDue(store.db, mail, now()))) {
      await store.db
        .updateTable('mails')
        .set({ state: 'outdated', data: json(kept) })
        .where('id', '=', id)
        .execute()
      continue
    }
    let change: {
      state: 'sent' | 'waiting' | 'failed'
      tries: number
      nextMs?: number
      error?: string
      data?: string
    }
    try {
      const { subject, text } = compose(language, template as Template, data)
      // The fixed id lets mail programs recognize a duplicate, which is sent if this process dies right after sending.
      await transport.sendMail({ from, to: recipient, subject, text, messageId: `<${messageId}@${domain}>` })
      change = { state: 'sent', tries: tries + 1, error: '', data: json(kept) }
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error)
      loggerOf(log).warn({ mail: id, recipient }, `mail ${id} to ${recipient}: ${message}`)
      const state = tries + 1 >= triesMax ? 'failed' : 'waiting'
      change = { state, tries: tries + 1, nextMs: now() + nextTry(tries), error: message.slice(0, 500) }
    }
    await store.db.updateTable('mails').set(change).where('id', '=', id).execute()
  }
}
