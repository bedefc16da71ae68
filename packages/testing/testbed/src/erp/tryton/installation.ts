import { randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Postgres } from '../../postgres.ts'
import type { Rig } from '../../rig.ts'
import { createCachedDatabase } from '../rig/cached-database.ts'
import { execute } from '../rig/execute.ts'
import type { Command, System } from './system.ts'

export type Env = Readonly<Record<string, string>>

/** Debian's Tryton is installed for Debian's Python, which may not be the first one in PATH. */
export const SYSTEM_PYTHON = '/usr/bin/python3'
export const clientFolder = fileURLToPath(new URL('../../../../../../client-python/', import.meta.url))
/** The Python files of this drill. */
export const scriptFolder = fileURLToPath(new URL('../../../../src/erp/tryton/', import.meta.url))

interface Given {
  readonly system: System
  readonly directory: string
  readonly postgres: Postgres
  readonly cluster: Rig
  readonly signal: AbortSignal
}

/** Debian's Tryton, with the client and the module installed by pip into a virtual environment. */
export class Installation {
  readonly directory: string
  readonly python: string
  readonly #given: Given

  private constructor(given: Given) {
    this.directory = join(given.directory, `tryton-${given.system.series}`)
    this.python = join(this.directory, 'venv/bin/python')
    this.#given = given
  }

  static async open(given: Given): Promise<Installation> {
    const installation = new Installation(given)
    mkdirSync(installation.directory)
    const venv = join(installation.directory, 'venv')
    await installation.run(SYSTEM_PYTHON, ['-m', 'venv', '--system-site-packages', '--without-pip', venv])
    // pip builds inside the folder that it is given.
    const source = join(installation.directory, 'source')
    const filter = (path: string) => !/\/(node_modules|dist|build|test|\.tap|__pycache__)$/.test(path)
    await cp(clientFolder, source, { recursive: true, filter })
    const offline = ['--no-index', '--no-build-isolation', '--no-deps']
    await installation.run(installation.python, [
      '-m',
      'pip',
      'install',
      ...offline,
      source,
      join(source, 'tryton'),
    ])
    return installation
  }

  /** Tryton reads each setting of its configuration also from a variable `TRYTOND_SECTION__OPTION`. */
  env(postgresPort = this.#given.postgres.address.port): Env {
    const { postgres, cluster } = this.#given
    const { ca, cert, key } = cluster.credentials
    const { host, user } = postgres.address
    return {
      ...postgres.env,
      PATH: '/usr/bin:/bin',
      HOME: this.directory,
      LANG: 'C.UTF-8',
      TZ: 'UTC',
      TRYTOND_DATABASE__URI: `postgresql://${user}@${host}:${postgresPort}/`,
      TRYTOND_DATABASE__PATH: this.directory,
      // Tryton refuses a password in which characters repeat, and so some random ones.
      TRYTOND_PASSWORD__ENTROPY: '0',
      TRYTOND_TRANCA__ADDRESSES: cluster.addresses.join(),
      TRYTOND_TRANCA__CA: ca,
      TRYTOND_TRANCA__CERT: cert,
      TRYTOND_TRANCA__KEY: key,
      TRYTOND_TRANCA__FEATURE: 'erp',
    }
  }

  /** A database with one module of Tryton, and without ours. Tryton needs long for it, so `cache` keeps a dump. */
  async createDatabase(name: string, cache: string, module = 'account_invoice'): Promise<void> {
    const versions = await this.run('dpkg-query', ['--show', 'tryton-*'])
    await createCachedDatabase({ ...this.#given, name, cache, contents: `${versions} ${module}` }, () => {
      const passwordFile = join(this.directory, 'admin-password')
      writeFileSync(passwordFile, randomBytes(18).toString('base64url'), { mode: 0o600 })
      const args = ['-u', module, '--activate-dependencies', '--email', '']
      return this.#admin(name, args, { TRYTONPASSFILE: passwordFile })
    })
  }

  async activateModule(database: string, ...args: string[]): Promise<void> {
    await this.#admin(database, ['-u', 'tranca', ...args])
  }

  /** Changes the installed copy of the client: it confirms a number after the COMMIT, and keeps no row in the database. */
  async takeFixOut(): Promise<void> {
    const file = await this.run(this.python, [
      '-c',
      'import tranca._numbers as it; print(it.__file__, end="")',
    ])
    writeFileSync(file, readFileSync(join(scriptFolder, 'without_fix.py')), { flag: 'a' })
  }

  /** The command line for a program of Tryton's system. Start it in `directory`. */
  command(program: string, args: readonly string[]): Command {
    const { system, directory } = this.#given
    return system.enter([program, ...args], [clientFolder, scriptFolder, directory])
  }

  /** Runs a program with Tryton's settings, and returns its output. @throws DrillError `COMMAND_FAILED` */
  run(program: string, args: readonly string[], env: Env = {}): Promise<string> {
    const options = { cwd: this.directory, env: { ...this.env(), ...env }, signal: this.#given.signal }
    return execute(this.command(program, args), options, [program, ...args].join(' '))
  }

  #admin(database: string, args: readonly string[], env?: Env): Promise<string> {
    // The catalog has no statistics of the new tables yet. With nested loops, one query for their keys takes most of the time.
    const planner = { PGOPTIONS: '-c enable_nestloop=off -c jit=off' }
    return this.run(this.python, ['/usr/bin/trytond-admin', '-d', database, ...args], { ...planner, ...env })
  }
}
