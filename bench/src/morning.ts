import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { outcomeOf } from '@tranca/observe'
import { Lab } from '@tranca/testbed/address/lab'
import { checkWritable, UsageError } from '@tranca/tool'
import { formatError } from '@tranca/tool/internal'
import { FileError } from '@tranca/tool/saved-file'
import { helpText, parseArguments } from './demo/arguments.ts'
import { runDemo } from './demo/demo.ts'
import { Display } from './demo/display.ts'
import { loadWorkload } from './workload/workload.ts'

const home = fileURLToPath(new URL('../../..', import.meta.url))

const exitCodes = { ok: 0, broken: 1, usage: 2, undecided: 3, failed: 6, interrupted: 130 } as const

/** `npm start`: see `helpText`. */
async function main(args: readonly string[]): Promise<number> {
  const stop = new AbortController()
  let lab: Lab | undefined
  try {
    const { fresh, exit, address, help, workload, directory, history } = parseArguments(args)
    if (help) {
      process.stdout.write(helpText)
      return exitCodes.ok
    }
    checkWritable('--history', history)
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stop.abort())
    // The addresses are different in each run, so the data of an earlier run cannot be used.
    if (address) lab = await Lab.make()
    const report = await runDemo({
      workload: loadWorkload(workload ?? resolve(home, 'bench/workloads/erp-morning.json')),
      directory: resolve(directory ?? resolve(home, address ? '.tranca/demo-address' : '.tranca/demo')),
      fresh: fresh || address,
      lab,
      exit,
      history: history === undefined ? undefined : resolve(history),
      display: new Display(process.stdout),
      input: process.stdin.isTTY ? process.stdin : undefined,
      signal: stop.signal,
    })
    return exitCodes[outcomeOf(report.verdicts)]
  } catch (error) {
    if (stop.signal.aborted) {
      process.stderr.write('\ninterrupted before the summary\n')
      return exitCodes.interrupted
    }
    const usage = error instanceof UsageError || error instanceof FileError
    process.stderr.write(`\n${formatError(error, 'npm start')}\n`)
    return usage ? exitCodes.usage : exitCodes.failed
  } finally {
    await lab?.remove()
  }
}

process.exitCode = await main(process.argv.slice(2))
