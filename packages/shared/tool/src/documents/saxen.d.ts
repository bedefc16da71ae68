/** Types for the part of the XML parser saxen that xml.ts uses. The library has none of its own. */
declare module 'saxen' {
  export class Parser {
    on(
      event: 'openTag',
      handler: (
        name: string,
        attributes: () => Record<string, string>,
        decode: (text: string) => string,
      ) => void,
    ): this
    on(event: 'text', handler: (text: string, decode: (text: string) => string) => void): this
    on(event: 'cdata', handler: (text: string) => void): this
    on(event: 'closeTag' | 'attention' | 'error', handler: () => void): this
    parse(xml: string): void
  }
}
