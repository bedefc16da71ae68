import { page } from '../capacity/page.ts'
import { nameOf } from '../names.ts'
import type { Read } from '../operation.ts'

export const codeList: Read<'code.list'> = ({ codes }, request, namespace) => {
  const found = page(codes.table, namespace, request, codes.core.limits.listMax)
  const views = found.keys.map((key) => ({ code: nameOf(key), holder: codes.table.get(key)!.view() }))
  return { ok: true, value: { codes: views, ...found.rest } }
}
