// Collections that show the rules of Postman, with and without scripts. newman runs a collection as one user.
import { newmanOutcomes, POSTMAN_COLLECTIONS } from '../../support/postman-collections.ts'
import type { Cases } from '../programs.ts'
import { sameAsNewman } from './compare.ts'

export const cases: Cases = Object.fromEntries(
  Object.entries(POSTMAN_COLLECTIONS).map(([name, { document, ...comparison }]) => [
    name,
    sameAsNewman(document, { ...comparison, stored: newmanOutcomes()[name] ?? [] }),
  ]),
)
