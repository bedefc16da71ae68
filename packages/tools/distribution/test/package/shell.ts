import { execFile } from 'node:child_process'

export interface Result {
  readonly code: number
  readonly stdout: string
  /** Both streams. */
  readonly text: string
}

interface Options {
  readonly cwd?: string
  readonly env?: NodeJS.ProcessEnv
  readonly timeout?: number
}

/** Runs a program without input. One that is killed or does not start gets the code -1. */
export function execute(program: string, args: readonly string[], options: Options = {}): Promise<Result> {
  return new Promise((resolve) => {
    const all = { ...options, maxBuffer: 1 << 26, killSignal: 'SIGKILL' } as const
    const child = execFile(program, [...args], all, (error, stdout, stderr) => {
      const code = error === null ? 0 : typeof error.code === 'number' ? error.code : -1
      const ended = code === -1 ? `\n${error?.killed ? 'stopped at its time limit' : error?.message}` : ''
      resolve({ code, stdout, text: `${stdout}${stderr}${ended}` })
    })
    child.stdin?.end()
  })
}

/** Returns what the program printed. @throws Error with its output if it fails */
export async function succeed(program: string, args: readonly string[], options?: Options): Promise<string> {
  const { code, stdout, text } = await execute(program, args, options)
  if (code !== 0) throw new Error(`${program} ${args.join(' ')}: exit code ${code}\n${text}`)
  return stdout
}
