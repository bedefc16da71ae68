import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { createProgram, type Io, run } from 'tranca'

const WIDTH = 76

/** Where manual pages of a language lie, and the words of theirs that the help does not have. */
const languages = [
  { language: 'en', folder: 'man1', words: { name: 'NAME', help: 'HELP', seeAlso: 'SEE ALSO' } },
  { language: 'pt-BR', folder: 'pt_BR/man1', words: { name: 'NOME', help: 'AJUDA', seeAlso: 'VEJA TAMBÉM' } },
] as const

type Language = (typeof languages)[number]

/** A manual page for `tranca` and for each of its commands, in each language. They say what `--help` says. */
export async function writeManual(folder: string, version: string): Promise<void> {
  for (const language of languages) {
    const target = join(folder, language.folder)
    mkdirSync(target, { recursive: true })
    for (const { name, text } of await manualPages(language, version)) {
      // Without a time in it, so that the same source gives the same package.
      writeFileSync(join(target, `${name}.1.gz`), gzipSync(text, { level: 9 }))
    }
  }
}

async function manualPages(language: Language, version: string): Promise<{ name: string; text: string }[]> {
  const program = createProgram(silent)
  const pages = []
  const all = ['tranca', ...program.commands.map((command) => `tranca-${command.name()}`)]
  for (const command of [program, ...program.commands]) {
    const path = command === program ? [] : [command.name()]
    const paths = [
      path,
      ...(command === program ? [] : command.commands.map((each) => [...path, each.name()])),
    ]
    const whole = command.options.some(({ long }) => long === '--help-all') ? '--help-all' : '--help'
    const helps = await Promise.all(
      paths.map((each) => help([...each, each === path ? whole : '--help'], language.language)),
    )
    const name = ['tranca', ...path].join('-')
    const { words } = language
    const about = (helps[0]!.split('\n\n')[1] ?? '').replaceAll('\n', ' ')
    const lines = [
      `.TH ${name.toUpperCase()} 1 "" "tranca ${version}"`,
      `.SH ${words.name}`,
      `${name} \\- ${escaped(about)}`,
      `.SH ${words.help}`,
      ...paths.flatMap((each, at) => [
        ...(at === 0 ? [] : [`.SS tranca ${each.join(' ')}`]),
        '.nf',
        ...helps[at]!.trimEnd().split('\n').map(escaped),
        '.fi',
      ]),
      `.SH ${words.seeAlso}`,
      all
        .filter((each) => each !== name)
        .map((each) => `.BR ${each} (1)`)
        .join('\n'),
    ]
    pages.push({ name, text: `${lines.join('\n')}\n` })
  }
  return pages
}

const silent: Io = {
  stdout: { write: () => true, columns: WIDTH },
  stderr: { write: () => true, columns: WIDTH },
  env: {},
  now: () => 0,
  onSignal: () => () => {},
}

async function help(args: readonly string[], language: string): Promise<string> {
  let text = ''
  const stdout = {
    write(more: string) {
      text += more
    },
    columns: WIDTH,
  }
  await run([...args, '--lang', language], { ...silent, stdout })
  return text
}

/** Text that roff does not take for its own words. */
function escaped(line: string): string {
  return line
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replace(/^([.'])/, '\\&$1')
}
