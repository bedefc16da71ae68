import type { PlainScenario } from './scenario.ts'

export const pauseLeader: PlainScenario = {
  name: 'pause-leader',
  summary: 'the leader is frozen (SIGSTOP) until another one serves; then it finds old reads in its sockets',
  needs: 'processes',
  async run(trial) {
    const { system } = trial
    const leader = await system.leader()
    const readers = await system.readersOf?.(leader)
    await trial.fault(`${leader} stopped`, () => system.pause(leader))
    await trial.mend(`${leader} goes on`, async () => {
      // When it reads them, it still believes that it leads, until it hears from the others.
      await readers?.ask()
      await system.resume(leader)
      await readers?.answered()
    })
  },
}
