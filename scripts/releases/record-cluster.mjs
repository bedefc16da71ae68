// The parts of record.mjs that make the directories and logs of members.

import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { brotliCompressSync, gzipSync } from 'node:zlib'
import { rowKindsIn, rowKindsOf } from '../../packages/server/ledger/dist/test/logs/row-kinds.js'
import { makeLogs } from '../../packages/server/ledger/dist/test/logs/workload.js'
import { selectLogs } from '../../packages/server/ledger/dist/test/random-logs/selection.js'
import { inPackage } from '../package-folders.mjs'
import { writeVendorFiles } from './record-files.mjs'

/** @typedef {import('./record.mjs').Release} Release */

const CHECKPOINT_ENTRIES = 100
const scope = { company: '01', branch: '0101' }
/** As a table with fields of a fixed width has them. */
const padded = { company: '02 ', branch: '01  ' }
const gapless = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' }

/**
 * Three real members that are killed at different moments. n1 has a checkpoint with every kind of row, entries after it, and
 * a last entry that no other member has. n2 has the same history in its log, without that checkpoint. n3 lags.
 *
 * @param {Release} release
 */
export async function recordCluster(release) {
  const { root, work, load, save } = release
  const directory = join(work, 'cluster')
  writeVendorFiles(release)
  const { startDevCluster } = await load('dev-cluster/src/index')
  const { connect, openAdmin } = await load('client/src/index')
  const cluster = await startDevCluster({
    directory,
    ports: 'free',
    vendorPublicKey: join(work, 'vendor-public.pem'),
    checkpoint: { entries: CHECKPOINT_ENTRIES },
    storage: { segmentSize: 2 * 1024 * 1024 },
    timing: { heartbeatMs: 100, electionMs: 1_500 },
    bin: join(root, 'packages', 'cli', 'bin', 'tranca.js'),
  })
  const admin = openAdmin(cluster.addresses, { deadlineMs: 60_000 })
  try {
    await cluster.whenReady()
    await cluster.stop('n2')
    const { config } = cluster.member('n2')
    writeFileSync(
      config,
      readFileSync(config, 'utf8').replace(`entries: ${CHECKPOINT_ENTRIES}`, 'entries: 10000'),
    )
    await cluster.restart('n2')
    await cluster.whenReady()
    await admin.request({ op: 'leader.transfer', to: 1 })
    for (const name of ['first', 'second', 'emergency']) {
      await admin.request({ op: 'key.install', file: readFileSync(join(work, `${name}.key.json`), 'utf8') })
    }
    await admin.request({ op: 'member.drain', id: 3 })
    const open = (client) =>
      connect({ addresses: cluster.addresses, namespace: 'erp', client, ttlMs: 600_000 })
    const [a, b] = [await open('a'), await open('b')]
    await fill(a, b)
    await cluster.kill('n3')
    const next = () => a.request({ op: 'sequence.next', owner: 'u', name: 'order', scope })
    for (let count = 0; count < CHECKPOINT_ENTRIES; count++) await next()
    const { value } = await a.request({ op: 'sequence.reserve', owner: 'u', name: 'nf', scope: padded })
    await a.request({ op: 'sequence.confirm', owner: 'u', name: 'nf', scope: padded, value })
    const bin = join(root, 'packages', 'cli', 'bin', 'tranca.js')
    execFileSync(process.execPath, [
      bin,
      'backup',
      '--addresses',
      cluster.member('n1').client,
      '--out',
      join(work, 'erp.backup'),
    ])
    await cluster.kill('n2')
    next().catch(() => {})
    await pause(500)
    await cluster.kill('n1')
    for (const session of [a, b]) session.close({ deadlineMs: 1 }).catch(() => {})
  } finally {
    admin.close()
    await cluster.close()
  }
  const files = {}
  const rows = {}
  for (const { name, data, config } of cluster.members) {
    rows[name] = await rowsOf(release, data)
    Object.assign(files, filesOf(data, name))
    const text = readFileSync(config, 'utf8')
      .replace(/^data: .*/m, `data: ${name}`)
      .replaceAll(`${work}/`, '')
    files[`${name}.yml`] = Buffer.from(text).toString('base64')
  }
  for (const name of ['vendor-public.pem', 'erp.backup'])
    files[name] = readFileSync(join(work, name), 'base64')
  rows['erp.backup'] = await rowsOf(release, join(work, 'erp.backup'))
  save('node', 'cluster.json.gz', gzipSync(JSON.stringify({ wallMs: Date.now(), rows, files }), { level: 9 }))
}

/** Makes rows of locks, semaphores, codes, numbers and licenses. */
async function fill(a, b) {
  const ask = (op, fields) => a.request({ op, owner: 'u', ...fields })
  const wait = (op, fields) => void b.request({ op, owner: 'v', waitMs: -1, ...fields }).catch(() => {})
  await ask('lock.acquire', { locks: [{ name: 'SA1' }] })
  await ask('semaphore.acquire', { name: 'jobs', total: 1 })
  await ask('code.reserve', { code: 'SC5' })
  await ask('sequence.define', { name: 'order', spec: { ...gapless, kind: 'fast' } })
  await ask('sequence.define', { name: 'nf', spec: gapless })
  for (let count = 0; count < 4; count++) await ask('sequence.reserve', { name: 'nf', scope, ttlMs: 0 })
  await ask('sequence.confirm', { name: 'nf', scope, value: '000001' })
  for (const value of ['000002', '000003']) await ask('sequence.rollback', { name: 'nf', scope, value })
  await ask('sequence.gap', {
    name: 'nf',
    scope,
    from: '000002',
    to: '000002',
    reason: 'the printer tore the form',
  })
  await ask('sequence.ensureAtLeast', {
    name: 'nf',
    scope: padded,
    value: '000500',
    reason: 'from the old system',
  })
  const subject = { type: 'group', value: 'finance' }
  await ask('license.rules', { version: 1, rules: [{ kind: 'reserve', product: 3, subject, amount: 1 }] })
  await ask('license.checkout', { feature: 'fiscal', user: 'ana' })
  await ask('license.checkout', { owner: 'w', feature: 'fiscal', user: 'bia' }).catch(() => {})
  await ask('license.checkout', { product: 3, user: 'ana', company: '02 ' })
  await ask('license.checkin', {
    grant: (await ask('license.checkout', { product: 3, user: 'rui', company: '01' })).grant,
  })
  await ask('license.assign', { product: 2, user: 'eva' })
  await ask('license.metric', { product: 5, value: 48 })
  await ask('license.borrow', {
    product: 3,
    user: 'leo',
    company: '01',
    untilWallMs: Date.now() + 86_400_000,
  })
  await ask('license.lease', { product: 4, max: 2, host: 'db' })
  const { grant } = await ask('license.checkout', { owner: 'x', product: 3, user: 'ivo', company: '01' })
  await ask('license.forceRelease', { grant, coolDownMs: 600_000, reason: 'went home' })
  wait('lock.acquire', { locks: [{ name: 'SA1' }] })
  wait('semaphore.acquire', { name: 'jobs' })
  wait('license.checkout', { feature: 'fiscal', user: 'bia' })
  await b.request({ op: 'code.reserve', owner: 'v', code: 'SC6' })
}

/** The rows that the release itself has after the last entry of a directory or a backup. */
async function rowsOf({ load }, path) {
  return (await (await load('node/src/index')).readSource(path)).rows
}

/**
 * A directory with the state of the release's own test of restores, which has a row of every table. A cluster would need
 * hardlocks, a vendor's service and a second site for that. Further directories have the states in which some logs end.
 *
 * @param {Release} release
 */
export async function recordEveryRow(release) {
  const { root, work, load, save } = release
  const tests = inPackage(root, 'ledger/dist/test')
  const [head] = readFileSync(join(tests, 'restore.test.js'), 'utf8').match(
    /^[\s\S]*?function fullWorld[\s\S]*?\n}\n/,
  )
  writeFileSync(
    join(tests, 'full-world.js'),
    `${head.replace(/^import t from 'tap';?$/m, '')}export { fullWorld }\n`,
  )
  const { ledger } = (await load('ledger/test/full-world')).fullWorld()
  rmSync(join(tests, 'full-world.js'))
  const { openNodeStorage } = await load('storage/src/index')
  const confState = { voters: [1], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false }
  const fixture = { wallMs: ledger.wallMs, rows: {}, files: {} }
  const states = [[...ledger.rows()], ...(await statesOfEveryKind(release))]
  for (const [at, rows] of states.entries()) {
    const name = `n${at + 1}`
    const directory = join(work, name)
    const storage = await openNodeStorage({
      directory,
      clusterId: 'erp',
      nodeId: '1',
      limits: { segmentSize: 4096 },
    })
    const { index, term } = rows.find(({ key }) => key === 'x').value
    await storage.found(rows, { index, term, confState })
    await storage.close()
    fixture.rows[name] = await rowsOf(release, directory)
    Object.assign(fixture.files, filesOf(directory, name))
  }
  save('node', 'every-row.json.gz', gzipSync(JSON.stringify(fixture), { level: 9 }))
}

/** Seeded commands, with the digests of what the release made of them. @param {Release} release */
export async function recordLogs(release) {
  const logs = (await logsOf(release)).map(({ log }) => log)
  release.save('ledger', 'logs.json.br', brotliCompressSync(JSON.stringify(logs)))
}

/** The same for random commands of every kind. @param {Release} release */
export async function recordRandomLogs(release) {
  const logs = selectLogs(await buildOf(release))
  release.save('ledger', 'random-logs.json.br', brotliCompressSync(JSON.stringify(logs)))
}

/** @param {Release} release */
async function logsOf(release) {
  return makeLogs(await buildOf(release))
}

/** @param {Release} release */
async function buildOf({ load }) {
  const { Ledger } = await load('ledger/src/index')
  return { Ledger, protocol: await load('protocol/src/index') }
}

/** A few ledgers that together have every kind of row. @param {Release} release */
async function statesOfEveryKind(release) {
  const states = (await logsOf(release)).map(({ rows }) => ({ rows, kinds: rowKindsIn(rows) }))
  const missing = new Set(rowKindsOf((await release.load('protocol/src/index')).featureLevel))
  const gainOf = ({ kinds }) => kinds.filter((kind) => missing.has(kind)).length
  const chosen = []
  while (missing.size > 0) {
    const [best] = states.toSorted((a, b) => gainOf(b) - gainOf(a))
    if (gainOf(best) === 0) throw new Error(`no log ends with: ${[...missing].join(', ')}`)
    for (const kind of best.kinds) missing.delete(kind)
    chosen.push(best.rows)
  }
  return chosen
}

/** The files of a folder in base64, by their paths under `name`. LevelDB's notes for people are left out. */
function filesOf(folder, name) {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith('LOG'))
    .map((entry) => join(entry.parentPath, entry.name))
  return Object.fromEntries(
    files.map((file) => [`${name}/${relative(folder, file)}`, readFileSync(file, 'base64')]),
  )
}
