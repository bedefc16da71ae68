import { Ajv2020 } from '@redocly/ajv/dist/2020.js'
import { answerSchemas } from '../../src/server/answer-schemas.ts'

/** The document lets later releases add fields. Here, a field that it does not have is a mistake. */
const { answers, named } = JSON.parse(JSON.stringify(answerSchemas()), (_name, value) =>
  value?.type === 'object' && 'properties' in value ? { additionalProperties: false, ...value } : value,
) as ReturnType<typeof answerSchemas>

const ajv = new Ajv2020({
  strict: false,
  allErrors: true,
  meta: false,
  validateSchema: false,
  inlineRefs: false,
})
ajv.addSchema({ answers, components: { schemas: named } }, 'portal')

/**
 * Compares a real answer with its schema in the OpenAPI document.
 *
 * @param name as in `Answers`
 */
export function checkAnswer(name: string, answer: unknown): void {
  const validate = ajv.getSchema(`portal#/answers/${name}`)
  if (validate?.(answer) === true) return
  const found = (validate?.errors ?? []).map(
    ({ instancePath, message, params }) => `${instancePath} ${message} ${JSON.stringify(params)}`,
  )
  const problems = found.slice(0, 10).join('; ') || 'it has none'
  throw new Error(
    `the answer of ${name} differs from its schema (after a change of src/api, run npm run build): ${problems}`,
  )
}
