/** The texts of the commands that read exports of the table `tranca_numbers`. */
export const numberTablesEn = {
  'option.numberTables':
    'release held counters of all namespaces by the table tranca_numbers: one file for each database, or - for a pipe; each is the output of SELECT * FROM tranca_numbers, with its count of rows',
  'option.allDatabases':
    'with --tables: no database is missing, so a number that no table has was never used',
  'option.tablesAnswer':
    'with --tables: latest=yes says that the largest known numbers are the last ones, also at the tax authority',
  'column.unused': 'UNUSED',
  'held.badAnswer': "--answer: '{text}', expected latest=yes or latest=no",
  'held.unconfirmed':
    "Still held, because a table may have gone back too. LAST is the largest known number. Is this the last one, also at the tax authority, and counting canceled documents and voided numbers? If so, run the command again with --answer latest=yes. To give a larger one, run 'tranca sequence reconcile --settle'.",
  'held.advice': '\nTo release them, run: tranca sequence reconcile --settle{namespace:options}',
  'held.exported':
    'These values are only what the cluster remembers. Replace each one with the largest number in the ERP before you use the file. Add a line for each counter that began after the backup.',
  'held.unchanged':
    'The file has the old value for {count} held {count:counter|counters}, first in line {line} ({name} {value}). If the ERP has larger numbers, they will be issued again.',
  'held.askUnchanged': 'Are these the largest numbers in the ERP?',
  'held.released': 'These counters go on after the largest number in the tables:',
  'held.unused':
    "Unused numbers are not issued again. 'tranca sequence gaps NAME -n NAMESPACE' lists them for the tax authority.",
  'held.fromClient':
    'A client saw these numbers committed, but the tables lack them: a database went back in time too, or is missing. A client that has ended may have come further. Compare them with the last documents that have left the company:',
  'held.noRows':
    "Still held, because no table has them. Add the missing database. If they use no table, run 'tranca sequence reconcile --settle'.",
  'held.otherDatabase':
    'Still held, because a database that uses them is missing. Run the command again with the files of all databases.',
  'held.tableBehind':
    "Still held, because the cluster has confirmed larger numbers than the tables have. Add the missing database, or run the query again on the primary. Otherwise run 'tranca sequence reconcile --settle'.",
  'held.holes':
    'Still held, because some of their numbers are in no table. FROM and TO show the first such range. Add the missing database. If none is missing, run the command again with --all-databases.',
  'held.misfit':
    'Not changed, because a table has a number that the sequence cannot issue. Check that the file is from this ERP, and that no program has changed it.',
  'held.unknown':
    "The tables have these counters, and the cluster does not know their sequence or their exact names. Run 'tranca sequence reconcile --settle'.",
  'held.newCounters':
    'A counter that does not exist yet, such as that of the next period, is still held. If none has begun without a table since the backup, run the command again with --accept.',
  'held.accepted': 'New counters may begin in: {namespaces}.',
  'held.total': 'Released: {released}. Left: {remaining}.',
  'held.needsTables': '--all-databases needs --tables.',
  'held.notWithTables': '--tables sets all counters that the tables have, and takes no {given}.',
  'tables.uncounted':
    'the output does not say how many rows it has, so it may be cut off. Use this query:\n{query}',
  'tables.cut':
    'the table has {expected} {expected:row|rows}, and {count} {count:has|have} arrived. Run the query again.',
  'tables.column': 'the column "{column}" is missing. Use this query:\n{query}',
  'tables.cell':
    "line {line}: '{value}' is no value of the column {column}. Give the output as the database prints it, with all digits (SQL*Plus: SET NUMWIDTH 20 LINESIZE 300).",
  'tables.tooMany':
    'there are more than {max} rows. Give Node more memory with NODE_OPTIONS=--max-old-space-size=4096, or read some counters at a time.',
} as const

export const numberTablesPtBr: Readonly<Record<keyof typeof numberTablesEn, string>> = {
  'option.numberTables':
    'libera os contadores retidos de todos os namespaces pela tabela tranca_numbers: um arquivo para cada banco, ou - para um pipe; cada um é a saída de SELECT * FROM tranca_numbers, com a contagem de linhas',
  'option.allDatabases':
    'com --tables: não falta nenhum banco, então um número que nenhuma tabela tem nunca foi usado',
  'option.tablesAnswer':
    'com --tables: latest=yes diz que os maiores números conhecidos são os últimos, também na Sefaz',
  'column.unused': 'SEM USO',
  'held.badAnswer': "--answer: '{text}', esperava-se latest=yes ou latest=no",
  'held.unconfirmed':
    "Ainda retidos, porque uma tabela também pode ter voltado no tempo. ÚLTIMO é o maior número conhecido. Este é o último, também na Sefaz, e contando os documentos cancelados e os números inutilizados? Se for, repita o comando com --answer latest=yes. Para informar um maior, execute 'tranca sequence reconcile --settle'.",
  'held.advice': '\nPara liberá-los, execute: tranca sequence reconcile --settle{namespace:options}',
  'held.exported':
    'Estes valores são só o que o cluster lembra. Troque cada um pelo maior número do ERP antes de usar o arquivo. Acrescente uma linha para cada contador que começou depois do backup.',
  'held.unchanged':
    'O arquivo traz o valor antigo de {count} {count:contador retido|contadores retidos}, a começar pela linha {line} ({name} {value}). Se o ERP tem números maiores, eles serão emitidos de novo.',
  'held.askUnchanged': 'Estes são os maiores números do ERP?',
  'held.released': 'Estes contadores continuam depois do maior número das tabelas:',
  'held.unused':
    "Os números sem uso não são emitidos de novo. 'tranca sequence gaps NOME -n NAMESPACE' os lista para a inutilização.",
  'held.fromClient':
    'Um cliente viu o COMMIT destes números, mas as tabelas não os têm: um banco também voltou no tempo, ou está faltando. Um cliente que já terminou pode ter ido além. Compare-os com os últimos documentos que saíram da empresa:',
  'held.noRows':
    "Ainda retidos, porque nenhuma tabela os tem. Acrescente o banco que falta. Se eles não usam tabela, execute 'tranca sequence reconcile --settle'.",
  'held.otherDatabase':
    'Ainda retidos, porque falta um banco que os usa. Repita o comando com os arquivos de todos os bancos.',
  'held.tableBehind':
    "Ainda retidos, porque o cluster confirmou números maiores que os das tabelas. Acrescente o banco que falta, ou repita a consulta no primário. Senão, execute 'tranca sequence reconcile --settle'.",
  'held.holes':
    'Ainda retidos, porque alguns números deles não estão em nenhuma tabela. DE e ATÉ mostram a primeira dessas faixas. Acrescente o banco que falta. Se não falta nenhum, repita o comando com --all-databases.',
  'held.misfit':
    'Não alterados, porque uma tabela tem um número que a sequência não pode emitir. Confira se o arquivo é deste ERP e se nenhum programa o alterou.',
  'held.unknown':
    "As tabelas têm estes contadores, e o cluster não conhece a sequência ou os nomes exatos deles. Execute 'tranca sequence reconcile --settle'.",
  'held.newCounters':
    'Um contador que ainda não existe, como o do próximo período, continua retido. Se nenhum começou sem tabela depois do backup, repita o comando com --accept.',
  'held.accepted': 'Contadores novos podem começar em: {namespaces}.',
  'held.total': 'Liberados: {released}. Restantes: {remaining}.',
  'held.needsTables': '--all-databases precisa de --tables.',
  'held.notWithTables': '--tables define todos os contadores que as tabelas têm, e não aceita {given}.',
  'tables.uncounted':
    'a saída não diz quantas linhas tem, e pode estar incompleta. Use esta consulta:\n{query}',
  'tables.cut':
    'a tabela tem {expected} {expected:linha|linhas}, e {count:chegou|chegaram} {count}. Execute a consulta de novo.',
  'tables.column': 'falta a coluna "{column}". Use esta consulta:\n{query}',
  'tables.cell':
    "linha {line}: '{value}' não é um valor da coluna {column}. Informe a saída como o banco a mostra, com todos os dígitos (SQL*Plus: SET NUMWIDTH 20 LINESIZE 300).",
  'tables.tooMany':
    'há mais de {max} linhas. Dê mais memória ao Node com NODE_OPTIONS=--max-old-space-size=4096, ou leia alguns contadores de cada vez.',
}
