import { setTimeout as pause } from 'node:timers/promises'
import type { Admin } from '@tranca/client'
import { limits } from '../limits.ts'

/** What `access.rights` gives a caller. */
export interface Rights {
  /** The members may give it less than they give others, so it shares no cache. */
  readonly isLimited: boolean
  /** Only of a tenant, which is a caller that is limited to namespaces: names, or prefixes that end with `*`. */
  readonly namespaces?: readonly string[]
}

export const unlimited: Rights = { isLimited: false }
/** No member has answered yet, or only an older one. The members still judge each of its requests. */
const unknown: Rights = { isLimited: true }

/** Asks the members for the rights of one caller. While none answers, the last answer counts. */
export class RightsReader {
  readonly #admin: Admin
  readonly #nodes: readonly string[]
  #last: Rights | undefined
  #freshUntilMs = 0
  #asking: Promise<void> | undefined

  constructor(admin: Admin, nodes: readonly string[]) {
    this.#admin = admin
    this.#nodes = nodes
  }

  async get(): Promise<Rights> {
    if (performance.now() >= this.#freshUntilMs) {
      this.#asking ??= this.#ask()
      await this.#asking
    }
    return this.#last ?? unknown
  }

  /** The leader's rules count, and the connection to it is open. The other members are asked only if it is late. */
  async #ask(): Promise<void> {
    const done = new AbortController()
    const { signal } = done
    const options = { signal, deadlineMs: this.#last === undefined ? limits.answerMs : limits.rightsWaitMs }
    const answer = await Promise.any([
      this.#admin.request({ op: 'status' }, options),
      pause(limits.rightsLeaderMs, undefined, { signal }).then(() =>
        Promise.any(this.#nodes.map((address) => this.#admin.ask(address, 'status', options))),
      ),
    ]).catch(() => undefined)
    done.abort()
    this.#last = answer === undefined ? (this.#last ?? unknown) : rightsIn(answer.status.rights)
    this.#freshUntilMs = performance.now() + limits.rightsAgeMs
    this.#asking = undefined
  }
}

function rightsIn(reported: Required<Rights> | undefined): Rights {
  if (reported === undefined) return unknown
  const { isLimited, namespaces } = reported
  return isLimited && !namespaces.includes('*') ? { isLimited, namespaces } : { isLimited }
}

/** Where a caller's session opens for an action that names no namespace. */
export function defaultNamespace({ namespaces: [first = '*'] = [] }: Rights): string {
  return first.replace(/\*$/, 'monitor')
}
