import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

/**
 * Copies each member's `place` (physical location) and `witness` setting from the leader's configuration into the
 * ledger, if the ledger has no value for them yet.
 */
export class FirstDeclarations implements Part {
  readonly #context: NodeContext
  #isDue = false

  constructor(context: NodeContext) {
    this.#context = context
  }

  serving(): void {
    this.#isDue = true
    this.tick()
  }

  /**
   * Proposes the members' `place` and `witness` settings that the ledger lacks. Retries on each tick, because the
   * feature level may be too low at first and rise later in the term.
   */
  tick(): void {
    const { config, members, replica } = this.#context
    if (!this.#isDue || !replica()?.isServing) return
    this.#isDue = !config.members.every((configured) => {
      const { id } = configured
      const stored = members.find(id)
      if (stored === undefined) return true
      const place = stored.place === undefined ? configured.place : undefined
      const witness = stored.witness === undefined ? configured.witness : undefined
      if (place === undefined && witness === undefined) return true
      return replica()!.proposeDuty({
        op: 'member.declared',
        id,
        ...(place !== undefined && { place }),
        ...(witness !== undefined && { witness }),
      })
    })
  }
}
