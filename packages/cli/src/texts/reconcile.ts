/** The texts of `sequence reconcile`, and of other commands about gaps and periods. */
export const reconcileEn = {
  'help.sequence.reconcile': "Compare with the ERP's documents, and put numbers right",
  'argument.documents':
    'XML files of invoices, also in a folder or zip; or .xlsx, CSV or the output of a query tool with the column number, and company, branch, period and series if they count (default: standard input)',
  'option.reconcileCompany': 'only this company',
  'option.reconcileBranch': 'only this branch',
  'option.reconcilePeriod': 'only this period, such as 2026 or 2026-11',
  'option.reconcileSince': 'only this period and later ones',
  'option.reconcileFrom': 'the first number to compare, if older documents are archived',
  'option.reconcileTo': 'the last number to compare',
  'option.reconcileRange':
    "listed: compare only from the list's first number to its last, as for one month's invoices; all: the whole counter (default: all, but a terminal asks if files cover only a part)",
  'reconcile.badRange': "--range is '{text}', expected listed or all",
  'reconcile.prompt.range': 'yes, or Enter to compare the whole counter: ',
  'reconcile.rangeAdvice':
    'The whole counter is compared. If the list is meant to cover only this range, such as one month, repeat the command with --range listed.',
  'option.reconcileForget': 'also forget earlier differences in periods and numbers that are left out',
  'option.reconcilePrefix':
    'a prefix that the sequence had in the past; it may name its period, and may be repeated',
  'option.reconcileSeries': 'only the documents of this series',
  'option.reconcileCnpj': 'only the documents of this issuer',
  'option.reconcileModel': 'only the documents of this model: 55 (NF-e), 65 (NFC-e) or 57 (CT-e)',
  'option.reconcileColumn': 'the title of the column with the numbers',
  'option.reconcileSeriesColumn': 'the column with the series, or none',
  'option.reconcileModelColumn': 'the column with the model, or none',
  'option.reconcileCompanyColumn': 'the column with the company, or none',
  'option.reconcileBranchColumn': 'the column with the branch, or none',
  'option.reconcileStatusColumn': "the column with the tax authority's status, or none",
  'option.reconcileItemColumn': 'the column with the item, if each item has a row, or none',
  'option.reconcileIssuerColumn': 'the column with the issuer, or none',
  'option.reconcileIgnoreColumn': 'a column that does not matter; may be repeated',
  'option.reconcileEmptyCells':
    'whether a row with an empty branch, series, model or issuer has that of the row above, or none',
  'reconcile.badEmptyCells': "--empty-cells is '{text}', expected above or empty",
  'reconcile.answers': 'These options give the same answers without a question:',
  'option.reconcileStatus':
    'what a word of the status column means: document, voided, rejected, unanswered or contingency; may be repeated',
  'reconcile.badStatus': "--status is '{text}', expected WORD=STATE with one of these states: {states}",
  'option.reconcileSheet': 'the sheet of a workbook that has the documents',
  'option.reconcileGrace':
    'numbers confirmed this shortly before the export may be in flight (pipe: 5s, file: 1m); 0 only while the ERP stands still',
  'option.reconcileRows': 'how many rows the query had, if its output does not say it',
  'option.reconcileRepair': 'also make the safe repairs',
  'option.settle': 'put the numbers right after any incident: show a plan, ask, and apply it',
  'option.settleAnswer': 'with --settle: the answer to a question, such as complete=yes; may be repeated',
  'option.settleYes': 'with --settle: apply the plan without asking; it answers no question',
  'argument.reconciled': 'the sequence; with --settle, the column sequence can name several instead',
  'settle.namespace': 'Namespace {name}',
  'settle.plan': 'Plan:',
  'settle.ask': 'Apply this plan?',
  'settle.prompt.yesNo': 'yes, no, or Enter if you do not know: ',
  'settle.prompt.latest': 'yes for all, no if one is larger, or Enter if you do not know: ',
  'settle.prompt.known': 'The number, yes for the known one, or Enter if you do not know: ',
  'settle.prompt.number': 'The number, or Enter if you do not know: ',
  'settle.done': 'Steps applied: {count}. The numbers were compared again.',
  'settle.gaps':
    'Before you declare the new gaps, check that none of their documents has left the company. If one has, enter it in the ERP again, and repeat this command.',
  'settle.declareGaps':
    "Say once whether a sequence needs declarations, with 'tranca sequence configure NAME --declare-gaps yes' or no. Only with yes is their deadline watched.",
  'gaps.wereStored':
    '{from} to {to}: The ERP had stored documents with these numbers. Before you declare the numbers, check at the tax authority that none of the documents was authorized.',
  'gaps.withheld': 'Not exported: {text}',
  'gaps.settleFirst':
    'To correct the numbers, give the documents to this command:\n  tranca sequence reconcile {name:arg} FILES --settle -n {namespace:arg}',
  'gaps.omittedScope':
    'Other counters of this sequence have gaps. Give both --company and --branch. This command lists all gaps:\n  tranca sequence gaps {name:arg} -n {namespace:arg}',
  'settle.changed': 'These steps are left. Repeat the command for them:',
  'settle.notApplied': 'Nothing was changed. To apply this plan without a question:',
  'settle.refused': 'Nothing is changed, because:',
  'settle.notes': 'Notes:',
  'settle.open': 'Still open:',
  'settle.answer':
    'Only a person can know that. Answer at a terminal without --yes, or put yes or no for ANSWER, and the number for NUMBER:',
  'settle.gone':
    'If you have looked numbers up in the ERP and no document has them, name them as 7 or 7,9..12 with --answer {answer}.',
  'settle.noEvidence': 'These counters need their documents, or their last number from you:',
  'settle.ifUnsure':
    'If you are not sure of the last numbers, answer latest=no. The command then shows how to give the documents, or other numbers.',
  'settle.interrupted': 'Interrupted. It is safe to repeat the command: it does what is left.',
  'settle.later':
    'Give the last number of a counter with --answer {answer}. For many counters, export one file, correct its numbers, and load it:',
  'settle.query':
    'A query can list the documents too. Put in the names of your tables and columns, and run this query on each database. Include canceled documents:',
  'settle.prompt.counter': '[1-{max}, or Enter for none] ',
  'settle.invoices':
    'If you have the XML files of the invoices, also the canceled ones, give their zip or folder:',
  'settle.next': 'Save its output as documents.txt (one file for each database), and run:',
  'settle.noCounters':
    'Namespace {here} has no counter for these invoices. Repeat the command with their namespace, such as -n {other}',
  'settle.newOnes': 'Add to the query each sequence that the ERP began after the backup.',
  'settle.more': 'More lines: {count}. --limit shows them.',
  'settle.doubts': 'To settle those that stay: tranca sequence reconcile --settle{namespace:options}',
  'settle.noList': 'No list of documents was given, so none was compared.',
  'settle.otherNumbers':
    'An answer does not count, because its question is about other numbers now. If the ERP works on, save the list in a file, and give that file each time.',
  'settle.pipeAgain': 'Pipe the same list into this command.',
  'settle.settled': 'Nothing is left to settle.',
  'settle.badAnswer': "--answer: '{text}', expected a question and its answer, such as complete=yes",
  'column.documents': 'DOCUMENTS',
  'column.differences': 'DIFFERENCES',
  'reconcile.noInput': 'Name a file with the numbers of the documents, or pipe a query into this command.',
  'reconcile.earlier':
    "'tranca doctor' still reports earlier differences: this run has not covered them all. Compare everything. If they came from comparing a partial list with the whole counter, or if their documents are archived, this command forgets them:",
  'reconcile.large':
    'This is a large table. One run takes up to {max} documents, and allows {megabytes} MB of the heap for their numbers. If there are more, compare one company, branch or period at a time.',
  'reconcile.amendments': 'Amendments that were passed over (a number with a suffix such as -1): {count}.',
  'reconcile.otherCount':
    '--rows: {rows} {rows:row was|rows were} expected, and {count} {count:has|have} arrived',
  'reconcile.needsCount':
    "--repair needs to know that no row is missing. Keep the query's count of rows, such as '(12 rows)' (mariadb and mysql print it with -vv), or give --rows.",
  'reconcile.is.twice': 'on two documents',
  'reconcile.is.lost': 'confirmed, no document',
  'reconcile.is.free': 'on a document, but free',
  'reconcile.is.inGap': 'on a document, but a gap',
  'reconcile.is.neverIssued': 'never issued here',
  'reconcile.is.missing': 'missing, no gap record',
  'reconcile.is.voided': 'voided, not recorded',
  'reconcile.is.rejected': 'invoice rejected',
  'reconcile.is.unanswered': 'invoice without an answer',
  'reconcile.is.conflict': 'on a document, but voided',
  'reconcile.is.contingency': 'contingency, not authorized',
  'reconcile.is.recorded': 'now recorded as voided',
  'reconcile.is.doubtUsed': 'in doubt, on a document',
  'reconcile.is.doubtUnused': 'in doubt, no document',
  'reconcile.is.doubtBehind': 'database went back',
  'reconcile.is.repaired': 'now recorded as used',
  'reconcile.is.confirm': 'now confirmed',
  'reconcile.is.rollback': 'now given back',
  'reconcile.do.twice':
    'On two documents: cancel one of them and add its cancellation to the invoice files, or give it a new number. Then find the program that stored it.',
  'reconcile.do.lost':
    'Confirmed, no document: first check that the query has all databases, and also canceled documents. If so, the number is lost.',
  'reconcile.do.free':
    'On a document, but free: the next document would get this number too. Run this command again with --repair now.',
  'reconcile.do.inGap':
    'On a document, but a gap: do not declare it as unused. If you have, settle that with the authority.',
  'reconcile.do.neverIssued':
    'Never issued here: a second counter or a person fills this column, or an emergency is not reported yet. Stop that counter. If the cluster was restored, it has only forgotten these numbers.',
  'reconcile.do.missing': 'Missing, no gap record: no document will get this number.',
  'reconcile.do.voided':
    'Voided, not recorded: no document may get this number. --settle records it as a gap, with the protocol from the list. --repair does that too, but may need the rights of an administrator.',
  'reconcile.do.rejected':
    'Invoice rejected: the tax authority has no document with this number. Correct the invoice and send it again, or declare the number as unused.',
  'reconcile.do.unanswered':
    "Invoice without an answer: look it up at the tax authority. If it is authorized, add the authority's answer to the files. If not, send the invoice, or declare the number as unused.",
  'reconcile.do.conflict':
    'On a document, but voided: ask the tax authority which of the two is valid, and remove the other from the list.',
  'reconcile.do.contingency':
    "Contingency, not authorized: correct the invoice, and send it with the same number, which must not be voided. Then add the authority's answer to the files.",
  'reconcile.declare': 'If an invoice will never be sent, this makes its number a gap to declare:',
  'reconcile.compareAgain': "Then compare again, so that 'tranca doctor' stops reporting those numbers:",
  'reconcile.givenTwice': 'The file {file} was given twice. It is read only once.',
  'reconcile.sameContent':
    'The file {file} has the same content as {original}, so each of its numbers counts twice. If it is only a copy, leave it out, and cancel no document.',
  'reconcile.prompt.only': 'yes if this is right, or no to stop: ',
  'settle.prompt.onlyCounter': 'yes for this counter, or Enter for none: ',
  'reconcile.do.doubtUsed':
    'In doubt, on a document: --repair confirms it, unless the document was sent. For that one, ask its receiver.',
  'reconcile.do.doubtUnused':
    'In doubt, no document: --repair gives it back if its transaction was lost, and the counter has lost no document.',
  'reconcile.do.doubtBehind':
    'Database went back: it may have lost a document with this number, so --repair never gives it back.',
  'reconcile.rows.onDocument':
    'Numbers that a table tranca_numbers lacks, but that are on documents: {count}. They no longer count as missing.',
  'reconcile.rows.undecided':
    'Numbers that a table tranca_numbers lacks, and that this run cannot decide: {count}. Repeat the query in a minute, and compare within an hour.',
  'reconcile.rows.lost':
    'Confirmed numbers that are in no table and on no document: {count}. Check that the query has all databases and canceled documents. If a document has left the company, enter it again and compare again.',
  'reconcile.rows.held': 'Numbers that were open when the database changed, and are on no document: {count}.',
  'reconcile.settle': 'To put the numbers right, repeat this command with --settle:',
  'reconcile.firstUnknown':
    'A counter does not know its first number, so the comparison began at the smallest one that is known. Give --from to begin elsewhere.',
  'reconcile.foreign': 'Documents from before the counter began, or from a jump: {count}.',
  'reconcile.inFlight': 'Not checked, because they are open or too new for this export: {count}.',
  'reconcile.closed': 'Not compared, because their periods are closed: {count}.',
  'reconcile.drafts': 'Rows without a number: {count}.',
  'reconcile.total': 'Documents: {documents}. Differences: {differences}.',
  'stranded.advice':
    "No document will get the free numbers. Record them with 'tranca sequence declare'; '--export inutnfe' does that too.",
  'sequence.noZone':
    "--utc-offset: '{text}' is a name. A sequence has a fixed offset, such as +00:00 or -03:00, and no summer time. Set the other offset when the clocks change, or let the ERP name the period.",
  'import.interrupted':
    'The session with the cluster has ended. The table has no fault, and a part of it may be applied. Run the same command again.',
  'import.total':
    "line {line}: '{name}' looks like a row of totals. Delete it, or create a sequence of that name with 'tranca sequence set'",
} as const

export const reconcilePtBr: Readonly<Record<keyof typeof reconcileEn, string>> = {
  'help.sequence.reconcile': 'Compara com os documentos do ERP e acerta os números',
  'argument.documents':
    'XML de notas, também em pasta ou zip; ou .xlsx, CSV ou a saída de uma ferramenta de consulta com a coluna numero e, se contarem, empresa, filial, periodo e serie (padrão: entrada padrão)',
  'option.reconcileCompany': 'só esta empresa',
  'option.reconcileBranch': 'só esta filial',
  'option.reconcilePeriod': 'só este período, como 2026 ou 2026-11',
  'option.reconcileSince': 'só este período e os seguintes',
  'option.reconcileFrom': 'o primeiro número a comparar, se os documentos antigos foram arquivados',
  'option.reconcileTo': 'o último número a comparar',
  'option.reconcileRange':
    'listed: compara só do primeiro ao último número da lista, como nas notas de um mês; all: o contador inteiro (padrão: all, mas um terminal pergunta se os arquivos abrangem só uma parte)',
  'reconcile.badRange': "--range é '{text}', esperava-se listed ou all",
  'reconcile.prompt.range': 'sim, ou Enter para comparar o contador inteiro: ',
  'reconcile.rangeAdvice':
    'O contador inteiro é comparado. Se a lista deve abranger só esta faixa, como a de um mês, repita o comando com --range listed.',
  'option.reconcileForget': 'esquece também as diferenças anteriores nos períodos e números deixados de fora',
  'option.reconcilePrefix':
    'um prefixo que a sequência teve no passado; pode indicar o período, e pode ser repetido',
  'option.reconcileSeries': 'só os documentos desta série',
  'option.reconcileCnpj': 'só os documentos deste emitente',
  'option.reconcileModel': 'só os documentos deste modelo: 55 (NF-e), 65 (NFC-e) ou 57 (CT-e)',
  'option.reconcileColumn': 'o título da coluna que tem os números',
  'option.reconcileSeriesColumn': 'a coluna que tem a série, ou none (nenhuma)',
  'option.reconcileModelColumn': 'a coluna que tem o modelo, ou none (nenhuma)',
  'option.reconcileCompanyColumn': 'a coluna que tem a empresa, ou none (nenhuma)',
  'option.reconcileBranchColumn': 'a coluna que tem a filial, ou none (nenhuma)',
  'option.reconcileStatusColumn': 'a coluna que tem a situação na SEFAZ, ou none (nenhuma)',
  'option.reconcileItemColumn': 'a coluna que tem o item, se há uma linha por item, ou none (nenhuma)',
  'option.reconcileIssuerColumn': 'a coluna que tem o emitente, ou none (nenhuma)',
  'option.reconcileIgnoreColumn': 'uma coluna que não importa; pode ser repetida',
  'option.reconcileEmptyCells':
    'se uma linha com filial, série, modelo ou emitente vazio tem o valor da linha de cima (above), ou nenhum (empty)',
  'reconcile.badEmptyCells': "--empty-cells é '{text}', esperava-se above ou empty",
  'reconcile.answers': 'Estas opções dão as mesmas respostas sem perguntas:',
  'option.reconcileStatus':
    'o que significa uma palavra da coluna de situação: document, voided, rejected, unanswered ou contingency; pode ser repetida',
  'reconcile.badStatus': "--status é '{text}', esperava-se PALAVRA=ESTADO com um destes estados: {states}",
  'option.reconcileSheet': 'a aba da planilha que tem os documentos',
  'option.reconcileGrace':
    'números confirmados até este tempo antes da exportação podem estar em andamento (pipe: 5s, arquivo: 1m); 0 só com o ERP parado',
  'option.reconcileRows': 'quantas linhas a consulta teve, se a saída não diz',
  'option.reconcileRepair': 'faz também os reparos seguros',
  'option.settle': 'acerta os números depois de qualquer incidente: mostra um plano, pergunta e o aplica',
  'option.settleAnswer': 'com --settle: a resposta a uma pergunta, como complete=yes; pode ser repetida',
  'option.settleYes': 'com --settle: aplica o plano sem perguntar; não responde a nenhuma pergunta',
  'argument.reconciled': 'a sequência; com --settle, a coluna sequencia pode indicar várias',
  'settle.namespace': 'Namespace {name}',
  'settle.plan': 'Plano:',
  'settle.ask': 'Aplicar este plano?',
  'settle.prompt.yesNo': 'sim, não, ou Enter se não souber: ',
  'settle.prompt.latest': 'sim para todos, não se algum for maior, ou Enter se não souber: ',
  'settle.prompt.known': 'O número, sim para o conhecido, ou Enter se não souber: ',
  'settle.prompt.number': 'O número, ou Enter se não souber: ',
  'settle.done': 'Passos aplicados: {count}. Os números foram comparados de novo.',
  'settle.gaps':
    'Antes de inutilizar as novas lacunas, confira se nenhum documento delas saiu da empresa. Se saiu, lance-o de novo no ERP e repita este comando.',
  'settle.declareGaps':
    "Informe uma vez se a sequência exige inutilização, com 'tranca sequence configure NOME --declare-gaps yes' ou no. Só com yes o prazo é acompanhado.",
  'gaps.wereStored':
    '{from} a {to}: O ERP tinha gravado documentos com estes números. Antes de inutilizar, confirme na Sefaz que nenhum deles foi autorizado.',
  'gaps.withheld': 'Fora da exportação: {text}',
  'gaps.settleFirst':
    'Para acertar os números, informe os documentos a este comando:\n  tranca sequence reconcile {name:arg} ARQUIVOS --settle -n {namespace:arg}',
  'gaps.omittedScope':
    'Outros contadores desta sequência têm lacunas. Informe --company e também --branch. Este comando lista todas as lacunas:\n  tranca sequence gaps {name:arg} -n {namespace:arg}',
  'settle.changed': 'Restam estes passos. Repita o comando para aplicá-los:',
  'settle.notApplied': 'Nada foi alterado. Para aplicar este plano sem pergunta:',
  'settle.refused': 'Nada é alterado, porque:',
  'settle.notes': 'Observações:',
  'settle.open': 'Ainda em aberto:',
  'settle.answer':
    'Só uma pessoa pode saber isso. Responda em um terminal, sem --yes, ou troque ANSWER por sim ou não, e NUMBER pelo número:',
  'settle.gone':
    'Se você procurou números no ERP e nenhum documento os tem, informe-os como 7 ou 7,9..12 com --answer {answer}.',
  'settle.noEvidence': 'Estes contadores precisam dos documentos, ou de que você informe o último número:',
  'settle.ifUnsure':
    'Se você não tem certeza dos últimos números, responda latest=no. O comando mostra então como informar os documentos, ou outros números.',
  'settle.interrupted': 'Interrompido. É seguro repetir o comando: ele faz o que falta.',
  'settle.later':
    'Informe o último número de um contador com --answer {answer}. Para muitos contadores, exporte um arquivo, corrija os números e carregue-o:',
  'settle.query':
    'Uma consulta também pode listar os documentos. Use os nomes das suas tabelas e colunas e execute esta consulta em cada banco. Inclua os documentos cancelados:',
  'settle.prompt.counter': '[1-{max}, ou Enter para nenhum] ',
  'settle.invoices': 'Se você tem os XML das notas, inclusive das canceladas, informe o zip ou a pasta:',
  'settle.next': 'Salve a saída como documents.txt (um arquivo por banco) e execute:',
  'settle.noCounters':
    'O namespace {here} não tem contador para estas notas. Repita o comando com o namespace delas, como -n {other}',
  'settle.newOnes': 'Acrescente à consulta cada sequência que o ERP iniciou depois do backup.',
  'settle.more': 'Outras linhas: {count}. --limit as mostra.',
  'settle.doubts': 'Para acertar os que ficarem: tranca sequence reconcile --settle{namespace:options}',
  'settle.noList': 'Nenhuma lista de documentos foi informada, por isso nenhuma foi comparada.',
  'settle.otherNumbers':
    'Uma resposta não vale, porque a pergunta agora é sobre outros números. Se o ERP continua trabalhando, salve a lista em um arquivo e informe sempre esse arquivo.',
  'settle.pipeAgain': 'Envie a mesma lista a este comando por um pipe.',
  'settle.settled': 'Não há mais nada a acertar.',
  'settle.badAnswer': "--answer: '{text}', esperava-se uma pergunta e sua resposta, como complete=yes",
  'column.documents': 'DOCUMENTOS',
  'column.differences': 'DIFERENÇAS',
  'reconcile.noInput':
    'Informe um arquivo com os números dos documentos, ou ligue uma consulta a este comando com um pipe.',
  'reconcile.earlier':
    "O 'tranca doctor' ainda mostra diferenças anteriores: esta execução não abrangeu todas. Compare tudo. Se elas vieram de comparar uma lista parcial com o contador inteiro, ou se os documentos delas foram arquivados, este comando as esquece:",
  'reconcile.large':
    'Esta tabela é grande. Uma execução aceita até {max} documentos, e prevê {megabytes} MB do heap para os números deles. Se houver mais, compare uma empresa, filial ou período de cada vez.',
  'reconcile.amendments': 'Retificações ignoradas (um número com um sufixo como -1): {count}.',
  'reconcile.otherCount':
    '--rows: {rows:esperava-se|esperavam-se} {rows} {rows:linha|linhas}, e {count:chegou|chegaram} {count}',
  'reconcile.needsCount':
    "--repair precisa saber que não falta nenhuma linha. Mantenha a contagem da consulta, como '(12 linhas)' (mariadb e mysql a mostram com -vv), ou informe --rows.",
  'reconcile.is.twice': 'em dois documentos',
  'reconcile.is.lost': 'confirmado, sem documento',
  'reconcile.is.free': 'em documento, mas livre',
  'reconcile.is.inGap': 'em documento, mas lacuna',
  'reconcile.is.neverIssued': 'nunca emitido aqui',
  'reconcile.is.missing': 'falta, sem registro',
  'reconcile.is.voided': 'inutilizado, sem registro',
  'reconcile.is.rejected': 'nota rejeitada',
  'reconcile.is.unanswered': 'nota sem resposta',
  'reconcile.is.conflict': 'em documento, mas inutilizado',
  'reconcile.is.contingency': 'contingência, não autorizada',
  'reconcile.is.recorded': 'agora consta como inutilizado',
  'reconcile.is.doubtUsed': 'em dúvida, em documento',
  'reconcile.is.doubtUnused': 'em dúvida, sem documento',
  'reconcile.is.doubtBehind': 'o banco voltou no tempo',
  'reconcile.is.repaired': 'agora consta como usado',
  'reconcile.is.confirm': 'agora confirmado',
  'reconcile.is.rollback': 'agora devolvido',
  'reconcile.do.twice':
    'Em dois documentos: cancele um deles e junte o cancelamento aos arquivos das notas, ou dê a ele um número novo. Depois, procure o programa que o gravou.',
  'reconcile.do.lost':
    'Confirmado, sem documento: confira primeiro se a consulta inclui todos os bancos e também os documentos cancelados. Se sim, o número se perdeu.',
  'reconcile.do.free':
    'Em documento, mas livre: o próximo documento também receberia este número. Repita este comando agora com --repair.',
  'reconcile.do.inGap':
    'Em documento, mas lacuna: não o inutilize. Se já inutilizou, resolva isso com a Sefaz.',
  'reconcile.do.neverIssued':
    'Nunca emitido aqui: um segundo contador ou uma pessoa preenche esta coluna, ou uma emergência ainda não foi informada. Desligue esse contador. Se o cluster foi restaurado, ele apenas esqueceu esses números.',
  'reconcile.do.missing': 'Falta, sem registro: nenhum documento receberá este número.',
  'reconcile.do.voided':
    'Inutilizado, sem registro: nenhum documento pode receber este número. --settle o registra como lacuna, com o protocolo da lista. --repair também faz isso, mas pode exigir direitos de administrador.',
  'reconcile.do.rejected':
    'Nota rejeitada: a Sefaz não tem documento com este número. Corrija a nota e transmita-a de novo, ou inutilize o número.',
  'reconcile.do.unanswered':
    'Nota sem resposta: consulte-a na Sefaz. Se foi autorizada, junte a resposta da Sefaz aos arquivos. Se não, transmita a nota ou inutilize o número.',
  'reconcile.do.conflict':
    'Em documento, mas inutilizado: consulte na Sefaz qual dos dois vale e tire o outro da lista.',
  'reconcile.do.contingency':
    'Contingência, não autorizada: corrija a nota e transmita-a com o mesmo número, que não pode ser inutilizado. Depois, junte a resposta da Sefaz aos arquivos.',
  'reconcile.declare':
    'Se uma nota nunca será transmitida, isto transforma o número em lacuna, para inutilizar:',
  'reconcile.compareAgain':
    "Depois, compare de novo, para que o 'tranca doctor' deixe de apontar esses números:",
  'reconcile.givenTwice': 'O arquivo {file} foi informado duas vezes. Ele é lido uma vez só.',
  'reconcile.sameContent':
    'O arquivo {file} tem o mesmo conteúdo de {original}, por isso cada número dele conta duas vezes. Se for só uma cópia, deixe-o de fora e não cancele nenhum documento.',
  'reconcile.prompt.only': 'sim se estiver certo, ou não para parar: ',
  'settle.prompt.onlyCounter': 'sim para este contador, ou Enter para nenhum: ',
  'reconcile.do.doubtUsed':
    'Em dúvida, em documento: --repair o confirma, a menos que o documento tenha sido enviado. Nesse caso, consulte o destinatário.',
  'reconcile.do.doubtUnused':
    'Em dúvida, sem documento: --repair o devolve se a transação dele se perdeu e o contador não perdeu nenhum documento.',
  'reconcile.do.doubtBehind':
    'O banco voltou no tempo: ele pode ter perdido um documento com este número, por isso --repair nunca o devolve.',
  'reconcile.rows.onDocument':
    'Números que faltam em uma tabela tranca_numbers, mas estão em documentos: {count}. Eles não são mais apontados.',
  'reconcile.rows.undecided':
    'Números que faltam em uma tabela tranca_numbers e que esta execução não pode decidir: {count}. Repita a consulta daqui a um minuto e compare em até uma hora.',
  'reconcile.rows.lost':
    'Números confirmados que não estão na tabela nem em documento: {count}. Confira se a consulta inclui todos os bancos e os documentos cancelados. Se um documento já saiu da empresa, lance-o de novo e repita a comparação.',
  'reconcile.rows.held':
    'Números que estavam em aberto quando o banco mudou e não estão em documento: {count}.',
  'reconcile.settle': 'Para acertar os números, repita este comando com --settle:',
  'reconcile.firstUnknown':
    'Um contador não conhece seu primeiro número, por isso a comparação começou no menor número conhecido. Informe --from para começar em outro ponto.',
  'reconcile.foreign': 'Documentos anteriores ao início do contador, ou de um salto: {count}.',
  'reconcile.inFlight':
    'Não conferidos, por estarem em aberto ou serem mais novos que a exportação: {count}.',
  'reconcile.closed': 'Não comparados, porque seus períodos estão fechados: {count}.',
  'reconcile.drafts': 'Linhas sem número: {count}.',
  'reconcile.total': 'Documentos: {documents}. Diferenças: {differences}.',
  'stranded.advice':
    "Nenhum documento receberá os números livres. Registre-os com 'tranca sequence declare'; '--export inutnfe' também faz isso.",
  'sequence.noZone':
    "--utc-offset: '{text}' é um nome. Uma sequência tem uma diferença fixa, como +00:00 ou -03:00, sem horário de verão. Configure a outra diferença quando a hora mudar, ou deixe o ERP informar o período.",
  'import.interrupted':
    'A sessão com o cluster terminou. A tabela não tem erro, e parte dela pode ter sido aplicada. Execute o mesmo comando de novo.',
  'import.total':
    "linha {line}: '{name}' parece uma linha de totais. Apague-a, ou crie uma sequência com esse nome com 'tranca sequence set'",
}
