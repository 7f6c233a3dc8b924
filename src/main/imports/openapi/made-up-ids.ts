import { free } from '../common/names.ts'

/** The ids for which a document has no example. Each becomes a variable, so that the user can name a real record. */
export class MadeUpIds {
  readonly vars: Record<string, string> = {}

  /**
   * Returns the name of the variable. A plain `id` gets that of its resource, as in `users_id`.
   * @param path that of the operation.
   */
  add(parameter: string, path: string, value: string): string {
    const segments = path.split(`{${parameter}}`)[0]!.split('/')
    const resource = segments.findLast((one) => one !== '' && !one.includes('{'))
    const isPlain = /^(?:id|uuid|guid|key|name|slug)$/i.test(parameter) && resource !== undefined
    const wanted = (isPlain ? `${resource}_${parameter}` : parameter).replace(/\W+/g, '_').slice(-60)
    const name = free(wanted.replace(/^(?=\d|__)/, 'v'), (one) => one in this.vars && this.vars[one] !== value)
    this.vars[name] = value
    return name
  }
}
