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
  'option.initBalancer': 'instead of --address, as in a cloud: host name or IP address of a load balancer',
  'option.restoreBalancer': 'with --recovery-file: a new load balancer',
  'option.initPlaces': 'where the members stand, such as n1=room-a,n2=room-b',
  'option.initWitness': 'members that only vote: they need no hardlock, and may be in another subnet',
  'option.place': 'where the member stands, such as room-a',
  'option.noPlace': 'forget its place',
  'option.witness': 'it only votes: it needs no hardlock, and may be in another subnet',
  'option.noWitness': 'it may lead and take the virtual address again',
  'option.preferred': 'leadership returns to it when it has been well for a minute',
  'option.noPreferred': 'leadership no longer returns to it',
  'option.initInterface': 'network interface for that address (default: the one in its network)',
  'option.initTls': 'use TLS, also if all members are on this machine (default for several machines)',
  'option.initInsecure': 'use no TLS: only in a separate network',
  'option.initDir': 'folder for the configuration',
  'option.initData': 'folder for data and backups, the same on all machines',
  'argument.backup': 'backup file',
  'help.backup': 'Save a running cluster to a file',
  'help.backup.show': 'Check a backup and show what it contains',
  'help.restore': 'Restore a cluster from a backup, or from the data directories that remain',
  'help.init': 'Set up a new cluster on this machine, and show what to run on the others',
  'say.restoreFrom':
    'Most recent state of those given: {path}, index {index}. Everything acknowledged after it is lost.',
  'say.restoreNewer':
    'IMPORTANT: the directory of this node, {path}, knows more: up to index {index}, of {at}. Unless it is the one that is wrong, restore from it: --from {path}',
  'say.restoreTailOne':
    'The entries up to {committed} were certainly committed. The entry after that is kept too, because members that are gone may have acknowledged it.',
  'say.restoreTail':
    'The entries up to {committed} were certainly committed. The {count} entries after that are kept too, because members that are gone may have acknowledged them.',
  'say.restoreStopsMember':
    'The member of this machine has no leader, and is stopped for the restore.\nIf you interrupt this command, start it again:\n  systemctl start tranca',
  'say.restoredKeepOffUntilReached':
    'Keep the lost machines switched off until they can reach this one: by themselves they could serve again from their old data.\nOn a machine that still has its data, first start its member. That meets this cluster and stops, and then tranca join works there.',
  'say.restoreStartedAgain': 'The member of this machine runs again.',
  'say.restoreLoses':
    'The restore ends all sessions and locks. Counters give no numbers until you have compared them with the ERP. Numbers, users, revocations and license keys that came after this state are lost.',
  'say.restoreOthersMayServe':
    'IMPORTANT: {names} cannot be reached from here, but a cut line looks the same as\nmachines that are off. If they still serve, this restore stops them when the\nline is back, and all that they have done since this state is lost.\nBefore you continue, have somebody at their place see that they are off, and\nkeep them off. If one is on, run this there, and do not restore if it shows a\nleader:\n  tranca status',
  'say.restoreKeyFree': 'License key {serial} is restored too, and needs no device of the lost machines.',
  'say.restoreHardlock':
    'This machine can grant licenses after the restore: the license key lists its hardlock {serial}.',
  'say.restoreNoHardlock':
    'IMPORTANT: after the restore nobody gets a license, because this machine has no\nhardlock that the license key lists ({serials}).\nIf a machine with one is left, restore there, or let it join afterwards.\nOtherwise you need a new key or an emergency key from the vendor.',
  'say.restoreAsk': 'To restart the cluster from this state, type the index ({index}): ',
  'say.restoreNeedIndex': '--index is missing; add --index {index} to restore the state shown above',
  'say.restoreOtherIndex':
    "'{given}' is not the index shown above; nothing was changed. To restore, repeat the command and give the number {index}",
  'say.restoreClock':
    'The clock of this machine is earlier than the last entry of the data ({at}). If the clock is wrong, correct it first: new fencing tokens are calculated from it.',
  'say.restoredKeepOff':
    "Keep the lost machines switched off until you have run 'tranca node repair' on them: together they could serve again from their old data.",
  'say.rejoinOther':
    'this token is for another machine ({name}, at {peer}); expected the token for the member of this one. Nothing was changed',
  'say.restored':
    'Restored as incarnation {incarnation}, from index {index}. {sessions} {sessions:session|sessions} ended.',
  'say.restoredOthers':
    "Now start this node. Then start {others} with empty directories ('tranca node repair' sets the old one aside): they join automatically.",
  'say.restoredHeld':
    '{held} {held:counter is|counters are} held. To release {held:it|them}, start the ERP and run: tranca sequence reconcile --settle',
  'say.initDone': "The configuration of cluster '{cluster}' is in {folder}. Next:",
  'say.initData':
    '\nEach machine, once: the service may write only into /var/lib/tranca. Allow it the other folder:\n  install -d -o tranca -g tranca -m 750 {data}\n  install -d /etc/systemd/system/tranca.service.d\n  printf "[Service]\\nReadWritePaths={data}\\n" > /etc/systemd/system/tranca.service.d/data.conf\n  systemctl daemon-reload',
  'say.initHere': '\n{name}, this machine:\n  systemctl enable --now tranca',
  'say.initHereWindows': '\n{name}, this machine:\n  tranca service install --config {file:arg}',
  'say.initCopyWindows':
    '\n{name}, {host}: install the package there, and copy what is in {folder} into {to} of that machine. Then run there:\n  tranca service install --config {file:arg}',
  'say.initCopy':
    "\n{name}, {host}: install the package there, then run here:\n  scp -rp {folder}/. root@{host}:{to}/\n  ssh root@{host} 'chown -f tranca: {to}/node.key; systemctl enable --now tranca'",
  'say.initTogether':
    '\nThe cluster begins when all {count} members have met. Then look at it:\n  tranca doctor',
  'say.initGrow':
    '\nThen look at it, and add two more machines, so that one may fail:\n  tranca doctor\n  tranca init --add HOST',
  'say.initAddress':
    '\nERP servers connect to {address} (interface {interface}). First check it on each machine:\n  tranca address check --config /etc/tranca/node.yml',
  'say.initAddMember':
    '\nWhen it runs, make it a member:\n  tranca member add {name:arg} --id {id:arg} --peer {peer:arg} --client {client:arg}',
  'option.backupRecovery': 'also write a current recovery file: the configuration and the authority',
  'option.restoreStart': "start the member, and show a 'tranca join' line for each other machine",
  'option.restoreRecovery': "on a new machine: the recovery file that 'tranca init' wrote",
  'option.restoreMembers': 'with --recovery-file: new addresses of members, name=host,...',
  'option.restoreAddress': 'with --recovery-file: a new virtual address, with its prefix',
  'option.initStart':
    "start this member, and show a 'tranca join' line for each other machine (without it: only write a folder for each machine)",
  'option.initRecovery': 'where to write the recovery file (default: CLUSTER.recovery)',
  'option.initVendorKey': "the vendor's public key; without it no license key can be installed",
  'option.initLicense': 'license key to install',
  'option.initTpm': 'path of the TPM (default: the TPM of this machine, if it has one)',
  'option.initHttpPort': 'port of the monitor and the HTTP API',
  'option.initUser': 'administrator who signs in to the monitor',
  'option.initClient': 'ERP servers: each gets a folder with its certificate, beside the recovery file',
  'option.initMail': 'send alarms to these mail addresses',
  'option.initSmtp': 'mail server, such as smtp://mail.example.com:587 (default: sendmail)',
  'option.initSmtpUser': 'user at the mail server',
  'option.initSmtpPassword': "file with that user's password (default: ask)",
  'option.initWebhook': 'send alarms to this address of a chat service',
  'option.initWebhookFormat': 'text, teams or json (default: for chats and programs)',
  'option.initSmtpNoTls': 'the mail server is a relay without TLS',
  'option.initAlarmCa': 'your own authority (PEM) of mail server, webhook or watcher',
  'option.initBackupCommand': 'with --start: copies each backup to another place; %p stands for its file',
  'option.initWatcher': 'send a heartbeat to this address every minute',
  'option.machineData': 'folder for data and backups (default: as on the other members)',
  'option.inviteServe': 'answer machines that join, until the last token ends',
  'argument.invited': 'NAME of a lost member, or NAME=HOST for a new member or a new address',
  'argument.joinToken': "from 'tranca init' or 'tranca member invite' (default: ask)",
  'help.join': 'Make this machine a member of a cluster, with a token',
  'help.member.invite': 'Give a token for a machine that replaces a lost member, or is a new one',
  'say.onlyWith': '{flag}: expected together with {other}',
  'say.resuming': 'Finishing the run that was interrupted.',
  'say.unfinishedOther':
    "an earlier '{command}' with other arguments was interrupted on this machine. Repeat that line; '{command}' alone finishes it at a terminal. To begin again instead, stop the member, and move {folder} and {data} away",
  'say.progressDamaged':
    '{file}: damaged; expected the record of an interrupted command. Delete it, and run the command again',
  'say.answersAsLine': 'Your answers as one line, to correct and run:\n  {line}',
  'say.ask.balancer': 'Host name of a load balancer for ERP servers (optional): ',
  'say.nameUnknown':
    '{name}: this machine does not know the name {host}. Add it to DNS or /etc/hosts, or use the IP address',
  'say.nameIs': '{name}: {host} is {addresses} here.',
  'say.nameLoopback':
    '{name}: {host} is {address} here, so this machine cannot reach that member. Correct /etc/hosts.',
  'say.nameMustNotBeLoopback':
    '{name} listens only at {host}. On its machine, /etc/hosts must not give that name as 127.0.1.1.',
  'say.listensEverywhere': '{host} is {address} on this machine, so {name} listens at all its addresses.',
  'say.clockInPast': 'the clock of this machine shows {now}: correct it first. Nothing was changed',
  'say.notFolder': '{folder}: expected a folder, but {path} is a file. Nothing was changed',
  'say.noRoom': '{folder}: its disk has {free} MiB free; expected at least {needed} MiB. Nothing was changed',
  'say.noUnit':
    'this machine lacks tranca.service or the user tranca: install the package (docs/install.md), or run without a service: --dir FOLDER --data FOLDER. Nothing was changed',
  'say.hiddenFromUnit':
    '{folder}: the service sees no home folder and no temporary one; expected another --data, such as /srv/tranca. Nothing was changed',
  'say.dataInMemory':
    'Warning: {folder} is in memory, so a restart of this machine loses its data. For production, choose --data on a disk.',
  'say.addressReserved':
    '--address: {address} is the first or last address of the network {network}, which no machine can use; expected a free one between them',
  'say.waitsForVote': 'The member does not vote yet. This command waits for up to two minutes.',
  'say.obstacle': '  {text}',
  'say.addressImpossible':
    'this machine cannot take the virtual address {address}: {why}. Nothing was changed',
  'say.addressNeedsLinux': 'that needs Linux; use --balancer, or the addresses of all members',
  'say.addressInUse':
    '--address: another machine ({hardware}) answers at {address}; expected a free address. Nothing was changed',
  'say.dongleNeedsLibrary':
    'a dongle is plugged in, but cannot be read: install the packages libusb-1.0-0 and libudev1, or unplug it. Nothing was changed',
  'say.initLacks':
    '\nWithout --start, the cluster has no monitor, no recovery file and no\nautomatic renewal of certificates. When it works, run on each machine:\n  tranca node protect',
  'say.askIntro':
    'This machine becomes the first member of a new cluster.\nPress Enter to leave out what is optional.',
  'say.askRequired': 'this answer is required',
  'say.askAgain': '{why}. Try again.',
  'say.ask.cluster': 'Name of the cluster, such as erp: ',
  'say.ask.members': 'All members, such as n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3: ',
  'say.ask.address': 'Free address for ERP servers, such as 10.0.0.10/24 (optional): ',
  'say.ask.vendorKey': "File with the vendor's public key (optional): ",
  'say.ask.license': 'File with the license key (optional): ',
  'say.ask.user': 'User name for the monitor (optional): ',
  'say.ask.client': 'Names of the ERP servers, with commas (optional): ',
  'say.ask.mail': 'Mail addresses for alarms, with commas (optional): ',
  'say.ask.smtp': 'Mail server, such as smtp://mail.example.com:587 (optional): ',
  'say.ask.smtpUser': 'User at the mail server (optional): ',
  'say.ask.smtpPassword': 'Password at the mail server: ',
  'say.ask.webhook': 'Webhook of a chat for alarms (optional): ',
  'say.ask.watcher': 'URL of an outside watcher, for a heartbeat (optional): ',
  'say.ask.smtpNoTls': 'The mail server has no TLS. Send alarms without it?',
  'say.initAlarmsFailed':
    "Correct {file} before the other machines join: they get a copy.\nThen run 'tranca alarm --test'.",
  'say.ask.token': 'Token: ',
  'say.initNeedsMembers':
    "expected --cluster NAME and --members NAME=HOST,...; at a terminal, 'tranca init' asks for them",
  'say.initStartExcludes':
    "--add and --insecure are not for a cluster that 'tranca init' starts. To add a machine: tranca member invite NAME=HOST",
  'say.initPortTaken': '--http-port: {port} is another port of Tranca; expected a free one',
  'say.noVendorKey': "--vendor-key: {file}: expected the vendor's public key (Ed25519, PEM)",
  'say.isMemberAlready':
    "{file} already exists: this machine is a member. 'tranca doctor' shows its state, and 'tranca member invite NAME' gives a token for another machine. If its data is lost or outdated, run 'tranca node repair --config {file:arg}'",
  'say.joinAfterRestore':
    'If the cluster was restored, start this member once. It meets the restored cluster and stops. Then repeat this command.',
  'say.restoreOnMember': 'To restore the cluster on this machine, leave out --recovery-file.',
  'say.hasBackupAlready':
    "{file} is a backup of an earlier cluster with this name, and a new cluster would issue the same numbers again. Bring that cluster back with 'tranca restore', or move its backups away to give it up. Nothing was changed",
  'say.hasDataAlready':
    '{data} has the data of a member: move it away first, or choose another folder with --data',
  'say.noInterface':
    '{name} is not in the network of the virtual address {address}: nobody would reach the address while it leads. Put all members into that network, or declare one that only votes with --witness. Across subnets, as in a cloud, use --balancer HOST instead of --address (docs/balancer.md), or give the ERPs the addresses of all members',
  'say.portInUse': 'another program listens at {address}: stop it first. Nothing was changed',
  'say.notThisMachine':
    'this machine cannot listen at {address} ({failure}): run the command on the machine of {name}. Nothing was changed',
  'say.needsOwnTls':
    "{file}: tokens and recovery files need 'tls', without 'tls.client' and 'tls.admin'. Set up members of this cluster by hand: docs/members.md",
  'say.needsAuthority':
    "{folder}: the authority's key is not here. Bring this folder back from where it is kept, or use a member that has it",
  'say.startedInBackground':
    'No service was installed. The member runs as process {pid} until the machine\nstops, and logs to {log}.',
  'say.initStarted': "{name} runs, as the first member of cluster '{cluster}'.",
  'say.hasHardlock': '{name} can use as a hardlock, if the license key lists it: {kinds}.',
  'say.declaredWitness': '{name} is a witness: it votes, and leads only while no other member can.',
  'say.preferred': '{name} is the preferred leader.',
  'say.isWitness': '{name} has no TPM or dongle. If the license needs a hardlock, it is a witness.',
  'say.initMonitor': 'The monitor is at {url}. Sign in as {name}.',
  'say.initPassword': 'The password is shown only now: {password}',
  'say.initClient': 'Copy this folder to the ERP server {name}: {folder}',
  'say.initNoAlarms': 'Nobody gets alarms yet: see docs/watching.md.',
  'say.initAlone': 'Add two more machines, so that one may fail:\n  tranca member invite n2=HOST n3=HOST',
  'say.initLicenseRefused':
    'The license key was not installed. {why}\nWhen all machines have joined, run: tranca key install FILE',
  'say.initUnfinished':
    'All files are written, also {file}. Correct the cause below,\nthen repeat the same line.',
  'say.keepRecovery':
    '\nIMPORTANT: move {file} to a safe place, away from the members.\nWith a backup, it restores the cluster on new machines. Keep it secret:\nit can create a certificate for anybody.',
  'say.restoreSettings':
    'The settings come from the recovery file. If you changed node.yml or alarm.yml\nafter you wrote that file, such as access.rights, make those changes again.',
  'say.invited': '\nRun each line on its machine, within one hour. Each works once.',
  'say.inviteUnknown':
    "no member is named '{name}' (there are: {names}). For a new member, write {name}=HOST",
  'say.inviteTwice': "'{name}' is named twice; expected each member once",
  'say.tokenDamaged':
    "the token is missing or was not copied whole; expected the word that begins with 'tranca1.', as in: tranca join TOKEN",
  'say.joinClock':
    'the clock of this machine shows {here}, and that of the cluster {there}: correct it first. The token is still good',
  'say.joinedCluster': "{name} has joined cluster '{cluster}', and votes.",
  'say.recoveryDamaged':
    "--recovery-file: {file}: damaged, or not a recovery file of this version; expected an exact copy of the file that 'tranca init' wrote",
  'say.restoreInstalledOnly':
    '--start and --recovery-file are for a configuration named node.yml, and not for --as-new-cluster',
  'say.restoreNoPlace':
    'this machine can listen at the address of no member ({list}); expected the new addresses: --members NAME=HOST,...',
  'say.restoreDropped':
    'The configuration does not name {names}: the restored cluster is without them. You can add new members afterwards.',
  'say.restoredAside': 'The previous data is kept in {setAside}.',
  'say.restoredRepair': "Now run 'tranca node repair' on {others}, and start them: they join automatically.",
  'say.restoredHardlock':
    'The license key lists hardlock {serial} of this machine. Other members with a new TPM need a new key: tranca hardlock tpm request --all --out FILE',
  'say.restoredNoHardlock':
    'IMPORTANT: the license key needs a hardlock, and this machine has none of those\nthat it lists ({serials}).\nUntil a member has one, nobody gets a license, and after {minutes} {minutes:minute|minutes} no locks\nor numbers either. A listed dongle or TPM works at once. With new TPMs, first\nget an emergency key for today, from the vendor or with:\n  tranca key emergency --reason TEXT\nThen let the other machines join, send this request to the vendor, and install\nthe answer:\n  tranca hardlock tpm request --all --out request.json',
  'cause.joinTokenUnknown':
    'The member at {address} does not know this token: it was canceled, or a newer one replaced it. Nothing was changed. For a new one, run on a member: tranca member invite NAME',
  'cause.joinTokenUsed':
    'This token was already used, and each works once. Nothing was changed. For a new one, run on a member: tranca member invite NAME',
  'cause.joinTokenExpired':
    'This token has expired: each is good for one hour. Nothing was changed. For a new one, run on a member: tranca member invite NAME',
  'cause.joinAttempts':
    'The member at {address} has refused too many tokens from this machine. Nothing was changed. Run there: tranca member invite NAME',
  'cause.joinOtherCluster':
    'The program at {address} is no member of the cluster that gave this token. The token was not sent, and nothing was changed.',
  'cause.joinUnknownHost':
    'This machine does not know the name {host}, of the member that gave the token. Add it to DNS or /etc/hosts, and repeat the line. Nothing was changed.',
  'cause.joinUnreachable':
    'No answer from {address} ({reason}). Nothing was changed. Open this port between the machines. If that member was restarted, run there again: tranca member invite NAME',
  'cause.memberRuns':
    '{name} is running, so no other machine can take its place. Stop it first, or choose a new name: NAME=HOST.',
  'cause.memberEnded': 'The member is set up, but its process has ended. Its log says why: {log}',
  'cause.memberWithoutVote':
    'The member is set up and keeps trying, but does not vote yet. Check that the members reach each other at ports 5555 and 5655, and read its log: {log}',
  'cause.serviceFailed':
    'This command failed. Correct the cause (journalctl -u tranca), and run it again:\n  {command}\n{lines}',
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
  'option.initBalancer':
    'no lugar de --address, como em uma nuvem: nome ou endereço IP de um balanceador de carga',
  'option.restoreBalancer': 'com --recovery-file: um novo balanceador de carga',
  'option.initPlaces': 'onde ficam os membros, como n1=sala-a,n2=sala-b',
  'option.initWitness': 'membros que só votam: dispensam hardlock e podem ficar em outra sub-rede',
  'option.place': 'onde fica o membro, como sala-a',
  'option.noPlace': 'esquece o local dele',
  'option.witness': 'ele só vota: dispensa hardlock e pode ficar em outra sub-rede',
  'option.noWitness': 'ele volta a poder liderar e assumir o endereço virtual',
  'option.preferred': 'a liderança volta para ele depois de um minuto sem falhas',
  'option.noPreferred': 'a liderança deixa de voltar para ele',
  'option.initInterface': 'interface de rede desse endereço (padrão: a que está na rede dele)',
  'option.initTls': 'usa TLS mesmo que todos os membros estejam nesta máquina (padrão para várias máquinas)',
  'option.initInsecure': 'não usa TLS: só em uma rede separada',
  'option.initDir': 'pasta da configuração',
  'option.initData': 'pasta dos dados e dos backups, a mesma em todas as máquinas',
  'argument.backup': 'arquivo de backup',
  'help.backup': 'Salva em um arquivo um cluster em funcionamento',
  'help.backup.show': 'Confere um backup e mostra o que ele contém',
  'help.restore': 'Restaura um cluster a partir de um backup ou dos diretórios de dados que restaram',
  'help.init': 'Prepara um cluster novo nesta máquina e mostra o que executar nas outras',
  'say.restoreFrom':
    'Estado mais recente entre os informados: {path}, índice {index}. Tudo o que foi confirmado depois dele está perdido.',
  'say.restoreNewer':
    'IMPORTANTE: o diretório deste nó, {path}, sabe mais: até o índice {index}, de {at}. A menos que o errado seja ele, restaure a partir dele: --from {path}',
  'say.restoreTailOne':
    'As entradas até {committed} foram confirmadas com certeza. A entrada seguinte também é mantida, porque membros que não existem mais podem tê-la confirmado.',
  'say.restoreTail':
    'As entradas até {committed} foram confirmadas com certeza. As {count} entradas seguintes também são mantidas, porque membros que não existem mais podem tê-las confirmado.',
  'say.restoreStopsMember':
    'O membro desta máquina está sem líder e será parado para a restauração.\nSe você interromper este comando, inicie-o de novo:\n  systemctl start tranca',
  'say.restoredKeepOffUntilReached':
    'Mantenha as máquinas perdidas desligadas até que possam alcançar esta: sozinhas, elas poderiam voltar a atender com os dados antigos.\nEm uma máquina que ainda tem os dados, inicie primeiro o membro dela. Ele encontra este cluster e para, e então o tranca join funciona nela.',
  'say.restoreStartedAgain': 'O membro desta máquina voltou a rodar.',
  'say.restoreLoses':
    'A restauração encerra todas as sessões e travas. Os contadores não dão números até você compará-los com o ERP. Números, usuários, revogações e chaves de licença posteriores a este estado se perdem.',
  'say.restoreOthersMayServe':
    'IMPORTANTE: daqui não se alcança {names}, mas um link cortado tem a mesma\naparência de máquinas desligadas. Se elas ainda atendem, esta restauração as\npara quando o link voltar, e tudo o que fizeram depois deste estado se perde.\nAntes de continuar, peça a alguém no local que confira se estão desligadas, e\nmantenha-as assim. Se uma estiver ligada, execute isto nela, e não restaure se\naparecer um líder:\n  tranca status',
  'say.restoreKeyFree':
    'A chave de licença {serial} também é restaurada, e não exige nenhum dispositivo das máquinas perdidas.',
  'say.restoreHardlock':
    'Esta máquina pode conceder licenças depois da restauração: a chave de licença lista o hardlock {serial} dela.',
  'say.restoreNoHardlock':
    'IMPORTANTE: depois da restauração ninguém recebe licença, porque esta máquina\nnão tem nenhum hardlock que a chave de licença lista ({serials}).\nSe sobrou uma máquina com um deles, restaure nela, ou faça-a entrar depois.\nSenão, você precisa de uma chave nova ou de emergência do fornecedor.',
  'say.restoreAsk': 'Para recomeçar o cluster a partir deste estado, digite o índice ({index}): ',
  'say.restoreNeedIndex': 'falta --index; acrescente --index {index} para restaurar o estado mostrado acima',
  'say.restoreOtherIndex':
    "'{given}' não é o índice mostrado acima; nada foi alterado. Para restaurar, repita o comando e informe o número {index}",
  'say.restoreClock':
    'O relógio desta máquina está antes da última entrada dos dados ({at}). Se ele estiver errado, corrija-o primeiro: os novos tokens de fencing são calculados a partir dele.',
  'say.restoredKeepOff':
    "Mantenha as máquinas perdidas desligadas até executar 'tranca node repair' nelas: juntas, elas podem voltar a atender com os dados antigos.",
  'say.rejoinOther':
    'este token é para outra máquina ({name}, em {peer}); esperava-se o token do membro desta. Nada foi alterado',
  'say.restored':
    'Restaurado como encarnação {incarnation}, a partir do índice {index}. {sessions} {sessions:sessão foi encerrada|sessões foram encerradas}.',
  'say.restoredOthers':
    "Agora inicie este nó. Depois inicie {others} com diretórios vazios ('tranca node repair' guarda o antigo): eles entram sozinhos.",
  'say.restoredHeld':
    '{held} {held:contador está retido|contadores estão retidos}. Para {held:liberá-lo|liberá-los}, inicie o ERP e execute: tranca sequence reconcile --settle',
  'say.initDone': "A configuração do cluster '{cluster}' está em {folder}. Agora:",
  'say.initData':
    '\nCada máquina, uma vez: o serviço só pode gravar em /var/lib/tranca. Libere a outra pasta para ele:\n  install -d -o tranca -g tranca -m 750 {data}\n  install -d /etc/systemd/system/tranca.service.d\n  printf "[Service]\\nReadWritePaths={data}\\n" > /etc/systemd/system/tranca.service.d/data.conf\n  systemctl daemon-reload',
  'say.initHere': '\n{name}, esta máquina:\n  systemctl enable --now tranca',
  'say.initHereWindows': '\n{name}, esta máquina:\n  tranca service install --config {file:arg}',
  'say.initCopyWindows':
    '\n{name}, {host}: instale o pacote lá e copie o conteúdo de {folder} para {to} daquela máquina. Depois, execute lá:\n  tranca service install --config {file:arg}',
  'say.initCopy':
    "\n{name}, {host}: instale o pacote lá e depois execute aqui:\n  scp -rp {folder}/. root@{host}:{to}/\n  ssh root@{host} 'chown -f tranca: {to}/node.key; systemctl enable --now tranca'",
  'say.initTogether':
    '\nO cluster começa quando todos os {count} membros se encontram. Depois, veja como ele está:\n  tranca doctor',
  'say.initGrow':
    '\nDepois, veja como ele está e adicione mais duas máquinas, para que uma possa falhar:\n  tranca doctor\n  tranca init --add HOST',
  'say.initAddress':
    '\nOs servidores do ERP conectam em {address} (interface {interface}). Antes, verifique em cada máquina:\n  tranca address check --config /etc/tranca/node.yml',
  'say.initAddMember':
    '\nQuando ele estiver rodando, torne-o membro:\n  tranca member add {name:arg} --id {id:arg} --peer {peer:arg} --client {client:arg}',
  'option.backupRecovery': 'grava também um arquivo de recuperação atual: a configuração e a autoridade',
  'option.restoreStart': "inicia o membro e mostra uma linha 'tranca join' para cada outra máquina",
  'option.restoreRecovery': "em uma máquina nova: o arquivo de recuperação gravado por 'tranca init'",
  'option.restoreMembers': 'com --recovery-file: novos endereços de membros, nome=host,...',
  'option.restoreAddress': 'com --recovery-file: um novo endereço virtual, com o prefixo',
  'option.initStart':
    "inicia este membro e mostra uma linha 'tranca join' para cada outra máquina (sem ele: só grava uma pasta para cada máquina)",
  'option.initRecovery': 'onde gravar o arquivo de recuperação (padrão: CLUSTER.recovery)',
  'option.initVendorKey': 'chave pública do fornecedor; sem ela não se instala chave de licença',
  'option.initLicense': 'chave de licença a instalar',
  'option.initTpm': 'caminho do TPM (padrão: o TPM desta máquina, se houver)',
  'option.initHttpPort': 'porta do monitor e da API HTTP',
  'option.initUser': 'administrador que entra no monitor',
  'option.initClient':
    'servidores do ERP: cada um recebe uma pasta com o seu certificado, ao lado do arquivo de recuperação',
  'option.initMail': 'envia os alarmes para estes endereços de e-mail',
  'option.initSmtp': 'servidor de e-mail, como smtp://mail.example.com:587 (padrão: sendmail)',
  'option.initSmtpUser': 'usuário no servidor de e-mail',
  'option.initSmtpPassword': 'arquivo com a senha desse usuário (padrão: perguntar)',
  'option.initWebhook': 'envia os alarmes para este endereço de um serviço de chat',
  'option.initWebhookFormat': 'text, teams ou json (padrão: para chats e programas)',
  'option.initSmtpNoTls': 'o servidor de e-mail é um relay sem TLS',
  'option.initAlarmCa': 'autoridade própria (PEM) do servidor de e-mail, do webhook ou do vigia',
  'option.initBackupCommand': 'com --start: copia cada backup para outro lugar; %p representa o arquivo',
  'option.initWatcher': 'envia um heartbeat para este endereço a cada minuto',
  'option.machineData': 'pasta de dados e backups (padrão: a mesma dos outros membros)',
  'option.inviteServe': 'atende as máquinas que entram, até o último token vencer',
  'argument.invited': 'NOME de um membro perdido, ou NOME=HOST para um membro novo ou um endereço novo',
  'argument.joinToken': "de 'tranca init' ou 'tranca member invite' (padrão: perguntar)",
  'help.join': 'Torna esta máquina membro de um cluster, com um token',
  'help.member.invite': 'Gera um token para uma máquina que substitui um membro perdido ou é um membro novo',
  'say.onlyWith': '{flag}: só pode ser usado com {other}',
  'say.resuming': 'Terminando a execução que foi interrompida.',
  'say.unfinishedOther':
    "um '{command}' anterior, com outros argumentos, foi interrompido nesta máquina. Repita aquela linha; '{command}' sozinho a termina em um terminal. Para começar de novo, pare o membro e mova {folder} e {data} para outro lugar",
  'say.progressDamaged':
    '{file}: danificado; esperava-se o registro de um comando interrompido. Apague-o e execute o comando de novo',
  'say.answersAsLine': 'As suas respostas em uma linha, para corrigir e executar:\n  {line}',
  'say.ask.balancer': 'Nome de um balanceador de carga para os servidores do ERP (opcional): ',
  'say.nameUnknown':
    '{name}: esta máquina não conhece o nome {host}. Acrescente-o ao DNS ou ao /etc/hosts, ou use o endereço IP',
  'say.nameIs': '{name}: {host} é {addresses} aqui.',
  'say.nameLoopback':
    '{name}: {host} é {address} aqui, por isso esta máquina não alcança esse membro. Corrija o /etc/hosts.',
  'say.nameMustNotBeLoopback':
    '{name} escuta só em {host}. Na máquina dele, o /etc/hosts não pode dar esse nome como 127.0.1.1.',
  'say.listensEverywhere':
    '{host} é {address} nesta máquina, por isso {name} escuta em todos os endereços dela.',
  'say.clockInPast': 'o relógio desta máquina mostra {now}: corrija-o antes. Nada foi alterado',
  'say.notFolder': '{folder}: esperava-se uma pasta, mas {path} é um arquivo. Nada foi alterado',
  'say.noRoom':
    '{folder}: o disco tem {free} MiB livres; esperava-se pelo menos {needed} MiB. Nada foi alterado',
  'say.noUnit':
    'esta máquina não tem o tranca.service ou o usuário tranca: instale o pacote (docs/pt-BR/instalacao.md) ou rode sem serviço: --dir PASTA --data PASTA. Nada foi alterado',
  'say.hiddenFromUnit':
    '{folder}: o serviço não vê pastas pessoais nem temporárias; esperava-se outro --data, como /srv/tranca. Nada foi alterado',
  'say.dataInMemory':
    'Atenção: {folder} fica na memória, então os dados se perdem quando esta máquina reinicia. Em produção, escolha --data em um disco.',
  'say.addressReserved':
    '--address: {address} é o primeiro ou o último endereço da rede {network}, que nenhuma máquina pode usar; esperava-se um endereço livre entre eles',
  'say.waitsForVote': 'O membro ainda não vota. Este comando espera até dois minutos.',
  'say.obstacle': '  {text}',
  'say.addressImpossible':
    'esta máquina não pode assumir o endereço virtual {address}: {why}. Nada foi alterado',
  'say.addressNeedsLinux': 'isso exige Linux; use --balancer ou os endereços de todos os membros',
  'say.addressInUse':
    '--address: outra máquina ({hardware}) responde em {address}; esperava-se um endereço livre. Nada foi alterado',
  'say.dongleNeedsLibrary':
    'há um dongle conectado, mas ele não pode ser lido: instale os pacotes libusb-1.0-0 e libudev1, ou desconecte-o. Nada foi alterado',
  'say.initLacks':
    '\nSem --start, o cluster não tem monitor, arquivo de recuperação nem\nrenovação automática dos certificados. Quando ele estiver funcionando,\nexecute em cada máquina:\n  tranca node protect',
  'say.askIntro':
    'Esta máquina será o primeiro membro de um cluster novo.\nTecle Enter para pular o que é opcional.',
  'say.askRequired': 'esta resposta é obrigatória',
  'say.askAgain': '{why}. Tente de novo.',
  'say.ask.cluster': 'Nome do cluster, como erp: ',
  'say.ask.members': 'Todos os membros, como n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3: ',
  'say.ask.address': 'Endereço livre para o ERP, como 10.0.0.10/24 (opcional): ',
  'say.ask.vendorKey': 'Arquivo com a chave pública do fornecedor (opcional): ',
  'say.ask.license': 'Arquivo com a chave de licença (opcional): ',
  'say.ask.user': 'Nome de usuário para o monitor (opcional): ',
  'say.ask.client': 'Nomes dos servidores do ERP, com vírgulas (opcional): ',
  'say.ask.mail': 'E-mails para os alarmes, com vírgulas (opcional): ',
  'say.ask.smtp': 'Servidor de e-mail, como smtp://mail.example.com:587 (opcional): ',
  'say.ask.smtpUser': 'Usuário no servidor de e-mail (opcional): ',
  'say.ask.smtpPassword': 'Senha no servidor de e-mail: ',
  'say.ask.webhook': 'Webhook de um chat para os alarmes (opcional): ',
  'say.ask.watcher': 'URL de um vigia externo, para o heartbeat (opcional): ',
  'say.ask.smtpNoTls': 'O servidor de e-mail não tem TLS. Enviar os alarmes sem TLS?',
  'say.initAlarmsFailed':
    "Corrija {file} antes que as outras máquinas entrem: elas recebem\numa cópia. Depois execute 'tranca alarm --test'.",
  'say.ask.token': 'Token: ',
  'say.initNeedsMembers':
    "faltam --cluster NOME e --members NOME=HOST,...; em um terminal, 'tranca init' pergunta por eles",
  'say.initStartExcludes':
    "--add e --insecure não servem para um cluster iniciado por 'tranca init'. Para acrescentar uma máquina: tranca member invite NOME=HOST",
  'say.initPortTaken': '--http-port: {port} é outra porta do Tranca; esperava-se uma porta livre',
  'say.noVendorKey': '--vendor-key: {file}: esperava-se a chave pública do fornecedor (Ed25519, PEM)',
  'say.isMemberAlready':
    "{file} já existe: esta máquina é um membro. 'tranca doctor' mostra o estado dela, e 'tranca member invite NOME' dá um token para outra máquina. Se os dados dela se perderam ou estão velhos, execute 'tranca node repair --config {file:arg}'",
  'say.joinAfterRestore':
    'Se o cluster foi restaurado, inicie este membro uma vez. Ele encontra o cluster restaurado e para. Depois repita este comando.',
  'say.restoreOnMember': 'Para restaurar o cluster nesta máquina, omita --recovery-file.',
  'say.hasBackupAlready':
    "{file} é um backup de um cluster anterior com este nome, e um cluster novo emitiria os mesmos números de novo. Recupere aquele cluster com 'tranca restore' ou, para desistir dele, mova os backups para outro lugar. Nada foi alterado",
  'say.hasDataAlready': '{data} tem os dados de um membro: mova-os antes ou escolha outra pasta com --data',
  'say.noInterface':
    '{name} não está na rede do endereço virtual {address}: ninguém alcançaria o endereço enquanto ele liderasse. Coloque todos os membros nessa rede, ou declare com --witness o que só vota. Com várias sub-redes, como em uma nuvem, use --balancer HOST no lugar de --address (docs/pt-BR/balanceador.md), ou informe aos ERPs os endereços de todos os membros',
  'say.portInUse': 'outro programa escuta em {address}: pare-o antes. Nada foi alterado',
  'say.notThisMachine':
    'esta máquina não consegue escutar em {address} ({failure}): execute o comando na máquina de {name}. Nada foi alterado',
  'say.needsOwnTls':
    "{file}: tokens e arquivos de recuperação exigem 'tls', sem 'tls.client' e 'tls.admin'. Configure à mão os membros deste cluster: docs/pt-BR/membros.md",
  'say.needsAuthority':
    '{folder}: a chave da autoridade não está aqui. Traga esta pasta de onde ela está guardada ou use um membro que a tenha',
  'say.startedInBackground':
    'Nenhum serviço foi instalado. O membro roda como processo {pid} até a máquina\nparar, e o log fica em {log}.',
  'say.initStarted': "{name} está no ar, como primeiro membro do cluster '{cluster}'.",
  'say.hasHardlock': '{name} pode usar como hardlock, se a chave de licença o listar: {kinds}.',
  'say.declaredWitness': '{name} é testemunha: vota, e só lidera enquanto nenhum outro membro pode.',
  'say.preferred': '{name} é o líder preferido.',
  'say.isWitness': '{name} não tem TPM nem dongle. Se a licença exigir hardlock, será testemunha.',
  'say.initMonitor': 'O monitor está em {url}. Entre como {name}.',
  'say.initPassword': 'A senha só é mostrada agora: {password}',
  'say.initClient': 'Copie esta pasta para o servidor do ERP {name}: {folder}',
  'say.initNoAlarms': 'Ninguém recebe alarmes ainda: veja docs/pt-BR/observar.md.',
  'say.initAlone':
    'Acrescente mais duas máquinas, para que uma possa falhar:\n  tranca member invite n2=HOST n3=HOST',
  'say.initLicenseRefused':
    'A chave de licença não foi instalada. {why}\nQuando todas as máquinas tiverem entrado, execute: tranca key install ARQUIVO',
  'say.initUnfinished':
    'Todos os arquivos foram escritos, também {file}. Corrija a causa\nabaixo e repita a mesma linha.',
  'say.keepRecovery':
    '\nIMPORTANTE: leve {file} para um lugar seguro, longe dos membros.\nCom um backup, ele restaura o cluster em máquinas novas. Guarde-o em segredo:\ncom ele é possível criar um certificado para qualquer um.',
  'say.restoreSettings':
    'A configuração vem do arquivo de recuperação. Se você alterou o node.yml ou o\nalarm.yml depois de gravá-lo, como em access.rights, refaça essas alterações.',
  'say.invited': '\nExecute cada linha na sua máquina, em até uma hora. Cada uma vale uma vez.',
  'say.inviteUnknown':
    "nenhum membro se chama '{name}' (existem: {names}). Para um membro novo, escreva {name}=HOST",
  'say.inviteTwice': "'{name}' aparece duas vezes; esperava-se cada membro uma só vez",
  'say.tokenDamaged':
    "o token falta ou não foi copiado inteiro; esperava-se a palavra que começa com 'tranca1.', como em: tranca join TOKEN",
  'say.joinClock':
    'o relógio desta máquina marca {here}, e o do cluster, {there}: acerte-o antes. O token continua válido',
  'say.joinedCluster': "{name} entrou no cluster '{cluster}' e já vota.",
  'say.recoveryDamaged':
    "--recovery-file: {file}: danificado, ou não é um arquivo de recuperação desta versão; esperava-se uma cópia exata do arquivo gravado por 'tranca init'",
  'say.restoreInstalledOnly':
    '--start e --recovery-file servem para uma configuração chamada node.yml, e não para --as-new-cluster',
  'say.restoreNoPlace':
    'esta máquina não consegue escutar no endereço de nenhum membro ({list}); informe os endereços novos: --members NOME=HOST,...',
  'say.restoreDropped':
    'A configuração não cita {names}: o cluster restaurado fica sem eles. Depois você pode acrescentar membros novos.',
  'say.restoredAside': 'Os dados anteriores ficam guardados em {setAside}.',
  'say.restoredRepair':
    "Agora execute 'tranca node repair' em {others} e inicie-os: eles entram automaticamente.",
  'say.restoredHardlock':
    'A chave de licença lista o hardlock {serial} desta máquina. Outros membros com um TPM novo precisam de uma chave nova: tranca hardlock tpm request --all --out ARQUIVO',
  'say.restoredNoHardlock':
    'IMPORTANTE: a chave de licença exige hardlock, e esta máquina não tem nenhum dos\nque ela lista ({serials}).\nEnquanto nenhum membro tiver um, ninguém recebe licença e, depois de {minutes} {minutes:minuto|minutos},\nnem travas nem números. Um dongle ou TPM listado funciona na hora. Com TPMs\nnovos, primeiro obtenha uma chave de emergência para hoje, do fornecedor ou com:\n  tranca key emergency --reason TEXTO\nDepois faça as outras máquinas entrarem, envie este pedido ao fornecedor e\ninstale a resposta:\n  tranca hardlock tpm request --all --out request.json',
  'cause.joinTokenUnknown':
    'O membro em {address} não conhece este token: ele foi cancelado ou substituído por um mais novo. Nada foi alterado. Para obter outro, execute em um membro: tranca member invite NOME',
  'cause.joinTokenUsed':
    'Este token já foi usado, e cada um vale uma só vez. Nada foi alterado. Para obter outro, execute em um membro: tranca member invite NOME',
  'cause.joinTokenExpired':
    'Este token venceu: cada um vale por uma hora. Nada foi alterado. Para obter outro, execute em um membro: tranca member invite NOME',
  'cause.joinAttempts':
    'O membro em {address} já recusou tokens demais desta máquina. Nada foi alterado. Execute lá: tranca member invite NOME',
  'cause.joinOtherCluster':
    'O programa em {address} não é membro do cluster que gerou este token. O token não foi enviado, e nada foi alterado.',
  'cause.joinUnknownHost':
    'Esta máquina não conhece o nome {host}, do membro que deu o token. Acrescente-o ao DNS ou ao /etc/hosts e repita a linha. Nada foi alterado.',
  'cause.joinUnreachable':
    'Sem resposta de {address} ({reason}). Nada foi alterado. Abra esta porta entre as máquinas. Se aquele membro foi reiniciado, execute lá de novo: tranca member invite NOME',
  'cause.memberRuns':
    '{name} está no ar, e por isso nenhuma outra máquina pode tomar o seu lugar. Pare-o antes ou escolha um nome novo: NOME=HOST.',
  'cause.memberEnded': 'O membro está configurado, mas o processo dele terminou. O log diz por quê: {log}',
  'cause.memberWithoutVote':
    'O membro está configurado e continua tentando, mas ainda não vota. Confira se os membros se alcançam nas portas 5555 e 5655 e leia o log: {log}',
  'cause.serviceFailed':
    'Este comando falhou. Corrija a causa (journalctl -u tranca) e execute-o de novo:\n  {command}\n{lines}',
}
