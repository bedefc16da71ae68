import { Parser } from 'saxen'
import { decodeXml } from './format.ts'
import { checkDepth, limits } from './limits.ts'
import { refusal } from './texts.ts'

/**
 * Matches the `=` of an attribute with spaces around it. XML allows those spaces, but the parser would drop the
 * attribute.
 */
const SPACED_EQUALS = /(?<=\w)(?:\s+=\s*|=\s+)(?=["'])/g

/** The attributes of an element, by their names without a prefix. */
export type Attributes = Readonly<Record<string, string | undefined>>

/** `path` has the names from the root to the element, without their prefixes. */
export interface XmlHandlers {
  open(path: readonly string[], attributes: () => Attributes): void
  text?(path: readonly string[], text: string): void
  close?(path: readonly string[]): void
}

/**
 * Parses XML and calls the handlers. It expands only the entities that XML itself defines, and loads no external file.
 *
 * @throws SentenceError
 */
export function parseXml(xml: Uint8Array | string, handlers: XmlHandlers): void {
  const decoded = typeof xml === 'string' ? xml.trimStart() : decodeXml(xml)
  const path: string[] = []
  let hasRoot = false
  new Parser()
    .on('openTag', (name, attributes, decode) => {
      hasRoot = true
      checkDepth(path.push(localName(name)), limits.xmlDepthMax)
      handlers.open(path, () => plainAttributes(attributes(), decode))
    })
    .on('text', (text, decode) => handlers.text?.(path, decode(text)))
    .on('cdata', (text) => handlers.text?.(path, text))
    .on('closeTag', () => {
      handlers.close?.(path)
      path.pop()
    })
    .on('attention', () => {
      throw refusal('doctype')
    })
    .on('error', () => {
      throw refusal('damagedXml')
    })
    .parse(decoded.replace(SPACED_EQUALS, '='))
  if (!hasRoot) throw refusal('damagedXml')
}

const localName = (name: string): string => name.slice(name.indexOf(':') + 1)

function plainAttributes(
  raw: Readonly<Record<string, string>>,
  decode: (text: string) => string,
): Attributes {
  const attributes: Record<string, string> = {}
  for (const name in raw) if (!name.startsWith('xmlns:')) attributes[localName(name)] = decode(raw[name]!)
  return attributes
}
