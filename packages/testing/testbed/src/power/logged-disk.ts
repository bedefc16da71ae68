import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Random } from '@tranca/tool'
import type { Command } from '../network/command.ts'
import { entriesIn, readWrites, replay } from './write-log.ts'

const DISK_SIZE = 48 * 1024 * 1024
const LOG_SIZE = 2 * 1024 * 1024 * 1024
const POLL_MS = 10

/**
 * A disk with a real file system, whose every write and flush is on record. QEMU shows the disk as a file (FUSE), and
 * the kernel mounts that file. So a power cut can be played at any moment: only what the kernel has flushed is certain.
 */
export class LoggedDisk {
  readonly #command: Command
  readonly #folder: string
  readonly #mountPoint: string
  #daemon: ChildProcess | undefined
  #device: string | undefined
  #settledFlushes = 0

  private constructor(command: Command, folder: string, mountPoint: string) {
    this.#command = command
    this.#folder = folder
    this.#mountPoint = mountPoint
  }

  static async make(command: Command, folder: string, mountPoint: string): Promise<LoggedDisk> {
    mkdirSync(folder, { recursive: true })
    mkdirSync(mountPoint, { recursive: true })
    const disk = new LoggedDisk(command, folder, mountPoint)
    writeFileSync(disk.#image, '')
    truncateSync(disk.#image, DISK_SIZE)
    await command('mkfs.ext4', ['-q', '-F', disk.#image])
    try {
      await disk.plugIn()
    } catch (error) {
      await disk.remove()
      throw error
    }
    rmSync(join(mountPoint, 'lost+found'), { recursive: true })
    return disk
  }

  /** Mounts the disk as it is now. A new log begins. */
  async plugIn(): Promise<void> {
    this.#settledFlushes = 0
    await this.#copy(this.#image, this.#before)
    rmSync(this.#log, { force: true })
    writeFileSync(this.#log, '')
    truncateSync(this.#log, LOG_SIZE)
    writeFileSync(this.#shown, '')
    // The flushes of the system are on record; the files themselves need not survive this machine.
    const file = (name: string, path: string) =>
      `driver=file,node-name=${name},filename=${path},cache.no-flush=on`
    const options = [
      ...['--blockdev', file('data', this.#image), '--blockdev', file('log', this.#log)],
      ...['--blockdev', 'driver=blklogwrites,node-name=logged,file=data,log=log,log-sector-size=512'],
      ...['--export', `type=fuse,id=disk,node-name=logged,mountpoint=${this.#shown},writable=on`],
    ]
    const daemon = spawn('qemu-storage-daemon', options, { stdio: 'ignore' })
    // Where it is not installed, it never starts.
    await once(daemon, 'spawn')
    this.#daemon = daemon
    while (statSync(this.#shown).size === 0) {
      if (daemon.exitCode !== null) throw new Error('qemu-storage-daemon shows no disk')
      await delay(POLL_MS)
    }
    const device = (await this.#command('losetup', ['-f', '--show', this.#shown])).trim()
    try {
      await this.#command('mount', ['-t', 'ext4', device, this.#mountPoint])
    } catch (error) {
      await this.#command('losetup', ['-d', device])
      throw error
    }
    this.#device = device
  }

  /** The number of writes and flushes until now. */
  get moment(): number {
    return entriesIn(this.#log)
  }

  /** {@link afterFlush} shows no disk from before this call. */
  settled(): void {
    this.#settledFlushes = readWrites(this.#log, this.moment).length - 1
  }

  /** Takes the power away. Then the disk has what it had at that moment, and the log is kept. */
  async cut(moment: number, random: Random): Promise<void> {
    await this.#unplug()
    const parts = readWrites(this.#log, moment)
    await this.#restore(this.#image, parts.length - 1, parts, random)
  }

  /** Mounts the disk as a power cut after some flush would have left it. */
  async afterFlush(moment: number, random: Random, look: (folder: string) => Promise<void>): Promise<void> {
    const parts = readWrites(this.#log, moment)
    const image = join(this.#folder, 'earlier.img')
    const folder = join(this.#folder, 'earlier')
    mkdirSync(folder, { recursive: true })
    await this.#restore(image, random.integer(this.#settledFlushes, parts.length - 1), parts, random)
    await this.#command('mount', ['-o', 'loop', image, folder])
    try {
      await look(folder)
    } finally {
      await this.#command('umount', [folder])
      rmSync(image)
    }
  }

  async remove(): Promise<void> {
    await this.#unplug()
  }

  async #restore(
    image: string,
    flushes: number,
    parts: ReturnType<typeof readWrites>,
    random: Random,
  ): Promise<void> {
    await this.#copy(this.#before, image)
    replay({
      log: this.#log,
      image,
      flushed: parts.slice(0, flushes),
      rest: parts[flushes] ?? [],
      random,
    })
  }

  /** Most of a disk is empty, and need not be written. */
  async #copy(from: string, to: string): Promise<void> {
    await this.#command('cp', ['--sparse=always', from, to])
  }

  async #unplug(): Promise<void> {
    const [device, daemon] = [this.#device, this.#daemon]
    this.#device = undefined
    this.#daemon = undefined
    if (device !== undefined) {
      await this.#command('umount', [this.#mountPoint])
      await this.#command('losetup', ['-d', device])
    }
    if (daemon === undefined || daemon.exitCode !== null) return
    const ended = once(daemon, 'exit')
    daemon.kill('SIGTERM')
    await ended
  }

  get #image(): string {
    return join(this.#folder, 'disk.img')
  }

  /** As it was when the log began. */
  get #before(): string {
    return join(this.#folder, 'before.img')
  }

  get #log(): string {
    return join(this.#folder, 'writes.log')
  }

  get #shown(): string {
    return join(this.#folder, 'shown')
  }
}
