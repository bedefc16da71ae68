/** `sequence databases`. */
export const databasesEn = {
  'help.sequence.databases': 'Show the databases that record numbers, and what their tables lack',
  'option.acceptDatabase':
    'accept this database as it is: it may share counters, and the confirmed numbers that it lacks are on documents',
  'column.checked': 'CHECKED',
  'column.missing': 'MISSING',
  'say.databaseAccepted': 'Database {database} is accepted. Confirmed numbers that its table lacks: {count}.',
} as const

export const databasesPtBr: Record<keyof typeof databasesEn, string> = {
  'help.sequence.databases': 'Mostra os bancos que registram números e o que falta nas tabelas',
  'option.acceptDatabase':
    'aceita este banco como está: ele pode dividir contadores, e os números confirmados que faltam nele estão em documentos',
  'column.checked': 'CONFERIDO',
  'column.missing': 'FALTAM',
  'say.databaseAccepted': 'O banco {database} foi aceito. Números confirmados que faltam na tabela: {count}.',
}
