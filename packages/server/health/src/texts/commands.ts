/** A part of the advice for a health finding: either plain text or a command to copy. */
export interface AdvicePart {
  readonly text: string
  /**
   * The machine on which to run the command; undefined if this part of the advice is plain text. `named` means the
   * machine that the advice names.
   */
  readonly runsOn?: 'anyMember' | 'named' | 'erp'
}

/**
 * Matches a shell command in the text of a health finding. A command follows a colon, and ends at ` ; ` or at the end
 * of its sentence.
 */
const COMMAND = /(?<=:) ((?:tranca|systemctl|journalctl|chown) .*?)(?: ; |\. |\.?$)/
const LOCAL = /^(?!tranca )|^tranca (?:alarm|cert renew|member move|node|hardlock tpm|status)\b|--out \/etc/

/**
 * Splits an advice template into plain text and commands. Call it before the values are filled in, so that a name from
 * a user can never be taken for a command.
 */
export function splitAdvice(template: string): AdvicePart[] {
  return template.split(COMMAND).flatMap((text, at): AdvicePart[] => {
    if (at % 2 === 0) return text === '' ? [] : [{ text }]
    return [
      { text, runsOn: text.startsWith('tranca probe') ? 'erp' : LOCAL.test(text) ? 'named' : 'anyMember' },
    ]
  })
}
