/** The texts about the removal of sequences, periods and tenants. */
export const removalEn = {
  'help.sequence.remove': 'Remove sequences, or close and remove their old periods',
  'help.namespace': 'Namespaces: one for each tenant or environment',
  'help.namespace.remove': 'Remove a tenant: its sequences, semaphores and databases',
  'argument.removed': 'name of the sequence; with * at its end, all that begin like this',
  'argument.tenant': 'name of the namespace',
  'option.removeBefore': 'only the periods before this year, month or day; they stay closed',
  'option.removeCompany': 'only the counters of this company; it may end with *',
  'option.removeBranch': 'only the counters of this branch; it may end with *',
  'option.removeRecords': "a new file for the auditor's records; without it, only show what will go",
  'option.removeReuse': 'allow a removed name again; its counters begin at their start',
  'remove.plan.sequences':
    "This removes '{name}' from namespace {namespace}. Sequences: {sequences}. Counters: {counters}. Gap records: {gaps}.",
  'remove.plan.periods':
    "This closes the periods of '{name}' before {before} in namespace {namespace}, and removes their counters. Counters: {counters}. Gap records: {gaps}. Sequences, which stay: {sequences}.",
  'remove.plan.counters':
    "This removes the counters of '{name}' for company '{company}' and branch '{branch}' from namespace {namespace}. Counters: {counters}. Gap records: {gaps}. Sequences, which stay: {sequences}.",
  'remove.plan.tenant':
    'This removes namespace {namespace}. Sequences: {sequences}. Counters: {counters}. Gap records: {gaps}. Semaphores: {semaphores}. Databases: {databases}.',
  'remove.names': 'The first names: {names}',
  'remove.drawn': 'The last gapless number was drawn at {at}.',
  'remove.staysRefused': 'Afterwards these counters give no numbers, and no new one that fits can begin.',
  'remove.staysClosed': 'These periods never give a number again. That cannot be undone.',
  'remove.onlyShown': 'Nothing was changed. To remove it, add --records FILE.',
  'remove.ask': 'Remove it?',
  'remove.already': 'It is removed already. Nothing was changed.',
  'remove.done':
    'Counters removed: {counters}. Their only records are in {file}, so keep it safe. Any member confirms the file, with its data directory:\n  tranca audit DIRECTORY --report {file:arg}',
  'remove.continued': 'Keep {file} too: it has the records of what an earlier run has removed.',
  'remove.stopped.closed':
    'The counters are closed and give no numbers, but this run has removed nothing. The same command finishes the work.',
  'remove.stopped.recorded':
    'The removal is not finished. Keep {file}: it has the records of what is gone. The same command finishes the work.',
  'remove.reuseWarning':
    "The removed counters of '{name}' will begin at their start, and issue numbers again that old documents have. First delete their rows from the table tranca_numbers of each database, if it has any.",
  'remove.reuseAsk': 'Allow it again?',
  'remove.reused': "'{name}' may be used again.",
  'remove.attested': '{file}: the records with which {by} removed {name} at {at}. Not changed since.',
  'cause.NOTHING_TO_REMOVE':
    "Namespace {namespace} has nothing that fits '{name}' and the options. With --before, only sequences with periods fit. Nothing was changed.",
} as const

export const removalPtBr: Readonly<Record<keyof typeof removalEn, string>> = {
  'help.sequence.remove': 'Remove sequências, ou fecha e remove seus períodos antigos',
  'help.namespace': 'Namespaces: um para cada cliente ou ambiente',
  'help.namespace.remove': 'Remove um cliente: suas sequências, semáforos e bancos de dados',
  'argument.removed': 'nome da sequência; com * no fim, todas as que começam assim',
  'argument.tenant': 'nome do namespace',
  'option.removeBefore': 'só os períodos anteriores a este ano, mês ou dia; eles ficam fechados',
  'option.removeCompany': 'só os contadores desta empresa; pode terminar com *',
  'option.removeBranch': 'só os contadores desta filial; pode terminar com *',
  'option.removeRecords': 'arquivo novo para os registros do auditor; sem ele, só mostra o que será removido',
  'option.removeReuse': 'permite de novo um nome removido; seus contadores recomeçam do início',
  'remove.plan.sequences':
    "Isto remove '{name}' do namespace {namespace}. Sequências: {sequences}. Contadores: {counters}. Registros de lacunas: {gaps}.",
  'remove.plan.periods':
    "Isto fecha os períodos de '{name}' anteriores a {before} no namespace {namespace} e remove seus contadores. Contadores: {counters}. Registros de lacunas: {gaps}. Sequências, que permanecem: {sequences}.",
  'remove.plan.counters':
    "Isto remove do namespace {namespace} os contadores de '{name}' para a empresa '{company}' e a filial '{branch}'. Contadores: {counters}. Registros de lacunas: {gaps}. Sequências, que permanecem: {sequences}.",
  'remove.plan.tenant':
    'Isto remove o namespace {namespace}. Sequências: {sequences}. Contadores: {counters}. Registros de lacunas: {gaps}. Semáforos: {semaphores}. Bancos de dados: {databases}.',
  'remove.names': 'Os primeiros nomes: {names}',
  'remove.drawn': 'O último número sem lacunas foi emitido em {at}.',
  'remove.staysRefused':
    'Depois disso, esses contadores não emitem números, e nenhum novo que se encaixe pode começar.',
  'remove.staysClosed': 'Esses períodos nunca mais emitem números. Não é possível desfazer isso.',
  'remove.onlyShown': 'Nada foi alterado. Para remover, acrescente --records ARQUIVO.',
  'remove.ask': 'Remover?',
  'remove.already': 'Isso já foi removido. Nada foi alterado.',
  'remove.done':
    'Contadores removidos: {counters}. Os únicos registros deles estão em {file}; guarde-o bem. Qualquer membro confirma o arquivo, com o seu diretório de dados:\n  tranca audit DIRETÓRIO --report {file:arg}',
  'remove.continued': 'Guarde também {file}: ele tem os registros do que uma execução anterior removeu.',
  'remove.stopped.closed':
    'Os contadores estão fechados e não emitem números, mas esta execução não removeu nada. O mesmo comando conclui o trabalho.',
  'remove.stopped.recorded':
    'A remoção não terminou. Guarde {file}: ele tem os registros do que foi removido. O mesmo comando conclui o trabalho.',
  'remove.reuseWarning':
    "Os contadores removidos de '{name}' vão recomeçar do início e emitir de novo números que documentos antigos têm. Antes, apague as linhas deles da tabela tranca_numbers de cada banco de dados, se houver.",
  'remove.reuseAsk': 'Permitir de novo?',
  'remove.reused': "'{name}' pode ser usada de novo.",
  'remove.attested': '{file}: os registros com que {by} removeu {name} em {at}. Não foi alterado.',
  'cause.NOTHING_TO_REMOVE':
    "O namespace {namespace} não tem nada que corresponda a '{name}' e às opções. Com --before, só valem sequências com períodos. Nada foi alterado.",
}
