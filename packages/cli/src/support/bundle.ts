import { type ExecFileException, execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { cpus, release, tmpdir, totalmem } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import type { Admin } from '@tranca/client'
import { collectFacts, diagnose } from '@tranca/health'
import { MODE_SECRET, writeNewFile } from '@tranca/tool/internal/secret-file'
import { readText } from '@tranca/tool/saved-file'
import { CliError, usage } from '../errors.ts'
import { findingText } from '../findings.ts'
import { windowsLogOf } from '../machine/windows/control.ts'
import type { Texts } from '../texts/index.ts'
import { version } from '../version.ts'
import { conceal, concealCommand } from './conceal.ts'

const run = promisify(execFile)
const LOG_LINES = 20_000
const LOG_BYTES_MAX = 64 << 20
/** The most lines of the cluster's history in a support bundle. */
const HISTORY_LINES = 1_000

/** The content of a support bundle by file name. A part that could not be read has the error as its content. */
export type Parts = Readonly<Record<string, string>>

export async function partsOfCluster(admin: Admin, nowMs: number, texts: Texts): Promise<Parts> {
  const reports = await admin.statusOfAll()
  const facts = await collectFacts(admin, reports, nowMs)
  const findings = facts === undefined ? [] : diagnose(facts)
  const silent = reports.flatMap((report) =>
    report.ok ? [] : [`${report.address}: ${report.error.message}`],
  )
  const lines = new Set(findings.map((finding) => `${finding.severity}  ${findingText(finding, texts)}`))
  return {
    'doctor.txt': [...lines, ...silent].join('\n'),
    'cluster.json': JSON.stringify(facts ?? { silent }, null, 1),
    'history.json': await orWhy(async () => {
      const { lines } = await admin.request({ op: 'history.list', limit: HISTORY_LINES })
      return JSON.stringify(lines, null, 1)
    }),
  }
}

export async function partsOfMachine(config: string): Promise<Parts> {
  const journal = [
    '--unit=tranca',
    '--unit=tranca-gateway',
    `--lines=${LOG_LINES}`,
    '--output=cat',
    '--no-pager',
  ]
  const machine = {
    tranca: version,
    node: process.version,
    system: `${process.platform} ${release()} ${process.arch}`,
    processors: cpus().length,
    memory: totalmem(),
  }
  return {
    'machine.json': JSON.stringify(machine, null, 1),
    'node.yml': await orWhy(() => concealCommand(readText(config))),
    'log.txt': await orWhy(async () => {
      if (process.platform !== 'win32')
        return (await run('journalctl', journal, { maxBuffer: LOG_BYTES_MAX })).stdout
      // The log file is small enough to read whole, because the Windows service begins a new one at 20 MB.
      const lines = readFileSync(windowsLogOf(dirname(config)), 'utf8').split('\n')
      return lines.slice(-LOG_LINES).join('\n')
    }),
  }
}

/**
 * Writes the support bundle, with all secrets removed by `conceal`. The file gets its name only when it is complete.
 */
export async function writeBundle(file: string, parts: Parts): Promise<void> {
  const work = mkdtempSync(join(tmpdir(), 'tranca-'))
  const fresh = `${file}.${process.pid}.new`
  try {
    const folder = join(work, 'tranca-support')
    mkdirSync(folder)
    for (const [name, text] of Object.entries(parts)) writeFileSync(join(folder, name), `${conceal(text)}\n`)
    rmSync(fresh, { force: true })
    writeNewFile(fresh, '', MODE_SECRET)
    await run('tar', ['-czf', fresh, '-C', work, 'tranca-support']).catch((error) => explainTar(error, file))
    renameSync(fresh, file)
  } finally {
    rmSync(fresh, { force: true })
    rmSync(work, { recursive: true, force: true })
  }
}

/** Throws the reason why `tar` has failed. It is taken from tar's stderr, because the exit code tells nothing. */
function explainTar(error: ExecFileException & { readonly stderr?: string }, file: string): never {
  if (error.syscall !== undefined) throw error
  if (/no space left/i.test(error.stderr ?? '')) throw new CliError('NO_SPACE', 'tar: no space left')
  throw usage(`--out: ${file}: ${error.stderr?.trim().split('\n')[0] || error.message}`)
}

async function orWhy(read: () => string | Promise<string>): Promise<string> {
  try {
    return await read()
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}
