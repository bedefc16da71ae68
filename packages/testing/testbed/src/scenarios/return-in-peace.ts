import { DrillError } from '../errors.ts'
import type { ManagedSystem } from '../system.ts'
import type { Trial } from '../trial.ts'

/**
 * The leader is away for a long time, and returns. This must not cause another election. An overloaded machine can cause
 * one too, so the drill needs the processors for itself.
 *
 * @param comeBack resolves when the effect of the return would be seen; gives what was wrong with it, if something was
 */
export async function returnInPeace(
  { system }: Trial<ManagedSystem>,
  {
    leave,
    comeBack,
  }: {
    readonly leave: (leader: string) => Promise<void>
    readonly comeBack: (leader: string) => Promise<string | undefined>
  },
): Promise<void> {
  const leader = await system.leader()
  await leave(leader)
  const term = await system.term()
  const late = await comeBack(leader)
  const now = await system.term()
  const wrong = now === term ? late : `${leader} came back in term ${term}, and now it is term ${now}`
  if (wrong !== undefined) throw new DrillError('DISTURBED', wrong)
}
