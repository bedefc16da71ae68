// Needs: time
import { mkdirSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { loadConfig } from '@tranca/node'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { networkOptions } from '../src/network-options.ts'
import { readRules } from '../src/rules-file.ts'
import { run } from '../src/run.ts'
import { memoryIo } from './kit.ts'

// Rules, configurations and tokens as people write them and Windows saves them.

const folder = t.testdir()
const file = join(folder, 'saved')

function saved(text: string, encoding: BufferEncoding = 'utf8'): string {
  writeFileSync(file, text, encoding)
  return file
}

async function refusal(...args: string[]): Promise<string> {
  const io = memoryIo({})
  const code = await run(args, io)
  return code === exitCodes.usage
    ? io.err().replaceAll(file, 'f').trimEnd()
    : `exit code ${code}: ${io.err()}`
}

const config = 'cluster: c\nid: 1\nmembers: [{ id: 1, name: n1, peer: 127.0.0.1:1, client: 127.0.0.1:2 }]\n'

await t.test('no part of a rule is dropped', async (t) => {
  const subject = 'subject: { type: user, value: ana }'
  for (const [text, said] of [
    ['- { kind: idle, ms: 1 }\n- { kind: exclude, product: 10, user: ana }', 'f:2: 1.user: unknown field'],
    [`- { kind: exclude, produto: 10, ${subject} }`, 'f:1: 0.produto: unknown field'],
    ['rules: []\nusagedays: 60', 'f:2: usagedays: unknown field'],
    ['rules: []\nversion: "3"', 'f:2: version: expected a number (value: "3")'],
    ['- kind: exclude\n  subject: ana', 'f:2: 0.subject: expected a group of fields (value: "ana")'],
    ['- kind: exclude\n  subject: [ana]', 'f:2: 0.subject: expected a group of fields'],
    ['- kind: exclude\n  subject:', 'f:2: 0.subject: empty; expected type and value'],
    ['- kind: exclude\n  subject: { user: ana }', 'f:2: 0.subject.user: unknown field'],
    [
      '- kind: exclude\n  subject: { value: ana }',
      'f:2: 0.subject.value: expected a type for this value: user, group, host, company or network (value: "ana")',
    ],
    [
      '- kind: exclude\n  subject: { type: network, value: 10.1.0.0/ }',
      'f:2: 0.subject.value: expected a range such as 10.1.0.0/16 (value: "10.1.0.0/")',
    ],
    [`- { kind: exclude, ms: 5, ${subject} }`, 'f:1: 0.ms: a rule exclude has no such field (value: 5)'],
    [`- { kind: max, ${subject} }`, 'f:1: 0.amount: missing'],
  ] as const) {
    t.equal(await refusal('license', 'rules', '--set', saved(text), '--yes'), `tranca: --set: ${said}`)
  }
  t.equal(
    await refusal(
      '--lang',
      'pt-BR',
      'license',
      'rules',
      '--set',
      saved('- { kind: idle, ms: 1, user: ana }'),
    ),
    'tranca: --set: f:1: 0.user: campo desconhecido',
  )
})

await t.test('rules in their short forms, and as PowerShell saves them', async (t) => {
  const idle = { kind: 'idle', product: 0, subject: { type: 'all', value: '' }, ms: 5 }
  for (const more of [
    '',
    'subject: all',
    'subject: {}',
    'subject: null',
    'subject: { type: all }',
    'amount: null',
  ]) {
    t.strictSame(readRules(saved(`- { kind: idle, ms: 5, ${more} }`)), { rules: [idle] }, more)
  }
  const rules = [{ kind: 'exclude', product: 10, subject: { type: 'user', value: 'joão' } }]
  const printed = { version: 3, rules, usageDays: 30 }
  t.strictSame(readRules(saved(JSON.stringify(rules))), { rules })
  t.match(
    await refusal('license', 'rules', '--set', saved(JSON.stringify(rules), 'latin1')),
    /^tranca: --set: f:1: this is not UTF-8 text/,
  )
  t.strictSame(readRules(saved(`\ufeff${JSON.stringify(printed, null, 2)}\r\n`, 'utf16le')), printed)
})

await t.test('a configuration names the same data directory in each encoding', async (t) => {
  const text = `${config}data: dados de produção\n`
  const right = join(folder, 'dados de produção')
  for (const encoding of ['utf8', 'utf16le'] as const) {
    t.equal(loadConfig(saved(`\ufeff${text}`, encoding)).data, right, encoding)
  }
  t.throws(() => loadConfig(saved(text, 'latin1')), /:4: this is not UTF-8 text/)
  const former = join(folder, Buffer.from('dados de produção', 'latin1').toString())
  for (const data of [former, right]) {
    mkdirSync(data)
    writeFileSync(join(data, 'superblock'), '')
    t.equal(loadConfig(saved(text)).data, data, 'the data of an earlier release is found')
  }
})

await t.test('a wrong configuration or table ends with the exit code of a mistake', async (t) => {
  saved(`${config}data: data\nlisten:\n  admin: *:23512\n`)
  t.equal(
    await refusal('node', 'start', '--config', file),
    'tranca: f:6: *:23512 is not an address; for all addresses use 0.0.0.0:23512',
  )
  t.match(
    await refusal('--lang', 'pt-BR', 'node', 'start', '--config', file),
    /^tranca: f:6: \*:23512 não é um endereço/,
  )
  truncateSync(file, 57_000_000)
  t.equal(
    await refusal('node', 'start', '--config', file),
    'tranca: f: the file is too large; expected at most 1 MiB',
  )
  t.equal(
    await refusal('sequence', 'import', file, '--dry-run'),
    'tranca: f: the file is too large; expected at most 16 MiB',
  )
})

await t.test('a token file in UTF-16 gives the token', async (t) => {
  const pem = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'
  const caFile = saved(pem, 'utf8')
  t.has(networkOptions({ ca: caFile }, {}).tls, { caFile }, 'read again for each connection')
  t.has(networkOptions({ ca: saved(`\ufeff${pem}`, 'utf16le') }, {}).tls, { ca: pem })
  t.equal(networkOptions({ tokenFile: saved('\ufeffabc \r\n\r\n', 'utf16le') }, {}).auth, 'abc')
})
