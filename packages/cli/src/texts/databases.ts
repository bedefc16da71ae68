/** The texts of `sequence databases`, and of other commands about the numbers that a database's table lacks. */
export const databasesEn = {
  'help.sequence.databases': 'Show the databases that record numbers, and what their tables lack',
  'argument.acceptedSequence':
    'with --accept: accept only missing numbers of this sequence, and nothing else',
  'option.acceptDatabase':
    'accept this database as it is: it may share counters, and the confirmed numbers that it lacks are on documents',
  'option.nothingLost':
    'with --accept: its change of server has lost no commit, so only return the numbers that were open then',
  'option.dismiss':
    'with --accept, a counter and a number: only dismiss the wrong report that this number was committed',
  'databases.askNothingLost':
    'These numbers ({count}) will be issued again. If database {database} has lost the commit of one, that number will be on two documents. Are you sure that it has lost none?',
  'databases.returned': 'Numbers that were returned: {count}.',
  'databases.hasLost':
    'Nothing was returned: database {database} lacks confirmed numbers, so it may have lost commits. First compare with the documents: tranca sequence reconcile {name:arg} FILE --settle{namespace:options}',
  'databases.twoTables':
    'Nothing was changed: two tables answer for database {database}, and the other one may have the numbers. First stop the programs that use the wrong server. If no table has a document, name its number in this command. See: tranca doctor',
  'databases.dismissed': 'The report that number {value} of {counter} was committed is dismissed.',
  'databases.stillCommitted':
    'The report of {client} that number {value} of {counter} was committed still counts. See: tranca doctor',
  'column.checked': 'CHECKED',
  'column.missing': 'MISSING',
  'say.databaseAccepted': 'Database {database} is accepted. Confirmed numbers that its table lacks: {count}.',
  'databases.numbersAccepted':
    'Numbers that count as on documents now: {count}. All other findings about database {database} stay.',
  'databases.shares': 'It may share counters with database {first}.',
  'databases.ask':
    'Database {database} lacks these numbers ({count}). Once accepted, they are never reported again. To accept only some, add the sequence and their first and last number. Is each of them on a document?',
  'databases.notMissing':
    'Nothing was accepted: database {database} lacks no such confirmed number. See what it lacks: tranca sequence databases{namespace:options}',
  'databases.unknown':
    'The namespace {here} has no database {database}. See the ids: tranca sequence databases{namespace:options}',
  'databases.elsewhere':
    'Database {database} is not in the namespace {here}, but in: {elsewhere}. Repeat the command with{namespace:options}',
  'databases.noneHere':
    'The namespace {here} has no database. These have some: {elsewhere}. See: tranca sequence databases{namespace:options}',
  'declare.ask':
    'The table lacks these numbers, but their documents may be there, or entered again. To find out, first run: tranca sequence reconcile {name:arg} FILE --settle{namespace:options} ; declare all these numbers ({count}) as on no document?',
  'lookup.missing':
    'The table of database {database} lacks this number, so its document may be gone. Run: tranca sequence reconcile --settle{namespace:options}',
  'report.missing':
    'Confirmed numbers that the table of a database lacks, and that are not declared yet: {count}. The report lists them as "missing".',
} as const

export const databasesPtBr: Record<keyof typeof databasesEn, string> = {
  'help.sequence.databases': 'Mostra os bancos que registram números e o que falta nas tabelas',
  'argument.acceptedSequence': 'com --accept: aceita só os números desta sequência que faltam, e nada mais',
  'option.acceptDatabase':
    'aceita este banco como está: ele pode dividir contadores, e os números confirmados que faltam nele estão em documentos',
  'option.nothingLost':
    'com --accept: a troca de servidor não perdeu nenhum commit, então só devolve os números que estavam em aberto',
  'option.dismiss':
    'com --accept, um contador e um número: só descarta o aviso errado de COMMIT desse número',
  'databases.askNothingLost':
    'Estes números ({count}) serão emitidos de novo. Se o banco {database} perdeu o commit de algum, esse número ficará em dois documentos. Confirma que nada se perdeu?',
  'databases.returned': 'Números devolvidos: {count}.',
  'databases.hasLost':
    'Nada foi devolvido: faltam números confirmados no banco {database}, e ele pode ter perdido commits. Compare antes com os documentos: tranca sequence reconcile {name:arg} ARQUIVO --settle{namespace:options}',
  'databases.twoTables':
    'Nada foi alterado: duas tabelas respondem pelo banco {database}, e a outra pode ter os números. Pare antes os programas que usam o servidor errado. Se nenhuma tabela tem um documento, informe o número dele neste comando. Veja: tranca doctor',
  'databases.dismissed': 'O aviso de COMMIT do número {value} de {counter} está descartado.',
  'databases.stillCommitted':
    'O aviso de {client} sobre o COMMIT do número {value} de {counter} continua valendo. Veja: tranca doctor',
  'column.checked': 'CONFERIDO',
  'column.missing': 'FALTAM',
  'say.databaseAccepted': 'O banco {database} foi aceito. Números confirmados que faltam na tabela: {count}.',
  'databases.numbersAccepted':
    'Números que agora contam como usados em documentos: {count}. Os outros alertas sobre o banco {database} continuam.',
  'databases.shares': 'Ele pode dividir contadores com o banco {first}.',
  'databases.ask':
    'Estes números ({count}) faltam no banco {database}. Depois de aceitos, nunca mais são apontados. Para aceitar só alguns, acrescente a sequência, o primeiro e o último número. Todos eles estão em documentos?',
  'databases.notMissing':
    'Nada foi aceito: nenhum número confirmado como esses falta no banco {database}. Veja o que falta: tranca sequence databases{namespace:options}',
  'databases.unknown':
    'O namespace {here} não tem o banco {database}. Veja os ids: tranca sequence databases{namespace:options}',
  'databases.elsewhere':
    'O banco {database} não está no namespace {here}, mas está em: {elsewhere}. Repita o comando com{namespace:options}',
  'databases.noneHere':
    'O namespace {here} não tem nenhum banco. Estes têm: {elsewhere}. Veja: tranca sequence databases{namespace:options}',
  'declare.ask':
    'Estes números faltam na tabela, mas os documentos podem existir, ou ter sido lançados de novo. Para saber, execute antes: tranca sequence reconcile {name:arg} ARQUIVO --settle{namespace:options} ; declarar que nenhum destes números ({count}) está em documento?',
  'lookup.missing':
    'Este número falta na tabela do banco {database}, e o documento dele pode ter se perdido. Execute: tranca sequence reconcile --settle{namespace:options}',
  'report.missing':
    'Números confirmados que faltam na tabela de um banco e que ainda não foram declarados: {count}. O relatório os lista em "missing".',
}
