import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { buildRelease } from '../../earlier-build.ts'
import type { Program } from '../drivers/driver.ts'
import { type DriverName, drivers } from '../drivers/programs.ts'
import type { Context } from '../going-back/databases.ts'

/** Test drivers with the clients of earlier releases. Each is compiled once. */
export class OldPrograms {
  readonly #context: Context
  readonly #programs = new Map<string, Promise<Program>>()

  constructor(context: Context) {
    this.#context = context
  }

  of(commit: string, client: DriverName): Promise<Program> {
    const { directory, signal } = this.#context
    const folder = join(directory, `${client}-${commit}`)
    mkdirSync(folder, { recursive: true })
    const program =
      this.#programs.get(folder) ??
      buildRelease(commit).then((build) => drivers[client]({ folder, signal, build }))
    this.#programs.set(folder, program)
    return program
  }
}
