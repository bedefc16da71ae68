import type { Action } from './action.ts'
import { gapless } from './numbering.ts'

// An authority authorizes numbers in ranges. The third one of three has expired, and some numbers lie between two ranges.

const apart = 12
const size = 8
const scope = { company: '', branch: '' }

function rangeAt(at: number) {
  const digits = (value: number) => String(value).padStart(9, '0')
  return {
    prefix: `R${at}-`,
    from: digits(at * apart + 1),
    to: digits(at * apart + size),
    validFrom: '2001-01-01',
    validUntil: isExpired(at) ? '2001-12-31' : '9999-12-31',
    attachment: `resolution ${at}`,
  }
}

const isExpired = (at: number) => at % 3 === 2

/** The administrator copies what is authorized, and the user gets the next number of it. */
export const folio: Action = {
  name: 'number of an authorized range',
  async perform({ owner, caller, random, pause, saw, complain }) {
    // Others may do the same, with a longer list or a shorter one.
    const ranges = Array.from({ length: random.integer(1, 20) }, (_, at) => rangeAt(at))
    const request = { owner: owner.name, name: 'folios', scope, ranges, reason: 'simulated', spec: gapless }
    await caller.call({ op: 'sequence.authorize', ...request }, {})
    for (let left = random.integer(1, 12); left > 0; left--) {
      const number = await owner.sequence('folios').reserve({ ttlMs: random.pick([300, 2_000]) })
      saw('sequence.issued', 'folios', number.value)
      const value = Number(number.value) - 1
      const at = Math.floor(value / apart)
      if (value % apart >= size || isExpired(at)) complain(`folio ${number.value} is not authorized`)
      if (number.text !== `R${at}-${number.value}`)
        complain(`folio ${number.text} has the prefix of another range`)
      await pause(random.exponential(20))
      if (random.chance(0.2)) await number.rollback()
      else await number.confirm()
    }
  },
}
