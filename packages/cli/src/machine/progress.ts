import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { writeWhole } from '@tranca/certificates'
import { z } from 'zod'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { hasData, mustBeBare } from './checks.ts'
import type { Secrets } from './cluster-settings.ts'
import { syncFolder } from './files.ts'
import type { Machine } from './plan.ts'
import { installMachine, openFolder } from './writer.ts'

const commands = {
  start: 'tranca init',
  folders: 'tranca init',
  add: 'tranca init --add',
  join: 'tranca join',
}

const recordSchema = z.object({
  /** A digest of the settings that a repeated run must not change. */
  identity: z.string(),
  /** The member's data directory. It was empty when the command began, so any data in it is this command's. */
  data: z.string().optional(),
  isWritten: z.boolean().optional(),
  notes: z.unknown(),
})

type Saved<Notes> = Omit<z.infer<typeof recordSchema>, 'notes'> & { notes: Notes }

export function progressFile(folder: string, command: keyof typeof commands): string {
  return join(folder, `unfinished-${command}.json`)
}

export function digestOf(value: unknown): string {
  return createHash('sha256').update(JSON.stringify(value)).digest('hex')
}

/**
 * The progress file of a command that makes a member. It is written first, and deleted when everything is done.
 * With it, the same command finishes an interrupted run. Without it, the command treats existing files as foreign.
 */
export class Progress<Notes> {
  readonly #context: Context
  readonly #folder: string
  readonly #command: keyof typeof commands
  readonly #file: string
  #record: Saved<Notes> | undefined

  constructor(context: Context, folder: string, command: keyof typeof commands, notes: z.ZodType<Notes>) {
    this.#context = context
    this.#folder = folder
    this.#command = command
    this.#file = progressFile(folder, command)
    if (!existsSync(this.#file)) return
    const text = readFileSync(this.#file, 'utf8')
    try {
      const record = recordSchema.parse(JSON.parse(text))
      // Ignore the saved progress if somebody has deleted node.yml to begin again.
      if (record.isWritten && !this.isWritten) return
      this.#record = { ...record, notes: notes.parse(record.notes) }
    } catch {
      // The parser's error is dropped, because it may quote a private key.
      throw usage(context.texts.get('say.progressDamaged', { file: this.#file }))
    }
  }

  /** The values that an interrupted run has saved, or undefined if there was none. */
  get notes(): Notes | undefined {
    return this.#record?.notes
  }

  /** True once node.yml exists. The member may have run since, so its configuration and data must not be replaced. */
  get isWritten(): boolean {
    return existsSync(join(this.#folder, 'node.yml'))
  }

  /** True if the machine is a member, and no run of `init` or `join` is left to finish. */
  get isFinished(): boolean {
    return (
      this.isWritten &&
      ([this.#command, 'start', 'join'] as const).every(
        (each) => !existsSync(progressFile(this.#folder, each)),
      )
    )
  }

  /** Returns true if an interrupted run had the same settings. */
  isFor(identity: unknown): boolean {
    return this.#record?.identity === digestOf(identity)
  }

  /** @throws CliError `USAGE` if the machine is a member, and no run of this command is left to finish */
  mustBeOpen(): void {
    const data = this.#record?.data
    const isLost = data !== undefined && !hasData(data)
    if (this.#record === undefined || isLost) mustBeBare(this.#context, this.#folder)
  }

  /**
   * Checks that the member's files may be written.
   * An interrupted run with other settings is forgotten, unless it has made a member's data.
   * @throws CliError `USAGE` if existing data or a configuration is in the way
   */
  mustOwn({ config: { data } }: Machine, identity: unknown): void {
    const before = this.#record?.data
    if (before !== undefined && !this.isFor(identity)) {
      if (this.isWritten || hasData(before)) throw this.otherLine()
      this.#record = undefined
    }
    if (this.#record === undefined && hasData(data))
      throw usage(this.#context.texts.get('say.hasDataAlready', { data }))
  }

  otherLine(): Error {
    const values = { command: commands[this.#command], folder: this.#folder, data: this.#record?.data }
    return usage(this.#context.texts.get('say.unfinishedOther', values))
  }

  async begin(identity: unknown, notes: Notes, data?: string): Promise<void> {
    await openFolder(this.#folder)
    removeDrafts(this.#folder, this.#record !== undefined)
    this.#save({ ...this.#record, identity: digestOf(identity), notes, data })
  }

  /** Writes the member's files, unless an interrupted run has done so. An existing data directory is kept. */
  async install(machine: Machine, secrets: Secrets, makeDirectory: () => Promise<unknown>): Promise<void> {
    if (!this.isWritten) {
      await installMachine(this.#context, machine, secrets, async () => {
        if (!hasData(machine.config.data)) await makeDirectory()
        return {}
      })
    }
    this.#save({ ...this.#record!, isWritten: true })
  }

  end(): void {
    rmSync(this.#file, { force: true })
    syncFolder(this.#folder)
  }

  #save(record: Saved<Notes>): void {
    writeWhole(this.#file, JSON.stringify(record), 0o600)
    syncFolder(this.#folder)
    this.#record = record
  }
}

/** Deletes the temporary files that a killed `writeWhole` has left in a folder, because they may hold a private key. */
function removeDrafts(folder: string, isResumed: boolean): void {
  const draft = isResumed ? /\.\d+\.new$/ : /^unfinished-\w+\.json\.\d+\.new$/
  for (const name of readdirSync(folder, { recursive: isResumed, encoding: 'utf8' }))
    if (draft.test(name)) rmSync(join(folder, name), { force: true })
}

/** Deletes the temporary files that a killed `writeWhole` has left for one file. */
export function removeDraftsOf(file: string): void {
  const folder = dirname(file)
  for (const name of existsSync(folder) ? readdirSync(folder) : [])
    if (/^(.*)\.\d+\.new$/.exec(name)?.[1] === basename(file)) rmSync(join(folder, name), { force: true })
}
