import { chownSync, closeSync, fsyncSync, mkdirSync, openSync, readFileSync } from 'node:fs'

/**
 * Creates a folder that all users may read, because the member runs as its own user.
 * `scp -p` also copies this mode to the folder on the other machine.
 */
export function makeMachineFolder(folder: string): void {
  const mask = process.umask(0o022)
  try {
    mkdirSync(folder, { recursive: true })
  } finally {
    process.umask(mask)
  }
}

/** Flushes a folder to disk, so that its new and renamed files survive a power cut. */
export function syncFolder(folder: string): void {
  if (process.platform === 'win32') return
  const handle = openSync(folder, 'r')
  try {
    fsyncSync(handle)
  } finally {
    closeSync(handle)
  }
}

/** Returns a user's uid and gid from /etc/passwd, or undefined if there is no such user. */
export function idsOf(user: string): { uid: number; gid: number } | undefined {
  const lines = readFileSync('/etc/passwd', 'utf8').split('\n')
  const [, , uid, gid] = lines.find((each) => each.startsWith(`${user}:`))?.split(':') ?? []
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid) }
}

/** Makes `user` the owner of a path. It does nothing without root's rights, or if there is no such user. */
export function giveTo(user: string, path: string): void {
  const ids = process.getuid?.() === 0 ? idsOf(user) : undefined
  if (ids !== undefined) chownSync(path, ids.uid, ids.gid)
}
