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

// The background processes of `init --config`. `join` answers other machines, and may write only to the configuration
// folder. `setup` has the rights of `tranca init`, listens nowhere, and ends once the machine is a member.

type Task = 'join' | 'setup'

export const STEP_MS = 1_000
const FAILURE_PAUSE_MAX_MS = 600_000

/** Starts a background process of the set-up, unless it runs. In a container, the supervisor starts it instead. */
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
  // Listen again whenever the host changes, because a corrected file may give a waiting machine another address.
  while (store.has('identity')) {
    const host = store.read('pending')?.host ?? (await memberHost(store))
    // Wait while `member invite` has the join port. Its process gives the same answers until its tokens expire.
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

/**
 * Repeats the set-up's step until this machine is a member, and logs each new obstacle once.
 * The pause grows after each failure, because every attempt to join adds a line to the cluster's history.
 */
async function finish({ io }: Context, store: SetupStore): Promise<void> {
  const context = new Context(io, new Texts(store.read('pending')?.language ?? 'en'), {})
  let logged = ''
  let tried = ''
  for (let pauseMs = STEP_MS, nextMs = 0; store.has('pending'); await delay(STEP_MS)) {
    // Changed options are tried at once, without the pause after a failure.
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
