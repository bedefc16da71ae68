import { randomBytes } from 'node:crypto'
import { adminPages } from '@tranca/node/internal'
import { operations } from '@tranca/protocol'
import { A, B, type Provider } from './provider.ts'
import { httpRequestsOf, requestsOf, sessionText } from './requests.ts'
import { ADDRESS_OF_B } from './scene.ts'
import { commandOf, type Fields, type WireAnswer } from './wire.ts'

const MARKED = new RegExp(`${B}[\\w-]*|${ADDRESS_OF_B ?? B}`, 'gi')
/** Such an answer says nothing about the rights. */
const MALFORMED =
  /^(invalid|malformed|unknownOperation|unreadable|closed|notFound|notAllowed|noSession|sessionUnknown|busy|internal)$/
/** They begin or end the session of a connection, so each gets a connection of its own. */
const OF_CONNECTION = /^(hello|session\.(open|resume|close))$/

export const markersIn = (text: string): string[] => [...new Set(text.match(MARKED))]

/** Sends every operation and route, and searches the answers for the names of B. */
export class Search {
  /** By operation or route. */
  readonly leaks: Record<string, string> = {}
  readonly #provider: Provider
  /** For each caller and request, its refusal as malformed, until another answer comes. */
  readonly #malformed = new Map<string, string | undefined>()
  /** Names of B that A has given to things of its own. */
  readonly #copied = new Set<string>()
  readonly #sent = new Set<string>()

  constructor(provider: Provider) {
    this.#provider = provider
  }

  get onlyMalformed(): string[] {
    return [...this.#malformed].flatMap(([what, text]) => (text === undefined ? [] : `${what}: ${text}`))
  }

  search(what: string, text: string, request: object = {}): void {
    const said = markersIn(JSON.stringify(request))
    const [leak] = markersIn(text).filter((name) => !said.includes(name) && !this.#copied.has(name))
    if (leak !== undefined)
      this.leaks[what] ??= text.slice(Math.max(0, text.indexOf(leak) - 100), text.indexOf(leak) + 100)
  }

  async wire(who: string, given: Fields, changes: boolean): Promise<void> {
    const connect = async (hasSession: boolean) => {
      const wire = await this.#provider.connect(who)
      if (hasSession && !who.endsWith('monitor')) await wire.open(A, `${A}-search`)
      return wire
    }
    const usual = await connect(true)
    const detached = await this.#begin(who, given)
    for (const { name: op, kind } of Object.values(operations)) {
      if ((kind === 'command') !== changes) continue
      for (const fields of requestsOf(op, given)) {
        if (this.#isRepeated(who, op, fields)) continue
        const wire =
          op === 'hello'
            ? this.#provider.dial()
            : OF_CONNECTION.test(op)
              ? await connect(op === 'session.close')
              : usual
        const answer = await (op === 'hello'
          ? wire.hello(who, who)
          : wire.ask(op, fields, op === 'session.call' ? 'session.renew' : op))
        this.#note(who, op, fields, answer, changes)
        // Numbers and counts carry no marker.
        if (fields.namespace === B && answer.code === 'ok' && op !== 'license.list')
          this.leaks[op] ??= answer.text
        if (!changes || OF_CONNECTION.test(op) || op === 'session.begin' || op === 'session.call') continue
        // Some commands are well-formed only inside a call, so both ways count as one.
        for (const [what, to] of [
          [op, detached],
          ['session.call', given.detached],
        ]) {
          const call = { ...to, request: randomBytes(16), command: commandOf(op, fields) }
          this.#note(who, what, fields, await usual.ask('session.call', call, op), true)
          if (to !== detached || !operations[op].waits) continue
          // The ledger has stored the answer with all its names.
          this.search(`${op} again`, (await usual.ask('session.call', call, op)).text, fields)
          this.search(`request.get of ${op}`, (await usual.ask('request.get', call)).text, fields)
        }
      }
    }
    this.search('events', usual.events.join('\n'))
    await usual.ask('session.close')
  }

  async http(who: string | undefined, given: Fields, changes: boolean): Promise<void> {
    const { gateway, http } = this.#provider
    const detached = await this.#begin(who, given)
    const known: Fields = { ...given, secret: who ?? 'nobody' }
    for (const endpoint of gateway.endpoints) {
      const { method, path } = endpoint
      if ((method !== 'GET') !== changes) continue
      for (const request of httpRequestsOf(endpoint, known, sessionText(detached))) {
        if (this.#isRepeated(who, method, request.path, request.body)) continue
        const answer = await http(who, request)
        if (path === '/v1/monitor/numbers/start') known.settlement = answer.value.id
        const said = path.includes('{reservation}') ? [request, given.name, given.scope] : request
        this.#note(who, `${method} ${path}`, said, answer, changes)
        if (endpoint.scope === 'cluster' && answer.code === 'ok' && who?.startsWith(A))
          this.leaks[`${method} ${path}`] ??= 'it was not denied'
      }
    }
    for (const path of changes ? [] : Object.keys(adminPages({} as never)))
      this.#note(who, path, {}, await http(who, { path, isAdminPort: true }), false)
  }

  #isRepeated(...request: unknown[]): boolean {
    const { size } = this.#sent
    return this.#sent.add(JSON.stringify(request)).size === size
  }

  /** Whoever may open no session names the given one. */
  async #begin(who: string | undefined, given: Fields): Promise<Fields> {
    if (who === undefined || who.endsWith('monitor')) return given.detached
    return (await this.#provider.connect(who)).open(A, `${A}-search`, 'session.begin')
  }

  #note(
    who: string | undefined,
    what: string,
    request: object,
    { code, text }: WireAnswer,
    changes: boolean,
  ): void {
    this.search(what, text, request)
    if (changes && code !== 'denied' && who !== undefined)
      for (const name of markersIn(JSON.stringify(request))) this.#copied.add(name)
    const key = `${what} by ${who}`
    if (!MALFORMED.test(code)) this.#malformed.set(key, undefined)
    else if (!this.#malformed.has(key)) this.#malformed.set(key, text.slice(0, 250))
  }
}

/** The parts of stored data that have a name of B as one of their own fields. A row may hold things of both tenants. */
export function markedParts(data: unknown): string[] {
  if (typeof data !== 'object' || data === null) return []
  const fields = Object.values(data)
  return fields.some((one) => typeof one === 'string' && one.includes(B))
    ? [JSON.stringify(data)]
    : fields.flatMap(markedParts)
}
