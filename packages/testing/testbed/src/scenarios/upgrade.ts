import type { Scenario } from './scenario.ts'

export const upgrade: Scenario = {
  name: 'upgrade',
  summary:
    'members of the last release get this version in turn, under its clients; then one tries to go back',
  needs: 'processes',
  beginsEarlier: true,
  async run(trial) {
    const { system } = trial
    const builds = system.builds!
    const before = await builds.level()
    const leader = await system.leader()
    const followers = trial.random.sample(
      system.members.filter((member) => member !== leader),
      system.members.length,
    )
    await trial.fault('rolling upgrade', async () => {
      for (const member of [...followers, leader]) {
        const level = await builds.level()
        if (level !== before) throw new Error(`feature level ${level} is used before ${member} can read it`)
        await trial.step(`${member} upgraded`, () => builds.upgrade(member))
        await system.whenHealthy()
      }
    })
    const after = await builds.levelRaised()
    await trial.step(`feature level ${before} before, ${after} now`, async () => undefined)
    // Builds of one level understand each other both ways.
    if (after > before) {
      const member = trial.random.pick(system.members)
      await trial.step(`${member} goes back to the earlier build, and is refused`, async () => {
        await system.stop(member)
        await builds.downgradeRefused(member)
      })
      await trial.step(`${member} started again`, () => system.start(member))
    }
    await trial.mend('waiting for all members', async () => undefined)
  },
}
