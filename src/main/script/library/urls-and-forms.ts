import { multipartBody, partHead } from '../../content/multipart.ts'
import { escapeField } from '../escape-field.ts'
import type { ModuleFactory } from '../user-context.ts'
import { arrayBufferOf, bytesOf } from './bytes.ts'
import { withDefault } from './exports.ts'

/** `url`: the standard URL classes. */
export const createUrl: ModuleFactory = () => URL_MODULE

const URL_MODULE = withDefault({ URL, URLSearchParams })

/** `formdata`: bodies of the type multipart/form-data. */
export const createFormData: ModuleFactory = () => FORM_DATA_MODULE

/** What `http.file()` of k6 returns. */
interface FormFile {
  data: string | ArrayBuffer | Uint8Array | number[]
  filename?: string
  content_type?: string
}

class FormData {
  /** For the header `Content-Type: multipart/form-data; boundary=…`. */
  readonly boundary = `----FormBoundary${Math.random().toString(36).slice(2)}`
  readonly parts: { field: string; file: FormFile }[] = []

  append(field: string, value: string | number | boolean | FormFile): void {
    const file = typeof value === 'object' ? value : { data: String(value), content_type: 'text/plain' }
    this.parts.push({ field, file })
  }

  body(): ArrayBuffer {
    const parts = this.parts.map(({ field, file: { data, filename, content_type: type } }) => {
      // The library escapes only the quotes in the name of a file.
      const stated = { name: field, filename: filename ? filename.replaceAll('"', '%22') : undefined }
      return {
        head: partHead({ ...stated, contentType: type || 'application/octet-stream' }, String),
        content: Array.isArray(data) ? Uint8Array.from(data) : bytesOf(data),
      }
    })
    return arrayBufferOf(multipartBody(parts, this.boundary).bytes)
  }
}

const FORM_DATA_MODULE = { FormData }

/** `form-urlencoded`: writes objects as form fields; inner objects and lists as `a[b]=1` and `c[0]=2`. */
export const createFormUrlencoded: ModuleFactory = () => URLENCODED_MODULE

interface Options {
  sorted?: boolean
  /** Writes lists as `c[]=2`. */
  skipIndex?: boolean
  /** Leaves out null. */
  ignorenull?: boolean
}

function formUrlencoded(data: Record<string, unknown>, options: Options = {}): string {
  return fieldsOf(data, (name) => name, options).join('&')
}

function fieldsOf(object: object, nameOf: (key: string) => string, options: Options): string[] {
  const keys = Object.keys(object)
  if (options.sorted && !Array.isArray(object)) keys.sort()
  return keys.flatMap((key) => fields(nameOf(key), (object as Record<string, unknown>)[key], options))
}

function fields(name: string, value: unknown, options: Options): string[] {
  if (value === null) return options.ignorenull ? [] : [`${escapeField(name)}=null`]
  if (Array.isArray(value) && value.length === 0) return [escapeField(`${name}[]`)]
  if (typeof value === 'object') {
    const isShort = options.skipIndex && Array.isArray(value)
    return fieldsOf(value, (key) => `${name}[${isShort ? '' : key}]`, options)
  }
  const isPlain = typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
  return isPlain ? [`${escapeField(name)}=${escapeField(String(value))}`] : []
}

const URLENCODED_MODULE = { default: formUrlencoded }
