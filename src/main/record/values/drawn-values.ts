import { randomInt, randomUUID } from 'node:crypto'
import { placesOfWord, type Piece } from '../traffic/text.ts'

/**
 * Values that are new in each iteration and the same in all of its steps: texts that the user saves, because names often
 * have to be unique, and ids that the page makes.
 */

export interface Drawn {
  /** Name of its variable in `draw`. */
  name: string
  origin: 'typed' | 'random'
  /** The value that was sent in the replay. */
  live: string
}

const RANDOM_DIGITS = 10
/** A UUID of any version, because many pages just join random digits. All zeros mean "no id" and do not match. */
const UUID = /(?<![\da-f-])(?!0{8}-0{4})[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?![\da-f-])/gi
/** Fields whose ids are part of the site's configuration, so they stay as recorded. */
export const CONFIGURED = /client|tenant|app(?:lication)?_?id|api_?key|site_?key/i
/** Shorter texts (codes), links and documents are sent as recorded. */
const MIN_TEXT = 4
const FIXED_TEXT = /^\s*(?:[{[<]|[a-z][a-z\d+.-]*:\/\/|[\w-]+(?:\.[\w-]+)*\.[a-z]{2,}(?::\d+(?:\/\S*)?|\/\S*)$)/i
/** Fields with the addresses of people who exist already. */
const RECIPIENT =
  /(?:^|_)(?:to|cc|bcc|recipients?|reply_?to|attendees?|invitees?|assignees?)(?:_e?mails?|_address(?:es)?)?$/i

export class DrawnValues {
  /** By name of the variable. */
  readonly templates = new Map<string, readonly Piece[]>()
  readonly #byRecorded = new Map<string, Drawn>()
  readonly #fixed = new Set<string>()

  /** The typed texts that vary in each iteration, as they were recorded. */
  get texts(): string[] {
    return [...this.#byRecorded].flatMap(([text, { origin }]) => (origin === 'typed' ? [text] : []))
  }

  /** Where a text contains ids that the page has made. */
  idsWithin(text: string): { id: string; at: number }[] {
    return [...this.#byRecorded].flatMap(([id, { origin }]) =>
      origin === 'random' ? placesOfWord(text, id).map((at) => ({ id, at })) : [],
    )
  }

  /** The recorded value of a variable. */
  recorded(name: string): string {
    return [...this.#byRecorded].find(([, drawn]) => drawn.name === name)?.[0] ?? ''
  }

  /** Finds a drawn value by its text in the recording. */
  get(recorded: string): Drawn | undefined {
    return this.#byRecorded.get(recorded)
  }

  /**
   * Adds a typed text with random digits in it. Returns undefined if the text must stay unchanged.
   * @param user the user's name in the recording (may be empty) and in the replay.
   */
  addText(recorded: string, field: string, user: { recorded: string; live: string }): Drawn | undefined {
    if (this.#fixed.has(recorded)) return undefined
    if (recorded.length < MIN_TEXT || !/\p{L}{2}/u.test(recorded) || FIXED_TEXT.test(recorded)) return undefined
    if (RECIPIENT.test(field) && recorded.includes('@')) return undefined
    const [start, end] = aroundDigits(recorded)
    const digits = randomDigits()
    const [first, last] = [splitAtWord(start, user.recorded), splitAtWord(end, user.recorded)]
    const pieces = [...withName(first), { variable: `digits ${RANDOM_DIGITS}` }, ...withName(last)]
    const live = `${first.join(user.live)}${digits}${last.join(user.live)}`
    return this.#add(recorded, field, pieces, { origin: 'typed', live })
  }

  /** Adds a random UUID; undefined if the recorded value is not a UUID, or is part of the configuration. */
  addId(recorded: string, field: string): Drawn | undefined {
    if (recorded.replace(UUID, '') !== '' || recorded === '' || CONFIGURED.test(field)) return undefined
    return this.#add(recorded, field, [{ variable: 'uuid' }], { origin: 'random', live: randomUUID() })
  }

  /** Adds a random id with the same length, separators and prefix as the recorded one. */
  addRandom(recorded: string, field: string): Drawn {
    // A number in JSON must not begin with 0, and must fit its type.
    const [prefix = ''] = /^[a-z]{2,}[-_](?=.{8})|^\d\d?(?=\d{8,}$)|^\d(?=\d+$)/.exec(recorded) ?? []
    const rest = recorded.slice(prefix.length)
    const runs = rest.split(/([a-z\d]+)/i)
    const ranges = rangesOf(rest)
    const pieces = runs.map((run, i): Piece => {
      if (i % 2 === 0) return run
      return { variable: ranges === '0-9' ? `digits ${run.length}` : `string ${run.length} ${ranges}` }
    })
    const live = runs.map((run, i) => (i % 2 === 0 ? run : randomText(run.length, ranges)))
    return this.#add(
      recorded,
      field,
      [prefix, ...pieces].filter((piece) => piece !== ''),
      { origin: 'random', live: `${prefix}${live.join('')}` },
    )
  }

  /** Adds a slug, such as `a-trip` for `A trip`, and appends random digits to it. */
  addSlug(recorded: string, field: string): Drawn {
    const [digits, sign] = [randomDigits(), /[-_]/.exec(recorded)?.[0] ?? '']
    const pieces = [`${recorded}${sign}`, { variable: `digits ${RANDOM_DIGITS}` }]
    return this.#add(recorded, field, pieces, { origin: 'typed', live: `${recorded}${sign}${digits}` })
  }

  /** From now on, the value is sent as recorded. */
  remove(recorded: string): void {
    this.#byRecorded.delete(recorded)
    this.#fixed.add(recorded)
  }

  #add(recorded: string, base: string, pieces: readonly Piece[], value: Omit<Drawn, 'name'>): Drawn {
    let name = base
    for (let n = 2; this.templates.has(name); n++) name = `${base}${n}`
    this.templates.set(name, pieces)
    const drawn = { name, ...value }
    this.#byRecorded.set(recorded, drawn)
    return drawn
  }
}

/** The ending of a file or a domain, or the slash after a folder. */
const ENDING = /(?<=[^\s./])(?:(?:\.(?:tar|min|d|com?|org))?\.(?:[a-z][a-z\d]{0,9}|7z|3gp)|\/)$/i
const ADDRESS = /^[^\s@]+@[^\s@]+$/

/** The texts before and after the digits that make a text unique. A file keeps its type, and an address stays valid. */
function aroundDigits(text: string): [start: string, end: string] {
  const words = text.split(/[\s,;]+/)
  const last = words.at(-1)!
  if (ADDRESS.test(last) && (/^<.*>$/.test(last) || words.every((word) => ADDRESS.test(word)))) {
    const at = text.lastIndexOf('@')
    return [text.slice(0, at), text.slice(at)]
  }
  // A sentence can end with a link or an address, which must stay as it is.
  const isProse = text.includes('\n') || (words.length > 1 && /@|:\/\/|^www\./.test(last))
  const name = isProse ? text : text.replace(ENDING, '')
  return [`${name}${/\s/.test(name) ? ' ' : ''}`, text.slice(name.length)]
}

function splitAtWord(text: string, word: string): string[] {
  const places = word === '' ? [] : placesOfWord(text, word)
  return [0, ...places.map((at) => at + word.length)].map((from, i) => text.slice(from, places[i]))
}

/** Joins the texts with the variable `users.name` between them. */
function withName(texts: readonly string[]): Piece[] {
  return texts
    .flatMap((text, i): Piece[] => (i === 0 ? [text] : [{ variable: 'users.name' }, text]))
    .filter((piece) => piece !== '')
}

/** The characters for an id like this one, such as `a-z0-9`. */
function rangesOf(id: string): string {
  const digits = /\d/.test(id) ? '0-9' : ''
  // Digits are valid in most alphabets, but a short id needs letters too, or it would repeat.
  if (digits !== '' && id.length >= RANDOM_DIGITS) return digits
  const isHexadecimal = !/[g-z]/i.test(id)
  const [small, capital] = isHexadecimal ? ['a-f', 'A-F'] : ['a-z', 'A-Z']
  return `${/[a-z]/.test(id) ? small : ''}${/[A-Z]/.test(id) ? capital : ''}${digits}`
}

function randomDigits(): string {
  return randomText(RANDOM_DIGITS, '0-9')
}

function randomText(length: number, ranges: string): string {
  const all = ranges.match(/.-./g) ?? []
  return Array.from({ length }, () => {
    const range = all[randomInt(all.length)]!
    return String.fromCharCode(randomInt(range.charCodeAt(0), range.charCodeAt(2) + 1))
  }).join('')
}

/** Where a text contains ids in the form of a UUID. */
export function idsIn(text: string): { id: string; at: number }[] {
  return [...text.matchAll(UUID)].map(({ 0: id, index }) => ({ id, at: index }))
}

/** Whether a value consists of the words of a text, as in `a-trip` for `A trip`. */
export function isSlug(value: string, text: string): boolean {
  const letters = (one: string): string => one.toLowerCase().replace(/[^\p{L}\d]+/gu, '')
  return (
    value.length >= MIN_TEXT && value !== text && /^[\p{Ll}\d_-]+$/u.test(value) && letters(value) === letters(text)
  )
}
