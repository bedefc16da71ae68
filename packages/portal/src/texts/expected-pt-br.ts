/** The English phrases with which the server's checks say what a field must hold, each with its translation. */
const phrases: readonly (readonly [english: RegExp, portuguese: string])[] = [
  [/^JSON: .*\(line (\d+) column (\d+)\)$/s, 'um JSON válido; o erro está na linha $1, coluna $2'],
  [/^JSON: .*/s, 'um JSON válido'],
  [/^an object$/, 'um objeto'],
  [/^true or false$/, 'true ou false'],
  [/(?<=^"\S*"(?: or "\S*")*) or /g, ' ou '],
  [/^no such field; known: /, 'um destes campos: '],
  [/^at most (\d+) members$/, 'no máximo $1 campos'],
  [/^a list of (\d+) to (\d+) elements$/, 'uma lista de $1 a $2 elementos'],
  [/^a value that (\S+) does not have already$/, 'um valor diferente do que está em $1'],
  [/^an integer from (\S+) to (\S+)$/, 'um número inteiro de $1 a $2'],
  [/^text of 1 to (\d+) bytes in normal form C, .*/, 'um texto de 1 a $1 bytes, sem caracteres de controle'],
  [
    /^1 to 64 letters, digits, .*/,
    'de 1 a 64 letras, dígitos, “.”, “_” e “-”, começando por letra ou dígito',
  ],
  [/^a day from (\S+) to (\S+), YYYY-MM-DD$/, 'um dia de $1 a $2, no formato AAAA-MM-DD'],
  [/^a product of this catalog$/, 'um produto deste catálogo'],
  [/^a feature of this catalog$/, 'uma função deste catálogo'],
  [/^the name of the metric that is counted$/, 'o nome da métrica que é contada'],
  [/^absent for a product of nature (\w+)$/, 'que um produto de natureza $1 não tenha este campo'],
]

/** Translates the field `expected` of a refusal. An unknown phrase stays in English, which says more than nothing. */
export function expectedPtBr(english: string): string {
  const phrase = phrases.find(([pattern]) => english.search(pattern) >= 0)
  return phrase === undefined ? english : english.replace(...phrase)
}
