// npm run lint:python: ruff checks the Python files, and mypy checks the types of those that are no tests.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { provide } from './conda-packages.mjs'
import { foreground, home } from './prepare.mjs'

/** These files are older than the checks, and have no type annotations. The list only gets shorter. */
const unchecked = [
  /^packages\/testing\/testbed\/src\/(address\/(observer|standing_client)|network\/delay)\.py$/,
  /^packages\/client-python\/test\/(driver|unit_test)\.py$/,
  /^packages\/client-python\/tranca\/_(_init__|contract|line|msgpack|schema|search|session|undo)\.py$/,
  /^packages\/client-python\/tranca\/(client|cores|errors|owner|watch)\.py$/,
  /^packages\/shared\/hardlock\/test\/hardware\/mocked-usb\.py$/,
]

const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '*.py']
const files = execFileSync('git', listing, { cwd: home, encoding: 'utf8' })
  .split('\0')
  .filter((file) => file !== '' && existsSync(join(home, file)))
  .filter((file) => !unchecked.some((pattern) => pattern.test(file)))

const checks = {
  ruff: {
    options: [
      'check',
      '--isolated',
      '--no-cache',
      '--target-version=py39',

      '--select=E4,E7,E9,F,W,B',
    ],
    files,
  },
  mypy: {
    options: [
      `--cache-dir=${join(home, '.tranca', 'mypy')}`,
      '--disallow-untyped-defs',
      '--warn-unused-ignores',
      // Neither the older files nor Tryton and the database drivers have types.
      '--follow-imports=silent',
      '--ignore-missing-imports',
      // Our folder `odoo` is not Odoo's package.
      '--no-namespace-packages',
    ],
    files: files.filter((file) => !/\/(test|testdata)\//.test(file)),
  },
}

let failed = 0
for (const [program, { options, files }] of Object.entries(checks)) {
  console.log(`${program}: ${files.length} files`)
  // Without a file, ruff would check the whole folder.
  if (files.length === 0) continue
  if (provide(program) === undefined || (await foreground(program, [...options, ...files])) !== 0) failed++
}
console.log(`${Object.keys(checks).length - failed} passed, ${failed} failed`)
process.exitCode = failed === 0 ? 0 : 1
