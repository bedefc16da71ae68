import { TrancaError, type Watch, type WatchOptions } from '@tranca/client'
import { badField, type Exchange, HttpError, problemOf } from '@tranca/http'
import { expect } from '@tranca/messages'
import { type Change, eventContents } from '@tranca/protocol'
import type { Caller } from '../callers/caller.ts'
import { limits } from '../limits.ts'
import { toJson } from './fields.ts'
import { holdMsOf, namespaceOf, sessionOf, stayAlive } from './session.ts'

/**
 * Handles `GET /v1/events?namespace=&kinds=&prefix=&from=`, which sends the ledger's changes as server-sent events, or
 * as a long poll if the caller accepts JSON. The id of an event is its revision, so a browser automatically resumes
 * where it stopped.
 */
export async function sendEvents(exchange: Exchange, caller: Caller): Promise<void> {
  if (caller.streams >= limits.callerStreamsMax) {
    throw new HttpError(503, 'busy', 'too many streams', { field: 'streams', max: limits.callerStreamsMax })
  }
  const wantsJson = /\bapplication\/json\b/.test(exchange.header('accept') ?? '')
  if (exchange.method === 'HEAD') {
    // Answer a HEAD request at once with only the headers. Otherwise the request would wait for events that are never
    // sent to the caller.
    exchange.response.writeHead(200, { 'content-type': wantsJson ? 'application/json' : STREAM }).end()
    return
  }
  const session = sessionOf(exchange)
  const isPlaced = session === undefined || exchange.query.has('namespace')
  const options = optionsOf(exchange, isPlaced ? '' : await namespaceOf(exchange, caller, session))
  const waitMs = exchange.query.get('waitMs')
  if (waitMs !== null && (!wantsJson || !/^\d{1,15}$/.test(waitMs))) {
    throw badField('waitMs', waitMs, expect('millisecondsWithJson'))
  }
  if (!wantsJson) return stream(exchange, caller, options)
  await sendNext(exchange, caller, options, Math.min(Number(waitMs ?? limits.holdMs), holdMsOf(exchange)))
}

/**
 * Waits until a node has accepted the watch. From then on, the watch misses no event.
 *
 * @throws TrancaError if no node accepts the watch in time
 */
export async function awaitStart(watch: Watch): Promise<void> {
  const { promise: late, reject } = Promise.withResolvers<never>()
  const giveUp = () => reject(new HttpError(503, 'noLeader', 'no node has answered'))
  using _timer = setTimeout(giveUp, limits.answerMs)
  await Promise.race([watch.started(), late])
}

/**
 * Serves a long poll, for programs that cannot read a stream: waits for the next events, and responds with them as
 * JSON. The caller passes the response's `next` as `from` in its following request.
 */
async function sendNext(
  exchange: Exchange,
  caller: Caller,
  options: WatchOptions,
  waitMs: number,
): Promise<void> {
  const isOver = exchange.endOrAfter(limits.holdMs)
  const watch = caller.admin.watch({ ...options, signal: isOver })
  let timer: NodeJS.Timeout | undefined
  const events: Change[] = []
  const session = sessionOf(exchange)
  if (session !== undefined) stayAlive(exchange, caller, session)
  caller.streams++
  try {
    if (waitMs < limits.holdMs) {
      await awaitStart(watch)
      timer = setTimeout(() => watch.close(), Math.max(waitMs, limits.gatherMs))
    }
    for await (const change of watch) {
      events.push(change)
      if (events.length === limits.eventsMax) break
      // After the first event, wait only briefly before responding. Events that have already happened arrive within
      // that short time.
      if (events.length === 1) setTimeout(() => watch.close(), limits.gatherMs)
    }
  } catch (error) {
    if (!isOver.aborted) throw error
  } finally {
    clearTimeout(timer)
    caller.streams--
    watch.close()
  }
  if (exchange.signal.aborted) return
  const last = events.at(-1)?.revision
  const next = last === undefined ? watch.nextRevision : last + 1
  // If no node has reported the current revision, fail the request. Without a `next` revision, the caller would miss
  // the events that occur before its next request.
  if (next === undefined) throw new HttpError(503, 'noLeader', 'no node has answered')
  exchange.send(200, { events: toJson(events), next })
}

const STREAM = 'text/event-stream'

async function stream(exchange: Exchange, caller: Caller, options: WatchOptions): Promise<void> {
  const watch = caller.admin.watch({ ...options, signal: exchange.signal })
  caller.streams++
  try {
    // Wait for the watch to start only if the caller gave no revision to resume from. With a revision no event can be
    // missed, and an error response would make a browser stop reconnecting.
    if (options.fromRevision === undefined) await awaitStart(watch)
    await writeStream(exchange, watch)
  } finally {
    caller.streams--
    watch.close()
  }
}

async function writeStream({ response, signal }: Exchange, watch: Watch): Promise<void> {
  response.writeHead(200, {
    'content-type': STREAM,
    'cache-control': 'no-store',
    'x-accel-buffering': 'no',
  })
  // The `retry` field of the event stream makes a browser reconnect 1000 ms after the stream breaks.
  response.write('retry: 1000\n\n')
  // Writes the event stream's current position as an event id without data. This function runs only between turns of
  // the event loop, when all events that the watch has received are already written, so the position never skips an
  // event.
  const sayPosition = () => {
    const { nextRevision = 0 } = watch
    response.write(nextRevision > 0 ? `id: ${nextRevision - 1}\n\n` : ':\n\n')
  }
  const first = setImmediate(sayPosition)
  const alive = setInterval(sayPosition, limits.streamSilenceMs)
  try {
    for await (const change of watch) {
      response.write(frameOf(change))
      // Destroy the connection of a reader that has fallen too far behind. A graceful end would have to wait behind all
      // the unread data.
      if (response.writableLength > limits.streamUnreadMax) return void response.destroy()
    }
  } catch (error) {
    if (!(error instanceof TrancaError)) throw error
    // The response headers have already been sent, so report the error as an event of the type `problem`.
    if (!signal.aborted) response.write(`event: problem\ndata: ${JSON.stringify(problemOf(error).body)}\n\n`)
  } finally {
    clearImmediate(first)
    clearInterval(alive)
    response.end()
  }
}

function frameOf(change: Change): string {
  return `id: ${change.revision}\nevent: ${change.kind}\ndata: ${JSON.stringify(change)}\n\n`
}

function optionsOf(exchange: Exchange, namespace: string): WatchOptions {
  const { query } = exchange
  for (const name of query.keys()) {
    if (!known.has(name))
      throw badField(name, query.get(name), expect('oneOf', { options: [...known].join(', ') }))
  }
  const last = exchange.header('last-event-id')
  const from = last ?? query.get('from')
  if (from !== null && !/^\d{1,15}$/.test(from)) {
    throw badField(last === undefined ? 'from' : 'Last-Event-ID', from, expect('revision'))
  }
  const kinds = query.get('kinds')?.split(',').filter(Boolean) ?? []
  const strange = kinds.find((kind) => !Object.hasOwn(eventContents, kind))
  if (strange !== undefined)
    throw badField('kinds', strange, expect('anyOf', { options: Object.keys(eventContents) }))
  return {
    namespace: query.get('namespace') ?? namespace,
    prefix: query.get('prefix') ?? '',
    kinds,
    ...(from !== null && { fromRevision: Number(from) + (last === undefined ? 0 : 1) }),
  }
}

const known = new Set(['namespace', 'kinds', 'prefix', 'from', 'waitMs'])
