// The parts of record.mjs that need no cluster.
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** @typedef {import('./record.mjs').Release} Release */

/** A directory for the simulated disk, left by a crash: several segments, a replaced entry, a vote. @param {Release} release */
export async function recordStorage({ load, save }) {
  const { MemoryDisk, diskStores, openNodeStorage } = await load('storage/src/index')
  const disk = new MemoryDisk()
  const confState = {
    voters: [1, 2, 3],
    votersOutgoing: [],
    learners: [],
    learnersNext: [],
    autoLeave: false,
  }
  const place = { directory: 'data', clusterId: 'erp', nodeId: '1', disk, stores: diskStores(disk) }
  const storage = await openNodeStorage({ ...place, limits: { segmentSize: 4096 } })
  const entry = (index, term) => ({
    index,
    term,
    type: 'normal',
    data: Buffer.from(`entry ${index} `.repeat(20)),
  })
  for (let index = 1; index <= 30; index++) {
    await storage.log.append({
      entries: [entry(index, 1)],
      hardState: { term: 1, vote: 1, commit: index - 1 },
    })
  }
  const rows = ['a', 'b', 'c'].map((key) => ({ key, value: { name: key } }))
  await storage.checkpoint(rows, { index: 10, term: 1, confState })
  await storage.log.append({
    entries: [entry(30, 2), entry(31, 2)],
    hardState: { term: 3, vote: 2, commit: 29 },
  })
  for (const [path, bytes] of disk.files()) save('storage', path, bytes)
  await storage.close()
}

/**
 * Lets the vendor's tool write its files into `work`: key pair, register, two license keys and an emergency key.
 *
 * @param {Release} release
 */
export function writeVendorFiles({ root, work, isFirst }) {
  const bin = join(root, 'packages', 'vendor', 'bin', 'tranca-vendor.js')
  const vendor = (line) =>
    execFileSync(process.execPath, [bin, ...line.split(' ')], {
      cwd: work,
      stdio: ['ignore', 'ignore', 'inherit'],
    })
  const write = (file, value) => writeFileSync(join(work, file), `${JSON.stringify(value, null, 2)}\n`)
  const reuse = { windowMs: 600_000, from: 'release' }
  write('catalog.json', {
    format: 1,
    name: 'Example',
    products: [
      // The first release allowed names of 200 bytes.
      {
        id: 1,
        name: isFirst ? 'Gestão fiscal '.repeat(12).trim() : 'Fiscal',
        nature: 'concurrent',
        consumerKey: ['user'],
      },
      { id: 2, name: 'Named', nature: 'named', consumerKey: ['user'] },
      { id: 3, name: 'Services', nature: 'concurrent', consumerKey: ['user', 'company'], reuse },
      { id: 4, name: 'Connections', nature: 'concurrent', consumerKey: ['session', 'owner'] },
      { id: 5, name: 'Payroll', nature: 'onDemand', metric: 'employees' },
    ],
    features: [{ id: 'fiscal', name: 'Fiscal', products: [1] }],
  })
  write('order.json', {
    format: 1,
    customer: { id: 'C-1', name: 'Padaria São João' },
    installationId: 'acme',
    hardlockId: 'HL-1',
    months: 12,
    utcOffsetMinutes: -180,
    products: [1, 3, 9, 9, 100].map((quantity, at) => ({ id: at + 1, quantity })),
  })
  vendor('keypair --out .')
  vendor('issue --catalog catalog.json --order order.json --out first.key.json')
  if (isFirst) vendor('clone register --installation acme --serial HL-2 --term T-1 --signed-by Ana')
  vendor('renew --installation acme --months 12 --out second.key.json')
  vendor('emergency --installation acme --out emergency.key.json')
  return vendor
}

/** @param {Release} release */
export function recordVendor(release) {
  const vendor = writeVendorFiles(release)
  if (!release.isFirst) {
    vendor(
      `hardlock program --installation acme --soft n1 --soft-until ${new Date().getFullYear() + 1}-12-31 --out n1.hardlock`,
    )
    vendor('renew --installation acme --months 12 --out third.key.json')
  }
  for (const file of readdirSync(release.work).filter((name) => /\.(json|hardlock)$|public/.test(name))) {
    release.save('vendor', file, readFileSync(join(release.work, file)))
  }
}

/** The request of a software TPM, and the clone file for it. @param {Release} release */
export async function recordCloneFile({ load, save }) {
  const hardlock = await load('hardlock/src/index')
  const tpm = new (await load('hardlock/test/kit/software-tpm')).SoftwareTpm()
  await tpm.start()
  try {
    const request = await hardlock.tpmRequest(tpm.socket)
    const secrets = { family: Buffer.alloc(20, 1), device: Buffer.alloc(20, 2) }
    save('hardlock', 'n1.request', hardlock.formatCloneRequest(request))
    save('hardlock', 'n1.clone', hardlock.formatCloneFile(hardlock.makeCloneFile(request, secrets)))
  } finally {
    await tpm.destroy()
  }
}

/** An emergency journal with every kind of line. @param {Release} release */
export async function recordJournal({ load, save, work }) {
  const journal = new (await load('client/src/emergency/journal')).Journal(work, 'appserver-1')
  const lines = [
    { what: 'license', wanted: 'fiscal', user: 'ana', units: 2 },
    { what: 'lock', wanted: 'SA1000001' },
    { what: 'number', number: { name: 'nf', company: '01', branch: '0101', value: '000007' } },
    { what: 'number', number: { name: 'nf', company: '01', branch: '0101', value: '000008' } },
    { what: 'returned', wanted: 'fiscal', user: 'ana', units: 2 },
  ]
  for (const [minute, line] of lines.entries())
    journal.write({ at: `2026-12-01T12:0${minute}:00.000Z`, owner: 'u1', ...line })
  save('client', 'appserver-1.emergency', readFileSync(journal.path))
}

/** A backup of a portal whose customer has an active installation. @param {Release} release */
export async function recordPortal({ load, save, work }) {
  const { openHands, customer } = await load('portal/test/kit/service')
  const { TestCluster } = await load('portal/test/kit/cluster')
  const catalog = readFileSync((await load('vendor/src/index')).sampleCatalog, 'utf8')
  const hands = await openHands()
  try {
    await fillPortal(hands, { customer, TestCluster, catalog })
    const { db, dump } = hands.service.store
    await dump(join(work, 'store.dump'))
    const tables = {}
    for (const { name } of await db.introspection.getTables())
      tables[name] = await db.selectFrom(name).selectAll().execute()
    save('portal', 'store.dump', readFileSync(join(work, 'store.dump')))
    save('portal', 'tables.json', `${JSON.stringify(tables, null, 1)}\n`)
  } finally {
    await hands.close()
  }
}

async function fillPortal(hands, { customer, TestCluster, catalog }) {
  hands.hooks.push({ url: 'http://127.0.0.1/never-called', secret: 'a secret', events: ['activated'] })
  const ana = await customer(hands, 'acme')
  // A person who has an account already gets an invitation.
  await customer(hands, 'beta').then((other) =>
    other.do('invite', { email: 'admin@acme.example', name: 'Ana', role: 'administrator' }),
  )
  const desk = await hands.person('renata@vendor.example', { desk: 'supervisor' })
  const { id, code } = await ana.do('createInstallation', {
    contract: 'acme-1',
    alias: 'Matriz',
    type: 'production',
  })
  const { version } = await ana.ask('licenses', {})
  const cells = [{ installation: id, use: 'production', product: 10, units: 30 }]
  await ana.do('distribute', { contract: 'acme-1', version, cells })
  const cluster = new TestCluster(hands, 'srv-1', id)
  await cluster.activate(code)
  await cluster.refresh([
    { day: '2026-12-01', product: 10, peak: 7, unitMs: 144_000_000, checkouts: 12, denied: 1 },
  ])
  await cluster.emergency('the renewal is signed')
  await ana.do('sendRequest', { kind: 'units', text: 'Precisamos de mais 20 unidades.' })
  await desk.do('openHardlock', { installation: id })
  await desk.do('takeCase', { id: (await desk.fetch('list/cases')).rows[0].id })
  await desk.do('publishCatalog', { text: catalog.replace(/("id": 10,\s*"name": ")/, '$1New ') })
  await desk.ask('keys', {})
  const texts = [{ language: 'pt-BR', text: 'Termos', mandatory: [], optional: [] }]
  const { eula } = await desk.do('publishEula', { version: '1', fromMs: hands.nowMs, texts })
  await ana.do('acceptEula', { eula, choices: {} })
  // Only a store that was restored from an older backup gets such a row by itself.
  const stranger = { installation: 'TR-0000-0000-0000-0000', cluster: 'srv-9', atMs: hands.nowMs }
  await hands.service.store.db.insertInto('strangers').values(stranger).execute()
  // A contract gets its warning only near its end. The table exists since 542c79a9.
  const { db } = hands.service.store
  if ((await db.introspection.getTables()).some(({ name }) => name === 'contract_warnings'))
    await db.insertInto('contract_warnings').values({ contract: 'acme-1', mark: '30' }).execute()
}
