import { catalog, type Saying, SentenceError } from '../sentences.ts'

const sentences = catalog(
  {
    number: 'number',
    series: 'series',
    model: 'model',
    company: 'company',
    branch: 'branch',
    status: 'status',
    item: 'item',
    taken: '{role} "{title}"',
    summary: 'Columns: {taken}. No column for: {absent}.',
    fullSummary: 'Columns: {taken}.',
    mayBe: 'The column "{title}" is not used, but it may be the {role}: it has {values}.',
    sayIt: '{text} Say {flag} {title:arg} or {flag} {other:arg}.',
    use: 'Use "{title}" as the {role}',
    ignore: 'Do not use "{title}"',
    late: 'the first rows were read without the column "{title}": repeat the run with {flag} {title:arg}',
    repeats:
      'Many rows repeat the number of the row above. If the table has one row for each item, name the column of the item with --item-column.',
    change: 'Press Enter to go on, or choose what to read from another column:',
    offered: '{title} ({values})',
    none: 'none',
    which: 'Which column has the {role}?',
    missing: 'the table has no column "{title}" for {flag}. Its columns are: {titles:clauses}',
    twice: 'line {line}: the columns "{first}" and "{second}" mean the same',
    twiceChoose: '{text}: choose one with {flag}',
    twoRoles: 'the column "{title}" cannot be both the {first} and the {second}',
    lateHeading:
      'line {line}: this row is under a heading "{title}", but the first rows are under none: give each group as a file of its own',
    models:
      "line {line}: one counter has documents of the models '{first}' and '{second}': choose one with --model. If they share one numbering, say --model-column none",
    noneOfModel: 'no row has the model {model} in the column "{title}"',
    word: 'The status \'{word}\' in line {line} of the column "{title}" is unknown.',
    wordQuestion: '{text} What does it mean?',
    wordAdvice:
      '{text} Say what it means, as in --status {example:arg} (or rejected, or voided), or say --status-column none. Say document only for authorized, canceled or denied invoices.',
    wordsCount: 'Rows with an unknown status count as documents.',
    tooManyWords:
      'the column "{title}" has more than {max} unknown statuses: name another with --status-column, or say --status-column none',
    document: 'The invoice is authorized, canceled or denied',
    voided: 'The number is voided (inutilizada)',
    rejected: 'The invoice was rejected',
    unanswered: 'The invoice was not sent, or has no answer yet',
    onlyInvoices: '{flag} has no effect: it applies only to XML files of invoices.',
    onlyTables: '{flag} has no effect: it applies only to tables.',
    onlyWorkbooks: '{flag} has no effect: it applies only to workbooks.',
    noColumn: '{flag} has no effect: no column of {file} is read as the {role}.',
    oneColumn: '{flag} has no effect: {file} has only one column.',
  },
  {
    number: 'número',
    series: 'série',
    model: 'modelo',
    company: 'empresa',
    branch: 'filial',
    status: 'situação',
    item: 'item',
    taken: '{role} "{title}"',
    summary: 'Colunas: {taken}. Sem coluna para: {absent}.',
    fullSummary: 'Colunas: {taken}.',
    mayBe: 'A coluna "{title}" não é usada, mas pode indicar {role}: ela tem {values}.',
    sayIt: '{text} Informe {flag} {title:arg} ou {flag} {other:arg}.',
    use: 'Usar "{title}" como {role}',
    ignore: 'Não usar "{title}"',
    late: 'as primeiras linhas foram lidas sem a coluna "{title}": repita a execução com {flag} {title:arg}',
    repeats:
      'Muitas linhas repetem o número da linha de cima. Se a tabela tem uma linha por item, informe a coluna do item com --item-column.',
    change: 'Tecle Enter para continuar, ou escolha o que ler de outra coluna:',
    offered: '{title} ({values})',
    none: 'nenhuma',
    which: 'Qual coluna indica {role}?',
    missing: 'a tabela não tem a coluna "{title}" de {flag}. As colunas dela são: {titles:clauses}',
    twice: 'linha {line}: as colunas "{first}" e "{second}" significam o mesmo',
    twiceChoose: '{text}: escolha uma com {flag}',
    twoRoles: 'a coluna "{title}" não pode indicar {first} e {second} ao mesmo tempo',
    lateHeading:
      'linha {line}: esta linha está sob um cabeçalho "{title}", mas as primeiras não: informe cada grupo em um arquivo próprio',
    models:
      "linha {line}: um contador tem documentos dos modelos '{first}' e '{second}': escolha um com --model. Se eles têm uma só numeração, informe --model-column none",
    noneOfModel: 'nenhuma linha tem o modelo {model} na coluna "{title}"',
    word: 'A situação \'{word}\' na linha {line} da coluna "{title}" é desconhecida.',
    wordQuestion: '{text} O que ela significa?',
    wordAdvice:
      '{text} Informe o significado, como em --status {example:arg} (ou rejected, ou voided), ou informe --status-column none. Use document só para notas autorizadas, canceladas ou denegadas.',
    wordsCount: 'As linhas com situação desconhecida contam como documentos.',
    tooManyWords:
      'a coluna "{title}" tem mais de {max} situações desconhecidas: indique outra com --status-column, ou informe --status-column none',
    document: 'A nota foi autorizada, cancelada ou denegada',
    voided: 'O número foi inutilizado',
    rejected: 'A nota foi rejeitada',
    unanswered: 'A nota não foi enviada, ou ainda não tem resposta',
    onlyInvoices: '{flag} não tem efeito: vale só para arquivos XML de notas.',
    onlyTables: '{flag} não tem efeito: vale só para tabelas.',
    onlyWorkbooks: '{flag} não tem efeito: vale só para planilhas com abas.',
    noColumn: '{flag} não tem efeito: nenhuma coluna de {file} é lida como {role}.',
    oneColumn: '{flag} não tem efeito: {file} tem uma só coluna.',
  },
)

export const { say } = sentences

export const refusal: Saying<typeof sentences.texts, SentenceError> = (code, ...values) =>
  new SentenceError(say(code, ...values))

/** Returns the command's option that names the column of a role. */
export const flagOf = (role: string): string => (role === 'number' ? '--column' : `--${role}-column`)
