import { limits } from '../limits.ts'
import { oneOf, text } from '../schema/scalars.ts'
import { byDefault } from '../schema/schema.ts'

const line = text({ max: limits.policyTextSizeMax, plain: true })

/**
 * The settings that decide what users see when they are refused a license, such as the current holders and a support
 * contact.
 */
export const policyFields = {
  holders: byDefault(
    oneOf('names', 'count', 'nothing'),
    'names',
    'What a ticket shows of those who have the units: first names and since when, how many, or nothing.',
  ),
  helpDesk: byDefault(line, '', 'Who helps, in a few words.'),
  telephone: byDefault(line, '', 'Telephone of the help desk.'),
  publicUrl: byDefault(line, '', 'Address of the web pages for people: `https://licenses.example.com`.'),
}
