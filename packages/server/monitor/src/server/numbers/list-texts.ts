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

export const { say } = catalog(
  {
    series:
      'The list has several series. Which one does the sequence {name} number? The others are left out.',
    model: 'The list has several models. Which one does the sequence {name} number? The others are left out.',
    field: 'The field "{label}"',
    repeats:
      'Many rows repeat the number of the row above. If the table has one row for each item, choose the file again, and name the column of the item.',
    late: 'the first rows were read without the column "{title}": choose the file again, and name that column at once',
  },
  {
    series: 'A lista tem mais de uma série. Qual delas a sequência {name} numera? As outras ficam de fora.',
    model: 'A lista tem mais de um modelo. Qual deles a sequência {name} numera? Os outros ficam de fora.',
    field: 'O campo "{label}"',
    repeats:
      'Muitas linhas repetem o número da linha de cima. Se a tabela tem uma linha por item, escolha o arquivo de novo e indique a coluna do item.',
    late: 'as primeiras linhas foram lidas sem a coluna "{title}": escolha o arquivo de novo e indique essa coluna logo no início',
  },
)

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
      case 'sayIt':
        return values.text as Sentence
      case 'repeats':
        return say(code)
      case 'onlyInvoices':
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
  const sentence = given.code === 'late' ? say('late', { title: given.values.title }) : given
  return new PageProblem(422, {
    code,
    in: sentence.map((text) => (file === '' ? text : `${file}: ${text}`)).in,
  })
}
