// People paste the commands that texts suggest, and clients choose the names in them. So each command of each catalog goes
// through a real shell and the real parser, with values that a shell would split or run.
import { execFileSync } from 'node:child_process'
import { catalogs } from '@tranca/health/texts'
import { fill, shellWord, shellWordFor, unescapeArguments } from '@tranca/tool/sentences'
import type { Command } from 'commander'
import t from 'tap'
import { wrapped } from '../src/numbering/wrapped.ts'
import { createProgram } from '../src/program.ts'
import { run } from '../src/run.ts'
import { catalogues, languages } from '../src/texts/index.ts'
import { memoryIo } from './kit.ts'

const program = createProgram(memoryIo())
const hostile = (name: string) => `${name} d'água; echo $HOME "*"`
const values = new Proxy({}, { get: (_, name: string) => hostile(name) })

/** The command at the start of a text, with its arguments. It ends at punctuation, or at a word of the sentence. */
function commandAt(text: string): { command: Command; rest: string[] } {
  const words = text.match(/(?:\{[^}]*\}|(?<= )"[^"]*"|(?<= )'[^']*'|[^ ])+/g)!
  let command = program
  const rest: string[] = []
  for (const whole of words) {
    const word = /^['"]/.test(whole) ? whole.replace(/[.,;]$/, '') : whole.replace(/['.,;:)?]+$/, '')
    const name = word.replace(/\{\w+:options\}$/, '')
    const next = rest.length === 0 ? command.commands.find((one) => one.name() === name) : undefined
    const isValue = command.options.some(
      ({ long, short, required }) => required && rest.length > 0 && [long, short].includes(rest.at(-1)),
    )
    if (next !== undefined) {
      command = next
      if (name !== word) rest.push(word.slice(name.length))
    } else if (
      word !== '--' &&
      (isValue || /^([-{'"/\d]|\p{Lu}{2})/u.test(word) || rest.at(-1)?.startsWith('/'))
    ) {
      rest.push(word)
    } else break
    if (word !== whole) break
  }
  return { command, rest }
}

/** What is wrong with the commands of a text. */
function faultsOf(text: string): string[] {
  return [...text.matchAll(/(?<![\w/.-]|-u )tranca (?=([a-z][^\n]*))/g)].flatMap(([, after]) => {
    const { command, rest } = commandAt(after!)
    // Without arguments, it is only the name of a command, or of one of its options.
    const isName = rest.length <= 1 && rest.every((word) => command.options.some(({ long }) => long === word))
    if (isName || rest.includes('--help')) return []
    const fault = faultOf(command, rest.join(' '))
    return fault === undefined ? [] : [`${command.name()} ${rest.join(' ')}: ${fault}`]
  })
}

function faultOf(command: Command, line: string): string | undefined {
  if (/\{\w+(?!\w|:arg\}|:options\})/.test(line)) return 'a value is not quoted'
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${fill(line, values)}`], { encoding: 'utf8' })
    .split('\n')
    .slice(0, -1)
  const { operands, unknown } = command.parseOptions(words)
  if (unknown.length > 0) return `unknown: ${unknown[0]}`
  const names = [...line.matchAll(/\{(\w+):arg\}/g)].map(([, name]) => name!)
  if (names.some((name) => !words.includes(hostile(name)))) return 'a value has changed'
  const args = command.registeredArguments
  if (operands.length > args.length && !args.at(-1)?.variadic) return 'too many arguments'
  if (names.length === 0) return undefined
  if (operands.length < args.filter(({ required }) => required).length) return 'an argument is missing'
  if (command.name() === 'set' && /^[A-Z]+$/.test(operands[1] ?? ''))
    return 'the placeholder is a valid number'
  const hasNamespace = command.options.some(({ short }) => short === '-n')
  return hasNamespace && !words.includes(hostile('namespace')) ? 'no namespace' : undefined
}

for (const language of languages) {
  t.test(`each suggested command works when it is pasted: ${language}`, async (t) => {
    const texts = [...Object.values(catalogs[language]), ...Object.values(catalogues[language])]
    t.strictSame(texts.flatMap(faultsOf), [])
  })
}

t.test('the check finds each kind of fault', async (t) => {
  for (const [line, fault] of [
    ['gaps {name}{scope:options}', 'a value is not quoted'],
    ['gaps {name:arg}', 'no namespace'],
    ['list --in-doubt{scope:options}', 'unknown: --company'],
    ['lookup {name:arg}{scope:options}', 'an argument is missing'],
    ['set {name:arg} NUMBER{scope:options}', 'the placeholder is a valid number'],
    ['get {name:arg} NUMBER{scope:options}', 'too many arguments'],
  ]) {
    t.strictSame(faultsOf(`Run: tranca sequence ${line}. Then wait.`), [`${line}: ${fault}`])
  }
})

t.test('a paragraph is wrapped, and its command is not', async (t) => {
  const command = `  tranca sequence gaps '${'nota fiscal '.repeat(9)}'`
  t.equal(
    wrapped(`${'word '.repeat(17)}here:\n${command}`),
    `${'word '.repeat(15)}word\nword here:\n${command}\n`,
  )
})

t.test('a path of Windows is quoted for its shells', async (t) => {
  t.equal(shellWord('C:\\Program Files\\node.yml'), '"C:\\Program Files\\node.yml"')
  t.equal(shellWord('C:\\$(date)'), "'C:\\$(date)'")
})

t.test('on Windows, a word is the same for cmd.exe and PowerShell, and runs nothing', async (t) => {
  const words = ['nf', 'nota fiscal', "d'água", 'D:\\Cópias\\', 'P&D']
  t.strictSame(
    words.map((word) => shellWordFor('win32', word)),
    ['nf', '"nota fiscal"', `"d'água"`, '"D:\\Cópias\\\\"', '"P{U+0026}D" --escaped'],
  )
})

t.test('a name that was escaped for Windows arrives as it was', async (t) => {
  for (const name of ['P&D', 'a" & calc', '$(calc)%PATH%', '“R$”!', 'a\tb|<c>^`', '{U+0026}&']) {
    const [, ...words] = /^"([\w (){}+]+)" (--escaped)$/.exec(shellWordFor('win32', name))!
    t.strictSame(unescapeArguments(['--company', ...words, '-y']), ['--company', name, '-y'])
  }
  const io = memoryIo()
  await run(['node', 'repair', '--config', 'P{U+0026}D.yml', '--escaped'], io)
  t.match(io.err(), /P&D\.yml/)
})

t.test('words that only look escaped stay as they are', async (t) => {
  const words = ['--escaped', '--company', 'P{U+0026}D', '--reason', '--escaped']
  t.strictSame(unescapeArguments(words), words)
})
