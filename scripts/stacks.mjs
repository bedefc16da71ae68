// Frameworks for the tests of the client, from npm into .tranca/tools. They take hundreds of MB, so they are no
// development dependencies. Run by itself, this prints their folder: node scripts/stacks.mjs [vendure | nextjs]
import { join } from 'node:path'
import { provideLockedPackages } from './locked-packages.mjs'
import { home, say } from './prepare.mjs'

/** By their folders in packages/client/test. */
const sets = {
  stacks: 'Prisma, Drizzle, Kysely, TypeORM and MikroORM',
  vendure: 'Vendure and NestJS',
  nextjs: 'Next.js',
}

/** @returns the folder that has `node_modules`; undefined, after a message, if they cannot be installed */
export function provideStacks(name = 'stacks') {
  if (!Object.hasOwn(sets, name)) return void say(`${name}: expected one of ${Object.keys(sets).join(', ')}`)
  return provideLockedPackages(name, join(home, 'packages', 'client', 'test', name), sets[name])
}

if (import.meta.main) {
  const folder = provideStacks(process.argv[2])
  if (folder === undefined) process.exit(69)
  console.log(folder)
}
