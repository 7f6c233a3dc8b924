import { seededRandom, type VariableValue } from './random-values.ts'
import type { Words } from '../../../shared/task/expressions/generated-values.ts'

/** Makes the texts of `{{words …}}`, which serve as prompts for language models. */

/** Words that are so short and common that a model's tokenizer has one token for each. */
export const COMMON_WORDS: readonly string[] =
  `air and arm art ask baby back bad bag ball bank bar bed best big bird black
blue boat body book box boy bread bring build bus buy call can car card care case cat chair change child city class clean
clear close cloud coat cold come cook cool corn cost cup cut dark day deep desk dog door down draw dream dress drink drive
dry ear early earth east easy eat egg end eye face fact fall far farm fast field fill find fine fire first fish five floor
fly food foot four free fresh friend front fruit full fun game gift girl give glass gold good grass great green ground
group grow hair half hand happy hard hat head hear heart heat help here high hill hold home hope horse hot hour house ice
idea job jump keep key kind king know lake land large last late learn leg letter life light like line list little live long
look love low make man map mark meet milk mind money month moon music name near new next nice night north note now oil old
open page paper park part pay pen place plan plant play point rain read red rest rich ride right ring river road rock room
round run safe salt sand say sea seat see send ship shop short show side sign sing sit sky sleep slow small snow soft song
sound south star start stay step stone stop story street sun table take talk tea team tell test time top town train tree
true try turn wait walk wall warm water way week west white wind wood word`.split(/\s+/)

const SPACED = COMMON_WORDS.map((word) => ` ${word}`)
/** How many words are derived from one random number of 53 bits. */
const WORDS_PER_NUMBER = 6

/**
 * Returns other words in each iteration. A server that caches the beginnings of prompts must find none again, so the first
 * word goes through the list in turn, instead of repeating by chance.
 */
export function randomWords({ from, to }: Words, seed: number): VariableValue {
  return {
    text(n) {
      const count = from + Math.floor(seededRandom(seed ^ 0x5bd1e995, n) * (to - from + 1))
      // The high bits of the number tell the repetitions of a step apart.
      const start = Math.floor(seededRandom(seed ^ 0x27d4eb2f, Math.floor(n / 2 ** 32)) * SPACED.length)
      let text = COMMON_WORDS[(start + (n % SPACED.length)) % SPACED.length]!
      let random = 0
      for (let i = 0; i < count - 1; i++) {
        if (i % WORDS_PER_NUMBER === 0) random = seededRandom(seed ^ Math.imul(i, 0xc2b2ae35), n)
        random *= SPACED.length
        const index = Math.floor(random)
        text += SPACED[index]!
        random -= index
      }
      return text
    },
  }
}

/** The text of `{{words 500 shared}}`. It has no seed of the run, so it is the same in all scenarios and on all nodes. */
export function sharedWords(words: Words): string {
  return randomWords(words, 0).text(0)
}
