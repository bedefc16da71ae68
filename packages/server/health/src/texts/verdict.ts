import { fill } from '@tranca/tool/sentences'
import { counterNames, listOf } from '../verdict/names.ts'
import type { Assessment, ClusterVerdict, Reason, Service, ServiceVerdict } from '../verdict/types.ts'

const en = {
  services: { numbers: 'numbers', locks: 'locks', licenses: 'licenses' },
  /** The title for each state of a service. The order of the keys is the display order, with the worst state first. */
  states: {
    stopped: '{services} are STOPPED{since}',
    partly: '{services} are STOPPED for some{since}',
    unknown: 'it is not known whether {services} work',
    works: '{services} work',
    unused: '{services} are not in use',
  },
  again: '{services} work again',
  needsPerson: 'But something needs a person now',
  worst: 'Worst finding',
  and: ' and ',
  since: ' since {moment}',
  refused: 'refused: {clients}',
  programs: '{count:program|programs}: {clients}',
  heldOfAll: '{count} of {of} {of:counter|counters} {count:is|are} held',
  reasons: {
    sequenceHeld: '{count} {count:counter is|counters are} held',
    numberFails: '{count} {count:counter stands|counters stand} at a number that keeps failing',
    counterMissing: 'the restored data lacks {count} {count:counter|counters}',
    unsettled: '{count} {count:counter is|counters are} not settled after an emergency',
    overflow: '{count} {count:counter is|counters are} used up',
    rangeExhausted: '{count} {count:counter has|counters have} no authorized number left',
    rangeExpired: 'the authorized range of {count} {count:counter|counters} has ended',
    chainOpen: '{count} chained {count:counter waits|counters wait} for the document before',
    doubtsExceeded: 'too many numbers are in doubt',
    namesExceeded: 'the limit of names is reached',
    memoryExceeded: 'the members have no memory for more names or numbers',
    sessionsExceeded: 'the limit of sessions is reached',
    notLicensed: 'no license key is installed',
    expired: 'the license key has ended',
    restricted: 'the license key is not valid',
    noHardlock: 'no member proves a hardlock',
    notDistributed: 'a product has no units in this installation',
    leaseEnded: 'the lease of this site has ended',
    siteDuplicates: 'but two places issue the same ones; see tranca doctor',
    leaseLate: 'they may stop at a site, whose lease was not renewed in time',
    metricExceeded: 'a metric is over its limit',
    everybodyRefused: 'the last {count} users who asked got no license',
    programRefused:
      'the last {count} users who asked got no license, but the cause may be a test program or an intended rule',
    diskFull: "the leader's disk is full",
    disksHang: 'too few members can write to their disks',
    noMajority: '{count} of {of} voters {count:is|are} down',
    noLeader: 'no member leads',
    notServed: 'no request gets through at {address}',
    httpSilent: 'the HTTP port {address} does not answer',
    certificateEnded: "a client's certificate has ended",
    probeFailed: 'the try from this machine failed',
    nobodyAnswers: 'no member answers',
    othersMayServe: 'the members that answer have no leader{since}, and the majority cannot be reached',
    election: 'the members are choosing a leader',
    leaderUnconfirmed: 'no leader has confirmed it',
    accessInDoubt: 'some ERPs may not reach the cluster',
  },
}

const ptBr: typeof en = {
  services: { numbers: 'números', locks: 'travas', licenses: 'licenças' },
  states: {
    stopped: '{services} NÃO FUNCIONAM{since}',
    partly: '{services} NÃO FUNCIONAM para alguns{since}',
    unknown: 'não se sabe se {services} funcionam',
    works: '{services} funcionam',
    unused: '{services} não estão em uso',
  },
  again: '{services} voltaram a funcionar',
  needsPerson: 'Mas algo precisa de alguém agora',
  worst: 'Pior problema',
  and: ' e ',
  since: ' desde {moment}',
  refused: 'recusados: {clients}',
  programs: '{count:programa|programas}: {clients}',
  heldOfAll: '{count} de {of} {of:contador|contadores} {count:está retido|estão retidos}',
  reasons: {
    sequenceHeld: '{count} {count:contador está retido|contadores estão retidos}',
    numberFails: '{count} {count:contador parou|contadores pararam} em um número que sempre falha',
    counterMissing: '{count:falta|faltam} {count} {count:contador|contadores} nos dados restaurados',
    unsettled:
      '{count} {count:contador não foi conciliado|contadores não foram conciliados} após uma emergência',
    overflow: '{count} {count:contador se esgotou|contadores se esgotaram}',
    rangeExhausted: '{count} {count:contador não tem|contadores não têm} mais números autorizados',
    rangeExpired: 'a faixa autorizada de {count} {count:contador|contadores} venceu',
    chainOpen: '{count} {count:contador encadeado espera|contadores encadeados esperam} o documento anterior',
    doubtsExceeded: 'há números demais em dúvida',
    namesExceeded: 'o limite de nomes foi atingido',
    memoryExceeded: 'os membros não têm memória para mais nomes ou números',
    sessionsExceeded: 'o limite de sessões foi atingido',
    notLicensed: 'não há chave de licença instalada',
    expired: 'a chave de licença venceu',
    restricted: 'a chave de licença não é válida',
    noHardlock: 'nenhum membro comprova um hardlock',
    notDistributed: 'um produto não tem unidades nesta instalação',
    leaseEnded: 'a cessão desta filial terminou',
    siteDuplicates: 'mas dois locais emitem os mesmos; veja o tranca doctor',
    leaseLate: 'podem parar em uma filial, cuja cessão não foi renovada a tempo',
    metricExceeded: 'uma métrica passou do limite',
    everybodyRefused: 'os últimos {count} usuários que pediram ficaram sem licença',
    programRefused:
      'os últimos {count} usuários que pediram ficaram sem licença, mas a causa pode ser um programa de teste ou uma regra intencional',
    diskFull: 'o disco do líder está cheio',
    disksHang: 'poucos membros conseguem gravar em disco',
    noMajority: '{count} de {of} membros com voto {count:está|estão} fora do ar',
    noLeader: 'nenhum membro lidera',
    notServed: 'nenhum pedido é atendido em {address}',
    httpSilent: 'a porta HTTP {address} não responde',
    certificateEnded: 'o certificado de um cliente venceu',
    probeFailed: 'a tentativa feita desta máquina falhou',
    nobodyAnswers: 'nenhum membro responde',
    othersMayServe: 'os membros que respondem estão sem líder{since}, e a maioria está inacessível',
    election: 'os membros estão escolhendo um líder',
    leaderUnconfirmed: 'nenhum líder confirmou',
    accessInDoubt: 'alguns ERPs talvez não alcancem o cluster',
  },
}

export const texts = { en, 'pt-BR': ptBr }

/**
 * The limit on the reasons that the text of a health verdict shows, and on the names in each of its lists. The
 * verdict's data may contain more.
 */
const SHOWN_MAX = 3

interface VerdictStyle {
  readonly language: keyof typeof texts
  moment(wallMs: number): string
}

export interface VerdictDescription {
  readonly services: readonly Service[]
  readonly state: ServiceVerdict['state']
  /** One sentence that gives the state of the services, without a final period. */
  readonly title: string
  /**
   * The text that says why the services are in this state, and which counters, products or clients are affected. It may
   * be empty.
   */
  readonly detail: string
}

/**
 * Returns the texts that say whether numbers, locks and licenses work, with the worst state first. Services with the
 * same verdict share one entry.
 */
export function describeVerdict(verdict: ClusterVerdict, style: VerdictStyle): VerdictDescription[] {
  const words = texts[style.language]
  const alike = new Map<string, Service[]>()
  for (const service of Object.keys(en.services) as Service[]) {
    const key = JSON.stringify(verdict[service])
    alike.set(key, [...(alike.get(key) ?? []), service])
  }
  const rank = ({ state }: VerdictDescription) => Object.keys(en.states).indexOf(state)
  return [...alike.values()]
    .map((services) => {
      const { state, sinceMs, reasons } = verdict[services[0]!]
      const since = sinceMs === undefined ? '' : fill(words.since, { moment: style.moment(sinceMs) })
      const title = titleOf(words.states[state], services, words, since)
      const details = reasons.slice(0, SHOWN_MAX).map((reason) => reasonText(reason, words, since))
      return { services, state, title, detail: details.join('; ') }
    })
    .sort((one, other) => rank(one) - rank(other))
}

export function verdictLine(verdict: ClusterVerdict, style: VerdictStyle): string {
  return describeVerdict(verdict, style)
    .map(({ title, detail }) => (detail === '' ? `${title}.` : `${title}: ${detail}.`))
    .join(' ')
}

/**
 * Returns the sentence "But something needs a person now" in this language, without a final period. It is shown after a
 * verdict in which no service is stopped, if a finding is urgent.
 */
export function needsPersonText(language: VerdictStyle['language']): string {
  return texts[language].needsPerson
}

/**
 * Returns a warning to show after the verdict if a finding is urgent, so that the verdict does not read as if all were
 * well. The text has no final period. Returns undefined if nothing is urgent, or if the verdict already reports a
 * stopped service.
 */
export function caveatOf(
  { verdict, worstFinding }: Assessment,
  language: VerdictStyle['language'],
): string | undefined {
  const isStopped = Object.values(verdict).some(({ state }) => state === 'stopped' || state === 'partly')
  return worstFinding?.needsPerson && !isStopped ? needsPersonText(language) : undefined
}

export function worstLabel(language: VerdictStyle['language']): string {
  return texts[language].worst
}

export function worksAgainText(services: readonly Service[], language: VerdictStyle['language']): string {
  return titleOf(texts[language].again, services, texts[language])
}

function titleOf(template: string, services: readonly Service[], words: typeof en, since = ''): string {
  const names = services.map((service) => words.services[service]).join(', ')
  const title = fill(template, { services: names.replace(/, (?=[^,]+$)/, words.and), since })
  return title[0]!.toUpperCase() + title.slice(1)
}

function reasonText(reason: Reason, words: typeof en, since: string): string {
  const { code, address, count, of, counters, products = [], clients = [] } = reason
  const known = Object.hasOwn(words.reasons, code) ? words.reasons[code as keyof typeof en.reasons] : '{code}'
  const text = fill(code === 'sequenceHeld' && of ? words.heldOfAll : known, {
    address,
    code,
    count,
    of,
    since,
  })
  const some = (names: readonly string[], all = names.length) => listOf(names.slice(0, SHOWN_MAX), all)
  const names = [...counterNames(counters), ...products]
  // For the codes `everybodyRefused` and `programRefused`, the message speaks of refused users, but `clients` lists
  // client programs. Label the list as programs, so that nobody mistakes its names for user names.
  const label = code === 'everybodyRefused' || code === 'programRefused' ? words.programs : words.refused
  const whom = [
    ...(names.length > 0 ? [some(names, count)] : []),
    ...(clients.length > 0 ? [fill(label, { clients: some(clients), count: clients.length })] : []),
  ]
  return whom.length === 0 ? text : `${text} (${whom.join('; ')})`
}
