import { Curve, changeQuery, Empty, type Line, Meter, Pairs, Panel, TextField } from '@tranca/web'
import { useMemo, useState } from 'preact/hooks'
import type { Demand } from '../../api/index.ts'
import { to, usePortal } from '../context.ts'
import { DemandPanel } from '../demand-panel.tsx'
import { idleText, mostNeeded } from '../demand-text.ts'
import { FeaturesPanel } from '../features-panel.tsx'
import { ExportLink, PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'

const periods = ['30', '90', '365'] as const

/** Use against the contract, and what more or fewer units would have meant. */
export function UsagePage({ query }: PageProps) {
  const { texts } = usePortal()
  const words = texts.usage
  const days = periods.find((one) => one === query.get('days')) ?? '90'
  const { value, trouble } = useRead('demand', { days })
  const products = useMemo(() => mostNeeded(value?.products ?? []), [value])
  const one = products.find(({ product }) => String(product) === query.get('product')) ?? products[0]
  return (
    <>
      <PageHead title={texts.pages.usage}>
        <fieldset class="segments" aria-label={words.period}>
          {periods.map((period) => (
            <button
              key={period}
              type="button"
              aria-pressed={period === days}
              onClick={() => changeQuery({ days: period }, true)}
            >
              {words.periods[period]}
            </button>
          ))}
        </fieldset>
        <ExportLink list="usage" query={new URLSearchParams({ days })} label={words.dailyLog} />
        <ExportLink list="demand" query={new URLSearchParams({ days })} />
      </PageHead>
      <Trouble error={trouble} />
      {value &&
        (one === undefined ? (
          <div class="panel">
            <Empty title={words.none}>{words.noneHint}</Empty>
          </div>
        ) : (
          <div class="stack">
            <div class="cols-wide">
              <Course one={one} />
              <div class="stack">
                <WhatIf key={one.product} one={one} />
                <Causes one={one} />
              </div>
            </div>
            <DemandPanel products={products} linkOf={(product) => to('usage', { days, product })} />
            <FeaturesPanel products={products} />
          </div>
        ))}
    </>
  )
}

function Course({ one }: { one: Demand }) {
  const { texts, format } = usePortal()
  const words = texts.usage
  const times = useMemo(() => one.days.map(({ day }) => Date.parse(`${day}T12:00:00`)), [one])
  const lines = useMemo<readonly Line[]>(
    () => [
      { name: words.peak, values: one.days.map(({ peak }) => peak) },
      { name: words.wanted, values: one.days.map(({ peak, denied }) => peak + denied) },
      { name: words.contracted, values: one.days.map(() => one.contracted) },
    ],
    [one, words],
  )
  return (
    <Panel title={`${one.name}`} aside={<span class="quiet">{words.perDay}</span>}>
      <div class="panel-body">
        <Curve
          isDaily
          times={times}
          lines={lines}
          format={format}
          label={words.curve(one.name)}
          height={220}
        />
      </div>
    </Panel>
  )
}

/** Why users were refused; nothing if nobody was. */
function Causes({ one }: { one: Demand }) {
  const { texts, format } = usePortal()
  const words = texts.usage
  const causes = Object.entries(one.causes).sort(([, a], [, b]) => b - a)
  if (causes.length === 0) return null
  return (
    <Panel title={words.causes}>
      <div class="panel-body">
        <Pairs
          pairs={causes.map(([cause, count]) => [words.causeWords[cause] ?? cause, format.number(count)])}
        />
      </div>
    </Panel>
  )
}

/** Shows in how many hours a chosen number of units would have been enough. */
function WhatIf({ one }: { one: Demand }) {
  const { texts, format } = usePortal()
  const words = texts.usage
  const [typed, setTyped] = useState(String(Math.max(one.contracted, one.neededFor99)))
  const units = /^\d{1,9}$/.test(typed.trim()) ? Number(typed) : undefined
  const hoursOf = (needs: Demand['needs']) => needs.reduce((sum, { hours }) => sum + hours, 0)
  const fine = (limit: number) => hoursOf(one.needs.filter((need) => need.units <= limit))
  const all = hoursOf(one.needs)
  // Only other products count as substitutes, because this product's idle units are already part of `contracted`.
  const substitutes = one.idle?.filter(({ product }) => product !== one.product) ?? []
  const difference = (units ?? 0) - one.contracted - substitutes.reduce((sum, idle) => sum + idle.units, 0)
  return (
    <Panel title={words.whatIf} foot={words.whatIfFoot}>
      <div class="panel-body stack">
        <TextField
          label={words.units(one.name)}
          inputMode="numeric"
          maxLength={9}
          value={typed}
          error={units === undefined ? words.noNumber : undefined}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
        {units !== undefined && all > 0 && (
          <>
            <p class="quota">
              <b>{format.percent(fine(units), all)}</b> {words.hoursEnough}
            </p>
            <Meter isFine used={fine(units)} total={all} label={format.percent(fine(units), all)} />
            <p>
              {words.today(format.number(one.contracted), format.percent(fine(one.contracted), all))}{' '}
              {words.for99(format.number(one.neededFor99))}
            </p>
            {one.idle && (
              <>
                <p>{words.moveFirst(idleText(one))}</p>
                <div>
                  <a class="button main" href={to('licenses')}>
                    {words.move}
                  </a>
                </div>
              </>
            )}
            {difference > 0 && (
              <div>
                <a
                  class="button"
                  href={to('requests', {
                    text: words.order(format.number(difference), one.name, one.denied),
                  })}
                >
                  {words.ask(format.number(difference))}
                </a>
              </div>
            )}
          </>
        )}
      </div>
    </Panel>
  )
}
