import {
  accessSync,
  constants,
  existsSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statfsSync,
  statSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { parseAddress } from '@tranca/client/internal'
import type { Config } from '@tranca/node'
import { containerFiles } from '@tranca/tool/container'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { usage } from '../errors.ts'
import { INSTALLED } from '../installed.ts'
import { isInMemory, isOnVolume } from '../supervisor/volume.ts'
import type { TextKey } from '../texts/index.ts'
import { addressOf, PORTS } from './configuration.ts'
import { listenFailure } from './network.ts'
import type { Machine } from './plan.ts'
import { mustHaveService } from './service.ts'

const MIB = 1024 * 1024
/** An earlier time means that the machine's clock is not set. Certificates made then would expire once it is. */
const EARLIEST_MS = Date.UTC(2025, 0)
const USB_DEVICES = '/sys/bus/usb/devices'
const MOUNTS = '/proc/self/mounts'
const YUBICO = '1050'

/** Throws a usage error if this machine is a member already. `advice` is added to its message. */
export function mustBeBare({ texts }: Context, folder: string, advice?: TextKey): void {
  const file = join(folder, 'node.yml')
  if (!existsSync(file)) return
  const cause = texts.get('say.isMemberAlready', { file })
  throw usage(advice === undefined ? cause : `${cause}\n${texts.get(advice)}`)
}

export function hasData(directory: string): boolean {
  return existsSync(join(directory, 'superblock'))
}

/**
 * Throws if anything would keep the member from running on this machine. It changes nothing.
 * @param options.invites true if the member will open the port for joining machines
 * @param options.isFirst true for the first member, so that no machine may have the virtual address yet
 */
export async function checkMachine(
  context: Context,
  machine: Machine,
  { invites = false, isFirst = false } = {},
): Promise<void> {
  const { io, texts } = context
  const { config, folder } = machine
  if (io.now() < EARLIEST_MS) throw usage(texts.get('say.clockInPast', { now: formatMoment(io.now()) }))
  mustHaveRoom(context, folder, MIB)
  // A new data directory needs room for four log segments and the ledger. An existing one has that room already.
  mustHaveRoom(context, config.data, hasData(config.data) ? 0 : 5 * config.storage.segmentSize)
  if (config.backup.directory !== undefined) mustHaveRoom(context, config.backup.directory, 0)
  await mustHaveService(context, machine)
  // Only the installed member's data must be on a lasting disk. A member in another folder is a trial.
  if (folder === INSTALLED.config) {
    mustLast(context, config.data)
    warnIfInMemory(context, config.data)
  }
  await mustListen(context, machine, invites)
  if (!machine.self.witness) await mustTakeAddress(context, config, isFirst)
  await mustReadDongles(context)
}

/** Returns the folder if it exists, and otherwise its nearest ancestor that does. */
function existingPartOf(folder: string): string {
  let path = folder
  while (!existsSync(path) && dirname(path) !== path) path = dirname(path)
  return path
}

function isMounted(folder: string, test: (path: string, mounts: string) => boolean): boolean | undefined {
  if (!existsSync(MOUNTS)) return undefined
  return test(realpathSync(existingPartOf(folder)), readFileSync(MOUNTS, 'utf8'))
}

/** Refuses a data folder outside the container's volumes, which would be lost when the container is replaced. */
export function mustLast({ io, texts }: Context, folder: string): void {
  if (containerFiles(io.env) !== undefined && isMounted(folder, isOnVolume) === false)
    throw usage(texts.get('container.dataOutside', { folder, volume: INSTALLED.data }))
}

/** Warns of a data folder in RAM. All members use the same path, so one power cut would erase all their data. */
export function warnIfInMemory({ out }: Context, folder: string): void {
  if (isMounted(folder, isInMemory) === true) out.warn('say.dataInMemory', { folder })
}

function mustHaveRoom({ texts }: Context, folder: string, bytes: number): void {
  const path = existingPartOf(folder)
  if (!statSync(path).isDirectory()) throw usage(texts.get('say.notFolder', { folder, path }))
  accessSync(path, constants.W_OK)
  const { bavail, blocks, bsize } = statfsSync(path)
  if (blocks === 0 || bavail * bsize >= bytes) return
  const [free, needed] = [Math.floor((bavail * bsize) / MIB), Math.ceil(bytes / MIB)]
  throw usage(texts.get('say.noRoom', { folder, free, needed }))
}

/** Checks that this machine can listen at the member's addresses. That reveals a wrong machine, or a port in use. */
async function mustListen({ texts }: Context, { config, self }: Machine, invites: boolean): Promise<void> {
  const { listenAddresses } = await import('@tranca/node')
  const { admin, client, http, peer } = listenAddresses(config)
  const endpoint = invites ? addressOf(parseAddress(self.peer).host, PORTS.join) : undefined
  for (const address of new Set([self.peer, self.client, ...peer, client, admin, http, endpoint])) {
    if (address === undefined) continue
    const failure = await listenFailure(address)
    if (failure === 'EADDRINUSE') throw usage(texts.get('say.portInUse', { address }))
    if (failure !== undefined)
      throw usage(texts.get('say.notThisMachine', { address, failure, name: self.name }))
  }
}

async function mustTakeAddress({ io, texts }: Context, config: Config, isFirst: boolean): Promise<void> {
  const { virtualAddress } = config
  if (virtualAddress?.mode !== 'kernel') return
  if (containerFiles(io.env) !== undefined) throw usage(texts.get('container.noAddress'))
  const { addressPlace } = await import('@tranca/node')
  const { checkAddress } = await import('@tranca/virtual-address')
  const { missingProgram } = await import('@tranca/virtual-address/internal')
  const place = addressPlace(virtualAddress)
  const why = process.platform === 'linux' ? await missingProgram(place) : texts.get('say.addressNeedsLinux')
  if (why !== undefined) throw usage(texts.get('say.addressImpossible', { address: place.address, why }))
  if (place.interface === 'lo') return
  for (const finding of await checkAddress(place, [])) {
    if (finding.about === 'machine' && !finding.ok)
      throw usage(
        texts.get('say.addressImpossible', { address: place.address, why: texts.phrase(finding.reason) }),
      )
    if (finding.about === 'neighbors' && !finding.ok && isFirst)
      throw usage(texts.get('say.addressInUse', { address: place.address, hardware: finding.hardware }))
  }
}

/** Throws if a USB dongle is plugged in but its library is missing. The member would silently become a witness. */
async function mustReadDongles({ texts }: Context): Promise<void> {
  const vendors = existsSync(USB_DEVICES)
    ? readdirSync(USB_DEVICES).map((name) => join(USB_DEVICES, name, 'idVendor'))
    : []
  if (!vendors.some((file) => existsSync(file) && readFileSync(file, 'utf8').trim() === YUBICO)) return
  const { HardlockError, yubikeyDriver } = await import('@tranca/hardlock')
  const failure: unknown = await yubikeyDriver()
    .enumerate()
    .catch((error: unknown) => error)
  if (failure instanceof HardlockError && failure.code === 'NO_LIBRARY')
    throw usage(texts.get('say.dongleNeedsLibrary'))
}
