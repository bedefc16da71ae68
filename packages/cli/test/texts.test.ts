// Needs: time
// People who read Portuguese get no English: neither from Commander nor from the places that know no language.
import { parseConfig } from '@tranca/node'
import { StorageError } from '@tranca/storage'
import { catalog, SentenceError } from '@tranca/tool/sentences'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { explain } from '../src/explain.ts'
import { run } from '../src/run.ts'
import { type Language, Texts } from '../src/texts/index.ts'
import { memoryIo } from './kit.ts'

const texts = new Texts('pt-BR')

await t.test('an error has a code and values, and the compiler compares the languages', async (t) => {
  // @ts-expect-error: another placeholder
  catalog({ gone: '{file} is gone' }, { gone: '{name} sumiu' })
  // @ts-expect-error: a code without a text
  catalog({ gone: 'gone', back: 'back' }, { gone: 'sumiu' })
  const { say } = catalog({ left: '{file} has left' }, { left: '{file} saiu' })
  // @ts-expect-error: a value is missing
  say('left', {})
  const cause = new SentenceError(say('left', { file: 'a {file}: expected b' }))
  const error = new StorageError('IO', `x: ${cause.message}`, { cause })
  t.equal(explain(error, new Texts('en')).text, 'x: a {file}: expected b has left')
  t.equal(explain(error, texts).text, 'x: a {file}: expected b saiu')
  const config = 'cluster: c\nid: 1\ndata: d\nmembers: [{id: 1, name: n, peer: "h:1", client: "h:99999"}]'
  t.equal(
    explain(
      t.throws(() => parseConfig(config, 'n.yml')),
      texts,
    ).text,
    'n.yml:4: members.0.client: esperava-se uma porta de 1 a 65535 (valor: "h:99999")',
  )
})

await t.test('a count of one has the singular', async (t) => {
  const starting = (language: Language, count: number) =>
    new Texts(language).get('say.devStarting', { count, directory: 'd' })
  t.strictSame(
    [starting('en', 1), starting('en', 3), starting('pt-BR', 1), starting('pt-BR', 3)],
    [
      'Starting 1 member in d',
      'Starting 3 members in d',
      'Iniciando 1 membro em d',
      'Iniciando 3 membros em d',
    ],
  )
  const replayed = { entries: 2, commands: 1, products: 1 }
  t.match(new Texts('en').get('say.auditDid', replayed), /2 entries with 1 command\..* 1 product after/)
  t.match(texts.get('say.auditDid', replayed), /2 entradas com 1 comando foram .* 1 produto após/)
})

await t.test('a finished sentence is read as the code that made it, also inside another', async (t) => {
  t.equal(texts.phrase('port: expected a port from 1 to 65535'), 'port: esperava-se uma porta de 1 a 65535')
  t.equal(texts.phrase('/dev/tpmrm0 cannot be opened'), 'não é possível abrir /dev/tpmrm0')
  t.equal(texts.phrase('Plug the hardlock in again'), 'Conecte o hardlock de novo')
  t.equal(texts.phrase('a way to say it or not'), 'a way to say it or not')
  t.equal(texts.phrase('nobody has written this sentence'), 'nobody has written this sentence')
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
        ['version'],
        "tranca: unknown command 'version'\nDid you mean: tranca --version?\n",
        "tranca: comando desconhecido: 'version'\nVocê quis dizer tranca --version?\n",
      ],
      [
        ['status', '--json'],
        "tranca: unknown option '--json'\nDid you mean: -o json?\n",
        "tranca: opção desconhecida: '--json'\nVocê quis dizer -o json?\n",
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
