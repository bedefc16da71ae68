import { performance } from 'node:perf_hooks'
import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { hashPassword, isPassword } from '../src/server/index.ts'
import { PasswordQueue } from '../src/server/password-queue.ts'

const stored = {
  // Release 0.6.0 made this hash with hash-wasm.
  'senha da versão 0.6':
    '$argon2id$v=19$m=19456,t=2,p=1$4WTPrQEUjMkNmaOeDNarYA$iaOYcAZnBm9ETmFDT3xZZMCgp/DDXhA2sfHxfFMh4ak',
  // The releases up to 0.3.0 used @node-rs/argon2, which made these hashes.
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

await t.test('a damaged hash is an error, and the next sign-in works', async (t) => {
  await t.rejects(isPassword('damaged', cheap.password), /stored hash of a password is damaged/)
  await t.rejects(isPassword(cheap.hash.replace('t=3', 't=0'), cheap.password), /passes/)
  t.equal(await isPassword(cheap.hash, cheap.password), true)
})

await t.test('tasks run one at a time, and a full queue refuses', async (t) => {
  const queue = new PasswordQueue(3)
  let running = 0
  const task = async () => {
    running++
    await setImmediate()
    return running--
  }
  const answers = Array.from({ length: 4 }, () => queue.run(task).catch((error) => error.code))
  t.strictSame(await Promise.all(answers), [1, 1, 1, 'busy'])
  t.equal(await queue.run(task), 1)
})
