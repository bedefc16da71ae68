import t from 'tap'
import { gapReasonText } from '../src/texts/gap-reason.ts'

const afterRestore = 'restoredFromIndex: 109: settledByComparison: why'

t.equal(gapReasonText(afterRestore, 'en'), 'restored from index 109: settled by a reconciliation: why')
t.equal(
  gapReasonText(afterRestore, 'pt-BR'),
  'restaurado a partir do índice 109: acerto após uma conferência: why',
)
t.equal(gapReasonText('voidedAtAuthority', 'pt-BR'), 'inutilizado na Sefaz')
t.equal(
  gapReasonText('authorizationEnded: 2026-01-31: CAF 9', 'pt-BR'),
  'a autorização terminou em 2026-01-31: CAF 9',
)
for (const typed of ['paper jam', 'constructor: a'])
  t.equal(gapReasonText(typed, 'pt-BR'), typed, 'a typed reason stays')
