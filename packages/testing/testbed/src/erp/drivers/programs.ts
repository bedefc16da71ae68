import { copyFileSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { condaFolder } from '../../conda.ts'
import { clientOf, preloadOf } from '../../earlier-build.ts'
import { limits } from '../../limits.ts'
import { runCommand } from '../../peers/command.ts'
import type { Program } from './driver.ts'
import type { Way } from './ways.ts'

const root = fileURLToPath(new URL('../../../../../../../', import.meta.url))
const sources = join(root, 'packages/testing/testbed/src/erp/drivers')
// As Debian installs them.
const JARS = ['postgresql', 'mariadb-java-client', 'HikariCP', 'slf4j-api', 'slf4j-nop', 'gson']
  .map((name) => `/usr/share/java/${name}.jar`)
  .join(':')
const JSON_FOR_MONO = '/usr/lib/cli/Newtonsoft.Json-5.0/Newtonsoft.Json.dll'
export const PYTHON = '/usr/bin/python3'
/** The drivers live for seconds: a compiler for long runs costs more than it gives. */
const QUICK_JAVA = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData', '-Xmx128m']

/** What a driver is built with. */
export interface Workshop {
  /** For compiled files. */
  readonly folder: string
  readonly signal: AbortSignal
  /** Another checkout that is built. The driver gets its client. */
  readonly build?: string | undefined
}

/** The test drivers. Those in Python differ in their stack: `python` has SQLAlchemy. */
export const drivers = {
  typescript: async ({ build }) => nodeProgram('table', build),
  emergency: async ({ build }) => nodeProgram('emergency', build),
  python: pythonWith('sqlalchemy'),
  java: ({ folder, signal, build }) => javaProgram(folder, signal, undefined, build),
  dotnet: dotnetProgram,
  // It lies beside the interpreter that runs the library.
  advpl: async ({ build = root }) => ({
    command: [process.execPath, join(build, 'packages/client-advpl/dist/test/careless.js')],
  }),
  psycopg2: pythonWith('psycopg2'),
  psycopg: pythonWith('psycopg'),
  pyodbc: pythonWith('pyodbc'),
  django: pythonWith('django'),
  django6: pythonWith('django', currentPython),
  sqlalchemy2: pythonWith('sqlalchemy2', currentPython),
} satisfies Record<string, (workshop: Workshop) => Promise<Program>>

export type DriverName = keyof typeof drivers

export function nodeProgram(way: Way, build?: string): Program {
  const preload = build === undefined ? [] : preloadOf(clientOf(build))
  return {
    command: [process.execPath, ...preload, fileURLToPath(new URL('driver-main.js', import.meta.url)), way],
  }
}

function pythonWith(
  stack: string,
  find = async (_: AbortSignal) => PYTHON,
): (workshop: Workshop) => Promise<Program> {
  return async ({ signal, build = root }) => ({
    command: [await find(signal), join(sources, 'driver.py'), stack],
    env: { PYTHONPATH: join(build, 'packages/client-python'), PYTHONDONTWRITEBYTECODE: '1' },
  })
}

/** It has today's frameworks, from conda-forge. */
async function currentPython(signal: AbortSignal): Promise<string> {
  return join(await condaFolder('frameworks', signal), 'python')
}

/** Compiles the client and its driver, or another main class, into the folder. */
export async function javaProgram(
  folder: string,
  signal: AbortSignal,
  main = { source: join(sources, 'ErpDriver.java'), name: 'ErpDriver', library: JARS },
  build = root,
): Promise<Program> {
  const client = join(build, 'packages/client-java/src/main')
  const classes = join(folder, 'java')
  const strict = ['--release', '11', '-Xlint:all,-try', '-Werror', '-encoding', 'UTF-8']
  const files = [...filesIn(join(client, 'java/tranca')), main.source]
  const quick = QUICK_JAVA.map((option) => `-J${option}`)
  await compile(['javac', ...quick, ...strict, '-cp', main.library, '-d', classes, ...files], signal)
  return {
    command: [
      'java',
      ...QUICK_JAVA,
      '-cp',
      `${classes}:${join(client, 'resources')}:${main.library}`,
      main.name,
    ],
  }
}

async function dotnetProgram({ folder, signal, build = root }: Workshop): Promise<Program> {
  const out = join(folder, 'dotnet')
  mkdirSync(out)
  copyFileSync(JSON_FOR_MONO, join(out, 'Newtonsoft.Json.dll'))
  const references = ['System.Net.Http.dll', 'System.Data.dll', 'System.Transactions.dll', JSON_FOR_MONO].map(
    (name) => `-r:${name}`,
  )
  const files = [...filesIn(join(build, 'packages/client-dotnet/src')), join(sources, 'ErpDriver.cs')]
  const program = join(out, 'ErpDriver.exe')
  await compile(
    ['mcs', '-langversion:7.2', '-warnaserror', ...references, `-out:${program}`, ...files],
    signal,
  )
  return { command: ['mono', program] }
}

function filesIn(folder: string): string[] {
  return readdirSync(folder).map((name) => join(folder, name))
}

async function compile(command: readonly string[], signal: AbortSignal): Promise<void> {
  await runCommand(command, { timeoutMs: limits.patienceMs, signal })
}
