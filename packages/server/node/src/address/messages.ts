import type { AddressMessage } from '@tranca/virtual-address'
import { z } from 'zod'
import { limits } from '../limits.ts'
import { packr, unpack } from '../peers/greeting.ts'
import type { PeerMachine } from '../peers/peer-link.ts'

const count = z.int().min(0)
const hardware = z.string().max(100).optional()
const leases = z
  .array(z.tuple([z.int().min(1), z.number()]))
  .max(limits.membersMax)
  .optional()

const messageSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('claim'),
    term: count,
    round: count,
    held: z.boolean(),
    leaseMs: z.number().min(1).optional(),
    isShort: z.boolean().optional(),
    hardware,
  }),
  z.object({
    kind: z.literal('answer'),
    term: count,
    round: count,
    follows: z.boolean(),
    holds: z.boolean(),
    followed: z.array(z.tuple([z.int().min(1), z.number().min(0)])).max(limits.membersMax),
    leases,
    shortLeases: leases,
    knockAt: z.string().max(100).optional(),
    remembersMs: z.number().min(0),
    able: z.boolean(),
    hardware,
    sees: hardware,
  }),
])

export function encodeAddressMessage(message: AddressMessage): Buffer {
  return packr.pack(message)
}

/**
 * Decodes a message from another member about the virtual IP address.
 *
 * @throws if the bytes are not a valid message
 */
export function decodeAddressMessage(bytes: Uint8Array): AddressMessage {
  return messageSchema.parse(unpack(bytes))
}

/**
 * Returns a member's message about the virtual IP address, without its field `knockAt` unless this machine reaches that
 * member directly, quickly and over one network path. `knockAt` is an address of the member. A process on the leader's
 * machine keeps connecting to it, and each connection lets the leader keep the virtual address a moment longer. This
 * "short lease" speeds up a failover, and is not used without `knockAt`.
 *
 * A proxy could acknowledge a connection that the member never saw, and the reply of a distant member would come too
 * late. A switch to a second network path can take longer than what is left of a short lease.
 */
export function checkKnockAt(message: AddressMessage, sender: PeerMachine | undefined): AddressMessage {
  if (message.kind !== 'answer' || message.knockAt === undefined) return message
  const isUsable =
    sender?.addresses.length === 1 &&
    sender.addresses[0] === message.knockAt &&
    sender.roundTripMs <= limits.addressKnockRoundTripMsMax
  return isUsable ? message : { ...message, knockAt: undefined }
}
