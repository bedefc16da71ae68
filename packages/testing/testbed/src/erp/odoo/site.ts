import { randomBytes } from 'node:crypto'
import { cpSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Postgres } from '../../postgres.ts'
import { Rig } from '../../rig.ts'
import type { DrillContext } from '../../runner.ts'
import { createCachedDatabase } from '../rig/cached-database.ts'
import { execute } from '../rig/execute.ts'
import { clientFolder, type Env, SYSTEM_PYTHON } from '../tryton/installation.ts'
import { downloadOdoo } from './download.ts'

export const MODULE = 'tranca_sequence'
/** A database with Odoo's sales, and without our module. */
export const TEMPLATE = 'plain'
const APPS = 'sale,base_import,drill_work'

const drillAddons = fileURLToPath(new URL('../../../../src/erp/odoo/addons', import.meta.url))
const releaseProgram = join(clientFolder, '../tools/distribution/dist/src/release-main.js')

/** PostgreSQL, a cluster, and Debian's Odoo with the module's archive unpacked. */
export interface Site extends DrillContext {
  readonly postgres: Postgres
  readonly cluster: Rig
  /** Starts Odoo, with `env`. */
  readonly command: readonly string[]
  readonly env: Env
  /** That of Odoo's administrator. */
  readonly password: string
  /** The module's fields on Odoo's page of settings. */
  readonly settings: Env
}

export async function openSite(context: DrillContext): Promise<Site> {
  const { home, directory, defer, signal, say } = context
  say("Starting PostgreSQL and the cluster, and creating Odoo's database")
  const cache = join(home, 'odoo')
  const root = await downloadOdoo(cache, signal)
  const cluster = await Rig.open(directory, signal, { proxies: false })
  defer(() => cluster.close())
  const postgres = await cluster.openPostgres()
  const command = [SYSTEM_PYTHON, join(root, 'usr/bin/odoo')]
  const env = {
    ...postgres.env,
    PGSSLMODE: 'disable',
    PATH: '/usr/bin:/bin',
    HOME: directory,
    LANG: 'C.UTF-8',
    PYTHONPATH: join(root, 'usr/lib/python3/dist-packages'),
    ODOO_RC: writeConfiguration(directory, await unpackModule(context)),
  }
  const contents = `${APPS} ${statSync(command[1]!).mtimeMs}`
  await createCachedDatabase({ postgres, name: TEMPLATE, cache, contents, signal }, () =>
    execute([...command, '-d', TEMPLATE, '-i', APPS, '--stop-after-init', '--no-http'], { env, signal }),
  )
  const password = randomBytes(18).toString('hex')
  // The files of the attachments are not in the dump.
  await postgres.query(
    `UPDATE res_users SET password = '${password}'; DELETE FROM ir_attachment; ANALYZE`,
    TEMPLATE,
  )
  const settings = {
    tranca_addresses: cluster.addresses.join(),
    tranca_folder: copyCertificate(directory, cluster),
  }
  return { ...context, postgres, cluster, command, env, password, settings }
}

/** Makes the file of a release, and unpacks it as the README says. */
async function unpackModule({ directory, signal }: DrillContext): Promise<string> {
  const addons = join(directory, 'addons')
  await execute([process.execPath, releaseProgram, '--out', directory, 'odoo'], { signal })
  const archive = readdirSync(directory).find((file) => file.endsWith('.zip'))!
  await execute([SYSTEM_PYTHON, '-m', 'zipfile', '-e', join(directory, archive), addons], { signal })
  cpSync(drillAddons, addons, { recursive: true })
  return addons
}

function writeConfiguration(directory: string, addons: string): string {
  const options = {
    addons_path: addons,
    data_dir: join(directory, 'data'),
    admin_passwd: randomBytes(18).toString('hex'),
    http_interface: '127.0.0.1',
    // Odoo's scheduled actions, and some modules that it installs by itself, call its publisher.
    max_cron_threads: 0,
    skip_auto_install: true,
  }
  const file = join(directory, 'odoo.conf')
  const lines = Object.entries(options).map(([name, value]) => `${name} = ${value}\n`)
  writeFileSync(file, `[options]\n${lines.join('')}`, { mode: 0o600 })
  return file
}

function copyCertificate(directory: string, { credentials }: Rig): string {
  const folder = join(directory, 'certificate')
  cpSync(credentials.ca, join(folder, 'ca.crt'))
  cpSync(credentials.cert, join(folder, 'odoo.crt'))
  cpSync(credentials.key, join(folder, 'odoo.key'))
  return folder
}
