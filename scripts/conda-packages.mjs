// Programs that Debian lacks or has too old, from conda-forge by micromamba, in .tranca/tools. A program that is on the
// PATH already is used as it is. Run by itself, this prints the folder for the PATH: node scripts/conda-packages.mjs dotnet
import { spawnSync } from 'node:child_process'
import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { home, say } from './prepare.mjs'

/** PowerShell runs on .NET, and the tests of the client for .NET take a library from it. */
const dotnet = { specs: ['dotnet-sdk=10.0.401', 'powershell=7.6.6'], folders: ['lib/dotnet', 'bin'] }
/** The packages that bring each program, and their folders for the PATH. */
const programs = {
  dotnet,
  pwsh: dotnet,
  // Only this SDK builds the net8.0 target of the NuGet package without nuget.org.
  dotnet8: { specs: ['dotnet-sdk=8.0.408'], folders: ['lib/dotnet'], staysOffPath: true },
  // Virtual threads. The client is compiled by the JDK on the PATH.
  java21: { specs: ['openjdk=21.0.10'], folders: ['lib/jvm/bin'], staysOffPath: true },
  // The folder has a `python` with today's frameworks. Its psycopg also serves SQLAlchemy's AsyncSession.
  frameworks: {
    specs: [
      'django=6.0.3',
      'python=3.12',
      'sqlalchemy=2.1.4',
      'greenlet=3.5.6',
      'psycopg=3.3.3',
      'psycopg-pool=3.3.0',
      'pymysql=1.2.0',
    ],
    folders: ['bin'],
    staysOffPath: true,
  },
  // The folder has what the guide for Django installs, and what builds the wheel.
  webserver: {
    specs: ['gunicorn=25.3.0', 'django=6.0.3', 'python=3.12', 'psycopg=3.3.3', 'pip', 'setuptools'],
    folders: ['bin'],
    staysOffPath: true,
  },
  // Debian's mysqld is MariaDB.
  mysql8: { specs: ['mysql-server=8.4.2', 'mysql-client=8.4.2'], folders: ['bin'], staysOffPath: true },
  // Before version 15, PostgreSQL keeps its statistics in files of another process.
  postgres14: { specs: ['postgresql=14.23'], folders: ['bin'], staysOffPath: true },
  // The folder has rclone, and `weed` as a local S3 server.
  s3: { specs: ['seaweedfs=4.18', 'rclone=1.73.3'], folders: ['bin'], staysOffPath: true },
  ruff: { specs: ['ruff=0.16.9'], folders: ['bin'] },
  mypy: { specs: ['mypy=2.3.0'], folders: ['bin'] },
}

/**
 * Installs a program if it is missing, and puts it on the PATH of this process.
 *
 * @returns its folder; undefined, after a message, if it cannot be installed
 */
export function provide(program) {
  const find = () => (process.env.PATH ?? '').split(delimiter).find((each) => existsSync(join(each, program)))
  if (find() !== undefined) return find()
  const { specs, folders, staysOffPath } = programs[program]
  const prefix = join(home, '.tranca', 'tools', specs[0].replace('=', '-'))
  if (!install(specs, prefix)) return undefined
  if (staysOffPath) return join(prefix, folders[0])
  // At the end: a folder may also have a Python, which must not replace that of the system.
  process.env.PATH = [process.env.PATH, ...folders.map((folder) => join(prefix, folder))].join(delimiter)
  if (programs[program] === dotnet) process.env.DOTNET_ROOT ??= join(prefix, folders[0])
  return find()
}

function install(specs, prefix) {
  // The programs know their own path, so the folder cannot get its name afterwards.
  const mark = join(prefix, 'installed')
  if (existsSync(mark)) return true
  say(`Installing ${specs.join(' ')} from conda-forge into .tranca/tools`)
  rmSync(prefix, { recursive: true, force: true })
  const args = ['create', '-y', '-q', '-p', prefix, '--override-channels', '-c', 'conda-forge', ...specs]
  const { status, error, stderr } = spawnSync('micromamba', args, {
    stdio: ['ignore', 'ignore', 'pipe'],
    encoding: 'utf8',
  })
  if (status === 0) writeFileSync(mark, '')
  else if (error?.code === 'ENOENT')
    say(`${specs.join(' ')}: install it yourself, or put micromamba on the PATH`)
  else say(`micromamba: ${error?.message ?? stderr.trim()}`)
  return status === 0
}

if (import.meta.main) {
  const [program] = process.argv.slice(2)
  if (!Object.hasOwn(programs, program)) {
    say(`${program ?? 'no program'}: expected one of ${Object.keys(programs).join(', ')}`)
    process.exit(2)
  }
  const folder = provide(program)
  if (folder === undefined) process.exit(69)
  console.log(folder)
}
