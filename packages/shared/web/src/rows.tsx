import type { ComponentChildren } from 'preact'

export interface RowsColumn {
  readonly title: string
  /** True if the column's title is only for screen readers. */
  readonly isHidden?: boolean
  /** Classes of kit.css, as for `Table`. */
  readonly look?: string
}

export interface RowsRow {
  readonly key: string | number
  /** The row's cells, one for each column. The first one names the row. */
  readonly cells: readonly ComponentChildren[]
  readonly look?: string
}

/** A short table that needs no server: all rows are here. On a telephone it becomes a list. */
export function Rows({
  label,
  columns,
  rows,
}: {
  label: string
  columns: readonly RowsColumn[]
  rows: readonly RowsRow[]
}) {
  return (
    <section class="table-scroll tall-less" tabIndex={0} aria-label={label}>
      {/* The roles are explicit, because the CSS for telephones removes a table's implicit ones. */}
      <table role="table" class="reflow dense">
        <thead role="rowgroup">
          <tr role="row">
            {columns.map(({ title, isHidden, look = '' }) => (
              <th
                role="columnheader"
                scope="col"
                key={title}
                class={look
                  .split(' ')
                  .filter((name) => name === 'num' || name === 'low')
                  .join(' ')}
              >
                {isHidden ? <span class="hidden">{title}</span> : title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody role="rowgroup">
          {rows.map(({ key, cells, look = '' }) => (
            <tr role="row" key={key} class={look}>
              {cells.map((cell, at) => {
                const { title, isHidden, look: cellLook = '' } = columns[at]!
                return at === 0 ? (
                  <th role="rowheader" scope="row" class={`lead ${cellLook}`} key={title}>
                    {cell}
                  </th>
                ) : (
                  <td role="cell" class={cellLook} data-label={isHidden ? undefined : title} key={title}>
                    {cell}
                  </td>
                )
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  )
}
