// People who read Portuguese get no English: neither from Commander nor from the places that know no language.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { run } from '../src/run.ts'
import { inPortuguese } from '../src/texts/phrases.ts'
import { memoryIo } from './kit.ts'

const source = fileURLToPath(new URL('../../src/', import.meta.url))

/** Only values: what they say is translated where it is made. */
const OF_VALUES = /^(--[a-z]+:? )?(\{\}[: ]*)+$/

await t.test('each complaint about a command line has a sentence in Portuguese', (t) => {
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.ts'),
  )
  let count = 0
  for (const file of files) {
    const text = readFileSync(join(source, file), 'utf8')
    for (const [, template, plain] of text.matchAll(/(?<!\.)\busage\(\s*(?:`([^`]*)`|'([^'\n]*)'),?\s*\)/g)) {
      const english = plain ?? template!.replace(/\$\{(?:[^{}]|\{[^{}]*\})*\}/g, '{}')
      if (OF_VALUES.test(english)) continue
      count += 1
      // A text in quotation marks is one value; elsewhere a value is one word.
      const example = english.replace(/\{\}/g, 'X1')
      t.not(inPortuguese(example), example, `${file}: ${english}`)
    }
  }
  t.ok(count > 60, `${count} complaints`)
  t.end()
})

/** The words of these functions reach an administrator as they are, in `tranca health`, `tranca doctor` and alarms. */
const TALKING =
  /^(?: {2}(?:get )?(?:complaints?|warnings?|#trouble|#copies|strangerAt)\(|(?:export )?function (?:waitingWords|certificateTrouble)\()/

/** Pieces that are put together, by a whole that they are part of. */
const WHOLES: Readonly<Record<string, string>> = {
  '(7: 7)': 'license not refreshed for 9 days (unreachable: 7): tranca key refresh',
  '7 (7 since the start of the node)':
    'the helper process for the virtual address died, and was started again (2 since the start of the node)',
  'the clock of this node is 7 the clocks of the other members: correct it':
    'the clock of this node is 40 s behind the clocks of the other members: correct it',
  "the clock of '7' is 7 7 the clock of this node: correct the wrong one":
    "the clock of 'n2' is 40 s ahead of the clock of this node: correct the wrong one",
  'counters that are not settled since an emergency: 7, such as 7, which has no number 7: find the largest number in the ERP (tranca sequence set)':
    'counters that are not settled since an emergency: 1, such as nf/01 in erp, which has no number "X": find the largest number in the ERP (tranca sequence set)',
  'numbers issued twice in an emergency: 7, such as 7 of 7: correct the documents, then file gap record 7 (tranca sequence file --state used)':
    'numbers issued twice in an emergency: 1, such as 000002 of nf/01 in erp: correct the documents, then file gap record 7 (tranca sequence file --state used)',
  '1 client reaches': '1 client reaches this node, but not the leader: this node relays the requests',
  '7 clients reach': '7 clients reach this node, but not the leader: this node relays the requests',
  '7 this node, but not the leader: this node relays the requests':
    '7 clients reach this node, but not the leader: this node relays the requests',
  'member 7': "hardlock 7 of 'n1' is at 'n2', too: one of them is a copy",
  'hardlock 7 of 7 is at 7, too: one of them is a copy':
    "hardlock 7 of 'n1' is at 'n2', too: one of them is a copy",
  'hardlock: 7. 7': 'hardlock: /dev/tpmrm0 cannot be opened. Plug the hardlock in again',
  '7: the certificate 7, or a clock is wrong: here it is 7':
    'CERT_HAS_EXPIRED: the certificate has ended, or a clock is wrong: here it is 2026-12-18',
  '7 has no 7': 'YubiKey 7 has no secret of its own',
  'the authority has ended on 7, and 7: create a new authority in another folder':
    'the authority has ended on 2026-12-18, and by the clock of this machine it is 2026-12-24: create a new authority in another folder',
  'the authority is valid from 7 on, and 7: correct the clock':
    'the authority is valid from 2027-12-18 on, and by the clock of this machine it is 2026-12-24: correct the clock',
}

await t.test('what a node or a hardlock lacks has a sentence in Portuguese', (t) => {
  const textsIn = (source: string) =>
    [...source.matchAll(/`((?:[^`$]|\$\{(?:[^{}]|\{[^{}]*\})*\})*)`|'([^'\n]*)'|"([^"\n]*)"/g)].map(
      ([, template, single, double]) =>
        template?.replace(/\$\{(?:[^{}]|\{[^{}]*\})*\}/g, '7') ?? single ?? double ?? '',
    )
  const found: string[] = []
  for (const room of ['node', 'hardlock', 'certificates']) {
    const folder = join(source, '../../', room, 'src')
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
      /(?<!\.d)\.ts$/.test(file),
    )
    for (const file of files) {
      const text = readFileSync(join(folder, file), 'utf8').replace(/` \+\n\s*`/g, '')
      for (const [, words = ''] of text.matchAll(/new HardlockError\(\s*'[A-Z_]+',([\s\S]*?)\)\n/g))
        found.push(...textsIn(words))
      // A restore and the certificates are for people only; why a node does not start is for its log, too.
      const forPeople =
        room === 'certificates' ? /unusable\(([\s\S]*?)\)\n/g : /new NodeError\(\s*'[A-Z_]+',([\s\S]*?)\)\n/g
      if (room === 'certificates' || /^recovery.(compare|restore|source)\.ts$/.test(file))
        for (const [, words = ''] of text.matchAll(forPeople)) found.push(...textsIn(words))
      if (file === 'errors.ts' && room === 'hardlock') found.push(...textsIn(text.split('} as const')[0]!))
      const lines = text.split('\n')
      for (const [at, line] of lines.entries()) {
        if (!TALKING.test(line)) continue
        const indent = /^ */.exec(line)![0]
        const end = lines.indexOf(`${indent}}`, at)
        found.push(...textsIn(lines.slice(at, end).join('\n')))
      }
    }
  }
  const sentences = found.filter((text) => text.split(' ').length > 2)
  t.ok(sentences.length > 60, `${sentences.length} sentences`)
  for (const text of sentences) {
    const whole = WHOLES[text.trim()] ?? text
    t.not(inPortuguese(whole), whole, whole)
  }
  const waits = "waits for 'n2' (10.0.0.2:5655: connection refused), 'n3' (10.0.0.3:5655: no answer)"
  const espera = "espera por 'n2' (10.0.0.2:5655: conexão recusada), 'n3' (10.0.0.3:5655: sem resposta)"
  t.equal(inPortuguese(waits), espera)
  t.end()
})

await t.test('values stay as they were typed, and phrases inside are translated', (t) => {
  const cases = [
    [
      "<grant>: 'a, b', expected a whole number from 1 to 9",
      "<grant>: 'a, b', esperava-se um número inteiro de 1 a 9",
    ],
    ["--kind: 'x', expected gapless or fast", "--kind: 'x', esperava-se gapless ou fast"],
    [
      "a.csv: line 3: '12,345' is not a number of a sequence",
      "a.csv: linha 3: '12,345' não é um número de sequência",
    ],
    ['--set: a b.yml: no such file or directory', '--set: a b.yml: esse arquivo não existe'],
    ['9 decimal digits', '9 dígitos decimais'],
    [
      "another process answers at 10.0.0.1:5655 (member 'n1' belongs to incarnation 1-a of the cluster, this node to 1-b)",
      "outro processo responde em 10.0.0.1:5655 (o membro 'n1' é da encarnação 1-a do cluster, e este nó é da 1-b)",
    ],
    [
      "10.0.0.1:5655: member 'n1' belongs to incarnation 1-a of the cluster, this node to 1-b",
      "10.0.0.1:5655: 'n1' é de outra encarnação do cluster",
    ],
    [
      'n1.yml:6: members.0.peer: expected a port from 1 to 65535 (value: "10.0.0.1:99999")',
      'n1.yml:6: members.0.peer: "10.0.0.1:99999"; esperava-se uma porta de 1 a 65535',
    ],
    [
      'n1.yml:2: id: Invalid input: expected number, received string (value: "one")\nn1.yml:1: (whole file): Unrecognized key: "dta"',
      'n1.yml:2: id: "one"; esperava-se um número\nn1.yml:1: (arquivo inteiro): campo desconhecido: "dta"',
    ],
    ['nobody has written this sentence', 'nobody has written this sentence'],
  ]
  for (const [english, portuguese] of cases) t.equal(inPortuguese(english!), portuguese)
  t.end()
})

await t.test(
  'a wrong command line is explained in the language of the user, and as JSON to programs',
  async (t) => {
    const said = async (...args: string[]) => {
      const io = memoryIo({})
      t.equal(await run(args, io), exitCodes.usage, args.join(' '))
      return io.err()
    }
    const cases: [args: string[], english: string, portuguese: string][] = [
      [
        ['license', 'grants', '--usr', 'ana'],
        "tranca: unknown option '--usr'\n(Did you mean --user?)\n",
        "tranca: opção desconhecida: '--usr'. Você quis dizer --user?\n",
      ],
      [
        ['license', 'unasign'],
        "tranca: unknown command 'unasign'\n(Did you mean unassign?)\n",
        "tranca: comando desconhecido: 'unasign'. Você quis dizer unassign?\n",
      ],
      [
        ['license', 'install', 'x.key'],
        "tranca: unknown command 'install'\nDid you mean: tranca key install, tranca service install?\n",
        "tranca: comando desconhecido: 'install'\nVocê quis dizer tranca key install, tranca service install?\n",
      ],
      [
        ['cert', 'x\u001b'],
        "tranca: unknown command 'x\\u001b'\nAll that there is: tranca cert --help\n",
        "tranca: comando desconhecido: 'x\\u001b'\nTudo o que existe: tranca cert --help\n",
      ],
      [
        ['license', 'assign', '4016'],
        "tranca: missing required argument 'user'\nFor example: tranca license assign 4016 ana\n",
        "tranca: falta o argumento 'user'\nPor exemplo: tranca license assign 4016 ana\n",
      ],
      [
        ['license', 'assign', '4016', 'a', 'b'],
        "tranca: too many arguments for 'assign'. Expected 2 arguments but got 3.\nFor example: tranca license assign 4016 ana\n",
        "tranca: argumentos demais para 'assign': são 3, esperava-se 2.\nPor exemplo: tranca license assign 4016 ana\n",
      ],
      [
        ['license', 'grants', '--user'],
        "tranca: option '--user <name>' argument missing\nFor example: tranca license grants\n",
        "tranca: falta o valor da opção '--user <name>'\nPor exemplo: tranca license grants\n",
      ],
      [
        ['license', 'denials', '--limit', '0'],
        "tranca: --limit: '0', expected a whole number from 1 to 9999999\n",
        "tranca: --limit: '0', esperava-se um número inteiro de 1 a 9999999\n",
      ],
      [
        ['license', 'rules', '--set', '/no/such file'],
        'tranca: --set: /no/such file: no such file or directory\n',
        'tranca: --set: /no/such file: esse arquivo não existe\n',
      ],
    ]
    for (const [args, english, portuguese] of cases) {
      t.equal(await said(...args), english)
      t.equal(await said('--lang', 'pt-BR', ...args), portuguese)
    }
    t.match(JSON.parse(await said('license', 'grants', '-o', 'json', '--usr')), { error: { code: 'USAGE' } })
    t.match(await said('license'), /Usage: tranca license/, 'a group alone shows its help')
  },
)
