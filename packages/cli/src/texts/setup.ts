/** The texts of `init`, `join`, `backup` and `restore`. */
export const setupEn = {
  'option.backupMember': 'member that makes the backup (default: an up-to-date follower)',
  'option.restoreFrom': 'backup files, or data directories of stopped nodes',
  'option.restoreIndex': 'the index to restore, as shown; with it, the command does not ask',
  'option.initCluster': 'name of the new cluster',
  'option.initMembers': 'all members: name=host,... numbered from 1',
  'option.initId': 'number of the member on this machine (default: the one whose address this machine has)',
  'option.initAdd': "host name or IP address of one more machine for this machine's cluster",
  'option.initAddress': 'one free address for ERP servers, with its prefix, such as 10.0.0.10/24',
  'option.initInterface': 'network interface for that address (default: the one in its network)',
  'option.initTls': 'use TLS, also if all members are on this machine (default for several machines)',
  'option.initInsecure': 'use no TLS: only in a separate network',
  'option.initDir': 'folder for the configuration',
  'option.initData': 'folder for data and backups, the same on all machines',
  'argument.backup': 'backup file',
  'help.backup': 'Save a running cluster to a file',
  'help.backup.show': 'Check a backup and show what it contains',
  'help.restore': 'Restore a cluster from a backup, or from the data directories that remain',
  'help.init':
    'Write the configuration and the certificates of a new cluster, and show what to do on each machine',
  'say.restoreFrom':
    'Most recent state of those given: {path}, index {index}. Everything acknowledged after it is lost.',
  'say.restoreNewer':
    'IMPORTANT: the directory of this node, {path}, knows more: up to index {index}, of {at}. Unless it is the one that is wrong, restore from it: --from {path}',
  'say.restoreTailOne':
    'The entries up to {committed} were certainly committed. The entry after that is kept too, because members that are gone may have acknowledged it.',
  'say.restoreTail':
    'The entries up to {committed} were certainly committed. The {count} entries after that are kept too, because members that are gone may have acknowledged them.',
  'say.restoreAsk': 'To restart the cluster from this state, type the index ({index}): ',
  'say.restoreNeedIndex': '--index is missing; add --index {index} to restore the state shown above',
  'say.restoreOtherIndex': "'{given}' is not the index shown above ({index}); nothing was changed",
  'say.restoreClock':
    'The clock of this machine is earlier than the last entry of the data ({at}). If the clock is wrong, correct it first: new fencing tokens are calculated from it.',
  'say.restoredKeepOff':
    "Keep the lost machines switched off until you have run 'tranca node repair' on them: together they could serve again from their old data.",
  'say.restored':
    'Restored as incarnation {incarnation}, from index {index}. {sessions} sessions ended. The previous data is kept in {setAside}.',
  'say.restoredOthers':
    "Now start this node. Then start {others} with empty directories ('tranca node repair' sets the old one aside): they join automatically.",
  'say.restoredHeld':
    '{held} counters are held. Compare them with the ERP: tranca sequence list --held --export csv, then tranca sequence set --file FILE --accept --reason TEXT.',
  'say.initDone': "The configuration of cluster '{cluster}' is in {folder}. Next:",
  'say.initData':
    '\nEach machine, once: the service may write only into /var/lib/tranca. Allow it the other folder:\n  install -d -o tranca -g tranca -m 750 {data}\n  install -d /etc/systemd/system/tranca.service.d\n  printf "[Service]\\nReadWritePaths={data}\\n" > /etc/systemd/system/tranca.service.d/data.conf\n  systemctl daemon-reload',
  'say.initHere': '\n{name}, this machine:\n  systemctl enable --now tranca',
  'say.initHereWindows': '\n{name}, this machine:\n  tranca service install --config "{file}"',
  'say.initCopyWindows':
    '\n{name}, {host}: install the package there, and copy what is in {folder} into {to} of that machine. Then run there:\n  tranca service install --config "{file}"',
  'say.initCopy':
    "\n{name}, {host}: install the package there, then run here:\n  scp -rp {folder}/. root@{host}:{to}/\n  ssh root@{host} 'chown -f tranca: {to}/node.key; systemctl enable --now tranca'",
  'say.initTogether':
    '\nThe cluster begins when all {count} members have met. Then look at it:\n  tranca doctor',
  'say.initGrow':
    '\nThen look at it, and add two more machines, so that one may fail:\n  tranca doctor\n  tranca init --add HOST',
  'say.initAddress':
    '\nERP servers connect to {address} (interface {interface}). First check it on each machine:\n  tranca address check --config /etc/tranca/node.yml',
  'say.initAddMember':
    '\nWhen it runs, make it a member:\n  tranca member add {name} --id {id} --peer {peer} --client {client}',
} as const

export const setupPtBr: Readonly<Record<keyof typeof setupEn, string>> = {
  'option.backupMember': 'membro que faz o backup (padrão: um seguidor atualizado)',
  'option.restoreFrom': 'arquivos de backup ou diretórios de dados de nós parados',
  'option.restoreIndex': 'o índice a restaurar, como aparece na tela; com ele, o comando não pergunta',
  'option.initCluster': 'nome do cluster novo',
  'option.initMembers': 'todos os membros: nome=host,... numerados a partir de 1',
  'option.initId': 'número do membro desta máquina (padrão: aquele cujo endereço esta máquina tem)',
  'option.initAdd': 'nome ou endereço IP de mais uma máquina para o cluster desta máquina',
  'option.initAddress': 'um endereço livre para os servidores do ERP, com o prefixo, como 10.0.0.10/24',
  'option.initInterface': 'interface de rede desse endereço (padrão: a que está na rede dele)',
  'option.initTls': 'usa TLS mesmo que todos os membros estejam nesta máquina (padrão para várias máquinas)',
  'option.initInsecure': 'não usa TLS: só em uma rede separada',
  'option.initDir': 'pasta da configuração',
  'option.initData': 'pasta dos dados e dos backups, a mesma em todas as máquinas',
  'argument.backup': 'arquivo de backup',
  'help.backup': 'Salva em um arquivo um cluster em funcionamento',
  'help.backup.show': 'Confere um backup e mostra o que ele contém',
  'help.restore': 'Restaura um cluster a partir de um backup ou dos diretórios de dados que restaram',
  'help.init':
    'Grava a configuração e os certificados de um cluster novo e mostra o que fazer em cada máquina',
  'say.restoreFrom':
    'Estado mais recente entre os informados: {path}, índice {index}. Tudo o que foi confirmado depois dele está perdido.',
  'say.restoreNewer':
    'IMPORTANTE: o diretório deste nó, {path}, sabe mais: até o índice {index}, de {at}. A menos que o errado seja ele, restaure a partir dele: --from {path}',
  'say.restoreTailOne':
    'As entradas até {committed} foram confirmadas com certeza. A entrada seguinte também é mantida, porque membros que não existem mais podem tê-la confirmado.',
  'say.restoreTail':
    'As entradas até {committed} foram confirmadas com certeza. As {count} entradas seguintes também são mantidas, porque membros que não existem mais podem tê-las confirmado.',
  'say.restoreAsk': 'Para recomeçar o cluster a partir deste estado, digite o índice ({index}): ',
  'say.restoreNeedIndex': 'falta --index; acrescente --index {index} para restaurar o estado mostrado acima',
  'say.restoreOtherIndex': "'{given}' não é o índice mostrado acima ({index}); nada foi alterado",
  'say.restoreClock':
    'O relógio desta máquina está antes da última entrada dos dados ({at}). Se ele estiver errado, corrija-o primeiro: os novos tokens de fencing são calculados a partir dele.',
  'say.restoredKeepOff':
    "Mantenha as máquinas perdidas desligadas até executar 'tranca node repair' nelas: juntas, elas podem voltar a atender com os dados antigos.",
  'say.restored':
    'Restaurado como encarnação {incarnation}, a partir do índice {index}. {sessions} sessões foram encerradas. Os dados anteriores foram guardados em {setAside}.',
  'say.restoredOthers':
    "Agora inicie este nó. Depois inicie {others} com diretórios vazios ('tranca node repair' guarda o antigo): eles entram sozinhos.",
  'say.restoredHeld':
    '{held} contadores estão retidos. Compare-os com o ERP: tranca sequence list --held --export csv; depois, tranca sequence set --file ARQUIVO --accept --reason TEXTO.',
  'say.initDone': "A configuração do cluster '{cluster}' está em {folder}. Agora:",
  'say.initData':
    '\nCada máquina, uma vez: o serviço só pode gravar em /var/lib/tranca. Libere a outra pasta para ele:\n  install -d -o tranca -g tranca -m 750 {data}\n  install -d /etc/systemd/system/tranca.service.d\n  printf "[Service]\\nReadWritePaths={data}\\n" > /etc/systemd/system/tranca.service.d/data.conf\n  systemctl daemon-reload',
  'say.initHere': '\n{name}, esta máquina:\n  systemctl enable --now tranca',
  'say.initHereWindows': '\n{name}, esta máquina:\n  tranca service install --config "{file}"',
  'say.initCopyWindows':
    '\n{name}, {host}: instale o pacote lá e copie o conteúdo de {folder} para {to} daquela máquina. Depois, execute lá:\n  tranca service install --config "{file}"',
  'say.initCopy':
    "\n{name}, {host}: instale o pacote lá e depois execute aqui:\n  scp -rp {folder}/. root@{host}:{to}/\n  ssh root@{host} 'chown -f tranca: {to}/node.key; systemctl enable --now tranca'",
  'say.initTogether':
    '\nO cluster começa quando todos os {count} membros se encontram. Depois, veja como ele está:\n  tranca doctor',
  'say.initGrow':
    '\nDepois, veja como ele está e adicione mais duas máquinas, para que uma possa falhar:\n  tranca doctor\n  tranca init --add HOST',
  'say.initAddress':
    '\nOs servidores do ERP conectam em {address} (interface {interface}). Antes, verifique em cada máquina:\n  tranca address check --config /etc/tranca/node.yml',
  'say.initAddMember':
    '\nQuando ele estiver rodando, torne-o membro:\n  tranca member add {name} --id {id} --peer {peer} --client {client}',
}
