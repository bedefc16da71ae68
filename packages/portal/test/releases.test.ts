// Needs: vendor
// A backup that a release wrote: see scripts/releases/record-files.mjs.
import './kit/fresh-store.ts'
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { releasesWith } from '@tranca/tool/internal/releases'
import t from 'tap'
import { checkAudit } from '../src/audit.ts'
import { restoreStore } from '../src/store/store.ts'
import type { Tables } from '../src/store/tables.ts'

for (const { commit: release } of releasesWith('portal')) {
  const home = fileURLToPath(new URL(`../../testdata/releases/${release}/`, import.meta.url))

  await t.test(`a backup of ${release} is restored with every row, and its audit is whole`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'tranca-release-'))
    // Under root, PostgreSQL runs as another user.
    chmodSync(folder, 0o755)
    const store = await restoreStore(join(folder, 'store'), `${home}store.dump`)
    t.teardown(() => store.close().finally(() => rmSync(folder, { recursive: true, force: true })))
    const tables = JSON.parse(readFileSync(`${home}tables.json`, 'utf8')) as Record<keyof Tables, object[]>
    for (const [name, released] of Object.entries(tables)) {
      t.ok(released.length > 0, `${name} has rows`)
      const columns = Object.keys(released[0] ?? {})
      const found: object[] = await store.db
        .selectFrom(name as keyof Tables)
        .selectAll()
        .execute()
      const texts = (rows: object[]) =>
        rows.map((row) => JSON.stringify(columns.map((column) => Reflect.get(row, column)))).sort()
      t.strictSame(texts(found), texts(released), name)
    }
    const following = store.db.selectFrom('installations').select('id').where('hasWholeContract', '=', true)
    t.strictSame(await following.execute(), [], 'no installation begins to follow its contract')
    const { isWhole, lines } = await checkAudit(store.db)
    t.strictSame({ isWhole, lines }, { isWhole: true, lines: tables.audit.length })
  })
}
