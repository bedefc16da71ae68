/** The texts of `tranca drill`. */
export const drillEn = {
  'help.drill': 'Run a failover drill: make load, check every answer, measure each silence',
  'option.drillSeconds':
    'length of the load; with --faults planned or --run, the drill ends with its last trial unless this is given and longer',
  'option.drillRate': 'requests per second',
  'option.drillCapacity':
    'double the rate step by step until the answers fall behind; this slows the other clients down',
  'option.drillProduct': 'also hold one license of this concurrent product',
  'option.drillFaults':
    'wait: a person causes the fault; planned: promote and drain each member, as an administrator; none: only load',
  'option.drillRun':
    'shell command that causes the fault of each trial; it gets TRANCA_LEADER, TRANCA_LEADER_HOST, TRANCA_LEADER_ADDRESS and TRANCA_TRIAL',
  'option.drillTrials': 'how many times to run that command',
  'option.drillRunTimeout': 'time limit of that command',
  'option.drillMaxSilence': 'longest acceptable time without an answer',
  'option.drillHtml': 'also write the report to this file, as one page that works offline',
  'exit.passed': 'the drill passed',
  'exit.failed': 'the drill failed: an answer was lost or doubled, or a silence was too long',
  'exit.undecided': 'the drill could not begin, or could not decide',
  'cause.DRILL_NOT_BEGUN': 'The drill has not begun. {why}',
  'drill.badFaults': "--faults: '{text}', expected wait, planned or none",
  'drill.badDuration': "{flag}: '{text}', expected a duration from 1ms to 1h",
  'drill.refused.role': 'It needs the role {needs}, and this credential has the role {has}.',
  'drill.refused.namespace':
    'It needs the right to all names in the namespaces {pattern}, and access.rights does not give it to this credential.',
  'drill.refused.noSuccessor':
    'It needs two members that may take over. A witness and a drained member do not count.',
  'drill.refused.wouldNotSurvive': 'The cluster would not survive a trial. {why}',
  'drill.refused.votersAway': 'A trial needs all members that vote. Not working now: {names}.',
  'drill.refused.productUnknown': 'The license key has no product {product} for production.',
  'drill.refused.productNotConcurrent':
    'Product {product} is not a concurrent product, so the drill could not give its license back.',
  'drill.refused.productFull': 'Product {product} has no free license.',
  'drill.refused.productRefused':
    'The user tranca-drill would get no license of product {product} ({cause}). Run the drill without --product, or look at: tranca license rules',
  'drill.began': 'The drill makes load in the namespace {namespace}.',
  'drill.causeFault': '{leader} leads. You can pull its cable or stop its machine now.',
  'drill.leaderHere':
    '{leader} leads, and runs on this machine. You can kill its process now. Do not pull its cable, because that would cut off the drill too. To try the cable, run the drill on another machine, or promote another member.',
  'drill.commandHere':
    'The leader {leader} runs on this machine. The drill can measure the end of its process, but not the loss of this machine or its network. For that, run the drill on another machine.',
  'drill.awaitsRemoval':
    'The drill waits up to {duration} to remove the namespace {namespace}, because a lost session in it has not yet expired.',
  'drill.causeNoFault': 'Cause no fault now. {why}',
  'drill.awaitsMembers': 'The drill waits until every member answers and has caught up.',
  'drill.awaitsHealth': 'The next trial waits until the cluster is healthy.',
  'drill.stopping': 'The drill stops and cleans up. If you end it now, the next run cleans up.',
  'drill.live': '{at}  {state}  answers {answers}  silences {silences}  lost {lost}  twice {twice}',
  'drill.live.leader': 'leader {leader}',
  'drill.live.silent': 'NO ANSWER for {duration}',
  'drill.summary': 'The cluster {cluster} gave {answers} answers in {duration}.',
  'drill.figures': 'Rate: {rate} a second. Median: {median}. 99th percentile: {p99}.',
  'drill.unanswered': 'Requests without an answer: {count}. They do not count as lost.',
  'drill.column.wanted': 'WANTED/S',
  'drill.column.rate': 'ANSWERS/S',
  'drill.column.median': 'MEDIAN',
  'drill.column.p99': '99TH PERCENTILE',
  'drill.column.at': 'AT',
  'drill.column.silence': 'SILENCE',
  'drill.column.oldLeader': 'OLD LEADER',
  'drill.column.newLeader': 'NEW LEADER',
  'drill.column.hardlock': 'ITS HARDLOCK',
  'drill.capacity':
    'The capacity is {rate} answers a second, as seen from this machine. The limit may be this machine, the network or the cluster.',
  'drill.noCapacity': 'The drill has not reached the limit of the cluster.',
  'drill.fault.promote': 'At {at}, the drill promoted {member}.',
  'drill.fault.drain': 'At {at}, the drill drained {member}.',
  'drill.fault.command': 'At {at}, the drill ran the command for the leader {member}.',
  'drill.fault.observed': 'At {at}, {member} stopped leading or answering.',
  'drill.fault.failed': 'At {at}, the trial with {member} went wrong: {error}.',
  'drill.noSilence': 'There was no silence.',
  'drill.unknown': 'unknown',
  'drill.hardlock.proved': 'proved',
  'drill.hardlock.notProved': 'not proved',
  'drill.hardlock.none': 'not required',
  'drill.hardlock.unknown': 'unknown',
  'drill.finding.lost': 'At {at}, the cluster had lost {what}.',
  'drill.finding.twice': 'At {at}, the cluster gave {what} twice.',
  'drill.thing.number': 'the number {value} of the sequence {name}',
  'drill.thing.lock': 'the lock {name} (token {value})',
  'drill.thing.token': 'the fencing token {value}',
  'drill.thing.license': 'the grant {value} of product {name}',
  'drill.cleaned': 'The namespace {namespace} of an earlier drill was removed.',
  'drill.left.noRight':
    'The namespace {name} stays, because only an administrator may remove it. The next drill of an administrator removes it, and records that in the history.',
  'drill.left.namespace':
    'The namespace {name} could not be removed ({cause}). The next drill of an administrator tries again.',
  'drill.left.drained':
    '{name} is still drained ({cause}). The cluster ends this drain by itself within a minute.',
  'drill.end': 'Answers lost: {lost}. Given twice: {twice}.',
} as const

export const drillPtBr: Readonly<Record<keyof typeof drillEn, string>> = {
  'help.drill': 'Executa um simulado de failover: gera carga, confere cada resposta e mede cada silêncio',
  'option.drillSeconds':
    'duração da carga; com --faults planned ou --run, o simulado termina na última rodada, a menos que este valor seja informado e maior',
  'option.drillRate': 'pedidos por segundo',
  'option.drillCapacity':
    'dobra a taxa em etapas até as respostas ficarem para trás; isso deixa os outros clientes mais lentos',
  'option.drillProduct': 'também ocupa uma licença deste produto concorrente',
  'option.drillFaults':
    'wait: uma pessoa provoca a falha; planned: promove e drena cada membro, como administrador; none: só carga',
  'option.drillRun':
    'comando de shell que provoca a falha de cada rodada; ele recebe TRANCA_LEADER, TRANCA_LEADER_HOST, TRANCA_LEADER_ADDRESS e TRANCA_TRIAL',
  'option.drillTrials': 'quantas vezes executar esse comando',
  'option.drillRunTimeout': 'tempo limite desse comando',
  'option.drillMaxSilence': 'maior tempo aceitável sem resposta',
  'option.drillHtml': 'também grava o relatório neste arquivo, como uma página que funciona sem rede',
  'exit.passed': 'o simulado terminou com aprovação',
  'exit.failed': 'reprovação: resposta perdida ou em dobro, ou silêncio longo demais',
  'exit.undecided': 'o simulado não pôde começar ou ficou sem conclusão',
  'cause.DRILL_NOT_BEGUN': 'O simulado não começou. {why}',
  'drill.badFaults': "--faults: '{text}', esperava-se wait, planned ou none",
  'drill.badDuration': "{flag}: '{text}', esperava-se uma duração de 1ms a 1h",
  'drill.refused.role': 'Ele precisa do papel {needs}, e esta credencial tem o papel {has}.',
  'drill.refused.namespace':
    'Ele precisa do direito a todos os nomes nos namespaces {pattern}, e access.rights não dá esse direito a esta credencial.',
  'drill.refused.noSuccessor':
    'Ele precisa de dois membros que possam assumir a liderança. Uma testemunha e um membro drenado não contam.',
  'drill.refused.wouldNotSurvive': 'O cluster não sobreviveria a uma rodada. {why}',
  'drill.refused.votersAway': 'Uma rodada precisa de todos os membros com voto. Fora do ar agora: {names}.',
  'drill.refused.productUnknown': 'A chave de licença não tem o produto {product} para produção.',
  'drill.refused.productNotConcurrent':
    'O produto {product} não é concorrente, então o simulado não poderia devolver a licença.',
  'drill.refused.productFull': 'O produto {product} não tem licença livre.',
  'drill.refused.productRefused':
    'O usuário tranca-drill não receberia uma licença do produto {product} ({cause}). Execute o simulado sem --product, ou consulte: tranca license rules',
  'drill.began': 'O simulado gera carga no namespace {namespace}.',
  'drill.causeFault': '{leader} é o líder. Você já pode puxar o cabo ou desligar a máquina dele.',
  'drill.leaderHere':
    '{leader} é o líder e está nesta máquina. Você já pode matar o processo dele. Não puxe o cabo, porque isso isolaria também o simulado. Para testar o cabo, execute o simulado em outra máquina ou promova outro membro.',
  'drill.commandHere':
    'O líder {leader} está nesta máquina. O simulado consegue medir o fim do processo dele, mas não a perda desta máquina ou da rede dela. Para isso, execute o simulado em outra máquina.',
  'drill.awaitsRemoval':
    'O simulado espera até {duration} para remover o namespace {namespace}, porque uma sessão perdida nele ainda não expirou.',
  'drill.causeNoFault': 'Não provoque uma falha agora. {why}',
  'drill.awaitsMembers': 'O simulado espera até que todos os membros respondam e estejam em dia.',
  'drill.awaitsHealth': 'A próxima rodada espera até o cluster ficar saudável.',
  'drill.stopping':
    'O simulado vai parar e fazer a limpeza. Se você o encerrar agora, a próxima execução faz a limpeza.',
  'drill.live': '{at}  {state}  respostas {answers}  silêncios {silences}  perdidas {lost}  em dobro {twice}',
  'drill.live.leader': 'líder {leader}',
  'drill.live.silent': 'SILÊNCIO há {duration}',
  'drill.summary': 'O cluster {cluster} deu {answers} respostas em {duration}.',
  'drill.figures': 'Taxa: {rate} por segundo. Mediana: {median}. Percentil 99: {p99}.',
  'drill.unanswered': 'Pedidos sem resposta: {count}. Eles não contam como perdidos.',
  'drill.column.wanted': 'PEDIDOS/S',
  'drill.column.rate': 'RESPOSTAS/S',
  'drill.column.median': 'MEDIANA',
  'drill.column.p99': 'PERCENTIL 99',
  'drill.column.at': 'AOS',
  'drill.column.silence': 'SILÊNCIO',
  'drill.column.oldLeader': 'LÍDER ANTERIOR',
  'drill.column.newLeader': 'NOVO LÍDER',
  'drill.column.hardlock': 'HARDLOCK DELE',
  'drill.capacity':
    'A capacidade é de {rate} respostas por segundo, vista desta máquina. O limite pode ser esta máquina, a rede ou o cluster.',
  'drill.noCapacity': 'O simulado não chegou ao limite do cluster.',
  'drill.fault.promote': 'Aos {at}, o simulado promoveu {member}.',
  'drill.fault.drain': 'Aos {at}, o simulado drenou {member}.',
  'drill.fault.command': 'Aos {at}, o simulado executou o comando para o líder {member}.',
  'drill.fault.observed': 'Aos {at}, {member} deixou de liderar ou de responder.',
  'drill.fault.failed': 'Aos {at}, a rodada com {member} deu errado: {error}.',
  'drill.noSilence': 'Não houve silêncio.',
  'drill.unknown': 'desconhecido',
  'drill.hardlock.proved': 'comprovado',
  'drill.hardlock.notProved': 'não comprovado',
  'drill.hardlock.none': 'não exigido',
  'drill.hardlock.unknown': 'desconhecido',
  'drill.finding.lost': 'Aos {at}, o cluster havia perdido {what}.',
  'drill.finding.twice': 'Aos {at}, o cluster entregou em dobro {what}.',
  'drill.thing.number': 'o número {value} da sequência {name}',
  'drill.thing.lock': 'a trava {name} (token {value})',
  'drill.thing.token': 'o token de fencing {value}',
  'drill.thing.license': 'a concessão {value} do produto {name}',
  'drill.cleaned': 'O namespace {namespace}, de um simulado anterior, foi removido.',
  'drill.left.noRight':
    'O namespace {name} permanece, porque só um administrador pode removê-lo. O próximo simulado de um administrador o remove e registra isso no histórico.',
  'drill.left.namespace':
    'Não foi possível remover o namespace {name} ({cause}). O próximo simulado de um administrador tenta de novo.',
  'drill.left.drained':
    '{name} continua drenado ({cause}). O cluster encerra essa drenagem sozinho em até um minuto.',
  'drill.end': 'Respostas perdidas: {lost}. Entregues em dobro: {twice}.',
}
