/** The English and Portuguese words for each code that Tranca stores as the reason of a gap or of a rollback. */
const words: Readonly<Record<string, readonly [string, string]>> = {
  restoredFromIndex: ['restored from index', 'restaurado a partir do índice'],
  openBeforeRestore: ['reserved or given back before', 'reservado ou devolvido antes'],
  committedByClient: ['reported as stored by the ERP', 'o ERP informou que gravou'],
  inNoAuthorizedRange: ['in no authorized range', 'fora das faixas autorizadas'],
  numbersOfSite: ['numbers of', 'números de'],
  givenToThisSite: ['numbers that the center gave to this site', 'números que a central cedeu a este site'],
  authorizationEnded: ['the authorization ended on', 'a autorização terminou em'],
  usedInEmergency: ['used, not a gap: issued in an emergency', 'usado, não é lacuna: emitido em emergência'],
  unusedInEmergency: ['issued in an emergency and rolled back', 'emitido em emergência e devolvido'],
  twiceInEmergency: [
    'issued twice: in an emergency, and by the cluster or in a declaration',
    'emitido duas vezes: em emergência, e pelo cluster ou em uma inutilização',
  ],
  countedByApplication: ['the application has counted up to', 'a aplicação já contou até'],
  outOfOrderAfter: [
    'out of order: the application has counted up to',
    'fora de ordem: a aplicação já contou até',
  ],
  voidedAtAuthority: ['voided at the tax authority', 'inutilizado na Sefaz'],
  foundOnDocument: [
    'used, not a gap: found on a document by a reconciliation',
    'usado, não é lacuna: uma conferência o achou em um documento',
  ],
  foundOnNoDocument: ['on no document in a reconciliation', 'em nenhum documento, segundo uma conferência'],
  settledByComparison: ['settled by a reconciliation', 'acerto após uma conferência'],
  notCommitted: ['its transaction ended without a commit', 'a transação terminou sem commit'],
  writeRefused: ['the database refused to store it', 'o banco de dados recusou a gravação'],
  duplicateKey: ['it violated a unique key of the database', 'violou uma chave única do banco de dados'],
  neverAuthorized: ['the invoice was never authorized', 'a nota nunca foi autorizada'],
  unusedInItsPeriod: ['number not used before its period ended', 'número não utilizado até o fim do período'],
  unusedInItsRange: ['number not used before its range ended', 'número não utilizado até o fim da faixa'],
  takenByNoDocument: [
    'number not used, and no later document took it',
    'número não utilizado por nenhum documento posterior',
  ],
}

/** Returns the reason of a gap in the reader's language. A reason that a person has typed stays as it is. */
export function gapReasonText(reason: string, language: string): string {
  const [code = '', detail, ...rest] = reason.split(': ')
  if (!Object.hasOwn(words, code)) return reason
  const text = words[code]![language === 'pt-BR' ? 1 : 0]
  if (detail === undefined) return text
  if (code === 'restoredFromIndex') return `${text} ${detail}: ${gapReasonText(rest.join(': '), language)}`
  return [code === 'settledByComparison' ? `${text}: ${detail}` : `${text} ${detail}`, ...rest].join(': ')
}
