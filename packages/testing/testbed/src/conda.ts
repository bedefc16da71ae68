import { fileURLToPath } from 'node:url'
import { DrillError } from './errors.ts'
import { runCommand } from './peers/command.ts'

const SCRIPT = fileURLToPath(new URL('../../../../../scripts/conda-packages.mjs', import.meta.url))
const INSTALL_MS = 600_000

const folders = new Map<string, Promise<string>>()

/** The folder of a program of scripts/conda-packages.mjs. All callers wait for one installation. @throws DrillError `CANNOT` */
export function condaFolder(program: string, signal: AbortSignal): Promise<string> {
  const folder =
    folders.get(program) ??
    runCommand([process.execPath, SCRIPT, program], { timeoutMs: INSTALL_MS, signal }).then(
      (printed) => printed.trim(),
      (cause: Error) => Promise.reject(new DrillError('CANNOT', cause.message, { cause })),
    )
  folders.set(program, folder)
  return folder
}
