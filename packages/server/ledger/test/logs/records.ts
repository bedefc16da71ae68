// Replays the logs that the releases have recorded, as a member of today does: the converter's ledger applies the entries until
// the feature level is `levelMin`, and the live ledger goes on from its rows.
import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { brotliDecompressSync } from 'node:zlib'
import * as protocol from '@tranca/protocol'
import type { Release } from '@tranca/tool/internal/releases'
import { Ledger } from '../../src/index.ts'
import { frozenBuild } from '../frozen-build.ts'
import type { Build } from './replay.ts'

export const liveBuild: Build = { Ledger, protocol }

/** A `Replay` or a `Member`. */
interface Player {
  readonly ledger: Ledger
  build: Build
  restart(): void
  applyBytes(bytes: string): void
}

export function recordedLogs<Log>({ commit }: Release, part: 'logs' | 'random-logs'): Log[] {
  const file = new URL(`../../../testdata/releases/${commit}/${part}.json.br`, import.meta.url)
  return JSON.parse(brotliDecompressSync(readFileSync(file)).toString())
}

/** Up to release 0.6.0, each log begins at feature level 1. */
export function firstBuildOf({ level }: Release): Build {
  return level <= protocol.levelMin ? frozenBuild() : liveBuild
}

/**
 * Starts the live ledger if the converter's ledger has reached `levelMin`. Call it after each entry.
 *
 * @throws if the live ledger does not have the same rows
 */
export function switchIfRaised(player: Player): void {
  if (player.build === liveBuild || player.ledger.level < protocol.levelMin) return
  const before = textsOf(player.ledger)
  player.build = liveBuild
  player.restart()
  assert.deepEqual(textsOf(player.ledger), before)
}

/** Applies an entry that raises the feature level. The live ledger then has the rows. */
export function raise(player: Player, level: number): void {
  const writer = new protocol.Writer()
  protocol.encodeDuty(writer, { op: 'level.raised', level })
  player.applyBytes(writer.take().toString('hex'))
  switchIfRaised(player)
  assert.equal(player.ledger.level, level)
}

/** Takes the state at the end of a log to the newest level. @throws if it is not sound at one of the levels */
export function upgrade(player: Player): void {
  for (
    let level = Math.max(player.ledger.level, protocol.levelMin);
    level <= protocol.featureLevel;
    level++
  ) {
    raise(player, level)
    player.restart()
    player.ledger.checkInvariants()
  }
}

function textsOf(ledger: Ledger): string[] {
  return Array.from(ledger.rows(), ({ key, value }) => `${key} ${JSON.stringify(value)}`).sort()
}
