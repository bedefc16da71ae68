import { z } from 'zod'

/** The word of `backup.command` that stands for the path of the backup, as in PostgreSQL's `archive_command`. */
const PATH_WORD = '%p'
const LENGTH_MAX = 4_000
const QUOTED = /'[^']*'|"[^"]*"/g
const WORD = /(?:'[^']*'|"[^"]*"|[^\s'"])+/g

/**
 * Returns the program and the arguments of a valid `backup.command`. The path replaces only whole words, so it never
 * becomes a part of a script, such as that of `sh -c`.
 */
export function backupCommandWords(line: string, path: string): string[] {
  return wordsOf(line).map((word) => (word === PATH_WORD ? path : word))
}

/** Splits a line at spaces outside quotes. A backslash is an ordinary character, because Windows paths contain it. */
function wordsOf(line: string): string[] {
  return (line.match(WORD) ?? []).map((word) => word.replace(QUOTED, (quoted) => quoted.slice(1, -1)))
}

/** Returns true if a shell would read the line in another way than `wordsOf` does. */
function needsShell(line: string): boolean {
  const expanded = line.replace(QUOTED, (quoted) => (/^".*[$`]/s.test(quoted) ? '$' : '_'))
  return /[|&;<>$`]|(^|\s)~|^\s*\w+=/.test(expanded)
}

const rule = (error: string, portuguese: string) => ({ error, params: { 'pt-BR': portuguese }, abort: true })

export const backupCommandSchema = z
  .string()
  .max(LENGTH_MAX)
  .refine(
    (line) => !/['"\0]/.test(line.replace(QUOTED, '')),
    rule('expected a closing quote for each opening one', 'esperava-se o fechamento de todas as aspas'),
  )
  .refine(
    (line) => !needsShell(line),
    rule(
      "expected one program with its arguments. No shell reads the line, so | & ; < > $ ` ~ and NAME=VALUE do not work: use a script, or put such text in 'single quotes'",
      "esperava-se um programa com seus argumentos. Nenhum shell lê a linha, então | & ; < > $ ` ~ e NOME=VALOR não funcionam: use um script ou ponha esse texto entre 'aspas simples'",
    ),
  )
  .refine(
    (line) => wordsOf(line).indexOf(PATH_WORD) > 0,
    rule(
      "expected a program, and the separate word %p for the backup's path, as in: rclone copy %p store:erp",
      'esperava-se um programa e a palavra separada %p para o caminho do backup, como em: rclone copy %p store:erp',
    ),
  )
  .refine(
    (line) => !wordsOf(line).some((word) => /(^|[/\\:])%f$/.test(word)),
    rule(
      "expected no %f, which only PostgreSQL replaces with the file's name: give a folder as the destination",
      'esperava-se nenhum %f, que só o PostgreSQL troca pelo nome do arquivo: informe uma pasta como destino',
    ),
  )
