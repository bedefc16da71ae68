import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { loadConfig } from '@tranca/node'
import { diskStores, levelStores, type MemoryDisk, type StoreOperation } from '@tranca/storage'
import { Random } from '@tranca/tool'
import { Panel } from '../../src/check/panel.ts'
import { Cluster } from '../../src/cluster/cluster.ts'
import type { Address } from '../../src/cluster/member.ts'
import { unitsInForce } from '../../src/workload/vendor.ts'
import { finish } from '../../src/world/reach.ts'
import { World } from '../../src/world/world.ts'
import { fairWeather } from './weather.ts'

/** A member's directory. LevelDB cannot run on a simulated disk, so its folder is given by its rows. */
interface Directory {
  readonly files: ReadonlyMap<string, Buffer>
  readonly ledgerFolder: string
  readonly rows: readonly StoreOperation[]
}

export interface Recorded {
  readonly wallMs: number
  readonly members: readonly Address[]
  readonly directories: readonly Directory[]
}

/** Reads the three directories that a release has left. scripts/releases/record-cluster.mjs says what is in them. */
export async function readRecorded(commit: string, folder: string): Promise<Recorded> {
  const file = new URL(
    `../../../../../server/node/testdata/releases/${commit}/cluster.json.gz`,
    import.meta.url,
  )
  const { wallMs, files } = JSON.parse(gunzipSync(readFileSync(file)).toString())
  const paths = Object.keys(files)
  for (const path of paths) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), files[path], 'base64')
  }
  const { members } = loadConfig(join(folder, 'n1.yml'))
  const directories: Directory[] = []
  for (const { name } of members) {
    const own = paths.filter((path) => path.startsWith(`${name}/`)).map((path) => path.slice(name.length + 1))
    const ledgerFolder = dirname(own.find((path) => path.startsWith('ledger-'))!)
    const store = await levelStores(join(folder, name)).open(ledgerFolder, { create: false })
    const view = store.view()
    const rows: StoreOperation[] = []
    for await (const page of view.range('', '\uffff'))
      for (const [key, value] of page) rows.push({ type: 'put', key, value })
    await view.close()
    await store.close()
    const others = own.filter((path) => !path.startsWith('ledger-'))
    const contents = others.map((path) => [path, readFileSync(join(folder, name, path))] as const)
    directories.push({ files: new Map(contents), ledgerFolder, rows })
  }
  return {
    wallMs,
    members: members.map(({ id, name, peer, client }) => ({ id, name, peer, client })),
    directories,
  }
}

/** Puts the recorded directories on simulated machines, a minute after the record. No member is started. */
export async function recordedCluster(
  { wallMs, members, directories }: Recorded,
  seed: number,
  checkpoint = { entries: 60, size: 1 << 20, keepSize: 30_000 },
) {
  const random = new Random(seed)
  const lines: string[] = []
  const world = new World(random.fork(), fairWeather([0.05, 2]), (line) => {
    lines.push(line)
    if (process.env.TRANCA_LOG) console.log(line)
  })
  // The checkers need to see a cluster from its founding on.
  const panel = new Panel({ complain: () => {}, note: () => {}, contract: unitsInForce })
  const timing = { heartbeatMs: 50, electionMs: 500 }
  const settings = { cluster: 'dev', founders: members, timing, checkpoint, segmentSize: 32 * 1024 }
  const cluster = new Cluster(world, panel, settings, { latencyMs: [0.05, 3] })
  for (const [at, { host, disk }] of cluster.members.entries()) {
    host.jump(wallMs + 60_000 - host.wallMs())
    await finish(world, 'copying a directory', plant(disk.disk, directories[at]!))
  }
  return { world, cluster, random, lines }
}

async function plant(disk: MemoryDisk, { files, ledgerFolder, rows }: Directory): Promise<void> {
  await disk.makeDirectory('data/log')
  for (const [path, bytes] of files) {
    const file = await disk.open(`data/${path}`, { durable: true, create: true })
    await file.write(bytes, 0)
    await file.sync()
    await file.close()
  }
  const store = await diskStores(disk).open(`data/${ledgerFolder}`, { create: true })
  await store.write(rows)
  await store.close()
  for (const folder of ['data/log', 'data', '.']) await disk.syncDirectory(folder)
}
