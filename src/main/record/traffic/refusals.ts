import type { HideEntered } from './entered-texts.ts'
import type { Answer } from './recorded-request.ts'

/** Many sites refuse a form with status 200 and a text that says why. Others show the login again. */

const REFUSAL =
  /error|fail(?:ed|ure)|invalid|denied|refused|forbidden|incorrect|not (?:allowed|permitted|valid|saved|sent)|already (?:exists|taken|used|in use)/i
const SUCCESS = /success|\b(?:saved|sent|created|added|updated|stored)\b/i
const PASSWORD_FIELD = /<input\b[^>]*\btype=["']?password\b/i
/** Splits a page or a script into phrases. */
const BETWEEN = /[<>"\r\n;]+|\\n|(?<!\w)'|'(?!\w)/
/** Longer texts are code or data. */
const MAX_PHRASE = 300
/** Longer responses are pages that show more than the result. */
const MAX_OF_RESULT = 5000

/**
 * Returns the error text if the replay was refused although the recorded request was accepted; otherwise null.
 * @param saves whether the request can change data.
 */
export function refusalIn(recorded: Answer, live: Answer, saves: boolean): string | null {
  // The browser has not kept the recorded page.
  if (recorded.body === '') return null
  if (showsLogin(live) && !showsLogin(recorded)) return 'login'
  if (!saves || !REFUSAL.test(live.body)) return null
  const known = new Set(phrasesOf(recorded, REFUSAL).map(withoutNumbers))
  return clearest(phrasesOf(live, REFUSAL).filter((phrase) => !known.has(withoutNumbers(phrase)))) ?? null
}

/** Builds checks that detect a refusal in a short response. */
export function acceptedChecks(recorded: Answer, live: Answer, hide: HideEntered): string[] {
  const answers = [recorded, live]
  const isResult = ({ status, body, json }: Answer): boolean =>
    status < 300 && body !== '' && body.length <= MAX_OF_RESULT && !json.isJson
  if (!answers.every(isResult)) return []
  const others = new Set(phrasesOf(live, SUCCESS))
  const phrase = clearest(
    phrasesOf(recorded, SUCCESS).filter((one) => others.has(one) && !/\d/.test(one) && hide(one) === one),
  )
  if (phrase !== undefined) return [`body contains ${JSON.stringify(phrase)}`]
  return /error/i.test(recorded.body) ? [] : ['body not matches "[Ee]rror"']
}

/** Prefers a sentence to a single word, which may be the name of a class or a function. */
function clearest(phrases: readonly string[]): string | undefined {
  return phrases.find((phrase) => phrase.includes(' ')) ?? phrases[0]
}

function showsLogin({ body }: Answer): boolean {
  return PASSWORD_FIELD.test(body)
}

const LOGIN_PATH = /(?:^|[/_.-])(?:log-?in|log-?on|sign-?in)(?![a-z])/i

/**
 * Detects a redirect that signals a refusal: to the login, or back to the form without the id of a saved object.
 * Returns its target; null if the site redirects as recorded.
 * @param saves whether the request can change data.
 */
export function otherRedirect(recorded: URL, live: URL, saves: boolean): string | null {
  const isLogin = LOGIN_PATH.test(live.pathname) && !LOGIN_PATH.test(recorded.pathname)
  const isNamed = !saves || [...recorded.searchParams.keys()].every((name) => live.searchParams.has(name))
  return isLogin || !isNamed ? `${live.pathname}${live.search}` : null
}

/** Finds a query parameter that both redirect targets have and the request lacks. Returns null if there is none. */
export function redirectQuery(request: URL, recorded: URL, live: URL): string | null {
  for (const [name, value] of recorded.searchParams) {
    const now = live.searchParams.get(name)
    if (now === null || request.searchParams.has(name) || !/^[\w-]+$/.test(name)) continue
    return `${name}=${value === now && /^[a-z_-]+$/i.test(value) ? value : ''}`
  }
  return null
}

function phrasesOf({ body }: Answer, words: RegExp): string[] {
  return body
    .split(BETWEEN)
    .map((phrase) => phrase.trim())
    .filter((phrase) => phrase.length <= MAX_PHRASE && words.test(phrase))
}

/** Removes words with digits before phrases are compared, because drawn texts and tokens differ each time. */
function withoutNumbers(phrase: string): string {
  return phrase
    .replace(/\w*\d\w*/g, '')
    .replace(/\s+/g, ' ')
    .trim()
}
