// Finds patterns in tests that accept the opposite of what they say. tap takes a list in a pattern as the beginning of the
// real list, and a string as a part of the real string.
import ts from 'typescript'

/** Assertions whose second argument is a pattern. */
const matching = new Set(['match', 'matchStrict', 'matchOnly', 'throws', 'rejects'])
/** These compare strings whole. */
const containing = new Set(['has', 'hasStrict'])

export interface LoosePattern {
  readonly line: number
  /** Offsets in the text. */
  readonly start: number
  readonly end: number
  readonly advice: string
}

/** For each quoted word with a negating prefix, the word without it: `valid` gives `invalid`. */
export function oppositesIn(sources: readonly string[]): Map<string, string> {
  const quoted = sources.flatMap((text) => [
    ...text.matchAll(/'((?:in|un|dis|non|not )([a-z][A-Za-z]{2,}))'/g),
  ])
  return new Map(quoted.map(([, whole, word]) => [word!, whole!]))
}

export function loosePatterns(text: string, opposites: ReadonlyMap<string, string>): LoosePattern[] {
  const file = ts.createSourceFile('test.ts', text, ts.ScriptTarget.Latest)
  const found: LoosePattern[] = []
  const add = (node: ts.Node, advice: string) => {
    const start = node.getStart(file)
    found.push({ line: file.getLineAndCharacterOfPosition(start).line + 1, start, end: node.end, advice })
  }
  const checkPattern = (node: ts.Node, matchesParts: boolean): void => {
    if (ts.isObjectLiteralExpression(node)) {
      for (const part of node.properties)
        if (ts.isPropertyAssignment(part)) checkPattern(part.initializer, matchesParts)
    } else if (ts.isArrayLiteralExpression(node)) {
      if (node.elements.length === 0) add(node, '[] accepts any list: write { length: 0 }')
      for (const element of node.elements) checkPattern(element, matchesParts)
    } else if (ts.isStringLiteralLike(node) && matchesParts) {
      const other = opposites.get(node.text)
      if (other !== undefined) add(node, `'${node.text}' accepts ${other}: write /^${node.text}$/`)
    }
  }
  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression) && node.arguments[1]) {
      const { expression: receiver, name } = node.expression
      const isTap = ts.isIdentifier(receiver) && receiver.text === 't'
      if (isTap && (matching.has(name.text) || containing.has(name.text))) {
        checkPattern(node.arguments[1], matching.has(name.text))
      }
    }
    ts.forEachChild(node, visit)
  }
  visit(file)
  return found
}
