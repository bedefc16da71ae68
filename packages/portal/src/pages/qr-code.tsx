import { encode } from 'uqr'

/** The bytes that a QR code can hold at the lowest level of error correction. */
const sizeMax = 2_900
/** The size of a QR code, in modules, from which a camera needs a larger picture. */
const fineSize = 80

/** A text as a QR code, always dark on light, so that cameras read it. */
export function QrCode({ text, label }: { text: string; label: string }) {
  if (new TextEncoder().encode(text).length > sizeMax) return null
  const { data, size } = encode(text, { border: 3 })
  const dark = data.flatMap((row, y) => row.flatMap((isDark, x) => (isDark ? [`M${x} ${y}h1v1h-1z`] : [])))
  return (
    <svg
      class={`qr ${size > fineSize ? 'fine' : ''}`}
      viewBox={`0 0 ${size} ${size}`}
      shape-rendering="crispEdges"
      role="img"
      aria-label={label}
    >
      <rect width={size} height={size} fill="#fff" />
      <path d={dark.join('')} fill="#000" />
    </svg>
  )
}
