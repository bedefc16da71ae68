import { join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { takeProcessLock } from '@tranca/tool'
import { Context } from '../../context.ts'
import { explain } from '../../explain.ts'
import { INSTALLED } from '../../installed.ts'
import { isSupervised } from '../../supervisor/runtime.ts'
import { Texts } from '../../texts/index.ts'
import { addressOf, listenerOf, ownMemberOf, PORTS } from '../configuration.ts'
import { JoinEndpoint } from '../join/endpoint.ts'
import { endpointHost } from '../join/invite.ts'
import { listenFailure } from '../network.ts'
import { hasSystemd, runProgram, startTask } from '../service.ts'
import { takeStep } from './step.ts'
import { SetupStore } from './store.ts'

// Two processes outlive the command. `join` answers other machines, and may write only into the folder of the configuration.
// `setup` has the rights of `tranca init`, listens nowhere, and ends when the machine is a member.

type Task = 'join' | 'setup'

export const STEP_MS = 1_000
const FAILURE_PAUSE_MAX_MS = 600_000

/** Does nothing if it runs. The supervisor of a container starts both by itself. */
export async function ensureTask({ io }: Context, folder: string, task: Task): Promise<void> {
  if (isSupervised(io.env) && folder === INSTALLED.config) return
  if (!hasSystemd(folder)) return startTask(folder, task, ['init', '--task', task, '--dir', folder])
  await runProgram([
    'systemctl',
    ...(task === 'setup' ? ['enable', '--now'] : ['start']),
    `tranca-${task}.service`,
  ])
}

export async function runTask(context: Context, task: Task, dir = INSTALLED.config): Promise<void> {
  const store = new SetupStore(resolve(dir))
  if (!store.has('identity')) return
  const lock = takeProcessLock(join(store.folder, `${task}-task.lock`))
  if (typeof lock === 'number') return
  await (task === 'join' ? serve(context, store) : finish(context, store)).finally(() => lock.release())
}

async function serve(context: Context, store: SetupStore): Promise<void> {
  // A corrected file may give a waiting machine another address.
  while (store.has('identity')) {
    const host = store.read('pending')?.host ?? (await memberHost(store))
    // The endpoint of earlier tokens answers in the same way, until they end.
    if ((await listenFailure(addressOf(host, PORTS.join))) === 'EADDRINUSE') await delay(STEP_MS)
    else
      await new JoinEndpoint(context, store.folder).serve(
        host,
        () => store.has('identity') && (store.read('pending')?.host ?? host) === host,
      )
  }
}

async function memberHost({ folder }: SetupStore): Promise<string> {
  const { loadConfig } = await import('@tranca/node')
  const config = loadConfig(join(folder, 'node.yml'))
  return endpointHost(config, listenerOf(ownMemberOf(config).peer).host)
}

/** Logs each new obstacle once. After a failure it waits longer each time, because each attempt to join enters the history. */
async function finish({ io }: Context, store: SetupStore): Promise<void> {
  const context = new Context(io, new Texts(store.read('pending')?.language ?? 'en'), {})
  let logged = ''
  let tried = ''
  for (let pauseMs = STEP_MS, nextMs = 0; store.has('pending'); await delay(STEP_MS)) {
    // New options are tried at once.
    const pending = JSON.stringify(store.read('pending'))
    if (pending === tried && performance.now() < nextMs) continue
    tried = pending
    const obstacle = await store
      .locked(() => takeStep(context, store))
      .catch((error: unknown) => {
        pauseMs = Math.min(2 * pauseMs, FAILURE_PAUSE_MAX_MS)
        nextMs = performance.now() + pauseMs
        return error
      })
    if (obstacle === undefined) return
    const { text } = explain(obstacle, context.texts)
    if (text !== logged) io.stderr.write(`${text}\n`)
    logged = text
  }
}
