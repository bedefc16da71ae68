// Needs: time
// The commands on all pages exist, with these options and as many arguments. Other tests run them.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expectExceptions, lastManual } from '@tranca/tool/last-manual'
import type { Command } from 'commander'
import t from 'tap'
import { createProgram } from '../src/program.ts'
import { commandPages } from './commands-page.ts'
import { memoryIo } from './kit.ts'

const root = fileURLToPath(new URL('../../../../', import.meta.url))

/** As a shell sees them, up to a pipe, a redirection or a comment. */
function wordsOf(line: string): string[] {
  const words = [...line.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g)].map(([word]) => word)
  const end = words.findIndex((word) => /^([|;&>#]|--$|2>)/.test(word))
  return (end < 0 ? words : words.slice(0, end)).map((word) => word.replace(/['"]/g, ''))
}

const program = createProgram(memoryIo())

/** What is wrong with a command; undefined: nothing. */
function complaint(words: readonly string[]): string | undefined {
  if (words.includes('--version')) return undefined
  let command: Command = program
  let at = 0
  for (; at < words.length; at += 1) {
    const next = command.commands.find((each) => each.name() === words[at])
    if (next === undefined) break
    command = next
  }
  const { operands, unknown } = command.parseOptions([...words.slice(at)])
  if (unknown.includes('--help')) return undefined
  if (unknown.length > 0) return `unknown: ${unknown.join(' ')}`
  const args = command.registeredArguments
  if (operands.length < args.filter(({ required }) => required).length) return 'an argument is missing'
  return operands.length > args.length && !args.at(-1)?.variadic
    ? `too much: ${operands.join(' ')}`
    : undefined
}

function commandsIn(page: string): string[] {
  const blocks = [...page.replace(/\\\n\s*/g, '').matchAll(/```(?:console|sh)\n(.*?)```/gs)]
  const lines = blocks.flatMap(([, block]) => [
    ...block!.matchAll(/^ *(?:\S+[:~]*)?[$#] (?:npx )?tranca (.*)$/gm),
  ])
  return lines.map(([, line]) => line!)
}

t.test("each command of the last release's manual is one that the program knows", async (t) => {
  const lines = Object.entries(lastManual.pages).flatMap(([page, text]) =>
    commandsIn(text).map((line) => ({ page, words: wordsOf(line) })),
  )
  t.ok(lines.length > 100, `${lines.length} commands`)
  const broken = lines.flatMap(({ page, words }) => {
    const wrong = complaint(words)
    return wrong === undefined ? [] : [[`line tranca ${words.join(' ')}`, `${page}: ${wrong}`] as const]
  })
  expectExceptions(t, 'line', new Map(broken))
})

t.test('each command on the pages is one that the program knows', (t) => {
  const docs = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
  const pages = ['README.md', 'README.pt-BR.md', ...docs.map((page) => join('docs', page))]
  let count = 0
  for (const page of pages.filter((each) => each.endsWith('.md'))) {
    for (const line of commandsIn(readFileSync(join(root, page), 'utf8'))) {
      count += 1
      const wrong = complaint(wordsOf(line))
      if (wrong !== undefined) t.fail(`${page}: tranca ${line}: ${wrong}`)
    }
  }
  t.ok(count > 200, `${count} commands`)
  for (const wrong of [
    'license grants --usr ana',
    'license assign 4016',
    'license assign 4016 a b',
    'licence list',
  ]) {
    t.ok(complaint(wordsOf(wrong)), wrong)
  }
  t.end()
})

t.test('the reference says what the help says', async (t) => {
  for (const { path, text } of commandPages) {
    t.ok(
      readFileSync(path, 'utf8') === text,
      `${path} (to write it: node packages/cli/dist/test/commands-page.js)`,
    )
  }
})
