// `node test/capacity/simulate.ts [FIRST_SEED]`: 200 simulated searches. Fails if an answer is above the true limit.
import { CapacitySearch } from '../../src/shared/capacity/capacity-search.ts'
import { figuresOfSearches, printSearches, seededSearch } from './simulated-targets.ts'

const firstSeed = Number(process.argv[2] ?? 0)
const searches = []
for (let i = 0; i < 200; i++) searches.push(await seededSearch(CapacitySearch, firstSeed + i))
printSearches(searches)
process.exitCode = figuresOfSearches(searches).above === 0 ? 0 : 1
