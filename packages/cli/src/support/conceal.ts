const REMOVED = '(removed)'

/**
 * The text without what could open a door: private keys, tokens and their hashes, passwords, and what a URL may carry
 * besides its address. Names of hosts, users and locks stay.
 */
export function conceal(text: string): string {
  return text
    .replace(/-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(-----END [A-Z ]*PRIVATE KEY-----|$)/g, REMOVED)
    .replace(/\btranca-[\w-]{40,}/g, REMOVED)
    .replace(/(:\/\/)[^\s/@"']+@/g, `$1${REMOVED}@`)
    .replace(/(:\/\/[^\s?"']+\?)[^\s"']+/g, `$1${REMOVED}`)
    .replace(/\b(Bearer|Basic)\s+[\w.~+/=-]+/gi, `$1 ${REMOVED}`)
    .replace(SECRET_BLOCK, `$1$2${REMOVED}`)
    .replace(SECRET_LINE, `$1${REMOVED}`)
    .replace(SECRET_FIELD, (_all, name: string, value: string) => `${name}${quoted(value)}`)
}

/** Removes the value of `backup.command` from the text of node.yml, because any of its words may be a secret. */
export function concealCommand(configuration: string): string {
  return configuration.replace(COMMAND_FIELD, `$1$2 ${REMOVED}`)
}

/** A field `command` with the rest of its line, and the following lines that are indented further. */
const COMMAND_FIELD = /^([ \t]*)(.*?\bcommand["']?[ \t]*:).*(?:\s*\n\1[ \t]+\S.*)*/gm

const NAMES = '\\w*(?:password|passwd|secret|token|sha256|apikey|api_key|credential)'

/** A field of YAML or JSON whose name says that its value is secret. Paths of files are not. */
const SECRET_FIELD = new RegExp(
  `(["']?\\b${NAMES}["']?\\s*[:=]\\s*)("(?:[^"\\\\\\n]|\\\\.)*"|'[^'\\n]*'|[^\\s,}\\]]+)`,
  'gi',
)
/** Alone in a line of YAML, its value has blanks and commas, too. */
const SECRET_LINE = new RegExp(`^([ \\t]*(?:- )?${NAMES}:[ \\t]+)(?![[{]).+$`, 'gim')
/** Its value is in the lines below, which are further to the right. */
const SECRET_BLOCK = new RegExp(
  `^([ \\t]*)((?:- )?${NAMES}:[ \\t]+)[|>].*(?:\\n(?:\\1[ \\t]+.*|[ \\t]*$))*`,
  'gim',
)

function quoted(value: string): string {
  // A list or a map begins here: its fields speak for themselves.
  if (/^([[{]|-$)/.test(value)) return value
  const [first = ''] = value
  return /["']/.test(first) ? `${first}${REMOVED}${first}` : REMOVED
}
