/**
 * `npm run test:install`: makes a release, and installs it as the docs say, each time in an empty folder outside the
 * repository. The lines for root are run by `npm run test:package`.
 */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Postgres } from '@tranca/testbed/postgres'
import { missingLine } from '@tranca/testbed/transcript'
import { runTool, UsageError } from '@tranca/tool'
import { versionOf } from '../../src/version.ts'
import { type DevCluster, startDev, tryTranca } from './dev-cluster.ts'
import { tryNewVersion } from './new-version.ts'
import { compileAgainstClient, lintTarball, tryLicenseKey, tryTogether } from './npm-packages.ts'
import { openOldBackup, tryServerModules } from './old-backup.ts'
import { type Recipe, readPages, recipesOf } from './pages.ts'
import { newProject, type Project, shell } from './project.ts'
import { tryReference } from './reference.ts'
import { prepareDotnet, prepareJava } from './registries.ts'

const home = join(import.meta.dirname, '../../../../../..')
const usage = `npm run test:install -- [--release FOLDER] [--short] [WORD...]
  Needs the npm registry, micromamba, and scripts/system-packages.sh install
  The git URL and the new version are tried with the last commit.
  --release FOLDER   a release that was made before (npm run release)
  --short            without the installation from git, which builds everything
  WORD               only the checks whose name has one of these words`

interface Check {
  readonly name: string
  run(): unknown
}

/** What the checks share. */
class Trial {
  readonly work = mkdtempSync(join(tmpdir(), 'tranca-install-'))
  readonly release: string
  #installed: Promise<Project> | undefined

  constructor(release: string | undefined) {
    this.release = resolve(release ?? join(this.work, 'release'))
  }

  newProject(): Project {
    return newProject(this.work, this.release)
  }

  /** Starts an empty `tranca dev` from the tarball. Each example needs its own, because all draw the first invoice. */
  async newCluster(): Promise<DevCluster> {
    this.#installed ??= (async () => {
      const project = this.newProject()
      await shell(project, `npm install ./tranca-${versionOf(home)}.tgz`)
      return project
    })()
    return startDev(await this.#installed, [
      '--hardlock',
      'soft',
      '--dir',
      mkdtempSync(join(this.work, 'dev-')),
    ])
  }

  close(): void {
    rmSync(this.work, { recursive: true, force: true })
  }
}

async function follow({ commands }: Recipe, trial: Trial): Promise<void> {
  const project = trial.newProject()
  const has = (pattern: RegExp) => commands.some(({ line }) => pattern.test(line))
  if (has(/^(java|mvn) /)) prepareJava(project)
  if (has(/^dotnet /)) prepareDotnet(project, home)
  for (const { line, output, program } of commands) {
    const printed = await (program === undefined
      ? shell(
          project,
          line.replace('file:///path/to/tranca', () => `'${pathToFileURL(home).href}'`),
        )
      : runProgram(project, line, program, trial))
    const missing = missingLine({ output }, printed)
    if (missing !== undefined) throw new Error(`${line}\nexpected: ${missing}\nprinted:\n${printed}`)
  }
  if (has(/^npx tranca /)) {
    await tryTranca(project)
    await openOldBackup(project, home, 'npx tranca')
  }
  if (has(/^npm install .*tranca-license-key-/)) await tryLicenseKey(project, home)
  if (has(/^npm install .*tranca-client-/)) await compileAgainstClient(project, home)
}

/** Runs an example with an empty database and cluster. Only its ports are changed. */
async function runProgram(
  project: Project,
  line: string,
  { file, text }: { file: string; text: string },
  trial: Trial,
): Promise<string> {
  const { addresses, http, close } = await trial.newCluster()
  const postgres = await Postgres.open()
  try {
    await postgres.query('CREATE DATABASE erp')
    await postgres.query("ALTER USER erp PASSWORD 'erp'")
    const { port } = postgres.address
    const program = text
      .replace(/127\.0\.0\.1:555([5-7])\b/g, (_, last) => addresses[Number(last) - 5]!)
      .replaceAll('http://127.0.0.1:8080', http)
      .replace(/\b5432\b/g, `${port}`)
    writeFileSync(join(project.folder, file), program)
    const database = {
      PGPASSWORD: 'erp',
      PGDATABASE: 'erp',
      DATABASE_URL: `postgres://erp:erp@127.0.0.1:${port}/erp`,
    }
    return await shell({ ...project, env: { ...project.env, ...postgres.env, ...database } }, line)
  } finally {
    await Promise.all([postgres.close(), close()])
  }
}

function checksOf(trial: Trial): Check[] {
  // A translation often has the same commands and program as its original.
  const recipes = new Map<string, Recipe>()
  for (const recipe of readPages(home).flatMap(([page, text]) => recipesOf(page, text))) {
    const key = JSON.stringify(recipe.commands)
    if (!recipes.has(key)) recipes.set(key, recipe)
  }
  const tarballs = readdirSync(trial.release).filter((name) => name.endsWith('.tgz'))
  return [
    ...[...recipes.values()].map((recipe) => ({
      name: `${recipe.place}: ${recipe.commands[0]!.line}`,
      run: () => follow(recipe, trial),
    })),
    ...tarballs.map((tarball) => ({
      name: `publint and attw: ${tarball}`,
      run: () => lintTarball(trial.newProject(), home, tarball),
    })),
    { name: 'the four npm packages in one project', run: () => tryTogether(trial.newProject()) },
    {
      name: 'the modules for servers open an old backup',
      run: () => tryServerModules(trial.newProject(), home),
    },
    { name: 'the API reference', run: () => tryReference(trial.newProject()) },
    { name: 'a new version through lerna', run: () => tryNewVersion(home, join(trial.work, 'clone')) },
  ]
}

/** Returns the number of failures. */
async function runInTurn(checks: readonly Check[]): Promise<number> {
  let failures = 0
  for (const { name, run } of checks) {
    const startedMs = performance.now()
    try {
      await run()
      console.log(`ok     ${name} (${Math.round((performance.now() - startedMs) / 1000)} s)`)
    } catch (error) {
      failures += 1
      console.log(`not ok ${name}\n${(error as Error).message.replace(/^/gm, '       ')}`)
    }
  }
  return failures
}

await runTool({
  name: 'test:install',
  usage,
  options: { release: { type: 'string' }, short: { type: 'boolean' } },
  takesNames: true,
  async run({ release, short }, words) {
    const trial = new Trial(release)
    try {
      if (release === undefined) {
        const command = `npm run --silent release -- --out '${trial.release}' npm python java dotnet reference`
        console.log(await shell({ folder: home, env: { ...process.env, TRANCA_PREPARED: '1' } }, command))
      }
      // The installation from git takes about as long as all others, so it runs beside them.
      const isLong = ({ name }: Check) => name.includes('git+')
      const checks = checksOf(trial)
        .filter((check) => !(short && isLong(check)))
        .filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)))
      if (checks.length === 0) throw new UsageError(`no check has ${words.join(' or ')} in its name`)
      const groups = [checks.filter(isLong), checks.filter((check) => !isLong(check))]
      const failures = (await Promise.all(groups.map(runInTurn))).reduce((sum, count) => sum + count)
      console.log(`${checks.length - failures} passed, ${failures} failed`)
      return failures === 0 ? 0 : 1
    } finally {
      trial.close()
    }
  },
})
