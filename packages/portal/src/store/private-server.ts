import { type ChildProcess, spawn } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { FieldError } from '@tranca/license-key/shape'
import { takeProcessLock } from '@tranca/tool'
import { MODE_SECRET, writeNewFile } from '@tranca/tool/internal/secret-file'
import type { Logger } from 'pino'
import {
  attachedArguments,
  findPrograms,
  runProgram,
  StoreError,
  type SystemUser,
  userFor,
} from './programs.ts'

/** A PostgreSQL server of the system that works for this service alone, in one folder. */
export interface PrivateServer {
  /** The address for a client. The server listens only on a socket in its folder. */
  readonly address: { readonly host: string; readonly user: string; readonly database: string }
  /** Writes everything into a new file, and waits for the disk. */
  dump(file: string): Promise<void>
  /** Fills an empty store with what `dump` wrote. */
  restore(file: string): Promise<void>
  close(): Promise<void>
}

export interface PrivateServerOptions {
  /** If true, the server of a service that is running in the folder is used. If false, such a service is an error. */
  readonly isGuest: boolean
  readonly logger: Logger
  /**
   * The name of the data directory. An unfinished store has another name, so that no service takes it for an empty one.
   */
  readonly data?: string
}

const [user, database] = ['tranca', 'postgres']
/** The limit on the folder's path: the longest path of a Unix socket, less the socket's name. */
const FOLDER_BYTES_MAX = 107 - '/.s.PGSQL.5432'.length
/** The files that may be in the folder before its first store is complete. */
const ownNames = /^(data\.draft|service\.pid.*|lost\+found)$/
const START_TRIES = 40
const PAUSE_MS = 250

/**
 * Writes a store into a new file, whether its service runs or not. The tables stay as they are, also if this program is newer.
 *
 * @throws FieldError | StoreError
 */
export async function dumpStore(folder: string, file: string, logger: Logger): Promise<void> {
  if (!existsSync(join(folder, 'data', 'PG_VERSION')))
    throw new FieldError('store', folder, 'the folder of a store')
  if (existsSync(file)) throw new FieldError('file', file, 'a new file')
  const draft = `${file}.draft`
  rmSync(draft, { force: true })
  writeNewFile(draft, '', MODE_SECRET)
  let server: PrivateServer | undefined
  try {
    server = await startPrivateServer(folder, { isGuest: true, logger })
    await server.dump(draft)
    renameFor(draft, file)
  } finally {
    rmSync(draft, { force: true })
    await server?.close()
  }
}

/** Starts the server of a folder; a new folder gets an empty store. @throws FieldError | StoreError */
export async function startPrivateServer(
  folder: string,
  { isGuest, logger, data: name = 'data' }: PrivateServerOptions,
): Promise<PrivateServer> {
  if (Buffer.byteLength(folder) > FOLDER_BYTES_MAX) {
    throw new FieldError('store', folder, `a path of at most ${FOLDER_BYTES_MAX} bytes: it has a socket`)
  }
  const data = join(folder, name)
  const isNew = !existsSync(join(data, 'PG_VERSION'))
  if (isNew && existsSync(folder) && readdirSync(folder).some((name) => !ownNames.test(name))) {
    throw new FieldError('store', folder, 'the folder of a store, or a new one: this one has other files')
  }
  const programs = programsFor(folder, data)
  const who = userFor(folder)
  makeParents(folder)
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  if (who.uid !== undefined) chownSync(folder, who.uid, who.gid!)
  const client = ['-h', folder, '-U', user]
  const server = {
    address: { host: folder, user, database },
    dump: (file: string) =>
      runProgram(join(programs, 'pg_dump'), [...client, '--format=custom', `--file=${file}`, database]),
    restore: (file: string) =>
      runProgram(join(programs, 'pg_restore'), [
        ...client,
        '--single-transaction',
        '--no-owner',
        `--dbname=${database}`,
        file,
      ]),
  }
  const lock = takeProcessLock(join(folder, 'service.pid'))
  if (typeof lock === 'number') {
    if (isGuest) return { ...server, close: async () => undefined }
    const expected = `a folder that is not in use: process ${lock} has it; stop the service first`
    throw new FieldError('store', folder, expected)
  }
  try {
    if (isNew) await makeData(folder, { data, programs, who })
    await endLeftover(folder, { data, programs, who })
    const running = await keepRunning(() => launch(folder, { data, programs, who }, logger), logger)
    return { ...server, close: () => running.stop().finally(() => lock.release()) }
  } catch (error) {
    lock.release()
    throw error
  }
}

/** PostgreSQL may run as another user, who must pass through the folders above the store. */
function makeParents(folder: string): void {
  const parent = dirname(folder)
  if (existsSync(parent)) return
  makeParents(parent)
  mkdirSync(parent, { recursive: true })
  chmodSync(parent, 0o755)
}

interface Parts {
  readonly data: string
  readonly programs: string
  readonly who: SystemUser
}

/** A store opens only with the version of PostgreSQL that made it. @throws FieldError */
function programsFor(folder: string, data: string): string {
  const made = join(data, 'PG_VERSION')
  const version = existsSync(made) ? readFileSync(made, 'utf8').trim() : undefined
  const programs = findPrograms(version)
  if (programs !== undefined) return programs
  const expected =
    version === undefined
      ? 'PostgreSQL on this machine (Debian, Ubuntu: apt install postgresql), or postgres://... of a server'
      : `PostgreSQL ${version}, which made this store (Debian, Ubuntu: apt install postgresql-${version}), or a new folder with a restored backup`
  throw new FieldError('store', folder, expected)
}

/** Creates an empty store. Its directory gets its final name only when it is complete. */
async function makeData(folder: string, { data, programs, who }: Parts): Promise<void> {
  const draft = `${data}.draft`
  rmSync(draft, { recursive: true, force: true })
  const texts = ['--encoding=UTF8', '--locale=C', '--lc-ctype=C.UTF-8']
  const rights = [`--username=${user}`, '--auth=trust']
  const args = [`--pgdata=${draft}`, ...rights, ...texts, '--data-checksums']
  await runProgram(join(programs, 'initdb'), args, who).catch((error: Error) => {
    const hint = who.uid === undefined ? '' : ` (as user ${who.uid}, who must be able to reach the folder)`
    throw new StoreError(`PostgreSQL cannot make a store in ${folder}${hint}: ${error.message}`)
  })
  renameFor(draft, data)
}

/** Renames a folder, and syncs the change so that it survives a power cut. */
export function renameFor(from: string, to: string): void {
  renameSync(from, to)
  const handle = openSync(dirname(to), 'r')
  fsyncSync(handle)
  closeSync(handle)
}

/** Ends what a killed service may have left: a PostgreSQL server that still runs, or only its pid file. */
async function endLeftover(folder: string, { data, programs, who }: Parts): Promise<void> {
  const file = join(data, 'postmaster.pid')
  if (!existsSync(file)) return
  if (await answers(join(folder, '.s.PGSQL.5432'))) {
    const stop = ['stop', `--pgdata=${data}`, '--mode=fast', '--wait']
    await runProgram(join(programs, 'pg_ctl'), stop, who).catch((error: unknown) => {
      if (existsSync(file)) throw error
    })
  }
  // The pid file is removed, because PostgreSQL would refuse to start if another process now has that pid.
  rmSync(file, { force: true })
}

function answers(socket: string): Promise<boolean> {
  return new Promise((resolve) => {
    const connection = connect(socket)
    connection.once('connect', () => resolve(true)).once('error', () => resolve(false))
    connection.once('connect', () => connection.destroy())
  })
}

async function launch(folder: string, { data, programs, who }: Parts, logger: Logger): Promise<ChildProcess> {
  const settings = {
    listen_addresses: '',
    unix_socket_directories: `"${folder.replaceAll('"', '""')}"`,
    port: '5432',
    max_connections: '40',
    unix_socket_permissions: '0700',
    // PostgreSQL need not log failed statements, because the service reports them itself.
    log_min_messages: 'log',
    log_checkpoints: 'off',
    log_line_prefix: '',
  }
  const args = attachedArguments(programs, data, settings)
  for (let attempt = 1; ; attempt++) {
    // The server gets its own process group, so that Ctrl+C reaches only the service.
    const child = spawn('/bin/sh', args, {
      ...who,
      cwd: '/',
      detached: true,
      stdio: ['pipe', 'ignore', 'pipe'],
    })
    child.stdin.on('error', () => undefined)
    let said = ''
    const isReady = await new Promise<boolean>((resolve, reject) => {
      child.on('error', reject)
      child.on('close', () => resolve(false))
      child.stderr.on('data', (text: Buffer) => {
        said = (said + text).slice(-4_000)
        if (said.includes('ready to accept connections')) resolve(true)
      })
    })
    if (isReady) {
      child.stderr.on('data', (text: Buffer) => {
        for (const line of String(text).match(/^(FATAL|PANIC): .*/gm) ?? [])
          logger.error(`postgresql: ${line}`)
      })
      return child
    }
    // The start is retried only while the last processes of a killed server are still ending.
    if (!said.includes('is still in use') || attempt === START_TRIES) {
      throw new StoreError(`PostgreSQL does not start in ${folder}: ${said.trim()}`)
    }
    await pause(PAUSE_MS)
  }
}

/** Starts the server again if somebody kills it. */
async function keepRunning(
  start: () => Promise<ChildProcess>,
  logger: Logger,
): Promise<{ stop(): Promise<void> }> {
  let isStopping = false
  let child: ChildProcess | undefined = await start()
  const watch = async (): Promise<void> => {
    while (!isStopping) {
      if (child === undefined) await pause(PAUSE_MS)
      else await new Promise((resolve) => child!.once('close', resolve))
      if (isStopping) return
      logger.error('the PostgreSQL of the store has ended; it is started again')
      child = await start().catch((error: Error) => void logger.error(error.message))
    }
  }
  const watched = watch()
  return {
    stop: async () => {
      isStopping = true
      child?.stdin?.end()
      await watched
    },
  }
}
