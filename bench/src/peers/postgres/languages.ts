import { fileURLToPath } from 'node:url'
import { javaProgram } from '@tranca/testbed/erp/drivers/programs'
import { installPackages } from '@tranca/testbed/peers/install'

export interface Program {
  readonly command: readonly string[]
  readonly env?: Readonly<Record<string, string>> | undefined
}

const inBench = (path: string): string => fileURLToPath(new URL(`../../../../${path}`, import.meta.url))
// As Debian installs them.
const JARS = ['postgresql', 'HikariCP', 'slf4j-api', 'slf4j-nop'].map((name) => `/usr/share/java/${name}.jar`)

/** The load programs for documents from other clients. Each takes its numbers from Tranca or from `nextval`. */
export const languages = {
  async python(_folder, signal) {
    await installPackages(['python', 'databases'], signal)
    return {
      command: ['/usr/bin/python3', '-B', inBench('peers/documents/load.py')],
      env: { PYTHONPATH: inBench('../packages/client-python') },
    }
  },
  async java(folder, signal) {
    await installPackages(['java', 'databases'], signal)
    const source = inBench('peers/documents/DocumentLoad.java')
    const { command } = await javaProgram(folder, signal, {
      source,
      name: 'DocumentLoad',
      library: JARS.join(':'),
    })
    // The drills limit compiler and memory. A server has the defaults.
    return { command: command.filter((word) => !word.startsWith('-X')) }
  },
} satisfies Record<string, (folder: string, signal: AbortSignal) => Promise<Program>>

export type Language = keyof typeof languages
