/** Tells names that a programmer has chosen from random ids. */

/** Consonants with which a syllable can begin, and with which it can end. */
const ONSET =
  '(?:[b-df-hj-np-tv-xz]|[bcfgkps]l|[bcdfgkptw]r|[cgpstwz]h|s[ckmnpqtw]|s[cpt]r|spl|sch[lmnrw]?|[cpst]hr|tw|kn|js)?'
const CODA =
  '(?:[lmnrw]?(?:[bcdfgklmnpstxz]|[cgpst]h|[cfpx]t|s[kpt]|ck|tch|[cg]ht|gn|[dfgmp]th|rl|mn|ds|dg|wn|ff|tt|tz)?s?|h)'
const [FIRST, INNER, LAST] = [ONSET, CODA + ONSET, CODA].map((consonants) => new RegExp(`^${consonants}$`))
/** Abbreviations up to this length need not be pronounceable. */
const MAX_ABBREVIATION = 4

/** Whether a value consists of words, abbreviations and small numbers: `dark-mode`, `en-US`, `sidebarWidth`, `step2`. */
export function isMadeOfWords(value: string): boolean {
  return value.split(/[-_]/).every((part) => {
    const letters = part.replace(/\d{1,4}$/, '')
    // Such as `s3bucket`.
    const [, before = '', after] = /^(\D+)\d(\D{6,})$/.exec(letters) ?? []
    if (after !== undefined) return isMadeOfWords(`${before}-${after}`)
    if (/\d/.test(letters)) return false
    if (letters.length <= MAX_ABBREVIATION) return true
    const words = letters.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g)!
    const others = words.filter((word) => !isPronounceable(word.toLowerCase()))
    // Such as `exportPDF`. Random letters in both cases fall into many short pieces.
    return (
      words.length * 3 <= letters.length &&
      others.length < Math.min(2, words.length) &&
      others.every((word) => word.length <= MAX_ABBREVIATION)
    )
  })
}

function isPronounceable(word: string): boolean {
  const runs = word.split(/[aeiouy]+/)
  if (runs.length < 2 || /q(?![ui])/.test(word)) return false
  return runs.every((run, i) => (i === 0 ? FIRST : i === runs.length - 1 ? LAST : INNER)!.test(run))
}
