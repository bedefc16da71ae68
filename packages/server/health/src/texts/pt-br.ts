import type { en, wordsEn } from './en.ts'

export const ptBr: Readonly<Record<keyof typeof en, string>> = {
  noLeader:
    'Nenhum membro que responde aqui lidera: {there} de {all} membros com voto respondem. Eles não atendem nenhum ERP até terem um líder. Abra o monitor no endereço de um membro, porque o endereço virtual precisa de um líder.',
  votes:
    '{there} de {all} membros com voto estão no ar, e {leader} lidera. Máquinas que ainda podem falhar: {spare}.',
  votesNone:
    '{there} de {all} membros com voto estão no ar e {leader} lidera: se mais um falhar, o cluster para. Traga de volta os que faltam.',
  votesInvited:
    'Só {leader} tem voto: enquanto ele estiver fora do ar, nenhum ERP é atendido. Convidados, mas ainda sem voto: {names}.',
  votesSingle:
    'O cluster tem um só membro, {leader}: enquanto ele estiver fora do ar, nenhum ERP é atendido. Acrescente dois membros, para que uma máquina possa falhar: tranca member invite NOME=HOST',
  members: 'Membros que respondem: todos os {count}.',
  memberSilent:
    '{name} não responde em {client} ({reason:said}). Veja o log dele e inicie-o. Se ele está rodando, verifique a rede e se o disco travou.',
  complaint: '{names}: {reason:said}',
  warning: '{names}: {reason:said}',
  connections: 'Todas as {count} conexões entre os membros funcionam, nos dois sentidos.',
  roundTrips: 'Tempo de ida e volta entre os membros: {list}.',
  lineCut:
    '{from} e {to} não se alcançam, mas os dois estão no ar: {third} alcança ambos. Conserte o link ou o firewall entre eles. Não restaure.',
  placeCutOff:
    '{leader} lidera, mas {name}, em {place}, não o alcança. Os servidores do ERP em {place} provavelmente também estão isolados e sem atendimento. Para atendê-los em vez dos que ficam junto de {leader}, pare {leader}. Confira antes: tranca doctor --before-stop {leader:arg}',
  unreached:
    '{from} não alcança {to} ({reason:said}). Se o motivo não ajudar, verifique o firewall entre as duas máquinas.',
  pathBroken:
    'Um caminho de {from} a {to} não funciona: {address} ({reason:said}). Verifique o cabo e o switch.',
  addresses: 'As configurações têm os mesmos membros e endereços que o cluster.',
  configuredAlone:
    "A configuração de {node} só cita ele mesmo. Se o disco dele se perder, ele não consegue pedir os dados aos outros. Acrescente {names} a 'members' no arquivo, se faltarem, e depois recarregue a configuração de {node}. Ele não precisa reiniciar. Os endereços estão em: tranca member list",
  configuredOther:
    'A configuração de {node} tem {written} como {field} de {name}, e o cluster tem {is}. Corrija o arquivo. Para um novo host, execute lá: tranca member move {name:arg} --to HOST',
  configuredStranger:
    'A configuração de {node} cita {name}, que não está no cluster. Tire-o do arquivo ou adicione o membro.',
  address: '{name} tem o endereço virtual {address}.',
  addressTwice: '{names} têm ao mesmo tempo o endereço virtual {address}. Pare um deles agora e veja o log.',
  addressNowhere: 'Nenhuma máquina tem o endereço virtual {address}. Execute: tranca address status',
  hardlocks: 'Estes membros têm hardlock e podem liderar: {names}.',
  oneHardlock:
    'Só {name} tem um hardlock que funciona: se ele falhar, ninguém pode liderar. Execute: tranca hardlock status',
  noHardlock: 'Nenhum membro tem um hardlock que funcione. Conecte um ou instale uma chave de emergência.',
  license: 'A chave de licença de {customer} vale até {validUntil:day}.',
  licenseEnds:
    'A chave de licença vence em {validUntil:day}. Depois desse dia, ninguém recebe licença: peça a próxima chave ao fornecedor.',
  licenseEnded:
    'A chave de licença venceu em {validUntil:day}: ninguém recebe uma licença nova. Peça a próxima chave ao fornecedor e execute: tranca key install',
  licenseEmergency:
    'Hoje só uma chave de emergência concede licenças. Peça a próxima chave de licença ao fornecedor.',
  licenseGap:
    'A licença vence em {validUntil:day}, e a próxima chave começa em {validFrom:day}. Nesse intervalo, ninguém recebe licença: peça ao fornecedor uma chave para esses dias.',
  licenseRestricted:
    'A chave de licença não concede licenças ({reason:said}). Execute tranca key show e fale com o fornecedor.',
  licenseNotValidated:
    'Há tempo demais o fornecedor não confirma a chave de licença. Execute tranca key show: ele mostra por quê.',
  drained: '{name} está drenado desde {sinceMs:moment}. Se a manutenção terminou: tranca undrain {name:arg}',
  versions: 'Todos os membros usam a versão {version}.',
  versionsDiffer: 'Os membros usam versões diferentes: {list}. Termine a atualização.',
  settings: 'As opções são iguais em todos os membros.',
  settingDiffers:
    '{setting} é diferente entre os membros: {list}. Escreva o mesmo valor em todas as configurações.',
  clocks: 'Os relógios marcam a mesma hora.',
  clockAhead:
    'O relógio de {name} está {offsetMs:duration} adiantado em relação ao de {leader}. Configure a sincronização de hora (NTP) nos dois.',
  clockBehind:
    'O relógio de {name} está {offsetMs:duration} atrasado em relação ao de {leader}. Configure a sincronização de hora (NTP) nos dois.',
  clockTooFast:
    'O relógio de {name} está {offsetMs:duration} adiantado em relação aos dos outros membros. Configure a sincronização de hora (NTP) em {name}.',
  clockTooSlow:
    'O relógio de {name} está {offsetMs:duration} atrasado em relação aos dos outros membros. Configure a sincronização de hora (NTP) em {name}.',
  certificates: 'O primeiro certificado de um membro vence em {endMs:moment}.',
  certificateEnds: 'Um certificado de {name} ({use}) vence em {endMs:moment}. Renove: tranca cert renew',
  certificateEnded:
    'Um certificado de {name} ({use}) venceu em {endMs:moment}. Renove agora: tranca cert renew',
  certificateNotRenewed:
    'Um certificado de {name} ({use}) vence em {endMs:moment}, e o membro ainda não o renovou. Descubra o motivo, nessa máquina: journalctl -u tranca-renew',
  clientCertificateEnds:
    'O certificado do cliente {name} vence em {endMs:moment}. Crie um novo e copie-o para esse cliente: tranca cert client /etc/tranca/certs {name:arg} --role {role:arg} --out {name:arg} --force',
  clientCertificateEnded:
    'O certificado do cliente {name} venceu em {endMs:moment}. Ele não consegue se conectar até receber um novo: tranca cert client /etc/tranca/certs {name:arg} --role {role:arg} --out {name:arg} --force',
  moreClientCertificates:
    'Mais {count:number} {count:cliente precisa|clientes precisam} de um certificado novo. Os nomes aparecem quando os primeiros tiverem os seus.',
  authorityEnds:
    'A autoridade do cluster vence em {endMs:moment}. Depois disso, nenhum certificado vale. Comece uma nova: tranca cert authority begin',
  foreignFiles:
    '{name} roda como {user}, e {file} é de outro usuário. Execute: chown -R {user:arg} {directory:arg}',
  disks: 'Os discos têm espaço: pelo menos {free} GB.',
  diskInMemory:
    '{name} mantém {path} na memória, então esses arquivos se perdem quando a máquina reinicia. Mova a pasta para um disco.',
  diskLow: '{name} tem só {free} GB livres em {path}. Libere espaço ou use um disco maior.',
  diskFull:
    '{name} tem só {free} GB livres em {path}. Libere espaço agora: um nó com o disco cheio para de atender.',
  filesFull: '{name} quase não pode mais criar arquivos em {path} (inodes). Apague arquivos que ninguém usa.',
  syncTimes: 'Os discos são rápidos: uma gravação leva no máximo {time} ms.',
  diskSlow:
    'Uma gravação no disco de {name} leva {syncMs:duration}. Descubra o que mais usa esse disco, ou use um SSD.',
  descriptors: 'Todos os membros podem abrir arquivos e conexões suficientes.',
  descriptorsFew:
    '{name} só pode abrir {max} arquivos e conexões. Escreva LimitNOFILE=65536 no serviço dele.',
  descriptorsFull:
    '{name} tem {open} de {max} arquivos e conexões abertos. Escreva LimitNOFILE=65536 no serviço dele.',
  backup: 'O último backup tem {ageMs:duration}, em {name}.',
  backupOld:
    'O último backup tem {ageMs:duration}, em {name}. Veja no log dele por que não grava outro. Até isso ser corrigido, guarde uma cópia à mão: tranca backup --out ARQUIVO',
  neverBackedUp:
    '{name} não tem nenhum backup que possa ser lido. O primeiro é gravado sozinho, quando o membro completa um minuto em execução. Se não vier, veja o log.',
  memberBeforeRestore:
    '{name} tem dados de antes da restauração e precisa entrar de novo. Use tranca node repair na máquina dele, ou gere uma linha de entrada com: tranca member invite {name:arg}',
  backupsWithData:
    'Todos os backups estão nos mesmos discos que os dados. Defina backup.command, para que cada um seja copiado para outro lugar: veja docs/pt-BR/copias-externas.md.',
  backupSent: 'Um backup saiu da máquina pela última vez há {ageMs:duration}, de {name}.',
  backupNotSent:
    'Nenhum backup saiu das máquinas ainda, então backup.command não foi testado. Cada membro o executa depois de gravar um backup. Confira de novo em dois minutos.',
  backupSentOld:
    'O backup mais recente que saiu das máquinas tem {ageMs:duration}, de {name}. Se todas as máquinas se perderem, a restauração não terá nada do que veio depois. Corrija backup.command: veja docs/pt-BR/copias-externas.md.',
  backupCommandMissing:
    'Os backups não saem de {name}: o programa de backup.command não inicia ({code}). Confira se ele está instalado e se o usuário {user} pode executá-lo. O serviço não enxerga nada em /home, /root e /tmp.',
  backupCommandFailed:
    'Os backups não saem de {name}: backup.command falhou com o status de saída {code} e será repetido. Confira o destino e as credenciais do usuário {user}. Para ver as mensagens, execute-o à mão com esse usuário: veja docs/pt-BR/copias-externas.md.',
  backupCommandSlow:
    'Os backups não saem de {name}: backup.command foi encerrado depois de {minutes:number} min e será repetido. Confira a conexão com o destino. Se a cópia precisa de mais tempo, aumente backup.commandMinutes.',
  recoveryFileOutdated:
    'O arquivo de recuperação de {atMs:moment} tem uma configuração diferente da dos membros ({list}). Uma restauração usaria a do arquivo. Se a dos membros está certa, execute: tranca backup --recovery-file ARQUIVO',
  upgradeSame:
    'Os membros usam a versão {version}, a mesma deste programa. Para verificar uma atualização, execute este comando com a versão nova.',
  upgradeFrom: 'Da versão {list} para a {version}.',
  upgradeOutdated:
    'O cluster usa o nível de recursos {level}, e esta versão ({version}) só conhece até o {known}. Ela não pode participar: use uma mais nova.',
  upgradeStopAll:
    'Os membros rodam a {list} e não podem ser atualizados para a {version} um por vez. Pare os programas e todos os membros, instale e inicie todos. Atualize as bibliotecas dos programas na mesma parada. Os dados são convertidos sozinhos.',
  upgradeLibraries:
    'Programas com biblioteca anterior à 0.6.0: {count}, como {names}. Um membro atualizado os recusa: atualize antes as bibliotecas deles.',
  upgradeEncoding:
    'A linha {line} de {file} não é texto em UTF-8, e a versão {version} recusa um arquivo assim. Abra o arquivo em um editor e salve-o com a codificação UTF-8. Depois, execute esta verificação também nos outros membros.',
  upgradeUnread:
    'A codificação de {file} não foi verificada, porque esse arquivo não existe ou você não pode lê-lo. Execute esta verificação como root em cada membro, com --config se a configuração dele estiver em outro lugar.',
  upgradeLevel:
    'Depois do último membro, o cluster passa sozinho do nível de recursos {level} para o {known}. Aí nenhum membro pode voltar.',
  upgradeReversible: 'O nível de recursos continua {level}: cada membro poderia voltar.',
  upgradeOrder: 'Um após o outro, o líder por último: {names}. Antes de cada um: tranca drain NOME --for 1h',
  stopFine: '{name} pode parar: restam {there} de {all} membros com voto, e um destes pode liderar: {names}.',
  stopNoLeader: 'Não pare {name}: o cluster está sem líder.',
  stopAlone:
    'Não pare {name}: nenhum outro membro tem voto. Antes, acrescente máquinas: tranca member invite NOME=HOST',
  stopNoMajority:
    'Não pare {name}: restariam {there} de {all} membros com voto, e são necessários {needed}. Fora do ar agora: {away}.',
  stopDiskHangs:
    'Não pare {name}: o disco de {names} travou, então {there} de {all} membros com voto ainda poderiam gravar, e são necessários {needed}. Conserte esse disco antes.',
  stopLastResort:
    '{name} pode parar, mas então só um membro drenado ou uma testemunha pode liderar: {names}. Ele assume depois de cerca de três prazos de eleição.',
  disksHang:
    'O disco de {names} travou, e só {there} de {all} membros com voto conseguem gravar: nenhum ERP é atendido. Conserte esse disco, ou inicie os membros que faltam.',
  places: 'O cluster sobrevive à perda de qualquer um dos seus locais: {places}.',
  placeUnknown:
    '{name} não tem local, então não se sabe o que a perda de um local pararia. Execute: tranca member set {name:arg} --place LOCAL',
  placeHasMajority:
    'Se o local {place} for perdido, o cluster para: os outros locais não têm maioria. Para sobreviver a isso, distribua os membros com voto por três locais.',
  placeHasHardlocks:
    'Se o local {place} for perdido, não sobra nenhum membro com hardlock. Dê um hardlock a um membro de outro local.',
  placeBridgesCut: 'Se o local {place} for perdido agora, o cluster para: os outros membros não se alcançam.',
  stopLineCut: 'Não pare {name}: os outros membros não se alcançam, então sem ele o cluster para.',
  stopNoSuccessor: 'Não pare {name}: ninguém mais pode liderar. Veja tranca promote --dry-run',
  clusterSlow:
    'Os membros respondem devagar, ou não respondem. Não se sabe se o ERP é atendido: veja a carga das máquinas e a rede.',
  nobodyAnswers: 'Nenhum membro responde. Veja se as máquinas estão ligadas e na rede, e leia os logs delas.',
  noMajority:
    'Os membros que respondem aqui não são maioria: são precisos {needed} dos {all} membros com voto. Inicie os membros que faltam, ou conserte a rede até eles. Uma restauração perde dados, e só serve para máquinas que você sabe que se perderam de vez. Abra o monitor no endereço de um membro, porque o endereço virtual precisa de um líder.',
  othersMayServe:
    '{names} não podem ser alcançados daqui, e talvez ainda estejam atendendo. Um link cortado tem a mesma aparência de máquinas desligadas. Para saber, pergunte se o ERP funciona no local deles, ou execute em uma das máquinas deles: tranca status',
  outageOver:
    'Ninguém liderou por {forMs:duration}, até {atMs:moment}. Os ERPs não foram atendidos, e podem ter perdido as sessões e as travas. Paradas assim nas últimas 24 horas: {count}. Verifique a rede e as máquinas, e veja: tranca history',
  clusterRestarted:
    'O cluster ficou fora do ar, e voltou em {atMs:moment}. Os ERPs podem ter perdido as sessões e as travas. Se ninguém parou os membros, verifique a energia e os logs deles.',
  electionsRepeated:
    'O líder foi perdido {count} vezes na hora anterior a {atMs:moment}. Verifique a rede, os discos e a carga das máquinas, e veja: tranca history',
  startsRepeated:
    '{name} iniciou {count} vezes na hora anterior a {atMs:moment}. Se ninguém o reiniciou, veja o log dele.',
  machineRetired:
    'Esta máquina está aposentada: outra a substituiu como {name}, em {peer}. Ela não envia alarmes nem heartbeat. Desligue-a e apague o disco dela: ele ainda tem as chaves do cluster.',
  memberNotJoined:
    '{name} foi convidado, mas ainda não tem dados e não responde em {client} ({reason:said}). Execute em {name} a linha tranca join dele. Se isso já foi feito, veja o log de {name}. Só se a linha se perdeu ou tem mais de uma hora, substitua-a: tranca member invite {name:arg}',
  lagging: '{name} está atrasado. Ele ainda recebe dados dos outros. Se demorar, veja o disco e a rede.',
  configuredPart:
    'A configuração de {name} não cita {names}. Nada a fazer: o membro recebe a lista do cluster.',
  addressNotAnnounced:
    '{name} tem o endereço virtual {address}, mas não conseguiu anunciá-lo ({reason:said}). Os ERPs podem continuar enviando à máquina que o tinha antes. Veja se o arping do iputils está instalado e execute: tranca address status',
  addressTrouble:
    '{name} não consegue ter o endereço virtual {address} em {device} ({reason:said}). Execute: tranca address status',
  http: 'A porta HTTP responde em {names}.',
  directory: 'O diretório {url} funciona para {names}.',
  directoryUnreachable:
    'O diretório {url} não responde a {names} ({detail:said}). Confira o servidor, o firewall e http.directory.urls.',
  directoryCertificate:
    'O certificado do diretório {url} é recusado por {names} ({detail}). Confira as datas dele, e se http.directory.ca tem a sua autoridade.',
  directoryCertificateName:
    'O certificado do diretório {url} é de outro nome. Em {names}, escreva em http.directory.urls o nome que ele tem.',
  directoryCaFile:
    'O arquivo de http.directory.ca não serve em {names} ({detail:said}). Ele deve ter certificados em PEM, e o usuário do nó deve poder lê-lo.',
  directoryPasswordFile:
    'O arquivo de http.directory.bindPasswordFile não serve em {names} ({detail:said}). Ele deve ter uma linha e modo 0600, e pertencer ao usuário do nó.',
  directoryBindRefused:
    'O diretório {url} recusa a conta de serviço de {names} ({detail:said}). Confira a conta, http.directory.bindDn e a senha em bindPasswordFile.',
  directoryBaseMissing:
    'O diretório {url} não mostra {detail} a {names}. Confira http.directory.base e os direitos da conta de serviço.',
  directoryNoPeople:
    'O diretório {url} não mostra ninguém com {detail} a {names}. Confira http.directory.base, nameAttribute e os direitos da conta de serviço.',
  directoryGroupMissing:
    'O diretório {url} não mostra o grupo {detail} a {names}. Confira http.directory.groups e os direitos da conta de serviço.',
  directoryFailed:
    'O diretório {url} responde com um erro a {names} ({detail}). Confira http.directory e o log desse servidor.',
  directoryNoLocalAdmin:
    'Nenhum administrador entra no monitor com senha enquanto o diretório estiver fora do ar. Execute: tranca user add NOME --role admin',
  httpSilent:
    'A porta HTTP de {name}, {address}, não responde ({reason:said}). Os programas que usam HTTP não são atendidos ali. Procure "gateway" no log dele.',
  noHardlockTomorrow:
    'Nenhum membro tem um hardlock que funcione. Quando a chave de emergência acabar, à meia-noite, ninguém poderá liderar. Execute: tranca hardlock status',
  tpmsNotListed:
    'Nenhum membro tem hardlock, porque a chave de licença não lista o TPM de {names}. Primeiro obtenha uma chave de emergência, que traz as licenças de volta por hoje: execute tranca key emergency --reason TEXTO, ou instale uma do fornecedor. Quando todas as máquinas tiverem entrado, peça uma chave nova ao fornecedor com este pedido: tranca hardlock tpm request --all --out ARQUIVO',
  tpmsNotListedTomorrow:
    'Quando a chave de emergência acabar, à meia-noite, as licenças param, porque a chave de licença não lista o TPM de {names}. Quando todas as máquinas tiverem entrado, execute tranca hardlock tpm request --all --out ARQUIVO, envie o arquivo ao fornecedor e instale a resposta: tranca key install',
  hardlockOld:
    'Algumas quedas de energia podem bloquear o TPM de {name}, porque o clone dele é do tipo antigo. Execute tranca hardlock tpm request --all --out ARQUIVO, envie o arquivo ao fornecedor e instale a resposta: tranca key install',
  hardlockAway:
    '{name} tem um hardlock, mas está fora do ar ou sem conexão: inicie {name}. Se ele estiver rodando, restabeleça a conexão.',
  cannotLead:
    '{name} não comprovou um hardlock da chave. Sem um, ele só lidera em último caso, e então não concede novas licenças. Execute: tranca hardlock status',
  licenseMissing:
    'Nenhuma chave de licença está instalada. Ninguém recebe licença até você instalar o arquivo que o fornecedor enviou: tranca key install ARQUIVO',
  validationFails:
    'A validação on-line da licença falha há mais de um dia. A causa: {cause:said} ({reason:said}). Tente agora: tranca key refresh',
  vendorRefuses:
    'O fornecedor não renova a licença: {reason:said}. A chave instalada funciona até vencer. Veja o portal do fornecedor, ou fale com ele.',
  vendorKeyUnknown:
    'O fornecedor assina com uma chave que este cluster não aceita, e por isso a licença não é renovada. A página Instalações do portal do fornecedor diz o que fazer; senão, fale com o fornecedor.',
  noUnits:
    'Esta instalação ainda não tem unidades. Distribua o contrato no portal do fornecedor e depois execute: tranca key refresh',
  productNearlyFull:
    '{name} ({product}): {used:number} de {total:number} em uso. Está quase cheio: veja quem está parado, ou reserve unidades.',
  homologationFull:
    '{name} ({product}): {used:number} de {total:number} em uso em homologação. Essas unidades não contam para a produção.',
  productOver:
    '{name} ({product}) está acima do limite: {used:number} de {total:number} em uso. Nenhum outro usuário o recebe. Reduza o uso em {count:number} ou peça um contrato maior ao fornecedor.',
  seatsEnding:
    'Os assentos terminam em {endMs:moment}, mesmo os que estão em uso, porque a chave de licença não os cobre: {list}. Instale uma chave que os cubra. Se um produto só está acima do limite, basta que alguns usuários saiam.',
  productDropped:
    '{name} ({product}) não está mais na chave de licença, mas continua em uso. Nenhum outro usuário o recebe. Se você ainda precisa dele, peça ao fornecedor uma chave que o inclua.',
  productFull:
    '{name} ({product}): {used:number} de {total:number} em uso. O próximo usuário será recusado em: {features}.',
  productQueued:
    '{name} ({product}): {used:number} de {total:number} em uso. {queued:number} {queued:pedido espera|pedidos esperam} por uma unidade.',
  usersWaiting:
    '{name} ({product}): {count:number} {count:pedido espera|pedidos esperam} por uma unidade em {installation:said}, porque {cause:said}. Para ver os detalhes, execute: tranca license explain {wanted:arg}{request:options}',
  everybodyRefused:
    'Ninguém recebe licença, porque {cause:said}. Os últimos {count:number} usuários que pediram foram recusados. Confira o que mudou no ERP, nas regras de licença ou na chave. O ERP recebe os detalhes em cada recusa.',
  usersRefused:
    '{name} ({product}): {count:number} {count:usuário recusado|usuários recusados} em {installation:said}, porque {cause:said}. Para ver os detalhes, execute: tranca license explain {wanted:arg}{request:options}',
  siteLeaseLate:
    'A filial {site} não renovou a cessão de {title} ({product}), que termina em {endMs:moment}. Depois disso, os usuários de lá ficam sem unidades. Na filial, confira se o serviço tranca-site está rodando. Para ver o que impede a renovação, execute lá: tranca site run --once',
  siteLeaseEnded:
    'A cessão de {title} ({product}) terminou: esta filial está sem unidades do centro. Confira se o serviço tranca-site está rodando. Para ver o que impede a renovação, execute: tranca site run --once',
  siteLeaseEndedThere:
    'A cessão de {title} ({product}) à filial {site} terminou, e os usuários de lá não recebem unidades daqui. Na filial, confira se o serviço tranca-site está rodando. Se ela não precisa mais de unidades, execute aqui: tranca site recall {site:arg} --product {product:arg}',
  siteLoansOutlast:
    '{count:number} {count:empréstimo|empréstimos} de {title} ({product}) {count:dura|duram} mais que a cessão desta filial. Sem renovação, o centro dá as mesmas unidades a outros. Não recolha as unidades da filial antes que terminem: tranca license borrowed --product {product:arg}',
  siteNamedTooMany:
    '{title} ({product}) tem {count:number} {count:usuário nomeado|usuários nomeados} a mais do que as unidades desta filial, e o centro pode dar as mesmas unidades a outros. Peça mais unidades ao centro ou remova um nome: tranca license unassign {product:arg} USUARIO{namespace:options}',
  siteMoreLeases:
    'Mais {count:number} {count:cessão precisa|cessões precisam} de atenção. No centro, execute: tranca site list',
  siteNumbersTwice:
    "A filial {site} e {other:said} emitiram os mesmos números de {counter}, de {first} a {last}. Corrija os documentos no ERP. A filial não tem faixa deste contador; dê uma a ela. No centro, execute: tranca sequence authorize {sequence:arg} {rangeFrom:arg} {rangeTo:arg} --site {site:arg}{company:options}{branch:options}{namespace:options} --new-counter --reason 'série compartilhada'",
  siteNumbersOutside:
    "A filial {site} emitiu números de {counter}, de {first} a {last}, sem ter uma faixa, e o centro também pode emiti-los. Dê uma faixa a ela. No centro, execute: tranca sequence authorize {sequence:arg} {rangeFrom:arg} {rangeTo:arg} --site {site:arg}{company:options}{branch:options}{namespace:options} --new-counter --reason 'série compartilhada'",
  siteNumbersWereTwice:
    'A filial {site} e {other:said} emitiram os mesmos números de {counter}, de {first} a {last}. Agora a filial tem uma faixa. Depois de corrigir os documentos no ERP, execute no centro: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}',
  siteNumbersNext:
    "A filial {site} emitiu números de {counter} até {last}, e o centro está prestes a emiti-los de novo. Este comando os registra como lacuna. Marque essa lacuna como usada, e não a inutilize. No centro, execute agora: tranca sequence set {sequence:arg} {last:arg}{scope:options} --new-counter --reason 'emitidos em uma filial'",
  siteNumbersWereOutside:
    'A filial {site} emitiu números de {counter}, de {first} a {last}, fora das suas faixas. Se o centro ainda não passou deles, avance o contador com tranca sequence set. Marque a nova lacuna como usada, e não a inutilize. Depois execute no centro: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}',
  siteNumbersAgain:
    "O contador {counter} da filial {site} voltou atrás e pode emitir de novo os números de {first} a {last}. Este alerta fica até você dar a opção --dismiss-warnings ao tranca sequence configure no centro. Antes, execute na filial: tranca sequence set {sequence:arg} {last:arg}{scope:options} --new-counter --reason 'já emitidos'",
  siteRangeUnknown:
    "A filial {site} tem a faixa de {first} a {last} de {counter}, mas o centro não a conhece, talvez desde uma restauração. No centro, execute: tranca sequence authorize {sequence:arg} {first:arg} {last:arg} --site {site:arg}{company:options}{branch:options}{namespace:options} --new-counter --reason 'faixa dada antes'",
  siteRangeNotFetched:
    'A filial {site} não buscou a faixa de {first} a {last} de {counter} e pode emitir os números do centro. Na filial, confira se o serviço tranca-site está rodando. Para buscar a faixa agora, execute lá: tranca site run --once',
  siteMoreNumbers:
    'Os números das filiais têm mais {count:number} {count:conflito|conflitos}. Eles aparecem quando os anteriores forem resolvidos.',
  moreBlocked:
    'Há pessoas esperando ou recusadas em mais {count:number} {count:caso|casos}. Para listar as recusas, execute: tranca license denials',
  moreProducts:
    'Mais {count:number} {count:produto cheio ou quase cheio|produtos cheios ou quase cheios}. A lista de licenças mostra todos.',
  metricDiffers:
    "Dois namespaces informam valores diferentes de {productName} ({product}) para a empresa '{company}': {countedIn} informa {counted:number}, e {otherIn} informa {other:number}. Só vale o valor mais recente. Se são duas empresas, faça os programas informarem códigos de empresa diferentes. Clientes com contratos próprios precisam de um cluster cada um.",
  gateHasUnit:
    'Uma unidade nomeada de {productName} ({product}) está com {user}, um usuário que um gate antigo inventou. Depois de atualizar todos os gates, libere-a: tranca license unassign {product:arg} {user:arg} --installation {installation:arg}{namespace:options}',
  moreGateUnits:
    'Usuários que um gate antigo inventou têm mais {count:number} {count:unidade nomeada|unidades nomeadas}. Para ver quais, execute: tranca license named',
  lockStuck:
    "A trava {lock} em {namespace} deixa pedidos esperando há {waitedMs:duration}. Ela está com {holder} há {heldMs:duration}. Esperando: {waiters}. Se o dono da trava parou de responder, encerre-o ou libere-a à força: tranca lock release {lock:arg} --force --token {token:arg}{namespace:options} --reason 'trava presa'",
  lockRefuses:
    "A trava {lock} em {namespace} recusou {count:number} {count:pedido|pedidos}, o último há {ageMs:duration}. Ela está com {holder} há {heldMs:duration}. Recusados: {senders}. Se o dono da trava parou de responder, encerre-o ou libere-a à força: tranca lock release {lock:arg} --force --token {token:arg}{namespace:options} --reason 'trava presa'",
  locksStuck:
    "{holder} impede os outros de obter a trava {lock} em {namespace} e mais {count:number}. Está com essa trava há {heldMs:duration}. Impedidos: {waiters}. Se o dono das travas parou de responder, encerre-o ou libere-as à força: tranca lock release {locks:arg} --force --token {tokens:arg}{namespace:options} --reason 'trava presa'",
  manyLocksStuck:
    "{holder} impede os outros de obter a trava {lock} em {namespace} e mais {count:number}. Está com essa trava há {heldMs:duration}. Impedidos: {waiters}. Se o dono das travas parou de responder, encerre-o ou encerre a sessão dele, cujos outros donos também perdem o que têm: tranca session end {session:arg} --reason 'trava presa'",
  moreLocksStuck:
    'Pelo menos mais {count:number} {count:trava está presa|travas estão presas}. Para ver as filas de um namespace, execute: tranca lock list --queued',
  setBackLess:
    'O cluster voltou a dados mais antigos, por exemplo por réplicas ou snapshots: em {atMs:moment}, {witness} tinham menos dados do que antes. Ele encerrou todas as sessões e retém todas as sequências. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle',
  setBackAhead:
    'O cluster voltou a dados mais antigos, ou uma cópia dele atendeu: em {atMs:moment}, {witness} conhecia alterações que o cluster não tem. Ele encerrou todas as sessões e retém todas as sequências. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle',
  setBackWithoutCounters:
    'Os dados mais antigos não têm nenhum contador. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle',
  copyUsed:
    '{client} usou uma cópia deste cluster e chegou aqui em {atMs:moment}. A cópia rodou enquanto este cluster atendia, por isso as sessões e os contadores continuam. Depois de um ensaio, não é preciso fazer nada. Se a cópia numerou documentos reais, pare-a e ajuste os contadores para os maiores números do ERP.',
  sequencesHeld:
    '{count:number} {count:contador não emite|contadores não emitem} números desde a restauração. Se você tem um zip das notas, entregue-o à página ou ao comando. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle',
  unsettled:
    '{count:number} {count:contador não emite|contadores não emitem} números desde uma emergência. Procure o maior número no ERP e ajuste o contador para ele. Para ver qual é o contador, execute: tranca health',
  issuedTwice:
    '{count:number} {count:número foi emitido|números foram emitidos} duas vezes em uma emergência. Corrija os documentos no ERP. Para ver um número e como encerrar este alarme, execute: tranca health',
  inDoubt:
    '{count:number} {count:número está|números estão} em dúvida: ninguém informou ainda se algum documento {count:o|os} usou. Por alguns instantes, isso é normal. Se durar: tranca sequence reconcile --settle',
  sequenceEnds:
    'A sequência {name} usou {percent}% dos números. Números que restam: {left:number}. Combine com o fornecedor do ERP um prefixo ou uma série nova.',
  moreSequences:
    'Mais {count:number} {count:sequência está|sequências estão} perto do fim. A lista de sequências mostra todas.',
  numberSetAside:
    'O número {value} de {name} pode estar em um documento e foi posto de lado (números postos de lado: {count:number}). Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  numbersPassedOver:
    'O número {value} de {name} é devolvido repetidas vezes, e por isso só é oferecido de vez em quando (números assim: {count:number}). Talvez ele já esteja em um documento. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  counterFailing:
    'O próximo número de {name} é devolvido repetidas vezes. Veja o erro no ERP: a causa pode ser o banco, ou um único documento com erro. Também pode já haver documentos com números como {value}. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  moreFailingNumbers: 'Mais {count:number} {count:contador tem|contadores têm} números que falham.',
  numbersStranded:
    '{name} tem {count:number} {count:número livre|números livres} que nenhum documento receberá. Um número posterior está em uso, então há um buraco. Veja e declare: tranca sequence gaps {sequence:arg}{scope:options}',
  periodBeganLate:
    "{name} começou depois de {to}, talvez porque um programa enviou como semente o maior número de um período anterior. Deixe o contador continuar. Se nenhum documento de {period} tem os números de {from} a {to}, registre a lacuna: tranca sequence declare {sequence:arg} {from:arg} {to:arg}{scope:options} --reason 'pulados na virada do período' ; se há documentos com eles: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}",
  prefixIgnored:
    "O programa {client} pede o prefixo '{want}', mas {name} tem '{have}' e continua assim. Se o programa está certo: tranca sequence configure {sequence:arg} --number-prefix {want:arg}{namespace:options} ; se cada empresa ou filial tem o seu prefixo, ponha nele a palavra company ou branch entre chaves; se a sequência está certa: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}",
  startIgnored:
    "O programa {client} pede o início '{want}', mas {name} tem '{have}' e continua assim. Se o programa está certo: tranca sequence configure {sequence:arg} --start {want:arg}{namespace:options} ; se a sequência está certa: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}",
  offsetIgnored:
    "O programa {client} pede o fuso '{want}', mas {name} tem '{have}' e continua assim. Se o programa está certo: tranca sequence configure {sequence:arg} --utc-offset {want:arg}{namespace:options} ; se a sequência está certa: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}",
  moreUnexpectedNumbers:
    'Há mais {count:number} {count:aviso|avisos} sobre o início ou as configurações de uma sequência.',
  moreStranded:
    'Mais {count:number} {count:contador tem|contadores têm} números livres que nenhum documento receberá.',
  reconciled: 'As sequências conferiam com {count:number} {count:documento|documentos} há {ageMs:duration}.',
  documentsDiffer:
    '{count:number} {count:número de|números de} {name} não {count:conferia|conferiam} com os documentos há {ageMs:duration}. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  reconciledLongAgo:
    'A última conferência de {name} com os documentos foi há {ageMs:duration}. Verifique a tarefa diária que executa: tranca sequence reconcile {sequence:arg}{namespace:options}',
  moreReconciliations:
    'Mais {count:number} {count:conferência|conferências} com os documentos {count:achou diferenças ou está antiga|acharam diferenças ou estão antigas}.',
  gapsDue:
    "{count:number} {count:lacuna|lacunas} a declarar até {nextMs:date}. A página Números do monitor mostra se pode haver documentos com esses números. Inutilize na Sefaz, pelo ERP, os que não foram usados, e anote a resposta. Não inutilize uma lacuna que 'tranca sequence gaps' mostra como perdida: execute 'tranca sequence reconcile --settle' com todos os documentos desde o backup.",
  gapsOverdue:
    "{overdue:number} {overdue:lacuna venceu|lacunas venceram} sem declaração. A página Números do monitor mostra se pode haver documentos com esses números. Inutilize na Sefaz, pelo ERP, os que não foram usados, e anote a resposta. Não inutilize uma lacuna que 'tranca sequence gaps' mostra como perdida: execute 'tranca sequence reconcile --settle' com todos os documentos desde o backup.",
  countersHeld: 'Estes contadores estão retidos: {counters}.',
  counterMissing:
    'O ERP não recebe números de {counters}: os dados restaurados não têm esse contador. Ele pode ter começado depois do backup. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  counterStuck:
    "{name} está parado no número {value}: todo documento que o recebe é desfeito. Procure esse número no ERP. Se nenhum documento o tem, o erro do ERP mostra a causa. Se algum o tem, avance o contador para depois dele, ou do último número de uma importação: tranca sequence set {sequence:arg} {value:arg}{scope:options} --reason 'já consta em um documento'",
  counterUsedUp:
    'O ERP não recebe números de {counters}: todos foram usados. Combine uma nova série com o fornecedor do ERP.',
  counterUnauthorized:
    'O ERP não recebe números de {counters}: nenhuma faixa autorizada tem um número para hoje. Peça uma nova faixa ao órgão e veja: tranca sequence authorize --help',
  counterWaits:
    'O ERP não recebe números de {counters} até que os anteriores sejam confirmados ou devolvidos. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  countersUnnamed:
    'O ERP não recebe números de {count:number} {count:contador|contadores}. Para ver quais, um administrador executa: tranca doctor',
  sessionsExceeded:
    'O limite de sessões foi atingido em um namespace, e nenhum outro programa consegue se conectar a ele. Procure o programa que não fecha as sessões: tranca session list',
  namesExceeded:
    'O limite de travas, códigos, semáforos ou contadores foi atingido em um namespace, e novos são recusados nele. Procure o programa que cria tantos: tranca session list',
  memoryOfSequences:
    'Os dados ocupam {percent:number} % da memória que o heap mais cheio permite ({members}, {heapMib:number} MiB), e {state:said}: {role:said} {count:number} sequências no namespace {namespace}, a maioria com o nome {pattern}. Corrija o programa que as cria. Se foram um engano, veja o que isto removeria: tranca sequence remove {pattern:arg} --records ARQUIVO{namespace:options} ; se são necessárias, aumente o heap de todos os membros: veja docs/pt-BR/limites.md.',
  memoryOfCounters:
    'Os dados ocupam {percent:number} % da memória que o heap mais cheio permite ({members}, {heapMib:number} MiB), e {state:said}: {role:said} {count:number} contadores no namespace {namespace}, a maioria com o nome {pattern}. Se um programa põe um id na empresa ou na filial, corrija-o e veja o que isto removeria: tranca sequence remove NOME --company PADRAO --branch PADRAO{namespace:options} ; para os períodos antigos de uma sequência, veja o que isto removeria: tranca sequence remove NOME --before PERIODO --records ARQUIVO{namespace:options} ; se são necessários, aumente o heap de todos os membros: veja docs/pt-BR/limites.md.',
  memoryOfLocks:
    'Os dados ocupam {percent:number} % da memória que o heap mais cheio permite ({members}, {heapMib:number} MiB), e {state:said}: {role:said} {count:number} travas no namespace {namespace}, a maioria com o nome {pattern}. Corrija o programa que não as libera. Procure-o: tranca lock list{namespace:options} ; reinicie-o, ou encerre a sessão dele: tranca session end ID --reason TEXTO ; se são necessárias, aumente o heap de todos os membros: veja docs/pt-BR/limites.md.',
  memoryOfCodes:
    'Os dados ocupam {percent:number} % da memória que o heap mais cheio permite ({members}, {heapMib:number} MiB), e {state:said}: {role:said} {count:number} códigos no namespace {namespace}, a maioria com o nome {pattern}. Corrija o programa que não os libera. Procure-o: tranca lock list --codes{namespace:options} ; reinicie-o, ou encerre a sessão dele: tranca session end ID --reason TEXTO ; se são necessários, aumente o heap de todos os membros: veja docs/pt-BR/limites.md.',
  memoryOfSemaphores:
    'Os dados ocupam {percent:number} % da memória que o heap mais cheio permite ({members}, {heapMib:number} MiB), e {state:said}: {role:said} {count:number} semáforos no namespace {namespace}, a maioria com o nome {pattern}. Corrija o programa que os cria. Veja-os: tranca semaphore list{namespace:options} ; se são necessários, aumente o heap de todos os membros: veja docs/pt-BR/limites.md.',
  memoryOfSessions:
    'Os dados ocupam {percent:number} % da memória que o heap mais cheio permite ({members}, {heapMib:number} MiB), e {state:said}: {role:said} {what:said} no namespace {namespace}. Corrija o programa que retém tanto; reiniciá-lo não libera travas com prazo nem assentos. Procure-o: tranca session list ; reinicie-o, ou encerre a sessão dele: tranca session end ID --reason TEXTO ; se tudo isso é necessário, aumente o heap de todos os membros: veja docs/pt-BR/limites.md.',
  memoryOfNumbers:
    'Os dados ocupam {percent:number} % da memória que o heap mais cheio permite ({members}, {heapMib:number} MiB), e {state:said}: {role:said} {what:said} no namespace {namespace}. Se um programa ainda os mantém abertos, corrija-o: tranca session list ; acerte os que estão em dúvida: tranca sequence reconcile --settle{namespace:options} ; se são necessários, aumente o heap de todos os membros: veja docs/pt-BR/limites.md.',
  removalUnfinished:
    'A remoção de {pattern} no namespace {namespace} não terminou, e esses contadores não emitem números. Se ela não está mais em andamento, repita o comando que a iniciou.',
  memoryOfRecords:
    'Os dados ocupam {percent:number} % da memória que o heap mais cheio permite ({members}, {heapMib:number} MiB), e {state:said}: {role:said} {what:said} no namespace {namespace}. Se um programa cria isso por engano, corrija-o. Se tudo isso é necessário, aumente o heap de todos os membros: veja docs/pt-BR/limites.md.',
  memoryUnnamed:
    'Os dados ocupam {percent:number} % da memória que o heap mais cheio permite ({members}, {heapMib:number} MiB), e {state:said}. Para ver o que a ocupa, um administrador executa: tranca doctor',
  memoryExceeded:
    'Os membros não têm memória para mais nomes ou números em algum namespace. Corrija o programa que cria tantos, ou aumente o heap de todos os membros: veja docs/pt-BR/limites.md.',
  heapTight:
    '{name} usa {percent:number} % do seu heap de {heapMib:number} MiB, e cai se o heap encher. Os dados ocupam cerca de {dataMib:number} MiB. Aumente o heap do membro, ou execute o monitor em um processo separado: veja docs/pt-BR/limites.md.',
  sessionsNearLimit:
    'O namespace {namespace} tem {count:number} sessões, e pode ter {max:number}. Procure o programa que não fecha as sessões: tranca session list',
  clientSessionsNearLimit:
    'O certificado ou token {client} tem {count:number} sessões, e pode ter {max:number}. Procure o programa que não fecha as sessões: tranca session list',
  clientLeasesNearLimit:
    'O certificado ou token {client} tem {count:number} travas com prazo, e pode ter {max:number}. Faça o programa liberá-las, ou usar um prazo menor. Veja os nomes: tranca lock list{namespace:options}',
  numbersNearLimit:
    'O namespace {namespace} tem {count:number} números abertos ou em dúvida, e pode ter {max:number}. Procure o programa que não confirma nem devolve os números: tranca session list ; veja os que estão em dúvida: tranca sequence list --in-doubt{namespace:options}',
  countersUnchecked:
    'Os números de outros contadores do namespace {namespace} não são conferidos com os bancos, porque os membros não têm memória para isso. Uma perda dos commits deles passaria despercebida. Remova períodos antigos, ou aumente o heap de todos os membros: veja docs/pt-BR/limites.md.',
  numbersPartlyUnknown:
    'As sequências de {count:number} {count:namespace|namespaces} não foram lidas por inteiro, como as de {namespace}. O cluster ainda retém ou copia contadores lá, há contadores demais que pedem atenção, ou o tempo acabou. Podem faltar outros achados sobre elas.',
  alarms: 'A tarefa de alarmes roda em {names}, e nenhuma entrega falhou.',
  historySent: 'O histórico vai para {target}.',
  historyUndelivered:
    '{target} não recebe o histórico desde {sinceMs:moment} ({cause:said}); linhas à espera: {count:number}. Verifique esse servidor, e se todo membro o alcança.',
  historyUnreachable:
    '{name} não alcança {target} ({cause:said}). Se ele liderar, o histórico não chegará lá. Verifique o firewall entre os dois.',
  historyDropped:
    'A trilha de auditoria tem um buraco: as linhas {lines} foram descartadas antes do envio. Anote para o auditor; repetir tranca history --send-to encerra este aviso.',
  historyRestored:
    'A trilha de auditoria pode ter um buraco: a restauração de {atMs:moment} perdeu as linhas não enviadas a partir do número {first}. Anote para o auditor; repetir tranca history --send-to encerra este aviso.',
  alarmFailed:
    '{name} não conseguiu entregar o último alarme ({cause}). Corrija isso e execute lá: tranca alarm --test',
  watcherFailed:
    '{name} não conseguiu enviar o último heartbeat ({cause}). Corrija isso e execute lá: tranca alarm --test',
  alarmSettings:
    '{name} não consegue ler a configuração dos alarmes ({cause}). Corrija-a e execute lá: tranca alarm --test',
  alarmJobIdle:
    'A tarefa de alarmes de {name} não roda há três minutos. Veja lá: systemctl status tranca-alarm.timer tranca-alarm',
  alarmsNone: '{name} não envia alarmes a ninguém. Escreva o alarm.yml lá: veja docs/pt-BR/observar.md.',
  served:
    'Os ERPs são atendidos em {address}. Última gravação de teste por esse endereço: {names}, há {ageMs:duration}.',
  servedHttp:
    'O HTTP é atendido em {address}. Último teste que chegou ao líder por esse endereço: {names}, há {ageMs:duration}.',
  serviceAnswers:
    'O Tranca respondeu a {names} em {address} há {ageMs:duration}. Os membros não têm credenciais para essa porta e não testaram mais nada.',
  servedItself:
    'Só o próprio {names} testou {address}. Isso não diz nada sobre a rede: execute tranca probe na máquina de um ERP.',
  serviceUnconfirmed:
    'Só o líder {name} responde na porta de clientes, então nenhum membro confirma que os ERPs são atendidos. Verifique os firewalls e execute tranca probe na máquina de um ERP.',
  alarmsDiffer:
    'Os destinos de alarme ou o vigia de {names} não são os de {name}. Use o mesmo alarm.yml em todos os membros.',
  serviceUnknown:
    'Não se sabe se os ERPs são atendidos. Nenhum membro concluiu um teste há pouco: execute de novo em alguns segundos.',
  serviceInterrupted:
    'O último teste de {names} em {address} falhou ({step:said}: {reason:said}). Durante um failover isso é normal: execute de novo em meio minuto.',
  notServed:
    'Os ERPs não são atendidos em {address}: os testes de {names} falham há {forMs:duration} ({step:said}: {reason:said}). Se nenhum outro item indicar a causa, verifique as rotas, o firewall e o balanceador de carga, se houver, entre os membros e esse endereço.',
  notServedFrom:
    '{name} não é atendido em {address} há {forMs:duration} ({step:said}: {reason:said}). Outro membro é, então verifique as rotas e o firewall de {name}: os ERPs da rede dele também podem estar sem acesso.',
  balancerSilent:
    'O balanceador de carga em {address} não atende nenhum membro há {forMs:duration} ({step:said}: {reason:said}). Outro funciona, mas os ERPs que só conhecem este não são atendidos: verifique-o.',
  balancerSkips:
    'O balanceador de carga não consulta /leader em {name} há {forMs:duration}, então não mandaria ninguém para lá se {name} liderasse. Verifique o endereço de {name} no balanceador, o firewall e listen.admin: veja docs/pt-BR/balanceador.md.',
  balancerAsksNobody:
    'O balanceador de carga não consulta /leader em nenhum membro, então não sabe quem lidera. Verifique se ele está no ar, a verificação de saúde dele e listen.admin dos membros: veja docs/pt-BR/balanceador.md.',
  balancerNotCertified:
    'O certificado de {name} não contém o balanceador de carga {address}. Enquanto ele lidera, os ERPs que usam esse nome o recusam: veja docs/pt-BR/balanceador.md.',
  addressNotCertified:
    'O certificado de {name} não contém o endereço virtual. Enquanto ele lidera, os ERPs que usam esse endereço o recusam: gere outro com tranca cert member.',
  probeFailed: 'Não atendido em {address} ({step:said}: {reason:said}).',
  clientRefused:
    'O cliente "{name}" em {address} está sendo recusado ({reason:said}), a última vez há {ageMs:duration}. Se for um dos seus ERPs, dê a ele credenciais válidas e teste-as na máquina dele: tranca probe',
  memberAdminRevoked:
    'O certificado dos comandos e alarmes em {name} foi revogado. Crie outro nessa máquina: tranca cert client /etc/tranca/certs admin --role admin --out /etc/tranca --force',
  clientRevoked:
    'O cliente revogado "{name}" em {address} ainda tenta se conectar, a última vez há {ageMs:duration}. Se você deu a ele um novo certificado ou token, libere-o: tranca cert allow {name:arg} ARQUIVO',
  clientRefusedOnce:
    'O cliente "{name}" em {address} foi recusado há {ageMs:duration} ({reason:said}). Se isso continuar, vira um alarme.',
  moreRefusedClients:
    'Mais {count:number} {count:cliente foi recusado|clientes foram recusados}. Os logs dos membros trazem os nomes.',
  clientsCutOff:
    '{count:number} de {of:number} sessões ficaram mudas em {name} e expiraram há {ageMs:duration}, e os clientes não voltaram: {clients}. Verifique as máquinas deles, a rede e o firewall no caminho. Execute nelas: tranca probe',
  sessionsExpired:
    '{count:number} de {of:number} sessões expiraram juntas há {ageMs:duration}: {clients}. Os programas terminaram sem fechá-las ou perderam a rede.',
  memberSlow:
    '{name} não respondeu a tempo em {client}, e ainda não se sabe se ele está lento ou acabou de falhar. Verifique de novo em alguns segundos. Se isso continuar, os outros membros ainda têm contato com ele: verifique a carga da máquina e o firewall no caminho.',
  memberDiskFull:
    '{name} parou porque o disco está cheio. Libere espaço nessa máquina: ele volta a iniciar sozinho.',
  membersUnknown:
    'Não há dados sobre discos, configurações e certificados de {names}. Por isso, o que vale para todos os membros fica sem ok.',
  nothingExamined:
    'Não se sabe se os ERPs são atendidos: nenhum membro respondeu a tempo. Verifique a carga e os discos dos membros e execute: tranca probe',
  findingsUnknown:
    'Nem tudo pôde ser verificado. Se isso continuar, veja o log do líder. Para verificar agora, execute: tranca doctor',
  licenseUnknown:
    'O estado das licenças é desconhecido. O líder não respondeu a tempo: tente tranca key show.',
  numbersUnknown:
    'O estado das sequências é desconhecido. O líder não respondeu a tempo, ou estas credenciais não podem ver todos os namespaces.',
  diskUnknown:
    'O espaço livre no disco de {name} é desconhecido. O disco não responde, ou o diretório de dados sumiu.',
  containerUnsupervised:
    'Nada renova certificados nem envia alarmes no contêiner de {name}. Inicie-o com o comando da imagem, tranca node supervise.',
  containerRenewalIdle:
    'A renovação de certificados não dá certo há minutos no contêiner de {name}. Leia o log do contêiner.',
  containerAlarmIdle: 'A tarefa de alarmes de {name} não roda há três minutos. Leia o log do contêiner.',
  timerIdle:
    '{unit} não é executado há minutos na máquina de {name}. Execute nela: systemctl enable --now {unit}',
  numbersLost:
    'A tabela do banco {database} não tem {count:number} {count:número confirmado|números confirmados} de {counter}: {numbers} (programa {client}, servidor {server}). O banco pode ter voltado no tempo, ou um programa pode tê-los gravado em outro servidor, como o antigo depois de uma mudança. Nenhum deles será emitido de novo. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  numbersMaybeLost:
    'O banco {database} pode ter perdido também {count:number} {count:número|números} de {counter} em aberto: {numbers}. Não os devolva, pois os documentos podem já ter saído da empresa. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  numbersHeld:
    'O banco {database} mudou de servidor ou de tabela com {count:number} {count:número|números} de {counter} em aberto: {numbers}. Sem COMMIT conhecido, ficam em dúvida. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  tableEmptied:
    'A tabela tranca_numbers do banco {database} foi esvaziada ou recriada, e não tem as linhas de {count:number} {count:número|números} de {counter}: {numbers} (programa {client}, servidor {server}). Os documentos continuam recebendo números, e este aviso termina em um dia. Deixe a tabela fora das migrações. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  tableBehind:
    'O programa {otherClient} não vê as últimas linhas do banco {database} no servidor {otherServer}. A última conferência válida foi do programa {client}, no servidor {server}. Se o banco foi movido, aponte {otherClient} para o servidor novo, ou pare esse programa. Se o servidor está apenas atrasado, este aviso termina sozinho. Se o banco voltou no tempo, o próximo documento revela quais números faltam.',
  tableUnchecked:
    'O banco {database} confirma números, mas o programa {client} não consegue conferir a tabela, e uma perda de commits passaria despercebida. Erro: {failure}. Execute o teste de banco da biblioteca cliente (checkDatabase) com as configurações desse programa.',
  marksNotDeleted:
    'O programa {client} não apaga as marcas antigas da tabela do banco {database} no servidor {server}, e a tabela não para de crescer. Conceda DELETE em tranca_numbers ao usuário de banco dele.',
  foreignMark:
    'A tabela do banco {database} tem uma marca de outro cluster, como uma cópia para um ensaio. Este cluster estava no ar naquela hora, por isso não retém nenhum contador. Não ligue clusters de teste a bancos reais. Este aviso termina em um dia.',
  moreNumbersLost:
    'O banco {database} não tem mais {count:number} {count:faixa|faixas} de números. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  lostNumbersUnknown:
    'O banco {database} pode ter perdido mais números do que o cluster lembra. Confira cada sequência dele com os documentos, com tranca sequence reconcile no namespace {namespace}.',
  databaseTwice:
    "Duas tabelas respondem pelo banco {database}: no servidor {server} (programa {client}) e no servidor {otherServer} (programa {otherClient}). Cada um destes números falta em uma delas, e o documento pode estar no outro servidor: {numbers}. Pare os programas que usam o servidor errado. Se nenhum servidor tem um documento, informe o número dele a 'tranca sequence declare --lost'. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}",
  tableAhead:
    'O banco {database} tem uma marca que o cluster não conhece, então os membros podem ter sido iniciados de cópias antigas. Este banco recusa os números que já tem, e os contadores que ele divide com outro banco estão retidos. Outros números e tokens de fencing podem se repetir. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  committedAhead:
    '{client} viu o COMMIT do número {value} de {counter} no banco {database}, e o cluster perdeu esse número. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  newCountersHeld:
    'Desde a restauração, nenhum contador novo pode começar em {count:number} {count:namespace|namespaces}, e o próximo período ou filial ficará sem números. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  secondDatabase:
    'O banco {database} de {client} é uma tabela nova ou um segundo banco em um contador do banco {first}. Ele tirou: {drawn}. Em dúvida no primeiro: {waiting}. Se é uma cópia para testes, pare os programas dela. Abra a página Números do monitor ou execute: tranca sequence reconcile --settle{namespace:options}',
  neverReconciled:
    '{count:number} {count:sequência sem lacunas nunca foi conferida|sequências sem lacunas nunca foram conferidas} com os documentos. Só a conferência encontra um número que um programa usou duas vezes. Todo dia, passe a saída de uma consulta dos números de todos os documentos para: tranca sequence reconcile {sequence:arg}{namespace:options}',
  unitDisabled:
    '{unit} não está habilitado na máquina de {name}. Execute nela: systemctl enable --now {unit}',
}

export const wordsPtBr: Readonly<Record<keyof typeof wordsEn, string>> = {
  production: 'produção',
  homologation: 'homologação',
  development: 'desenvolvimento',
  exhausted: 'faltam unidades livres',
  reservedForOthers: 'uma regra reserva as unidades livres para outros',
  overMax: 'o limite de uma regra ou de um host foi atingido',
  excluded: 'uma regra impede o acesso',
  coolDown: 'um administrador retomou a unidade',
  notAssigned: 'o produto é só para usuários nomeados',
  metricExceeded: 'uma métrica passou do limite',
  notInContract: 'a chave não tem o produto',
  unknownFeature: 'a chave não tem a funcionalidade ou o módulo pedido',
  theCenter: 'o centro',
  notDistributed: 'esse tipo de instalação não tem unidades',
  invalid: 'falta no pedido um campo pelo qual o produto conta',
  notYet: 'ainda não vale',
  wrongPassword: 'nome ou senha errados',
  passwordExpired: 'a senha dela expirou',
  accountDisabled: 'ela está desativada',
  accountLocked: 'ela está bloqueada',
  'file.notFound': 'ele não existe',
  'file.notPermitted': 'sem permissão',
  'file.exposed': 'outros usuários podem lê-lo',
  'file.content': 'conteúdo errado',
  ended: 'acabou',
  revoked: 'revogada',
  notValidated: 'sem validação on-line',
  unreachable: 'o serviço do fornecedor não responde',
  timeout: 'sem resposta a tempo',
  refused: 'o fornecedor recusa esta chave',
  badAnswer: 'a resposta não pôde ser lida',
  badSignature: 'a resposta não é do fornecedor',
  otherRequest: 'a resposta é de outro pedido',
  serviceFault: 'a falha é do fornecedor',
  duplicate: 'dois clusters usam este id',
  blocked: 'o id pertence a outro cluster',
  retired: 'o id foi devolvido',
  unknownId: 'o id é desconhecido',
  codeInvalid: 'o cluster precisa ser ativado de novo',
  eulaPending: 'os termos de uso não foram aceitos',
  noContract: 'não há contrato em vigor',
  unknownInstallation: 'a instalação é desconhecida',
  unknownSerial: 'a chave é desconhecida',
  silent: 'sem resposta',
  lost: 'ele está sem maioria',
  taken: 'outra máquina o ocupa',
  noPermission: 'sem permissão',
  interfaceDown: 'a interface está fora do ar',
  failed: 'falhou',
  ECONNREFUSED: 'nada atende nessa porta',
  connect: 'conexão',
  tls: 'TLS',
  login: 'autenticação',
  session: 'sessão',
  write: 'gravação',
  license: 'licença',
  closed: 'o outro lado fechou a conexão',
  otherCluster: 'outro cluster responde nesse endereço',
  noLeader: 'nenhum membro lidera',
  notLeader: 'o membro desse endereço não lidera',
  uncertain: 'o líder mudou nesse meio-tempo',
  busy: 'um limite de conexões ou pedidos foi atingido',
  denied: 'as credenciais foram recusadas ou não têm essa permissão',
  unauthenticated: 'as credenciais foram recusadas',
  diskFull: 'o disco do membro está cheio',
  expired: 'a chave de licença venceu',
  restricted: 'a chave de licença não concede licenças',
  tokenWithoutTls: 'um token só é enviado com TLS',
  CLOSED_EARLY: 'ele fecha a conexão; talvez espere TLS, ou um certificado que conheça',
  targetUntrusted: 'o certificado dele é de uma autoridade desconhecida: indique-a com --send-ca',
  targetMisnamed: 'o certificado dele é de outro nome ou endereço',
  targetEnded: 'o certificado dele venceu ou ainda não é válido, ou um relógio está errado',
  targetCut: 'ele corta a conexão; talvez espere TLS, ou não tenha o ca.crt atual do cluster',
  NOT_READ: 'ele aceita a conexão, mas não lê até o fim',
  UNEXPECTED_ANSWER: 'ele responde, o que nenhum receptor de logs faz',
  ECONNRESET: 'o outro lado cortou a conexão',
  EHOSTUNREACH: 'nenhuma máquina responde nesse endereço',
  ENETUNREACH: 'não há rota',
  ENOTFOUND: 'nenhuma máquina tem esse nome',
  EAI_AGAIN: 'o servidor de nomes não responde, e o /etc/hosts não tem esse nome',
  CERT_HAS_EXPIRED: 'o certificado do membro venceu, ou um relógio está errado',
  CERT_NOT_YET_VALID: 'o certificado do membro ainda não vale, ou um relógio está errado',
  ERR_TLS_CERT_ALTNAME_INVALID: 'o certificado do membro é de outro endereço',
  otherAuthority: 'o certificado do membro é de outra autoridade',
  noTls: 'o outro lado não fala TLS',
  needsTls: 'o outro lado fechou a conexão; talvez ele espere TLS (--ca)',
  certificateEnded: 'o certificado do cliente venceu',
  certificateNotYetValid: 'o certificado do cliente ainda não vale, ou um relógio está errado',
  certificateRevoked: 'o certificado do cliente foi revogado',
  unknownAuthority: 'o certificado do cliente é de uma autoridade desconhecida',
  notAClient: 'o certificado não é de um cliente deste cluster',
  badToken: 'o cluster não conhece o token',
  noCredentials: 'nenhum certificado ou token foi apresentado',
  notLicensed: 'a chave de licença não tem essa funcionalidade',
  sessionsExceeded: 'o cluster atingiu o limite de sessões',
  largestPart: 'a maior parte são',
  growingPart: 'o que cresce são',
  nothingRefused: 'nada é recusado no momento',
  growthRefused: 'parte do crescimento é recusada',
  'kind.sessions': 'sessões',
  'kind.requests': 'respostas guardadas e pedidos em espera',
  'kind.licenses': 'licenças concedidas',
  'kind.locks': 'travas',
  'kind.codes': 'códigos',
  'kind.semaphores': 'semáforos',
  'kind.sequences': 'sequências',
  'kind.counters': 'contadores',
  'kind.numbers': 'números abertos ou em dúvida',
  'kind.gaps': 'registros de lacunas',
  'kind.reports': 'relatórios e conferências',
  'kind.checks': 'conferências de bancos',
  otherProgram: 'outro programa atende nessa porta',
}
