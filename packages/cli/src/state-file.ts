import { mkdirSync, readFileSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { takeProcessLock } from '@tranca/tool'
import { replaceFiles } from '@tranca/tool/internal/replace-files'
import { MODE_SECRET } from '@tranca/tool/internal/secret-file'
import { CliError } from './errors.ts'

/**
 * A session that survives the process that opened it: one call of the program takes something, and a later call
 * releases it. Its key is the right to resume it, so only the owner may read the file.
 */
export interface DetachedSession {
  readonly namespace: string
  readonly addresses: readonly string[]
  readonly session: number
  /** The secret with which the session is resumed, in hexadecimal. */
  readonly key: string
  /** The number of the session's last request. The next request must have a larger one. */
  readonly lastId: number
  readonly ttlMs: number
  /** The wall-clock time until which the session certainly lives if nobody resumes it. */
  readonly untilMs: number
  readonly owner: string
  readonly held: HeldThing
}

export type HeldThing =
  | { readonly kind: 'lock'; readonly names: readonly string[]; readonly token: number }
  | {
      readonly kind: 'reservation'
      readonly name: string
      readonly company: string
      readonly branch: string
      readonly period: string
      readonly value: string
      readonly text: string
    }

interface StateFile {
  readonly version: 1
  readonly sessions: readonly DetachedSession[]
}

const LOCK_WAIT_MS = 10_000
const LOCK_POLL_MS = 20
/** A session is removed from the file this long after its end. */
const FORGET_AFTER_MS = 24 * 3_600_000

/**
 * Returns the path of the session file: `--session-file`, TRANCA_SESSION_FILE, or `sessions.json` in the user's state
 * directory (XDG).
 */
export function sessionFilePath(
  given: string | undefined,
  env: Readonly<Record<string, string | undefined>>,
): string {
  const named = given ?? env.TRANCA_SESSION_FILE
  if (named !== undefined && named !== '') return named
  return join(stateDirectory(env), 'sessions.json')
}

export function stateDirectory(env: Readonly<Record<string, string | undefined>>): string {
  if (env.XDG_STATE_HOME !== undefined && env.XDG_STATE_HOME !== '') return join(env.XDG_STATE_HOME, 'tranca')
  const home = env.HOME !== undefined && env.HOME !== '' ? env.HOME : homeOfUser()
  return join(home, '.local', 'state', 'tranca')
}

/** @throws CliError `NO_HOME` if the system does not know the user, as in a container that runs under a bare user id */
function homeOfUser(): string {
  try {
    return homedir()
  } catch (cause) {
    throw new CliError('NO_HOME', `HOME is not set, and ${(cause as Error).message}`)
  }
}

/**
 * Reads, changes and writes the session file, while a lock file keeps other processes out. `change` must not wait for
 * the cluster, because another process may need the file to release a lock of the cluster.
 */
export async function changeSessions(
  file: string,
  nowMs: number,
  change: (sessions: readonly DetachedSession[]) => readonly DetachedSession[],
): Promise<void> {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
  const lock = await waitForLock(`${file}.lock`)
  try {
    const kept = change(readSessions(file)).filter((each) => each.untilMs + FORGET_AFTER_MS > nowMs)
    if (kept.length > 0) writeSessions(file, kept)
    else rmSync(file, { force: true })
  } finally {
    lock.release()
  }
}

/**
 * Checks that the session file can be changed. Call it before a lock or a number is taken, because a session that
 * cannot be stored could not release it later.
 */
export async function mustRemember(file: string, nowMs: number): Promise<void> {
  await changeSessions(file, nowMs, (sessions) => sessions)
}

/** Adds a session that outlives this process to the session file. */
export async function remember(file: string, nowMs: number, left: DetachedSession): Promise<void> {
  await changeSessions(file, nowMs, (sessions) => [...sessions, left])
}

/** Updates a stored session after a command has resumed it and detached from it again. */
export async function replace(file: string, nowMs: number, left: DetachedSession): Promise<void> {
  await changeSessions(file, nowMs, (sessions) => [...sessions.filter(({ key }) => key !== left.key), left])
}

/** Removes a session that was released or has expired from the session file. */
export async function forget(file: string, nowMs: number, left: DetachedSession): Promise<void> {
  await changeSessions(file, nowMs, (sessions) => sessions.filter((each) => each.key !== left.key))
}

/** @throws CliError `STATE_UNREADABLE` */
export function readSessions(file: string): readonly DetachedSession[] {
  let text: string
  try {
    text = readFileSync(file, 'utf8')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []
    throw unreadable(file, (error as Error).message)
  }
  let state: StateFile
  try {
    state = JSON.parse(text) as StateFile
  } catch (error) {
    throw unreadable(file, (error as Error).message)
  }
  if (state?.version !== 1 || !Array.isArray(state.sessions)) {
    throw unreadable(file, 'expected version 1 and a list of sessions')
  }
  return state.sessions
}

function writeSessions(file: string, sessions: readonly DetachedSession[]): void {
  const state: StateFile = { version: 1, sessions }
  replaceFiles([{ file, text: `${JSON.stringify(state, null, 2)}\n`, mode: MODE_SECRET }], { flush: false })
}

async function waitForLock(file: string): Promise<{ release(): void }> {
  const untilMs = performance.now() + LOCK_WAIT_MS
  for (;;) {
    const lock = takeProcessLock(file)
    if (typeof lock !== 'number') return lock
    if (performance.now() >= untilMs) {
      throw new CliError('STATE_BUSY', `${file} has been held by process ${lock} for ${LOCK_WAIT_MS} ms`, {
        file,
        pid: lock,
      })
    }
    await delay(LOCK_POLL_MS)
  }
}

function unreadable(file: string, reason: string): CliError {
  return new CliError('STATE_UNREADABLE', `${file} is not a session file: ${reason}`, { file, reason })
}
