import { TrancaError } from './errors.ts'
import type { AnyRequest } from './operations.ts'

const reasons: Readonly<Record<string, string>> = {
  forced: 'an administrator took the license back',
  idle: 'the license was not renewed within its idle time',
  excluded: 'a new rule excludes the user of the license',
}

/** Whether the reason of a grant's signal says that the cluster ended this grant, and not the whole session. */
export function isRevocation(reason: unknown): boolean {
  return reason instanceof TrancaError && reason.code === 'unknownGrant'
}

/** The signal of one grant. Most programs never read it, so its controller is made on first use. */
export class HeldGrant {
  readonly token: number
  readonly #sessionSignal: AbortSignal
  #controller: AbortController | undefined
  #isReturned = false

  constructor(token: number, sessionSignal: AbortSignal) {
    this.token = token
    this.#sessionSignal = sessionSignal
  }

  get signal(): AbortSignal {
    if (this.#controller === undefined && !this.#isReturned) this.#controller = new AbortController()
    return this.#controller?.signal ?? this.#sessionSignal
  }

  abort(reason: unknown): void {
    this.#controller ??= new AbortController()
    this.#controller.abort(reason)
  }

  returned(): void {
    this.#isReturned = true
  }
}

/** The grants that a session holds, so that their signals fire when the cluster ends them. */
export class HeldGrants {
  readonly #sessionSignal: AbortSignal
  /** By owner, then by the number of the grant. */
  readonly #owners = new Map<string, Map<number, HeldGrant>>()
  /** The owners that had grants at the last `owner.keep`: the next one releases them unless it names them. */
  #atLastKeep: ReadonlySet<Map<number, HeldGrant>> = new Set()

  constructor(sessionSignal: AbortSignal) {
    this.#sessionSignal = sessionSignal
  }

  add(owner: string, { grant, token }: { readonly grant: number; readonly token: number }): HeldGrant {
    const held = new HeldGrant(token, this.#sessionSignal)
    this.#owners.set(owner, (this.#owners.get(owner) ?? new Map<number, HeldGrant>()).set(grant, held))
    return held
  }

  /** The cluster has done a request. The grants that it returned are forgotten. */
  done(request: AnyRequest): void {
    if (request.op === 'license.checkin') this.#remove(request.owner, request.grant)?.returned()
    else if (request.op === 'owner.release') this.#release(request.owner)
    else if (request.op === 'owner.keep') {
      const alive = new Set(request.owners)
      for (const [owner, grants] of this.#owners) {
        if (!alive.has(owner) && this.#atLastKeep.has(grants)) this.#release(owner)
      }
      this.#atLastKeep = new Set(this.#owners.values())
    }
  }

  /** The cluster does not know the grant of a request: it has ended the grant, and its event was missed. */
  unknown(request: AnyRequest): void {
    if ('owner' in request && 'grant' in request) this.#revoke(request.owner, request.grant, 'unknown')
  }

  revoked({ owner, token, reason }: { owner: string; token: number; reason: string }): void {
    for (const [grant, held] of this.#owners.get(owner) ?? []) {
      if (held.token === token) this.#revoke(owner, grant, reason)
    }
  }

  /** The session has ended. */
  abortAll(error: Error): void {
    const all = [...this.#owners.values()].flatMap((grants) => [...grants.values()])
    this.#owners.clear()
    for (const held of all) held.abort(error)
  }

  #revoke(owner: string, grant: number, reason: string): void {
    const message = reasons[reason] ?? 'the cluster has ended the license'
    this.#remove(owner, grant)?.abort(new TrancaError('unknownGrant', message, { detail: { grant, reason } }))
  }

  #release(owner: string): void {
    for (const held of this.#owners.get(owner)?.values() ?? []) held.returned()
    this.#owners.delete(owner)
  }

  #remove(owner: string, grant: number): HeldGrant | undefined {
    const grants = this.#owners.get(owner)
    const held = grants?.get(grant)
    grants?.delete(grant)
    if (grants?.size === 0) this.#owners.delete(owner)
    return held
  }
}
