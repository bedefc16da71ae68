// Needs: root
import { chownSync, lstatSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { run } from '../src/run.ts'
import { memoryIo } from './kit.ts'

/** Stands for the user that runs the node. */
const USER = 1

const skip = process.getuid?.() !== 0 && 'only root can make files for another user'

t.test('what root repairs, the node can open as its own user', { skip }, async (t) => {
  const dir = t.testdir()
  const file = join(dir, 'n1.yml')
  const member = `{ id: 1, name: n1, peer: '127.0.0.1:2', client: '127.0.0.1:1' }`
  const state = join(dir, 'state')
  mkdirSync(state)
  chownSync(state, USER, USER)
  writeFileSync(file, `cluster: erp\nid: 1\ndata: ${state}/data\nmembers: [${member}]\n`)
  for (const repaired of ['a new machine', 'a damaged directory']) {
    const io = memoryIo()
    t.equal(await run(['node', 'repair', '-c', file], io), 0, io.err())
    const names = readdirSync(state, { recursive: true, encoding: 'utf8' })
    t.ok(names.length > 5)
    t.same([...new Set(names.map((name) => lstatSync(join(state, name)).uid))], [USER], repaired)
  }
})
