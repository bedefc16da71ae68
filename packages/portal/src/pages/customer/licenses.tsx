import { changeQuery, Empty, Icon, Meter, Notice, toast } from '@tranca/web'
import { useRef, useState } from 'preact/hooks'
import type { LicenseRow, Licenses, ShareColumn } from '../../api/index.ts'
import { act, to, usePortal } from '../context.ts'
import { ExtraUnitsPanel } from '../extra-units-panel.tsx'
import { PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { refusalText } from '../refusal-text.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'
import { type Edits, keyOf, sumsOf, unitsOf } from './grid.ts'
import { ShareNotices } from './share-notices.tsx'
import { UndistributedNotice, WholeContractNotice } from './undistributed.tsx'

/** The page that distributes the units of each product over the contract's installations. */
export function LicensesPage({ query }: PageProps) {
  const { texts, format } = usePortal()
  const words = texts.licenses
  const contract = query.get('contract') ?? ''
  const { value, trouble } = useRead('licenses', contract === '' ? {} : { contract })
  const chosen = value?.contract
  return (
    <>
      <PageHead
        title={words.title}
        aside={chosen && words.contract(chosen.contract, format.calendarDay(chosen.validUntil))}
      >
        {value && value.contracts.length > 1 && (
          <label class="check">
            {words.choose}{' '}
            <select
              class="input auto"
              value={chosen?.contract}
              onChange={(event) => changeQuery({ contract: event.currentTarget.value })}
            >
              {value.contracts.map((one) => (
                <option key={one.contract} value={one.contract}>
                  {one.contract}, {one.company}
                </option>
              ))}
            </select>
          </label>
        )}
      </PageHead>
      <Trouble error={trouble} />
      {chosen?.modality === 'legacy' && (
        <div class="first">
          <Notice
            tone="warn"
            title={words.legacy}
            action={
              <a class="button small" href={to('requests')}>
                {words.askChange}
              </a>
            }
          >
            <p>{words.legacyHint}</p>
          </Notice>
        </div>
      )}
      {value?.gone.map(({ installation, alias, units, until }) => (
        <div class="first" key={installation}>
          <Notice
            tone="warn"
            title={words.gone(alias, format.number(units), format.calendarDay(until))}
            action={
              <a class="button small" href={to('installations', { id: installation })}>
                {texts.installations.about}
              </a>
            }
          >
            <p>{words.goneHint}</p>
          </Notice>
        </div>
      ))}
      {value && <ShareNotices licenses={value} />}
      {value && value.columns.length > 0 && <UndistributedNotice licenses={value} />}
      {value && <WholeContractNotice licenses={value} />}
      {value?.extraUnits && (
        <div class="first">
          <ExtraUnitsPanel licenses={value} />
        </div>
      )}
      {value &&
        (value.columns.length + value.homologations.length === 0 ? (
          <div class="panel">
            <Empty
              title={words.none}
              action={
                <a class="button main" href={to('installations')}>
                  {texts.installations.create}
                </a>
              }
            >
              {words.noneHint}
            </Empty>
          </div>
        ) : (
          <Grid key={value.contract.contract} licenses={value} />
        ))}
    </>
  )
}

/**
 * The grid of shares, by product and installation.
 *
 * @param isStaff true if the vendor's staff views it
 */
export function Grid({ licenses, isStaff = false }: { licenses: Licenses; isStaff?: boolean }) {
  const { texts, format, refresh } = usePortal()
  const words = texts.licenses
  const { columns, rows, homologations, contract, version, mayDistribute } = licenses
  const [edits, setEdits] = useState<Edits>(new Map())
  const [trouble, setTrouble] = useState('')
  const [isBusy, setBusy] = useState(false)
  /** The contract's version when the person began to edit. The table goes on showing the newest version. */
  const seen = useRef<number | undefined>(undefined)
  if (edits.size === 0) seen.current = version
  const sums = rows.map((row) => sumsOf(row, columns, edits))
  const wrong = rows.flatMap((row, at) => (sums[at]!.problem === undefined ? [] : [{ row, sum: sums[at]! }]))
  const changes = sums.reduce((count, one) => count + one.changes, 0)
  const save = async () => {
    setBusy(true)
    setTrouble('')
    try {
      const cells = rows.flatMap((row) =>
        columns.flatMap((column, at) => {
          const units = unitsOf(row, column, at, edits)
          if (units === undefined || units === row.units[at]) return []
          return [{ installation: column.installation, use: column.use, product: row.product, units }]
        }),
      )
      await act('distribute', { contract: contract.contract, version: seen.current ?? version, cells })
      setEdits(new Map())
      toast(words.saved, words.savedHint)
    } catch (error) {
      setTrouble(refusalText(error, texts, format))
    } finally {
      seen.current = undefined
      setBusy(false)
      refresh()
    }
  }
  return (
    <form
      class="table-box"
      noValidate
      onSubmit={(event) => {
        event.preventDefault()
        if (changes > 0 && wrong.length === 0 && !isBusy) void save()
      }}
    >
      <section class="table-scroll tall" tabIndex={0} aria-label={words.title}>
        <table role="table" class="dense-grid reflow">
          <thead role="rowgroup">
            <tr role="row">
              <th role="columnheader" scope="col">
                {words.product}
              </th>
              <th role="columnheader" scope="col" class="num">
                {words.contracted}
              </th>
              <th role="columnheader" scope="col" class="num">
                {words.free}
              </th>
              {columns.map((column) => (
                <th role="columnheader" scope="col" class="num" key={`${column.installation} ${column.use}`}>
                  <a href={to(isStaff ? 'desk/installations' : 'installations', { id: column.installation })}>
                    {column.alias}
                  </a>
                  <span class="sub">{texts.uses[column.use]}</span>
                </th>
              ))}
              <th role="columnheader" scope="col" class="num">
                {words.distributed}
              </th>
              <th role="columnheader" scope="col" class="meter-cell low">
                <span class="hidden">{words.part}</span>
              </th>
              <th role="columnheader" scope="col" class="num low">
                {words.homologation}
                <span class="sub">
                  {[words.automatic, ...homologations.map(({ alias }) => alias)].join(', ')}
                </span>
              </th>
            </tr>
          </thead>
          <tbody role="rowgroup">
            {rows.map((row, at) => (
              <GridRow
                key={row.product}
                row={row}
                columns={columns}
                sum={sums[at]!}
                edits={edits}
                isFixed={!mayDistribute}
                onEdit={(column, text) => setEdits(new Map(edits).set(keyOf(row, column), text))}
              />
            ))}
          </tbody>
        </table>
      </section>
      {mayDistribute && (changes > 0 || wrong.length > 0 || trouble !== '') && (
        <div class="save-bar" role="status">
          {wrong.length > 0 || trouble !== '' ? (
            <Icon name="bad" tone="is-bad" label={words.error} />
          ) : (
            <Icon name="info" />
          )}
          <p>
            {wrong[0] !== undefined ? (
              <>
                <b>{words.over(wrong[0].row.name, wrong[0].sum.distributed, wrong[0].row.contracted)}</b>{' '}
                {wrong[0].sum.problem === 'over'
                  ? words.takeOff(wrong[0].sum.distributed - wrong[0].row.contracted)
                  : words.noNumber}
              </>
            ) : (
              trouble || words.changes(changes)
            )}
          </p>
          <button class="button push" type="button" onClick={() => setEdits(new Map())}>
            {words.undo}
          </button>
          <button
            class={`button main ${isBusy ? 'busy' : ''}`}
            type="submit"
            disabled={changes === 0 || wrong.length > 0 || isBusy}
          >
            {words.save}
          </button>
        </div>
      )}
      <p class="panel-foot">
        {contract.modality === 'legacy'
          ? words.footLegacy
          : mayDistribute || isStaff
            ? words.foot
            : words.onlyAdministrator}
      </p>
    </form>
  )
}

function GridRow({
  row,
  columns,
  sum,
  edits,
  isFixed,
  onEdit,
}: {
  row: LicenseRow
  columns: readonly ShareColumn[]
  sum: ReturnType<typeof sumsOf>
  edits: Edits
  isFixed: boolean
  onEdit: (column: ShareColumn, text: string) => void
}) {
  const { texts, format } = usePortal()
  const words = texts.licenses
  const isCounted = row.nature !== 'enabling'
  const isWrong = sum.problem !== undefined || sum.distributed > row.contracted
  const over = sum.distributed - row.contracted
  const errorId = `over-${row.product}`
  const head = (
    <th role="rowheader" scope="row" class="lead">
      {row.name}
      <span class="sub">
        {row.product}, {texts.natures[row.nature]}
      </span>
    </th>
  )
  if (!isCounted) {
    return (
      <tr role="row">
        {head}
        <td role="cell" class="line quiet" colSpan={columns.length + 5}>
          {words.everywhere}
        </td>
      </tr>
    )
  }
  return (
    <tr role="row" class={isWrong ? 'full' : ''}>
      {head}
      <td role="cell" class="num strong half" data-label={words.contracted}>
        {format.number(row.contracted)}
      </td>
      <td
        role="cell"
        class={`num half ${over > 0 ? 'is-bad strong' : ''}`}
        id={errorId}
        data-label={words.free}
      >
        {over > 0 ? (
          words.above(format.number(over))
        ) : over === 0 ? (
          <span class="quiet">0</span>
        ) : (
          format.number(-over)
        )}
      </td>
      {columns.map((column, at) => {
        const text = edits.get(keyOf(row, column)) ?? String(row.units[at])
        const isChanged = text.trim() !== String(row.units[at])
        return (
          <td
            role="cell"
            class="num half"
            key={`${column.installation} ${column.use}`}
            data-label={`${column.alias}, ${texts.uses[column.use]}`}
          >
            {isFixed ? (
              format.number(row.units[at]!)
            ) : (
              <>
                {isChanged && <span class="was">{words.was(format.number(row.units[at]!))}</span>}
                <input
                  class="input num cell"
                  inputMode="numeric"
                  maxLength={9}
                  value={text}
                  aria-label={`${row.name}, ${column.alias}, ${texts.uses[column.use]}`}
                  {...(sum.problem !== undefined &&
                    isChanged && { 'aria-invalid': 'true', 'aria-describedby': errorId })}
                  onInput={(event) => onEdit(column, event.currentTarget.value)}
                  onFocus={(event) => event.currentTarget.select()}
                  onKeyDown={moveRow}
                />
              </>
            )}
            <CellNote row={row} at={at} />
          </td>
        )
      })}
      <td role="cell" class={`num strong corner ${isWrong ? 'is-bad' : ''}`} data-label={words.distributed}>
        {format.number(sum.distributed)}
      </td>
      <td role="cell" class="meter-cell low">
        <Meter
          used={sum.distributed}
          total={row.contracted}
          label={words.of(format.number(sum.distributed), format.number(row.contracted))}
          isFine={over <= 0}
        />
      </td>
      <td role="cell" class="num quiet low" data-label={words.homologation}>
        {format.number(sum.homologation)}
      </td>
    </tr>
  )
}

/** What the cluster of a column has or gets, if that is not its share. */
function CellNote({ row, at }: { row: LicenseRow; at: number }) {
  const { texts, format } = usePortal()
  const words = texts.licenses
  const [share, installed, waiting, bound] = [
    row.units[at]!,
    row.installed[at],
    row.waiting[at],
    row.bound[at],
  ]
  if (waiting) return <span class="sub">{words.waits(format.number(waiting.units))}</span>
  if (typeof installed === 'number' && installed !== share) {
    return <span class="sub">{words.comes(format.number(installed), format.number(share))}</span>
  }
  // A cluster that got its new share, and has not reported it yet, still holds the units of its earlier key.
  if (!bound) return null
  return <span class="sub">{words.bound(format.number(bound.units), format.calendarDay(bound.until))}</span>
}

/** Arrows up and down go to the same column of the next row, as in a sheet. */
function moveRow(event: KeyboardEvent): void {
  const step = { ArrowUp: -1, ArrowDown: 1 }[event.key]
  if (step === undefined) return
  const cell = (event.currentTarget as HTMLElement).closest('td')!
  const { rows } = cell.closest('tbody')!
  let at = Array.prototype.indexOf.call(rows, cell.parentElement) + step
  while (rows[at] !== undefined) {
    const field = rows[at]!.cells[cell.cellIndex]?.querySelector('input')
    if (field) {
      event.preventDefault()
      field.focus()
      return
    }
    at += step
  }
}
