import { literally } from '../../../shared/task/expressions/template-text.ts'
import { free } from '../common/names.ts'

const ID = /(?:^|[_-])(?:(?:uu|gu)?id|I[dD]|[UG]UID)s?$|[a-z](?:I[dD]|[UG]uid|[UG]UID)s?$/
/** A task has at most 1,000 values, and a text at most 100 variables. */
const MAX_VALUES = 950
const MAX_IN_TEXT = 80
/** A number of 15 digits stays the same in JSON, XML, forms and URLs, so it can be found when they are written. */
const FIRST_MARK = 918_273_645_000_000
const MARKS = /918273645\d{6}/g

export function isIdName(name: string): boolean {
  return ID.test(name)
}

/** Returns what stands for a made-up id. @param owner the name of the object that has it. @param value an object is a long number. */
export type MarkId = (name: string, owner: string, value: string | number | object) => string | number

/** The text of an element or an attribute of XML, whose name is captured without its prefix. */
const XML_VALUE = /(?<=<(?:\w+:)?([\w.-]+)(?: [^<>]*)?>)[^<>&\s]+(?=<\/)|(?<= (?:\w+:)?([\w.-]+)=")[^"&]+/g
const JSON_ID = /"(\w+)"\s*:\s*(?:\[[^[\]{}]*\]|"[^"\\]+"|\d+(?![\d.eE]))/g

/** Marks the ids in the text of JSON, XML or a form, and keeps its layout. */
export function markedInText(text: string, mark: MarkId | undefined): string {
  if (mark === undefined) return text
  const marked = (name: string, value: string): string => (isIdName(name) ? String(mark(name, '', value)) : value)
  if (/^\s*</.test(text))
    return text.replace(XML_VALUE, (value, element?: string, attribute?: string) =>
      marked(element ?? attribute!, value),
    )
  if (!/^\s*[{[]/.test(text))
    return text.replace(/(?<=(?:^|&)(\w+)=)[\w.-]+(?=&|$)/g, (value, name: string) => marked(name, value))
  return text.replace(JSON_ID, (member, name: string) =>
    member.replace(/:.*/s, (values) =>
      values.replace(/(?<=")[^"\\\s,][^"\\]*(?=")|\d+/g, (value) => marked(name, value)),
    ),
  )
}

/** The ids that are generated, or only an example of the document. Each becomes a variable, so that the user can name a real record. */
export class MadeUpIds {
  readonly vars: Record<string, string> = {}
  #count = 0

  get isFull(): boolean {
    return this.#count >= MAX_VALUES
  }

  /**
   * Returns the name of the variable. A plain `id` gets that of its resource, as in `users_id`.
   * @param path that of the operation, or the name of the object that has the id.
   */
  add(parameter: string, path: string, written: string): string {
    const value = literally(written.toWellFormed())
    const segments = path.split(`{${parameter}}`)[0]!.split('/')
    const resource = segments.findLast((one) => one !== '' && !one.includes('{'))
    const isPlain = /^(?:(?:uu|gu)?ids?|key|name|slug)$/i.test(parameter) && resource !== undefined
    const wanted = (isPlain ? `${resource}_${parameter}` : parameter).replace(/\W+/g, '_').slice(-60)
    const name = free(wanted.replace(/^(?=\d|__)/, 'v'), (one) => one in this.vars && this.vars[one] !== value)
    if (!(name in this.vars)) this.#count += 1
    this.vars[name] = value
    return name
  }
}

/** The made-up ids within the body, the lists and the objects of one request. */
export class InnerIds {
  /** The variables that {@link inserted} has used. */
  readonly names: string[] = []
  /** True if some ids are too many for variables. */
  hasFixed = false
  readonly #marked: { name: string; owner: string; value: string }[] = []
  readonly #ids: MadeUpIds
  readonly #path: string

  constructor(ids: MadeUpIds, path: string) {
    this.#ids = ids
    this.#path = path
  }

  readonly mark: MarkId = (name, owner, value) => {
    const written = typeof value === 'string' ? value : JSON.stringify(value)
    const mark = FIRST_MARK + this.#marked.push({ name, owner, value: written }) - 1
    return typeof value === 'string' ? String(mark) : mark
  }

  /** Replaces the marks in a text by variables. */
  inserted(text: string): string {
    let left = MAX_IN_TEXT
    return text.replace(MARKS, (mark) => {
      const found = this.#marked[Number(mark) - FIRST_MARK]
      if (found === undefined) return mark
      if (left-- <= 0 || this.#ids.isFull) {
        this.hasFixed = true
        return found.value
      }
      this.names.push(this.#ids.add(found.name, found.owner || this.#path, found.value))
      return `{{vars.${this.names.at(-1)}}}`
    })
  }
}
