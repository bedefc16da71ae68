import type { OperationName } from '@tranca/protocol'
import { AbortedError, ConnectionError, DeadlineError, RefusedError } from '../errors.ts'
import { type AnyRequest, operationNamed, type RequestOf, type ResultOf } from '../operations.ts'
import type { ConnectSettings } from '../options.ts'
import { checkCallOptions } from '../session/call-options.ts'
import type { CallOptions } from '../session/caller.ts'
import type { Link } from './link.ts'
import { joinLink } from './shared-link.ts'

/**
 * The identity (name and role) under which the nodes have authenticated a client. The name is empty if the nodes
 * require no credentials.
 */
export type Principal = NonNullable<ResultOf<'hello'>['welcome']['principal']>

type AskOptions = CallOptions & { readonly deadlineMs: number }

/**
 * Sends one request to one node, which need not be the leader. Requests to the same address that are started together
 * share a connection.
 *
 * @throws ConnectionError, RefusedError, DeadlineError, AbortedError
 * @throws InvalidRequestError if the request does not fit the protocol
 */
export function askNode<N extends OperationName>(
  settings: ConnectSettings,
  address: string,
  asked: RequestOf<N>,
  options: AskOptions,
): Promise<ResultOf<N>> {
  const request = asked as unknown as AnyRequest
  return withNode<ResultOf<N>>(settings, address, request, options, (link) => {
    const id = link.nextId()
    link.send(id, [], request)
    return id
  })
}

/**
 * Connects to one node, exchanges only `hello`, and disconnects.
 *
 * @returns the identity under which the node authenticated this client
 * @throws ConnectionError with the node's refusal as its cause, DeadlineError, AbortedError
 */
export function greetNode(
  settings: ConnectSettings,
  address: string,
  options: AskOptions,
): Promise<Principal> {
  return withNode(settings, address, { op: 'hello' }, options, (link, resolve) => {
    resolve(link.welcome!.principal!)
    return undefined
  })
}

function withNode<T>(
  settings: ConnectSettings,
  address: string,
  { op }: Pick<AnyRequest, 'op'>,
  options: AskOptions,
  begin: (link: Link, resolve: (value: T) => void) => number | undefined,
): Promise<T> {
  const { clock } = settings
  const { signal, deadlineMs } = options
  return new Promise((resolve, reject) => {
    const trouble = checkCallOptions(op, options)
    if (trouble !== undefined) {
      reject(trouble)
      return
    }
    if (signal?.aborted) {
      reject(new AbortedError(op, signal.reason))
      return
    }
    let leave: (() => void) | undefined
    const end = (settle: () => void) => {
      clock.clearTimer(timer)
      signal?.removeEventListener('abort', onAbort)
      leave?.()
      settle()
    }
    const fail = (error: Error) => end(() => reject(error))
    const onAbort = () => fail(new AbortedError(op, signal?.reason))
    const timer = clock.setTimer(() => fail(new DeadlineError(`${op} at ${address}`, deadlineMs)), deadlineMs)
    signal?.addEventListener('abort', onAbort)
    try {
      leave = joinLink(settings, address, {
        operation: operationNamed(op),
        begin: (link) => begin(link, (value) => end(() => resolve(value))),
        onAnswer: (answer) => {
          if (answer.kind === 'ok') end(() => resolve(answer.value as T))
          else if (answer.kind === 'refused') fail(new RefusedError(op, answer.cause, answer.detail))
          else fail(new ConnectionError(address, `the answer to ${op} cannot be read`))
        },
        fail,
      })
    } catch (error) {
      fail(new ConnectionError(address, `cannot be dialed: ${(error as Error).message}`, error))
    }
  })
}
