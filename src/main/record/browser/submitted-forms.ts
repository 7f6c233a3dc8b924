import { list, number, record, text, type Foreign } from '../../imports/common/foreign.ts'

/**
 * Forms that upload files and load a new page. The browser does not give their bodies to the recorder, so a script in
 * the page reports them.
 */

interface SubmittedForm {
  /** ms since the epoch. */
  at: number
  /** Each field has `name`, and either `value` or else `file`, `filename` and `type`. */
  fields: Foreign[]
}

/** Maximum time between the form's event in the page and its request, ms. */
const SENT_WITHIN_MS = 5000
const PARTS = ['name', 'value', 'file', 'filename', 'type']

export class SubmittedForms {
  readonly #forms: SubmittedForm[] = []
  /** Content in Base64. */
  readonly #files = new Map<string, string>()

  /** Takes a message of a page. Returns false if it is about neither a form nor a file. */
  add({ at, file, data, fields }: Foreign): boolean {
    if (typeof file === 'string') this.#files.set(file, text(data) ?? '')
    else if (fields !== undefined) this.#forms.push({ at: number(at) ?? 0, fields: list(fields).map(record) })
    else return false
    return true
  }

  /** Rebuilds the body of the request sent at `sentAt`. Returns undefined if it did not send a reported form. */
  bodyOf(sentAt: number, type: string): Buffer | undefined {
    const boundary = /^multipart\/form-data;.*boundary=([^;]+)/i.exec(type)?.[1]
    const form = this.#forms.findLast(({ at }) => at <= sentAt + 100 && at > sentAt - SENT_WITHIN_MS)
    if (boundary === undefined || form === undefined) return undefined
    const parts = form.fields.flatMap((field) => {
      const [name = '', value, file = '', filename = '', fileType = ''] = PARTS.map((part) => text(field[part]))
      const head = `--${boundary}\r\nContent-Disposition: form-data; name="${escaped(name)}"`
      if (value !== undefined) return [Buffer.from(`${head}\r\n\r\n${value.replace(/\r\n|\r|\n/g, '\r\n')}\r\n`)]
      return [
        Buffer.from(`${head}; filename="${escaped(filename)}"\r\nContent-Type: ${fileType}\r\n\r\n`),
        Buffer.from(this.#files.get(file) ?? '', 'base64'),
        Buffer.from('\r\n'),
      ]
    })
    return Buffer.concat([...parts, Buffer.from(`--${boundary}--\r\n`)])
  }
}

/** Escapes a name as browsers do (HTML Standard, multipart/form-data). */
function escaped(name: string): string {
  return name.replaceAll('"', '%22').replace(/\r\n|\r|\n/g, '%0D%0A')
}
