import type { Holding } from '../graph.ts'
import type { SessionCommand } from '../operation.ts'
import { READY } from '../result.ts'
import { CodeHold } from './codes.ts'

// `code.releaseAll` releases all record codes that one owner has reserved.

export const codeReleaseAll: SessionCommand<'code.releaseAll'> = {
  look: () => READY,

  take({ codes }, session, { owner }) {
    let released = 0
    let held = session.owners.get(owner)?.firstHolding
    while (held !== undefined) {
      const next: Holding | undefined = held.nextOfOwner
      if (held instanceof CodeHold) {
        codes.drop(held)
        released += 1
      }
      held = next
    }
    return { ok: true, value: { released } }
  },
}
