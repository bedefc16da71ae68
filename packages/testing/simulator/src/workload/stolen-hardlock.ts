import { TrancaError } from '@tranca/client'
import type { Chore } from './chore.ts'

/** Pause before a strike that may have failed is undone all the same. */
const againMs = 500
/** A hardlock is found again by then, at the latest: clients are still at work, or have just come to rest. */
const missedMsMax = 20_000

/** Strikes a hardlock that somebody misses, finds it again after a while, and accepts it. */
export const strikeHardlock: Chore = {
  name: 'strike a hardlock',
  mayRefuse: ['noneCouldLead'],
  async perform({ admin, cluster, random, note, pause }) {
    const { serial } = random.pick(cluster.dongles!.all)
    const force = random.chance(0.5)
    note(`strike ${serial}${force ? ', by force' : ''}`)
    const failure = await admin.request({ op: 'hardlock.strike', serial, force }).then(
      () => undefined,
      (error: unknown) => error,
    )
    if (failure instanceof TrancaError && failure.code === 'noneCouldLead') throw failure
    // If the answer was lost, it may be struck: it is accepted again in any case.
    await pause(Math.min(random.exponential(random.pick([1_000, 10_000])), missedMsMax))
    for (let isAccepted = false; !isAccepted;) {
      note(`accept ${serial} again`)
      isAccepted = await admin.request({ op: 'hardlock.strike', serial, undo: true }).then(
        () => true,
        // It was never struck, or an undo whose answer was lost did it.
        (error: unknown) => error instanceof TrancaError && error.code === 'invalid',
      )
      if (!isAccepted) await pause(againMs)
    }
    if (failure !== undefined) throw failure
  },
}
