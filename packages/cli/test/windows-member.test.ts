// Needs: cluster
// May skip: needs Windows
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import t from 'tap'

t.setTimeout(800_000)

// Wine opens each file slowly. So the command line is in a few files there, and this test loads nothing of it.
const MAIN = fileURLToPath(new URL('../../bin/tranca.js', import.meta.url))

await t.test('the service asks a member through its standard input to reload, and to stop', async (t) => {
  const config = join(t.testdir(), 'node.yml')
  const members = '[{ id: 1, name: n1, peer: 127.0.0.1:31656, client: 127.0.0.1:31556 }]'
  writeFileSync(config, `cluster: erp\nid: 1\ndata: data\nmembers: ${members}\n`)
  const member = spawn(process.execPath, [MAIN, 'node', 'start', '-c', config, '--until-stdin-ends'])
  const ended = once(member, 'exit')
  let log = ''
  for await (const text of member.stdout.setEncoding('utf8')) {
    log += text
    if (text.includes('"msg":"serves"')) member.stdin.write('reload\n')
    if (text.includes('configuration read again')) member.stdin.end()
  }
  t.same(await ended, [0, null])
  t.match(log, /node stopped/)
})

await t.test(
  'a member is installed, serves, stops in order and is removed',
  { skip: process.platform !== 'win32' && 'needs Windows, or npm run test:windows' },
  async (t) => {
    const folder = t.testdir()
    const config = join(folder, 'node.yml')
    const members = '[{ id: 1, name: n1, peer: 127.0.0.1:31655, client: 127.0.0.1:31555 }]'
    writeFileSync(config, `cluster: erp\nid: 1\ndata: data\nmembers: ${members}\n`)
    const tranca = (...args: string[]) =>
      execFileSync(process.execPath, [MAIN, ...args], { encoding: 'utf8' })
    const log = join(folder, 'logs', 'tranca-test.log')
    const logged = async (text: string) => {
      while (!existsSync(log) || !readFileSync(log, 'utf8').includes(text)) await delay(200)
    }
    const name = ['--name', 'tranca-test']
    tranca('service', 'install', '--config', config, ...name)
    await logged('"msg":"serves"')
    t.match(tranca('service', 'status', ...name), 'running')
    t.match(tranca('status', '--addresses', '127.0.0.1:31555'), 'n1')
    tranca('service', 'remove', ...name)
    t.match(readFileSync(log, 'utf8'), /node stopped/)
    t.throws(() => tranca('service', 'status', ...name), 'there is none any more')
  },
)
