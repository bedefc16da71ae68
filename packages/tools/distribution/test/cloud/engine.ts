import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { put } from '../../src/image.ts'
import type { Machines } from '../package/machines.ts'
import { succeed } from '../package/shell.ts'

const SCRIPT = join(import.meta.dirname, '../../../test/cloud/docker.sh')

/** The stand-in for Docker, for the image and the Compose file of one release. */
export interface Engine {
  readonly image: string
  /** What the administrator copies to each machine. */
  readonly files: readonly string[]
  install(machines: Machines, name: string): void
}

/** Reads the archive with skopeo, which has Podman's code: as a Docker archive, and as an OCI archive. */
export async function engineFor(release: string): Promise<Engine> {
  const composeFile = join(release, 'compose.yml')
  const inspect = async (...args: string[]) => JSON.parse(await succeed('skopeo', ['inspect', ...args]))
  const service = parse(readFileSync(composeFile, 'utf8')).services.tranca
  // The folder may still have the image of an earlier version.
  const start = `tranca-${service.image.split(':').at(-1)}-image-`
  const archive = join(release, readdirSync(release).find((name) => name.startsWith(start))!)
  const [{ config }, { layers }] = await Promise.all([
    inspect('--config', '--raw', `docker-archive:${archive}:${service.image}`),
    inspect('--raw', `oci-archive:${archive}:${service.image}`),
  ])
  assert.deepEqual([service.network_mode, service.read_only, service.tmpfs], ['host', true, ['/tmp']])
  const settings: Record<string, string | number | readonly string[]> = {
    image: service.image,
    layer: `blobs/${layers[0].digest.replace(':', '/')}`,
    user: config.User,
    workdir: config.WorkingDir,
    environment: config.Env,
    entrypoint: config.Entrypoint,
    command: config.Cmd,
    healthcheck: config.Healthcheck.Test.slice(1),
    mountpoint: service.volumes[0].split(':')[1],
    setup: service.volumes[1].split(':'),
    descriptors: service.ulimits.nofile,
    grace: service.stop_grace_period,
  }
  const lines = Object.entries(settings).map(([name, value]) =>
    typeof value === 'object' ? `${name}=('${value.join("' '")}')\n` : `${name}='${value}'\n`,
  )
  return {
    image: service.image,
    files: [archive, composeFile],
    install(machines, name) {
      put(machines.path(name, '/etc/engine.conf'), lines.join(''))
      put(machines.path(name, '/usr/local/bin/docker'), readFileSync(SCRIPT), 0o755)
      // For the questions that the drill asks.
      put(
        machines.path(name, '/usr/local/bin/tranca'),
        '#!/bin/sh\nexec docker exec tranca tranca "$@"\n',
        0o755,
      )
    },
  }
}
