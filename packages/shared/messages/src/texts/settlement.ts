import { catalog, type Sentence } from '@tranca/tool/sentences'
import { formatMoment } from './times.ts'

// The lines of a plan that puts numbers right. The command line and the monitor share them, so they name no option.

const { say } = catalog(
  {
    advance: '{counter}: move the counter to {value}.',
    release: '{counter}: issue numbers again, after {value}.',
    raise: '{counter}: continue after {value}.',
    endClaim: "{counter}: end the ERP's report of {value}, which the counter has passed.",
    dismiss: "{counter}: dismiss the ERP's report of {value}.",
    used: '{counter}: record {numbers} as used.',
    usedFree: '{counter}: record {numbers} as used, and no longer free.',
    found: '{counter}: stop reporting {numbers} as lost.',
    gap: '{counter}: make {numbers} a gap, to declare as unused.',
    gapFree: '{counter}: make the free {numbers} a gap, to declare as unused.',
    gapDoubt: '{counter}: make {value}, which is in doubt, a gap to declare as unused.',
    voidedAccepted: '{counter}: record the voided {numbers} as an accepted gap, with protocol {protocol}.',
    voidedFiled: '{counter}: record the voided {numbers} as a filed gap. The list has no protocol for it.',
    confirm: '{counter}: confirm {value}, which is in doubt.',
    free: '{counter}: give {value} to the next document.',
    record: '{counter}: record the result of this comparison (differences: {count}).',
    expect: '{counter}: continue after {value} when the ERP first asks for a number.',
    acceptDatabase: 'End the findings about database {database}.',
    open: 'Let new sequences, branches and periods begin.',

    uncounted: 'The list may be incomplete, so it cannot show that a number is on no document.',
    cut: 'The list is cut off or changed: the query had {value} rows, and {count} have arrived.',
    totals: '{value}: line {count} looks like a row of totals. If it is one, remove it.',
    madeBefore: 'The list is too old: it was made before the incident of {moment}. Make a new one.',
    lacksNewest:
      '{counter}: the list lacks the newest numbers in use, {numbers}. It may be old or cut off, or lack a database. If a new list lacks them too, the database has lost them.',
    lacksCommitted:
      '{counter}: a database has stored numbers that the list lacks, within {numbers}. The list is old or cut off, or lacks a database or the canceled documents. Make a new one.',
    lostToo:
      '{counter}: the list lacks {numbers}. A database went back in time, and has probably lost these documents too.',
    lacksNumbers:
      '{counter}: the list lacks numbers in use, within {numbers}. It may lack a database, or the canceled documents.',
    lacksCounter:
      '{counter}: the list has no document of this counter, which has issued {numbers}. It may be that of another branch or database.',
    lacksDatabase:
      '{counter}: the list lacks {numbers}, and seems to be from only one of two databases. Add the documents of database {database}.',
    neverIssued:
      '{counter}: the list has {numbers}, which this counter never issued. It may be that of another company or sequence.',
    swapped:
      '{counter}: its invoices end below a number that it has issued, and those of {value} would fit. If you have swapped the two counters, answer no, and begin again.',
    farAhead:
      '{counter}: the list has {numbers}, far beyond all other numbers. If that is a test record or another numbering, leave it out of the query.',
    lostZeros:
      '{counter}: this company or branch is new, and its code is shorter than the others. A spreadsheet may have cut its zeros.',
    overlaps: '{counter}: the files repeat {numbers}. They may be from the same database.',
    unproven: 'The list may be old, or lack documents. Only a person can know that.',
    badAnswer: "'{value}' is no answer to its question: expected yes, no, or a number of the counter.",

    held: '{counter} is held, and issues no numbers until its last one is known.',
    heldNew: '{counter} is held. It is not in the backup, and may have issued numbers since.',
    unsettled:
      "{counter} issues no numbers: an emergency issued '{value}', which does not fit. Find the largest number in the ERP, and give it to 'tranca sequence set'.",
    lost: '{counter}: a database lacks {numbers}.',
    unknownUse: '{counter}: nobody knows whether documents have {numbers}.',
    noInvoice: '{counter}: the files lack invoices within {numbers}, so no gap was made.',
    doubt: '{counter}: {value} is in doubt.',
    sent: "{counter}: {value} was sent as '{document}', and no answer is known. Ask its receiver.",
    claimed: '{counter}: the ERP has stored {value}, and Tranca had lost it.',
    idle: '{counter} has free numbers that no document takes.',
    differs: '{counter}: the last comparison found differences ({count}).',
    twice: '{counter}: two documents have {numbers}. Give one of them a new number in the ERP.',
    declared:
      '{counter}: documents have {numbers}, whose gap was exported or declared. Settle that with the tax authority, mark the gap as reopened, and repeat this.',
    notOurs:
      '{counter}: documents have {numbers}, which this counter may not issue. Correct them in the ERP.',
    secondDatabase:
      '{counter}: {client} draws numbers with a new table (database {database}). Either the table was created again, or there is a second database. Give the documents of each database that the ERP has.',
    changedTable: '{counter}: the table of database {database} was emptied, or knows another history.',
    twoTables:
      'Two copies of database {database} are in use, one of them by {client}. Stop the programs of the wrong copy, and give the documents of both.',
    undefined:
      "{counter} is not in the backup, and stays held: its numbers cannot be checked without its definition. Let the ERP ask for one number, or create it with 'tranca sequence configure', and repeat this.",
    reported:
      '{counter}: the ERP has stored {value}, and the list does not have it under that company and branch. A spreadsheet may have cut their zeros, as in 101 for 0101. Otherwise the list is old, or the database went back too.',
    holes: '{counter}: some numbers up to {value} are on no document ({count}).',
    unknownSequence: 'The list names the sequence {counter}, which this namespace does not have.',
    notRead:
      'These invoices have no counter: {document}. If Tranca numbers them, let the ERP ask for their next number, and repeat this: their counter is then offered. If it does not, repeat this without files.',
    closed: 'No new sequence, branch or period can begin yet.',
    rejected:
      "{counter}: the tax authority has rejected {numbers}. Correct the invoice and send it again, or void the number. Then repeat this with the authority's answer.",
    unanswered:
      "{counter}: no answer of the tax authority is known for {numbers}. Look the invoice up there. If it is missing, send it or void the number. Then repeat this with the authority's answer.",
    contingency:
      "{counter}: the invoices with {numbers} were issued in contingency, and are not authorized. Correct and send them with the same numbers, which must not be voided. Then repeat this with the authority's answers.",
    conflict:
      '{counter}: the list has both a document and a voiding for {numbers}. Ask the tax authority which one is valid, and remove the other from the list.',

    'withheld.held':
      '{counter}: {numbers} cannot be declared while the counter is held, because documents may have these numbers. First correct the numbers with all documents since the backup.',
    'withheld.document':
      '{counter}: {numbers} cannot be declared, because the last comparison found a document in this gap. First correct the numbers with the same documents.',
    'withheld.unknown':
      '{counter}: {numbers} cannot be declared, because a jump or a restore has skipped these numbers, and documents may have them. First correct the numbers with a complete list of the documents.',
    'withheld.exempt':
      '{counter}: {numbers} needs no declaration, because the sequence is fast, or is configured not to declare its gaps.',

    mayHaveLost:
      '{counter} was not compared, and may have lost documents too when the database went back. Only a list with this sequence shows that.',
    invoicesOnly:
      "These files do not show what the ERP's database has. If it has lost invoices, enter them in the ERP again.",
    noRows: 'The list has no rows.',
    listed: '{counter}: the list covers {numbers}.',
    beforeList: '{counter}: earlier numbers that the list lacks: {numbers}.',
    afterList: '{counter}: later numbers that the list lacks: {numbers}.',
    notListed: '{counter}: the list has none of its numbers: {numbers}.',
    onlyListed:
      'Only the range of the list is compared, so a lost first or last document is not found. Check that the list begins right after the one before it, and ends with the last document of its period.',
    removed: 'Documents of closed periods and removed sequences, which were not compared: {count}.',
    unselected:
      'Rows left out because they are not of the chosen counter, series, model, issuer or range: {count}.',
    leftOut: '{counter}: the list lacks the oldest numbers, {numbers}. They count as archived.',
    notCompared: '{counter}: the list has none of its documents, so they were not compared.',
    tooNew: '{counter}: not compared, because they are open or too new for the list: {count}.',
    expected: '{counter} continues after {value} when the ERP first asks for a number.',

    absent:
      'Have you looked these numbers up in the ERP and at the tax authority, and found no document, not even a canceled one?',
    complete: 'Was the list made just now, from all databases of the ERP, and with the canceled documents?',
    latest:
      'Later documents may exist that the files and the cluster lack. If you overlook one, its number is issued again. Is this the last one, also at the tax authority, and counting canceled documents and voided numbers?',
    range:
      'Is the list meant to cover only this range, such as one month? With yes, the numbers outside it are not compared. Say no if a first or last document may be lost.',
    forget:
      'Forget the earlier differences outside this range too? Say yes only if they came from comparing a partial list with the whole counter, or if their documents are archived.',
    archived: 'Are the documents with these numbers archived, or left out on purpose?',
    gone: 'Are you sure that no database and no archive has documents with these numbers, so that they become gaps?',
    goneNumbers:
      '{counter}: which numbers have you looked up in the ERP, and found on no document? They become gaps. Write them as 7 or 7,9..12.',
    empty: 'The list has no document of {counter}. Did the query ask for this sequence, and find none?',
    skips:
      'Is {counter} a sequence that may skip numbers, or did it begin after the missing ones? With yes, they never become gaps to declare.',
    ours: 'Do the documents with these numbers really belong to these counters?',
    copied:
      'Is one database a copy of the other, so that each of these numbers is the same document in both?',
    nothingLost:
      'These numbers were open when the database changed its server. Are you sure that it has lost no commit, as in a planned switchover, so that new documents can get them?',
    nothingNew:
      'A sequence, branch, period or namespace that the ERP first used after the backup would begin at 1 again, unless it is known here. Are you sure that there is no other?',
    accepted: "{counter}: has the receiver accepted the document '{document}' with the number {value}?",
    claim:
      '{counter}: the ERP reports {value}, far beyond all other numbers. Has a real document had that number?',
    last: '{counter}: what is the last number, also at the tax authority, and counting canceled documents and voided numbers (0 for none)? Later documents may exist that the files and the cluster lack. If you overlook one, its number is issued again.',

    numbers: '{counter}: {numbers}',
    onDocument: '{counter}: documents have {numbers}',
    noDocument: '{counter}: no document has {numbers}',
    lastInvoice: '{counter}: the largest known number is {value}. Its files end with: {document}',
    lastNumber: '{counter}: the largest known number is {value}',
    noEvidence: '{counter}: nothing shows what came after {value}',
    noNumber: '{counter}: no number is known, so it would begin with its first one',
    sequence: 'known: {counter}',
  },
  {
    advance: '{counter}: avançar o contador até {value}.',
    release: '{counter}: voltar a emitir números, depois de {value}.',
    raise: '{counter}: continuar depois de {value}.',
    endClaim: '{counter}: encerrar o aviso do ERP sobre {value}, que o contador já ultrapassou.',
    dismiss: '{counter}: descartar o aviso do ERP sobre {value}.',
    used: '{counter}: registrar o uso de {numbers}.',
    usedFree: '{counter}: registrar o uso de {numbers}, que deixa de estar livre.',
    found: '{counter}: deixar de apontar a perda de {numbers}.',
    gap: '{counter}: transformar {numbers} em lacuna, para inutilizar.',
    gapFree: '{counter}: transformar {numbers}, hoje livre, em lacuna, para inutilizar.',
    gapDoubt: '{counter}: transformar {value}, que está em dúvida, em lacuna, para inutilizar.',
    voidedAccepted:
      '{counter}: registrar a inutilização de {numbers} como lacuna aceita, com o protocolo {protocol}.',
    voidedFiled:
      '{counter}: registrar a inutilização de {numbers} como lacuna enviada. A lista não traz o protocolo.',
    confirm: '{counter}: confirmar {value}, que está em dúvida.',
    free: '{counter}: dar {value} ao próximo documento.',
    record: '{counter}: registrar o resultado desta comparação (diferenças: {count}).',
    expect: '{counter}: continuar depois de {value} quando o ERP pedir o primeiro número.',
    acceptDatabase: 'Encerrar os avisos sobre o banco {database}.',
    open: 'Permitir que comecem novas sequências, filiais e períodos.',

    uncounted: 'A lista pode estar incompleta, por isso não mostra que um número ficou sem documento.',
    cut: 'A lista foi cortada ou alterada: a consulta teve {value} linhas, e chegaram {count}.',
    totals: '{value}: a linha {count} parece uma linha de totais. Se for, remova-a.',
    madeBefore: 'A lista é antiga: foi gerada antes do incidente de {moment}. Gere uma nova.',
    lacksNewest:
      '{counter}: faltam na lista os números mais novos em uso, {numbers}. Ela pode ser antiga, estar cortada ou não incluir um banco. Se também faltam em uma lista nova, o banco os perdeu.',
    lacksCommitted:
      '{counter}: um banco gravou números que faltam na lista, na faixa {numbers}. Ela é antiga, está cortada, ou não inclui um banco ou os documentos cancelados. Gere uma nova.',
    lostToo:
      '{counter}: a lista não tem {numbers}. Um banco voltou no tempo e provavelmente perdeu também esses documentos.',
    lacksNumbers:
      '{counter}: faltam na lista números em uso, na faixa {numbers}. Talvez falte um banco, ou os documentos cancelados.',
    lacksCounter:
      '{counter}: a lista não tem nenhum documento deste contador, que emitiu {numbers}. Ela pode ser de outra filial ou de outro banco.',
    lacksDatabase:
      '{counter}: a lista não tem {numbers} e parece vir de só um de dois bancos. Acrescente os documentos do banco {database}.',
    neverIssued:
      '{counter}: a lista tem {numbers}, que este contador nunca emitiu. Ela pode ser de outra empresa ou sequência.',
    swapped:
      '{counter}: as notas terminam antes de um número que ele já emitiu, e as de {value} serviriam. Se você trocou os dois contadores, responda não e comece de novo.',
    farAhead:
      '{counter}: a lista tem {numbers}, muito além de todos os outros números. Se for um registro de teste ou outra numeração, tire-o da consulta.',
    lostZeros:
      '{counter}: esta empresa ou filial é nova, e o código é mais curto que os outros. Uma planilha pode ter cortado os zeros.',
    overlaps: '{counter}: os arquivos repetem {numbers}. Eles podem vir do mesmo banco.',
    unproven: 'A lista pode ser antiga, ou podem faltar documentos nela. Só uma pessoa pode saber isso.',
    badAnswer: "'{value}' não responde à pergunta: esperava-se sim, não ou um número do contador.",

    held: '{counter} está retido e não emite números até que se saiba qual foi o último.',
    heldNew: '{counter} está retido. Não consta no backup e pode ter emitido números depois dele.',
    unsettled:
      "{counter} não emite números: uma emergência emitiu '{value}', que não serve para ele. Procure o maior número no ERP e informe-o a 'tranca sequence set'.",
    lost: '{counter}: um banco não tem {numbers}.',
    unknownUse: '{counter}: ninguém sabe se há documentos com {numbers}.',
    noInvoice:
      '{counter}: faltam notas nos arquivos, na faixa {numbers}; por isso, nenhuma lacuna foi criada.',
    doubt: '{counter}: {value} está em dúvida.',
    sent: "{counter}: {value} foi enviado como '{document}', e a resposta não é conhecida. Consulte o destinatário.",
    claimed: '{counter}: o ERP gravou {value}, que o Tranca tinha perdido.',
    idle: '{counter} tem números livres que nenhum documento usa.',
    differs: '{counter}: a última comparação encontrou diferenças ({count}).',
    twice: '{counter}: dois documentos têm {numbers}. Dê um número novo a um deles no ERP.',
    declared:
      '{counter}: há documentos com {numbers}, cuja lacuna foi exportada ou inutilizada. Resolva isso com a Sefaz, marque a lacuna como reaberta e repita isto.',
    notOurs: '{counter}: há documentos com {numbers}, que este contador não pode emitir. Corrija-os no ERP.',
    secondDatabase:
      '{counter}: {client} obtém números com uma tabela nova (banco {database}). Ou a tabela foi recriada, ou há um segundo banco. Informe os documentos de cada banco que o ERP tem.',
    changedTable: '{counter}: a tabela do banco {database} foi esvaziada ou conhece outro histórico.',
    twoTables:
      'Duas cópias do banco {database} estão em uso, uma delas por {client}. Pare os programas da cópia errada e informe os documentos das duas.',
    undefined:
      "{counter} não consta no backup e continua retida: seus números não podem ser conferidos sem a definição. Deixe o ERP pedir um número, ou crie-a com 'tranca sequence configure', e repita este passo.",
    reported:
      '{counter}: o ERP gravou {value}, que a lista não tem nessa empresa e filial. Uma planilha pode ter cortado os zeros delas, como em 101 no lugar de 0101. Se não, a lista é antiga, ou o banco também voltou no tempo.',
    holes: '{counter}: alguns números até {value} não estão em nenhum documento ({count}).',
    unknownSequence: 'A lista cita a sequência {counter}, que este namespace não tem.',
    notRead:
      'Estas notas estão sem contador: {document}. Se o Tranca as numera, deixe o ERP pedir o próximo número delas e repita isto: o contador então aparece. Se não, repita isto sem arquivos.',
    closed: 'Ainda não pode começar nenhuma sequência, filial ou período novo.',
    rejected:
      '{counter}: a Sefaz rejeitou {numbers}. Corrija a nota e transmita-a de novo, ou inutilize o número. Depois, repita isto com a resposta da Sefaz.',
    unanswered:
      '{counter}: não se conhece a resposta da Sefaz para {numbers}. Consulte a nota lá. Se ela não consta, transmita-a ou inutilize o número. Depois, repita isto com a resposta da Sefaz.',
    contingency:
      '{counter}: as notas com {numbers} foram emitidas em contingência e não estão autorizadas. Corrija-as e transmita-as com os mesmos números, que não podem ser inutilizados. Depois, repita isto com as respostas da Sefaz.',
    conflict:
      '{counter}: a lista tem um documento e também uma inutilização para {numbers}. Consulte na Sefaz qual dos dois vale e tire o outro da lista.',

    'withheld.held':
      '{counter}: não é possível inutilizar {numbers} enquanto o contador está retido, porque pode haver documentos com esses números. Antes, acerte os números com todos os documentos desde o backup.',
    'withheld.document':
      '{counter}: não é possível inutilizar {numbers}, porque a última comparação achou um documento nesta lacuna. Antes, acerte os números com os mesmos documentos.',
    'withheld.unknown':
      '{counter}: não é possível inutilizar {numbers}, porque um salto ou uma restauração pulou esses números, e pode haver documentos com eles. Antes, acerte os números com uma lista completa dos documentos.',
    'withheld.exempt':
      '{counter}: não é preciso inutilizar {numbers}, porque a sequência é rápida ou está configurada para não declarar lacunas.',

    mayHaveLost:
      '{counter} não foi comparada e também pode ter perdido documentos quando o banco voltou no tempo. Só uma lista com esta sequência mostra isso.',
    invoicesOnly:
      'Estes arquivos não mostram o que o banco do ERP tem. Se ele perdeu notas, lance-as de novo no ERP.',
    noRows: 'A lista não tem nenhuma linha.',
    listed: '{counter}: a lista abrange {numbers}.',
    beforeList: '{counter}: números anteriores que a lista não tem: {numbers}.',
    afterList: '{counter}: números posteriores que a lista não tem: {numbers}.',
    notListed: '{counter}: a lista não tem nenhum dos seus números: {numbers}.',
    onlyListed:
      'Só a faixa da lista é comparada, por isso a perda do primeiro ou do último documento não aparece. Confira se a lista começa logo após a anterior e termina no último documento do período.',
    removed: 'Documentos de períodos fechados e de sequências removidas, que não foram comparados: {count}.',
    unselected:
      'Linhas deixadas de fora por não serem do contador, série, modelo, emitente ou intervalo escolhido: {count}.',
    leftOut: '{counter}: faltam na lista os números mais antigos, {numbers}. Eles contam como arquivados.',
    notCompared: '{counter}: a lista não tem nenhum documento dele, por isso não houve comparação.',
    tooNew: '{counter}: não comparados, por estarem em aberto ou serem mais novos que a lista: {count}.',
    expected: '{counter} continua depois de {value} quando o ERP pedir o primeiro número.',

    absent: 'Você procurou estes números no ERP e na Sefaz, e não achou nenhum documento, nem cancelado?',
    complete: 'A lista foi gerada agora, de todos os bancos do ERP, e com os documentos cancelados?',
    latest:
      'Pode haver documentos posteriores que faltam nos arquivos e no cluster. Se você esquecer algum, o número dele será emitido de novo. Este é o último, também na Sefaz, e contando os documentos cancelados e os números inutilizados?',
    range:
      'A lista deve abranger só esta faixa, como a de um mês? Com sim, os números fora dela não são comparados. Responda não se o primeiro ou o último documento pode ter se perdido.',
    forget:
      'Esquecer também as diferenças anteriores fora desta faixa? Responda sim só se elas vieram de comparar uma lista parcial com o contador inteiro, ou se os documentos delas foram arquivados.',
    archived: 'Os documentos com estes números foram arquivados, ou deixados de fora de propósito?',
    gone: 'Tem certeza de que nenhum banco e nenhum arquivo morto tem documentos com estes números, de modo que eles virem lacunas?',
    goneNumbers:
      '{counter}: quais números você procurou no ERP e não achou em nenhum documento? Eles viram lacunas. Escreva-os como 7 ou 7,9..12.',
    empty:
      'A lista não tem nenhum documento de {counter}. A consulta incluiu esta sequência e não achou nenhum?',
    skips:
      '{counter} é uma sequência que pode pular números, ou começou depois dos que faltam? Com sim, eles nunca viram lacunas a inutilizar.',
    ours: 'Os documentos com estes números pertencem mesmo a estes contadores?',
    copied: 'Um banco é cópia do outro, de modo que cada um destes números é o mesmo documento nos dois?',
    nothingLost:
      'Estes números estavam em aberto quando o banco mudou de servidor. Tem certeza de que ele não perdeu nenhum commit, como em um switchover planejado, de modo que novos documentos possam recebê-los?',
    nothingNew:
      'Uma sequência, filial, período ou namespace que o ERP usou pela primeira vez depois do backup recomeçaria em 1, a menos que seja conhecido aqui. Tem certeza de que não há outro?',
    accepted: "{counter}: o destinatário aceitou o documento '{document}' com o número {value}?",
    claim:
      '{counter}: o ERP informa {value}, muito além de todos os outros números. Algum documento real teve esse número?',
    last: '{counter}: qual é o último número, também na Sefaz, e contando os documentos cancelados e os números inutilizados (0 se nenhum)? Pode haver documentos posteriores que faltam nos arquivos e no cluster. Se você esquecer algum, o número dele será emitido de novo.',

    numbers: '{counter}: {numbers}',
    onDocument: '{counter}: há documentos com {numbers}',
    noDocument: '{counter}: nenhum documento tem {numbers}',
    lastInvoice: '{counter}: o maior número conhecido é {value}. Os arquivos dele terminam em: {document}',
    lastNumber: '{counter}: o maior número conhecido é {value}',
    noEvidence: '{counter}: nada mostra o que veio depois de {value}',
    noNumber: '{counter}: nenhum número é conhecido; por isso, ele começaria pelo primeiro',
    sequence: 'conhecido: {counter}',
  },
)

export interface SettlementLine {
  readonly code: Parameters<typeof say>[0]
  readonly name?: string
  readonly scope?: { readonly company: string; readonly branch: string; readonly period: string }
  readonly from?: string
  readonly to?: string
  readonly count?: number
  readonly value?: string
  readonly database?: number
  readonly client?: string
  readonly document?: string
  readonly protocol?: string
  readonly atMs?: number
}

/** The words of a step, refusal, open item, note or question. */
export function settlementText(line: SettlementLine): Sentence {
  const { code, name, scope, from, to, count, value, database, client, document, protocol, atMs = 0 } = line
  const counter = [name, scope?.company, scope?.branch, scope?.period].filter(Boolean).join('/')
  const numbers = from === to ? from : `${from}..${to} (${count})`
  return say(code, {
    counter,
    numbers,
    count,
    value,
    database,
    client,
    document,
    protocol,
    moment: formatMoment(atMs),
  })
}
