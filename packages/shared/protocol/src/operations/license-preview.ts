import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { optional } from '../schema/schema.ts'
import { product, rules } from './license-shapes.ts'
import { previewFields } from './preview-shapes.ts'
import { siteMax, siteMin, siteName } from './site-shapes.ts'

/**
 * Previews who would lose a license unit or be refused one after a change. The change is either new license rules, or
 * another share of units for a site (a secondary cluster).
 */
export const licensePreview = operation({
  code: 166,
  name: 'license.preview',
  kind: 'admin',
  role: 'monitor',
  scope: 'cluster',
  doc: 'Says who would lose a unit or be refused after a change, why, and from when. Give either `rules` or `share`; a dry run of `key.install` answers the same for a key. Nothing is changed. The leader makes one preview at a time, and refuses with `busy` while four are open.',
  fields: {
    rules: optional(rules, 'Rules that would replace the current ones.'),
    share: optional(
      struct({ site: siteName, product, min: siteMin, max: siteMax }),
      'As in `site.delegate`.',
    ),
  },
  result: previewFields,
  example: { share: { site: 'curitiba', product: 4_000, min: 1, max: 2 } },
  exampleResult: {
    nowMs: 1_795_262_400_000,
    utcOffsetMinutes: -180,
    checked: 7,
    complete: true,
    effects: [],
    notes: [
      {
        code: 'siteTakes',
        fromMs: 1_795_262_400_000,
        product: 4_000,
        name: 'Full',
        units: 2,
        total: 10,
        left: 8,
      },
    ],
    omitted: 0,
    ended: 0,
    grants: [],
  },
})
