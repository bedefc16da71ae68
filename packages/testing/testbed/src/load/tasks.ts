import { tasks as shipped, type TaskClient } from '@tranca/drill/internal'
import type { OperationName, RequestOf, ResultOf } from '@tranca/observe'
import type { Random } from '@tranca/tool'
import type { Kind } from '../kinds.ts'
import { products } from '../license-key.ts'
import { limits } from '../limits.ts'
import { FAST, GAPLESS, NAMESPACE, SCOPE } from './names.ts'

/** The tools of a client. */
export interface LoadClient {
  readonly owner: string
  readonly random: Random
  /** Locks that the clients of a drill compete for. */
  readonly locks: number
  perform<N extends OperationName>(request: RequestOf<N>): Promise<ResultOf<N>>
}

/** One task for each kind of operation. It rejects with the error of the client library. */
export const tasks: Readonly<Record<Kind, (client: LoadClient) => Promise<void>>> = {
  lock: (client) => shipped.lock(withNames(client)),
  next: (client) => shipped.next(withNames(client)),
  gapless: (client) => shipped.gapless(withNames(client)),
  license: (client) => shipped.license(withNames(client)),

  async read({ owner, perform }) {
    await perform<'sequence.get'>({
      op: 'sequence.get',
      owner,
      namespace: NAMESPACE,
      name: FAST,
      scope: SCOPE,
    })
  },
}

function withNames(client: LoadClient): TaskClient {
  const perform = client.perform as TaskClient['perform']
  return {
    ...client,
    perform,
    fast: FAST,
    gapless: GAPLESS,
    product: products.users,
    lockWaitMs: limits.lockWaitMs,
  }
}
