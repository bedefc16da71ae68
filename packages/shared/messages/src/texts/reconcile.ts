import { catalog, type Sentence } from '@tranca/tool/sentences'

const { say } = catalog(
  {
    empty: 'there is no document with a number to compare: did the query fail?',
    outside:
      'The options leave out every document (documents: {count}). Check --from, --to, --since, --period, --series, --company and --branch.',
    number:
      "line {line}: '{value}' is no number of this sequence, expected one like {expected}. For a prefix of the past, give --number-prefix.",
    fraction:
      "line {line}: '{value}' has decimals, or a thousands separator that looks like them. Save the column as whole numbers without separators, such as {expected}.",
    period:
      "line {line}: '{value}' is no period, expected one like {expected}, a day, or a moment whose time zone is an offset",
    code: "line {line}: '{value}' is no {field}, expected up to {expected} printable characters",
    state: "line {line}: '{value}' is no state of a number, expected one of {expected}",
    ambiguous: "line {line}: {field} '{value}' may be any of {expected}",
    field:
      'The column "{field}" is missing, and the sequence has several: {expected}. Give a column this title, or give --{field}.',
    series:
      "line {line}: one counter has documents of the series '{expected}' and '{value}'. Choose the series of this sequence with --series. If all series share its numbers, leave the column out.",
    accents:
      "line {line}: the new sequence '{value}' has two spellings that look the same, and encode an accent in different ways. Write it in all rows as the ERP sends it.",
    spellings:
      "The new sequences '{expected}' and '{value}' may be one sequence. If so, write it in all rows as the ERP sends it. If they are two, let the ERP ask for a number of each, and repeat the command.",
    noSeries: 'line {line}: --series needs the column "series". Add it to the query.',
    option: "--{field}: '{value}', expected something like {expected}",
    range:
      '--from and --to need one counter, and there are {value}. Choose it with --company, --branch and --period.',
    tooOld: 'The export is older than the oldest confirmation that the cluster remembers. Export again.',
    tooMany: 'There are more than {expected} {field}. Compare one company, branch or period at a time.',
    noSequence:
      'The list does not say which sequence it is of. Name the sequence, or add the column "sequence" to the query.',
  },
  {
    empty: 'não há documento com número para comparar: a consulta falhou?',
    outside:
      'As opções deixam todos os documentos de fora (documentos: {count}). Confira --from, --to, --since, --period, --series, --company e --branch.',
    number:
      "linha {line}: '{value}' não é um número desta sequência, esperava-se algo como {expected}. Para um prefixo do passado, informe --number-prefix.",
    fraction:
      "linha {line}: '{value}' tem casas decimais, ou um separador de milhar que se confunde com elas. Salve a coluna como números inteiros sem separadores, como {expected}.",
    period:
      "linha {line}: '{value}' não é um período, esperava-se algo como {expected}, um dia, ou um instante com o fuso em horas, como -03:00",
    code: "linha {line}: '{value}' não serve para {field}, esperavam-se até {expected} caracteres imprimíveis",
    state: "linha {line}: '{value}' não é uma situação de número, esperava-se uma de {expected}",
    ambiguous: "linha {line}: {field} '{value}' pode ser qualquer um de {expected}",
    field:
      'Falta a coluna "{field}", e a sequência tem mais de um valor: {expected}. Dê esse título a uma coluna ou informe --{field}.',
    series:
      "linha {line}: um contador tem documentos das séries '{expected}' e '{value}'. Escolha a série desta sequência com --series. Se todas as séries usam os números dela, tire a coluna da consulta.",
    accents:
      "linha {line}: a nova sequência '{value}' tem duas grafias que parecem iguais e codificam um acento de formas diferentes. Escreva-a em todas as linhas como o ERP a envia.",
    spellings:
      "As novas sequências '{expected}' e '{value}' podem ser uma só. Se forem, escreva-a em todas as linhas como o ERP a envia. Se forem duas, deixe o ERP pedir um número de cada uma e repita o comando.",
    noSeries: 'linha {line}: --series precisa da coluna "serie". Acrescente-a à consulta.',
    option: "--{field}: '{value}', esperava-se algo como {expected}",
    range:
      '--from e --to precisam de um só contador, e há {value}. Escolha-o com --company, --branch e --period.',
    tooOld: 'A exportação é anterior à confirmação mais antiga que o cluster guarda. Exporte de novo.',
    tooMany: 'Há mais de {expected} ({field}). Compare uma empresa, filial ou período de cada vez.',
    noSequence:
      'A lista não diz de qual sequência é. Informe a sequência, ou acrescente a coluna "sequencia" à consulta.',
  },
)

/** Why documents cannot be compared: the words of a `ReconcileError`. */
export function reconcileProblem(error: {
  readonly problem: Parameters<typeof say>[0]
  readonly values: Readonly<Record<string, string | number>>
}): Sentence {
  const { line, value, expected, field, count } = error.values
  const isFraction = error.problem === 'number' && /^\d+[.,]\d+$/.test(String(value))
  return say(isFraction ? 'fraction' : error.problem, { line, value, expected, field, count })
}
