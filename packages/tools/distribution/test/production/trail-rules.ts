/** What the audit trail must say about the acts that were played. */

export interface TrailLine {
  readonly seq: number
  readonly time: string
  readonly incarnation: string
  readonly code: string
  readonly who: string
  readonly program: string
  readonly from: string
}

export interface Played {
  readonly name: string
  readonly fromMs: number
  readonly untilMs: number
  /** Codes of lines. With ` by` after it, the line must name an administrator and an address. */
  readonly explains: readonly string[]
}

/** A sentence for each broken rule. `texts`: the lines as they came, some of them twice. */
export function unexplained(texts: readonly string[], played: readonly Played[]): string[] {
  const lines = [...new Set(texts)].map((text) => JSON.parse(text) as TrailLine)
  const found = lines.flatMap((line, at) => {
    const before = lines[at - 1]
    const isRestore = before !== undefined && line.incarnation !== before.incarnation
    const next = (before?.seq ?? 0) + 1
    const isRight = isRestore ? line.code === 'cluster.restored' && line.seq <= next : line.seq === next
    return isRight ? [] : [`line ${line.seq} (${line.code}) comes after line ${next - 1}`]
  })
  for (const { name, fromMs, untilMs, explains } of played) {
    const own = lines.filter(({ time }) => fromMs <= Date.parse(time) && Date.parse(time) <= untilMs)
    for (const wanted of explains) {
      if (!own.some((line) => fits(line, wanted))) found.push(`the act ${name} has no line ${wanted}`)
    }
  }
  return found
}

function fits({ code, who, program, from }: TrailLine, wanted: string): boolean {
  // A restore works on files, so only the program can say who ran it.
  if (code === 'cluster.restored') return wanted === code && program !== ''
  return wanted === code || (wanted === `${code} by` && who !== '' && from !== '')
}
