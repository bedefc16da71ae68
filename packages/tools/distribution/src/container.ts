import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { output } from './command.ts'
import { addSystemFiles, TINI } from './container-system.ts'
import { makeImage, put } from './image.ts'
import type { Job } from './job.ts'
import { writeOciLayout } from './oci.ts'
import { findRelease, type Release } from './release.ts'

const COMPOSE_FILE = join(import.meta.dirname, '../../files/container/compose.yml')
/** Of the user and its group. The files on volumes have it, so it never changes. */
const USER_ID = 5555
const VOLUME = '/var/lib/tranca'
const SECOND_NS = 1e9

/** It declares no volume: an engine would make a nameless one, and the member could not see that its own is missing. */
export function imageSettings(version: string) {
  return {
    // A number, so that an engine can check that it is not root.
    User: `${USER_ID}:${USER_ID}`,
    // /dev/shm can be written also with a read-only root, and with a full disk.
    Env: ['PATH=/usr/bin:/bin', `HOME=${VOLUME}`, 'TRANCA_CONTAINER=/dev/shm/tranca'],
    // -s: it also works below the init process of an engine.
    Entrypoint: [TINI, '-s', '--', 'tranca'],
    Cmd: ['node', 'supervise'],
    WorkingDir: VOLUME,
    StopSignal: 'SIGTERM',
    ExposedPorts: Object.fromEntries([5555, 5655, 5755, 5855, 8443].map((port) => [`${port}/tcp`, {}])),
    // Docker's extension of the format.
    Healthcheck: {
      Test: ['CMD', 'tranca', 'health', '--local', '--timeout', '5s'],
      Interval: 30 * SECOND_NS,
      Timeout: 10 * SECOND_NS,
      StartPeriod: 60 * SECOND_NS,
      Retries: 3,
    },
    Labels: { 'org.opencontainers.image.title': 'Tranca', 'org.opencontainers.image.version': version },
  }
}

/** The image as an archive for `docker load` and `podman load`, and the Compose file. Needs no root and no engine. */
export async function makeContainerImage({ home, target, work }: Job): Promise<string[]> {
  const release = findRelease(home, { name: 'tranca', workspace: 'tranca' })
  const { arch, epoch, version } = release
  const [root, layout, layer] = ['root', 'layout', 'layer.tar'].map((name) => join(work, name)) as [
    string,
    string,
    string,
  ]
  await writeTree(root, release)
  const tar = (owner: number, mode: string, args: readonly string[]) => {
    const same = [
      '--sort=name',
      `--mtime=@${epoch}`,
      `--owner=${owner}`,
      `--group=${owner}`,
      '--numeric-owner',
    ]
    output('tar', [...same, `--mode=${mode},g-s`, ...args])
  }
  tar(0, 'u=rwX,go=rX', ['-C', root, '-cf', layer, ...readdirSync(root).sort()])
  // A new named volume gets the owner and the mode of this folder.
  for (const folder of ['tmp', `${VOLUME}/config`]) mkdirSync(join(root, folder), { recursive: true })
  tar(USER_ID, 'u=rwx,go=', ['-C', root, '-rf', layer, VOLUME.slice(1)])
  tar(0, 'a=rwxt', ['-C', root, '-rf', layer, 'tmp'])
  writeOciLayout(layout, {
    name: `localhost/tranca:${version}`,
    architecture: arch === 'x64' ? 'amd64' : arch,
    epoch,
    settings: imageSettings(version),
    layer: readFileSync(layer),
  })
  const name = `tranca-${version}-image-${arch}.tar`
  tar(0, 'u=rwX,go=rX', ['-C', layout, '-cf', join(target, name), ...readdirSync(layout).sort()])
  copyFileSync(COMPOSE_FILE, join(target, 'compose.yml'))
  return [name, 'compose.yml']
}

async function writeTree(root: string, release: Release): Promise<void> {
  await makeImage(join(root, 'usr'), release)
  for (const unused of ['lib/systemd', 'lib/udev', 'share/man'])
    rmSync(join(root, 'usr', unused), { recursive: true })
  addSystemFiles(root)
  const user = `tranca:x:${USER_ID}:${USER_ID}::${VOLUME}:/bin/sh`
  put(join(root, 'etc/passwd'), `root:x:0:0::/:/bin/sh\n${user}\n`)
  put(join(root, 'etc/group'), `root:x:0:\ntranca:x:${USER_ID}:\n`)
  put(join(root, 'etc/nsswitch.conf'), 'passwd: files\ngroup: files\nhosts: files dns\n')
  // Engines mount their own over these.
  for (const name of ['hosts', 'resolv.conf']) put(join(root, 'etc', name), '')
  for (const name of ['dev', 'proc', 'setup', 'sys']) mkdirSync(join(root, name))
  symlinkSync(`${VOLUME}/config`, join(root, 'etc/tranca'))
}
