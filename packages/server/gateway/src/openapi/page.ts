import { statusOf } from '@tranca/http'
import { causes } from '@tranca/protocol'
import { openApi } from './document.ts'

// This file renders the OpenAPI document for human readers, as one HTML page without scripts.

type Json = Readonly<Record<string, unknown>>

export function apiPage(): string {
  const { info, paths, tags, components } = openApi() as unknown as Document
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      method: method.toUpperCase(),
      path,
      ...operation,
    })),
  )
  const sections = tags.map(({ name }) => ({ name, list: operations.filter((one) => one.tags[0] === name) }))
  const links = [...sections.map(({ name }) => name), 'causes'].map(
    (name) => `<a href="#${name}">${name}</a>`,
  )
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${info.title}: HTTP</title>
<link rel="stylesheet" href="/v1/api.css">
<header>
<h1>${info.title} over HTTP</h1>
<p>${escaped(info.summary)}. For programs: <a href="/v1/openapi.json">openapi.json</a> (OpenAPI 3.1).</p>
${paragraphs(info.description)}
<nav>${links.join(' ')}</nav>
</header>
<main>
${sections.map(({ name, list }) => `<section id="${name}"><h2>${name}</h2>${list.map((one) => articleOf(one, components)).join('\n')}</section>`).join('\n')}
<section id="causes"><h2>causes</h2>
<p>Every error is a problem document (RFC 9457). Its <code>type</code> is one of these causes.</p>
${table(
  ['type', 'status', ''],
  Object.entries(causes).map(([name, doc]) => [`<code>${name}</code>`, String(statusOf(name)), inline(doc)]),
)}
</section>
</main>
`
}

interface Document {
  readonly info: { readonly title: string; readonly summary: string; readonly description: string }
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>
  readonly tags: readonly { readonly name: string }[]
  readonly components: { readonly parameters: Readonly<Record<string, Parameter>> }
}

interface Operation {
  readonly operationId: string
  readonly summary: string
  readonly description?: string
  readonly tags: readonly string[]
  readonly 'x-role'?: string
  readonly parameters?: readonly (Parameter | { readonly $ref: string })[]
  readonly requestBody?: Body
  readonly responses: Readonly<Record<string, Partial<Body>>>
}

interface Parameter {
  readonly name: string
  readonly in: string
  readonly required?: boolean
  readonly description?: string
  readonly schema: Json
}

interface Body {
  readonly content: Readonly<
    Record<string, { readonly schema: Json; readonly example?: unknown } | undefined>
  >
}

function articleOf(
  operation: Operation & { readonly method: string; readonly path: string },
  components: Document['components'],
): string {
  const { method, path, operationId, summary, description = '', requestBody, responses } = operation
  const parameters = (operation.parameters ?? []).map((one) =>
    '$ref' in one ? components.parameters[one.$ref.replace(/^.*\//, '')]! : one,
  )
  const body = requestBody?.content['application/json']
  const answer = responses['200']?.content?.['application/json']
  const rows = [
    ...parameters.map((one) => rowOf(one.name, one.in, one.required === true, { ...one.schema, ...one })),
    ...fieldRows(body?.schema, 'body'),
  ]
  const role = operation['x-role']
  return `<article id="${operationId}">
<h3><b class="${method.toLowerCase()}">${method}</b> <code>${escaped(path)}</code></h3>
<p>${inline(description || `${summary}.`)}${role === undefined ? '' : ` <small>Role: ${role}.</small>`}</p>
${rows.length === 0 ? '' : table(['field', 'in', ''], rows)}
${example('Body', body?.example)}${example('Answer', answer?.example)}
</article>`
}

function fieldRows(schema: Json | undefined, where: string): string[][] {
  const { properties = {}, required = [] } = (schema ?? {}) as {
    properties?: Readonly<Record<string, Json>>
    required?: readonly string[]
  }
  return Object.entries(properties).map(([name, one]) => rowOf(name, where, required.includes(name), one))
}

function rowOf(name: string, where: string, isRequired: boolean, schema: Json): string[] {
  const { description = '', enum: values, default: fallback } = schema
  const facts = [
    String(description),
    Array.isArray(values) ? `One of ${values.map((value) => `\`${value}\``).join(', ')}.` : '',
    fallback === undefined ? '' : `Default: \`${JSON.stringify(fallback)}\`.`,
  ]
  const shown = `<code>${escaped(name)}</code>${isRequired ? ' <strong>required</strong>' : ''}`
  return [shown, where, inline(facts.filter(Boolean).join(' '))]
}

const example = (title: string, value: unknown): string =>
  value === undefined || JSON.stringify(value) === '{}'
    ? ''
    : `<details><summary>${title}</summary><pre>${escaped(JSON.stringify(value, null, 2))}</pre></details>`

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[], tag: string) =>
    `<tr>${cells.map((cell) => `<${tag}>${cell}</${tag}>`).join('')}</tr>`
  return `<table>${line(head, 'th')}${rows.map((cells) => line(cells, 'td')).join('')}</table>`
}

function paragraphs(text: string): string {
  return text
    .split('\n')
    .filter(Boolean)
    .map((line) => `<p>${inline(line.replace(/^- /, ''))}</p>`)
    .join('\n')
}

/** Escapes a documentation text for HTML, and converts its Markdown `code` and **bold** spans into tags. */
function inline(text: string): string {
  return escaped(text)
    .replace(/`([^`]*)`/g, '<code>$1</code>')
    .replace(/\*\*([^*]*)\*\*/g, '<strong>$1</strong>')
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;')
}

export const apiStyle = `:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif; }
body { margin: 0 auto; max-width: 60rem; padding: 1rem; }
nav { display: flex; flex-wrap: wrap; gap: 0.25rem 1rem; }
h2 { margin-top: 3rem; border-bottom: 1px solid; }
article { margin: 2rem 0; }
h3 { font-size: 1rem; overflow-wrap: anywhere; }
h3 b { display: inline-block; min-width: 4rem; }
.get { color: light-dark(#0b6b3a, #6fd39b); }
.post, .put { color: light-dark(#0a4fa3, #8ab8f5); }
.delete { color: light-dark(#a3230a, #f59c8a); }
table { border-collapse: collapse; width: 100%; font-size: 0.875rem; }
th, td { text-align: left; vertical-align: top; padding: 0.25rem 0.75rem 0.25rem 0; border-top: 1px solid color-mix(in srgb, currentColor 20%, transparent); }
td:first-child { overflow-wrap: anywhere; }
pre { overflow-x: auto; }
`
