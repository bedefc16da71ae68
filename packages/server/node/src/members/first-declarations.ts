import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

/**
 * Copies each member's `place` (physical location) and `witness` setting from the leader's configuration into the
 * ledger, if the ledger has no value for them yet.
 */
export class FirstDeclarations implements Part {
  readonly #context: NodeContext

  constructor(context: NodeContext) {
    this.#context = context
  }

  serving(): void {
    const { config, members, replica } = this.#context
    for (const configured of config.members) {
      const { id } = configured
      const stored = members.find(id)
      if (stored === undefined) continue
      const place = stored.place === undefined ? configured.place : undefined
      const witness = stored.witness === undefined ? configured.witness : undefined
      if (place === undefined && witness === undefined) continue
      replica()!.proposeDuty({
        op: 'member.declared',
        id,
        ...(place !== undefined && { place }),
        ...(witness !== undefined && { witness }),
      })
    }
  }
}
