import { readdirSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { command } from '../network/command.ts'

const PROGRAM = fileURLToPath(new URL('../../../src/address/StandingClient.java', import.meta.url))
const LIBRARY = fileURLToPath(new URL('../../../../../client-java/src/main', import.meta.url))

/** Compiles the drill's Java program and the Java client into `classes`. Returns the command that runs the program. */
export async function compileJavaClient(classes: string): Promise<string[]> {
  const folder = join(LIBRARY, 'java/tranca')
  const sources = readdirSync(folder).map((name) => join(folder, name))
  await command('javac', ['-encoding', 'UTF-8', '-d', classes, PROGRAM, ...sources])
  return ['java', '-cp', [classes, join(LIBRARY, 'resources')].join(delimiter), 'StandingClient']
}
