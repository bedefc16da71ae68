/** The texts of `doctor` and `alarm`. */
export const healthEn = {
  'option.alarmConfig': 'who gets which messages (YAML)',
  'option.alarmNode': 'configuration of the member on this machine',
  'option.alarmState': 'file that remembers which messages were sent',
  'option.alarmTest': 'send a test to everybody',
  'help.alarm': 'Send each new problem once, by mail or webhook; a timer runs this every minute',
  'help.doctor': 'Examine the whole cluster: each line names a fact or a problem, and what to do',
  'doctor.noLeader':
    'There is no leader: {there} of {all} voters answer. Start the members that are missing.',
  'doctor.votes':
    '{there} of {all} voters are up, and {leader} leads. Machines that may still fail: {spare}.',
  'doctor.votesNone':
    '{there} of {all} voters are up and {leader} leads: if one more fails, the cluster stops. Bring the missing members back.',
  'doctor.votesSingle':
    'The cluster has one member, {leader}: if it fails, nothing is left. Add two more members.',
  'doctor.members': 'Members that answer: all {count}.',
  'doctor.memberSilent': '{name} does not answer at {client} ({reason}). Look at its log, and start it.',
  'doctor.complaint': '{names}: {reason}',
  'doctor.warning': '{names}: {reason}',
  'doctor.connections': 'All {count} connections between members work, in both directions.',
  'doctor.unreached':
    '{from} does not reach {to} ({reason}). If the reason does not help, check the firewall between the two machines.',
  'doctor.pathBroken':
    'One path from {from} to {to} does not work: {address} ({reason}). Check its cable and switch.',
  'doctor.addresses': 'The configurations have the same members and addresses as the cluster.',
  'doctor.configuredAlone':
    "The configuration of {node} names only itself. If its disk is lost, it may found a new cluster alone and issue the same numbers again. Add {names} to 'members' in the file, as in: tranca member list",
  'doctor.configuredOther':
    'The configuration of {node} has {written} as {field} of {name}, and the cluster has {is}. Correct the file.',
  'doctor.configuredStranger':
    'The configuration of {node} names {name}, who is not in the cluster. Remove it from the file, or add the member.',
  'doctor.address': '{name} has the virtual address {address}.',
  'doctor.addressTwice':
    '{names} all have the virtual address {address}. Stop one of them now and look at its log.',
  'doctor.addressNowhere': 'No machine has the virtual address {address}. Run: tranca address status',
  'doctor.hardlocks': 'These members have a hardlock and may lead: {names}.',
  'doctor.oneHardlock':
    'Only {name} has a hardlock that works: if it fails, nobody may lead. Run: tranca hardlock status',
  'doctor.noHardlock': 'No member has a hardlock that works. Plug one in, or install an emergency key.',
  'doctor.license': 'The license key of {customer} is valid until {until}.',
  'doctor.licenseEnds':
    'The license key ends with {until}. After that day, nobody gets a license: ask your supplier for the next key.',
  'doctor.licenseEnded':
    'The license key ended with {until}: nobody gets a new license. Ask your supplier for the next key, and run: tranca key install',
  'doctor.licenseEmergency':
    'Only an emergency key gives licenses today. Ask your supplier for the next license key.',
  'doctor.licenseRestricted':
    'The license key gives no licenses ({reason}). Run tranca key show, and ask your supplier.',
  'doctor.licenseNotValidated':
    'The vendor has not confirmed the license key for too long. Run tranca key show: it says why.',
  'doctor.drained': '{name} is drained since {since}. If the maintenance is over: tranca undrain {name}',
  'doctor.versions': 'All members run version {version}.',
  'doctor.versionsDiffer': 'Members run different versions: {list}. Finish the upgrade.',
  'doctor.settings': 'The settings are the same on all members.',
  'doctor.settingDiffers':
    '{setting} differs between members: {list}. Write the same value in all configurations.',
  'doctor.clocks': 'The clocks agree.',
  'doctor.clockAhead':
    'The clock of {name} is {offset} ahead of the clock of {leader}. Set up time synchronization (NTP) on both.',
  'doctor.clockBehind':
    'The clock of {name} is {offset} behind the clock of {leader}. Set up time synchronization (NTP) on both.',
  'doctor.clockTooFast':
    'The clock of {name} is {offset} ahead of the clocks of the other members. Set up time synchronization (NTP) on {name}.',
  'doctor.clockTooSlow':
    'The clock of {name} is {offset} behind the clocks of the other members. Set up time synchronization (NTP) on {name}.',
  'doctor.certificates': 'The first certificate ends at {end}.',
  'doctor.certificateEnds': 'A certificate of {name} ({use}) ends at {end}. Renew it: tranca cert renew',
  'doctor.certificateEnded':
    'A certificate of {name} ({use}) ended at {end}. Renew it now: tranca cert renew',
  'doctor.foreignFiles':
    '{name} runs as {user}, and {file} belongs to another user. Run: chown -R {user} {directory}',
  'doctor.disks': 'The disks have room: at least {free} GB.',
  'doctor.diskLow': '{name} has only {free} GB free at {path}. Make room, or use a larger disk.',
  'doctor.diskFull':
    '{name} has only {free} GB free at {path}. Make room now: a node with a full disk stops serving.',
  'doctor.filesFull':
    '{name} can create almost no more files at {path} (inodes). Remove files that nobody needs.',
  'doctor.syncTimes': 'The disks are fast: a write takes at most {time} ms.',
  'doctor.diskSlow':
    'A write to the disk of {name} takes {time}. Find out what else uses this disk, or use an SSD.',
  'doctor.descriptors': 'All members may open enough files and connections.',
  'doctor.descriptorsFew':
    '{name} may open only {max} files and connections. Set LimitNOFILE=65536 in its service.',
  'doctor.descriptorsFull':
    '{name} has {open} of {max} files and connections open. Set LimitNOFILE=65536 in its service.',
  'doctor.backup': 'The last backup is {age} old, at {name}.',
  'doctor.backupOld':
    'The last backup is {age} old, at {name}. Look at its log, and run: tranca backup --out FILE',
  'doctor.neverBackedUp':
    '{name} has written no backup yet. The first one comes a minute after its start: if not, look at its log.',
  'doctor.noBackups':
    'No member writes backups. Add backup.directory to a configuration, or run tranca backup every day.',
  'doctor.upgradeSame':
    'The members run {version}, as this program does. To check an upgrade, run this command with the new version.',
  'doctor.upgradeFrom': 'From version {list} to {version}.',
  'doctor.upgradeOutdated':
    'The cluster uses feature level {level}, and this version ({version}) knows levels up to {known}. It cannot take part: use a newer one.',
  'doctor.upgradeLevel':
    'After the last member, the cluster goes from feature level {level} to {known} automatically. Then no member can go back.',
  'doctor.upgradeReversible': 'The feature level stays {level}: each member could go back.',
  'doctor.upgradeOrder':
    'One after the other, the leader last: {names}. Before each: tranca drain NAME --for 1h',
  'doctor.stopFine': '{name} may stop: {there} of {all} voters remain, and one of these can lead: {names}.',
  'doctor.stopNoLeader': 'Do not stop {name}: the cluster has no leader now.',
  'doctor.stopAlone':
    'Do not stop {name}: no other member has a vote. Add machines first: tranca init --add HOST',
  'doctor.stopNoMajority':
    'Do not stop {name}: {there} of {all} voters would remain, and {needed} are needed. Away now: {away}.',
  'doctor.stopNoSuccessor': 'Do not stop {name}: nobody else may lead. Look at tranca promote --dry-run',
  'say.finding': '{text}',
  'say.alarmSent': 'Sent to {count}. Look whether it has arrived.',
  'say.alarmFailed': 'The alarm could not be sent: {reason}',
  'alarm.subject': '[Tranca {cluster}] {begun} new, {over} solved',
  'alarm.begun': 'New:',
  'alarm.over': 'Solved:',
  'alarm.foot': 'Reported by {host}. All about the cluster: tranca doctor',
  'alarm.test': '[Tranca {cluster}] Test: alarms reach you',
  'alarm.testLine': 'This is a test. Nothing is wrong.',
  'alarm.more': 'And {count} more.',
  'alarm.silence': 'No member answers: {reason}',
} as const

export const healthPtBr: Readonly<Record<keyof typeof healthEn, string>> = {
  'option.alarmConfig': 'quem recebe quais mensagens (YAML)',
  'option.alarmNode': 'configuração do membro desta máquina',
  'option.alarmState': 'arquivo que lembra quais mensagens já foram enviadas',
  'option.alarmTest': 'envia um teste a todos',
  'help.alarm':
    'Envia cada problema novo uma vez, por e-mail ou webhook; um timer executa isto a cada minuto',
  'help.doctor': 'Examina o cluster inteiro: cada linha traz um fato ou um problema, e o que fazer',
  'doctor.noLeader':
    'Não há líder: {there} de {all} membros com voto respondem. Inicie os membros que faltam.',
  'doctor.votes':
    '{there} de {all} membros com voto estão no ar, e {leader} lidera. Máquinas que ainda podem falhar: {spare}.',
  'doctor.votesNone':
    '{there} de {all} membros com voto estão no ar e {leader} lidera: se mais um falhar, o cluster para. Traga de volta os que faltam.',
  'doctor.votesSingle':
    'O cluster tem um só membro, {leader}: se ele falhar, não sobra nada. Adicione mais dois membros.',
  'doctor.members': 'Membros que respondem: todos os {count}.',
  'doctor.memberSilent': '{name} não responde em {client} ({reason}). Veja o log dele e inicie-o.',
  'doctor.complaint': '{names}: {reason}',
  'doctor.warning': '{names}: {reason}',
  'doctor.connections': 'Todas as {count} conexões entre os membros funcionam, nos dois sentidos.',
  'doctor.unreached':
    '{from} não alcança {to} ({reason}). Se o motivo não ajudar, verifique o firewall entre as duas máquinas.',
  'doctor.pathBroken':
    'Um caminho de {from} a {to} não funciona: {address} ({reason}). Verifique o cabo e o switch.',
  'doctor.addresses': 'As configurações têm os mesmos membros e endereços que o cluster.',
  'doctor.configuredAlone':
    "A configuração de {node} só cita ele mesmo. Se o disco dele se perder, ele pode criar sozinho um cluster novo e emitir os mesmos números de novo. Acrescente {names} a 'members' no arquivo, com os dados de: tranca member list",
  'doctor.configuredOther':
    'A configuração de {node} tem {written} como {field} de {name}, e o cluster tem {is}. Corrija o arquivo.',
  'doctor.configuredStranger':
    'A configuração de {node} cita {name}, que não está no cluster. Tire-o do arquivo ou adicione o membro.',
  'doctor.address': '{name} tem o endereço virtual {address}.',
  'doctor.addressTwice':
    '{names} têm ao mesmo tempo o endereço virtual {address}. Pare um deles agora e veja o log.',
  'doctor.addressNowhere': 'Nenhuma máquina tem o endereço virtual {address}. Execute: tranca address status',
  'doctor.hardlocks': 'Estes membros têm hardlock e podem liderar: {names}.',
  'doctor.oneHardlock':
    'Só {name} tem um hardlock que funciona: se ele falhar, ninguém pode liderar. Execute: tranca hardlock status',
  'doctor.noHardlock':
    'Nenhum membro tem um hardlock que funcione. Conecte um ou instale uma chave de emergência.',
  'doctor.license': 'A chave de licença de {customer} vale até {until}.',
  'doctor.licenseEnds':
    'A chave de licença vence em {until}. Depois desse dia, ninguém recebe licença: peça a próxima chave ao fornecedor.',
  'doctor.licenseEnded':
    'A chave de licença venceu em {until}: ninguém recebe uma licença nova. Peça a próxima chave ao fornecedor e execute: tranca key install',
  'doctor.licenseEmergency':
    'Hoje só uma chave de emergência concede licenças. Peça a próxima chave de licença ao fornecedor.',
  'doctor.licenseRestricted':
    'A chave de licença não concede licenças ({reason}). Execute tranca key show e fale com o fornecedor.',
  'doctor.licenseNotValidated':
    'Há tempo demais o fornecedor não confirma a chave de licença. Execute tranca key show: ele mostra por quê.',
  'doctor.drained': '{name} está drenado desde {since}. Se a manutenção terminou: tranca undrain {name}',
  'doctor.versions': 'Todos os membros usam a versão {version}.',
  'doctor.versionsDiffer': 'Os membros usam versões diferentes: {list}. Termine a atualização.',
  'doctor.settings': 'As opções são iguais em todos os membros.',
  'doctor.settingDiffers':
    '{setting} é diferente entre os membros: {list}. Escreva o mesmo valor em todas as configurações.',
  'doctor.clocks': 'Os relógios marcam a mesma hora.',
  'doctor.clockAhead':
    'O relógio de {name} está {offset} adiantado em relação ao de {leader}. Configure a sincronização de hora (NTP) nos dois.',
  'doctor.clockBehind':
    'O relógio de {name} está {offset} atrasado em relação ao de {leader}. Configure a sincronização de hora (NTP) nos dois.',
  'doctor.clockTooFast':
    'O relógio de {name} está {offset} adiantado em relação aos dos outros membros. Configure a sincronização de hora (NTP) em {name}.',
  'doctor.clockTooSlow':
    'O relógio de {name} está {offset} atrasado em relação aos dos outros membros. Configure a sincronização de hora (NTP) em {name}.',
  'doctor.certificates': 'O primeiro certificado a vencer vence em {end}.',
  'doctor.certificateEnds': 'Um certificado de {name} ({use}) vence em {end}. Renove: tranca cert renew',
  'doctor.certificateEnded':
    'Um certificado de {name} ({use}) venceu em {end}. Renove agora: tranca cert renew',
  'doctor.foreignFiles':
    '{name} roda como {user}, e {file} é de outro usuário. Execute: chown -R {user} {directory}',
  'doctor.disks': 'Os discos têm espaço: pelo menos {free} GB.',
  'doctor.diskLow': '{name} tem só {free} GB livres em {path}. Libere espaço ou use um disco maior.',
  'doctor.diskFull':
    '{name} tem só {free} GB livres em {path}. Libere espaço agora: um nó com o disco cheio para de atender.',
  'doctor.filesFull':
    '{name} quase não pode mais criar arquivos em {path} (inodes). Apague arquivos que ninguém usa.',
  'doctor.syncTimes': 'Os discos são rápidos: uma gravação leva no máximo {time} ms.',
  'doctor.diskSlow':
    'Uma gravação no disco de {name} leva {time}. Descubra o que mais usa esse disco, ou use um SSD.',
  'doctor.descriptors': 'Todos os membros podem abrir arquivos e conexões suficientes.',
  'doctor.descriptorsFew':
    '{name} só pode abrir {max} arquivos e conexões. Escreva LimitNOFILE=65536 no serviço dele.',
  'doctor.descriptorsFull':
    '{name} tem {open} de {max} arquivos e conexões abertos. Escreva LimitNOFILE=65536 no serviço dele.',
  'doctor.backup': 'O último backup tem {age}, em {name}.',
  'doctor.backupOld':
    'O último backup tem {age}, em {name}. Veja o log dele e execute: tranca backup --out ARQUIVO',
  'doctor.neverBackedUp':
    '{name} ainda não gravou nenhum backup. O primeiro vem um minuto depois do início: se não vier, veja o log.',
  'doctor.noBackups':
    'Nenhum membro grava backups. Escreva backup.directory em uma configuração ou execute tranca backup todo dia.',
  'doctor.upgradeSame':
    'Os membros usam a versão {version}, a mesma deste programa. Para verificar uma atualização, execute este comando com a versão nova.',
  'doctor.upgradeFrom': 'Da versão {list} para a {version}.',
  'doctor.upgradeOutdated':
    'O cluster usa o nível de recursos {level}, e esta versão ({version}) só conhece até o {known}. Ela não pode participar: use uma mais nova.',
  'doctor.upgradeLevel':
    'Depois do último membro, o cluster passa sozinho do nível de recursos {level} para o {known}. Aí nenhum membro pode voltar.',
  'doctor.upgradeReversible': 'O nível de recursos continua {level}: cada membro poderia voltar.',
  'doctor.upgradeOrder':
    'Um após o outro, o líder por último: {names}. Antes de cada um: tranca drain NOME --for 1h',
  'doctor.stopFine':
    '{name} pode parar: restam {there} de {all} membros com voto, e um destes pode liderar: {names}.',
  'doctor.stopNoLeader': 'Não pare {name}: o cluster está sem líder.',
  'doctor.stopAlone':
    'Não pare {name}: nenhum outro membro tem voto. Antes, acrescente máquinas: tranca init --add HOST',
  'doctor.stopNoMajority':
    'Não pare {name}: restariam {there} de {all} membros com voto, e são necessários {needed}. Fora do ar agora: {away}.',
  'doctor.stopNoSuccessor': 'Não pare {name}: ninguém mais pode liderar. Veja tranca promote --dry-run',
  'say.finding': '{text}',
  'say.alarmSent': 'Enviado a {count}. Veja se chegou.',
  'say.alarmFailed': 'O alarme não pôde ser enviado: {reason}',
  'alarm.subject': '[Tranca {cluster}] {begun} novos, {over} resolvidos',
  'alarm.begun': 'Novos:',
  'alarm.over': 'Resolvidos:',
  'alarm.foot': 'Avisado por {host}. Tudo sobre o cluster: tranca doctor',
  'alarm.test': '[Tranca {cluster}] Teste: os alarmes chegam a você',
  'alarm.testLine': 'Isto é um teste. Não há nada de errado.',
  'alarm.more': 'E mais {count}.',
  'alarm.silence': 'Nenhum membro responde: {reason}',
}
