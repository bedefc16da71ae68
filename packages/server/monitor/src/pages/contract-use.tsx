import type { ResultOf } from '@tranca/client'
import { Curve, Empty, Panel, Rows, useAnswer } from '@tranca/web'
import { useMemo } from 'preact/hooks'
import type { ContractUseTexts } from '../texts/contract-use-pt-br.ts'
import { to, useMonitor } from './context.ts'
import { Loading } from './loading.tsx'
import type { PageProps } from './page-props.ts'

type Days = ResultOf<'license.days'>
type ProductDays = Days['products'][number] & {
  readonly title: string
  readonly total: number
  /** The units that today's contract and overdraft would lack at the busiest moment. */
  readonly short: number
}

const path = '/v1/ops/license.days'
const dayMs = 86_400_000

/** Thirteen months of each product against its contract, and the curves of one of them. */
export function ContractUse({ query }: Partial<PageProps>) {
  const { texts, format, server } = useMonitor()
  const words = texts.contractUse
  const days = useAnswer<Days>(server, path)
  const list = useAnswer<ResultOf<'license.list'>>(server, '/v1/ops/license.list')
  if (days.value === undefined || list.value === undefined)
    return <Loading trouble={days.trouble || list.trouble} />
  const contract = new Map(list.value.products.map((one) => [`${one.product}/${one.installation}`, one]))
  const products = days.value.products
    .map((one): ProductDays => {
      const { product, installation, needed } = one
      const { name = '', total = 0, overdraft = 0 } = contract.get(`${product}/${installation}`) ?? {}
      const type = installation === 'production' ? '' : ` (${texts.installations[installation]})`
      return {
        ...one,
        title: `${product} ${name}${type}`,
        total,
        short: Math.max(0, needed - total - overdraft),
      }
    })
    .sort((a, b) => b.short - a.short || b.fullDays - a.fullDays)
  const shown =
    products.find(
      ({ product, installation }) =>
        String(product) === query?.get('product') &&
        installation === (query.get('installation') ?? 'production'),
    ) ?? products[0]
  if (shown === undefined) return <Empty title={words.none}>{words.noneHint}</Empty>
  return (
    <div class="stack">
      <Panel title={shown.title}>
        <DayCurves product={shown} />
      </Panel>
      <Panel title={words.title} foot={words.foot}>
        <Rows
          label={`${words.title} ${words.period}`}
          columns={[
            { title: texts.history.product },
            { title: words.answer, look: 'wrap line' },
            ...[words.today, texts.usage.peak, words.knownDays].map((title) => ({ title, look: 'num' })),
          ]}
          rows={products.map((one) => ({
            key: one.title,
            look: one.short > 0 ? 'full' : '',
            cells: [
              <a key="link" href={to('history', { product: one.product, installation: one.installation })}>
                {one.title}
              </a>,
              answerOf(one, words),
              ...[one.total, one.peak, one.knownDays].map((value) => format.number(value)),
            ],
          }))}
        />
      </Panel>
    </div>
  )
}

function answerOf({ fullDays, missing, isCut, short }: ProductDays, words: ContractUseTexts): string {
  if (isCut) return `${words.full(fullDays)} ${words.cut(missing)}`
  const lack = missing === 0 ? words.nobodyLacked : words.missing(missing)
  const past = fullDays === 0 ? words.neverFull : `${words.full(fullDays)} ${lack}`
  // `short` counts by today's contract and `missing` by the earlier one, so they differ only after a change.
  return short === missing ? past : `${past} ${short === 0 ? words.covered : words.short(short)}`
}

function DayCurves({ product }: { product: ProductDays }) {
  const { texts, format, server } = useMonitor()
  const words = texts.contractUse
  const { value, trouble } = useAnswer<Days>(
    server,
    `${path}?product=${product.product}&installation=${product.installation}`,
  )
  const curves = useMemo(() => value && curvesOf(value, words), [value, words])
  if (curves === undefined) return <Loading trouble={trouble} />
  const { times, units, refused, unknownDays } = curves
  const answer = answerOf(product, words)
  return (
    <>
      <div class="panel-body stack">
        <p class="strong">{answer}</p>
        <Curve times={times} format={format} isDaily lines={units} label={answer} height={200} />
        <Curve times={times} format={format} isDaily lines={refused} label={words.refused} height={100} />
      </div>
      <p class="panel-foot">
        {format.day(times[0]!)} – {format.day(times.at(-1)!)}. {unknownDays > 0 && words.unknown(unknownDays)}
      </p>
    </>
  )
}

/** A day without data has no value, which is not zero. */
function curvesOf({ from, to: last, days }: Days, words: ContractUseTexts) {
  const known = new Map(days.map((one) => [one.day, one]))
  const period = Array.from({ length: (Date.parse(last) - Date.parse(from)) / dayMs + 1 }, (_, at) =>
    new Date(Date.parse(from) + at * dayMs).toISOString().slice(0, 10),
  )
  const calendar = period.filter((day) => day >= (days[0]?.day ?? last))
  const line = (name: string, field: 'peak' | 'total' | 'needed' | 'refused') => ({
    name,
    values: calendar.map((day) => known.get(day)?.[field] ?? null),
  })
  return {
    // Noon in the reader's zone, so that each day keeps its name.
    times: calendar.map((day) => Date.parse(`${day}T12:00`)),
    units: [line(words.peak, 'peak'), line(words.contract, 'total'), line(words.needed, 'needed')],
    refused: [line(words.refused, 'refused')],
    unknownDays: period.length - days.length,
  }
}
