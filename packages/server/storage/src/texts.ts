import { catalog } from '@tranca/tool/sentences'

/** The English texts of the messages that explain why a backup or a data directory is refused. */
const en = {
  backupExists: '{path} exists already; nothing was written. Choose another name',
  notBackup: 'this file is not a backup of Tranca',
  recoveryFile:
    'this is a recovery file, not a backup: it has the configuration, but no data. A restore takes it after --recovery-file',
  backupFormat: 'the backup is of format {version}, expected {backupVersion}',
  backupDamaged: 'the backup is damaged: {text}',
  diskFull: '{path}: the disk is full',
  refusal: '{text}{place}. {advice}',
  file: ' (file {file})',
  otherCluster: 'the directory belongs to cluster {found}, not to {own}',
  otherNode: 'the directory belongs to node {found}, not to {own}',
  checkIds: 'Check the data directory and the ids in the configuration; nothing was changed',
  beingUsed: 'a process is using the directory',
  inUse: 'a process uses the directory',
  stopOther: 'Stop the other process first; nothing was changed',
  notPermitted: 'user {user} may not read or write',
  runAsRoot: 'Run this command as root; nothing was changed',
} as const

const ptBr = {
  backupExists: '{path} já existe; nada foi gravado. Escolha outro nome',
  notBackup: 'este arquivo não é um backup do Tranca',
  recoveryFile:
    'este é um arquivo de recuperação, e não um backup: ele tem a configuração, mas não os dados. Em uma restauração, informe-o depois de --recovery-file',
  backupFormat:
    'o backup tem o formato {version}, e esta versão lê o {backupVersion}. Use a versão do Tranca que o gravou',
  backupDamaged: 'o backup está danificado{text:omitted}. Use um anterior',
  diskFull: '{path}: o disco está cheio',
  refusal: '{text}{place}. {advice}',
  file: ' (arquivo {file})',
  otherCluster: 'o diretório é do cluster {found}, não do {own}',
  otherNode: 'o diretório é do nó {found}, não do {own}',
  checkIds: 'Confira o diretório de dados, o nome do cluster e o id na configuração; nada foi alterado',
  beingUsed: 'um processo usa o diretório',
  inUse: 'um processo usa o diretório',
  stopOther: 'Pare-o antes; nada foi alterado',
  notPermitted: 'o usuário {user} não pode ler nem gravar',
  runAsRoot: 'Execute este comando como root; nada foi alterado',
} as const

export const { say } = catalog(en, ptBr)
