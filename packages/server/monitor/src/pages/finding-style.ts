import type { Style } from '@tranca/health/texts'
import type { Format } from '@tranca/web'
import type { Attention } from '../server/attention.ts'
import { valueStyle } from '../texts/value-style.ts'

/** Returns the style in which a page writes the values of a finding or a verdict. */
export function styleOf(format: Format, finding?: Attention): Style {
  const { language } = format
  return {
    ...valueStyle(format),
    said: (sentence) =>
      (language === 'pt-BR' && sentence === finding?.values.reason && finding.reasonPtBr) || sentence,
  }
}
