import type { Result } from '@tranca/ledger'
import type { RequestOf, ResultOf, Role } from '@tranca/protocol'
import { PROBE_NAME } from '../environment/probe-endpoint.ts'
import { limits } from '../limits.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Access, Principal } from '../security/access.ts'

type Seen = RequestOf<'credential.seen'>

/**
 * Adds certificates and tokens that the cluster did not issue itself to the cluster's credential list: those that
 * clients present, and the tokens in the configuration. A follower keeps the credentials that it has seen in memory
 * until it becomes the leader.
 */
export class CredentialList implements Part {
  readonly #context: Pick<NodeContext, 'ledger' | 'replica'>
  readonly #access: Access
  readonly #unlisted = new Map<string, Seen>()

  constructor(context: Pick<NodeContext, 'ledger' | 'replica'>, access: Access) {
    this.#context = context
    this.#access = access
    access.list = () => context.ledger().credentials
    this.reloaded()
  }

  shown(principal: Principal): void {
    const seen = seenOf(principal, this.#access)
    if (seen === undefined || this.#context.ledger().credentials.has(seen.name, seen)) return
    if (this.#unlisted.size < limits.clientCertificatesMax)
      this.#unlisted.set(`${seen.serial} ${seen.name}`, seen)
  }

  reloaded(): void {
    for (const token of this.#access.tokens) this.shown(token)
  }

  tick(): void {
    const replica = this.#context.replica()
    if (this.#unlisted.size === 0 || !replica?.isServing) return
    for (const seen of this.#unlisted.values()) {
      if (!replica.ledger.credentials.has(seen.name, seen)) replica.proposeDuty(seen)
    }
    this.#unlisted.clear()
  }
}

/**
 * Builds the `credential.seen` command that adds a client's certificate or token to the cluster's credential list.
 * Returns undefined for users who have signed in, and for cluster members.
 */
export function seenOf({ credential, name, role }: Principal, access: Access): Seen | undefined {
  if (credential === undefined || name === PROBE_NAME) return undefined
  const { authority = '', ...fields } = credential
  const issuer = access.authorityKeys().get(authority)
  return { op: 'credential.seen', name, role, ...fields, session: 0, ...(issuer && { issuer }) }
}

/**
 * Updates a page of `credential.list` so that it also shows which credentials this member's configuration refuses. The
 * ledger does not have that information.
 */
export function withConfiguration(result: Result, access: Access): Result {
  if (!result.ok) return result
  const page = result.value as ResultOf<'credential.list'>
  const roleOfToken = (serial: string) =>
    access.tokens.find((token) => token.credential?.serial === serial)?.role
  const accepted = new Set(access.authorityKeys().values())
  const clients = page.clients.map((client) => ({
    ...client,
    credentials: client.credentials.map((credential) => {
      // A token may be listed without a role, because a token's file does not contain one. In that case, take the role
      // from the tokens in the configuration.
      const role = (credential.role || roleOfToken(credential.serial)) as Role
      const why = access.whyWithdrawn({ name: client.name, role, credential })
      if (why !== undefined) return { ...credential, state: why === 'badToken' ? 'notConfigured' : 'revoked' }
      const issuer = access.list()?.issuerOf(client.name, credential.serial)
      const isDistrusted = credential.state === 'valid' && issuer !== undefined && !accepted.has(issuer)
      return isDistrusted ? { ...credential, state: 'otherAuthority' } : credential
    }),
  }))
  return { ok: true, value: { ...page, clients } }
}
