import { type Exchange, HttpError } from '@tranca/http'
import { expect, expecting } from '@tranca/messages'
import { type OperationName, operations, type Scope } from '@tranca/protocol'

export type Parameters = ReadonlyMap<string, string>
/** A function that responds to an HTTP request. An error that it throws is sent as a problem document (RFC 9457). */
export type Handler = (exchange: Exchange, parameters: Parameters) => Promise<void> | void

/** One entry in the table of HTTP routes. */
export interface Endpoint {
  readonly method: string
  readonly path: string
  readonly scope: Scope
  /**
   * The protocol operation that this route forwards to the cluster, if the route does nothing else. The route then has
   * that operation's `scope`.
   */
  readonly op?: OperationName
}

type Target = Endpoint & { readonly handler: Handler }

interface Route {
  readonly parts: readonly string[]
  readonly handlers: Map<string, Target>
}

/**
 * Finds the handler for an HTTP method and a path such as `/v1/locks/{name}`. A parameter in a path must be
 * URL-encoded, including any slashes in the parameter.
 */
export class Router {
  readonly endpoints: Endpoint[] = []
  /** The routes without path parameters, by path. Most routes are of this kind. */
  readonly #fixed = new Map<string, Route>()
  /**
   * The routes with path parameters, grouped by their number of segments and their first two segments. So a request is
   * compared with only a few routes.
   */
  readonly #withParameters = new Map<string, Route[]>()

  add(method: string, path: string, scope: Scope | { readonly op: OperationName }, handler: Handler): void {
    const declared =
      typeof scope === 'string' ? { scope } : { scope: operations[scope.op].scope, op: scope.op }
    const endpoint = { method, path, ...declared }
    const parts = path.split('/')
    const near = this.#withParameters.get(groupKeyOf(parts)) ?? []
    const known = this.#fixed.get(path) ?? near.find((route) => route.parts.join('/') === path)
    const route = known ?? { parts, handlers: new Map() }
    if (route.handlers.has(method)) throw new Error(`${method} ${path} has two handlers`)
    route.handlers.set(method, { ...endpoint, handler })
    this.endpoints.push(endpoint)
    if (known === undefined) {
      if (path.includes('{')) this.#withParameters.set(groupKeyOf(parts), [...near, route])
      else this.#fixed.set(path, route)
    }
  }

  /**
   * Returns the handler and the path parameters for a request.
   *
   * @throws HttpError 404 if the path is unknown, or 405 if the path does not support the method
   */
  find(method: string, path: string): { readonly target: Target; readonly parameters: Parameters } {
    const fixed = this.#fixed.get(path)
    const found = fixed ? { route: fixed, parameters: none } : this.#match(path)
    if (found === undefined) {
      const detail = { field: '(path)', value: path, ...expecting(expect('knownPath')) }
      throw new HttpError(404, 'notFound', `there is nothing at '${path}'`, detail)
    }
    const { handlers } = found.route
    const target = handlers.get(method) ?? (method === 'HEAD' ? handlers.get('GET') : undefined)
    if (target !== undefined) return { target, parameters: found.parameters }
    const possible = [...handlers.keys(), ...(handlers.has('GET') ? ['HEAD'] : [])].join(', ')
    const detail = { field: '(method)', value: method, expected: possible }
    throw new HttpError(405, 'notAllowed', `${method} is not possible at '${path}'`, detail)
  }

  #match(path: string): { readonly route: Route; readonly parameters: Parameters } | undefined {
    const given = path.split('/')
    for (const route of this.#withParameters.get(groupKeyOf(given)) ?? []) {
      if (fits(route.parts, given)) return { route, parameters: parametersIn(route.parts, given) }
    }
    return undefined
  }
}

const none: Parameters = new Map()

/**
 * Returns the key that groups routes with path parameters: the number of segments and the first two segments. Those two
 * are never parameters, because every such path begins with `/v1/` and a fixed word.
 */
const groupKeyOf = (parts: readonly string[]): string => `${parts.length} ${parts[1]}/${parts[2]}`

function fits(parts: readonly string[], given: readonly string[]): boolean {
  return (
    parts.length === given.length && parts.every((part, at) => part === given[at] || part.startsWith('{'))
  )
}

function parametersIn(parts: readonly string[], given: readonly string[]): Parameters {
  const parameters = new Map<string, string>()
  parts.forEach((part, at) => {
    if (part.startsWith('{')) parameters.set(part.slice(1, -1), decoded(given[at]!))
  })
  return parameters
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    const detail = { field: '(path)', value: text, ...expecting(expect('urlEncoded')) }
    throw new HttpError(400, 'invalid', `'${text}' is not URL-encoded`, detail)
  }
}
