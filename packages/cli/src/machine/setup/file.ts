import { dirname, resolve } from 'node:path'
import { readSettings } from '@tranca/tool/settings'
import type { Option } from 'commander'
import { z } from 'zod'
import { PATH_OPTION } from '../../command-kit.ts'
import { languages } from '../../texts/index.ts'
import { listOptions, type SetupOptions } from '../options.ts'

/** The options of `init` that the `--config` file cannot have. All others are keys of that file. */
const NOT_KEYS = ['start', 'config', 'wait', 'task', 'add', 'tls', 'insecure', 'id', 'dir', 'output', 'lang']

const text = z.string().trim().min(1)
const path = text.refine((value) => !/^[~$]/.test(value), {
  error: 'expected a path without ~ or $ at its start',
  params: { 'pt-BR': 'esperava-se um caminho sem ~ ou $ no início' },
})

/**
 * Reads the `--config` file, lets the command line's options override it, and makes all paths absolute.
 * @throws FileError with the line and the key of each problem
 */
export function declaredOptions(
  all: readonly Option[],
  given: SetupOptions & { readonly config?: string },
): SetupOptions {
  const { config } = given
  const keys = all.filter((option) => !NOT_KEYS.includes(option.name()))
  const fields = Object.fromEntries(keys.map((key) => [key.name(), schemaOf(key).optional()]))
  const schema: z.ZodType<Record<string, unknown>> = z.strictObject({
    ...fields,
    language: z.enum(languages).optional(),
  })
  const written: Record<string, unknown> = config === undefined ? {} : readSettings(config, schema)
  const entries = keys.flatMap((key) => {
    const typed = given[key.attributeName() as keyof SetupOptions]
    const value = typed ?? asTyped(written[key.name()])
    if (!value) return []
    const base = typed === undefined ? dirname(config!) : '.'
    return [[key.attributeName(), PATH_OPTION.test(key.flags) ? resolve(base, String(value)) : value]]
  })
  return Object.fromEntries(
    written.language === undefined ? entries : [...entries, ['language', written.language]],
  )
}

function schemaOf(key: Option): z.ZodType {
  const name = key.name()
  if (key.isBoolean()) return z.boolean()
  if (PATH_OPTION.test(key.flags)) return path
  if (name === 'http-port') return z.union([z.int(), text])
  if (name === 'members' || name === 'places')
    return z.union([text, z.array(text), z.record(z.string(), text)])
  return listOptions.some((each) => each === name) ? z.union([text, z.array(text)]) : text
}

/** Converts a value of the `--config` file into the form of a command-line option. */
function asTyped(value: unknown): string | boolean | undefined {
  if (value === undefined || typeof value === 'boolean') return value
  if (typeof value !== 'object' || Array.isArray(value)) return String(value)
  return Object.entries(value!)
    .map((pair) => pair.join('='))
    .join(',')
}
