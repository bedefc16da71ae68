import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Level } from 'level'
import t from 'tap'
import { levelStores } from '../src/level-stores.ts'

t.test('a table with any damaged byte is refused in words: LevelDB would abort the process', async (t) => {
  const folder = t.testdir()
  const database = new Level<string, string>(folder)
  for (let at = 0; at < 2_000; at++) await database.put(`key ${at}`, `${at}`.repeat(20))
  await database.close()
  // An opening makes a table of what the log holds.
  await database.open()
  await database.close()
  const names = (await readdir(folder)).filter((name) => name.endsWith('.ldb'))
  t.ok(names.length > 0)
  const stores = levelStores('/')
  const whole = await stores.open(folder, { create: false })
  await whole.close()

  const [name] = (await readdir(folder)).filter((one) => one.endsWith('.ldb'))
  const path = join(folder, name!)
  const bytes = await readFile(path)
  const footer = bytes.length - 48
  const anywhere = Array.from({ length: 200 }, (_, at) => Math.floor((at * footer) / 200))
  for (const at of [...anywhere, footer - 6, footer - 20, footer, bytes.length - 1]) {
    const flipped = Buffer.from(bytes)
    flipped[at] = flipped[at]! ^ 2
    await writeFile(path, flipped)
    await t.rejects(stores.open(folder, { create: false }), { code: 'LEDGER_DAMAGED' }, `byte ${at}`)
  }
  for (const size of [0, 47, 48, bytes.length - 1]) {
    await writeFile(path, bytes.subarray(0, size))
    await t.rejects(stores.open(folder, { create: false }), { code: 'LEDGER_DAMAGED' }, `cut to ${size}`)
  }
})
