// Needs: python, java, dotnet
import t from 'tap'
import { checkClient } from './surface-records.ts'

t.setTimeout(300_000)

await t.test('the Python client keeps its surface', (t) =>
  checkClient(t, 'python', {
    sources: 'client-python/tranca',
    edits: [
      // Other classes have a method of this name too.
      ['owner.py', 'def release(', 'def _release('],
      ['owner.py', 'def release_code(self, code', 'def release_code(self, name'],
      ['owner.py', 'def release_codes(self', 'def release_codes(self, required'],
    ],
    gone: [
      'release',
      'release (0)',
      'release_code 1:code',
      'release_code code=',
      'release_codes (0)',
    ].flatMap((item) => [`tranca Owner ${item}`, `tranca.owner Owner ${item}`]),
  }),
)

await t.test('the Java client keeps its surface', (t) =>
  checkClient(t, 'java', {
    sources: 'client-java/src/main/java/tranca',
    edits: [['Owner.java', 'public Lock lock(String...', 'Lock lock(String...']],
    gone: ['tranca.Owner lock(String[]...):Lock'],
  }),
)

for (const platform of ['dotnet', 'mono']) {
  await t.test(`the .NET client keeps its surface with ${platform}`, (t) =>
    checkClient(t, platform, {
      sources: 'client-dotnet/src',
      edits: [['Owner.cs', 'public Task<Held> LockAsync(params', 'internal Task<Held> LockAsync(params']],
      gone: ['Tranca.Owner LockAsync(names:String[]...):Task<Held>'],
    }),
  )
}

await t.test('the AdvPL client keeps its surface', (t) =>
  checkClient(t, 'advpl', {
    sources: 'client-advpl/src',
    edits: [['tranca.tlpp', 'User Function TrMayIUse(', 'Static Function TrMayIUse(']],
    gone: ['u_trmayiuse ()', 'u_trmayiuse 1:ccode'],
  }),
)
