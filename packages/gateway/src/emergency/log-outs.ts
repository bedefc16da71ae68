import { type ResultOf, type Session, wireLimits } from '@tranca/client'
import { newKey, writeSession } from '../routes/session.ts'
import { type Asked, eachOf, repeat } from './replay.ts'

interface LogOut {
  readonly asked: Asked
  readonly hasLeft: (owner: string) => boolean
  readonly wallMs: number
}

/**
 * Owners that left while no leader answered. The licenses that they had from the cluster go back when it answers again.
 *
 * The command itself is not repeated. The same owner may have come back through another gateway meanwhile, and a late
 * `owner.release` would take its new locks away without telling it.
 */
export class LogOuts {
  /** By session and owner. Of the lists of a session only the last one counts. */
  readonly #all = new Map<string, LogOut>()

  get size(): number {
    return this.#all.size
  }

  add(asked: Asked, hasLeft: LogOut['hasLeft'], wallMs: number): void {
    const key = JSON.stringify([writeSession(asked.session!), asked.command.owner])
    const before = this.#all.get(key)
    if (before !== undefined) before.asked.caller.owed--
    this.#all.set(key, { asked, hasLeft, wallMs })
    asked.caller.owed++
  }

  /** @throws TrancaError */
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
      await eachOf(page.grants, async ({ session, owner, grant, sinceMs }) => {
        const logOut = bySession
          .get(session)
          ?.find(({ hasLeft, wallMs }) => sinceMs <= wallMs && hasLeft(owner))
        if (logOut === undefined) return
        await repeat({ ...logOut.asked, request: newKey(), command: { op: 'license.checkin', owner, grant } })
      })
    } while (page.next !== undefined)
    for (const [key, logOut] of all) {
      if (this.#all.get(key) !== logOut) continue
      this.#all.delete(key)
      logOut.asked.caller.owed--
    }
  }
}
