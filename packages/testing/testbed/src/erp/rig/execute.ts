import { execFile } from 'node:child_process'
import { DrillError } from '../../errors.ts'

const COMMAND_MS_MAX = 20 * 60_000
const OUTPUT_SIZE_MAX = 16 * 1024 * 1024
const OUTPUT_SIZE_SHOWN = 8_000

/** Runs a program of an ERP or its database, and returns its output. @throws DrillError `COMMAND_FAILED` */
export function execute(
  [program, ...args]: readonly string[],
  options: { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv; readonly signal: AbortSignal },
  name = program,
): Promise<string> {
  const limits = { timeout: COMMAND_MS_MAX, maxBuffer: OUTPUT_SIZE_MAX }
  return new Promise((resolve, reject) => {
    execFile(program!, args, { ...options, ...limits }, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout)
      const output = `${stdout}${stderr}`.slice(-OUTPUT_SIZE_SHOWN)
      const message = `${name} failed (${error.signal ?? error.code}):\n${output}`
      reject(new DrillError('COMMAND_FAILED', message, { cause: error }))
    })
  })
}
