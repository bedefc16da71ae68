import { isIP } from 'node:net'
import type { RequestOf } from '@tranca/protocol'
import type { Stream } from '../environment/transport.ts'
import type { Access } from './access.ts'

/** The origin of a caller, as reported by an HTTP gateway that is allowed to act for other clients. */
export interface Vouched {
  readonly from?: string | undefined
  /**
   * The name and address of the administrator whose credentials the HTTP gateway uses. Absent if the gateway uses a
   * member's certificate.
   */
  readonly via?: string | undefined
}

/**
 * Returns the caller's address that an HTTP gateway reports in its `hello` request, or undefined if there is no report
 * to trust. An administrator may act on behalf of any client, so the result also names that administrator for the
 * history (audit trail).
 */
export function vouchedBy(
  access: Access,
  { identity, certificate, remote }: Pick<Stream, 'identity' | 'certificate' | 'remote'>,
  { auth, behalf, from }: RequestOf<'hello'>['hi'],
): Vouched | undefined {
  if (behalf === undefined && from === undefined) return undefined
  const isCertified = maySpeakForOthers(access, { identity, certificate })
  if (!isCertified && behalf === undefined) return undefined
  const address = from !== undefined && isIP(from) !== 0 ? from : undefined
  if (isCertified && identity?.kind === 'member') return { from: address }
  const speaker = access.judge({ identity, certificate, token: isCertified ? undefined : auth })
  return { from: address, via: viaOf(typeof speaker === 'string' ? '' : speaker.name, remote) }
}

/**
 * Returns true if a connection may act on behalf of other clients by its certificate alone. That requires the
 * certificate of a member or of an administrator.
 */
export function maySpeakForOthers(
  access: Access,
  { identity, certificate }: Pick<Stream, 'identity' | 'certificate'>,
): boolean {
  const behalf = { name: '', role: 'monitor' } as const
  return typeof access.judge({ identity, certificate, token: undefined, behalf }) !== 'string'
}

export function viaOf(name: string, remote: string): string {
  return name === '' ? remote : `${name} at ${remote}`
}
