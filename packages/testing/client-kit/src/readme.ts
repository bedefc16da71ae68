import { formatKeyFile, signKey } from '@tranca/license-key'
import { exampleLicense, fullProduct } from '@tranca/license-key/example'

/** The first example of a page's text in this language, for another cluster than the one that it names. */
export function exampleOf(page: string, language: string, addresses: readonly string[]): string {
  const [, code] = new RegExp(`\`\`\`${language}\\n(.*?)\`\`\``, 's').exec(page) ?? []
  if (code === undefined) throw new Error(`the page has no example in ${language}`)
  return code.replace(/127\.0\.0\.1:5555[\d.:,]*/, addresses.join())
}

/** The product that the examples take. */
export const exampleProduct = 4_000

/** A license key with two units of it. */
export function exampleKey(privateKeyPem: string): string {
  const consumerKey = ['user', 'group'] as const
  const products = [{ ...fullProduct(2), consumerKey }]
  return formatKeyFile(signKey(exampleLicense({ products }), privateKeyPem))
}
