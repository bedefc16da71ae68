/** A user's empty folder outside the repository, with the files of a release and a home folder of its own. */
import { execFile } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join, sep } from 'node:path'
import { npm } from '../../src/command.ts'

const COMMAND_MS_MAX = 900_000

export interface Project {
  readonly folder: string
  readonly env: NodeJS.ProcessEnv
}

let npmSettings: NodeJS.ProcessEnv | undefined

export function newProject(work: string, release: string): Project {
  const home = mkdtempSync(join(work, 'user-'))
  const folder = join(home, 'example')
  cpSync(release, folder, { recursive: true })
  const global = join(home, 'global')
  mkdirSync(join(global, 'lib'), { recursive: true })
  // The registry and the cache stay those of this machine.
  npmSettings ??= Object.fromEntries(
    ['cache', 'globalconfig', 'registry', 'userconfig'].map((name) => [
      `npm_config_${name}`,
      npm(['config', 'get', name], homedir()).trim(),
    ]),
  )
  // `npm run` has added its variables, and the repository's own `tranca`.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(npm_|TRANCA_|XDG_|INIT_CWD|LC_)/.test(name),
  )
  const path = process.env.PATH!.split(delimiter).filter((each) => !each.endsWith(`node_modules${sep}.bin`))
  const env = {
    ...Object.fromEntries(inherited),
    ...npmSettings,
    npm_config_prefix: global,
    npm_config_prefer_offline: 'true',
    npm_config_update_notifier: 'false',
    HOME: home,
    LANG: 'C.UTF-8',
    PATH: [join(global, 'bin'), ...path].join(delimiter),
    PIP_NO_INDEX: '1',
  }
  return { folder, env }
}

/** Runs a line in a shell, and returns its standard output. @throws Error with all that it printed */
export function shell({ env, folder }: Project, line: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { cwd: folder, env, timeout: COMMAND_MS_MAX, maxBuffer: 1 << 26 }
    const child = execFile('bash', ['-c', line], options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout)
      else reject(new Error(`${line}: ${error.signal ?? `exit code ${error.code}`}\n${stdout}${stderr}`))
    })
    child.stdin?.end()
  })
}
