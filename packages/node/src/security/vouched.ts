import { isIP } from 'node:net'
import type { RequestOf } from '@tranca/protocol'
import type { Stream } from '../environment/transport.ts'
import type { Access } from './access.ts'

/** What a gateway says about its caller, if it may say so. */
export interface Vouched {
  readonly from?: string | undefined
  /** The administrator who says it, and from where. Absent: a member does. */
  readonly via?: string | undefined
}

/** An administrator may speak for anybody, so the history also names the administrator. */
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

/** By its certificate: that of a member or an administrator. */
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
