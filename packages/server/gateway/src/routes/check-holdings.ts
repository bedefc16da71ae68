import { badField, type Exchange, HttpError } from '@tranca/http'
import { expect } from '@tranca/messages'
import type { Change } from '@tranca/protocol'
import type { Caller } from '../callers/caller.ts'
import type { Emergency } from '../emergency/emergency.ts'
import { limits } from '../limits.ts'
import { awaitStart } from './events.ts'
import { withoutNulls } from './fields.ts'
import { causeOf, findLost, type Holder, type Holding, isTaking, readHolding } from './holding.ts'
import { ownerOf, setSessionHeaders, wholeOf } from './run-command.ts'
import { holdMsOf, mustHaveSession, namespaceOf, newKey, stayAlive, wantsRenewal } from './session.ts'
import { mustBeOpen, renewForRead } from './sessions.ts'

/**
 * Handles `POST /v1/holdings/check`, which reports the entries of a program's list (locks, licenses, numbers and so on)
 * that its session does not hold. The result always comes from the ledger, so any gateway can respond. Events are used
 * only to end the wait and to name the reason for a loss.
 */
export async function checkHoldings(
  exchange: Exchange,
  caller: Caller,
  emergency: Emergency | undefined,
): Promise<void> {
  const session = mustHaveSession(exchange)
  const { holdings, waitMs } = await readCheck(exchange)
  if (emergency?.isActive) throw new HttpError(503, 'noLeader', 'no leader answers')
  const isOver = exchange.endOrAfter(Math.min(waitMs, holdMsOf(exchange)))
  const [, namespace] = await Promise.all([
    renewForRead(exchange, caller, session),
    namespaceOf(exchange, caller, session),
  ])
  const holder: Holder = { admin: caller.admin, namespace, session: session.session }
  for (const [index, holding] of holdings.entries()) {
    if (emergency === undefined || holding.kind !== 'license') continue
    // A license that was granted in emergency mode has a different grant number at the cluster. Build a `license.renew`
    // command, so that `emergency.answer` translates the number.
    const command = { op: 'license.renew', grant: holding.grant }
    const answer = await emergency.answer({ caller, session, request: newKey(), command })
    if ('command' in answer) holdings[index] = { ...holding, grant: Number(answer.command.grant) }
  }
  const heard = wantsRenewal(exchange) ? stayAlive(exchange, caller, session) : undefined
  const releases = waitMs > 0 ? await followReleases(exchange, caller, holder, holdings.length) : undefined
  let lost = await findLost(holder, holdings)
  if (lost.length === 0 && releases !== undefined) {
    await anyOf(releases.signal, isOver)
    if (exchange.isGone) return
    lost = await findLost(holder, holdings)
  }
  // If something was lost, or an event ended the wait, the whole session may have ended. The response is then 410.
  if (lost.length > 0 || releases?.signal.aborted) await mustBeOpen(caller, session)
  if (heard !== undefined) setSessionHeaders(exchange, caller, session, { heard })
  const takings = releases?.takings ?? []
  exchange.send(200, { lost: lost.map((index) => ({ index, ...causeOf(holdings[index]!, takings) })) })
}

async function readCheck(exchange: Exchange): Promise<{ holdings: Holding[]; waitMs: number }> {
  const { holdings, waitMs = 0, ...more } = withoutNulls(await exchange.json())
  for (const name of Object.keys(more))
    throw badField(name, more[name], expect('field', { fields: 'holdings, waitMs' }))
  if (!Array.isArray(holdings)) throw badField('holdings', holdings, expect('array'))
  if (holdings.length > limits.holdingsMax) {
    throw badField('holdings', `${holdings.length} entries`, expect('atMost', { max: limits.holdingsMax }))
  }
  const owner = ownerOf(exchange)
  return {
    holdings: holdings.map((given, index) => readHolding(given, `holdings[${index}]`, owner)),
    waitMs: wholeOf('waitMs', waitMs),
  }
}

/**
 * Watches a session for releases and losses. Returns a signal that fires when the session holds less than before, and
 * the events in which the cluster took something away. Such an event fires the signal at once. The program's own
 * releases fire the signal after a delay that grows with `count`, the length of the program's list, so that several
 * releases are batched.
 */
async function followReleases(
  exchange: Exchange,
  { releases }: Caller,
  { namespace, session }: Holder,
  count: number,
): Promise<{ readonly signal: AbortSignal; readonly takings: readonly Change[] }> {
  const changed = new AbortController()
  const takings: Change[] = []
  let timer: NodeJS.Timeout | undefined
  const { watch, stop } = releases.subscribe(namespace, session, (change) => {
    if (change !== undefined && isTaking(change)) {
      if (takings.length < limits.holdingsMax) takings.push(change)
      changed.abort()
    } else timer ??= setTimeout(() => changed.abort(), Math.max(limits.releasesGatherMs, count))
  })
  exchange.onEnd(() => {
    clearTimeout(timer)
    stop()
  })
  await awaitStart(watch)
  return { signal: changed.signal, takings }
}

function anyOf(...signals: readonly AbortSignal[]): Promise<unknown> {
  return new Promise((resolve) => {
    for (const signal of signals) {
      if (signal.aborted) resolve(undefined)
      signal.addEventListener('abort', resolve)
    }
  })
}
