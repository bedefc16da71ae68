import { spawnSync } from 'node:child_process'

/** This machine lacks a program that a package is made with. The message says how to get it. */
export class MissingToolError extends Error {}

export function succeeds(program: string, args: readonly string[]): boolean {
  return spawnSync(program, args, { stdio: 'ignore' }).status === 0
}

/** Runs the npm that started this process, if there is one: on Windows, `npm` is not a program. */
export function npm(args: readonly string[], cwd: string): string {
  const script = process.env.npm_execpath
  return script?.endsWith('npm-cli.js')
    ? output(process.execPath, [script, ...args], cwd)
    : output('npm', args, cwd)
}

/** Runs a program and returns what it printed. @throws Error with what it said when it fails */
export function output(program: string, args: readonly string[], cwd?: string, env = process.env): string {
  const ran = spawnSync(program, args, {
    cwd,
    env,
    encoding: 'utf8',
    maxBuffer: 1 << 28,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  if (ran.status === 0) return ran.stdout
  const why = ran.error?.message ?? (`${ran.stdout}${ran.stderr}`.trim() || `exit code ${ran.status}`)
  throw new Error(`${program} ${args.join(' ')}: ${why}`)
}
