import { linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'

/** A file that says which process owns something; left behind by a dead process, it counts for nothing. */
export interface ProcessLock {
  release(): void
}

/** A millisecond each. */
const ATTEMPTS_MAX = 2_000

/** The locks that this process has. */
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
        // A link appears with its content: nobody ever reads a lock that is half written.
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
  // One's own number, and not taken here: in a container every first process has the same one.
  const isStale = owner === process.pid && !taken.has(resolve(file))
  return owner !== undefined && !isStale && isAlive(owner) ? owner : undefined
}

/**
 * Removes what a dead process left. Only one process at a time may do this, and it looks again: another one may have removed
 * the old lock meanwhile, and taken its own.
 */
function removeStale(file: string, draft: string): void {
  const turn = `${file}.turn`
  try {
    linkSync(draft, turn)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    // It takes a moment only, unless its process ended in that moment.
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
    // After a power cut and a boot, another process may have its number.
    const began = startOf(owner)
    return start !== '' && began !== '' && began !== start ? undefined : owner
  } catch {
    return undefined
  }
}

/** When a process began, in ticks since the boot; empty: no such process, or a system that does not tell. */
export function startOf(pid: number): string {
  try {
    // The name of its program may have spaces and parentheses.
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ')
    return fields[19] ?? ''
  } catch {
    return ''
  }
}

/** Whether there is a process of this id, also of another user. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
