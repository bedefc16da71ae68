import type { AnyOperation } from '../operations.ts'
import type { ConnectSettings } from '../options.ts'
import { queueMicrotask } from '../runtime/real-time.ts'
import { Link, type NodeAnswer } from './link.ts'

/** One call to a single node, on a connection that other calls may share. */
interface Call {
  readonly operation: AnyOperation | undefined
  /**
   * Starts the call, once the node has answered `hello`. Returns the id of the request that was sent, or undefined if
   * the call needs no request.
   */
  begin(link: Link): number | undefined
  onAnswer(answer: NodeAnswer): void
  fail(error: Error): void
}

interface SharedLink {
  readonly link: Link
  /** The calls that share the connection, each with the id of its request once that request is sent. */
  readonly calls: Map<Call, number | undefined>
}

/**
 * The connections that further calls can still share, by client settings and by address. A connection is listed only
 * during the synchronous run of code that opened it.
 */
const joinable = new WeakMap<ConnectSettings, Map<string, SharedLink>>()

/**
 * Runs a call on a new connection to one node. Calls to the same address that start in the same synchronous run of code
 * share this connection, because a TLS handshake costs the node more than answering all of them.
 *
 * @returns a function that ends the call. The connection is closed when its last call ends.
 */
export function joinLink(settings: ConnectSettings, address: string, call: Call): () => void {
  const links = joinable.getOrInsert(settings, new Map<string, SharedLink>())
  const known = links.get(address)
  const shared = known?.calls.size && known.link.welcome === undefined ? known : dial(settings, address)
  links.set(address, shared)
  queueMicrotask(() => links.delete(address))
  const { calls, link } = shared
  calls.set(call, undefined)
  return () => {
    if (calls.delete(call) && calls.size === 0) link.close()
  }
}

function dial({ clock, transport, hello, limits }: ConnectSettings, address: string): SharedLink {
  const calls = new Map<Call, number | undefined>()
  const callOf = (id: number): Call | undefined => [...calls].find(([, own]) => own === id)?.[0]
  const link = new Link(
    {
      onReady: (ready) => {
        for (const call of calls.keys()) {
          try {
            const id = call.begin(ready)
            if (calls.has(call)) calls.set(call, id)
          } catch (error) {
            call.fail(error as Error)
          }
        }
      },
      onAnswer: (_link, answer) => {
        // A refusal with the id 0 concerns the whole connection, so it is passed to every call.
        for (const [call, id] of calls) if (answer.id === id || answer.id === 0) call.onAnswer(answer)
      },
      operationOf: (_link, id) => callOf(id)?.operation,
      onNews: () => undefined,
      onHeard: () => undefined,
      onEvent: () => undefined,
      onClosed: (_link, error) => {
        for (const call of calls.keys()) call.fail(error)
      },
    },
    { address, transport, clock, hello, limits },
  )
  return { link, calls }
}
