import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdtempSync, readlinkSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { binOf } from '../../earlier-build.ts'
import { DrillError } from '../../errors.ts'
import { ENTER } from '../../network/own-network.ts'
import type { Store } from '../going-back/databases.ts'
import type { Scene } from './day.ts'

const MAIN = fileURLToPath(new URL('clones-main.js', import.meta.url))

/** The argument of clones-main.ts. */
export interface Lab {
  /** The network namespace of production. */
  readonly production: string
  readonly bin: string | undefined
  readonly clones: readonly {
    readonly config: string
    readonly log: string
    readonly behind: readonly string[] | undefined
    readonly address: string
    readonly socket: string
  }[]
}

/**
 * Starts copies of the members with the same addresses, in a network namespace of their own, until the day ends.
 *
 * @returns the socket file that leads to each one
 * @throws DrillError `CANNOT`
 */
export async function startClones({ rig, calendar, directory, defer }: Scene<Store>): Promise<string[]> {
  // The path of a socket must be short.
  const folder = mkdtempSync(join(tmpdir(), 'tranca-clones-'))
  defer(() => rmSync(folder, { recursive: true, force: true }))
  const { members } = rig.members
  // A snapshot of a virtual machine has the disk of one moment.
  await Promise.all(members.map(({ name }) => rig.members.kill(name, 'SIGSTOP')))
  try {
    for (const path of members.flatMap(({ config, data }) => [config, data]))
      cpSync(path, join(folder, basename(path)), { recursive: true })
  } finally {
    await Promise.all(members.map(({ name }) => rig.members.kill(name, 'SIGCONT')))
  }
  const clones = members.map(({ name, config, client }, at) => ({
    config: join(folder, basename(config)),
    log: join(directory, `clone-${name}.log`),
    behind: calendar.rigOptions.hosts?.[at]?.command,
    address: client,
    socket: join(folder, `${name}.socket`),
  }))
  const lab: Lab = {
    production: readlinkSync('/proc/self/ns/net'),
    bin: rig.build && binOf(rig.build),
    clones,
  }
  const asRoot = process.getuid?.() === 0 ? [] : ['--map-root-user']
  const child = spawn('unshare', [...asRoot, ...ENTER, process.execPath, MAIN, JSON.stringify(lab)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const ended = once(child, 'exit')
  defer(() => {
    child.stdin.destroy()
    return ended
  })
  if (!(await Promise.race([once(child.stdout, 'data'), ended.then(() => false)])))
    throw new DrillError(
      'CANNOT',
      'the clones need a network namespace: run the drill as root, with iproute2',
    )
  return clones.map(({ socket }) => socket)
}
