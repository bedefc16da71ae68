import type { usagePtBr } from './usage-pt-br.ts'

/** Usage by feature, and the optional size of the company. */
export const usageEn: typeof usagePtBr = {
  byFeature: {
    title: 'Use by feature',
    feature: 'Feature',
    unitHours: 'Hours of use',
    checkouts: 'Check-outs',
    foot: 'The peak is that of the installation that used most. Requests that name only a product number are not shown here.',
  },
  companySize: {
    consent: 'Tell the vendor the size of the company',
    employees: 'Number of employees',
    hint: 'It is sent only with this consent. If you withdraw the consent, the number is deleted.',
    noNumber: 'Type a whole number above zero.',
  },
}
