// Makes the reference of the commands from their help. `node packages/cli/dist/test/commands-page.js` writes both languages.
import { writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Command, Option } from 'commander'
import { examplesOf } from '../src/command-kit.ts'
import { pathOf } from '../src/misuse.ts'
import { createProgram } from '../src/program.ts'
import { Texts } from '../src/texts/index.ts'
import { memoryIo } from './kit.ts'

const editions = [
  {
    language: 'en',
    file: 'commands.md',
    head: '# Commands\n\nMade from `tranca COMMAND --help`, which also has more examples and the exit codes. [Em português](pt-BR/comandos.md).',
    terminal: [
      '## At a terminal',
      'Sentences fold at the width of the window, and a suggested command stays on one line, so you can paste it. A table that is too wide leaves out its minor columns and names them. If it is still too wide, each row becomes a block of lines.',
      '`tranca doctor` counts the checks that passed, unless you add `--all`. Without `-n` and `TRANCA_NAMESPACE`, the lists of locks, semaphores and sequences cover all namespaces that you may read.',
      'None of this applies to a pipe, a file or `-o json`. So `tranca session list | more` shows all columns, and `tranca lock list | more` shows one namespace.',
      '## The namespace',
      'Without `-n` and `TRANCA_NAMESPACE`, a command uses the namespace `production`. If no program uses that one, and another has counters, a command that locks or counts is refused.',
    ],
    shared: 'Options of many commands',
  },
  {
    language: 'pt-BR',
    file: 'pt-BR/comandos.md',
    head: '# Comandos\n\nGerado de `tranca COMANDO --help`, que também traz mais exemplos e os códigos de saída. [In English](../commands.md).',
    terminal: [
      '## No terminal',
      'As frases se ajustam à largura da janela, e um comando sugerido fica em uma só linha, para que você possa colá-lo. Uma tabela larga demais omite as colunas secundárias e diz quais são. Se ainda assim não couber, cada registro vira um bloco de linhas.',
      'O `tranca doctor` apenas conta as verificações sem problema, a menos que você acrescente `--all`. Sem `-n` e sem `TRANCA_NAMESPACE`, as listas de travas, semáforos e sequências abrangem todos os namespaces que você pode ler.',
      'Nada disso vale para um pipe, um arquivo ou `-o json`. Assim, `tranca session list | more` mostra todas as colunas, e `tranca lock list | more` mostra um só namespace.',
      '## O namespace',
      'Sem `-n` e sem `TRANCA_NAMESPACE`, um comando usa o namespace `production`. Se nenhum programa o usa, e outro tem contadores, um comando que trava ou numera é recusado.',
    ],
    shared: 'Opções de muitos comandos',
  },
] as const

const escaped = (text: string) => text.replace(/[<*]/g, '\\$&')
const isShared = (option: Option) => option.helpGroupHeading !== undefined
const lineOf = ({ flags, description }: Option) => `- \`${flags}\`: ${escaped(description)}`
const below = (command: Command): Command[] => command.commands.flatMap((each) => [each, ...below(each)])

function sectionOf(command: Command): string[] {
  const heading = `${command.parent!.parent === null ? '##' : '###'} ${pathOf(command)}`
  const about = `${escaped(command.description())}.`
  const examples = examplesOf.get(command)
  if (examples === undefined) return [heading, about]
  const lines = [
    ...command.registeredArguments.map((each) => `- \`${each.name()}\`: ${escaped(each.description)}`),
    ...command.options.filter((option) => !option.hidden && !isShared(option)).map(lineOf),
  ]
  return [heading, `${about} \`${examples[0]}\``, ...(lines.length > 0 ? [lines.join('\n')] : [])]
}

export const commandPages = editions.map(({ language, file, head, terminal, shared }) => {
  const program = createProgram(memoryIo(), { texts: new Texts(language) })
  const commands = below(program)
  const links = program.commands.map((each) => `[${each.name()}](#tranca-${each.name()})`).join(', ')
  const common = new Set(commands.flatMap(({ options }) => options.filter(isShared).map(lineOf)))
  const parts = [
    head,
    links,
    ...terminal,
    `## ${shared}`,
    [...common].join('\n'),
    ...commands.flatMap(sectionOf),
  ]
  return {
    path: fileURLToPath(new URL(`../../../../docs/${file}`, import.meta.url)),
    text: `${parts.join('\n\n')}\n`,
  }
})

if (process.argv[1] === fileURLToPath(import.meta.url))
  for (const { path, text } of commandPages) writeFileSync(path, text)
