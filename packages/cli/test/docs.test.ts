// Needs: cluster
// The examples of the pages about HTTP and about numbers, one after the other, as a reader tries them.
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import t from 'tap'
import { startDev, tranca, trancaJson } from './kit.ts'

t.setTimeout(800_000)

const docs = fileURLToPath(new URL('../../../../docs/', import.meta.url))
const END = '--- end of example ---'
/** Everybody gets another one. */
const CHANGING: ReadonlySet<string> = new Set(['reservation', 'ticket', 'detail'])

interface Example {
  readonly commands: string
  /** What the page shows below; undefined: nothing. */
  readonly answer: unknown
}

function examplesOf(page: string): Example[] {
  const text = readFileSync(join(docs, page), 'utf8')
  const blocks = text.matchAll(/```sh\n(.*?)```(?:\n\n```json\n(.*?)```)?/gs)
  return [...blocks].map(([, commands, answer]) => ({
    commands: commands!,
    answer: answer === undefined ? undefined : JSON.parse(answer),
  }))
}

/** Numbers count up from cluster to cluster; a text is the same, up to "...". */
function fits(shown: unknown, real: unknown): boolean {
  if (typeof shown === 'number') return typeof real === 'number'
  if (typeof shown !== 'object' || shown === null) return shown === real
  return Object.entries(shown).every(([name, part]) => {
    const found = (real as Record<string, unknown> | undefined)?.[name]
    return CHANGING.has(name) ? fitsText(part as string, found) : fits(part, found)
  })
}

const fitsText = (shown: string, real: unknown): boolean =>
  typeof real === 'string' && (shown.endsWith(' ...') ? real.startsWith(shown.slice(0, -4)) : real !== '')

const state = t.testdir()
const soft = ['--hardlock', 'soft']
const { dev, said } = await startDev(join(state, 'dev'), { members: 1, args: soft }, { state })
t.teardown(async () => {
  dev.kill('SIGINT')
  await dev.ended
})
const { http, addresses } = said

await t.test('the examples for HTTP work as written', async (t) => {
  const examples = examplesOf('http.md')
  t.ok(examples.length > 10)
  const script = examples.map(({ commands }) => `${commands}\necho; echo '${END}'\n`).join('')
  // Not every machine has the program.
  const uuid = 'type uuidgen >/dev/null 2>&1 || uuidgen() { cat /proc/sys/kernel/random/uuid; }\n'
  const here = script.replaceAll('http://127.0.0.1:8080', http)
  const { stdout } = await promisify(execFile)('bash', ['-c', uuid + here])
  const answers = stdout.split(END)
  for (const [at, { commands, answer }] of examples.entries()) {
    const said = answers[at]!.trim()
    if (answer !== undefined) t.ok(fits(answer, JSON.parse(said)), `${commands}${said}`)
    else t.notMatch(said, /"status"/, commands)
  }
})

await t.test('both languages have the same examples', async (t) => {
  t.same(examplesOf('pt-BR/http.md'), examplesOf('http.md'))
})

/** The commands of a page for administrators, in the order of the page. Those of `root` belong to machines. */
function commandsOf(page: string): string[] {
  const text = readFileSync(join(docs, page), 'utf8').replace(/\\\n\s*/g, '')
  const blocks = [...text.matchAll(/```console\n(.*?)```/gs)].map(([, block]) => block!)
  return blocks.flatMap((block) => [...block.matchAll(/^\$ tranca (.*)$/gm)].map(([, line]) => line!))
}

/** The words of a command, as a shell sees them. */
const wordsOf = (line: string): string[] =>
  [...line.replace(/ +# .*$/, '').matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain!)

/** The pages about numbers, in English and Portuguese. */
const numberPages = [
  ['gaps.md', 'pt-BR/lacunas.md'],
  ['sequences.md', 'pt-BR/sequencias.md'],
  ['import.md', 'pt-BR/importacao.md'],
] as const

await t.test('the commands of the pages about numbers work as written', async (t) => {
  const here = { state, addresses }
  const files = t.testdir({
    'numbering.csv': 'name,company,branch,period,last\nnf,01,0101,,40000\npedido,01,,,123\n',
  })
  const place = ['--company', '01', '--branch', '0101']
  const done = async (...words: string[]) => {
    const { code, stderr } = await tranca(words, here)
    t.equal(code, 0, `${words.join(' ')}\n${stderr}`)
  }
  // What the ERP has done before.
  await done('sequence', 'reserve', 'nf', '--kind', 'gapless', '--width', '9', ...place)
  const ids = new Map<string, string>()
  for (const line of numberPages.flatMap(([page]) => commandsOf(page))) {
    if (line.startsWith('sequence gaps')) {
      // Three gaps to declare.
      for (const last of ['000000010', '000000020', '000000030']) {
        await done('sequence', 'set', 'nf', last, ...place, '--reason', `skipped by mistake up to ${last}`)
      }
      const gaps = await trancaJson<{ id: number }[]>(['sequence', 'gaps', 'nf'], here)
      for (const [at, { id }] of gaps.entries()) ids.set(String(5_012 + at), String(id))
      // A jump is exported only after a person has dealt with it.
      for (const step of ['filed', 'reopened'])
        await done('sequence', 'file', 'nf', ...ids.values(), '--state', step)
    }
    const isFile = (word: string) => /^(inut|nf-0101\.json|numbering\.csv)$/.test(word)
    const words = wordsOf(line).map((word) => (isFile(word) ? join(files, word) : (ids.get(word) ?? word)))
    // It asks people.
    if (words[1] === 'import' && !words.includes('--dry-run')) words.push('--yes')
    await done(...words)
  }
  const gaps = await trancaJson<{ to: string; filing: { state: string } }[]>(['sequence', 'gaps', 'nf'], here)
  t.match(
    gaps.find(({ to }) => to === '000040000'),
    { filing: { state: /^used$/ } },
    'the numbers of the old system are in use',
  )
})

await t.test('both languages have the same commands', async (t) => {
  const plain = (page: string) =>
    commandsOf(page).map((line) => line.replace(/'[^']*'| +#.*$/g, '').replace(/\S+\.csv/, 'FILE'))
  for (const [english, portuguese] of numberPages) t.same(plain(portuguese), plain(english), english)
})
