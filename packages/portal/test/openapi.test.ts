// Needs: time
import { createConfig, lintFromString } from '@redocly/openapi-core'
import t from 'tap'
import { openApi } from '../src/server/openapi.ts'
import { checkAnswer } from './kit/answer-check.ts'

t.test('a linter finds nothing in the document, and bodies have their fields', async (t) => {
  const document = openApi()
  const config = await createConfig({ extends: ['recommended'] })
  const problems = await lintFromString({
    source: JSON.stringify(document),
    absoluteRef: '/openapi.json',
    config,
  })
  t.same(
    problems.map(({ message, location }) => `${message} ${location[0]?.pointer}`),
    [],
  )
  const paths = document.paths as Record<
    string,
    { post: { requestBody: { content: Record<string, unknown> } } }
  >
  t.match(paths['/v1/portal/changeRole']!.post.requestBody.content['application/json'], {
    schema: {
      required: ['email', 'role'],
      properties: { role: { enum: ['administrator', 'technical', 'reader'] } },
    },
  })
  t.ok(paths['/v1/refresh'])
})

t.test('every operation has the schema of its answer', async (t) => {
  type Operation = { responses: Record<string, { content: Record<string, { schema?: object }> }> }
  const paths = openApi().paths as Record<string, Record<string, Operation>>
  const without = Object.entries(paths).filter(([, methods]) =>
    Object.values(methods).some(({ responses }) => {
      const { schema = {} } = responses['200']!.content['application/json']!
      return !('$ref' in schema || 'properties' in schema)
    }),
  )
  t.strictSame(without, [])
})

t.test("the tests' kit refuses an answer that differs from its schema", async (t) => {
  const person = {
    email: 'ana@acme.example',
    name: 'Ana',
    role: 'reader',
    state: 'active',
    secondFactor: false,
  }
  t.doesNotThrow(() => checkAnswer('people', { people: [person, { ...person, lastSignInMs: 1 }] }))
  for (const [wrong, expected] of [
    [{ role: 'boss' }, /role must be equal to one of/],
    [{ secondFactor: 'no' }, /secondFactor must be boolean/],
    [{ name: undefined }, /must have required property 'name'/],
    [{ password: 'secret' }, /must NOT have additional properties/],
  ] as const) {
    t.throws(() => checkAnswer('people', { people: [{ ...person, ...wrong }] }), expected)
  }
})
