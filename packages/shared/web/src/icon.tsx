const shapes = {
  antenna: [
    'M8 8.4V14M5.4 14h5.2M5.2 10.2a3.6 3.6 0 010-5M10.8 5.2a3.6 3.6 0 010 5M3 12.2a6.6 6.6 0 010-9M13 3.2a6.6 6.6 0 010 9',
    'M7.1 7.6a.9.9 0 101.8 0 .9.9 0 10-1.8 0',
  ],
  bad: ['M5.4 1.8h5.2l3.6 3.6v5.2l-3.6 3.6H5.4l-3.6-3.6V5.4z', 'M8 4.8v3.8M8 11v.1'],
  balloon: ['M2 3h12v8H8l-3.4 2.8V11H2z', 'M4.8 6h6.4M4.8 8.3h4'],
  bell: ['M3.5 11.5c1-1 1-2.5 1-4.2a3.5 3.5 0 017 0c0 1.7 0 3.2 1 4.2zM6.6 13.8h2.8'],
  clock: ['M1.8 8a6.2 6.2 0 1012.4 0A6.2 6.2 0 101.8 8', 'M8 4.6V8l2.4 1.6'],
  close: ['M3.5 3.5l9 9M12.5 3.5l-9 9'],
  down: ['M3.5 6l4.5 4.5L12.5 6'],
  export: ['M8 2v8M4.8 7L8 10.2 11.2 7M2.5 13.5h11'],
  info: ['M1.8 8a6.2 6.2 0 1012.4 0A6.2 6.2 0 101.8 8', 'M8 7.4v3.6M8 5v.1'],
  lock: ['M4 7h8a1 1 0 011 1v5a1 1 0 01-1 1H4a1 1 0 01-1-1V8a1 1 0 011-1z', 'M5 7V5a3 3 0 016 0v2'],
  menu: ['M2 4h12M2 8h12M2 12h12'],
  off: ['M3 8a5 5 0 1010 0A5 5 0 103 8'],
  ok: ['M1.8 8a6.2 6.2 0 1012.4 0A6.2 6.2 0 101.8 8', 'M5.2 8.2l2 2 3.6-4.2'],
  phone: [
    'M3 2.5h2.6l1.2 3.2-1.7 1.2a8.5 8.5 0 004 4l1.2-1.7 3.2 1.2V13c0 .6-.4 1-1 1A10.5 10.5 0 012 3.5c0-.6.4-1 1-1z',
  ],
  search: ['M2.6 7a4.4 4.4 0 108.8 0A4.4 4.4 0 102.6 7', 'M10.4 10.4L14 14'],
  star: ['M8 2l1.8 3.9 4.2.5-3.1 2.9.8 4.2L8 11.4l-3.7 2.1.8-4.2L2 6.4l4.2-.5z'],
  turn: ['M13.5 8a5.5 5.5 0 11-1.7-4M13.5 1.8V4.6h-2.8'],
  user: ['M5.3 5.4a2.7 2.7 0 105.4 0 2.7 2.7 0 10-5.4 0', 'M2.8 14c.6-3 2.6-4.3 5.2-4.3s4.6 1.3 5.2 4.3'],
  warn: ['M8 2.2L14.3 13.4H1.7z', 'M8 6.4v3.2M8 11.6v.1'],
} as const

export type IconName = keyof typeof shapes

/**
 * An icon.
 *
 * @param label its text for screen readers; absent if the words beside it already say the same
 */
export function Icon({ name, label, tone = '' }: { name: IconName; label?: string; tone?: string }) {
  const heard = label === undefined ? { 'aria-hidden': true } : { role: 'img' as const, 'aria-label': label }
  return (
    <svg class={`icon ${tone}`} viewBox="0 0 16 16" {...heard}>
      {shapes[name].map((d) => (
        <path key={d} d={d} />
      ))}
    </svg>
  )
}

export function Brand({ href }: { href?: string }) {
  const mark = (
    <>
      <svg viewBox="0 0 24 24" aria-hidden="true" fill="currentColor">
        <rect x="3" y="3" width="4" height="18" rx="1" />
        <rect x="17" y="3" width="4" height="18" rx="1" />
        <rect x="0" y="9.5" width="24" height="5" rx="1.5" />
      </svg>
      Tranca
    </>
  )
  return href === undefined ? (
    <span class="brand">{mark}</span>
  ) : (
    <a class="brand" href={href}>
      {mark}
    </a>
  )
}
