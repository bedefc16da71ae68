// Needs: time
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { run } from '../src/run.ts'
import { memoryIo } from './kit.ts'

t.test('without --config, a repair names the member and asks first', async (t) => {
  const folder = t.testdir({ state: {} })
  const file = join(folder, 'node.yml')
  const member = `{ id: 2, name: n2, peer: '127.0.0.1:2', client: '127.0.0.1:1' }`
  writeFileSync(file, `cluster: erp\nid: 2\ndata: ${join(folder, 'state', 'data')}\nmembers: [${member}]\n`)
  const repair = async (args: string[], answer?: string) => {
    const io = memoryIo({ TRANCA_CONNECTION: join(folder, 'connection.json') })
    const code = await run(['node', 'repair', ...args], answer ? { ...io, ask: async () => answer } : io)
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    return { code, said: io.err(), directories: files.filter((name) => name.endsWith('superblock')).length }
  }
  t.match(await repair(['--config', file]), { code: 0, directories: 1 }, 'a script is not asked')
  t.match(await repair([]), { code: 2, said: /This machine is n2\..*--yes/s, directories: 1 })
  t.match(await repair([], 'n'), { code: 2, directories: 1 })
  t.match(await repair([], 'y'), { code: 0, directories: 2 })
  t.match(await repair(['--yes']), { code: 0, directories: 3 })
})
