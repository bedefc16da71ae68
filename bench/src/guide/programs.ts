import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { condaFolder } from '@tranca/testbed/conda'
import { runCommand } from '@tranca/testbed/peers/command'
import { installPackages } from '@tranca/testbed/peers/install'
import { limits } from '@tranca/testbed/peers/limits'
import { inBench, javaLoad, type Program, PYTHON_ENV } from '../peers/postgres/languages.ts'
import type { Cell, ClientName } from './cells.ts'

type Build = (folder: string, signal: AbortSignal) => Promise<Program>

/** For each client, the function that installs its runtime and compiles its program. */
export const programs: Readonly<Record<ClientName, Build>> = {
  typescript: inNode('typescript'),
  python: inPython('threads'),
  asyncio: inPython('asyncio'),
  java: (folder, signal) => javaLoad('peers/guide/GuideLoad.java', folder, signal),
  dotnet: inDotnet,
  http: inNode('http'),
  postgres: inNode('postgres'),
}

/** The result of one run. It counts every call, because the run ends only after its last call. */
export interface Run {
  readonly calls: number
  readonly elapsedMs: number
  readonly medianMs: number
}

export type RunningProgram = ReturnType<typeof startProgram>

/** Starts a client's program. It answers each line `CALL USERS MS` with a line `CALLS ELAPSED_MS MEDIAN_MS`. */
export function startProgram({ command: [program, ...args], env }: Program, signal: AbortSignal) {
  const child = spawn(program!, args, { env: { ...process.env, ...env }, signal, killSignal: 'SIGKILL' })
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  const ended = new Promise((resolve) => child.once('close', (code, by) => resolve(by ?? code)))
  let messages = ''
  const note = (text: unknown): void => {
    messages = `${messages}${text}`.slice(-limits.wordsMax)
  }
  child.stderr.on('data', note)
  child.stdin.on('error', note)
  child.on('error', note)
  const kill = (): boolean => child.kill('SIGKILL')
  return {
    pid: child.pid,
    /** Makes a client that speaks HTTP take a new session. The line `session` has no answer. */
    newSession: () => void child.stdin.write('session\n'),
    async run({ call, users }: Cell, ms: number): Promise<Run> {
      child.stdin.write(`${call} ${users} ${Math.round(ms)}\n`)
      const timer = setTimeout(() => {
        note(`no answer within ${ms + limits.openTimeoutMs} ms`)
        kill()
      }, ms + limits.openTimeoutMs)
      const { done, value } = await lines.next().finally(() => clearTimeout(timer))
      if (done) throw new Error(`${program} has ended (${await ended}): ${messages.trim()}`)
      const [calls = 0, elapsedMs = 0, medianMs = 0] = value.split(' ').map(Number)
      if (calls > 0 && elapsedMs > 0 && medianMs > 0) return { calls, elapsedMs, medianMs }
      throw new Error(`${program} said ${JSON.stringify(value)}, expected CALLS ELAPSED_MS MEDIAN_MS`)
    },
    async [Symbol.asyncDispose]() {
      kill()
      await ended
    },
  }
}

function inNode(way: string): Build {
  const main = fileURLToPath(new URL('load-main.js', import.meta.url))
  return async () => ({ command: [process.execPath, main, way] })
}

/** Debian's SQLAlchemy is too old for psycopg, so both ways use the Python of conda-forge. */
function inPython(way: string): Build {
  return async (_folder, signal) => ({
    command: [
      join(await condaFolder('frameworks', signal), 'python'),
      inBench('peers/guide/guide_load.py'),
      way,
    ],
    env: PYTHON_ENV,
  })
}

async function inDotnet(folder: string, signal: AbortSignal): Promise<Program> {
  await installPackages(['dotnet'], signal)
  const dotnet = join(await condaFolder('dotnet', signal), 'dotnet')
  const out = join(folder, 'dotnet')
  const options = ['-c', 'Release', '-v:quiet', '--disable-build-servers', '--artifacts-path', out]
  await runCommand([dotnet, 'build', inBench('peers/guide/GuideLoad.csproj'), ...options], {
    timeoutMs: limits.buildTimeoutMs,
    signal,
    env: { DOTNET_CLI_TELEMETRY_OPTOUT: '1', DOTNET_NOLOGO: '1', DOTNET_CLI_HOME: folder },
  })
  // ODBC has a pool of connections only if its configuration says so.
  const driver = '[PostgreSQL Unicode]\nDriver=psqlodbcw.so\nCPTimeout=600\nThreading=0\n'
  writeFileSync(join(folder, 'odbcinst.ini'), `[ODBC]\nPooling=Yes\n${driver}`)
  return { command: [dotnet, join(out, 'bin/GuideLoad/release/GuideLoad.dll')], env: { ODBCSYSINI: folder } }
}
