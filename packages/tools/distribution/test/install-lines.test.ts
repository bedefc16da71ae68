import { join } from 'node:path'
import { stepsOf } from '@tranca/testbed/transcript'
import t from 'tap'
import {
  debianLines,
  firstHourPages,
  installLinesOf,
  installPages,
  readPages,
  recipesOf,
} from './install/pages.ts'

const home = join(import.meta.dirname, '../../../../..')

/** A page about upgrades names the package of a later version. */
const withoutVersion = (line: string) => line.replace(/_\d+\.\d+\.\d+_/, '_VERSION_')

t.test('test:install or test:package runs every install line of the docs', async (t) => {
  const pages = readPages(home)
  const commands = [
    ...pages
      .flatMap(([page, text]) => recipesOf(page, text))
      .flatMap(({ commands }) => commands.map(({ line }) => line)),
    ...[...installPages, ...firstHourPages].flatMap((page) =>
      stepsOf(join(home, page)).map(({ command }) => command),
    ),
    ...debianLines(home),
  ]
  const run = new Set(commands.flatMap(installLinesOf).map(withoutVersion))
  const notRun = pages.flatMap(([page, text]) =>
    installLinesOf(text)
      .filter((line) => !run.has(withoutVersion(line)))
      .map((line) => `${page}: ${line}`),
  )
  t.strictSame(notRun, [], 'put such a line into a console block of docs/install.md, or remove it')
})

t.test('the README of each library installs it and runs its first program', async (t) => {
  const readmes = readPages(home).filter(([page]) =>
    /^packages\/(client|client-python|client-java|client-dotnet|raft-ts)\/README/.test(page),
  )
  t.ok(readmes.length >= 5)
  t.strictSame(
    readmes.filter(([page, text]) => recipesOf(page, text).length === 0).map(([page]) => page),
    [],
  )
})

t.test('install lines are found in blocks and in prose', async (t) => {
  const text = [
    'Run `npm install ./a.tgz`, or `mvn install` here. `npm ci` and `tranca key install a.json` are no such lines.',
    '$ python3 -m venv .venv && .venv/bin/pip install ./a.whl',
    '# apt-get install -y ./a.deb   # as root',
  ].join('\n')
  t.strictSame(installLinesOf(text), [
    'npm install ./a.tgz',
    'mvn install',
    'pip install ./a.whl',
    'apt-get install -y ./a.deb',
  ])
})

t.test('a recipe has the first program of its language, and what it prints', async (t) => {
  const block = (language: string, text: string) => `\`\`\`${language}\n${text}\n\`\`\`\n`
  const install = block('console', '$ npm install a')
  const text =
    block('ts', 'first') +
    block('ts', 'second') +
    install +
    block('console', '$ npm install b\n$ node example.mjs\nhello')
  t.strictSame(recipesOf('README.md', text), [
    {
      place: 'README.md:10',
      commands: [
        { line: 'npm install b', output: [] },
        { line: 'node example.mjs', output: ['hello'], program: { file: 'example.mjs', text: 'first\n' } },
      ],
    },
  ])
})
