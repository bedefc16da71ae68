// Needs: time
import { readFileSync, writeFileSync } from 'node:fs'
import * as fc from 'fast-check'
import t from 'tap'
import {
  canonicalize,
  EMERGENCY_NUMBER_MAX,
  type EmergencyKey,
  FieldError,
  formatKeyFile,
  generateKeyPair,
  KEY_FILE_SIZE_MAX,
  KeyMaterialError,
  keyIdOf,
  type LicenseKey,
  parseKeyFile,
  type ReadKey,
  readAcceptedBody,
  signKey,
  verifyKey,
  verifyValidation,
} from '../src/index.ts'
import { emergency, license, property, vendorPrivate, vendorPublic } from './kit.ts'

const verifier = {
  challenge: Buffer.alloc(32, 1).toString('base64'),
  publicKey: Buffer.alloc(32, 2).toString('base64'),
}
const licenseFile = formatKeyFile(signKey(license, vendorPrivate))
const emergencyFile = formatKeyFile(signKey(emergency, vendorPrivate))

/** As a node does it. */
function read(content: string | Uint8Array, publicKey = vendorPublic): ReadKey {
  const parsed = parseKeyFile(content)
  return parsed.ok ? verifyKey(parsed.key, publicKey) : parsed
}

/** With TRANCA_UPDATE the transcripts are written anew: look at the difference. */
function golden(name: string, text: string): string {
  const file = new URL(`../../testdata/${name}`, import.meta.url)
  if (process.env.TRANCA_UPDATE !== undefined) writeFileSync(file, text)
  return readFileSync(file, 'utf8')
}

await t.test('golden vectors: files, canonical forms and signatures stay as they are', async (t) => {
  t.equal(licenseFile, golden('license.key.json', licenseFile))
  t.equal(emergencyFile, golden('emergency.key.json', emergencyFile))
  t.equal(canonicalize(license), golden('license.canonical.txt', canonicalize(license)))
  t.equal(vendorPublic, golden('vendor-public.pem', vendorPublic))
  // SHA-256 of the public key of RFC 8032, section 7.1, test 1
  t.equal(keyIdOf(vendorPublic), '21fe31dfa154a261')
})

await t.test(
  'what was signed is read back, whatever line ends, blanks before them and byte order mark',
  async (t) => {
    for (const [text, body] of [
      [licenseFile, license],
      [emergencyFile, emergency],
    ] as const) {
      const crlf = text.replaceAll('\n', '\r\n')
      for (const content of [
        text,
        Buffer.from(text),
        crlf,
        Buffer.from(`\ufeff${crlf}`),
        `\ufeff${text}`,
        text.trimEnd(),
        `${text}\n\r\n`,
        text.replaceAll('\n', '  \t\n'),
        text.replace('\n', '\r\n'),
      ]) {
        const result = read(content)
        t.ok(result.ok, JSON.stringify(result))
        if (result.ok) t.strictSame(result.key.body, body)
      }
    }
  },
)

await t.test(
  'any single byte changed, added or taken away is refused with a reason, or means the same',
  async (t) => {
    const seen = new Set<string>()
    for (const file of [licenseFile, emergencyFile]) {
      const bytes = Buffer.from(file)
      const refused = (changed: Uint8Array): boolean => {
        const result = read(changed)
        if (result.ok) return formatKeyFile(result.key) === file
        seen.add(result.cause)
        const { field, value, expected } = result.detail
        return field !== '' && value !== '' && expected !== ''
      }
      const at = fc.nat(bytes.length - 1)
      const byte = fc.nat(255)
      await fc.assert(
        fc.property(at, byte, (index, value) => {
          fc.pre(bytes[index] !== value)
          const changed = Buffer.from(bytes)
          changed[index] = value
          return refused(changed)
        }),
        property(3_000),
      )
      await fc.assert(
        fc.property(fc.nat(bytes.length), byte, (index, value) =>
          refused(Buffer.concat([bytes.subarray(0, index), Buffer.of(value), bytes.subarray(index)])),
        ),
        property(1_000),
      )
      for (let index = 0; index < bytes.length; index++) {
        const flipped = Buffer.from(bytes)
        flipped[index] = flipped[index]! ^ (1 << (index % 8))
        if (!refused(flipped)) t.fail(`bit flipped at ${index}`)
        const without = Buffer.concat([bytes.subarray(0, index), bytes.subarray(index + 1)])
        if (!refused(without)) t.fail(`byte ${index} taken away`)
        if (!refused(bytes.subarray(0, index))) t.fail(`cut at ${index}`)
      }
    }
    t.ok(seen.has('damaged'))
    t.ok(seen.has('otherVendor'), 'a changed keyId')
  },
)

await t.test('a field changed by someone who can write JSON is refused at the signature', async (t) => {
  const parsed = parseKeyFile(licenseFile)
  if (!parsed.ok) return t.fail('not read')
  const { signature, keyId } = parsed.key
  const forged: LicenseKey = { ...license, validUntil: '2027-04-30' }
  const result = read(formatKeyFile({ body: forged, signature, keyId }))
  t.match(result, {
    ok: false,
    cause: 'damaged',
    detail: { field: 'signature', value: /^"/, expected: /21fe/ },
  })
  const direct = verifyKey({ body: forged, signature, keyId }, vendorPublic)
  t.match(direct, { ok: false, cause: 'damaged' })
})

await t.test(
  'the key of another vendor is refused, and so is one that claims to be of this one',
  async (t) => {
    const other = generateKeyPair()
    const file = signKey(license, other.privateKeyPem)
    t.match(read(formatKeyFile(file)), { ok: false, cause: 'otherVendor', detail: { field: 'keyId' } })
    t.match(read(formatKeyFile({ ...file, keyId: keyIdOf(vendorPublic) })), { ok: false, cause: 'damaged' })
    t.ok(read(formatKeyFile(file), other.publicKeyPem).ok)
    t.equal(keyIdOf(other.publicKeyPem), other.keyId)
  },
)

await t.test('files that are no key files are refused, each with what was expected', async (t) => {
  const cases: readonly (readonly [string, string, string | RegExp])[] = [
    ['', 'damaged', 'file'],
    ['[1', 'damaged', 'file'],
    ['null\n', 'damaged', 'file'],
    ['[]\n', 'invalid', 'file'],
    ['{}\n', 'invalid', 'body.kind'],
    ['{}', 'invalid', 'body.kind'],
    [emergencyFile.replace('\n', '\n"keyId": "0",\n'), 'damaged', 'line 2'],
    [emergencyFile.replace('"number": 1', '"number": 1.0'), 'damaged', 'line 7'],
    [emergencyFile.replace('"number": 1', `"number": ${EMERGENCY_NUMBER_MAX + 1}`), 'invalid', 'body.number'],
    [emergencyFile.replace('"format": 1', '"format": 2'), 'unknownFormat', 'body.format'],
    [emergencyFile.replace('emergency', 'holiday'), 'invalid', 'body.kind'],
    [emergencyFile.replace('2026-03-01', '2026-02-29'), 'invalid', 'body.day'],
    [`${'['.repeat(20)}${']'.repeat(20)}\n`, 'damaged', /\[0\]/],
    ['x'.repeat(KEY_FILE_SIZE_MAX + 1), 'damaged', 'file'],
  ]
  for (const [text, cause, field] of cases) {
    const result = read(text)
    t.match(result, { ok: false, cause, detail: { field } }, `${cause} ${field}: ${text.slice(0, 20)}`)
  }
  t.match(read(Uint8Array.of(0x7b, 0xff)), { ok: false, cause: 'damaged', detail: { expected: 'UTF-8' } })
})

await t.test('a body that breaks a rule is never signed, and the field is named', async (t) => {
  const product = license.products[0]!
  const withProduct = (change: object): LicenseKey =>
    ({ ...license, products: [{ ...product, ...change }] }) as unknown as LicenseKey
  const verifier = {
    challenge: Buffer.alloc(32, 1).toString('base64'),
    publicKey: Buffer.alloc(32).toString('base64'),
  }
  const device = { serial: 'HL-77', use: 'member', verifiers: [verifier] }
  const hardlock = {
    original: 'HL-77',
    devices: [device, { ...device, serial: 'HL-77-B', use: 'spare' }],
    family: [verifier],
  }
  const withHardlock = (change: object, around: object = {}): LicenseKey => {
    const fields = Object.entries({ ...license, hardlock: { ...hardlock, ...change }, ...around })
    return Object.fromEntries(fields.filter(([, value]) => value !== undefined)) as unknown as LicenseKey
  }
  t.ok(signKey(withHardlock({}), vendorPrivate), 'a consent that keeps the rules')
  t.ok(signKey(withHardlock({ softUntil: '2026-03-31', struck: ['HL-77-C'] }), vendorPrivate))
  const cases: readonly (readonly [LicenseKey | EmergencyKey, string])[] = [
    [{ ...license, serial: 0 }, 'body.serial'],
    [{ ...license, validUntil: '2025-12-31' }, 'body.validUntil'],
    [{ ...license, validFrom: '2026-13-01' }, 'body.validFrom'],
    [{ ...license, issuedAt: '2026-01-01' }, 'body.issuedAt'],
    [{ ...license, utcOffsetMinutes: 841 }, 'body.utcOffsetMinutes'],
    [{ ...license, installationId: '../etc' }, 'body.installationId'],
    [{ ...license, customer: { id: 'a', name: 'two\nlines' } }, 'body.customer.name'],
    [{ ...license, extra: 1 } as unknown as LicenseKey, 'body.extra'],
    [{ ...license, products: [product, product] }, 'body.products[1].id'],
    [withProduct({ nature: 'leased' }), 'body.products[0].nature'],
    [withProduct({ quantity: 0 }), 'body.products[0].quantity'],
    [withProduct({ quantity: -1 }), 'body.products[0].quantity'],
    [withProduct({ quantitty: 1 }), 'body.products[0].quantitty'],
    [withProduct({ metric: 'employees' }), 'body.products[0].metric'],
    [withProduct({ consumerKey: ['user', 'user'] }), 'body.products[0].consumerKey[1]'],
    [withProduct({ reuse: { windowMs: 0, from: 'acquire' } }), 'body.products[0].reuse.windowMs'],
    [withProduct({ distribution: { production: 8, development: 3 } }), 'body.products[0].distribution'],
    [withProduct({ capacity: { 'a b': 1 } }), 'body.products[0].capacity.a b'],
    [{ ...license, features: [{ id: 'x', name: 'X', products: [] }] }, 'body.features[0].products'],
    [{ ...emergency, number: 0 }, 'body.number'],
    [withHardlock({}, { hardlockId: undefined }), 'body.hardlockId'],
    [withHardlock({ original: 'HL-77-C' }), 'body.hardlock.devices[0].serial'],
    [withHardlock({}, { clones: undefined }), 'body.hardlock.devices[1].serial'],
    [withHardlock({ struck: ['HL-77-B'] }), 'body.hardlock.devices[1].serial'],
    [withHardlock({ devices: [{ ...device, serial: 'soft-1' }] }), 'body.hardlock.softUntil'],
    [withHardlock({ devices: [device, device] }), 'body.hardlock.devices[1].serial'],
    [withHardlock({ devices: [{ ...device, verifiers: [] }] }), 'body.hardlock.devices[0].verifiers'],
    [withHardlock({ devices: [] }), 'body.hardlock.devices'],
    [withHardlock({ family: [{ ...verifier, publicKey: 'AAAA' }] }), 'body.hardlock.family[0].publicKey'],
  ]
  for (const [body, field] of cases) {
    try {
      signKey(body, vendorPrivate)
      t.fail(`signed: ${field}`)
    } catch (error) {
      t.ok(error instanceof FieldError, field)
      if (error instanceof FieldError) t.equal(error.field, field)
    }
  }
})

await t.test('unusable key material is refused, and never quoted', async (t) => {
  const secret = 'c2VjcmV0LXNlY3JldC1zZWNyZXQ'
  const broken = `-----BEGIN PRIVATE KEY-----\n${secret}\n-----END PRIVATE KEY-----\n`
  try {
    signKey(license, broken)
    t.fail('signed')
  } catch (error) {
    t.ok(error instanceof KeyMaterialError)
    t.notMatch(`${(error as Error).stack} ${String((error as Error).cause)}`, secret)
  }
  const file = signKey(license, vendorPrivate)
  t.throws(() => verifyKey(file, vendorPrivate), { code: 'PUBLIC_KEY_INVALID' })
  t.throws(() => verifyKey(file, 'no key'), { code: 'PUBLIC_KEY_INVALID' })
})

await t.test('whatever a file holds, it is refused by name, in few words that can be sent on', async (t) => {
  const deep = (levels: number, open: string, end: string) => open.repeat(levels) + end.repeat(levels)
  const lock = '🔒'
  for (const text of [
    lock.repeat(100),
    `${lock.repeat(100)}\n`,
    JSON.stringify({ body: lock.repeat(100) }),
    JSON.stringify({ body: { format: 1, [lock.repeat(5_000)]: 1 } }),
    JSON.stringify({ body: { format: 1, '\ud83d': '\ud83d' } }),
    deep(5_000, '[', ']'),
    deep(40_000, '{"a":', '').replace(/$/, '1') + '}'.repeat(40_000),
    `{"body":${deep(100_000, '[', ']')}}`,
    `{"body":{"format":1,"customer":${deep(17, '[', ']')}}}`,
    `{"a":"${'x'.repeat(200_000)}"}`,
    ' '.repeat(KEY_FILE_SIZE_MAX),
    `${' '.repeat(200_000)}x`,
  ]) {
    const result = parseKeyFile(text)
    t.equal(result.ok, false)
    if (result.ok) continue
    for (const shown of Object.values(result.detail)) {
      t.ok(
        shown === Buffer.from(shown).toString() && shown.length < 700,
        `${text.slice(0, 20)}: ${shown.length}`,
      )
    }
    t.same(parseKeyFile(Buffer.from(text)).ok, false)
    let value: unknown
    try {
      value = JSON.parse(text)
    } catch {
      continue
    }
    t.match(verifyValidation(value, vendorPublic), { ok: false, cause: 'invalid' })
  }
})

/** The value with one more member in every object. */
function grown(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(grown)
  const members = Object.entries(value).map(([name, inner]) => [name, grown(inner)])
  return { ...Object.fromEntries(members), later: { version: 2 } }
}

await t.test('an accepted body is read by types alone: another version may know more', async (t) => {
  // A free name in `capacity` is a number in every version.
  const { capacity, ...enabling } = license.products[5]!
  const full: LicenseKey = {
    ...license,
    products: [...license.products.slice(0, 5), enabling],
    hardlock: {
      original: 'HL-77',
      devices: [{ serial: 'HL-77', use: 'member', verifiers: [verifier] }],
      family: [verifier],
    },
  }
  t.ok(parseKeyFile(formatKeyFile(signKey(full, vendorPrivate))).ok)
  for (const body of [full, emergency]) {
    t.strictSame(readAcceptedBody(canonicalize(body)), { ok: true, body })
    t.strictSame(
      readAcceptedBody(JSON.stringify(grown(body))),
      { ok: true, body },
      'unknown fields are left out',
    )
  }
  const beyond: LicenseKey = {
    ...license,
    customer: { id: 'any id: é', name: 'x'.repeat(1_000) },
    onlineValidation: { toleranceDays: 5_000 },
    products: Array.from({ length: 2_000 }, (_, at) => ({
      id: at + 1,
      name: '',
      nature: 'concurrent',
      quantity: 2 ** 40,
      capacity: { ação: 1 },
    })),
  }
  t.strictSame(readAcceptedBody(JSON.stringify(beyond)), { ok: true, body: beyond }, 'no limits')
})

await t.test('what no version accepted is damaged, and never an error', async (t) => {
  for (const [text, field] of [
    ['', 'body'],
    ['{"format":1', 'body'],
    ['null', 'kind'],
    ['[]', 'kind'],
    [JSON.stringify({ ...license, format: 2 }), 'format'],
    [JSON.stringify({ ...license, validFrom: '2026-02-30' }), 'validFrom'],
    [
      JSON.stringify({ ...license, products: [{ ...license.products[0], quantity: -1 }] }),
      'products[0].quantity',
    ],
    [JSON.stringify({ ...license, products: [license.products[0], license.products[0]] }), 'products[1].id'],
    [JSON.stringify({ ...emergency, number: '1' }), 'number'],
  ] as const) {
    t.match(readAcceptedBody(text), { ok: false, cause: 'damaged', detail: { field } }, text.slice(0, 40))
  }
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.json()), (text) => !readAcceptedBody(text).ok),
    property(1_000),
  )
})

await t.test('a public key for which anybody can sign is refused', async (t) => {
  const SPKI = '302a300506032b6570032100'
  const pemOf = (point: string): string => {
    const der = Buffer.from(SPKI + point, 'hex').toString('base64')
    return `-----BEGIN PUBLIC KEY-----\n${der}\n-----END PUBLIC KEY-----\n`
  }
  // Some versions of OpenSSL accept a forged signature for such a key.
  const ends = ['00', '80']
  const points = [
    ...ends.flatMap((end) => [`01${'00'.repeat(30)}${end}`, `00${'00'.repeat(30)}${end}`]),
    'ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
    '26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85',
    'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa',
  ]
  for (const point of points) {
    t.throws(() => keyIdOf(pemOf(point)), { code: 'PUBLIC_KEY_INVALID', message: /large order/ }, point)
  }
})

await t.test('modules, groups and namespaces of a key', async (t) => {
  const module = { id: 7, name: 'Fiscal', group: 'backoffice', feature: 'fiscal' }
  const namespace = { namespace: 'producao', installation: 'production' } as const
  const full: LicenseKey = {
    ...license,
    modules: [module],
    caseSensitiveUsers: true,
    namespaces: [namespace],
  }
  t.ok(parseKeyFile(formatKeyFile(signKey(full, vendorPrivate))).ok)
  for (const [more, field] of [
    [{ modules: [{ ...module, feature: 'nosuch' }] }, 'body.modules[0].feature'],
    [{ modules: [module, module] }, 'body.modules[1].id'],
    [{ modules: [{ ...module, group: '' }] }, 'body.modules[0].group'],
    [{ namespaces: [{ ...namespace, installation: 'test' }] }, 'body.namespaces[0].installation'],
    [{ caseSensitiveUsers: 1 }, 'body.caseSensitiveUsers'],
  ] as const) {
    const issue = () => signKey({ ...license, ...more } as LicenseKey, vendorPrivate)
    t.throws(issue, Object.assign(new Error(), { field }), field)
  }
})

await t.test('while the vendor changes its key, two public keys are valid', async (t) => {
  const [old, next] = [generateKeyPair(), generateKeyPair()]
  const both = `${old.publicKeyPem}${next.publicKeyPem}`
  t.ok(read(formatKeyFile(signKey(license, old.privateKeyPem)), both).ok)
  t.ok(read(formatKeyFile(signKey(license, next.privateKeyPem)), both).ok)
  const stranger = signKey(license, generateKeyPair().privateKeyPem)
  t.match(read(formatKeyFile(stranger), both), { ok: false, cause: 'otherVendor' })
  t.match(read(formatKeyFile({ ...stranger, keyId: next.keyId }), both), { ok: false, cause: 'damaged' })
  const withSecret = `${both}${next.privateKeyPem}`
  t.throws(() => read(formatKeyFile(stranger), withSecret), { code: 'PUBLIC_KEY_INVALID' })
})
