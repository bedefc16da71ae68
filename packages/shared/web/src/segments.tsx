import { changeQuery } from './place.ts'

export interface Segment {
  readonly value: string
  readonly title: string
  /** The count of rows with this value, or null if it is not known. */
  readonly count?: number | null
  readonly tone?: '' | 'warn' | 'bad'
}

/** A filter with few values: each says how many rows it leaves. */
export function Segments({
  name,
  label,
  chosen,
  segments,
  leave = [],
  isLoading = false,
}: {
  name: string
  label: string
  chosen: string
  segments: readonly Segment[]
  /** The parameters of the address that are removed when this filter changes, because they lose their meaning. */
  leave?: readonly string[]
  /** True while the counts are not known yet. They are then hidden. */
  isLoading?: boolean
}) {
  return (
    <fieldset class="segments" aria-label={label}>
      {segments.map(({ value, title, count, tone = '' }) => (
        <button
          key={value}
          type="button"
          aria-pressed={chosen === value}
          onClick={() =>
            changeQuery(
              { ...Object.fromEntries(leave.map((one) => [one, ''])), [name]: value, page: '' },
              true,
            )
          }
        >
          {title}
          {count !== undefined && !isLoading && (
            <>
              {' '}
              <span class={`count ${count ? tone : ''}`}>
                {count?.toLocaleString(document.documentElement.lang || undefined) ?? '–'}
              </span>
            </>
          )}
        </button>
      ))}
    </fieldset>
  )
}
