import type { Config } from '@tranca/node'
import type { Context } from '../../context.ts'
import { repeated } from '../../repeated.ts'
import { type Declared, declaredOf } from '../configuration.ts'
import { connectedTo } from '../service.ts'

/** Sends the `--place` and `--witness` of `tranca join` to the cluster, once this machine's member runs. */
export async function declareOwn(
  context: Context,
  folder: string,
  config: Config,
  given: Declared,
): Promise<void> {
  const declared = declaredOf(given)
  if (Object.keys(declared).length === 0) return
  await connectedTo(context, folder, config).withAdmin((admin) =>
    repeated(() => admin.request({ op: 'member.declare', id: config.id, ...declared })),
  )
}
