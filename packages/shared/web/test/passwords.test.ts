import { performance } from 'node:perf_hooks'
import { until } from '@tranca/tool/until'
import t from 'tap'
import { hashPassword, isPassword } from '../src/server/index.ts'
import { PasswordQueue } from '../src/server/password-queue.ts'

/** Made by @node-rs/argon2 2.2.1, which the releases up to 0.3.0 used. */
const stored = {
  'correct and long':
    '$argon2id$v=19$m=19456,t=2,p=1$6CbDz2hb4diZpu9e+INYPQ$wJMUzD+Re23Zrdig8wo/o9HQQHKvOqw6DLUVl1SsQYo',
  'ação é 🔒 ﬁm':
    '$argon2id$v=19$m=19456,t=2,p=1$97M5D1kJvNghIJs0LNJnBA$/ggAHBiffQghgmtTcUi7jFUOhqSnldPOT0W13ZPtlYc',
  'other cost': '$argon2id$v=19$m=64,t=3,p=2$CfKokiICMS/iOeolPiekMQ$pzb9O6EhL8GQ8XGDhzUo5vrCqiIRWIpe',
}
const cheap = { password: 'other cost', hash: stored['other cost'] }

await t.test('the hashes of earlier releases still work', async (t) => {
  for (const [password, hash] of Object.entries(stored))
    t.equal(await isPassword(hash, password.normalize('NFD')), true, password)
  t.equal(await isPassword(cheap.hash, 'other cosT'), false)
  t.equal(await isPassword(cheap.hash, ''), false)
  t.equal(await isPassword('', 'correct and long'), false)
})

await t.test('a new hash has the same form, and is computed outside the event loop', async (t) => {
  const before = performance.eventLoopUtilization()
  const hash = await hashPassword('correct and long')
  t.equal(await isPassword(hash, 'correct and long'), true)
  const { active, idle } = performance.eventLoopUtilization(before)
  t.ok(idle > active, `${idle} ms idle, ${active} ms active`)
  t.match(hash, /^\$argon2id\$v=19\$m=19456,t=2,p=1\$[\w+/]{22}\$[\w+/]{43}$/)
})

await t.test('each task gets its own answer, also after a damaged hash; a full queue refuses', async (t) => {
  const queue = new PasswordQueue({ waitingMax: 3, idleMs: 10_000 })
  const tasks = [{ ...cheap, hash: 'damaged' }, cheap, { ...cheap, password: 'wrong' }, cheap]
  const answers = tasks.map((task) => queue.run(task).catch((error) => error.code ?? error.message))
  t.strictSame(await Promise.all(answers), ['Argon2: Invalid hash', true, false, 'busy'])
  t.equal(await queue.run(cheap), true)
})

await t.test('an idle thread ends, and the next task starts another', async (t) => {
  const queue = new PasswordQueue({ waitingMax: 1, idleMs: 1 })
  await queue.run(cheap)
  t.equal(queue.hasThread, true)
  await until('the thread has ended', () => !queue.hasThread)
  t.equal(await queue.run(cheap), true)
})
