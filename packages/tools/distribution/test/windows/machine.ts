import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { output } from '../../src/command.ts'

const WINE = join(import.meta.dirname, '../../../../../../scripts/wine.sh')
const COMMAND_MS = 300_000
const KEEP_ALIVE = join(import.meta.dirname, '../../../../../../scripts/wine-keep-alive.mjs')
const STAND_INS = join(import.meta.dirname, '../../../test/windows')
const VARIABLES = 'HKLM\\SYSTEM\\CurrentControlSet\\Control\\Session Manager\\Environment'

/** A Windows under Wine, with its own drive C:, registry and service manager. Commands run in C:\Install. */
export class WindowsMachine {
  readonly name: string
  readonly #folder: string
  #commands = 0

  constructor(work: string, name: string) {
    this.name = name
    this.#folder = join(work, name)
  }

  /** Where Linux finds a path of drive C:. */
  path(...below: string[]): string {
    return join(this.#folder, 'system', 'drive_c', ...below)
  }

  get log(): string {
    const file = this.path('ProgramData/Tranca/logs/tranca.log')
    return existsSync(file) ? readFileSync(file, 'utf8') : ''
  }

  /** Wine has no PowerShell for install.ps1, so this puts the unpacked archive where that would. */
  async install(unpacked: string): Promise<void> {
    mkdirSync(this.path('Install'), { recursive: true })
    await this.run('winecfg.exe', '-v', 'win10')
    symlinkSync(unpacked, this.path('Program Files/Tranca'))
    for (const name of ['icacls', 'sc', 'schtasks']) {
      const program = this.path(`windows/system32/${name}.exe`)
      rmSync(program)
      output('x86_64-w64-mingw32-gcc', ['-Wall', '-Werror', '-o', program, join(STAND_INS, `${name}.c`)])
    }
    const value = ['/v', 'NODE_OPTIONS', '/d', `--import=file:///Z:${KEEP_ALIVE}`]
    await this.run('reg.exe', 'add', VARIABLES, ...value, '/f')
  }

  tranca(...args: string[]): Promise<string> {
    return this.run('cmd.exe', '/c', 'call', 'C:\\Program Files\\Tranca\\tranca.cmd', ...args)
  }

  async json<T>(...args: string[]): Promise<T> {
    return JSON.parse(await this.tranca(...args, '-o', 'json')) as T
  }

  /** Returns the standard output. @throws Error with all output if the program fails */
  async run(...command: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.#spawn('wine64', command)
    if (code === 0) return stdout
    throw new Error(`${this.name}: ${command.join(' ')}: exit code ${code}\n${stdout}${stderr}`)
  }

  /** Kills all processes of this machine. The next command boots it, and that starts its services. */
  async powerOff(): Promise<void> {
    if (!existsSync(this.path())) return
    await this.#spawn('wineserver', ['-k'])
    await this.#spawn('wineserver', ['-w'])
  }

  /** Replaces the machine by a new one that has only the program and C:\Install. */
  async lose(): Promise<void> {
    await this.tranca('service', 'remove')
    await this.powerOff()
    rmSync(this.path('ProgramData/Tranca'), { recursive: true })
  }

  /** Wine's programs cannot use a pipe of Linux, so the output goes into files. */
  async #spawn(program: string, args: readonly string[]) {
    const number = ++this.#commands
    const files = ['out', 'err'].map((kind) => join(this.#folder, `${number}.${kind}`))
    const outputs = files.map((file) => openSync(file, 'w'))
    const child = spawn(WINE, [program, ...args], {
      cwd: this.path('Install'),
      env: {
        PATH: process.env.PATH,
        WINEPREFIX: join(this.#folder, 'system'),
        WINEDEBUG: '-all',
        WINEDLLOVERRIDES: 'icacls.exe,sc.exe,schtasks.exe=n,b',
      },
      stdio: ['ignore', ...outputs],
      timeout: COMMAND_MS,
      killSignal: 'SIGKILL',
    })
    for (const output of outputs) closeSync(output)
    const [code] = (await once(child, 'close')) as [number | null]
    const [stdout = '', stderr = ''] = files.map((file) => readFileSync(file, 'utf8'))
    return { code, stdout, stderr }
  }
}
