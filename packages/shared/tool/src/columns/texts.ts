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
    issuer: 'issuer',
    summary: 'Columns: {taken}.',
    summaryWithoutStatus:
      'Columns: {taken}. Without a column for the status, every row counts as a document.',
    mayBe: '{column}, which may be the {role}',
    doubtQuestion:
      'These columns are not read. Does one of them hold the status at the tax authority, the series, the model, the issuer or the branch?',
    orEmpty: 'or empty in some rows',
    noneMatters: 'None of them does',
    anyRole: '--status-column, --series-column, --model-column, --issuer-column or --branch-column',
    roleQuestion: 'What does the column "{title}" hold?',
    option: '{flag} {title:arg}',
    doubtAdvice:
      'these columns are not read, but one may hold the status at the tax authority, the series, the model, the issuer or the branch: {columns:clauses}. Name such a column with {use}, and remove rows that are no invoices. For each column that does not matter, add an option such as {ignore:words}',
    uncounted:
      'no counter of this sequence has a {role}, so {flag} cannot apply. To compare the rows of one {role}, say --issuer-column {title:arg}, and give its value with --cnpj',
    mixed:
      "line {line}: one counter has the {role} '{first}' and '{second}' in the column \"{title}\": choose one with {flag}. If they share one numbering, say {none}",
    whichValue:
      'The column "{title}" has more than one {role}. Which one does the sequence {name} number? The other rows are left out.',
    shared: 'All of them: they share one numbering',
    onlyTotals:
      'only the lines of totals name the {role} ({groups}): make the report with a column for it, or for one {role} only. If all share one numbering, say {flag} none',
    noneOf: 'no row has the {role} {value} in the column "{title}"',
    emptyCell: 'line {line} has an empty cell in the column "{title}"',
    emptyAdvice:
      '{text}. If such a row has the {role} of the row above it, say --empty-cells above. If it has no {role}, say --empty-cells empty',
    above: 'Such a row has the {role} of the row above it',
    empty: 'Such a row has no {role}',
    word: 'line {line} has the unknown status \'{word}\' in the column "{title}"',
    noWord: 'line {line} has no status in the column "{title}"',
    wordQuestion: 'In the table, {text}. What does that mean?',
    wordOption: '--status {word:arg}=STATE',
    wordAdvice:
      '{words:clauses}. Say what that means, with {options:words}. STATE is document (authorized, canceled or denied), voided, rejected, unanswered or contingency. If the column is not about the tax authority, say --status-column none',
    taken: '{role} "{title}"',
    late: 'the first rows were read without the column "{title}": repeat the run with {flag} {title:arg}',
    repeats:
      'Many rows repeat the number of the row above. If the table has one row for each item, name the column of the item with --item-column.',
    offered: '{title} ({values})',
    none: 'none',
    which: 'Which column has the {role}?',
    missing: 'the table has no column "{title}" for {flag}. Its columns are: {titles:clauses}',
    twice: 'line {line}: the columns "{first}" and "{second}" mean the same',
    twiceChoose: '{text}: choose one with {flag}',
    twoRoles: 'the column "{title}" cannot be both the {first} and the {second}',
    lateHeading:
      'line {line}: this row is under a heading "{title}", but the first rows are under none: give each group as a file of its own',
    tooManyWords:
      'the column "{title}" has more than {max} unknown statuses: name another with --status-column, or say --status-column none',
    document: 'The invoice is authorized, canceled or denied',
    voided: 'The number is voided (inutilizada)',
    rejected: 'The invoice was rejected',
    unanswered: 'The invoice was not sent, or has no answer yet',
    contingency: 'The invoice was issued in contingency, and is not authorized yet',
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
    issuer: 'emitente',
    summary: 'Colunas: {taken}.',
    summaryWithoutStatus: 'Colunas: {taken}. Sem coluna de situação, toda linha conta como documento.',
    mayBe: '{column}, que pode indicar {role}',
    doubtQuestion:
      'Estas colunas não são lidas. Alguma delas indica a situação na SEFAZ, a série, o modelo, o emitente ou a filial?',
    orEmpty: 'ou vazia em algumas linhas',
    noneMatters: 'Nenhuma delas',
    anyRole: '--status-column, --series-column, --model-column, --issuer-column ou --branch-column',
    roleQuestion: 'O que a coluna "{title}" indica?',
    option: '{flag} {title:arg}',
    doubtAdvice:
      'estas colunas não são lidas, mas alguma pode indicar a situação na SEFAZ, a série, o modelo, o emitente ou a filial: {columns:clauses}. Informe tal coluna com {use}, e tire as linhas que não são notas. Para cada coluna que não importa, acrescente uma opção como {ignore:words}',
    uncounted:
      'nenhum contador desta sequência tem {role}, então {flag} não se aplica. Para comparar as linhas de uma só {role}, informe --issuer-column {title:arg} e dê o valor dela com --cnpj',
    mixed:
      "linha {line}: um contador tem {role} '{first}' e '{second}' na coluna \"{title}\": escolha com {flag}. Se a numeração é uma só, informe {none}",
    whichValue:
      'A coluna "{title}" ({role}) tem mais de um valor. Qual deles a sequência {name} numera? As outras linhas ficam de fora.',
    shared: 'Todos: a numeração é uma só',
    onlyTotals:
      'só as linhas de totais indicam {role} ({groups}): gere o relatório com essa coluna, ou com um só desses grupos. Se a numeração é uma só, informe {flag} none',
    noneOf: 'nenhuma linha tem {role} {value} na coluna "{title}"',
    emptyCell: 'a linha {line} tem uma célula vazia na coluna "{title}"',
    emptyAdvice:
      '{text}. Se tal linha tem {role} igual à linha de cima, informe --empty-cells above. Se ela não tem {role}, informe --empty-cells empty',
    above: 'Tal linha tem {role} igual à linha de cima',
    empty: 'Tal linha não tem {role}',
    word: 'a linha {line} tem a situação desconhecida \'{word}\' na coluna "{title}"',
    noWord: 'a linha {line} não tem situação na coluna "{title}"',
    wordQuestion: 'Na tabela, {text}. O que isso significa?',
    wordOption: '--status {word:arg}=ESTADO',
    wordAdvice:
      '{words:clauses}. Informe o significado, com {options:words}. ESTADO é document (autorizada, cancelada ou denegada), voided (inutilizada), rejected (rejeitada), unanswered (sem resposta) ou contingency (em contingência). Se a coluna não trata da SEFAZ, informe --status-column none',
    taken: '{role} "{title}"',
    late: 'as primeiras linhas foram lidas sem a coluna "{title}": repita a execução com {flag} {title:arg}',
    repeats:
      'Muitas linhas repetem o número da linha de cima. Se a tabela tem uma linha por item, informe a coluna do item com --item-column.',
    offered: '{title} ({values})',
    none: 'nenhuma',
    which: 'Qual coluna indica {role}?',
    missing: 'a tabela não tem a coluna "{title}" de {flag}. As colunas dela são: {titles:clauses}',
    twice: 'linha {line}: as colunas "{first}" e "{second}" significam o mesmo',
    twiceChoose: '{text}: escolha uma com {flag}',
    twoRoles: 'a coluna "{title}" não pode indicar {first} e {second} ao mesmo tempo',
    lateHeading:
      'linha {line}: esta linha está sob um cabeçalho "{title}", mas as primeiras não: informe cada grupo em um arquivo próprio',
    tooManyWords:
      'a coluna "{title}" tem mais de {max} situações desconhecidas: indique outra com --status-column, ou informe --status-column none',
    document: 'A nota foi autorizada, cancelada ou denegada',
    voided: 'O número foi inutilizado',
    rejected: 'A nota foi rejeitada',
    unanswered: 'A nota não foi enviada, ou ainda não tem resposta',
    contingency: 'A nota foi emitida em contingência, e ainda não foi autorizada',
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
