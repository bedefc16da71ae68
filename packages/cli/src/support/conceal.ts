const REMOVED = '(removed)'

/**
 * Removes secrets from a text: private keys, tokens and their hashes, passwords, and the logins and queries of URLs.
 * Names of hosts, users and locks stay.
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

/** Matches a YAML or JSON field whose name marks it as secret, such as `password`, but not `passwordFile`. */
const SECRET_FIELD = new RegExp(
  `(["']?\\b${NAMES}["']?\\s*[:=]\\s*)("(?:[^"\\\\\\n]|\\\\.)*"|'[^'\\n]*'|[^\\s,}\\]]+)`,
  'gi',
)
/** Matches a YAML line with only a secret field, whose unquoted value may contain spaces and commas. */
const SECRET_LINE = new RegExp(`^([ \\t]*(?:- )?${NAMES}:[ \\t]+)(?![[{]).+$`, 'gim')
/** Matches a secret YAML field whose value is a block of indented lines. */
const SECRET_BLOCK = new RegExp(
  `^([ \\t]*)((?:- )?${NAMES}:[ \\t]+)[|>].*(?:\\n(?:\\1[ \\t]+.*|[ \\t]*$))*`,
  'gim',
)

function quoted(value: string): string {
  // Keep the start of a list or a map. Its inner fields are concealed by their own names.
  if (/^([[{]|-$)/.test(value)) return value
  const [first = ''] = value
  return /["']/.test(first) ? `${first}${REMOVED}${first}` : REMOVED
}
