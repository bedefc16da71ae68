// The manual's list of health findings is generated from Tranca's own messages. This file has the extra texts for that
// list, such as explanations and remedies, keyed by the English heading of each finding.
import type { Both } from './examples.ts'

export const labels = {
  ok: ['ok', 'ok'],
  info: ['note', 'nota'],
  warn: ['warn', 'atenção'],
  bad: ['BAD', 'GRAVE'],
  problem: ['problem', 'problema'],
  reason: ['reason', 'motivo'],
  cure: ['What to do:', 'O que fazer:'],
  nothing: ['There is nothing to do.', 'Não é preciso fazer nada.'],
  see: ['See', 'Veja'],
  guides: ['More about this topic:', 'Mais sobre este assunto:'],
  problems: ['Problems that a member reports about itself', 'Problemas que um membro informa sobre si mesmo'],
  aboutProblems: [
    '`tranca health` prints these messages. `tranca doctor` shows one as the finding [complaint](#complaint) or [warning](#warning), unless another finding already reports the same fault. "This node" is the member that reports the problem.',
    'O `tranca health` mostra estas mensagens. O `tranca doctor` mostra cada uma como o diagnóstico [complaint](#complaint) ou [warning](#warning), a menos que outro diagnóstico já aponte a mesma falha. "Este nó" é o membro que informa o problema.',
  ],
  silences: ['Why a member does not answer', 'Por que um membro não responde'],
  aboutSilences: [
    'These causes stand in parentheses in the finding [memberSilent](#membersilent). `tranca health` prints them for an address that does not answer.',
    'Estas causas aparecem entre parênteses no diagnóstico [memberSilent](#membersilent). O `tranca health` as mostra para um endereço que não responde.',
  ],
  reasons: ['Reasons in the verdict', 'Motivos no veredito'],
  aboutReasons: [
    'The [verdict](watching.md#the-verdict) is the first line of `tranca doctor`. If numbers, locks or licenses are stopped or in doubt, it gives one of these reasons.',
    'O [veredito](observar.md#o-veredito) é a primeira linha do `tranca doctor`. Se números, travas ou licenças pararam, ou se não se sabe se funcionam, ele dá um destes motivos.',
  ],
} as const satisfies Record<string, Both>

/**
 * Builds a map from heading to text. The first element of each row lists the headings that get its text, separated by
 * commas.
 */
const byHeading = (...rows: (readonly [headings: string, ...text: Both])[]): Readonly<Record<string, Both>> =>
  Object.fromEntries(rows.flatMap(([headings, ...text]) => headings.split(', ').map((one) => [one, text])))

/**
 * Explanations that the manual adds to the message of a finding: when the finding appears and ends, and what its terms
 * mean.
 */
export const meanings = byHeading(
  [
    'tableAhead, marksNotDeleted, foreignMark',
    'A mark is a row that the client library writes into the table `tranca_numbers`.',
    'Uma marca é uma linha que a biblioteca cliente grava na tabela `tranca_numbers`.',
  ],
  [
    'reason: siteDuplicates',
    'Numbers work, but a site has issued the same numbers as the center or another site.',
    'Os números funcionam, mas uma filial emitiu os mesmos números que o centro ou outra filial.',
  ],
  [
    'reason: leaseLate',
    'Licenses work here, but a site has not renewed its share of license units in time.',
    'As licenças funcionam aqui, mas uma filial não renovou a tempo a sua parte das unidades de licença.',
  ],
  [
    'notServed',
    'Every 15 s, each member tries the address that the ERPs use. This finding appears when all tries have failed for 20 s.',
    'A cada 15 s, cada membro testa o endereço que os ERPs usam. Este diagnóstico aparece quando todas as tentativas falham há 20 s.',
  ],
  [
    'probeFailed',
    'Only `tranca probe` prints this message. The parentheses name the first step that failed, and its error.',
    'Só o `tranca probe` mostra esta mensagem. Os parênteses indicam a primeira etapa que falhou e o erro dela.',
  ],
  [
    'clientRefused',
    'The client is reported until it gets in, or for an hour after its last try.',
    'O cliente é apontado até conseguir entrar, ou por uma hora após a última tentativa.',
  ],
  [
    'clientsCutOff',
    'At least a quarter of the sessions have expired while their connections were still open. It is an outage if no session of production is left, or if several machines have lost three quarters of all sessions. Sessions of homologation and development never cause it. It ends when the ERPs connect again, or after an hour if other ERPs are served.',
    'Um quarto das sessões, ou mais, expirou com a conexão ainda aberta. É grave se não resta nenhuma sessão de produção, ou se várias máquinas perderam três quartos de todas as sessões. Sessões de homologação e de desenvolvimento nunca o causam. Ele some quando os ERPs se conectam de novo, ou após uma hora se outros ERPs são atendidos.',
  ],
  [
    'nobodyAnswers, clusterSlow',
    'Only the monitor shows this as a finding.',
    'Só o monitor mostra isto como diagnóstico.',
  ],
  [
    'complaint',
    'A member reports that it cannot do its work.',
    'Um membro informa que não consegue fazer o seu trabalho.',
  ],
  [
    'warning',
    'A member still works, but reports something that needs attention.',
    'Um membro ainda funciona, mas informa algo que pede atenção.',
  ],
  ['memberSlow', 'It is `BAD` if that member is the leader.', 'É `GRAVE` se esse membro é o líder.'],
  [
    'addressTrouble, addressNotCertified, balancerNotCertified',
    'It is `BAD` while that member is the leader.',
    'É `GRAVE` enquanto esse membro é o líder.',
  ],
  [
    'lagging',
    'The member lacks more than 10,000 of the latest changes.',
    'Faltam a esse membro mais de 10.000 das últimas alterações.',
  ],
  [
    'drained',
    'A drained member is in maintenance: it still votes, but leaves the leadership to the others.',
    'Um membro drenado está em manutenção: ele ainda vota, mas deixa a liderança para os outros.',
  ],
  [
    'outageOver',
    'This finding reports 15 s or more without a leader, and stays for 24 hours.',
    'Este diagnóstico aponta 15 s ou mais sem líder, e permanece por 24 horas.',
  ],
  [
    'clusterRestarted',
    'The finding stays for 24 hours. A restart during an upgrade or a change of members does not count.',
    'O diagnóstico permanece por 24 horas. Um reinício durante uma atualização ou uma mudança de membros não conta.',
  ],
  [
    'electionsRepeated',
    'This finding reports three or more unplanned elections within an hour, and stays for 24 hours. A planned handover of the leadership does not count.',
    'Este diagnóstico aponta três ou mais eleições não planejadas em uma hora, e permanece por 24 horas. Uma passagem planejada da liderança não conta.',
  ],
  [
    'startsRepeated',
    'This finding reports three or more starts within an hour, and stays for 24 hours. Upgrades and the starts of a drained member do not count.',
    'Este diagnóstico aponta três ou mais inícios em uma hora, e permanece por 24 horas. Atualizações e os inícios de um membro drenado não contam.',
  ],
  [
    'countersHeld',
    'A held counter gives no numbers, because the cluster may have forgotten numbers that it has issued.',
    'Um contador retido não emite números, porque o cluster pode ter esquecido números que já emitiu.',
  ],
  [
    'setBackWithoutCounters',
    'This note comes with [setBackLess](#setbackless) or [setBackAhead](#setbackahead).',
    'Esta nota acompanha [setBackLess](#setbackless) ou [setBackAhead](#setbackahead).',
  ],
  [
    'sequenceEnds',
    'The warning begins at 95%. It becomes `BAD` when no number is left.',
    'O aviso começa em 95%. Ele passa a `GRAVE` quando não resta nenhum número.',
  ],
  [
    'gapsDue',
    'The note becomes a warning ten days before that date.',
    'A nota vira um aviso dez dias antes dessa data.',
  ],
  [
    'reconciledLongAgo',
    'The warning appears after 50 hours, if the counter has moved since the comparison.',
    'O aviso aparece após 50 horas, se o contador avançou desde a conferência.',
  ],
  [
    'lockStuck',
    'Requests have waited for the same holder for 10 minutes. Waits that give up and come again within 5 minutes count as one wait. The finding ends when the holder releases the lock, or when nobody waits or comes again.',
    'Há pedidos esperando pelo mesmo dono há 10 minutos. Esperas que desistem e voltam em até 5 minutos contam como uma só. O diagnóstico some quando o dono libera a trava, ou quando ninguém mais espera nem volta.',
  ],
  [
    'lockRefuses',
    'The same holder has turned away requests that came an hour apart. Or it has held the lock for 12 hours, and refuses a request that does not wait, such as the next run of a nightly job with `--skip-if-held`. The finding ends when the holder releases the lock, or when no request has come for 26 hours.',
    'O mesmo dono barrou pedidos que chegaram com uma hora de intervalo. Ou ele está com a trava há 12 horas e barra um pedido que não espera, como a próxima execução de uma tarefa noturna com `--skip-if-held`. O diagnóstico some quando o dono libera a trava, ou após 26 horas sem pedidos.',
  ],
  [
    'locksStuck',
    'A holder (one owner in one session) with several stuck locks has this one finding for all of them.',
    'Um dono (em uma sessão) com várias travas presas gera este único diagnóstico para todas elas.',
  ],
  [
    'manyLocksStuck',
    'It replaces [locksStuck](#locksstuck) if the locks are too many to name in one command.',
    'Ele substitui [locksStuck](#locksstuck) se as travas são muitas para citar em um só comando.',
  ],
  [
    'moreLocksStuck',
    '`doctor` names up to ten holders, and counts the other locks here.',
    'O `doctor` informa até dez donos e conta aqui as outras travas.',
  ],
  [
    'licenseMissing',
    'It is `BAD` if the configuration has `license.vendorPublicKey`, and otherwise a warning once a program asks for a license. If you use only locks and numbers, it stays a note, and there is nothing to do.',
    'É `GRAVE` se a configuração tem `license.vendorPublicKey`. Sem essa opção, vira um aviso quando um programa pede uma licença. Se você só usa travas e números, continua sendo uma nota, e não é preciso fazer nada.',
  ],
  [
    'licenseEnds',
    'The warning begins 15 days before the end.',
    'O aviso começa 15 dias antes do vencimento.',
  ],
  ['productNearlyFull', 'At least 95% of the units are in use.', 'Pelo menos 95% das unidades estão em uso.'],
  [
    'siteLeaseEnded, siteLeaseLate, siteLeaseEndedThere, siteLoansOutlast, reason: leaseEnded',
    '"Lease" here means the share of license units that a site gets from its center for a time.',
    '"Cessão" é a parte das unidades de licença que uma filial recebe do centro por um prazo.',
  ],
  ['heapTight', 'The warning begins at 70%.', 'O aviso começa em 70%.'],
  ['diskFull', 'This finding appears below 0.5 GB.', 'Este diagnóstico aparece abaixo de 0,5 GB.'],
  ['diskLow', 'The warning appears below 2 GB.', 'O aviso aparece abaixo de 2 GB.'],
  [
    'diskSlow',
    'It is a warning from 20 ms on, and `BAD` from 100 ms on.',
    'É um aviso a partir de 20 ms, e `GRAVE` a partir de 100 ms.',
  ],
  [
    'clockTooFast, clockTooSlow, clockAhead, clockBehind',
    'It is a warning from one second on, and `BAD` from one minute on.',
    'É um aviso a partir de um segundo, e `GRAVE` a partir de um minuto.',
  ],
  [
    'certificateEnds, certificateNotRenewed, clientCertificateEnds',
    'The warning begins 30 days before the certificate expires, and becomes `BAD` 7 days before.',
    'O aviso começa 30 dias antes do vencimento, e passa a `GRAVE` 7 dias antes.',
  ],
  ['certificateEnded, clientCertificateEnded', 'The certificate has expired.', 'O certificado expirou.'],
  [
    'authorityEnds',
    "The cluster's certificate authority expires. The warning begins 180 days before, and becomes `BAD` 30 days before.",
    'A autoridade certificadora do cluster vai expirar. O aviso começa 180 dias antes, e passa a `GRAVE` 30 dias antes.',
  ],
  [
    'backupOld',
    'The newest backup of all members is older than twice the time between two backups.',
    'O backup mais novo entre todos os membros tem mais que o dobro do intervalo entre dois backups.',
  ],
  [
    'numbersPartlyUnknown',
    '`doctor` reads the sequences for at most 40 s, and keeps about 10,000 findings of each kind. While this warning lasts, no alarm about numbers is reported as solved.',
    'O `doctor` lê as sequências por no máximo 40 s e guarda cerca de 10.000 diagnósticos de cada tipo. Enquanto este aviso durar, nenhum alarme sobre números é dado como resolvido.',
  ],
  [
    'stopLineCut',
    'Plain `tranca doctor` shows this finding too, while the connection between the other members is cut.',
    'O `tranca doctor` sem opções também mostra este diagnóstico, enquanto o link entre os outros membros está cortado.',
  ],
  [
    'problem: notServing',
    'The member has just become the leader, and serves as soon as a majority has stored its first change.',
    'O membro acabou de virar líder, e começa a atender assim que a maioria grava a primeira alteração dele.',
  ],
  [
    'problem: remembers',
    'This member has started with less data than it once had, for example from an old copy of its disk.',
    'Isso acontece, por exemplo, quando o membro inicia de uma cópia antiga do disco.',
  ],
  [
    'problem: belongsAlready, problem: notFounder',
    'This member has started with an empty directory, and joins the existing cluster.',
    'Este membro iniciou com um diretório vazio e está entrando no cluster que já existe.',
  ],
  [
    'problem: otherIncarnation',
    'Each restore begins a new incarnation of the cluster. Members of different incarnations do not work together.',
    'Cada restauração começa uma nova encarnação do cluster. Membros de encarnações diferentes não trabalham juntos.',
  ],
  [
    'problem: ledgersDiffer',
    'Two members have different data after the same changes, and no majority has shown which one is right. A member that differs from the majority stops with `LEDGERS_DIFFER`.',
    'Dois membros têm dados diferentes após as mesmas alterações, e nenhuma maioria mostrou qual está certo. Um membro que difere da maioria para com `LEDGERS_DIFFER`.',
  ],
  [
    'problem: snapshotInVain',
    'The leader has offered that member a full copy of the data, but the member does not catch up.',
    'O líder ofereceu a esse membro uma cópia completa dos dados, mas ele não se atualiza.',
  ],
  [
    'problem: issuedAfterEnd',
    'The warning ends by itself after seven days.',
    'O aviso some sozinho após sete dias.',
  ],
)

/** Remedies that the manual adds to the message of a finding. They follow the message's own advice, if it has any. */
export const cures = byHeading(
  [
    'serviceInterrupted, serviceUnknown',
    'The command to repeat is `tranca doctor`.',
    'O comando a repetir é `tranca doctor`.',
  ],
  [
    'votesSingle',
    'If you run one member on purpose, keep copies of its backups on another machine.',
    'Se você usa um só membro de propósito, guarde cópias dos backups em outra máquina.',
  ],
  [
    'memberDiskFull, diskFull, diskLow, filesFull',
    'Delete nothing inside the data directory: see [Full disk](troubleshooting.md#full-disk).',
    'Não apague nada dentro do diretório de dados: veja [Disco cheio](problemas.md#disco-cheio).',
  ],
  [
    'problem: fork',
    'Read [Two histories](recovery.md#two-histories) first: its steps begin with stopping the ERP.',
    'Antes, leia [Duas histórias](recuperacao.md#duas-histórias): os passos começam por parar o ERP.',
  ],
  [
    'probeFailed',
    'Run `tranca doctor` on a member. If it finds nothing, the fault lies on the way from this machine: check the address, the firewall, and the certificate or token that you gave to `probe`.',
    'Execute `tranca doctor` em um membro. Se ele não encontrar nada, a falha está no caminho a partir desta máquina: verifique o endereço, o firewall e o certificado ou token que você passou ao `probe`.',
  ],
  [
    'complaint, warning',
    'Find the text among the [problems that a member reports about itself](#problems-that-a-member-reports-about-itself).',
    'Procure o texto entre os [problemas que um membro informa sobre si mesmo](#problemas-que-um-membro-informa-sobre-si-mesmo).',
  ],
  [
    'moreRefusedClients, moreSequences, moreFailingNumbers, moreStranded, moreUnexpectedNumbers, moreReconciliations, moreProducts, siteMoreNumbers, moreClientCertificates',
    '`doctor` names only the ten worst cases of one kind. Solve those, and run `tranca doctor` again to see the next ones.',
    'O `doctor` só cita os dez piores casos de cada tipo. Resolva esses e execute `tranca doctor` de novo para ver os próximos.',
  ],
  [
    'noLeader',
    'An election takes seconds. If it takes longer, start the missing members, and run `tranca health`: it shows what each member waits for.',
    'Uma eleição leva segundos. Se demorar mais, inicie os membros que faltam e execute `tranca health`: ele mostra o que cada membro espera.',
  ],
  [
    'votesInvited',
    'Run `tranca join` with its token on each invited machine. A member gets its vote when it has all data.',
    'Execute `tranca join` com o token em cada máquina convidada. Um membro ganha o voto quando tem todos os dados.',
  ],
  [
    'placeBridgesCut',
    'Repair the connection that [lineCut](#linecut) names.',
    'Conserte o link que [lineCut](#linecut) aponta.',
  ],
  [
    'countersHeld',
    "Open the monitor's page Numbers, or run `tranca sequence reconcile --settle`.",
    'Abra a página Números do monitor ou execute `tranca sequence reconcile --settle`.',
  ],
  [
    'productOver, productFull, productQueued',
    'See who has the units with `tranca license grants`. Ask idle users to sign out, or ask your supplier for more units.',
    'Veja quem está com as unidades com `tranca license grants`. Peça aos usuários ociosos que saiam, ou peça mais unidades ao fornecedor.',
  ],
  [
    'membersUnknown',
    'Run `tranca doctor` again. If the note stays, look at the load and the log of those members.',
    'Execute `tranca doctor` de novo. Se a nota continuar, veja a carga e o log desses membros.',
  ],
  [
    'diskUnknown',
    "Check that the disk with the member's data directory is mounted and answers.",
    'Confira se o disco com o diretório de dados desse membro está montado e responde.',
  ],
  [
    'numbersUnknown',
    "Run `tranca doctor` again, as root on a member. If the warning stays, look at the leader's load and log.",
    'Execute `tranca doctor` de novo, como root em um membro. Se o aviso continuar, veja a carga e o log do líder.',
  ],
  [
    'numbersPartlyUnknown',
    'Solve the other findings about numbers, and run `tranca doctor` again later.',
    'Resolva os outros diagnósticos sobre números e execute `tranca doctor` de novo mais tarde.',
  ],
  [
    'stopNoLeader',
    'Run `tranca doctor` to see why. Repeat the check when the cluster has a leader.',
    'Execute `tranca doctor` para ver o motivo. Repita a verificação quando o cluster tiver um líder.',
  ],
  [
    'stopNoMajority',
    'Start the members that are away, and repeat the check.',
    'Inicie os membros que estão fora e repita a verificação.',
  ],
  [
    'stopLineCut',
    'Repair the network or the firewall between the other members, and repeat the check.',
    'Conserte a rede ou o firewall entre os outros membros e repita a verificação.',
  ],
  [
    'stopLastResort',
    "If the other member's maintenance is over, run `tranca undrain NAME` for it first. Otherwise expect a longer pause.",
    'Se a manutenção do outro membro terminou, execute antes `tranca undrain NAME` para ele. Senão, conte com uma pausa mais longa.',
  ],
  [
    'upgradeOrder',
    'Upgrade the members in this order, as [the guide](upgrading.md) shows.',
    'Atualize os membros nessa ordem, como mostra [o guia](atualizacao.md).',
  ],
  [
    'problem: notServing, reason: election, reason: leaderUnconfirmed',
    'Wait a few seconds, and look again. If it lasts, run `tranca doctor`, and check that most members run and reach each other.',
    'Espere alguns segundos e verifique de novo. Se continuar, execute `tranca doctor` e confira se a maioria dos membros está no ar e se comunica.',
  ],
  [
    'problem: waits, problem: unconfirmed',
    'Start the other members. If they run, check that this machine reaches their port for members (usually 5655).',
    'Inicie os outros membros. Se eles estão no ar, confira se esta máquina alcança a porta de membros deles (normalmente 5655).',
  ],
  [
    'problem: empty',
    'For a new cluster, start all its members. If this member had data before, stop it, and check that its disk is mounted. If the data is lost, [repair the member](troubleshooting.md#a-node-refuses-to-start).',
    'Em um cluster novo, inicie todos os membros. Se este membro já tinha dados, pare-o e confira se o disco está montado. Se os dados se perderam, [repare o membro](problemas.md#um-nó-se-recusa-a-iniciar).',
  ],
  [
    'problem: emptyButFounded, problem: emptyWithBackup, problem: emptyWithOther, problem: emptyBackupsUnread',
    'If other members have their data, start them, and this member joins them. Otherwise see [A member starts with an empty directory](recovery.md#a-member-starts-with-an-empty-directory).',
    'Se outros membros têm os dados, inicie-os, e este membro se junta a eles. Caso contrário, veja [Um membro inicia com o diretório vazio](recuperacao.md#um-membro-inicia-com-o-diretório-vazio).',
  ],
  [
    'problem: rejoins, problem: remembers, problem: belongsAlready, problem: notFounder',
    'Wait, and do not stop another member meanwhile. This member gets all data from the leader, and then votes.',
    'Espere, e não pare outro membro enquanto isso. Este membro recebe todos os dados do líder e depois passa a votar.',
  ],
  [
    'problem: forkReported',
    'Follow [Two histories](recovery.md#two-histories), which begins with stopping the ERP.',
    'Siga [Duas histórias](recuperacao.md#duas-histórias), que começa por parar o ERP.',
  ],
  [
    'problem: lostEntries, problem: acceptsNothing',
    'If nothing was lost, this ends within seconds. If it lasts, follow [Two histories](recovery.md#two-histories).',
    'Se nada se perdeu, isso termina em segundos. Se continuar, siga [Duas histórias](recuperacao.md#duas-histórias).',
  ],
  [
    'problem: otherIncarnation',
    'Let the member with the lower number join the restored cluster.',
    'Faça o membro com o número menor entrar no cluster restaurado.',
  ],
  [
    'problem: foundedTwice',
    'Do this at once, because it issues numbers that are already in use. Then [correct the numbers](recovery.md#correct-the-numbers).',
    'Faça isso já, porque ele emite números repetidos. Depois [corrija os números](recuperacao.md#corrigir-os-números).',
  ],
  [
    'problem: processRefused, problem: misplaced',
    'Find out whether a copy of the member runs, such as a cloned virtual machine, and stop the process that you do not want. If the member has moved, [give the cluster its new address](members.md).',
    'Descubra se há uma cópia do membro em execução, como uma máquina virtual clonada, e pare o processo que você não quer. Se o membro mudou de lugar, [informe o novo endereço ao cluster](membros.md).',
  ],
  [
    'problem: ledgersDiffer',
    'Make sure that all members run, so that a majority can decide. If a member then stops, keep its directory for the authors of Tranca, and [repair it](troubleshooting.md#a-node-refuses-to-start).',
    'Garanta que todos os membros estejam no ar, para que uma maioria possa decidir. Se um membro parar, guarde o diretório dele para os autores do Tranca e [repare-o](problemas.md#um-nó-se-recusa-a-iniciar).',
  ],
  [
    'problem: snapshotInVain',
    'Read the log of that member. If it stays behind, stop it and [repair it](troubleshooting.md#a-node-refuses-to-start).',
    'Leia o log desse membro. Se ele continuar atrasado, pare-o e [repare-o](problemas.md#um-nó-se-recusa-a-iniciar).',
  ],
  [
    'problem: diskFull, problem: silence.diskFull, reason: diskFull',
    '[Free at least 200 MB](troubleshooting.md#full-disk) on that machine, but delete nothing inside the data directory.',
    '[Libere pelo menos 200 MB](problemas.md#disco-cheio) nessa máquina, mas não apague nada dentro do diretório de dados.',
  ],
  [
    'problem: pathDeaf',
    'The member cannot listen on one of its addresses. Check that the machine has that address, and that no other program uses the port.',
    'O membro não consegue escutar em um dos seus endereços. Confira se a máquina tem esse endereço e se nenhum outro programa usa a porta.',
  ],
  [
    'problem: relays, problem: relaysOne',
    'Repair the network or the firewall between the client and the leader. Until then, its requests take a detour. It returns to the leader by itself.',
    'Conserte a rede ou o firewall entre o cliente e o líder. Até lá, os pedidos dele fazem um desvio. Ele volta ao líder sozinho.',
  ],
  [
    'problem: addressesDiffer',
    'Write the same `virtualAddress` into both configurations, and restart the member that you changed. Until then, the two refuse each other.',
    'Escreva o mesmo `virtualAddress` nas duas configurações e reinicie o membro que você alterou. Até lá, um recusa o outro.',
  ],
  [
    'problem: addressTwice',
    'Run `tranca address status`. Find the other machine that uses this address, and take the address away from it.',
    'Execute `tranca address status`. Encontre a outra máquina que usa esse endereço e tire-o dela.',
  ],
  [
    'problem: helperDied',
    "The warning ends after ten minutes. If it comes again, look in the system's log for what ends the process, such as a lack of memory.",
    'O aviso some após dez minutos. Se ele voltar, procure no log do sistema o que encerra o processo, como falta de memória.',
  ],
  [
    'problem: backupFailed, problem: noBackup, problem: oldBackup',
    "Read the member's log. Check that the folder has room, and that the service may write to it. Meanwhile, make a backup with `tranca backup --out FILE`.",
    'Leia o log do membro. Confira se a pasta tem espaço e se o serviço pode gravar nela. Enquanto isso, faça um backup com `tranca backup --out ARQUIVO`.',
  ],
  [
    'problem: softHardlock',
    'On a test system, there is nothing to do. In production, [install a dongle or a TPM](hardlock.md) before that day.',
    'Em um sistema de teste, não é preciso fazer nada. Em produção, [instale um dongle ou um TPM](hardlock.md) antes desse dia.',
  ],
  [
    'problem: hardlockTrouble',
    'Follow the advice in the message. `tranca hardlock status` shows the devices of all members.',
    'Siga a orientação da mensagem. O `tranca hardlock status` mostra os dispositivos de todos os membros.',
  ],
  [
    'problem: otherCustomer',
    'Replace it with a device that the vendor has prepared for your company.',
    'Troque-o por um dispositivo que o fornecedor preparou para a sua empresa.',
  ],
  [
    'problem: hardlockCopy',
    'Run `tranca hardlock status`, and find out which machine has the original. Remove the copy, and tell the vendor.',
    'Execute `tranca hardlock status` e descubra qual máquina tem o original. Retire a cópia e avise o fornecedor.',
  ],
  [
    'problem: silence.nobodyThere',
    "Read the member's log, and start it. If it runs, check the address and the firewall.",
    'Leia o log do membro e inicie-o. Se ele está no ar, verifique o endereço e o firewall.',
  ],
  [
    'problem: silence.unknownHost',
    'Correct the name in the address, or add it to your DNS or to `/etc/hosts`.',
    'Corrija o nome no endereço, ou inclua-o no seu DNS ou em `/etc/hosts`.',
  ],
  [
    'problem: silence.noRoute, problem: silence.tooLate, problem: silence.other',
    "Check that the machine is on, and the network and firewall on the way to it. Then read the member's log.",
    'Confira se a máquina está ligada, e verifique a rede e o firewall até ela. Depois leia o log do membro.',
  ],
  [
    'problem: silence.otherProgram, problem: silence.oldTls',
    "Check that the address has the member's port for clients (usually 5555), and that no other program or proxy answers there.",
    'Confira se o endereço tem a porta de clientes do membro (normalmente 5555), e se nenhum outro programa ou proxy responde nela.',
  ],
  [
    'problem: silence.notValidYet, problem: silence.expired',
    'Compare the clocks of both machines. If the certificate has really expired, run `tranca cert renew` on that member.',
    'Compare os relógios das duas máquinas. Se o certificado venceu mesmo, execute `tranca cert renew` nesse membro.',
  ],
  [
    'problem: silence.noTls',
    'If the cluster runs without TLS, leave out the options `--ca`, `--cert` and `--key`. Otherwise check the address and its port.',
    'Isso vale se o cluster roda sem TLS. Caso contrário, confira o endereço e a porta.',
  ],
  [
    'reason: accessInDoubt',
    'Run `tranca doctor` for the cause, and `tranca probe` on an ERP server.',
    'Execute `tranca doctor` para ver a causa, e `tranca probe` em um servidor do ERP.',
  ],
  [
    'reason: metricExceeded',
    'The ERP has reported more employees, contracts or the like than the license allows. Correct that number in the ERP, or ask your supplier for a key with a higher limit.',
    'O ERP informou mais funcionários, contratos ou semelhantes do que a licença permite. Corrija esse número no ERP ou peça ao fornecedor uma chave com um limite maior.',
  ],
)
