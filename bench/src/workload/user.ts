import { setTimeout as delay } from 'node:timers/promises'
import { SessionLostError } from '@tranca/client'
import { ClientGoneError, type Recorder } from '@tranca/observe'
import { Random } from '@tranca/tool'
import type { ApplicationServer, Life } from './application-server.ts'
import { Badge } from './licenses.ts'
import { type Surprise, TaskContext } from './task-context.ts'
import { leave, logIn, perform } from './tasks.ts'
import type { Workload } from './workload.ts'

export interface UserOptions {
  readonly workload: Workload
  readonly server: ApplicationServer
  /** The number of the user in the workload. It decides the name and the choices. */
  readonly number: number
  readonly recorder: Recorder
  readonly surprise: Surprise
  /** Called after each task, with the number of its phase. */
  readonly onTask: (phase: number) => void
  readonly signal: AbortSignal
}

/**
 * The morning of one user, from log-in to log-out. All choices depend only on the seed of the workload and the user's
 * number.
 */
export async function runUser(options: UserOptions): Promise<void> {
  const { workload, server, number, recorder, surprise, onTask, signal } = options
  const random = new Random(workload.seed + number * 0x10001)
  const owner = `u${String(number).padStart(4, '0')}`
  // Two users with neighboring numbers share a name, and may be at different servers.
  const shared = new Random(number >>> 1).chance(workload.login.sharedPercent)
  const user = shared ? `shared-${number >>> 1}` : owner
  const lastSeen = new Map<string, string>()
  const badge = workload.licenses === undefined ? undefined : new Badge(workload.licenses, user, number)
  let known: Life | undefined

  const contextFor = (life: Life): TaskContext =>
    new TaskContext({
      owner,
      server: server.plan,
      random: random.fork(),
      workload,
      lastSeen,
      life,
      recorder,
      surprise,
    })

  /** Does work in the running process of the server. Work that ends with this process is not repeated. */
  const at = async (step: (context: TaskContext, life: Life) => Promise<void>): Promise<void> => {
    signal.throwIfAborted()
    try {
      const life = await server.life()
      const context = contextFor(life)
      if (known !== life) {
        await logIn(context, user)
        await badge?.logIn(context)
        known = life
      } else await badge?.askAgain(context)
      await step(context, life)
    } catch (error) {
      if (!(error instanceof ClientGoneError || error instanceof SessionLostError)) throw error
    }
  }

  await delay(random.integer(0, workload.login.spreadMs))
  for (const [position, phase] of workload.phases.entries()) {
    for (let done = 0; done < phase.tasksPerUser; done++) {
      await delay(random.integer(phase.thinkMs.min, phase.thinkMs.max))
      const name = random.weighted(phase.mix)
      const task = workload.tasks.get(name)
      if (task === undefined) throw new RangeError(`no task ${name}`)
      await at(async (context, life) => {
        const end = await perform(context, task)
        // After a crash of the thread, the next task begins with a log-in.
        if (end === 'crashed' && known === life) known = undefined
      })
      onTask(position)
    }
  }
  await at(async (context) => {
    await badge?.logOut(context)
    await leave(context)
  })
}
