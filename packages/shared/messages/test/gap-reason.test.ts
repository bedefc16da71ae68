import t from 'tap'
import { gapReasonText } from '../src/texts/gap-reason.ts'

const afterRestore = 'restored from index 109: settled by a reconciliation'

t.equal(gapReasonText(afterRestore, 'en'), afterRestore)
t.equal(
  gapReasonText(afterRestore, 'pt-BR'),
  'restaurado a partir do índice 109: acerto após uma conferência',
)
t.equal(gapReasonText('voided at the tax authority', 'pt-BR'), 'inutilizado na Sefaz')
t.equal(gapReasonText('paper jam', 'pt-BR'), 'paper jam', 'a typed reason stays')
