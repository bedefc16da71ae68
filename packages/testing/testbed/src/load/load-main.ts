import type { LoadAnswer, LoadCommand, Numbered } from './messages.ts'
import { LoadWorker } from './worker.ts'

// A process with clients. It follows the orders of its parent, and ends when the parent ends.
let worker: LoadWorker | undefined

async function obey(command: LoadCommand): Promise<LoadAnswer> {
  if (command.kind === 'open') {
    worker = new LoadWorker(command.part)
    await worker.open()
    return { kind: 'done' }
  }
  if (worker === undefined) throw new Error(`${command.kind} before open`)
  switch (command.kind) {
    case 'until':
      await worker.until(command.afterMs, command.answers)
      return { kind: 'done' }
    case 'take':
      return { kind: 'times', times: worker.take() }
    case 'tasks':
      return { kind: 'tasks', tasks: worker.tasks() }
    case 'stop':
      return { kind: 'seen', seen: await (command.how === 'cut' ? worker.cut() : worker.stop()) }
    default:
      return command satisfies never
  }
}

process.on('message', ({ id, body }: Numbered<LoadCommand>) => {
  obey(body)
    .catch((error: unknown): LoadAnswer => ({ kind: 'failed', reason: String(error) }))
    .then((answer) => process.send?.({ id, body: answer } satisfies Numbered<LoadAnswer>))
    .catch(() => process.exit(1))
})
// Ctrl-C goes to the whole group, but only the parent ends this process.
process.on('SIGINT', () => undefined)
process.on('disconnect', () => process.exit())
