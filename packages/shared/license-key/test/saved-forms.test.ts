// Needs: time
import * as fc from 'fast-check'
import t from 'tap'
import { formatKeyFile, parseKeyFile, signKey, verifyKey } from '../src/index.ts'
import { license, vendorPrivate, vendorPublic } from './kit.ts'

const signed = signKey(
  { ...license, customer: { ...license.customer, name: 'Irmãos  São João' } },
  vendorPrivate,
)
const text = formatKeyFile(signed)

/** The key in the form that the vendor wrote, or the cause of its refusal. */
function read(content: string | Uint8Array): string {
  const parsed = parseKeyFile(content)
  const verified = parsed.ok ? verifyKey(parsed.key, vendorPublic) : parsed
  return verified.ok ? formatKeyFile(verified.key) : verified.cause
}

await t.test('a key that went through a mail or an editor reads like the clean one', async (t) => {
  const layout = fc.constantFrom(
    text,
    JSON.stringify(JSON.parse(text)),
    JSON.stringify(JSON.parse(text), null, '\t'),
    text.replaceAll('": ', '":  '),
    text.replace('"signature": ', '"signature":\n'),
    text.replace(/^ +/gm, (spaces) => '\u00a0'.repeat(spaces.length)),
  )
  const margin = fc.constantFrom('', '    ', '\t', '> ', '>> ')
  const end = fc.constantFrom('\n', '\r\n', '\r', ' \r\n\r\n')
  const encode = fc.constantFrom<(text: string) => string | Buffer>(
    (form) => form,
    (form) => Buffer.from(`\ufeff${form}`),
    (form) => Buffer.from(`\ufeff${form}`, 'utf16le'),
    (form) => Buffer.from(`\ufeff${form}`, 'utf16le').swap16(),
  )
  const same = fc.property(layout, margin, end, encode, (form, before, after, bytesOf) => {
    const lines = ['', ...form.split('\n')].map((line) => before + line)
    return read(bytesOf(lines.join(after))) === text
  })
  await t.resolves(fc.assert(same, { seed: 1, numRuns: 200 }))
  t.equal(read(text.replace('Irmãos  São', 'Irmãos São')), 'damaged', 'spaces inside a text are signed')
})

await t.test('a key in another encoding is refused with the encoding that it needs', async (t) => {
  for (const encoding of ['latin1', 'utf16le'] as const)
    t.match(parseKeyFile(Buffer.from(text, encoding)), { cause: 'damaged', detail: { expected: /^UTF-8$/ } })
})

await t.test('lines that are lost, repeated, moved or replaced never give another key', async (t) => {
  const lines = text.split('\n')
  const at = fc.nat(lines.length - 1)
  const value = fc.oneof(
    fc.json(),
    fc.constantFrom('1e999', '-0', '"\\ud800"', '{"__proto__":1}', '['.repeat(9_000)),
  )
  const edit = fc.tuple(fc.constantFrom('drop', 'repeat', 'swap', 'value'), at, at, value)
  const causes = new Set<string>()
  const safe = fc.property(fc.array(edit, { minLength: 1, maxLength: 2 }), (edits) => {
    const changed = [...lines]
    for (const [kind, one, other, json] of edits) {
      const [first, second] = [changed[one]!, changed[other]!]
      if (kind === 'drop') changed[one] = ''
      if (kind === 'repeat') changed[one] += `\n${first}`
      if (kind === 'swap') [changed[one], changed[other]] = [second, first]
      if (kind === 'value') changed[one] = first.replace(/: .*?(,?)$/, (_, comma) => `: ${json}${comma}`)
    }
    const result = read(changed.join('\n'))
    if (result !== text) causes.add(result)
  })
  await fc.assert(safe, { seed: 1, numRuns: 1_000 })
  const known = ['damaged', 'invalid', 'unknownFormat', 'otherVendor']
  t.strictSame(
    [...causes].filter((cause) => !known.includes(cause)),
    [],
  )
  t.ok(causes.has('damaged') && causes.has('invalid'), 'the edits reach the checks of the fields')
})
