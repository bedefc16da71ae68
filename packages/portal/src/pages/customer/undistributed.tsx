import { Notice, toast } from '@tranca/web'
import type { ComponentChildren } from 'preact'
import type { Licenses } from '../../api/index.ts'
import { act, usePortal } from '../context.ts'
import { unitsText } from '../history-text.ts'
import { refusalText } from '../refusal-text.ts'

/** Names the units of a contract that no installation has. */
export function UndistributedNotice({
  licenses,
  action,
}: {
  licenses: Licenses
  action?: ComponentChildren
}) {
  const { texts, format } = usePortal()
  const free = licenses.rows.flatMap(({ name, free: units }) => (units > 0 ? [{ name, units }] : []))
  if (free.length === 0 || licenses.contract.modality === 'legacy') return null
  return (
    <div class="first">
      <Notice tone="warn" title={texts.licenses.undistributed(unitsText(free, format))} action={action}>
        <p>{texts.licenses.undistributedHint}</p>
      </Notice>
    </div>
  )
}

/** Says which installation has the whole contract, or offers that choice if only one installation can have it. */
export function WholeContractNotice({ licenses }: { licenses: Licenses }) {
  const { texts, format, refresh } = usePortal()
  const words = texts.licenses
  const { wholeContract, wholeContractFor = [], contract, version, mayDistribute } = licenses
  if (wholeContract !== undefined) {
    return (
      <div class="first">
        <Notice title={words.whole(wholeContract.alias)}>
          <p>{words.wholeHint}</p>
        </Notice>
      </div>
    )
  }
  if (!mayDistribute || wholeContractFor.length !== 1) return null
  const { installation, alias } = wholeContractFor[0]!
  const give = async () => {
    try {
      await act('distribute', {
        contract: contract.contract,
        version,
        cells: [],
        wholeContractTo: installation,
      })
      toast(words.saved, words.savedHint)
    } catch (error) {
      toast(refusalText(error, texts, format), '', 'bad')
    }
    refresh()
  }
  return (
    <div class="first">
      <Notice
        title={words.notWhole(alias)}
        action={
          <button class="button small" type="button" onClick={() => void give()}>
            {words.giveWhole}
          </button>
        }
      >
        <p>{words.notWholeHint}</p>
      </Notice>
    </div>
  )
}
