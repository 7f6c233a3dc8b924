import { free } from '../common/names.ts'

const ID = /(?:^|[_-])(?:(?:uu|gu)?id|I[dD]|[UG]UID)s?$|[a-z](?:I[dD]|[UG]uid|[UG]UID)s?$/
/** A task has at most 1,000 values, which the ids of paths need too, and a text at most 100 variables. */
const MAX_VALUES = 800
const MAX_IN_TEXT = 80
/** A number of 15 digits stays the same in JSON, XML, forms and URLs, so it can be found when they are written. */
const FIRST_MARK = 918_273_645_000_000
const MARKS = /918273645\d{6}/g

export function isIdName(name: string): boolean {
  return ID.test(name)
}

/** Returns what stands for a made-up id. @param owner the name of the object that has it. */
export type MarkId = (name: string, owner: string, value: string | number) => string | number

/** The ids for which a document has no example. Each becomes a variable, so that the user can name a real record. */
export class MadeUpIds {
  readonly vars: Record<string, string> = {}

  /**
   * Returns the name of the variable. A plain `id` gets that of its resource, as in `users_id`.
   * @param path that of the operation, or the name of the object that has the id.
   */
  add(parameter: string, path: string, value: string): string {
    const segments = path.split(`{${parameter}}`)[0]!.split('/')
    const resource = segments.findLast((one) => one !== '' && !one.includes('{'))
    const isPlain = /^(?:(?:uu|gu)?ids?|key|name|slug)$/i.test(parameter) && resource !== undefined
    const wanted = (isPlain ? `${resource}_${parameter}` : parameter).replace(/\W+/g, '_').slice(-60)
    const name = free(wanted.replace(/^(?=\d|__)/, 'v'), (one) => one in this.vars && this.vars[one] !== value)
    this.vars[name] = value
    return name
  }
}

/** The made-up ids within the body, the lists and the objects of one request. */
export class InnerIds {
  /** The variables that {@link inserted} has used. */
  readonly names: string[] = []
  readonly #marked: { name: string; owner: string; value: string }[] = []
  readonly #ids: MadeUpIds
  readonly #path: string

  constructor(ids: MadeUpIds, path: string) {
    this.#ids = ids
    this.#path = path
  }

  readonly mark: MarkId = (name, owner, value) => {
    const mark = FIRST_MARK + this.#marked.push({ name, owner, value: String(value) }) - 1
    return typeof value === 'number' ? mark : String(mark)
  }

  /** Replaces the marks in a text by variables. */
  inserted(text: string): string {
    let left = MAX_IN_TEXT
    return text.replace(MARKS, (mark) => {
      const found = this.#marked[Number(mark) - FIRST_MARK]
      if (found === undefined) return mark
      if (left-- <= 0 || Object.keys(this.#ids.vars).length >= MAX_VALUES) return found.value
      this.names.push(this.#ids.add(found.name, found.owner || this.#path, found.value))
      return `{{vars.${this.names.at(-1)}}}`
    })
  }
}
