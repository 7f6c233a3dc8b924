import type { ModuleFactory } from '../user-context.ts'
import { arrayBufferOf, bytesOf } from './bytes.ts'

/** `formdata`: bodies of the type multipart/form-data. */
export const createFormData: ModuleFactory = () => MODULE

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
    const parts = this.parts.flatMap(({ field, file }) => {
      const name = file.filename ? `; filename="${file.filename.replaceAll('"', '%22')}"` : ''
      return [
        `--${this.boundary}\r\nContent-Disposition: form-data; name="${field}"${name}\r\n`,
        `Content-Type: ${file.content_type || 'application/octet-stream'}\r\n\r\n`,
        Array.isArray(file.data) ? Uint8Array.from(file.data) : file.data,
        '\r\n',
      ]
    })
    return arrayBufferOf(Buffer.concat([...parts, `--${this.boundary}--\r\n`].map(bytesOf)))
  }
}

const MODULE = { FormData }
