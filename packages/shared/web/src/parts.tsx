import type { ComponentChildren } from 'preact'
import { Icon, type IconName } from './icon.tsx'

// Small parts of pages. Each has its place in look/kit.css.

export type Tone = 'ok' | 'warn' | 'bad' | 'info' | 'emergency' | 'idle' | 'plain'

const toneIcons: Readonly<Record<Tone, IconName>> = {
  ok: 'ok',
  warn: 'warn',
  bad: 'bad',
  info: 'star',
  emergency: 'star',
  idle: 'off',
  plain: 'off',
}

/** A state: always a shape and a word, never a color alone. */
export function Badge({
  tone,
  icon,
  children,
}: {
  tone: Tone
  icon?: IconName | undefined
  children: ComponentChildren
}) {
  return (
    <span class={`badge ${tone}`}>
      <Icon name={icon ?? toneIcons[tone]} />
      {children}
    </span>
  )
}

export interface MeterProps {
  readonly used: number
  readonly total: number
  /** The units that are neither in use nor free. */
  readonly kept?: number
  readonly peak?: number
  readonly label: string
  /** True if a full meter is good, as for units that are distributed instead of in use. */
  readonly isFine?: boolean
}

/** A bar that shows how much of a total is in use. It is amber from 90%, and red when full. */
export function Meter({ used, total, kept = 0, peak = 0, label, isFine = false }: MeterProps) {
  const share = (part: number) => (total <= 0 ? 0 : Math.min(100, (part / total) * 100))
  const [usedWidth, keptWidth, peakAt] = [share(used), share(kept), share(peak)]
  return (
    <svg
      class={`meter ${isFine ? '' : fullness(used, total)}`}
      viewBox="0 0 100 8"
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
    >
      <rect class="used" width={usedWidth} height="8" />
      {keptWidth > 0 && (
        <rect class="kept" x={usedWidth} width={Math.min(keptWidth, 100 - usedWidth)} height="8" />
      )}
      {peakAt > 0 && <rect class="peak" x={Math.max(0, peakAt - 1.2)} width="1.2" height="8" />}
    </svg>
  )
}

/** The class of rows and meters: `full`, `near` (from 90 %), or nothing. */
export function fullness(used: number, total: number): 'full' | 'near' | '' {
  if (total <= 0) return ''
  if (used >= total) return 'full'
  return used / total >= 0.9 ? 'near' : ''
}

export function Notice({
  tone = 'info',
  title,
  children,
  action,
}: {
  tone?: 'info' | 'ok' | 'warn' | 'bad' | 'emergency'
  title: ComponentChildren
  children?: ComponentChildren
  action?: ComponentChildren
}) {
  return (
    <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
      <Icon name={tone === 'info' ? 'info' : toneIcons[tone]} />
      <div>
        <p class="strong">{title}</p>
        {children}
      </div>
      {action}
    </div>
  )
}

export function Figure({
  label,
  value,
  of,
  note,
  href,
  tone = '',
}: {
  label: string
  value: ComponentChildren
  of?: ComponentChildren
  note?: ComponentChildren
  href?: string
  tone?: '' | 'is-warn' | 'is-bad'
}) {
  const inside = (
    <>
      <span class="label">{label}</span>
      <span class={`figure ${tone}`}>
        {value} {of !== undefined && <small>{of}</small>}
      </span>
      <span class="note">{note}</span>
    </>
  )
  return href === undefined ? <div>{inside}</div> : <a href={href}>{inside}</a>
}

export function Panel({
  title,
  aside,
  foot,
  children,
}: {
  title: ComponentChildren
  aside?: ComponentChildren
  foot?: ComponentChildren
  children: ComponentChildren
}) {
  return (
    <section class="panel">
      <div class="panel-head">
        <h2>{title}</h2>
        {aside}
      </div>
      {children}
      {foot !== undefined && <p class="panel-foot">{foot}</p>}
    </section>
  )
}

/** The placeholder for an empty list. It says what is missing, and what to do. */
export function Empty({
  title,
  children,
  action,
  isGood = false,
}: {
  title: string
  /** True if being empty is good news, as for a list of refusals. */
  isGood?: boolean
  children?: ComponentChildren
  action?: ComponentChildren
}) {
  return (
    <div class="empty">
      {isGood && <Icon name="ok" tone="ok" />}
      <p class="strong">{title}</p>
      {children !== undefined && <p>{children}</p>}
      {action !== undefined && <div class="actions">{action}</div>}
    </div>
  )
}

/** Pairs of a name and a value; those without a value are left out. */
export function Pairs({ pairs }: { pairs: readonly (readonly [string, ComponentChildren])[] }) {
  const shown = pairs.filter(([, value]) => value !== undefined && value !== '' && value !== null)
  return (
    <dl class="pairs">
      {shown.map(([name, value]) => [<dt key={`${name} `}>{name}</dt>, <dd key={name}>{value}</dd>])}
    </dl>
  )
}

/** Two lines of a cell; the second one is quiet. */
export function Two({ first, second }: { first: ComponentChildren; second?: ComponentChildren }) {
  return (
    <>
      {first}
      {second !== undefined && second !== '' && second !== false && <span class="sub">{second}</span>}
    </>
  )
}
