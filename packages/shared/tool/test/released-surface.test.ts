// Needs: time, types
import { readdirSync } from 'node:fs'
import t from 'tap'
import { releasesWith } from '../src/releases.ts'
import { home } from './repository.ts'
import { missingFrom, recordedItems, records, scripts } from './surface-records.ts'

const { surfaceOf } = (await import(new URL('surface.mjs', scripts).href)) as {
  surfaceOf(checkout: string): Promise<string[]>
}
const { exportsOf } = (await import(new URL('surface-exports.mjs', scripts).href)) as {
  exportsOf(checkout: string): Iterable<string>
}

/** Items of the first release that the second one dropped, and that cannot come back. Add nothing here. */
const notKept = [
  // These types are the keys of tables that must be complete, so they have each operation once, under today's name. The
  // former names work wherever an operation is asked for.
  /^export @tranca\/protocol (CommandName|OperationName|Operations) =?license\.pool(Take|Give)?$/,
  // It was never on the wire; `Ledger#restriction` has it.
  /^export @tranca\/ledger ValidityView restriction$/,
  // The list of this project's own test bugs: each package has its part now.
  /^export @tranca\/mutants mutants$/,
]

/** Records before 0.3.0 have these names without their class or section. The later records have the public ones in full. */
const bareName = /^(python|java|dotnet|advpl|setting (alarm|gate|portal)) /

const today = await surfaceOf(home)

// A version that was just made has its folder before the table can know its commit.
for (const release of new Set([
  ...releasesWith('surface').map(({ commit }) => commit),
  ...readdirSync(records),
])) {
  await t.test(`everything that was public in ${release} is still there`, async (t) => {
    const items = recordedItems(release, 'surface').filter((item) => !bareName.test(item))
    t.ok(
      items.includes('command tranca lock run --wait') && items.includes('export @tranca/client Owner lock'),
    )
    const gone = missingFrom(today, items).filter((item) => !notKept.some((pattern) => pattern.test(item)))
    t.strictSame(gone, [], 'bring it back in the deprecated.ts of its package; never change the record')
  })
}

await t.test('the surface has nested settings, and routes whose paths are computed', async (t) => {
  const items = [
    'setting alarm.smtp.url',
    'setting gate.tls.cert',
    'setting portal.mail.from',
    'route monitor /v1/monitor/holdings GET',
  ]
  t.strictSame(missingFrom(today, items), [])
})

await t.test('a removed method, a removed option and a new required parameter are noticed', async (t) => {
  const versions = {
    released: 'release(): void; lock(name: string, options?: { waitMs?: number }): void',
    extended:
      'release(force?: boolean): void; lock(name: string | string[], options?: { waitMs?: number; mode?: string }): void',
    broken: 'lock(name: string, options: { wait?: number } | undefined): void',
  }
  const client: Record<string, string> = {}
  const exports: Record<string, string> = {}
  for (const [name, methods] of Object.entries(versions)) {
    client[`${name}.d.ts`] = `export class Owner { ${methods} }\nexport class Lock { release(): void }`
    exports[`./${name}`] = `./${name}.js`
  }
  client['package.json'] = JSON.stringify({ name: '@tranca/client', exports })
  const items = [
    ...exportsOf(
      t.testdir({
        'package.json': '{"workspaces":["packages/*"],"devDependencies":{}}',
        packages: { client },
      }),
    ),
  ]
  const of = (name: string) => items.flatMap((item) => item.split(`/${name} `).slice(1))
  t.strictSame(missingFrom(of('extended'), of('released')), [])
  t.strictSame(missingFrom(of('broken'), of('released')), [
    'Owner release',
    'Owner release(0)',
    'Owner lock(1)',
    'Owner lock <2> waitMs',
    'Owner lock <2> waitMs?',
  ])
})
