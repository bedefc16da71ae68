import { readFileSync } from 'node:fs'

/** The code blocks of the guide for Next.js, and the files among them, by the name in their first line. */
export function guideOf(page = 'docs/nextjs.md') {
  const text = readFileSync(new URL(`../../../../../${page}`, import.meta.url), 'utf8')
  const blocks = [...text.matchAll(/^```(\w+)\n(.*?)^```/gms)].map(([, language, code]) => ({
    language,
    code: code!,
  }))
  const files = blocks.flatMap(({ code }) => {
    const name = /^(?:\/\/|#) (\S+)\n/.exec(code)?.[1]
    return name === undefined ? [] : [[name, code] as const]
  })
  const codeIn = (language: string) => blocks.find((block) => block.language === language)!.code
  return { files: Object.fromEntries(files), commands: codeIn('console'), tables: codeIn('sql') }
}
