import { catalog, type Saying, SentenceError } from '../sentences.ts'

const sentences = catalog(
  {
    empty: 'there is no document with a number to compare: did the query fail?',
    mixed: 'a table and invoice files would count the same document twice: give only one of the two kinds',
    noInvoices:
      'no file is an NF-e, NFC-e or CT-e that counts (homologation: {homologation}, other files: {skipped}). Give a table as CSV or .xlsx, outside of any folder or zip',
    damagedXml: 'the XML is damaged or cut off: get this file again, or remove it',
    doctype: 'the XML has a DOCTYPE, which no invoice or workbook has: remove this file',
    field: "the field {field} is '{value}', expected a value such as {example}",
    damagedZip: 'the zip is damaged or cut off ({reason}): make it again',
    lockedZip: 'the zip has a password or an unusual compression: unpack it first',
    miscountedZip:
      'the zip has more files than the {count} that it declares, as happens above 65,535 files: unpack it, and give the folder',
    joinedZip: 'the zip is damaged, or several zips were joined into one file: give each zip as it was made',
    otherArchive:
      'this is an archive other than zip (such as .rar, .7z or .gz), or a part of a split or damaged one: unpack it, and give its files',
    unreadArchives:
      'Warning: archives that were not read, because each is no whole zip: {count}, such as {example}. If they have invoices, unpack them and compare again.',
    missingSheet: "the workbook is damaged, its sheet '{sheet}' is missing: save it again as .xlsx or CSV",
    partTwice: 'the workbook is damaged, it has {part} twice: save it again as .xlsx or CSV',
    badCell: "the sheet '{sheet}' has a damaged cell: save the workbook again as .xlsx or CSV",
    pdf: 'this is a PDF: give the XML files of the invoices, or export the report as .xlsx or CSV',
    html: 'this is a web page (HTML), even if its name ends in .xls: open it in Excel, and save it as .xlsx or CSV',
    ods: 'this is an OpenDocument spreadsheet (.ods): save it as .xlsx or CSV',
    xlsb: 'this is a binary Excel workbook (.xlsb): save it as .xlsx or CSV',
    binaryOffice:
      'this is a file of Excel 97-2003 (.xls) or of another Office program: save it as .xlsx or CSV',
    encryptedWorkbook: 'the workbook is encrypted: save it without a password, as .xlsx or CSV',
    unreadable: 'the file cannot be read ({reason}): get it again, or save it again',
    tooLarge: 'this is more than {max} MiB when unpacked: give fewer periods',
    tooMany: 'there are more than {max} {things}: give fewer periods',
    files: 'files',
    documents: 'documents',
    voidedCount: 'voided numbers',
    seriesCount: 'series',
    cells: 'cells',
    tooDeep: 'this is nested more than {max} levels deep',
    column: 'Which column has the numbers of the documents?',
    sheet: 'Which sheet has the documents?',
    series: 'Which CNPJ, model and series belong to this counter?',
    unclear: '{question} Found: {options:clauses}. Say it with {flags}.',
    counters: 'Which counter of namespace {namespace} numbers each group of invoices?',
    unassigned:
      '{question} Found: {found:clauses}. Counters: {counters:clauses}. Say it for each of your groups, as in --answer {id}=COUNTER',
    counterTwice:
      'two groups of invoices were given to {counter}: each CNPJ, model and series has its own counter',
    notAmong: "'{value}' must name exactly one of these: {options:clauses}",
    tooManyChoices:
      'there are more than {groups} groups of invoices or {counters} counters to choose from: name the CNPJ, the sequence or the company',
    takenFor: 'Read for {counter}: {series}.',
    more: 'and {count} more',
    oneSeries:
      'CNPJ {issuer}, model {model}, series {series}: {count} {count:number|numbers}, from {first} to {last}',
    taken: 'Read: {series}.',
    leftOut: 'Left out: {others} of other issuers, models or series, {homologation} of homologation.',
    noDocuments: 'Numbers among them with no proof of a document: {counts:clauses}.',
    voidedNumbers: '{count} voided',
    rejectedNumbers: '{count} rejected',
    unansweredNumbers: '{count} without an answer',
    offlineNumbers: '{count} issued offline',
    contingencyNumbers: '{count} from contingency and rejected or overdue',
    signedOnly:
      'No invoice of this series has an answer of the tax authority in these files. The comparison accepts {count} signed {count:invoice|invoices}, and cannot see whether one was rejected or never sent. To check that, give the files with their protocols.',
    voidedDocuments:
      'These numbers were voided, but also have a document: {numbers:clauses}. They count as documents. Settle each one with the tax authority.',
    skipped: 'Files that are no invoice, event or accepted voiding: {count}, such as {example}.',
    progress: '{count} files read ...',
  },
  {
    empty: 'não há documento com número para comparar: a consulta falhou?',
    mixed:
      'uma tabela e arquivos de notas contariam o mesmo documento duas vezes: informe só um dos dois tipos',
    noInvoices:
      'nenhum arquivo é uma NF-e, NFC-e ou CT-e que conte (homologação: {homologation}, outros arquivos: {skipped}). Informe uma tabela como CSV ou .xlsx, fora de pasta ou zip',
    damagedXml: 'o XML está danificado ou incompleto: obtenha este arquivo de novo, ou remova-o',
    doctype: 'o XML tem um DOCTYPE, que nenhuma nota ou planilha tem: remova este arquivo',
    field: "o campo {field} é '{value}', esperava-se um valor como {example}",
    damagedZip: 'o zip está danificado ou incompleto ({reason}): gere-o de novo',
    lockedZip: 'o zip tem senha ou uma compressão incomum: descompacte-o antes',
    miscountedZip:
      'o zip tem mais arquivos do que os {count} que declara, como acontece acima de 65.535 arquivos: descompacte-o e informe a pasta',
    joinedZip:
      'o zip está danificado, ou vários zips foram unidos em um só arquivo: informe cada zip como foi gerado',
    otherArchive:
      'isto é um arquivo compactado que não é zip (como .rar, .7z ou .gz), ou parte de um arquivo dividido ou danificado: descompacte-o e informe o conteúdo',
    unreadArchives:
      'Atenção: arquivos compactados que não foram lidos, por não serem um zip completo: {count}, como {example}. Se eles contêm notas, descompacte-os e compare de novo.',
    missingSheet: "a planilha está danificada, falta a aba '{sheet}': salve-a de novo como .xlsx ou CSV",
    partTwice: 'a planilha está danificada, contém {part} duas vezes: salve-a de novo como .xlsx ou CSV',
    badCell: "a aba '{sheet}' tem uma célula danificada: salve a planilha de novo como .xlsx ou CSV",
    pdf: 'isto é um PDF: informe os XML das notas, ou exporte o relatório como .xlsx ou CSV',
    html: 'isto é uma página web (HTML), mesmo que o nome termine em .xls: abra-a no Excel e salve-a como .xlsx ou CSV',
    ods: 'isto é uma planilha OpenDocument (.ods): salve-a como .xlsx ou CSV',
    xlsb: 'isto é uma planilha binária do Excel (.xlsb): salve-a como .xlsx ou CSV',
    binaryOffice:
      'isto é um arquivo do Excel 97-2003 (.xls) ou de outro programa do Office: salve-o como .xlsx ou CSV',
    encryptedWorkbook: 'a planilha está criptografada: salve-a sem senha, como .xlsx ou CSV',
    unreadable: 'não é possível ler o arquivo ({reason}): obtenha-o ou salve-o de novo',
    tooLarge: 'o conteúdo descompactado passa de {max} MiB: informe menos períodos',
    tooMany: 'há mais de {max} {things}: informe menos períodos',
    files: 'arquivos',
    documents: 'documentos',
    voidedCount: 'números inutilizados',
    seriesCount: 'séries',
    cells: 'células',
    tooDeep: 'há mais de {max} níveis, um dentro do outro',
    column: 'Qual coluna tem os números dos documentos?',
    sheet: 'Qual aba tem os documentos?',
    series: 'Qual CNPJ, modelo e série pertencem a este contador?',
    unclear: '{question} Opções: {options:clauses}. Informe com {flags}.',
    counters: 'Qual contador do namespace {namespace} numera cada grupo de notas?',
    unassigned:
      '{question} Grupos: {found:clauses}. Contadores: {counters:clauses}. Informe para cada grupo seu, como em --answer {id}=CONTADOR',
    counterTwice:
      'dois grupos de notas foram atribuídos a {counter}: cada CNPJ, modelo e série tem o seu contador',
    notAmong: "'{value}' deve indicar exatamente um destes: {options:clauses}",
    tooManyChoices:
      'há mais de {groups} grupos de notas ou {counters} contadores para escolher: informe o CNPJ, a sequência ou a empresa',
    takenFor: 'Lido para {counter}: {series}.',
    more: 'e mais {count}',
    oneSeries:
      'CNPJ {issuer}, modelo {model}, série {series}: {count} {count:número|números}, de {first} a {last}',
    taken: 'Lido: {series}.',
    leftOut:
      'Deixados de fora: {others} de outros emitentes, modelos ou séries, {homologation} de homologação.',
    noDocuments: 'Entre eles, sem prova de documento: {counts:clauses}.',
    voidedNumbers: '{count} {count:inutilizado|inutilizados}',
    rejectedNumbers: '{count} com rejeição',
    unansweredNumbers: '{count} sem resposta',
    offlineNumbers: '{count} em contingência',
    contingencyNumbers: '{count} em contingência, com rejeição ou atraso',
    signedOnly:
      'Nenhuma nota desta série tem resposta da SEFAZ nestes arquivos. A comparação aceita {count} {count:nota assinada|notas assinadas}, e não vê se alguma foi rejeitada ou nunca enviada. Para conferir isso, informe os arquivos com os protocolos.',
    voidedDocuments:
      'Estes números foram inutilizados, mas também têm documento: {numbers:clauses}. Eles contam como documentos. Regularize cada um com a SEFAZ.',
    skipped: 'Arquivos que não são nota, evento nem inutilização homologada: {count}, como {example}.',
    progress: '{count} arquivos lidos ...',
  },
)

export const { say } = sentences

export const refusal: Saying<typeof sentences.texts, SentenceError> = (code, ...values) =>
  new SentenceError(say(code, ...values))
