import { randomBytes } from 'node:crypto'
import { chmod, mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { softDriver } from '../src/soft/driver.ts'
import { formatToken, parseToken, type SoftToken } from '../src/soft/token.ts'
import { conformance, failsWith, hmac } from './kit/conformance.ts'

async function makeFolder(t: Test): Promise<{ folder: string; file: string; token: SoftToken }> {
  const folder = await mkdtemp(join(tmpdir(), 'tranca-soft-'))
  t.teardown(() => rm(folder, { recursive: true, force: true }))
  const token = { serial: 'soft-n1', family: randomBytes(20), device: randomBytes(20) }
  const file = join(folder, 'n1.hardlock')
  await writeFile(file, formatToken(token), { mode: 0o600 })
  return { folder, file, token }
}

const allowed = () => ({ allowed: true })

await t.test('conformance', (t) =>
  conformance(t, async (t) => {
    const { folder, file, token } = await makeFolder(t)
    return {
      driver: softDriver({ folder, permission: allowed }),
      serial: token.serial,
      expected: (challenge, secret) => hmac(token[secret], challenge),
      unplug: () => rename(file, `${file}.away`),
      replug: () => rename(`${file}.away`, file),
      forbid: (forbidden) => chmod(file, forbidden ? 0o644 : 0o600),
      async reprogram(has) {
        const { serial, family, device } = JSON.parse(formatToken(token))
        const secrets = {
          ...(has.includes('family') && { family }),
          ...(has.includes('device') && { device }),
        }
        await writeFile(file, JSON.stringify({ format: 1, serial, ...secrets }))
      },
    }
  }),
)

await t.test('works only while the license key in force allows it', async (t) => {
  const { folder, token } = await makeFolder(t)
  let permission: { allowed: boolean } | undefined
  const driver = softDriver({ folder, permission: () => permission })
  await failsWith(t, driver.open(token.serial), 'NOT_ALLOWED')
  permission = { allowed: false }
  await failsWith(t, driver.open(token.serial), 'NOT_ALLOWED')
  permission = { allowed: true }
  const hardlock = await driver.open(token.serial)
  await hardlock.challenge(randomBytes(32), 'family')
  permission = { allowed: false }
  await failsWith(t, hardlock.challenge(randomBytes(32), 'family'), 'NOT_ALLOWED')
  await hardlock.close()
})

await t.test('a file that others may read is refused', async (t) => {
  const { folder, file, token } = await makeFolder(t)
  await chmod(file, 0o660)
  await (await softDriver({ folder, permission: allowed }).open(token.serial)).close()
  await chmod(file, 0o644)
  await failsWith(t, softDriver({ folder, permission: allowed }).open(token.serial), 'NO_PERMISSION')
})

await t.test('a file in the place of another is no longer that device', async (t) => {
  const { folder, file, token } = await makeFolder(t)
  const hardlock = await softDriver({ folder, permission: allowed }).open(token.serial)
  await writeFile(file, formatToken({ ...token, serial: 'soft-n2' }))
  await failsWith(t, hardlock.present(), 'LOST')
  await hardlock.close()
})

await t.test('a folder that is not there holds nothing', async (t) => {
  const { folder } = await makeFolder(t)
  t.same(await softDriver({ folder: join(folder, 'none'), permission: allowed }).enumerate(), [])
})

await t.test('a damaged file is refused by its field, and what it holds is not shown', async (t) => {
  const secret = 'ab'.repeat(20)
  const good = { format: 1, serial: 'soft-n1', family: secret, device: secret }
  t.same(parseToken(JSON.stringify(good), 'f').serial, 'soft-n1')
  const cases: [unknown, RegExp][] = [
    ['not json', /expected JSON/],
    [null, /expected an object/],
    [{ ...good, format: 2 }, /'format'/],
    [{ ...good, serial: '../n1' }, /'serial'/],
    [{ ...good, family: secret.slice(2) }, /'family'/],
    [{ ...good, device: `${secret}\n` }, /'device'/],
    [{ ...good, device: 7 }, /'device'/],
  ]
  for (const [value, message] of cases) {
    const text = typeof value === 'string' ? value : JSON.stringify(value)
    t.throws(() => parseToken(text, 'f'), { code: 'FILE_DAMAGED', message })
    try {
      parseToken(text, 'f')
    } catch (error) {
      t.notMatch((error as Error).message, secret.slice(0, 8))
    }
  }
})
