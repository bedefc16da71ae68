import { Parser } from 'saxen'
import { decodeXml } from './format.ts'
import { checkDepth, limits } from './limits.ts'
import { refusal } from './texts.ts'

/** `path` has the names from the root to the element, without their prefixes. */
export interface XmlHandlers {
  open(path: readonly string[], attributes: () => Readonly<Record<string, string>>): void
  text?(path: readonly string[], text: string): void
  close?(path: readonly string[]): void
}

/** The parser knows only the entities that XML itself defines, and loads nothing. @throws SentenceError */
export function parseXml(bytes: Uint8Array, handlers: XmlHandlers): void {
  const path: string[] = []
  let hasRoot = false
  new Parser()
    .on('openTag', (name, attributes) => {
      hasRoot = true
      checkDepth(path.push(name.slice(name.indexOf(':') + 1)), limits.xmlDepthMax)
      handlers.open(path, attributes)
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
    .parse(decodeXml(bytes))
  if (!hasRoot) throw refusal('damagedXml')
}
