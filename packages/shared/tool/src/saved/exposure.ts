import { readFileSync, type Stats } from 'node:fs'

/**
 * Whether a file is too open for a secret. It may be open to a group of this process, because Kubernetes (`fsGroup`) gives
 * files to a service in that way. It may never be open to other users. Windows has no such modes.
 */
export function isExposed({ mode, gid }: Pick<Stats, 'mode' | 'gid'>): boolean {
  if (process.platform === 'win32') return false
  return (mode & 0o007) !== 0 || ((mode & 0o070) !== 0 && !isOwnGroup(gid))
}

/**
 * Returns true if this process is in the group. Root also accepts the group of the member's service, because its
 * commands read the member's files.
 */
function isOwnGroup(gid: number): boolean {
  return process.getgroups!().includes(gid) || (process.geteuid!() === 0 && gid === memberGroup())
}

function memberGroup(): number | undefined {
  try {
    const [, gid] = /^tranca:[^:]*:(\d+):/m.exec(readFileSync('/etc/group', 'utf8')) ?? []
    return gid === undefined ? undefined : Number(gid)
  } catch {
    // A container may have no /etc/group.
    return undefined
  }
}
