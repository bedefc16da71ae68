import { Panel, Rows } from '@tranca/web'
import type { Licenses } from '../api/index.ts'
import { usePortal } from './context.ts'

export type ExtraUnitsRow = NonNullable<Licenses['extraUnits']>[number]

interface ExtraUnitsPanelProps {
  readonly licenses: Licenses
  /** Removes a row of extra units. Absent if the person cannot change the contract. */
  readonly onRemove?: ((row: ExtraUnitsRow) => void) | undefined
}

/** The units that a contract has only for a time. */
export function ExtraUnitsPanel({ licenses: { extraUnits }, onRemove }: ExtraUnitsPanelProps) {
  const { texts, format } = usePortal()
  const words = texts.extraUnits
  if (extraUnits === undefined) return null
  return (
    <Panel title={words.title} foot={words.foot}>
      <Rows
        label={texts.contractPage.products}
        columns={[
          { title: texts.contractPage.product, look: 'wrap' },
          { title: texts.contractPage.quantity, look: 'num' },
          { title: words.validFrom, look: 'half' },
          { title: words.validUntil, look: 'half' },
          ...(onRemove ? [{ title: words.remove }] : []),
        ]}
        rows={extraUnits.map((row) => ({
          key: `${row.product} ${row.validFrom} ${row.validUntil}`,
          cells: [
            row.name,
            `+${format.number(row.quantity)}`,
            format.calendarDay(row.validFrom),
            format.calendarDay(row.validUntil),
            ...(onRemove
              ? [
                  <button class="button small" type="button" onClick={() => onRemove(row)}>
                    {words.remove}
                  </button>,
                ]
              : []),
          ],
        }))}
      />
    </Panel>
  )
}
