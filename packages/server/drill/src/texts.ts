import type { Language } from '@tranca/tool/internal'
import { catalog } from '@tranca/tool/sentences'
import type { DrillReport, Reason } from './report.ts'

/** The sentences about the verdict, which the terminal and the page share. */
const { say } = catalog(
  {
    passed: 'The drill passed.',
    failed: 'The drill failed.',
    undecided: 'The drill could not decide.',
    lost: 'The cluster lost answers that it had given.',
    twice: 'The cluster gave something twice.',
    silenceTooLong: 'A silence lasted {longest} ms, and at most {limit} ms are acceptable.',
    noRecovery: 'The cluster was still silent at the end, so its counters could not be checked.',
    noFault: 'No fault happened, although the drill expected one.',
    faultFailed: 'A fault could not be caused: {detail}.',
    notHealthy: 'The cluster did not become healthy enough for the next trial.',
    interrupted: 'The drill was interrupted before its end.',
    refused: 'The cluster refused requests of the drill: {detail}.',
    notChecked: 'The counters could not be checked at the end: {detail}.',
  },
  {
    passed: 'O cluster foi aprovado no simulado.',
    failed: 'O cluster foi reprovado no simulado.',
    undecided: 'O simulado ficou sem conclusão.',
    lost: 'O cluster perdeu respostas que já tinha dado.',
    twice: 'O cluster entregou algo em dobro.',
    silenceTooLong: 'Um silêncio durou {longest} ms, e o máximo aceitável é {limit} ms.',
    noRecovery: 'O cluster ainda estava em silêncio no fim, então não foi possível conferir os contadores.',
    noFault: 'Nenhuma falha aconteceu, embora o simulado esperasse uma.',
    faultFailed: 'Não foi possível provocar uma falha: {detail}.',
    notHealthy: 'O cluster não ficou saudável o bastante para a próxima rodada.',
    interrupted: 'O simulado foi interrompido antes do fim.',
    refused: 'O cluster recusou pedidos do simulado: {detail}.',
    notChecked: 'Não foi possível conferir os contadores no fim: {detail}.',
  },
)

const unchanged = (english: string): string => english

export function verdictText({ verdict }: DrillReport, language: Language): string {
  return say(verdict).in(language, unchanged)
}

export function reasonText({ code, detail = '' }: Reason, report: DrillReport, language: Language): string {
  if (code === 'faultFailed' || code === 'refused' || code === 'notChecked')
    return say(code, { detail }).in(language, unchanged)
  if (code !== 'silenceTooLong') return say(code).in(language, unchanged)
  const longest = Math.max(...report.silences.map(({ lengthMs }) => lengthMs)).toLocaleString(language)
  return say(code, { longest, limit: report.maxSilenceMs.toLocaleString(language) }).in(language, unchanged)
}
