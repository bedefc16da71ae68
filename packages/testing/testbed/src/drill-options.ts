import { readArguments, UsageError, wholeNumber } from '@tranca/tool'

/** An option of a drill. Without `range`, `choices` or `text` it is a flag. */
export interface Option {
  readonly about: string
  /** A whole number from the first value to the second. */
  readonly range?: readonly [number, number]
  readonly choices?: readonly string[]
  /** Any text. The help shows this word for it, such as FILE. */
  readonly text?: string
  readonly default?: number | string
  readonly notWith?: readonly string[]
}

export type Options = Readonly<Record<string, Option>>

type Value<O> = O extends { range: unknown }
  ? number
  : O extends { choices: readonly (infer Choice)[] }
    ? Choice
    : O extends { text: string }
      ? string
      : boolean

export type Values<O extends Options> = {
  readonly [Name in keyof O]: O[Name] extends { default: unknown }
    ? Value<O[Name]>
    : Value<O[Name]> extends boolean
      ? boolean
      : Value<O[Name]> | undefined
}

const WIDTH = 80

const wordOf = ({ range, choices, text }: Option): string | undefined =>
  text ?? choices?.join('|') ?? (range && 'N')

/** @throws UsageError */
export function readOptions<O extends Options>(args: readonly string[], options: O, takesNames: boolean) {
  const entries = Object.entries(options)
  const types = entries.map(([name, one]) => [name, { type: wordOf(one) ? 'string' : 'boolean' }] as const)
  const { values: given, names } = readArguments(args, { options: Object.fromEntries(types), takesNames })
  const values = entries.map(([name, option]) => {
    const value = given[name]
    if (value === undefined) return [name, wordOf(option) ? option.default : false]
    const other = option.notWith?.find((each) => given[each] !== undefined)
    if (other !== undefined) throw new UsageError(`--${name}: not with --${other}`)
    if (option.choices) checkChoice(`--${name}`, String(value), option.choices)
    return [name, option.range ? wholeNumber(`--${name}`, String(value), ...option.range) : value]
  })
  return { values: Object.fromEntries(values) as Values<O>, names }
}

export function checkChoice(field: string, value: string, choices: readonly string[]): void {
  if (choices.includes(value)) return
  throw new UsageError(`${field}: ${JSON.stringify(value)}, expected one of ${choices.join(', ')}`)
}

export function optionsHelp(options: Options): string {
  return listOf(
    Object.entries(options).map(([name, option]) => [
      `--${name} ${wordOf(option) ?? ''}`.trimEnd(),
      option.default === undefined ? option.about : `${option.about} (default: ${option.default})`,
    ]),
  )
}

/** Two columns for a help text. */
export function listOf(rows: readonly (readonly [string, string])[]): string {
  const indent = Math.max(...rows.map(([name]) => name.length)) + 4
  return rows.map(([name, text]) => (`  ${name}`.padEnd(indent) + wrapped(text, indent)).trimEnd()).join('\n')
}

export function wrapped(text: string, indent = 0): string {
  const line = new RegExp(`\\S.{0,${WIDTH - indent - 1}}(?= |$)`, 'g')
  return (text.replace(/\s+/g, ' ').match(line) ?? []).join(`\n${' '.repeat(indent)}`)
}
