// Frameworks for the tests of the client, from npm into .tranca/tools. They take hundreds of MB, so they are no
// development dependencies. Run by itself, this prints their folder: node scripts/stacks.mjs [vendure]
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { home, isMain, say } from './prepare.mjs'

/** By their folders in packages/client/test. */
const sets = { stacks: 'Prisma, Drizzle, Kysely, TypeORM and MikroORM', vendure: 'Vendure and NestJS' }

/** @returns the folder that has `node_modules`; undefined, after a message, if they cannot be installed */
export function provideStacks(name = 'stacks') {
  if (!Object.hasOwn(sets, name)) return void say(`${name}: expected one of ${Object.keys(sets).join(', ')}`)
  const source = join(home, 'packages', 'client', 'test', name)
  const hash = createHash('sha256').update(readFileSync(join(source, 'package-lock.json')))
  const folder = join(home, '.tranca', 'tools', `${name}-${hash.digest('hex').slice(0, 8)}`)
  const mark = join(folder, 'installed')
  if (existsSync(mark)) return folder
  say(`Installing ${sets[name]} from npm into .tranca/tools`)
  mkdirSync(folder, { recursive: true })
  for (const file of ['package.json', 'package-lock.json'])
    copyFileSync(join(source, file), join(folder, file))
  const args = ['ci', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error']
  const { status, error } = spawnSync('npm', args, { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] })
  if (status !== 0) return void say(`npm ci in ${folder}: ${error?.message ?? `exit code ${status}`}`)
  writeFileSync(mark, '')
  return folder
}

if (isMain(import.meta)) {
  const folder = provideStacks(process.argv[2])
  if (folder === undefined) process.exit(69)
  console.log(folder)
}
