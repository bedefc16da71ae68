import { address } from './address/address.ts'
import { calm } from './calm/calm.ts'
import { careless } from './erp/careless/drill.ts'
import { goingBack } from './erp/going-back/drill.ts'
import { odoo } from './erp/odoo/drill.ts'
import { ordinaryDays } from './erp/ordinary-days/drill.ts'
import { releases } from './erp/releases/drill.ts'
import { erpTable } from './erp/table/drill.ts'
import { erp } from './erp/tryton/drill.ts'
import { losses } from './losses/drill.ts'
import type { Drill } from './runner.ts'
import { sites } from './sites/sites.ts'

/** The drills that have their own options. A scenario needs no line here. */
const own = [address, calm, careless, erp, erpTable, goingBack, losses, odoo, ordinaryDays, releases, sites]
/** These live beside the packages that they build. That workspace depends on this one, so they are loaded by their path. */
const ofDistribution = ['cloud', 'idle', 'production', 'rooms']

export async function drillNamed(name = ''): Promise<Drill | undefined> {
  if (!ofDistribution.includes(name)) return own.find((drill) => drill.name === name)
  return (
    await import(new URL(`../../../../tools/distribution/dist/test/${name}/drill.js`, import.meta.url).href)
  ).drill
}

export async function allDrills(): Promise<Drill[]> {
  return [...own, ...((await Promise.all(ofDistribution.map(drillNamed))) as Drill[])]
}
