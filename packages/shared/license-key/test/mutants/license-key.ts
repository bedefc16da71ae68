import type { Mutant } from '@tranca/mutants'

const src = 'packages/shared/license-key/src'

/** Bugs in how the fields of a key file are read. */
export const mutants: readonly Mutant[] = [
  {
    id: 'quote-cut-inside-a-character',
    bug: 'a quoted value of a key file is cut inside of a character',
    file: `${src}/field-error.ts`,
    find: '  const characters = [...text.slice(0, 2 * lengthMax)]\n',
    replace: "  const characters = text.split('')\n",
    catchers: ['table:license-key/key-file'],
  },
  {
    id: 'shown-value-without-depth',
    bug: 'a nested value is shown as deep as it goes',
    file: `${src}/field-error.ts`,
    find: 'if (depth > DEPTH_MAX) return',
    replace: 'if (depth < 0) return',
    catchers: ['table:license-key/key-file'],
  },
]
