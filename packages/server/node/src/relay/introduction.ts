import { roles, limits as wireLimits } from '@tranca/protocol'
import { z } from 'zod'
import { limits } from '../limits.ts'
import { packr, unpack } from '../peers/greeting.ts'
import type { Principal } from '../security/access.ts'
import type { Vouched } from '../security/vouched.ts'

const address = z.string().max(limits.relayAddressLengthMax)

const known = (text: string | null | undefined) => text ?? undefined

const credential = z.object({
  serial: z.string().min(1).max(64),
  keyId: z.string().max(64),
  endMs: z.number().int().min(0),
  authority: z.string().max(64).optional(),
})

const schema = z.object({
  /**
   * The client's identity, as verified by the follower that relays the client to the leader. Absent if the members have
   * no certificates, because the leader then authenticates the client itself (see `Relays`).
   */
  principal: z
    .object({
      role: z.enum(roles),
      name: z.string().max(wireLimits.nameSizeMax),
      credential: credential.optional(),
    })
    .optional(),
  vouched: z
    .object({
      from: address.nullish().transform(known),
      via: z.string().max(1_024).nullish().transform(known),
    })
    .optional(),
  /**
   * The client's address on its connection to the follower that relays it. The next field, `local`, is the follower's
   * address on that connection.
   */
  remote: address,
  local: address.optional(),
})

/** The description of a client that a follower sends to the leader before it relays (proxies) that client's frames. */
export interface Introduction {
  readonly principal?: Pick<Principal, 'role' | 'name' | 'credential'> | undefined
  readonly vouched?: Vouched | undefined
  readonly remote: string
  readonly local?: string | undefined
}

export function encodeIntroduction(introduction: Introduction): Buffer {
  return packr.pack(introduction)
}

/**
 * Decodes the description of a client that a follower relays (proxies) to the leader.
 *
 * @throws if the bytes are not a valid `Introduction`
 */
export function decodeIntroduction(bytes: Uint8Array): Introduction {
  return schema.parse(unpack(bytes))
}
