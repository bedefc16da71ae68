import { basename } from 'node:path'
import { fileURLToPath } from 'node:url'
import { javaProgram } from '@tranca/testbed/erp/drivers/programs'
import { installPackages } from '@tranca/testbed/peers/install'

export interface Program {
  readonly command: readonly string[]
  readonly env?: Readonly<Record<string, string>> | undefined
}

export const inBench = (path: string): string =>
  fileURLToPath(new URL(`../../../../${path}`, import.meta.url))
export const PYTHON_ENV = { PYTHONPATH: inBench('../packages/client-python'), PYTHONDONTWRITEBYTECODE: '1' }
// As Debian installs them.
const JARS = ['postgresql', 'HikariCP', 'slf4j-api', 'slf4j-nop'].map((name) => `/usr/share/java/${name}.jar`)

/** The load programs for documents from other clients. Each takes its numbers from Tranca or from `nextval`. */
export const languages = {
  async python(_folder, signal) {
    await installPackages(['python', 'databases'], signal)
    return { command: ['/usr/bin/python3', inBench('peers/documents/load.py')], env: PYTHON_ENV }
  },
  java: (folder, signal) => javaLoad('peers/documents/DocumentLoad.java', folder, signal),
} satisfies Record<string, (folder: string, signal: AbortSignal) => Promise<Program>>

export type Language = keyof typeof languages

/** Compiles the Java client and a load program of this package. */
export async function javaLoad(source: string, folder: string, signal: AbortSignal): Promise<Program> {
  await installPackages(['java', 'databases'], signal)
  const main = { source: inBench(source), name: basename(source, '.java'), library: JARS.join(':') }
  const { command } = await javaProgram(folder, signal, main)
  // The drills limit compiler and memory. A server has the defaults.
  return { command: command.filter((word) => !word.startsWith('-X')) }
}
