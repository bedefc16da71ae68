import { createHmac } from 'node:crypto'
import { loggerOf } from '@tranca/http/log'
import type { HookEvent, Service } from '../service.ts'
import type { Tx } from '../store/store.ts'
import { nextTry, triesMax } from './tries.ts'

const batch = 50
const answerMs = 10_000

/** Queues an event for each webhook that wants it, in the transaction in which the event happens. */
export async function announce(
  { now, hooks }: Service,
  tx: Tx,
  event: HookEvent,
  about: Readonly<Record<string, string | number>>,
): Promise<void> {
  const atMs = now()
  const body = JSON.stringify({ event, at: new Date(atMs).toISOString(), ...about })
  for (const { url, events } of hooks) {
    if (events.length > 0 && !events.includes(event)) continue
    await tx
      .insertInto('deliveries')
      .values({ url, event, body, state: 'waiting', nextMs: atMs, atMs })
      .execute()
  }
}

/** Sends the queued events. A webhook may get an event twice, and can recognize it by its id. */
export async function sendEvents({ store, now, hooks, log }: Service): Promise<void> {
  const waiting = await store.db
    .selectFrom('deliveries')
    .selectAll()
    .where('state', '=', 'waiting')
    .where('nextMs', '<=', now())
    .orderBy('id')
    .limit(batch)
    .execute()
  for (const { id, url, body, tries } of waiting) {
    const secret = hooks.find((hook) => hook.url === url)?.secret
    const error =
      secret === undefined ? 'this webhook is no longer configured' : await deliver(url, secret, id, body)
    const isOver = secret === undefined || tries + 1 >= triesMax
    const state = error === '' ? 'sent' : isOver ? 'failed' : 'waiting'
    // Only the host is logged, because the path of a webhook is often its secret.
    if (error !== '') loggerOf(log).warn({ delivery: id, state }, `webhook ${hostOf(url)}: ${error}`)
    const change = { state, tries: tries + 1, nextMs: now() + nextTry(tries), error } as const
    await store.db.updateTable('deliveries').set(change).where('id', '=', id).execute()
  }
}

/**
 * Posts an event to a webhook.
 *
 * @returns the error, or an empty text after a success
 */
async function deliver(url: string, secret: string, id: number, body: string): Promise<string> {
  const signature = createHmac('sha256', secret).update(body).digest('hex')
  const headers = {
    'content-type': 'application/json',
    'tranca-event': String(id),
    'tranca-signature': signature,
  }
  try {
    const signal = AbortSignal.timeout(answerMs)
    const response = await fetch(url, { method: 'POST', headers, body, signal, redirect: 'error' })
    await response.body?.cancel()
    return response.ok ? '' : `status ${response.status}`
  } catch (error) {
    const { message, cause } = error as Error
    return cause instanceof Error ? `${message}: ${cause.message}` : message
  }
}

const hostOf = (url: string): string => (URL.canParse(url) ? new URL(url).host : url)
