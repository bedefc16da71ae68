import { existsSync, lchownSync, lstatSync, readdirSync, realpathSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'

/**
 * Runs `work`, which replaces a member's data directory, and gives the new files to the old directory's owner.
 * Otherwise root would leave files that the member's user cannot open.
 */
export async function keepingOwner<T extends { readonly setAside?: string | undefined }>(
  directory: string,
  work: () => Promise<T>,
): Promise<T> {
  if (process.getuid?.() !== 0) return work()
  const owner = ownerOf(directory)
  const give = (path = directory) => {
    if (owner !== undefined && existsSync(path)) giveTo(owner, realpathSync(path))
  }
  try {
    const report = await work()
    // The old directory needs its owner back too, because LevelDB wrote files there when it was read.
    give(report.setAside)
    return report
  } finally {
    give()
  }
}

interface Owner {
  readonly uid: number
  readonly gid: number
}

/** Returns the owner of a directory. If it is missing or root's, as on a new disk, the parent's owner is used. */
function ownerOf(directory: string): Owner | undefined {
  return [directory, dirname(directory)]
    .map((path) => statSync(path, { throwIfNoEntry: false }))
    .find((found) => found !== undefined && found.uid !== 0)
}

/** Gives root's files in a directory to another owner, except `lost+found`. */
function giveTo({ uid, gid }: Owner, directory: string): void {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' })
  for (const name of ['.', ...names.filter((each) => !each.startsWith('lost+found'))]) {
    const path = join(directory, name)
    if (lstatSync(path).uid === 0) lchownSync(path, uid, gid)
  }
}
