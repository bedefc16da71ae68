// Writes the known differences of the clients into the documentation.
import { readFileSync, writeFileSync } from 'node:fs'
import { pages, withDifferences } from './differences-page.ts'

for (const page of pages) writeFileSync(page.url, withDifferences(readFileSync(page.url, 'utf8'), page))
