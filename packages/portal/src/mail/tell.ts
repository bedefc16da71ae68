import type { Service } from '../service.ts'
import { json, type Tx } from '../store/store.ts'
import type { Template } from './texts.ts'

/** Queues an e-mail to one person. `rounds/mails.ts` sends it. */
export async function write(
  { now, settings }: Service,
  tx: Tx,
  to: { readonly email: string; readonly language: 'pt-BR' | 'en'; readonly customer?: string | undefined },
  template: Template,
  data: Readonly<Record<string, string>>,
): Promise<void> {
  const nowMs = now()
  await tx
    .insertInto('mails')
    .values({
      recipient: to.email,
      customer: to.customer ?? null,
      template,
      language: to.language,
      data: json({
        vendor: settings.vendor,
        phone: settings.phone,
        link: `${settings.url}/portal/`,
        ...data,
      }),
      state: 'waiting',
      nextMs: nowMs,
      atMs: nowMs,
    })
    .execute()
}

/** Queues an e-mail to all administrators of a customer, and to the people who look after its clusters. */
export async function tell(
  service: Service,
  tx: Tx,
  customer: string,
  template: Template,
  data: Readonly<Record<string, string>>,
): Promise<void> {
  const people = await tx
    .selectFrom('members')
    .innerJoin('people', 'people.email', 'members.email')
    .select(['people.email', 'people.language'])
    .where('members.customer', '=', customer)
    .where('members.role', 'in', ['administrator', 'technical'])
    .execute()
  for (const person of people) await write(service, tx, { ...person, customer }, template, data)
}
