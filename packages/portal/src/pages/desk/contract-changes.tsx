import { Badge, Notice, Rows } from '@tranca/web'
import type { ContractChange } from '../../api/index.ts'
import { usePortal } from '../context.ts'
import { differenceText, sharesText, unitsText } from '../history-text.ts'
import { useProductNames } from '../use-product-names.ts'

/** The limit on the contracts that are listed. The rest are only counted, because a first import has thousands. */
const shownMax = 200

/** What an import or an edit would change. */
export function ContractChanges({ changes }: { changes: readonly ContractChange[] }) {
  const { texts, format, me } = usePortal()
  const words = texts.contracts
  const productName = useProductNames()
  const wording = { texts, format, productName }
  const over = changes.filter((one) => one.over.length > 0)
  const undistributed = changes.filter((one) => one.undistributed !== undefined)
  const shown = [...new Set([...over, ...undistributed, ...changes])].slice(0, shownMax)
  return (
    <>
      {over.length > 0 && (
        <Notice tone="warn" title={words.overTitle(over.length)}>
          <p>
            {words.overHint} {me.lacksMail ? words.notMailed : words.mailed}
          </p>
        </Notice>
      )}
      {undistributed.length > 0 && (
        <Notice tone="warn" title={words.undistributedTitle}>
          <p>
            {words.undistributedHint} {me.lacksMail ? words.notMailed : words.mailedIfMore}
          </p>
        </Notice>
      )}
      <Rows
        label={words.differences}
        columns={[
          { title: words.contract },
          { title: words.state, look: 'corner' },
          { title: words.differences, look: 'wrap line' },
        ]}
        rows={shown.map(
          ({ contract, kind, changes: fields, over: products, shares = [], undistributed: free }) => ({
            key: contract,
            look: products.length > 0 ? 'full' : '',
            cells: [
              contract,
              <Badge tone={kind === 'new' ? 'ok' : 'info'}>{words.kinds[kind]}</Badge>,
              <>
                {fields.map((difference) => (
                  <span class="sub" key={difference.field}>
                    {differenceText(difference, wording)}
                  </span>
                ))}
                {shares.map((share) => (
                  <span class="sub" key={`${share.installation} ${share.product}`}>
                    {sharesText([share], wording)}
                  </span>
                ))}
                {free && <span class="sub">{texts.licenses.undistributed(unitsText(free, format))}</span>}
              </>,
            ],
          }),
        )}
      />
      {changes.length > shown.length && <p>{texts.catalog.more(changes.length - shown.length)}</p>}
    </>
  )
}
