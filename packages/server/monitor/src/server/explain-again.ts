import type { RequestOf, ResultOf } from '@tranca/client'
import type { Denial } from './views.ts'

// The pages use this file too, so it imports only types.

export type ExplainRequest = Omit<RequestOf<'license.explain'>, 'op'>
export type Explained = ResultOf<'license.explain'>
export type Ask = (request: ExplainRequest) => Promise<Explained>

/**
 * Rebuilds the request that was refused. A denial's `product` may be only the one that decided, and not the one
 * requested.
 */
export function requestOf(denial: Denial): ExplainRequest {
  const { module, feature, product, user, company, host, units, installation, session, owner, priority } =
    denial
  const wanted = module !== undefined ? { module } : feature !== '' ? { feature } : { product }
  const group = denial.callerGroup ?? denial.group
  const consumer = { user, group, company, host, units, installation, session, owner }
  const { isRequest, hostAddress } = denial
  return {
    ...wanted,
    ...consumer,
    ...(priority !== undefined && { priority }),
    ...(isRequest !== undefined && { isRequest }),
    ...(hostAddress !== undefined && { hostAddress }),
  }
}

/** Returns the answer that a request would get now. If its session has ended, it is explained as for a new session. */
export async function explainAgain(ask: Ask, request: ExplainRequest): Promise<Explained> {
  try {
    return await ask(request)
  } catch (error) {
    // The client names the cause `code`, and a page names it `kind`.
    const { code, kind } = error as { readonly code?: string; readonly kind?: string }
    const cause = code ?? kind
    const { session, ...rest } = request
    if (session !== undefined && (cause === 'sessionUnknown' || cause === 'denied'))
      return explainAgain(ask, rest)
    if (cause !== 'unknownFeature' && cause !== 'notLicensed') throw error
    return { would: 'refuse', cause, product: 0, status: '', tried: [], holders: [], queued: 0, validity: '' }
  }
}
