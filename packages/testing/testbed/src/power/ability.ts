import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Command, command } from '../network/command.ts'
import { LoggedDisk } from './logged-disk.ts'

/** Why the power of a disk cannot be cut here; `undefined` if it can. Makes such a disk, and removes it. */
export async function whyNoPower(
  run: Command = command,
  uid: number | undefined = process.getuid?.(),
): Promise<string | undefined> {
  if (process.platform !== 'linux') return 'disks whose power is cut need Linux'
  if (uid !== 0) return `disks whose power is cut are mounted by root only (this is user ${uid})`
  const folder = mkdtempSync(join(tmpdir(), 'tranca-power-'))
  try {
    const disk = await LoggedDisk.make(run, join(folder, 'disk'), join(folder, 'mounted'))
    await disk.remove()
    return undefined
  } catch (error) {
    const said = error instanceof Error ? error.message : String(error)
    return `no disk whose power can be cut: ${said}; it needs qemu (scripts/system-packages.sh hardware), FUSE and loop devices`
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
