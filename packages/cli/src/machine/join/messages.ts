import type { Duplex } from 'node:stream'
import { z } from 'zod'
import { secretsSchema, templateSchema } from '../cluster-settings.ts'

// A connection to the join endpoint carries one line of JSON each way. `preview` lets the new machine check everything
// first; only `redeem` uses the token up.

export const joinLimits = {
  tokenMs: 3_600_000,
  connectionMs: 20_000,
  connectionsMax: 32,
  requestSizeMax: 256,
  answerSizeMax: 4 * 1024 * 1024,
  /** How many unknown tokens one IP address may send before it is refused until the next invitation. */
  failuresMax: 10,
  addressesMax: 1_024,
} as const

export const requestSchema = z.object({
  action: z.enum(['preview', 'redeem']),
  secret: z.string().regex(/^[0-9a-f]+$/),
  /** A random value that the joining machine keeps. With it, only that machine can use the token a second time. */
  claim: z.string().min(32).optional(),
})

export const memberSchema = z.object({
  id: z.int(),
  name: z.string(),
  peer: z.string(),
  client: z.string(),
  place: z.string().optional(),
  witness: z.boolean().optional(),
})

export const refusalSchema = z.object({
  refused: z.enum(['joinTokenUnknown', 'joinTokenUsed', 'joinTokenExpired', 'joinAttempts']),
})

export const answerSchemas = {
  preview: z.object({
    id: z.int(),
    members: z.array(memberSchema),
    generation: z.int().optional(),
    template: templateSchema,
    nowMs: z.number(),
  }),
  redeem: secretsSchema,
} as const

export type JoinRequest = z.infer<typeof requestSchema>
export type JoinAnswer = z.infer<typeof refusalSchema | (typeof answerSchemas)[JoinRequest['action']]>

/**
 * Reads one line of JSON from a socket.
 * @throws Error if the line is too long, is not JSON, or is cut off
 */
export async function readMessage(socket: Duplex, sizeMax: number): Promise<unknown> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    chunks.push(chunk)
    size += chunk.length
    if (size > sizeMax) throw new Error(`a message of more than ${sizeMax} bytes`)
    if (!chunk.includes('\n')) continue
    try {
      return JSON.parse(Buffer.concat(chunks).toString())
    } catch {
      // The parser's error is dropped, because it may quote a secret.
      throw new Error('a message that is no JSON')
    }
  }
  throw new Error('the connection ended')
}
