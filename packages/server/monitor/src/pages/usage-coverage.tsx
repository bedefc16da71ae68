import type { ResultOf } from '@tranca/client'
import { useAnswer } from '@tranca/web'
import { useMonitor } from './context.ts'

/** Says from when the cluster has data on usage, and whether homologation is left out. */
export function UsageCoverage({ part }: { readonly part: 'counted' | 'homologation' }) {
  const { texts, format, server } = useMonitor()
  const path = `/v1/ops/license.usage?fromMs=0&toMs=0&by=product&part=${part}`
  const { installations, dataFromMs } = useAnswer<ResultOf<'license.usage'>>(server, path).value ?? {}
  if (installations === undefined) return null
  const words = texts.usage
  return (
    <p class="quiet">
      {dataFromMs === undefined
        ? words.noData
        : words.dataFrom(format.day(dataFromMs), format.time(dataFromMs))}{' '}
      {part === 'counted' && !installations.includes('homologation') && words.withoutHomologation}
    </p>
  )
}
