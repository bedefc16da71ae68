import { linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'

/** A lock file that names the process that owns a resource. The lock file of a dead process is ignored. */
export interface ProcessLock {
  release(): void
}

/** Limit on the attempts to take a lock. An attempt waits a millisecond if another process is removing a stale lock. */
const ATTEMPTS_MAX = 2_000

/** The paths of the lock files that this process holds. */
const taken = new Set<string>()

/** Takes the lock, or returns the id of the living process that has it. */
export function takeProcessLock(path: string): ProcessLock | number {
  const file = resolve(path)
  mkdirSync(dirname(file), { recursive: true })
  const draft = `${file}.${process.pid}`
  writeFileSync(draft, `${process.pid} ${startOf(process.pid)}\n`, { mode: 0o600 })
  try {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      try {
        // A hard link appears with its whole content, so nobody reads a half-written lock file.
        linkSync(draft, file)
        taken.add(file)
        return {
          release: () => {
            taken.delete(file)
            rmSync(file, { force: true })
          },
        }
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
      }
      const owner = livingOwner(file)
      if (owner !== undefined) return owner
      removeStale(file, draft)
    }
  } finally {
    rmSync(draft, { force: true })
  }
  throw new Error(`${file} changes hands too quickly`)
}

function livingOwner(file: string): number | undefined {
  const owner = readOwner(file)
  // A lock file with this process's id is stale unless this process took it. In a container, each start may get the
  // same id.
  const isStale = owner === process.pid && !taken.has(resolve(file))
  return owner !== undefined && !isStale && isAlive(owner) ? owner : undefined
}

/**
 * Removes the lock file of a dead process. A second lock file (`.turn`) lets only one process do this at a time. That
 * process checks the owner again, because another one may have replaced the stale lock with its own.
 */
function removeStale(file: string, draft: string): void {
  const turn = `${file}.turn`
  try {
    linkSync(draft, turn)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    // Another process is removing the stale lock. Wait for it, and remove its `.turn` file if it has died.
    if (livingOwner(turn) === undefined) rmSync(turn, { force: true })
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)
    return
  }
  try {
    if (livingOwner(file) === undefined) rmSync(file, { force: true })
  } finally {
    rmSync(turn, { force: true })
  }
}

function readOwner(file: string): number | undefined {
  try {
    const [id = '', start = ''] = readFileSync(file, 'utf8').trim().split(' ')
    const owner = Number.parseInt(id, 10)
    if (!Number.isInteger(owner) || owner <= 0) return undefined
    // Compare the start times, because after a reboot another process may have the owner's id.
    const began = startOf(owner)
    return start !== '' && began !== '' && began !== start ? undefined : owner
  } catch {
    return undefined
  }
}

/**
 * Returns the start time of a process in ticks since the boot. It is empty without such a process, or without /proc.
 */
export function startOf(pid: number): string {
  try {
    // The fields follow the program's name, which may contain spaces and parentheses.
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ')
    return fields[19] ?? ''
  } catch {
    return ''
  }
}

/** Returns true if a process with this id exists, even if it belongs to another user. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
