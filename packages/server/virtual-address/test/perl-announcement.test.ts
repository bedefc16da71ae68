// Needs: root, network
import t from 'tap'
import { perlAnnouncement } from '../src/linux/perl-announcement.ts'
import { Lab, whyNoHosts } from './lab.ts'

await t.test('the neighbors learn the new place of the address', { skip: whyNoHosts() }, async (t) => {
  const lab = new Lab()
  t.teardown(() => lab.remove())
  await lab.make()
  const [a, b] = [lab.space('a'), lab.space('b')]
  const [{ address: hardware }] = JSON.parse(await lab.ip('-n', a, '-j', 'link', 'show', 'eth0'))
  for (const address of ['10.9.0.10', 'fd09::10']) {
    const entry = [address, 'dev', 'eth0']
    await lab.ip('-n', b, 'neighbor', 'replace', ...entry, 'lladdr', '02:00:00:00:00:01', 'nud', 'stale')
    await lab.ip('netns', 'exec', a, 'perl', '-e', perlAnnouncement, 'eth0', address)
    t.match(await lab.ip('-n', b, 'neighbor', 'show', ...entry), hardware, address)
  }
  await t.rejects(
    lab.ip('netns', 'exec', a, 'perl', '-e', perlAnnouncement, 'eth9', '10.9.0.10'),
    /eth9: No such device/,
  )
})
