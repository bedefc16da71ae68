import type { Finding } from '../production/site.ts'
import { members } from '../production/site.ts'
import type { Line, NetworkPlace } from './network.ts'
import { erpsIn, memberIn, PAGE, type Rooms } from './rooms.ts'
import { expectDiagnosis, expectServed, type Trial, tryFault, untilFound } from './verdicts.ts'

interface Act {
  readonly about: string
  /** Starts with a healthy cluster that n1 leads, and repairs what it breaks. Returns a line for the report. */
  run(rooms: Rooms): Promise<string>
}

const BOTH: readonly NetworkPlace[] = ['room-a', 'room-b']

export async function install(rooms: Rooms): Promise<string> {
  await rooms.create()
  await rooms.install()
  const findings = await untilFound(rooms.site, 'roundTrips')
  return findings.find(({ code }) => code === 'roundTrips')!.text
}

/** Waits until all is well, and lets n1 lead. */
export async function settle({ site }: Rooms): Promise<void> {
  await site.untilHealthy()
  if ((await site.leaders()).leader === 'n1') return
  await site.tranca('promote n1')
  await site.untilServed()
}

function lossOf(rooms: Rooms, place: NetworkPlace): Trial {
  return {
    predicted: 'places',
    rooms: BOTH.filter((room) => room !== place),
    fault: () => rooms.powerOff(place),
    repair: () => rooms.powerOn(place),
  }
}

function losePlace(rooms: Rooms, place: NetworkPlace): Promise<string> {
  const meanwhile = () => expectDiagnosis(rooms.site, place === 'room-a' ? 'n2' : 'n1', 'votesNone')
  return tryFault(rooms.site, { ...lossOf(rooms, place), meanwhile })
}

async function losePreferred(rooms: Rooms): Promise<string> {
  const { site } = rooms
  const result = await losePlace(rooms, 'room-a')
  await site.until('n1 has the address again, without a command', async () => {
    return (await site.machines.succeed('n1', 'ip -oneline address show to 10.0.0.10')) !== ''
  })
  return result
}

/** Doctor must have this code on each machine. */
function cutOf({ network, site }: Rooms, line: Line, code: string): Trial {
  return {
    predicted: 'places',
    rooms: BOTH,
    fault: () => network.cut(line),
    meanwhile: () => Promise.all(members.map((name) => expectDiagnosis(site, name, code))),
    repair: () => network.repair(line),
  }
}

/** Only the leader's room is served. The page says how to serve the other one instead. */
async function cutBetweenRooms(rooms: Rooms): Promise<string> {
  const { network, site } = rooms
  await untilFound(site, 'address', { values: { name: 'n1' } })
  return tryFault(site, {
    ...cutOf(rooms, 'a-b', 'placeCutOff'),
    rooms: ['room-a'],
    repair: () =>
      site.withoutMajority(async () => {
        await site.machines.succeed('n1', 'systemctl stop tranca')
        await expectServed(site, erpsIn('room-b'))
        await site.machines.succeed('n1', 'systemctl start tranca')
        await untilFound(site, 'placeCutOff', { values: { place: 'room-a' } })
        await network.repair('a-b')
      }, erpsIn('room-a')),
  })
}

/** The leader still reaches all members, but the others cannot replace it. */
async function cutBetweenFollowers(rooms: Rooms): Promise<string> {
  const { repair, ...cut } = cutOf(rooms, 'b-cloud', 'lineCut')
  const question = { on: 'n1', values: { place: 'room-a' } }
  const results = [
    await tryFault(rooms.site, cut),
    await tryFault(rooms.site, { ...lossOf(rooms, 'room-a'), predicted: 'placeBridgesCut', question }),
  ]
  await repair?.()
  return results.join('; then ')
}

function cutOffLeader({ network, site }: Rooms): Promise<string> {
  return tryFault(site, {
    predicted: 'places',
    rooms: ['room-b'],
    // In this order, the witness may get writes that n2 lacks.
    async fault() {
      await network.cut('a-b')
      await network.cut('a-cloud')
    },
    meanwhile: () =>
      Promise.all([
        untilFound(site, 'othersMayServe', { on: 'n1' }),
        expectDiagnosis(site, 'n2', 'votesNone'),
      ]),
    repair: () => Promise.all([network.repair('a-b'), network.repair('a-cloud')]),
  })
}

/** The cluster survives the disk. Doctor must then predict that the loss of another place stops it. */
async function hangDisk(rooms: Rooms, member: string, alsoLost?: NetworkPlace): Promise<string> {
  const { site } = rooms
  const question = { options: `--before-stop ${memberIn[alsoLost ?? 'room-a']}` }
  // n1 leads. A follower may write in its main thread, and then freezes with its disk.
  const namesMember = ({ code, values }: Finding): boolean =>
    (code === 'stopDiskHangs' && values?.names === member) ||
    (member !== 'n1' && code === 'stopNoMajority' && values?.away === member)
  let isFrozen = false
  const results = [
    await tryFault(site, {
      predicted: 'stopFine',
      question: { options: `--before-stop ${member}` },
      rooms: BOTH,
      fault: () => rooms.hangDisk(member),
      async meanwhile() {
        await site.until(`doctor forbids another stop because of ${member}`, async () => {
          const found = (await site.findings(undefined, question.options)).find(namesMember)
          isFrozen = found?.code === 'stopNoMajority'
          return found !== undefined
        })
        await untilFound(site, 'address', { values: { name: member === 'n1' ? 'n2' : 'n1' } })
      },
    }),
  ]
  const predicted = isFrozen ? 'stopNoMajority' : 'stopDiskHangs'
  if (alsoLost !== undefined)
    results.push(await tryFault(site, { ...lossOf(rooms, alsoLost), predicted, question }))
  await rooms.repairDisk(member)
  return results.join('; then ')
}

async function loseLastHardlock(rooms: Rooms): Promise<string> {
  const { site } = rooms
  await site.machines.succeed('n2', 'systemctl stop tpm')
  return tryFault(site, {
    ...lossOf(rooms, 'room-a'),
    predicted: 'placeHasHardlocks',
    question: { values: { place: 'room-a' } },
    async meanwhile() {
      await site.expectOutage('noHardlock')
      await site.machines.succeed('n2', 'systemctl start tpm')
      await expectServed(site, erpsIn('room-b'))
    },
  })
}

/** n3 counts as a machine of room A, and loses its power with it. It keeps its subnet and its lines. */
async function takeOver(rooms: Rooms): Promise<string> {
  const { administrator, site } = rooms
  await site.tranca('member set n3 --place room-a')
  const result = await tryFault(site, {
    predicted: 'placeHasMajority',
    question: { values: { place: 'room-a' } },
    rooms: ['room-b'],
    fault: () => rooms.powerOff('room-a', 'cloud'),
    meanwhile: () => site.expectOutage('othersMayServe'),
    async repair() {
      await administrator.follow(PAGE, 'Take over in room B')
      await administrator.correctNumbers('n2')
      await expectServed(site, erpsIn('room-b'))
      await rooms.powerOn('room-a', 'cloud')
      for (const name of ['n1', 'n3'])
        await site.until(`${name} has stopped by itself`, async () => {
          return (await site.machines.run(name, 'systemctl is-failed tranca')).code === 0
        })
      await administrator.follow(PAGE, 'Bring room A back')
    },
  })
  await untilFound(site, 'placeHasMajority', { values: { place: 'room-a' } })
  await site.tranca('member set n3 --place cloud')
  return result
}

export const acts: Readonly<Record<string, Act>> = {
  'lose-a': {
    about: "the leader's room loses its power; later leadership returns by itself",
    run: losePreferred,
  },
  'lose-b': { about: 'the other room loses its power', run: (rooms) => losePlace(rooms, 'room-b') },
  'lose-cloud': { about: 'the witness loses its power', run: (rooms) => losePlace(rooms, 'cloud') },
  'cut-a-b': {
    about: 'the line between the rooms is cut, and both reach the witness',
    run: cutBetweenRooms,
  },
  'cut-a-cloud': {
    about: "the line from the leader's room to the witness is cut",
    run: (rooms) => tryFault(rooms.site, cutOf(rooms, 'a-cloud', 'lineCut')),
  },
  'cut-b-cloud': {
    about: 'the line from the other room to the witness is cut; then room A is lost too',
    run: cutBetweenFollowers,
  },
  'cut-off-a': {
    about: "both lines of the leader's room are cut, one after the other",
    run: cutOffLeader,
  },
  'hang-n1': {
    about: "the leader's disk hangs; then the witness is lost too",
    run: (rooms) => hangDisk(rooms, 'n1', 'cloud'),
  },
  'hang-n2': {
    about: "n2's disk hangs; then room A is lost too",
    run: (rooms) => hangDisk(rooms, 'n2', 'room-a'),
  },
  'hang-n3': { about: "the witness's disk hangs", run: (rooms) => hangDisk(rooms, 'n3') },
  hardlock: { about: "n2's TPM is dead; then room A is lost", run: loseLastHardlock },
  'take-over': { about: 'without a third place: room B takes over, and room A comes back', run: takeOver },
}
