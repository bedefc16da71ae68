import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { writeWhole } from '@tranca/certificates'
import { takeProcessLock } from '@tranca/tool'
import { z } from 'zod'
import { CliError } from '../../errors.ts'
import { SETUP_FILES } from '../../installed.ts'
import { languages } from '../../texts/index.ts'
import { hasData } from '../checks.ts'
import { syncFolder } from '../files.ts'
import { listOf, type SetupOptions } from '../options.ts'
import { digestOf, progressFile } from '../progress.ts'
import type { Report } from './decision.ts'
import { mayCreate } from './permission.ts'

const LOCK_MS = 300_000
const POLL_MS = 100
/** Matches the options that may differ between the machines, such as paths and devices. */
const OWN_OPTIONS = /File$|^(id|dir|data|tpm|interface|vendorKey|license|alarmCa)$/

const schemas = {
  /** The machine's name, id and shared key. They are kept after the set-up, so that it can admit other machines. */
  identity: z.object({ name: z.string(), machine: z.string(), key: z.string() }),
  /** The set-up that is still to be done. It is deleted once the machine is a member. */
  pending: z.object({
    options: z.custom<SetupOptions>((value) => typeof value === 'object' && value !== null),
    createUntilMs: z.number(),
    language: z.enum(languages),
    /** The host at which this machine listens for the other machines of the set-up. */
    host: z.string(),
    /** The member's data directory. */
    data: z.string(),
  }),
}

type Saved = { [Name in keyof typeof schemas]: z.infer<(typeof schemas)[Name]> }

/** The state of `tranca init --config`, in files beside node.yml that only their owner can read. */
export class SetupStore {
  readonly folder: string

  constructor(folder: string) {
    this.folder = folder
  }

  has(name: keyof Saved): boolean {
    return existsSync(this.#file(name))
  }

  read<Name extends keyof Saved>(name: Name): Saved[Name] | undefined {
    const file = this.#file(name)
    try {
      return schemas[name].parse(JSON.parse(readFileSync(file, 'utf8'))) as Saved[Name]
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ENOENT') return undefined
      // A parser's error is dropped, because it may quote the shared key.
      throw code === undefined ? new CliError('setupDamaged', `${file} is damaged`, { file }) : error
    }
  }

  /** Saves a part of the set-up's state. Returns true if its file has changed. */
  write<Name extends keyof Saved>(name: Name, value: Saved[Name]): boolean {
    const text = JSON.stringify(schemas[name].parse(value))
    if (JSON.stringify(this.read(name)) === text) return false
    writeWhole(this.#file(name), text, 0o600)
    syncFolder(this.folder)
    return true
  }

  endPending(): void {
    rmSync(this.#file('pending'), { force: true })
    syncFolder(this.folder)
  }

  isUnfinished(command: 'start' | 'join'): boolean {
    return existsSync(progressFile(this.folder, command))
  }

  get isConfigured(): boolean {
    return existsSync(join(this.folder, 'node.yml'))
  }

  get state(): Report['state'] {
    const [isCreating, isJoining] = [this.isUnfinished('start'), this.isUnfinished('join')]
    if (this.isConfigured) return isCreating || isJoining ? 'starting' : 'member'
    if (isCreating || isJoining) return isCreating ? 'creating' : 'joining'
    const pending = this.read('pending')
    return pending === undefined || hasData(pending.data) ? 'used' : 'empty'
  }

  report(nowMs: number): Report {
    const { machine, name } = this.read('identity')!
    const { createUntilMs = 0, options = {} } = this.read('pending') ?? {}
    const digests = Object.entries(options)
      .filter(([option]) => !OWN_OPTIONS.test(option))
      .map(([option, value]) => [option, digestOf(listOf(String(value)))])
    return {
      name,
      machine,
      state: this.state,
      mayCreate: mayCreate(createUntilMs, nowMs),
      options: Object.fromEntries(digests),
    }
  }

  /** Runs `work` under a file lock, so that a person's command and the set-up service take turns. */
  async locked<T>(work: () => Promise<T>): Promise<T> {
    for (const untilMs = performance.now() + LOCK_MS; ; await delay(POLL_MS)) {
      const lock = takeProcessLock(join(this.folder, 'setup.lock'))
      if (typeof lock !== 'number') return work().finally(() => lock.release())
      if (performance.now() >= untilMs) throw new CliError('setupBusy', 'another set-up runs', { pid: lock })
    }
  }

  #file(name: keyof Saved): string {
    return join(this.folder, SETUP_FILES[name])
  }
}
