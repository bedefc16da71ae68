/** Returns the address `tel:` of the first telephone number in a text. An extension or a second number is left out. */
export function dialedNumber(text: string): string {
  const [number = ''] = /\+?\(?\d[\d\s().-]*/.exec(text) ?? []
  return `tel:${number.replaceAll(/[^+\d]/g, '')}`
}
