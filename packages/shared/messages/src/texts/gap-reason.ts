/** Portuguese translations of the English reasons that the client and the ledger write into gap records. */
const portuguese: ReadonlyMap<string, string> = new Map([
  ['voided at the tax authority', 'inutilizado na Sefaz'],
  ['on no document in a reconciliation', 'em nenhum documento, segundo uma conferência'],
  ['settled by a reconciliation', 'acerto após uma conferência'],
  [
    'used, not a gap: found on a document by a reconciliation',
    'usado, não é lacuna: uma conferência o achou em um documento',
  ],
  ['used, not a gap: issued in an emergency', 'usado, não é lacuna: emitido em emergência'],
  ['issued in an emergency and rolled back', 'emitido em emergência e devolvido'],
  [
    'issued twice: in an emergency, and by the cluster or in a declaration',
    'emitido duas vezes: em emergência, e pelo cluster ou em uma inutilização',
  ],
  ['in no authorized range', 'fora das faixas autorizadas'],
  ['numbers that the center gave to this site', 'números que a central cedeu a este site'],
])

/**
 * Matches the reason of a gap in a numbering after a restore, such as `restored from index 42: REASON`. It captures the
 * log index and the original reason.
 */
const AFTER_RESTORE = /^restored from index (\d+): (.*)$/s

/** Returns the reason of a gap in the reader's language. A reason that a person has typed stays as it is. */
export function gapReasonText(reason: string, language: string): string {
  if (language !== 'pt-BR') return reason
  const [, index, rest = reason] = AFTER_RESTORE.exec(reason) ?? []
  const translated = portuguese.get(rest) ?? rest
  return index === undefined ? translated : `restaurado a partir do índice ${index}: ${translated}`
}
