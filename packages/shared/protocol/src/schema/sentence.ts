import { limits } from '../limits.ts'
import { map } from './containers.ts'
import { dictionary, free } from './free.ts'
import { text, word } from './scalars.ts'
import { documented } from './schema.ts'

/**
 * The fields of a message that a node sends for people to read: a stable code, the values that the message names, and
 * the English text.
 */
export const sentenceFields = {
  code: documented(word, 'Never changes its meaning. Newer nodes have more codes.'),
  values: documented(
    dictionary(free),
    'What the text names: numbers, text, maps with `code`, `values` and `text` again, or lists of these.',
  ),
  text: documented(
    text({ max: 16 * limits.nameSizeMax }),
    'In English, for a reader that does not know the code. The wording may change.',
  ),
}

export const sentence = map(sentenceFields)
