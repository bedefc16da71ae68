import { catalog } from '@tranca/tool/sentences'

/**
 * The English texts of the problems and warnings that a member reports about itself. Programs depend on the codes (the
 * keys) and on the names of the placeholders, so these must never change.
 */
const en = {
  unsettled:
    'counters that are not settled since an emergency: {count}, such as {counter}, which has no number {value}: find the largest number in the ERP (tranca sequence set)',
  issuedTwice:
    'numbers issued twice in an emergency: {count}, such as {value:word} of {counter}: correct the documents, then file gap record {gap} (tranca sequence file --state used)',
  issuedAfterEnd:
    'removed counters that issued numbers in an emergency: {count}, such as {counter}, from {from} to {to}: look in the ERP for two documents with one number',
  unsettledCount: 'counters that are not settled since an emergency: {count:word} (tranca doctor names them)',
  issuedTwiceCount: 'numbers issued twice in an emergency: {count:word} (tranca health names one of them)',
  mistakeHidden: 'only administrators see the mistake',
  counter: '{name:word} in {namespace:word}',
  transactionLost:
    'numbers whose transactions ended early: {count}. A program went on after an error, or wrote to a table that cannot roll back, so a document may have them or not: settle them, and have the program corrected (tranca sequence reconcile --settle)',
  failedNumbers:
    'numbers set aside: {count}. Documents may have them: confirm those that are on a document, roll back the others (tranca doctor has the commands)',
  inDoubt:
    'numbers in doubt: {inDoubt}, the oldest for {hours} h: ask whether their documents were accepted (tranca sequence list --in-doubt)',
  gapsOverdue:
    'gaps that should have been declared to the tax authority: {overdue} (tranca sequence gaps NAME --export inutnfe)',
  memoryTight:
    'the data takes {percent:word} % of the memory that the fullest heap allows: find what grows (tranca doctor)',
  memoryFull:
    'the data takes {percent:word} % of the memory that the fullest heap allows, and some growth is refused: find what has grown (tranca doctor)',
  noLeader: 'no leader is known',
  notServing: 'this node leads, but has not committed an entry of its term yet',
  reloadRefused:
    'the configuration was refused at a reload ({mistake}). The old settings stay in use, and the next start would fail. The log says what is wrong: correct the file, and reload again',
  diskFull: 'the disk is full',
  diskHangs:
    'the disk of {directory} hangs: no write has finished for more than {seconds} s. Check the storage of this machine',
  ownClockAhead: 'the clock of this node is {seconds} s ahead of the clocks of the other members: correct it',
  ownClockBehind: 'the clock of this node is {seconds} s behind the clocks of the other members: correct it',
  clockAhead: "the clock of '{name}' is {seconds} s ahead of the clock of this node: correct the wrong one",
  clockBehind: "the clock of '{name}' is {seconds} s behind the clock of this node: correct the wrong one",
  notRefreshed: 'license not refreshed for {days:word} days: tranca key refresh',
  refreshFails: 'license not refreshed for {days:word} days ({why}): tranca key refresh',
  relaysOne: '1 client reaches this node, but not the leader: this node relays the requests',
  relays: '{count} clients reach this node, but not the leader: this node relays the requests',
  noBackup: 'no backup has been written to {directory} for {hours} h',
  backupFailed: 'the last backup could not be written to {directory}: {reason}',
  oldBackup: 'the last good backup in {directory} is {hours} h old',
  helperDied:
    'the helper process for the virtual address died, and was started again ({count} since the start of the node)',
  addressesDiffer:
    "the configuration of '{name}' has the virtual address {theirs}, but the one of '{self}' has {own}",
  addressUnannounced:
    'the virtual address was not announced, so other machines may still send to its old place: {reason}',
  addressTwice: 'two machines have the virtual address {address:word}: {reason}',
  addressRefused: 'this machine cannot have the virtual address {address:word} at {device:word}: {reason}',
  noHardlockOver:
    'no member proves a hardlock: Tranca grants nothing now. Plug one in or install an emergency key',
  noHardlock: 'no member proves a hardlock: Tranca gives no new licenses. Plug one in',
  emergencyKey: 'only an emergency key lets the cluster work today',
  softHardlock: 'a soft hardlock is in use: it proves nothing, and the license key accepts it until {until}',
  hardlockTrouble: 'hardlock: {message}. {advice}',
  otherCustomer: 'hardlock {serial} belongs to another customer',
  hardlockCopy: 'hardlock {serial} of {one} is at {other}, too: one of them is a copy',
  countersHeld:
    'counters held since a restore: {held}. Compare them with the ERP (tranca sequence list --held)',
  fork: "two histories: member '{name}' holds other entries from index {index} or earlier. The log of this node ends at {last}. Decide which side to keep, and run 'tranca node repair' on the other side",
  lostEntries:
    "member '{name}' takes part with less than it had: {words}. This node accepts nothing until a leader shows all entries up to {last}",
  forkReported: "two histories: member '{name}' holds other entries than this node",
  acceptsNothing: "member '{name}' accepts nothing: it remembers more than {names} came back with",
  processRefused: "'{by}' refuses this process: {words}",
  ledgersDiffer: 'at index {index} the ledger of this node differs from the ledger of member {member}',
  rejoins: 'this node rejoins: no vote until it has caught up',
  remembers: "member '{name}' remembers {less}",
  notFounder: 'this node is not among the founders',
  belongsAlready: "member '{name}' belongs to a cluster already",
  empty: 'this node is empty: a new cluster begins when all its founders are connected',
  emptyButFounded:
    "this node is empty, and founds no new cluster, because {file} says that its cluster exists. If its disk is not mounted, mount it and restart the node. If all members have lost their data, stop them and run 'tranca restore'",
  emptyWithBackup:
    "this node is empty, and founds no new cluster, because {file} is a backup of an earlier one. If its disk is not mounted, mount it and restart the node. If all members have lost their data, stop them and run 'tranca restore'",
  emptyWithOther:
    "this node is empty, and founds no new cluster, because '{name}' has a sign of an earlier one. If its disk is not mounted, mount it and restart the node. If all members have lost their data, stop them and run 'tranca restore'",
  emptyBackupsUnread:
    'this node is empty, and founds no new cluster, because it cannot look for backups of an earlier one in {directory} ({reason}). Make that folder readable, and restart the node',
  unconfirmed: 'this node has no vote until a quorum of members has confirmed it',
  waits: 'waits for {members}',
  unheard: "'{name}' ({trouble:clauses})",
  unheardAndMore: "'{name}' ({trouble}), {more}",
  cameEmpty:
    "{names} came with an empty directory. If the disk is not mounted, mount it. If the data is lost, run 'tranca node repair' there",
  entriesMissing:
    "entries {from} to {to} are missing: '{name}' knows that they were acknowledged, but no member has them. Bring back the directory that has them, or restore a backup",
  otherIncarnation:
    "member '{name}' belongs to incarnation {other:word} of the cluster, this node to {own:word}",
  foundedTwice:
    "{lives}: one of them began anew with an empty directory. Stop that one, and run 'tranca node repair' there",
  misplaced: "'{name}' is not where the ledger has it: {stranger}",
  pathDeaf: 'members cannot reach this node by one of its paths: {trouble}',
  pathBroken: "a path to '{name}' does not work: {trouble}",
  stranger: 'another process answers at {address:word} ({reason})',
  answersElsewhere: 'it answers at {current}, not at {address}',
  snapshotInVain: 'member {id} says that it has the whole snapshot of this node, but it does not follow',
  otherVersion:
    'it speaks version {version} of the protocol between members, and this node speaks version {own}: both must run consecutive versions of Tranca',
  noAnswerWithin: 'no answer within {ms} ms',
  closedAfterGreeting: 'closed after the greeting; its log says why',
  closed: 'closed without an answer',
  EADDRINUSE: 'in use by another process',
  EADDRNOTAVAIL: 'this machine does not have the address',
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EHOSTUNREACH: 'host unreachable',
  ENETUNREACH: 'network unreachable',
  ENOTFOUND: 'no such host',
  ETIMEDOUT: 'no answer',
  trouble: '{address:word}: {reason}',
  troubles: '{troubles:clauses}',
  noAnswerYet: 'no answer yet',
  otherAuthority:
    '{code:word}: the certificate is of another authority. One machine makes the certificates of all members: tranca init',
  CERT_NOT_YET_VALID: '{code:word}: the certificate is not valid yet, or a clock is wrong: here it is {now}',
  CERT_HAS_EXPIRED: '{code:word}: the certificate has ended, or a clock is wrong: here it is {now}',
} as const

const ptBr = {
  unsettled:
    'contadores não conciliados desde uma emergência: {count}, como {counter:said}, que não tem o número {value}: procure o maior número no ERP (tranca sequence set)',
  issuedTwice:
    'números emitidos duas vezes em uma emergência: {count}, como {value} de {counter:said}: corrija os documentos e depois marque o registro de lacuna {gap} (tranca sequence file --state used)',
  issuedAfterEnd:
    'contadores removidos que emitiram números em uma emergência: {count}, como {counter:said}, de {from} a {to}: procure no ERP dois documentos com o mesmo número',
  unsettledCount: 'contadores não conciliados desde uma emergência: {count} (tranca doctor mostra quais)',
  issuedTwiceCount: 'números emitidos duas vezes em uma emergência: {count} (tranca health mostra um deles)',
  mistakeHidden: 'só administradores veem o erro',
  counter: '{name} em {namespace}',
  transactionLost:
    'números cujas transações terminaram antes da hora: {count}. Um programa continuou depois de um erro ou gravou em uma tabela sem rollback, e um documento pode ter ficado com eles ou não: acerte-os e peça a correção do programa (tranca sequence reconcile --settle)',
  failedNumbers:
    'números postos de lado: {count}. Eles podem estar em documentos: confirme os que estão em um documento e devolva os outros (tranca doctor mostra os comandos)',
  inDoubt:
    'números em dúvida: {inDoubt}, o mais antigo há {hours} h: pergunte o que aconteceu com os documentos (tranca sequence list --in-doubt)',
  gapsOverdue:
    'lacunas que já deveriam ter sido inutilizadas na SEFAZ: {overdue} (tranca sequence gaps NAME --export inutnfe)',
  memoryTight:
    'os dados ocupam {percent} % da memória que o heap mais cheio permite: descubra o que cresce (tranca doctor)',
  memoryFull:
    'os dados ocupam {percent} % da memória que o heap mais cheio permite, e parte do crescimento é recusada: descubra o que cresceu (tranca doctor)',
  noLeader: 'nenhum líder é conhecido',
  notServing: 'este nó lidera, mas ainda não confirmou nenhuma entrada do seu mandato',
  reloadRefused:
    'a configuração foi recusada ao ser relida ({mistake:said}). A anterior continua valendo, e o próximo início falharia. O log diz o que está errado: corrija o arquivo e recarregue de novo',
  diskFull: 'o disco está cheio',
  diskHangs:
    'o disco de {directory} travou: nenhuma gravação termina há mais de {seconds} s. Verifique o armazenamento desta máquina',
  ownClockAhead: 'o relógio deste nó está {seconds} s adiantado em relação aos dos outros membros: acerte-o',
  ownClockBehind: 'o relógio deste nó está {seconds} s atrasado em relação aos dos outros membros: acerte-o',
  clockAhead:
    "o relógio de '{name}' está {seconds} s adiantado em relação ao deste nó: acerte o que estiver errado",
  clockBehind:
    "o relógio de '{name}' está {seconds} s atrasado em relação ao deste nó: acerte o que estiver errado",
  notRefreshed: 'licença sem renovação há {days} dias: tranca key refresh',
  refreshFails: 'licença sem renovação há {days} dias ({why}): tranca key refresh',
  relaysOne: '1 cliente alcança este nó, mas não o líder: este nó repassa os pedidos',
  relays: '{count} clientes alcançam este nó, mas não o líder: este nó repassa os pedidos',
  noBackup: 'nenhum backup foi gravado em {directory} nas últimas {hours} h',
  backupFailed: 'não foi possível gravar o último backup em {directory}: {reason}',
  oldBackup: 'o último backup bom em {directory} tem {hours} h',
  helperDied:
    'o processo auxiliar do endereço virtual caiu e foi reiniciado ({count} vezes desde que o nó iniciou)',
  addressesDiffer: "a configuração de '{name}' tem o endereço virtual {theirs}, mas a de '{self}' tem {own}",
  addressUnannounced:
    'o endereço virtual não foi anunciado, e outras máquinas podem continuar enviando ao lugar antigo: {reason}',
  addressTwice: 'duas máquinas têm o endereço virtual {address}: {reason}',
  addressRefused: 'esta máquina não pode ter o endereço virtual {address} em {device}: {reason}',
  noHardlockOver:
    'nenhum membro comprova um hardlock: o Tranca não concede nada agora. Conecte um ou instale uma chave de emergência',
  noHardlock: 'nenhum membro comprova um hardlock: o Tranca não concede novas licenças. Conecte um',
  emergencyKey: 'hoje o cluster só funciona por uma chave de emergência',
  softHardlock:
    'um hardlock de software está em uso: ele não prova nada, e a chave de licença só o aceita até {until}',
  hardlockTrouble: 'hardlock: {message:said}. {advice:said}',
  otherCustomer: 'o hardlock {serial} é de outro cliente',
  hardlockCopy: 'o hardlock {serial} de {one} também está em {other}: um deles é uma cópia',
  countersHeld:
    'contadores retidos desde uma restauração: {held}. Compare-os com o ERP (tranca sequence list --held)',
  fork: "duas histórias: o membro '{name}' tem outras entradas a partir do índice {index} ou antes. O log deste nó termina em {last}. Decida qual lado manter e execute 'tranca node repair' no outro",
  lostEntries:
    "o membro '{name}' participa com menos do que tinha: {words}. Este nó não aceita nada até que um líder mostre todas as entradas até {last}",
  forkReported: "duas histórias: o membro '{name}' tem entradas diferentes das deste nó",
  acceptsNothing: "o membro '{name}' não aceita nada: ele se lembra de mais do que {names} trouxe de volta",
  processRefused: "'{by}' recusa este processo: {words}",
  ledgersDiffer: 'no índice {index}, os dados deste nó são diferentes dos dados do membro {member}',
  rejoins: 'este nó está voltando: não tem voto até ficar em dia com os outros',
  remembers: "este nó voltou com menos do que tinha, segundo o membro '{name}' ({less})",
  notFounder: 'este nó não está entre os fundadores',
  belongsAlready: "o membro '{name}' já pertence a um cluster",
  empty: 'este nó está vazio: um cluster novo começa quando todos os fundadores estiverem conectados',
  emptyButFounded:
    "este nó está vazio e não cria um cluster novo, porque {file} indica que o cluster dele existe. Se o disco não está montado, monte-o e reinicie o nó. Se todos os membros perderam os dados, pare-os e execute 'tranca restore'",
  emptyWithBackup:
    "este nó está vazio e não cria um cluster novo, porque {file} é um backup de um cluster anterior. Se o disco não está montado, monte-o e reinicie o nó. Se todos os membros perderam os dados, pare-os e execute 'tranca restore'",
  emptyWithOther:
    "este nó está vazio e não cria um cluster novo, porque '{name}' tem um indício de um cluster anterior. Se o disco não está montado, monte-o e reinicie o nó. Se todos os membros perderam os dados, pare-os e execute 'tranca restore'",
  emptyBackupsUnread:
    'este nó está vazio e não cria um cluster novo, porque não consegue procurar backups de um cluster anterior em {directory} ({reason}). Dê acesso de leitura a essa pasta e reinicie o nó',
  unconfirmed: 'este nó não tem voto até que uma maioria dos membros o confirme',
  waits: 'espera por {members:said}',
  unheard: "'{name}' ({trouble:clauses})",
  unheardAndMore: "'{name}' ({trouble:said}), {more:said}",
  cameEmpty:
    "{names} iniciou com um diretório vazio. Se o disco não está montado, monte-o. Se os dados se perderam, execute 'tranca node repair' lá",
  entriesMissing:
    "faltam as entradas {from} a {to}: '{name}' sabe que elas foram confirmadas, mas nenhum membro as tem. Traga de volta o diretório que as tem ou restaure um backup",
  otherIncarnation: "o membro '{name}' é da encarnação {other} do cluster, e este nó é da {own}",
  foundedTwice:
    "{lives:said}: um dos dois recomeçou com um diretório vazio. Pare esse e execute 'tranca node repair' nele",
  misplaced: "'{name}' não está onde o cluster o registrou: {stranger:said}",
  pathDeaf: 'outros membros não alcançam este nó por um dos caminhos: {trouble:said}',
  pathBroken: "um caminho até '{name}' não funciona: {trouble:said}",
  stranger: 'outro processo responde em {address} ({reason:said})',
  answersElsewhere: 'ele responde em {current}, não em {address}',
  snapshotInVain: 'o membro {id} diz que tem a cópia completa deste nó, mas não o acompanha',
  otherVersion:
    'ele fala a versão {version} do protocolo entre membros, e este nó fala a versão {own}: os dois precisam de versões seguidas do Tranca',
  noAnswerWithin: 'sem resposta em {ms} ms',
  closedAfterGreeting: 'fechou depois da saudação; o log dele diz por quê',
  closed: 'fechou sem responder',
  EADDRINUSE: 'em uso por outro processo',
  EADDRNOTAVAIL: 'esta máquina não tem esse endereço',
  ECONNREFUSED: 'conexão recusada',
  ECONNRESET: 'conexão interrompida',
  EHOSTUNREACH: 'máquina inacessível',
  ENETUNREACH: 'rede inacessível',
  ENOTFOUND: 'não existe máquina com esse nome',
  ETIMEDOUT: 'sem resposta',
  trouble: '{address}: {reason:said}',
  troubles: '{troubles:clauses}',
  noAnswerYet: 'ainda sem resposta',
  otherAuthority:
    '{code}: o certificado é de outra autoridade. Uma só máquina cria os certificados de todos os membros: tranca init',
  CERT_NOT_YET_VALID: '{code}: o certificado ainda não é válido, ou um relógio está errado: aqui são {now}',
  CERT_HAS_EXPIRED: '{code}: o certificado venceu, ou um relógio está errado: aqui são {now}',
} as const

export const reports = catalog(en, ptBr)
export const { english, say } = reports
export type ReportCode = keyof typeof en
