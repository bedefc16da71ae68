import { type Answer, Link } from './link.ts'
import type { AnyOperation } from './operations.ts'
import type { ConnectSettings } from './options.ts'

/** One call on a connection to a single node. */
interface Call {
  readonly operation: AnyOperation | undefined
  /** The node has answered hello. Returns the id of the request that it has sent, if any. */
  begin(link: Link): number | undefined
  onAnswer(answer: Answer): void
  fail(error: Error): void
}

interface SharedLink {
  readonly link: Link
  /** Each with the id of its request. */
  readonly calls: Map<Call, number | undefined>
}

/** By address, the connections that the running task has dialed. */
const joinable = new WeakMap<ConnectSettings, Map<string, SharedLink>>()

/**
 * Gives the call a new connection, which it shares with the calls that the same task begins for this address. A TLS handshake
 * costs a node more than all their answers.
 *
 * @returns the function that ends the call. The last one closes the connection.
 */
export function joinLink(settings: ConnectSettings, address: string, call: Call): () => void {
  const links = joinable.get(settings) ?? new Map<string, SharedLink>()
  joinable.set(settings, links)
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
        // A refusal without an id is about the connection.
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
