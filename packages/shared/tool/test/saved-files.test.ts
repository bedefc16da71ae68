// Needs: time

import { execFileSync } from 'node:child_process'
import { chmodSync, chownSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { stringify } from 'yaml'
import { z } from 'zod'
import { Random, testSeeds } from '../src/random.ts'
import { readList, readTable } from '../src/read-table.ts'
import { FileError, isExposed, readPem, readSecret, readText } from '../src/saved/file.ts'
import { readSettings, readYaml } from '../src/saved/settings.ts'
import { decodeSaved, readUpload, TABLE_LIMITS } from '../src/saved/text.ts'

const folder = t.testdir()
const file = join(folder, 'saved')

function saved(content: string | Uint8Array): string {
  writeFileSync(file, content)
  return file
}

function refusal(read: () => unknown, language: 'en' | 'pt-BR' = 'en'): string {
  try {
    return `accepted: ${JSON.stringify(read())}`
  } catch (error) {
    if (!(error instanceof FileError)) throw error
    return error.text(language).replaceAll(file, 'f')
  }
}

const latin1 = (text: string) => Buffer.from(text, 'latin1')
const utf16 = (text: string) => Buffer.from(text, 'utf16le')
const beyondLatin1: Record<string, string> = {
  '€': '\x80',
  '“': '\x93',
  '”': '\x94',
  '–': '\x96',
  '’': '\x92',
}

const encodings: Record<string, (text: string) => Buffer> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 with a mark': (text) => Buffer.from(`\ufeff${text}`),
  'UTF-16LE with a mark': (text) => utf16(`\ufeff${text}`),
  'UTF-16BE with a mark': (text) => utf16(`\ufeff${text}`).swap16(),
}
const tableEncodings: typeof encodings = {
  ...encodings,
  'Windows-1252': (text) => latin1(text.replace(/[€“”–’]/g, (sign) => beyondLatin1[sign]!)),
}

/** The text in each encoding, with each kind of line end, and with or without empty lines around it. */
function* forms(text: string, random: Random, all = encodings): Generator<readonly [string, Buffer]> {
  for (const [name, encode] of Object.entries(all)) {
    const end = random.pick(['\n', '\r\n', '\r'])
    const padded = random.pick(['', '\n']) + text.replace(/\n$/, '') + random.pick(['', '\n', '\n\n'])
    yield [`${name}: ${JSON.stringify(padded)}`, encode(padded.replaceAll('\n', end))]
  }
}

const words = [
  'joão',
  'PRODUÇÃO',
  'd’Ávila',
  '“filial”',
  'a – b',
  '5 €',
  'nº 7',
  'IRMÃ',
  '3/4"',
  'a;b',
  'x,y',
  '#1',
]
const phrase = (random: Random) => `${random.pick(words)} ${random.pick(words)}`

t.test('settings in any ordinary form give the same values', async (t) => {
  const schema = z.strictObject({ data: z.string(), users: z.array(z.strictObject({ name: z.string() })) })
  for (const seed of testSeeds(40)) {
    const random = new Random(seed)
    const value = { data: phrase(random), users: [{ name: phrase(random) }, { name: phrase(random) }] }
    const text = random.pick([
      stringify(value),
      `---\n# ${phrase(random)}\n${stringify(value, { indent: 4 })}`,
      JSON.stringify(value),
      JSON.stringify(value, null, '\t'),
    ])
    const read = [...forms(text, random)].map(([name, bytes]) => [name, readSettings(saved(bytes), schema)])
    t.strictSame(
      read,
      read.map(([name]) => [name, value]),
      `seed ${seed}`,
    )
  }
})

t.test('a table in any ordinary form gives the same cells', async (t) => {
  for (const seed of testSeeds(40)) {
    const random = new Random(seed)
    const separator = random.pick([',', ';', '\t'])
    const rows = [1, 2, 3].map((number) => ({ name: phrase(random), last: `00${number}` }))
    const cell = (text: string) =>
      text.includes(separator) || random.pick([true, false]) ? `"${text.replaceAll('"', '""')}"` : text
    const lines = [['Nome', 'Último'], ...rows.map(({ name, last }) => [name, last])]
    const above = random.pick(['', 'Numeração de "hoje"\n', `sep=${separator}\n`])
    const text =
      above + lines.map((cells) => cells.map(cell).join(separator)).join(random.pick(['\n', '\n\n']))
    const read = [...forms(text, random, tableEncodings)].map(([name, bytes]) => {
      const table = readTable(readText(saved(bytes), TABLE_LIMITS), { name: ['nome'], last: ['ultimo'] }, [
        'name',
        'last',
      ])
      return [name, table.map(({ cells }) => cells)]
    })
    t.strictSame(
      read,
      read.map(([name]) => [name, rows]),
      `seed ${seed}`,
    )
  }
  const lines = readTable('name\r\n"a\r\nb"\r\n\r\nc\r\n', { name: ['name'] }, ['name']).map(
    ({ line }) => line,
  )
  t.strictSame(lines, [2, 5], 'lines count as in an editor')
  t.strictSame(readList('sep=;\r\n"Silva, Ana";x\r\n\r\nbia;y,z\r\n'), [
    ['Silva, Ana', 'x'],
    ['bia', 'y,z'],
  ])
})

t.test('a secret in any ordinary form is what a person would type', async (t) => {
  for (const seed of testSeeds(20)) {
    const random = new Random(seed)
    const secret = phrase(random) + random.pick(['', ' '])
    const read = [...forms(secret, random)].map(([name, bytes]) => [name, readSecret(saved(bytes))])
    t.strictSame(
      read,
      read.map(([name]) => [name, secret]),
      `seed ${seed}`,
    )
  }
  t.equal(
    refusal(() => readSecret(saved('\ufeff\r\n'))),
    'f: the file is empty; expected one line with the secret',
  )
  t.equal(
    refusal(() => readSecret(saved('one\n\ntwo'))),
    'f:3: a second line; expected one line with the secret',
  )
  t.equal(
    readPem(saved(utf16('\ufeff\r\n  -----BEGIN X-----\r\n\r\n\u00a0 QUJD \r\n  -----END X-----'))),
    '-----BEGIN X-----\nQUJD\n-----END X-----\n',
  )
})

t.test('no bytes become U+FFFD, and a refusal says how to save the file', async (t) => {
  const random = new Random(1)
  const marks = [[], [0xef, 0xbb, 0xbf], [0xff, 0xfe], [0xfe, 0xff]]
  const some = [0, 0x0a, 0x41, 0x61, 0x80, 0x81, 0x9d, 0xa3, 0xc3, 0xd8, 0xdc, 0xe3, 0xf0, 0xff]
  const texts = Array.from({ length: 3_000 }, (_, run) => {
    const bytes = [...random.pick(marks), ...Array.from({ length: run % 9 }, () => random.pick(some))]
    return refusal(() => decodeSaved(Uint8Array.from(bytes), 'f'))
  })
  t.strictSame(
    texts.filter((text) => text.includes('\ufffd')),
    [],
  )
  const advice = 'this is not UTF-8 text; open the file in an editor, and save it with the encoding UTF-8'
  const said = (bytes: Uint8Array) => refusal(() => readYaml(saved(bytes)))
  t.equal(said(latin1('a: 1\nb: joão')), `f:2: ${advice}`, 'Windows-1252')
  t.equal(said(latin1('\xef\xbb\xbfa: 1\nb: 2 # joão')), `f:2: ${advice}`, 'a comment in Windows-1252')
  t.equal(said(utf16('a: 1')), `f:1: ${advice}`, 'UTF-16 without a mark')
  t.equal(said(utf16('\ufeffab').subarray(0, 5)), `f:1: ${advice}`, 'UTF-16 that was cut off')
  t.equal(said(latin1('\xff\xfe\0\0a\0\0\0')), `f:1: ${advice}`, 'UTF-32')
  t.match(said(latin1('PK\x03\x04')), /workbook/)
  t.equal(
    refusal(() => readSecret(saved(latin1('abc£defghijk'))), 'pt-BR'),
    'f:1: isto não é texto em UTF-8; abra o arquivo em um editor e salve-o com a codificação UTF-8',
  )
  t.equal(readSecret(saved('abc£defghijk')), 'abc£defghijk')
  for (const encode of Object.values(encodings))
    t.equal(readText(saved(encode('produ\ufffdo'))), 'produ\ufffdo', 'a valid file may contain U+FFFD')
})

t.test('a table has one encoding, from its first line to its last', async (t) => {
  const tables = [
    'name;company;last\r\nsaída;01;5\r\nIRMÃ´S;01;7\r\n',
    'name\nMAÇÃ® Ltda\n',
    'name\nIRMÃ',
    'BM_GRUPO;BM_DESC\n01;Peças\n',
    `name\n${'plain\n'.repeat(50_000)}São\n`,
  ]
  for (const [at, text] of tables.entries()) {
    for (const [name, encode] of Object.entries(tableEncodings)) {
      const bytes = encode(text)
      t.ok(readText(saved(bytes), TABLE_LIMITS) === text, `table ${at}, ${name}`)
      const upload = new File([Uint8Array.from(bytes)], 'f')
      t.ok((await readUpload(upload, TABLE_LIMITS)) === text, `table ${at}, ${name}, in a page`)
    }
  }
  t.equal(readText(saved(latin1('name\nSão\n\x1a')), TABLE_LIMITS), 'name\nSão\n', 'after copy of Windows')
})

t.test('a wrong field is named with its line, in both languages, and no secret is shown', async (t) => {
  const schema = z.strictObject({
    id: z.int().min(1),
    mail: z.strictObject({ password: z.int(), to: z.array(z.email()) }),
  })
  const read = () => readSettings(saved('id: 0\nmail:\n  password: hush\n  too:\n    - a\n'), schema)
  t.strictSame(refusal(read).split('\n'), [
    'f:4: mail.too: unknown field',
    'f:1: id: expected a number >=1 (value: 0)',
    'f:3: mail.password: expected a number',
    'f:2: mail.to: missing',
  ])
  t.match(
    refusal(read, 'pt-BR'),
    /^f:4: mail.too: campo desconhecido\nf:1: id: esperava-se um número >=1 \(valor: 0\)/,
  )
  t.equal(
    refusal(() => readSettings(saved('hush'), schema)),
    'f:1: (whole file): expected a group of fields',
  )
})

t.test('errors of the parser have their line', async (t) => {
  const said = (text: string) => refusal(() => readYaml(saved(text)))
  t.equal(said('a:\n  admin: *:23512'), 'f:2: *:23512 is not an address; for all addresses use 0.0.0.0:23512')
  t.match(said('a: 1\nb: *.example'), /^f:2: this alias refers to no anchor/)
  for (const start of ['*', '|', '>', '@', '!a!', '"', '['])
    t.notMatch(said(`password: ${start}hush`), /hush/)
  t.equal(said('a: 1\nb: 2\na: 3'), 'f:3: a: this field is already in line 1')
  t.equal(said('a:\n\tb: 1'), 'f:2: a tab indents this line; use spaces')
  t.match(said('a: 1\nb: "C:\\dados"'), /^f:2: a backslash/)
  t.match(said('a: 1\n---\nb: 1'), /^f:2: a second document/)
  t.match(said('a: 1\nb: [1'), /^f:2: this is not valid YAML or JSON/)
  t.match(said('a: 1\n]'), /^f:2: this is not valid YAML or JSON/)
  t.match(said('a: &a [*a]'), /^f:1: nested too deeply/)
  t.strictSame(readYaml(saved('a: &a [1]\nb: *a')).value, { a: [1], b: [1] })
  t.match(said(`${'['.repeat(32)}1${']'.repeat(32)}`), /^accepted/)
  t.match(said(`${'['.repeat(33)}1${']'.repeat(33)}`), /^f:1: nested too deeply; expected at most 32 levels/)
})

t.test('the limits hold before a file is read, also for a device and in a page', async (t) => {
  t.equal(
    refusal(() => readText(saved('a'.repeat(1_025)), { sizeMax: 1_024 })),
    'f: the file is too large; expected at most 1 KiB',
  )
  t.match(
    refusal(() => readText(saved('\n'.repeat(250_001)), TABLE_LIMITS)),
    /at most 250000/,
  )
  if (process.platform !== 'win32')
    t.match(
      refusal(() => readText('/dev/zero')),
      /too large/,
    )
  const upload = { name: 'f', size: 57e6, arrayBuffer: () => Promise.reject(new Error('it was read')) }
  await t.rejects(readUpload(upload), { message: 'f: the file is too large; expected at most 1 MiB' })
})

t.test('files that would fill the memory are refused with a heap of 256 MB', async (t) => {
  const aliases = Array.from({ length: 20 }, (_, at) => `a${at + 1}: &a${at + 1} [${`*a${at},`.repeat(9)}]`)
  const cases = [
    ['tooManyValues', `a0: &a0 [x]\n${aliases.join('\n')}`],
    ['tooDeep', '['.repeat(150_000)],
    ['tooDeep', '- '.repeat(150_000)],
    ['tooManyValues', `[${'1,'.repeat(500_000)}]`],
    ['tooManyTokens', '\n'.repeat(1_000_000)],
    ['syntax', `[${','.repeat(200_000)}]`],
  ] as const
  const files = cases.map(([, text], at) => {
    writeFileSync(join(folder, `${at}.yml`), text)
    return join(folder, `${at}.yml`)
  })
  const script = `
    const { readYaml } = await import(${JSON.stringify(new URL('../src/saved/settings.js', import.meta.url))})
    for (const file of process.argv.slice(1)) try { readYaml(file) } catch (e) { console.log(e.problems[0].code) }`
  const flags = ['--max-old-space-size=256', '--input-type=module', '--eval', script]
  const codes = execFileSync(process.execPath, [...flags, ...files], { encoding: 'utf8' })
  t.strictSame(
    codes.trim().split('\n'),
    cases.map(([code]) => code),
  )
})

t.test(
  'a secret may be open to a group of the process only',
  { skip: process.platform === 'win32' },
  async (t) => {
    const file = join(t.testdir({ secret: 'word\n' }), 'secret')
    chownSync(file, process.geteuid!(), process.getegid!())
    const read = (mode: number): string => {
      chmodSync(file, mode)
      return readSecret(file, { ownerOnly: true })
    }
    for (const mode of [0o400, 0o600, 0o440, 0o660]) t.equal(read(mode), 'word')
    for (const mode of [0o644, 0o604, 0o602]) t.throws(() => read(mode), /expected 0600/)
    t.capture(process as { getgroups(): number[] }, 'getgroups', () => [1_000, 5_555])
    t.equal(isExposed({ mode: 0o440, gid: 5_555 }), false, 'a supplementary group, as fsGroup gives')
    for (const mode of [0o640, 0o620]) t.equal(isExposed({ mode, gid: 54_321 }), true, 'a foreign group')
    t.equal(isExposed({ mode: 0o600, gid: 54_321 }), false)
  },
)
