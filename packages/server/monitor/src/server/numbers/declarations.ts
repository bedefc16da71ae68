import type { Session } from '@tranca/client'
import { collect } from '@tranca/client/internal'
import { isToFile, withheldOf } from '@tranca/health/internal/gap-filing'
import { plainCnpj } from '@tranca/license-key/cnpj'
import { checkIssuer, DeclarationError, declarationsOf, stateCode, xmlOf } from '@tranca/settlement/inutnfe'
import { fill } from '@tranca/tool/sentences'
import type { DeclarationFile, Declarations } from '../../api/numbers.ts'
import { textsOf } from '../../texts/index.ts'
import { objectIn, textIn, wholeIn } from './fields.ts'
import { inBothLanguages } from './plan-view.ts'
import { PageProblem, say } from './problems.ts'

/** The limit on the numbers in one declaration, the same as the command's default. */
const NUMBERS_EACH = 1_000
const NUMBERS_MAX = 100_000
/** Records that one request of `sequence.file` may have. */
const FILED_MAX = 1_000

/** The files of `tranca sequence gaps --export inutnfe` for one gap, or for all of its counter. They are recorded as exported. */
export async function exportDeclarations(
  session: Session,
  owner: string,
  body: Readonly<Record<string, unknown>>,
): Promise<Declarations> {
  const name = textIn('name', body.name)
  const { company, branch, period } = objectIn('scope', body.scope)
  const scope = {
    company: textIn('company', company),
    branch: textIn('branch', branch),
    period: textIn('period', period),
  }
  const chosen = wholeIn('gap', body.gap)
  const { rows } = await collect(
    session,
    { op: 'sequence.gaps', namespace: session.namespace, name, scope },
    'gaps',
  )
  const asked = rows.filter(
    (gap) => isToFile({ ...gap, mustFile: true }) && (gap.id === chosen || body.withOthers === true),
  )
  const due = asked.filter((gap) => withheldOf(gap) === undefined)
  const withheld = asked.flatMap((gap) => {
    const withheld = withheldOf(gap)
    if (withheld === undefined) return []
    return inBothLanguages({ ...gap, code: `withheld.${withheld}` })
  })
  const count = due.reduce((sum, gap) => sum + gap.count, 0)
  if (count > NUMBERS_MAX) throw new PageProblem(413, say('tooManyNumbers', { count, max: NUMBERS_MAX }))
  const files = filesOf(due, body)
  for (let at = 0; at < due.length; at += FILED_MAX) {
    const gaps = due.slice(at, at + FILED_MAX).map(({ id }) => id)
    await session.request({ op: 'sequence.file', owner, name, gaps, state: 'exported' })
  }
  return { files, withheld }
}

function filesOf(
  gaps: Parameters<typeof declarationsOf>[0],
  body: Readonly<Record<string, unknown>>,
): DeclarationFile[] {
  try {
    const issuer = {
      uf: stateCode(textIn('uf', body.uf)),
      cnpj: plainCnpj(textIn('cnpj', body.cnpj)),
      model: wholeIn('model', body.model),
      series: wholeIn('series', body.series),
      environment: body.isHomologation === true ? 'homologation' : 'production',
    } as const
    checkIssuer(issuer)
    const options = { max: NUMBERS_EACH, reason: textIn('reason', body.reason).trim() || undefined }
    return declarationsOf(gaps, issuer, options).map((one) => ({ name: `${one.id}.xml`, xml: xmlOf(one) }))
  } catch (error) {
    if (!(error instanceof DeclarationError)) throw error
    const { rule, values } = error
    throw new PageProblem(400, {
      code: 'invalid',
      in: (language) => fill(textsOf(language).numbers.declaration.wrong[rule], values),
    })
  }
}
