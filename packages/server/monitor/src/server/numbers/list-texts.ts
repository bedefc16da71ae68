import { ReconcileError, TrancaError } from '@tranca/client'
import { reconcileProblem } from '@tranca/messages'
import { columnText } from '@tranca/tool/internal'
import { FileError } from '@tranca/tool/saved-text'
import { catalog, type Sentence, SentenceError } from '@tranca/tool/sentences'
import type { Language } from '@tranca/web'
import { listOptions } from '../../api/settlement.ts'
import { textsOf } from '../../texts/index.ts'
import { PageProblem } from './problems.ts'

// The monitor's messages about uploaded files. They replace those of the file reader that name command-line options.

const { say } = catalog(
  {
    field: 'The field "{label}"',
    noSequence:
      'the file does not say which sequence it is of: fill in the field "Sequence", and choose the file again',
    repeats:
      'Many rows repeat the number of the row above. If the table has one row for each item, choose the file again, and name the column of the item.',
    late: 'the first rows were read without the column "{title}": choose the file again, and name that column at once',
    mixed:
      "line {line}: one counter has the {role} '{first}' and '{second}': choose the file again, and enter one of them in the field \"{label}\"",
  },
  {
    field: 'O campo "{label}"',
    noSequence:
      'o arquivo não diz de qual sequência é: preencha o campo "Sequência" e escolha o arquivo de novo',
    repeats:
      'Muitas linhas repetem o número da linha de cima. Se a tabela tem uma linha por item, escolha o arquivo de novo e indique a coluna do item.',
    late: 'as primeiras linhas foram lidas sem a coluna "{title}": escolha o arquivo de novo e indique essa coluna logo no início',
    mixed:
      "linha {line}: um contador tem {role} '{first}' e '{second}': escolha o arquivo de novo e informe um desses valores no campo \"{label}\"",
  },
)

export const noSequence = (): SentenceError => new SentenceError(say('noSequence'))

/**
 * Returns the text of a warning from the file reader, reworded to name the page's form field instead of a command-line
 * option.
 */
export function warningText(warning: Sentence, language: Language): string {
  const { code, values } = warning
  const option = listOptions.find((one) => `--${one}` === values.flag)
  const flag = option ? say('field', { label: textsOf(language).numbers.options[option] }) : values.flag
  const reworded = () => {
    switch (code) {
      case 'repeats':
        return say(code)
      case 'onlyTables':
      case 'onlyWorkbooks':
      case 'oneColumn':
      case 'noColumn':
        return columnText(code, { flag, file: values.file, role: values.role })
      default:
        return warning
    }
  }
  return reworded().in(language, String)
}

/** Converts the file reader's refusal of a file into an HTTP 422 error. Any other error is returned as it is. */
export function listProblem(error: unknown, file: string): unknown {
  const code = 'badList'
  // The file reader asks the cluster for its branch codes. If that request failed, report the cluster's error, and do
  // not blame the file.
  if (error instanceof SentenceError && error.cause instanceof TrancaError) return error.cause
  if (error instanceof FileError)
    return new PageProblem(422, { code, in: (language) => error.text(language) })
  const given =
    error instanceof ReconcileError
      ? reconcileProblem(error)
      : error instanceof SentenceError
        ? error.sentence
        : undefined
  if (given === undefined) return error
  const { title, line, role, first, second, flag } = given.values
  const option = listOptions.find((one) => `--${one}` === flag)
  const sentenceIn = (language: Language) => {
    if (given.code === 'late') return say('late', { title })
    if (given.code !== 'mixed' || option === undefined) return given
    return say('mixed', { line, role, first, second, label: textsOf(language).numbers.options[option] })
  }
  return new PageProblem(422, {
    code,
    in: (language, translate) =>
      (file === '' ? '' : `${file}: `) + sentenceIn(language).in(language, translate),
  })
}
