import type { ResultOf, Session } from '@tranca/client'
import { limits as wireLimits } from '@tranca/protocol'
import { newKey, writeSession } from '../routes/session.ts'
import { type CallerCommand, forEachConcurrently, replayCommand } from './replay.ts'

interface LogOut {
  readonly asked: CallerCommand
  readonly hasLeft: (owner: string) => boolean
  readonly wallMs: number
}

/**
 * The owners that logged out while no leader responded. The licenses that the cluster had granted to these owners are
 * checked in when the cluster responds again.
 *
 * The log-out command itself is not replayed. The same owner may have come back through another gateway in the
 * meantime, and a late `owner.release` would take away the owner's new locks without notice.
 */
export class LogOuts {
  /**
   * The pending log-outs, by session and owner. An `owner.keep` (the list of live owners) names no single owner, so
   * only the last such list of each session is kept.
   */
  readonly #all = new Map<string, LogOut>()

  get size(): number {
    return this.#all.size
  }

  add(asked: CallerCommand, hasLeft: LogOut['hasLeft'], wallMs: number): void {
    const key = JSON.stringify([writeSession(asked.session!), asked.command.owner])
    const before = this.#all.get(key)
    if (before !== undefined) before.asked.caller.owed--
    this.#all.set(key, { asked, hasLeft, wallMs })
    asked.caller.owed++
  }

  /**
   * Checks in, at the cluster, the licenses that owners held when they logged out during the emergency.
   *
   * @throws TrancaError if the cluster does not respond
   */
  async replay(reader: Session): Promise<void> {
    const all = new Map(this.#all)
    const bySession = new Map<number, LogOut[]>()
    for (const logOut of all.values()) {
      const { session } = logOut.asked.session!
      if (!bySession.has(session)) bySession.set(session, [])
      bySession.get(session)!.push(logOut)
    }
    let page: ResultOf<'license.grants'> | undefined
    do {
      const after = page?.next === undefined ? {} : { after: page.next }
      page = await reader.request({ op: 'license.grants', limit: wireLimits.pageMax, ...after })
      await forEachConcurrently(page.grants, async ({ session, owner, grant, sinceMs }) => {
        const logOut = bySession
          .get(session)
          ?.find(({ hasLeft, wallMs }) => sinceMs <= wallMs && hasLeft(owner))
        if (logOut === undefined) return
        await replayCommand({
          ...logOut.asked,
          request: newKey(),
          command: { op: 'license.checkin', owner, grant },
        })
      })
    } while (page.next !== undefined)
    for (const [key, logOut] of all) {
      if (this.#all.get(key) !== logOut) continue
      this.#all.delete(key)
      logOut.asked.caller.owed--
    }
  }
}
