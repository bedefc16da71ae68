import { spawn } from 'node:child_process'
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { certificateFiles, memberFiles } from '@tranca/certificates'
import { type ContainerFiles, containerFiles } from '@tranca/tool/container'
import { V8_POOL_OPTION } from '@tranca/tool/internal/garbage-collector'
import type { Context } from '../context.ts'
import { Exit, usage } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { INSTALLED, SETUP_FILES } from '../installed.ts'
import { nodeProcess } from '../node-process.ts'
import { type Child, type Job, type Service, Supervisor } from './supervisor.ts'
import { isOnVolume } from './volume.ts'

const NODE_FILE = join(INSTALLED.config, 'node.yml')
/** The set-up file for `init --config` in a container. compose.yml mounts its folder. */
const DECLARATION = '/setup/cluster.yml'

/**
 * Runs `tranca node supervise`, the container image's command.
 * Its parent is tini, which forwards signals and reaps orphans.
 */
export async function supervise(context: Context): Promise<void> {
  const { io, out, texts } = context
  const files = containerFiles(io.env)
  if (files === undefined) throw usage(texts.get('container.only'))
  prepareVolume(context)
  const env = { ...io.env, RUNTIME_DIRECTORY: files.folder }
  const supervisor = new Supervisor({
    member: ['node', 'start', '--config', NODE_FILE, '--wait-for-room'],
    jobs: jobsOf(files),
    services: setupServices(),
    isConfigured: () => existsSync(NODE_FILE),
    start: (args) => startTranca(args, env),
    pause: (ms, signal) => delay(ms, undefined, { signal }).catch(() => {}),
    report: ({ kind, ...values }) =>
      out.warn(`container.${kind}`, {
        ...values,
        ...('pauseMs' in values && { seconds: values.pauseMs / 1_000 }),
      }),
  })
  const surroundings = nodeProcess(io)
  const handlers = [
    io.onSignal(['SIGTERM', 'SIGINT'], () => supervisor.stop()),
    io.onSignal(['SIGHUP'], () => supervisor.reload()),
  ]
  mkdirSync(files.folder, { recursive: true, mode: 0o700 })
  writeFileSync(files.supervisor, String(process.pid))
  try {
    const outcome = await Promise.race([supervisor.run(), surroundings.crashed])
    if (outcome instanceof Error) throw outcome
    if (!outcome) throw new Exit(exitCodes.refused)
  } finally {
    rmSync(files.supervisor, { force: true })
    for (const remove of handlers) remove()
    surroundings.done()
  }
}

/**
 * Checks the container's volume, and creates the configuration folder on it.
 * Settings and data share one volume, so a member cannot lose its data and start empty with its old settings.
 */
function prepareVolume({ texts }: Context): void {
  const folder = INSTALLED.data
  if (!isOnVolume(folder, readFileSync('/proc/self/mounts', 'utf8')))
    throw usage(texts.get('container.noVolume', { folder }))
  // The image links /etc/tranca to this folder. It must be created, because a mounted host folder begins empty.
  const config = join(folder, 'config')
  try {
    accessSync(folder, constants.W_OK)
    mkdirSync(config, { recursive: true, mode: 0o700 })
    accessSync(config, constants.W_OK)
  } catch (error) {
    const owner = `${process.getuid!()}:${process.getgid!()}`
    throw usage(
      texts.get('container.notWritable', { code: (error as NodeJS.ErrnoException).code, folder, owner }),
    )
  }
}

function jobsOf({ renewed }: ContainerFiles): Job[] {
  return [
    {
      args: ['cert', 'renew', '--due'],
      firstMs: 1_000,
      isWanted: () => existsSync(certificateFiles(memberFiles(INSTALLED.config).certs).kept),
      succeeded: () => writeFileSync(renewed, ''),
    },
    {
      args: ['alarm', '--state', join(INSTALLED.data, 'alarm-state.json')],
      firstMs: 60_000,
      isWanted: () => existsSync(join(INSTALLED.config, 'alarm.yml')),
    },
  ]
}

/**
 * Returns the set-up's services. A mounted set-up file is applied at each start of the container, until that succeeds.
 */
function setupServices(): Service[] {
  const has = (name: string) => () => existsSync(join(INSTALLED.config, name))
  let isApplied = false
  return [
    {
      args: ['init', '--config', DECLARATION],
      isWanted: () => !isApplied && mayExist(DECLARATION),
      succeeded: () => {
        isApplied = true
      },
    },
    { args: ['init', '--task', 'join'], isWanted: has(SETUP_FILES.identity) },
    { args: ['init', '--task', 'setup'], isWanted: has(SETUP_FILES.pending) },
  ]
}

/** Returns true if a file exists, or if its folder is unreadable, so that the command that reads it reports that. */
function mayExist(file: string): boolean {
  try {
    return statSync(file, { throwIfNoEntry: false }) !== undefined
  } catch {
    return true
  }
}

function startTranca(args: readonly string[], env: NodeJS.ProcessEnv): Child {
  // Detach the child. Otherwise a member would get Ctrl-C twice, and would stop without handing over the leadership.
  const child = spawn(process.execPath, [V8_POOL_OPTION, process.argv[1]!, ...args], {
    env,
    detached: true,
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  return {
    ended: new Promise((resolve) => {
      child.on('error', ({ message }) => resolve(message))
      child.on('exit', (code, signal) => resolve(code ?? signal!))
    }),
    kill: (signal) => void child.kill(signal),
  }
}
