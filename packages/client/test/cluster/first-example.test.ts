// Needs: cluster
// The example of the project's README, with its commands. Only the ports differ.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { openPlan } from '@tranca/dev-cluster'
import { type Manual, trySample } from '@tranca/tool/last-manual'
import t from 'tap'

const root = fileURLToPath(new URL('../../../../../', import.meta.url))
const program = readFileSync(join(root, 'packages/client/example/invoice.mjs'), 'utf8')
const DEV = 'dev --hardlock soft'

await t.test('both languages show the program and its commands', async (t) => {
  for (const page of ['README.md', 'README.pt-BR.md']) {
    const text = readFileSync(join(root, page), 'utf8')
    t.ok(text.includes(`\`\`\`js\n${program}\`\`\``), page)
    t.match(
      text,
      new RegExp(`^npx tranca ${DEV} .*\nnode packages/client/example/invoice.mjs .*invoice 0{8}1$`, 'm'),
    )
  }
})

const exampleOf = (manual: Manual) => /```js\n(.*?)```/s.exec(manual('README.md'))?.[1]

// Each run stores the next invoice.
await trySample(t, 'readme', exampleOf, async (t, program) => {
  const cwd = t.testdir()
  const directory = join(cwd, '.tranca', 'dev')
  await openPlan({ directory, members: 3, fresh: false, ports: 'free', hosts: undefined })
  const args = [join(root, 'packages/cli/bin/tranca.js'), ...DEV.split(' '), '-o', 'json']
  const dev = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] })
  const ended = once(dev, 'close')
  t.teardown(async () => {
    dev.kill('SIGINT')
    await ended
  })
  let said = ''
  for await (const text of dev.stdout.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
    said += text
    if (said.endsWith('}\n')) break
  }
  writeFileSync(join(cwd, 'invoice.mjs'), program.replace('127.0.0.1:5555', JSON.parse(said).addresses[0]))
  for (const number of ['000000001', '000000002']) {
    const printed = await promisify(execFile)(process.execPath, ['invoice.mjs'], { cwd })
    t.strictSame({ ...printed }, { stdout: `invoice ${number}\n`, stderr: '' })
  }
})
