import type { Language } from '@tranca/tool/internal'
import { catalog } from '@tranca/tool/sentences'
import type { DrillReport, Port, Reason } from './report.ts'

/** The sentences about the drill's verdict, which both the terminal output and the HTML report use. */
const { say } = catalog(
  {
    passed: 'The drill passed.',
    failed: 'The drill failed.',
    undecided: 'The drill could not decide.',
    lost: 'The cluster lost answers that it had given.',
    twice: 'The cluster gave something twice.',
    silenceTooLong: 'A silence lasted {longest} ms, and at most {limit} ms are acceptable.',
    noRecovery: 'The cluster was still silent at the end, so its counters could not be checked.',
    addressDead:
      'New connections to {detail} still got no answer at the end. HTTP clients, and programs that start now, are not served there. Check that your network or load balancer follows the leader, and that its port is open.',
    addressTooLong: 'New connections to {detail} got no answer for more than {limit} ms.',
    noHardlock:
      'A leader had not proved the hardlock that the license requires, so it gave no new licenses: {detail}. See tranca hardlock status.',
    notBack: 'Members that did not come back within --max-away after a trial: {detail}.',
    stillAway:
      'Members that were still away at the end: {detail}. Bring them back, and next time do so before the drill ends.',
    hardlockLost: 'Members that had proved their hardlock at the start, but not at the end: {detail}.',
    stillDrained: 'Members that the drill leaves drained: {detail}.',
    rateNotKept: 'The wanted rate was not tested, because more than a tenth of the requests was never sent.',
    suspended:
      "The drill's own process stood still for so long that it may have missed a silence of more than {limit} ms.",
    suspendedNote: "The drill's own process stood still for {seconds} s. No figure includes that time.",
    untested: 'Not tested, because they did not answer at the start: {detail}.',
    noFault: 'No fault happened, although the drill expected one.',
    notReady:
      'No fault happened. The drill asked for none, because the cluster was not ready to lose its leader.',
    away: 'Members that were away: {detail}.',
    ownMachine:
      "The leader {detail} ran on the drill's own machine. If its cable was pulled, the drill was cut off too, and this result says nothing about the other members.",
    noFailover:
      'No failover happened: the leader stayed the same. To try a failover, cause the fault at the leader.',
    faultFailed: 'A fault could not be caused: {detail}.',
    notHealthy: 'The cluster did not become healthy enough to survive another fault.',
    interrupted: 'The drill was interrupted before its end.',
    refused: 'The cluster refused requests of the drill: {detail}.',
    notChecked: 'The counters could not be checked at the end: {detail}.',
    unchecked: 'not checked',

    denied: 'the credential lacks the right',
    deadline: 'the cluster did not answer in time',
    noLeader: 'the cluster had no leader',
    unreachable: 'no member answered',
    outcomeUnknown: 'the answer of the cluster did not arrive',
    timeout: 'the time limit passed',
    transferFailed: 'the leader did not change in time',
    removalRefused: 'it was still in use',
    foreignContent: 'it has data that no drill has made',
    sequenceRemoved: 'somebody else had removed them',
    exit: 'the command ended with the exit code {status}',
    otherCause: 'error {code}',
  },
  {
    passed: 'O cluster foi aprovado no simulado.',
    failed: 'O cluster foi reprovado no simulado.',
    undecided: 'O simulado ficou sem conclusão.',
    lost: 'O cluster perdeu respostas que já tinha dado.',
    twice: 'O cluster entregou algo em dobro.',
    silenceTooLong: 'Um silêncio durou {longest} ms, e o máximo aceitável é {limit} ms.',
    noRecovery: 'O cluster ainda estava em silêncio no fim, então não foi possível conferir os contadores.',
    addressDead:
      'Novas conexões com {detail} continuavam sem resposta no fim. Clientes HTTP e programas que iniciarem agora não são atendidos ali. Confira se a sua rede ou o balanceador acompanha o líder, e se a porta dele está aberta.',
    addressTooLong: 'Novas conexões com {detail} ficaram mais de {limit} ms sem resposta.',
    noHardlock:
      'Um líder não comprovou o hardlock que a licença exige, e por isso não concedia novas licenças: {detail}. Consulte tranca hardlock status.',
    notBack: 'Membros que não voltaram dentro de --max-away depois de uma rodada: {detail}.',
    stillAway:
      'Membros que continuavam fora do ar no fim: {detail}. Traga-os de volta e, na próxima vez, faça isso antes de o simulado terminar.',
    hardlockLost: 'Membros que tinham o hardlock comprovado no início, mas não no fim: {detail}.',
    stillDrained: 'Membros que o simulado deixa drenados: {detail}.',
    rateNotKept: 'A taxa desejada não foi testada, porque mais de um décimo dos pedidos nunca foi enviado.',
    suspended:
      'O processo do próprio simulado ficou parado por tanto tempo que pode ter deixado de ver um silêncio de mais de {limit} ms.',
    suspendedNote:
      'O processo do próprio simulado ficou parado por {seconds} s. Nenhuma medida inclui esse tempo.',
    untested: 'Sem teste, porque não responderam no início: {detail}.',
    noFault: 'Nenhuma falha aconteceu, embora o simulado esperasse uma.',
    notReady:
      'Nenhuma falha aconteceu. O simulado não pediu nenhuma, porque o cluster não estava pronto para perder o líder.',
    away: 'Membros que estavam fora do ar: {detail}.',
    ownMachine:
      'O líder {detail} estava na mesma máquina que o simulado. Se o cabo dela foi puxado, o simulado também ficou isolado, e este resultado não diz nada sobre os outros membros.',
    noFailover:
      'Não houve failover: o líder continuou o mesmo. Para testar um failover, provoque a falha no líder.',
    faultFailed: 'Não foi possível provocar uma falha: {detail}.',
    notHealthy: 'O cluster não ficou saudável o bastante para sobreviver a outra falha.',
    interrupted: 'O simulado foi interrompido antes do fim.',
    refused: 'O cluster recusou pedidos do simulado: {detail}.',
    notChecked: 'Não foi possível conferir os contadores no fim: {detail}.',
    unchecked: 'sem conferir',

    denied: 'a credencial não tem permissão',
    deadline: 'o cluster não respondeu a tempo',
    noLeader: 'o cluster estava sem líder',
    unreachable: 'nenhum membro respondeu',
    outcomeUnknown: 'a resposta do cluster não chegou',
    timeout: 'o prazo se esgotou',
    transferFailed: 'o líder não mudou a tempo',
    removalRefused: 'ele ainda estava em uso',
    foreignContent: 'ele tem dados que não são de um simulado',
    sequenceRemoved: 'alguém já os tinha removido',
    exit: 'o comando terminou com o código de saída {status}',
    otherCause: 'erro {code}',
  },
)

/**
 * The error codes for which this file has an explanation in words. The drill's report shows other codes as they are.
 */
const causes = [
  'denied',
  'deadline',
  'noLeader',
  'unreachable',
  'outcomeUnknown',
  'timeout',
  'transferFailed',
  'removalRefused',
  'foreignContent',
  'sequenceRemoved',
] as const

const unchanged = (english: string): string => english

export function verdictText({ verdict }: DrillReport, language: Language): string {
  return say(verdict).in(language, unchanged)
}

/** Returns the sentences after the verdict: why the drill did not pass, or a note that no failover happened. */
export function verdictNotes(report: DrillReport, language: Language): string[] {
  const { faults, reasons, silences, verdict } = report
  if (verdict !== 'passed') return reasons.map((reason) => reasonText(reason, report, language))
  const hasFailover = silences.some(({ oldLeader, newLeader }) => oldLeader !== newLeader)
  return faults.length === 0 || hasFailover ? [] : [say('noFailover').in(language, unchanged)]
}

/** Returns the sentences about what the drill could not measure. */
export function blindSpots({ suspendedMs, untested }: DrillReport, language: Language): string[] {
  const seconds = (suspendedMs / 1_000).toLocaleString(language, { maximumFractionDigits: 1 })
  return [
    ...(untested.length > 0 ? [say('untested', { detail: untested.map(portText).join(', ') })] : []),
    ...(suspendedMs > 0 ? [say('suspendedNote', { seconds })] : []),
  ].map((sentence) => sentence.in(language, unchanged))
}

export function portText({ address, port }: Port): string {
  return port === 'http' ? `${address} (HTTP)` : address
}

/**
 * Formats how many numbers, locks and licenses the cluster lost during the drill. Returns "not checked" instead of 0 if
 * the final comparison with the cluster's sequence counters did not run, because 0 then proves nothing.
 */
export function lostText({ lost, reasons }: DrillReport, language: Language): string {
  const isUnchecked = reasons.some(({ code }) => code === 'noRecovery' || code === 'notChecked')
  return lost === 0 && isUnchecked ? say('unchecked').in(language, unchanged) : lost.toLocaleString(language)
}

/** Returns a description of an error code, or of the exit code of the user's command. */
export function causeText(code: string, language: Language): string {
  const status = /^exit (\d+)$/.exec(code)?.[1]
  if (status !== undefined) return say('exit', { status }).in(language, unchanged)
  const known = causes.find((cause) => cause === code)
  return (known === undefined ? say('otherCause', { code }) : say(known)).in(language, unchanged)
}

function reasonText({ code, detail = '' }: Reason, report: DrillReport, language: Language): string {
  if (code === 'faultFailed' || code === 'refused' || code === 'notChecked')
    return say(code, { detail: causeText(detail, language) }).in(language, unchanged)
  const longestMs = Math.max(0, ...report.silences.map(({ lengthMs }) => lengthMs))
  const [longest, limit] = [longestMs.toLocaleString(language), report.maxSilenceMs.toLocaleString(language)]
  return say(code, { detail, longest, limit }).in(language, unchanged)
}
