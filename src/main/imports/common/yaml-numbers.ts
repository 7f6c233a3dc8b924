import type { Document, visit } from 'yaml'

/**
 * Turns numbers of a YAML document into texts if parsing would change how they are written. A postcode or a version
 * such as `01234` or `1.10` is not meant as a number.
 * @param walk `visit` of the yaml package, which is loaded only when it is needed.
 * @param isText whether the value below these keys is used as a text.
 */
export function keepAsWritten(
  document: Document,
  walk: typeof visit,
  isText: (keys: string[], written: string) => boolean,
): void {
  walk(document, {
    Scalar(place, scalar, path) {
      const { value, source } = scalar
      if (place === 'key' || typeof value !== 'number' || source === undefined || source === String(value)) return
      const keys = path.flatMap((node) => ('key' in node ? [String(node.key)] : []))
      if (isText(keys, source)) scalar.value = source
    },
  })
}

const TEXTS_OF_TASK = new Set(['vars', 'env', 'draw', 'tags', 'headers', 'form', 'multipart'])

/** Whether a task uses the value below these keys as a text. In a gRPC message, a long integer has to be one. */
export function isTextOfTask(keys: readonly string[], written: string): boolean {
  return TEXTS_OF_TASK.has(keys.at(-2) ?? '') || (keys.includes('message') && /^-?\d{16,}$/.test(written))
}
