import { readFileSync } from 'node:fs'

/** The code of a page's section about NestJS and Vendure. */
export function recipesOf(page = 'docs/frameworks.md') {
  const text = readFileSync(new URL(`../../../../../${page}`, import.meta.url), 'utf8')
  const [section] = /^## NestJS.*?^## /ms.exec(text)!
  const [variables, service, call, plugin] = [...section.matchAll(/^```\w+\n(.*?)\n```/gms)].map(
    ([, code]) => code,
  )
  return { variables: variables!, service: service!, call: call!, plugin: plugin! }
}
