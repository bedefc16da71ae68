/** Who did something, and from where. The history stores it as one text: `ana, tranca@ws-13, 10.0.0.9:51324`. */
export interface Actor {
  /** The name that a certificate, token or password has proved; '': none. */
  readonly who: string
  /** What the client calls itself. */
  readonly program: string
  /** The address that a member or a gateway saw. */
  readonly from: string
  /** The administrator's connection that vouches for `who` and `from`, if no member does. */
  readonly via?: string | undefined
}

const SEPARATOR = ', '
const VIA = 'via '
/** A word of the wire. */
const SIZE_MAX = 512
const NAME_SIZE_MAX = 160
const ADDRESS_SIZE_MAX = 72

/** No part can pass for another one, or push the address out. */
export function formatActor({ who, program, from, via }: Actor): string {
  const parts = [
    ...(who === '' ? [] : [part(who, NAME_SIZE_MAX)]),
    part(program, 96),
    part(from, ADDRESS_SIZE_MAX),
    ...(via === undefined ? [] : [part(VIA + via, NAME_SIZE_MAX)]),
  ]
  return parts.join(SEPARATOR)
}

/** A text without an address, such as that of a restore, is what the program said of itself. */
export function parseActor(by: string): Actor {
  const parts = by.split(SEPARATOR)
  const via = parts.length > 2 && parts.at(-1)!.startsWith(VIA) ? parts.pop()!.slice(VIA.length) : undefined
  const from = parts.length > 1 ? parts.pop()! : ''
  const who = parts.length > 1 ? parts.shift()! : ''
  return { who, program: parts.join(SEPARATOR), from, via }
}

function part(text: string, sizeMax: number): string {
  return fitted(text.replace(/, +/g, ','), sizeMax)
}

/** The text, or its beginning and `...`, in so many bytes of UTF-8. */
export function fitted(text: string, sizeMax = SIZE_MAX): string {
  if (text.length * 3 <= sizeMax) return text
  const encoder = new TextEncoder()
  if (encoder.encodeInto(text, new Uint8Array(sizeMax)).read === text.length) return text
  return `${text.slice(0, encoder.encodeInto(text, new Uint8Array(sizeMax - 3)).read)}...`
}
