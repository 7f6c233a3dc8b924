// Collections in both formats, as they are and as saved imports.
import { BRUNO_COLLECTIONS, brunoOutcomes } from '../../support/bruno-collections.ts'
import type { Cases } from '../programs.ts'
import { sameAsBruno } from './compare.ts'

export const cases: Cases = Object.fromEntries(
  Object.entries(BRUNO_COLLECTIONS).map(([name, collection]) => [name, sameAsBruno(collection, brunoOutcomes()[name])]),
)
