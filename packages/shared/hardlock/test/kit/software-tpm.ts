import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { asNobody } from './nobody.ts'

const IMPORT = 0x156
/** In the public area of a secret: no policy, HMAC, SHA-1, and the size of what follows. */
const SHA1_SECRET = Buffer.from('0000000500040020', 'hex')
/** TPM_RC_HASH, of the second parameter. */
const WRONG_HASH = Buffer.from('80010000000a000002c3', 'hex')

/** Why there is no TPM in software here; undefined: there is. */
export function lackOfTpm(): string | undefined {
  return spawnSync('swtpm', ['--version']).error === undefined
    ? undefined
    : 'swtpm is not installed: scripts/system-packages.sh'
}

/** A TPM 2.0 in software, as a process: Debian's swtpm. */
export class SoftwareTpm {
  readonly socket: string
  readonly #folder: string
  #process: ChildProcess | undefined

  constructor() {
    this.#folder = mkdtempSync(join(tmpdir(), 'tranca-tpm-'))
    this.socket = join(this.#folder, 'tpm.sock')
  }

  /** Where a virtual machine takes it over. */
  get control(): string {
    return `${this.socket}.ctrl`
  }

  /**
   * Resolves when it can be connected to. Its keys are those of the start before.
   *
   * @param options.forMachine a virtual machine brings its own way for commands, and starts it up itself
   */
  async start({ forMachine = false } = {}): Promise<void> {
    rmSync(this.socket, { force: true })
    this.#process = spawn(
      'swtpm',
      [
        'socket',
        '--tpm2',
        ...['--tpmstate', `dir=${this.#folder}`],
        // Where other programs expect it.
        ...['--ctrl', `type=unixio,path=${this.control}`],
        ...(forMachine ? [] : ['--server', `type=unixio,path=${this.socket}`]),
        ...(forMachine ? [] : ['--flags', 'not-need-init,startup-clear']),
      ],
      { stdio: 'ignore' },
    )
    // The socket's file is there a moment before anybody listens.
    while (!(await connects(forMachine ? this.control : this.socket))) {
      if (this.#process.exitCode !== null) throw new Error(`swtpm ended with ${this.#process.exitCode}`)
      await pause(5)
    }
  }

  /** As one that is taken out: it answers nobody. */
  async stop(): Promise<void> {
    const process = this.#process
    this.#process = undefined
    if (!process || process.exitCode !== null) return
    const ended = once(process, 'exit')
    process.kill('SIGKILL')
    await ended
    rmSync(this.socket, { force: true })
  }

  /** Another TPM at the same place, as after a virtual machine got a new one. */
  async replace(): Promise<void> {
    await this.stop()
    rmSync(join(this.#folder, 'tpm2-00.permall'))
    await this.start()
  }

  /**
   * Another socket of this TPM, at which it imports no secret for SHA-1, as one without that algorithm. Debian's swtpm
   * cannot be told to.
   */
  async withoutSha1(): Promise<string> {
    const path = `${this.socket}.modern`
    const server = createServer((outer) => {
      const inner = connect(this.socket)
      outer.on('data', (command: Buffer) => {
        const isSha1 = command.readUInt32BE(6) === IMPORT && command.includes(SHA1_SECRET)
        if (isSha1) outer.write(WRONG_HASH)
        else inner.write(command)
      })
      outer.on('error', () => undefined).on('close', () => inner.destroy())
      inner.on('error', () => outer.destroy()).pipe(outer)
    })
    await once(server.listen(path).unref(), 'listening')
    return path
  }

  /** From now on this process may not use it, or may again. */
  forbid(forbidden: boolean): void {
    asNobody(this.socket, forbidden)
  }

  hang(hangs: boolean): void {
    this.#process?.kill(hangs ? 'SIGSTOP' : 'SIGCONT')
  }

  async destroy(): Promise<void> {
    this.hang(false)
    await this.stop()
    rmSync(this.#folder, { recursive: true, force: true })
  }
}

function connects(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => socket.end())
    socket.on('error', () => resolve(false))
    socket.on('close', (failed) => resolve(!failed))
  })
}
