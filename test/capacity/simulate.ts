// `node test/capacity/simulate.ts [CHECKOUT] [FIRST_SEED]`: 200 simulated searches with the code of a checkout.
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { printSearches, seededSearch } from './simulated-targets.ts'

const [checkout = '.', firstSeed = '0'] = process.argv.slice(2)
const { CapacitySearch } = await import(pathToFileURL(resolve(checkout, 'src/shared/capacity/capacity-search.ts')).href)
const searches = []
for (let i = 0; i < 200; i++) searches.push(await seededSearch(CapacitySearch, Number(firstSeed) + i))
printSearches(searches)
