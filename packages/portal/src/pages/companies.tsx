import { Badge, Empty, go, placeOf } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { CompanyChoice } from '../api/index.ts'
import { act, base, usePortal } from './context.ts'
import { Trouble } from './trouble.tsx'

/** The list of companies that the person can choose. A company without a contract names the one that has it. */
export function Companies() {
  const { texts, me, onMe } = usePortal()
  const words = texts.companies
  const [trouble, setTrouble] = useState<unknown>()
  const enter = async ({ taxId }: CompanyChoice) => {
    try {
      onMe(await act('switchCompany', { taxId }))
      // From the list of companies, the person goes on to the first page. At any other address, they stay.
      if (placeOf(base).path === 'companies') go(base)
    } catch (error) {
      setTrouble(error)
    }
  }
  if (me.companies.length === 0 && me.invitations.length > 0) return null
  if (me.companies.length === 0) return <Empty title={words.none}>{words.noneHint}</Empty>
  return (
    <>
      <Trouble error={trouble} />
      <ul class="panel pick">
        {me.companies.map((one) => (
          <li key={one.taxId}>
            <div>
              <p class="strong">{one.company}</p>
              <p class="small quiet">
                {one.taxId} · {texts.roles[one.role]}
              </p>
              {!one.hasContract && (
                <p class="small">
                  <Badge tone="idle">{words.noContract}</Badge>{' '}
                  {one.contractsAt.length > 0 ? words.contractAt(one.contractsAt.join(', ')) : words.nowhere}
                </p>
              )}
            </div>
            <button
              class={`button ${one.hasContract ? 'main' : ''}`}
              type="button"
              aria-label={`${words.enter} ${one.company}`}
              aria-current={one.taxId === me.company?.taxId ? 'true' : undefined}
              onClick={() => void enter(one)}
            >
              {words.enter}
            </button>
          </li>
        ))}
      </ul>
    </>
  )
}
