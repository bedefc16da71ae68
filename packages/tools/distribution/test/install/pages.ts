/** The install lines of the docs, and the blocks of commands that the tests take from the docs. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { sourceFiles } from '../../src/source-files.ts'

export const installPages = ['docs/install.md', 'docs/pt-BR/instalacao.md']
export const firstHourPages = ['docs/first-hour.md', 'docs/pt-BR/primeira-hora.md']

/** A command that installs something. It ends at a comment, at the next command, or at the end of inline code. */
const INSTALL = new RegExp(
  `(?:${[
    /\b(?:npm|pnpm|yarn) (?:install|i|add|link|pack) /,
    /\bpip3? install /,
    /\bmvn [^`\n]*?\binstall\b/,
    /\bdotnet (?:nuget )?add /,
    /\bjava -cp (?=\S*tranca)/,
    /\bapt(?:-get)? install /,
    /\bdpkg -i /,
    /\btar -?x\w* (?=\S*tranca)/,
    /\bln -s (?=\S*tranca)/,
  ]
    .map(({ source }) => source)
    .join('|')})[^\`#&;|\\n]*`,
  'g',
)

/** The command that runs a README's first program, the languages of its code block, and its file. */
const programs = [
  { command: /^node example\.mjs$/, languages: 'ts|js', file: 'example.mjs' },
  { command: /python3? example\.py$/, languages: 'python', file: 'example.py' },
  { command: /^java .* Example\.java$/, languages: 'java', file: 'Example.java' },
  { command: /^dotnet run$/, languages: 'csharp', file: 'Program.cs' },
]

export interface Command {
  readonly line: string
  /** What the page says that it prints. */
  readonly output: readonly string[]
  /** The program that the reader has saved before this command. */
  readonly program?: { readonly file: string; readonly text: string }
}

/** One block of commands for an empty folder with the files of a release. */
export interface Recipe {
  /** `FILE:LINE`. */
  readonly place: string
  readonly commands: readonly Command[]
}

export function installLinesOf(text: string): string[] {
  return (text.match(INSTALL) ?? []).map((line) => line.trim())
}

/** The blocks of `$` lines that install something, on the install page and in the READMEs of packages. Elsewhere only
 * those that run a program. */
export function recipesOf(page: string, text: string): Recipe[] {
  return [...text.matchAll(/^```console\n(\$ .*?)^```/gms)].flatMap(({ 1: block, index }) => {
    const commands = block!
      .split(/^\$ /m)
      .slice(1)
      .map((each) => commandOf(each, text))
    const isRun =
      installPages.includes(page) ||
      page.startsWith('packages/') ||
      commands.some(({ program }) => program !== undefined)
    if (!isRun || installLinesOf(block!).length === 0) return []
    return { place: `${page}:${text.slice(0, index).split('\n').length}`, commands }
  })
}

function commandOf(transcript: string, page: string): Command {
  const [line = '', ...output] = transcript.split('\n').filter((each) => each.trim() !== '')
  const kind = programs.find(({ command }) => command.test(line))
  const text = kind && new RegExp(`^\`\`\`(?:${kind.languages})\\n(.*?)^\`\`\``, 'ms').exec(page)?.[1]
  return kind && text ? { line, output, program: { file: kind.file, text } } : { line, output }
}

/** The text of each Markdown file of the repository, by its path. */
export function readPages(home: string): [page: string, text: string][] {
  return sourceFiles(home, ['*.md']).map((page) => [page, readFileSync(join(home, page), 'utf8')])
}

/** The lines of all pages that install packages from Debian's archive. */
export function debianLines(home: string): string[] {
  const lines = readPages(home).flatMap(([, text]) => installLinesOf(text))
  return [...new Set(lines.filter((line) => /^apt(-get)? install( -y)?( [a-z][\w.+-]+)+$/.test(line)))]
}
