import type { Language } from '@tranca/tool/internal'
import { catalog, type Saying } from '@tranca/tool/sentences'

/** The texts that appear only in the drill's HTML report. Texts shared with the terminal output are in ../texts.ts. */
const labels = catalog(
  {
    title: 'Tranca: failover drill',
    subtitle: 'Cluster {cluster}, {started}',
    allKept: 'Nothing was lost or given twice, and the cluster answered all the time.',
    allKeptAfter:
      'Nothing was lost or given twice, and the cluster was never silent for more than {longest}.',
    withoutFault: 'No fault was tried.',
    lost: 'Answers lost',
    twice: 'Given twice',
    longest: 'Longest silence',
    noneSeen: 'none',
    rate: 'Answers a second',
    invoiceRate: 'Invoices a second',
    median: 'Median delay',
    p99: '99th percentile',
    figuresNote:
      'An answer is lost if the cluster gave it and later did not have it. A number, lock or license is given twice if two clients got it. An invoice takes a lock, draws and confirms a number, and releases the lock. Half of the requests were answered within the median delay, and 99% within the 99th percentile, counted from when each was due.',

    plotTitle: 'Delay of the answers, in ms',
    slowest: 'slowest',
    mean: 'mean',
    seconds: 'seconds since the start',
    minutes: 'minutes since the start',
    scaleNote: 'Each line of the scale is ten times the one below.',
    marksNote: 'A triangle marks a fault.',
    bandsNote: 'A numbered band marks a silence.',

    silences: 'Silences',
    silencesNote:
      'A silence is a time in which clients waited and got no answer. This drill accepts up to {limit}. The leader is the member that answers the clients, and its hardlock is the device that the license may require.',
    noSilence: 'There was no silence.',
    number: 'Silence',
    time: 'Time since the start',
    length: 'Length',
    tooLong: '{length}, too long',
    oldLeader: 'Old leader',
    newLeader: 'New leader',
    hardlock: 'Its hardlock',
    'hardlock.proved': 'proved',
    'hardlock.notProved': 'not proved',
    'hardlock.none': 'not required',
    'hardlock.unknown': 'unknown',
    unknown: 'unknown',
    onlyFirst: 'The table has the first {shown} of {count} cases.',

    newConnections: 'New connections',
    newConnectionsNote:
      'A program that is connected can move to another member by itself. A program that starts, or that uses HTTP, depends on these addresses, so the drill keeps connecting to them.',
    address: 'Address',
    notBack: '{length}, did not come back',
    absences: 'Members that were away',

    faults: 'Faults',
    fault: 'Fault',
    member: 'Member',
    'fault.promote': 'the member was promoted',
    'fault.drain': 'the member was drained',
    'fault.command': "the user's command ran",
    'fault.observed': 'the member stopped leading or answering',
    faultFailed: 'could not be caused: {error}',

    findings: 'Wrong answers',
    finding: 'Error',
    thing: 'Kind',
    name: 'Name',
    value: 'Value',
    'finding.lost': 'lost',
    'finding.twice': 'given twice',
    'thing.number': 'number',
    'thing.lock': 'lock',
    'thing.token': 'fencing token',
    'thing.license': 'license',

    capacity: 'Capacity',
    capacityFound:
      'The highest rate that was kept is {rate} requests a second, with {invoices} whole invoices a second. The limit may be its own machine, the network or the cluster.',
    noCapacity: 'The drill did not reach the limit of the cluster.',
    noneKept: 'Not even the first rate was kept.',
    wanted: 'Wanted requests a second',
    notKept: '{rate}, not kept',

    run: 'About this drill',
    cluster: 'Cluster',
    members: 'Members',
    release: 'Release of Tranca',
    twoReleases: '{cluster} at the leader, {drill} in the drill',
    host: 'Machine of the drill',
    addresses: 'Given addresses',
    command: 'Command',
    started: 'Start',
    duration: 'Duration',
    mode: 'Method',
    'mode.wait': 'The drill waited for a person to cause a fault.',
    'mode.planned': 'The drill promoted and drained the members in turn.',
    'mode.command': "The drill ran the user's command for each fault.",
    'mode.load': 'The drill made load, without a fault.',
    'mode.capacity': 'The drill raised the rate step by step, without a fault.',
    work: 'Load',
    locksAndNumbers: 'locks and numbers',
    withLicenses: 'locks, numbers, and licenses of the product {product}',
    namespace: 'Namespace',
    answers: 'Answers',
    unanswered: 'Unanswered requests',
    unsent: 'Requests never sent',
    history: "In the cluster's history",
    yes: 'yes',
    no: 'no',
    leftBehind: 'Left behind',
    nothing: 'nothing',
    'left.namespace': 'the namespace {name} ({cause})',
    'left.drained': 'the member {name} is still drained ({cause})',
  },
  {
    title: 'Tranca: simulado de failover',
    subtitle: 'Cluster {cluster}, {started}',
    allKept: 'Nada se perdeu nem foi entregue em dobro, e o cluster respondeu o tempo todo.',
    allKeptAfter:
      'Nada se perdeu nem foi entregue em dobro, e o cluster nunca ficou mais de {longest} sem responder.',
    withoutFault: 'Nenhuma falha foi testada.',
    lost: 'Respostas perdidas',
    twice: 'Entregues em dobro',
    longest: 'Maior silêncio',
    noneSeen: 'nenhum',
    rate: 'Respostas por segundo',
    invoiceRate: 'Notas por segundo',
    median: 'Espera mediana',
    p99: 'Percentil 99',
    figuresNote:
      'Uma resposta conta como perdida se o cluster a deu e depois a esqueceu. Há entrega em dobro se dois clientes recebem o mesmo número, a mesma trava ou a mesma licença. Uma nota pega uma trava, tira e confirma um número e solta a trava. Metade dos pedidos foi respondida dentro da espera mediana, e 99% dentro do percentil 99, a contar da hora prevista para cada um.',

    plotTitle: 'Espera pelas respostas, em ms',
    slowest: 'a mais lenta',
    mean: 'média',
    seconds: 'segundos desde o início',
    minutes: 'minutos desde o início',
    scaleNote: 'Cada linha da escala vale dez vezes a de baixo.',
    marksNote: 'Um triângulo marca uma falha.',
    bandsNote: 'Uma faixa numerada marca um silêncio.',

    silences: 'Silêncios',
    silencesNote:
      'Um silêncio é um período em que os clientes esperaram sem receber resposta. Este simulado aceita até {limit}. O líder é o membro que atende os clientes, e o hardlock dele é o dispositivo que a licença pode exigir.',
    noSilence: 'Não houve silêncio.',
    number: 'Silêncio',
    time: 'Tempo desde o início',
    length: 'Duração',
    tooLong: '{length}, longo demais',
    oldLeader: 'Líder anterior',
    newLeader: 'Novo líder',
    hardlock: 'Hardlock dele',
    'hardlock.proved': 'comprovado',
    'hardlock.notProved': 'não comprovado',
    'hardlock.none': 'não exigido',
    'hardlock.unknown': 'desconhecido',
    unknown: 'desconhecido',
    onlyFirst: 'A tabela mostra os primeiros {shown} casos, de {count}.',

    newConnections: 'Novas conexões',
    newConnectionsNote:
      'Um programa já conectado consegue passar sozinho para outro membro. Um programa que inicia, ou que usa HTTP, depende destes endereços, e por isso o simulado se conecta a eles o tempo todo.',
    address: 'Endereço',
    notBack: '{length}, não voltou',
    absences: 'Membros que ficaram fora do ar',

    faults: 'Falhas',
    fault: 'Falha',
    member: 'Membro',
    'fault.promote': 'o membro foi promovido',
    'fault.drain': 'o membro foi drenado',
    'fault.command': 'o comando do usuário foi executado',
    'fault.observed': 'o membro deixou de liderar ou de responder',
    faultFailed: 'não foi possível provocar: {error}',

    findings: 'Respostas erradas',
    finding: 'Erro',
    thing: 'Tipo',
    name: 'Nome',
    value: 'Valor',
    'finding.lost': 'perda',
    'finding.twice': 'entrega em dobro',
    'thing.number': 'número',
    'thing.lock': 'trava',
    'thing.token': 'token de fencing',
    'thing.license': 'licença',

    capacity: 'Capacidade',
    capacityFound:
      'A maior taxa sustentada foi de {rate} pedidos por segundo, com {invoices} notas completas por segundo. O limite pode ser a máquina dele, a rede ou o cluster.',
    noCapacity: 'O simulado não chegou ao limite do cluster.',
    noneKept: 'Nem a primeira taxa foi sustentada.',
    wanted: 'Pedidos desejados por segundo',
    notKept: '{rate}, não sustentada',

    run: 'Sobre este simulado',
    cluster: 'Cluster',
    members: 'Membros',
    release: 'Versão do Tranca',
    twoReleases: '{cluster} no líder, {drill} no simulado',
    host: 'Máquina do simulado',
    addresses: 'Endereços informados',
    command: 'Comando',
    started: 'Início',
    duration: 'Duração',
    mode: 'Método',
    'mode.wait': 'O simulado esperou que uma pessoa provocasse a falha.',
    'mode.planned': 'O simulado promoveu e drenou os membros, um de cada vez.',
    'mode.command': 'O simulado executou o comando do usuário para cada falha.',
    'mode.load': 'O simulado gerou carga, sem falhas.',
    'mode.capacity': 'O simulado aumentou a taxa em etapas, sem falhas.',
    work: 'Carga',
    locksAndNumbers: 'travas e números',
    withLicenses: 'travas, números e licenças do produto {product}',
    namespace: 'Namespace',
    answers: 'Respostas',
    unanswered: 'Pedidos sem resposta',
    unsent: 'Pedidos nunca enviados',
    history: 'No histórico do cluster',
    yes: 'sim',
    no: 'não',
    leftBehind: 'Ficou sem limpar',
    nothing: 'nada',
    'left.namespace': 'o namespace {name} ({cause})',
    'left.drained': 'o membro {name} continua drenado ({cause})',
  },
)

/** The texts of the page, and the functions that format its numbers and times, in one language. */
export interface PageWords {
  readonly language: Language
  readonly say: Saying<typeof labels.texts, string>
  number(value: number): string
  /** Formats a duration that is given in milliseconds. Returns a dash if the duration is unknown. */
  length(ms: number | null): string
  seconds(ms: number): string
  /** Formats an ISO 8601 time in this machine's time zone, with the name of the zone. */
  moment(time: string): string
}

export function pageWords(language: Language): PageWords {
  const number = (value: number) => value.toLocaleString(language, { maximumFractionDigits: 1 })
  return {
    language,
    say: (code, ...values) => labels.say(code, ...values).in(language, (english) => english),
    number,
    length: (ms) => (ms === null ? '-' : `${number(ms)}\u00a0ms`),
    seconds: (ms) => `${number(ms / 1_000)}\u00a0s`,
    moment: (time) =>
      new Date(time).toLocaleString(language, { dateStyle: 'long', timeStyle: 'long', hourCycle: 'h23' }),
  }
}
