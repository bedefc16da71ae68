import { Notice, Problem } from '@tranca/web'
import { usePortal } from './context.ts'
import { refusalText } from './refusal-text.ts'

/** The notice that says why a page has no data. */
export function Trouble({ error }: { error: unknown }) {
  const { texts, format } = usePortal()
  // The frame says already that this company has no contract, and which one has it.
  if (error === undefined || (error instanceof Problem && error.kind === 'noContract')) return null
  return (
    <div class="first">
      <Notice tone="bad" title={refusalText(error, texts, format)} />
    </div>
  )
}
