// npm run generate: writes every file that is made from other sources. .gitattributes lists them, and tests compare them.
import { spawnSync } from 'node:child_process'
import { home, say } from './prepare.mjs'
import { prepareQuickly } from './prepare-quickly.mjs'

const generators = [
  ['packages/shared/protocol/dist/test/kit/files.js', 'docs'],
  ['packages/shared/protocol/dist/test/kit/files.js', 'golden'],
  ...['advpl', 'dotnet', 'java', 'python'].map((name) => [`packages/client-${name}/dist/test/contract.js`]),
  ['packages/cli/dist/test/commands-page.js'],
  ['packages/server/health/dist/test/findings-page/pages.js'],
  ['packages/testing/testbed/dist/src/erp/careless/differences-main.js'],
  // With TRANCA_UPDATE, these tests write the tables of checks, limits and packages, and the libraries' constants.
  ['packages/client/dist/test/tuning.test.js'],
  ['packages/tools/distribution/dist/test/table-of-checks.test.js'],
  ['packages/server/node/dist/test/limits-page.test.js'],
  ['packages/shared/tool/dist/test/structure.test.js'],
]

await prepareQuickly(generators.map(([program]) => program))
for (const args of generators) {
  const env = { ...process.env, TRANCA_UPDATE: '1' }
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: home, env, encoding: 'utf8' })
  say(`${status === 0 ? 'done  ' : 'FAILED'} ${args.join(' ')}`)
  if (status === 0) continue
  say(`${stdout}${stderr}`)
  process.exitCode = 1
}
