import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { writeWhole } from '@tranca/certificates'
import { z } from 'zod'
import { syncFolder } from '../files.ts'
import { memberSchema } from './messages.ts'

const schema = z.object({
  /** The id of the member that the new machine becomes. */
  id: z.int(),
  members: z.array(memberSchema),
  generation: z.int().optional(),
  endsMs: z.number(),
  isUsed: z.boolean(),
  /** The digest of the random `claim` with which a machine has redeemed the token. */
  usedBy: z.string().optional(),
})

type Invitation = z.infer<typeof schema>

/**
 * The join invitations that a member has issued.
 * Each is a file that only root can read, named by the hash of its secret.
 */
export class Invitations {
  readonly #folder: string

  /** @param config the folder of the member's configuration */
  constructor(config: string) {
    this.#folder = join(config, 'invitations')
  }

  /**
   * Saves an invitation, and cancels earlier ones for the same member, so that two machines cannot become one member.
   */
  add(secret: string, invitation: Invitation): void {
    for (const file of this.#files()) if (read(file)?.id === invitation.id) rmSync(file, { force: true })
    this.save(secret, invitation)
  }

  save(secret: string, invitation: Invitation): void {
    writeWhole(this.#fileOf(secret), JSON.stringify(invitation), 0o600)
    // Flush the folder, so that a used token stays used after a power cut.
    syncFolder(this.#folder)
  }

  find(secret: string): Invitation | undefined {
    return read(this.#fileOf(secret))
  }

  /** The time at which the last invitation expires, or 0 if there is none. */
  get endsMs(): number {
    return Math.max(0, ...this.#files().map((file) => read(file)?.endsMs ?? 0))
  }

  #files(): string[] {
    const names = existsSync(this.#folder) ? readdirSync(this.#folder) : []
    return names.filter((name) => name.endsWith('.json')).map((name) => join(this.#folder, name))
  }

  #fileOf(secret: string): string {
    return join(this.#folder, `${createHash('sha256').update(secret).digest('hex')}.json`)
  }
}

/** Reads an invitation. Returns undefined if its file is missing or damaged. */
function read(file: string): Invitation | undefined {
  try {
    return schema.parse(JSON.parse(readFileSync(file, 'utf8')))
  } catch {
    return undefined
  }
}
