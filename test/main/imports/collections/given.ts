import { importText } from '../../../../src/main/imports/import-text.ts'
import type { Imported, ImportInput } from '../../../../src/shared/contract/contract.ts'

/** Imports files by their paths, as a browser sends them. */
export function importedFolder(texts: Record<string, string>, options: Partial<ImportInput> = {}): Promise<Imported> {
  const files = Object.entries(texts).map(([path, text]) => ({ path, base64: Buffer.from(text).toString('base64') }))
  return importText({ format: 'auto', text: '', files, ...options })
}

/** A request file of Postman. */
export function requestFile(path: string, rest = '', base = 'http://shop.test'): string {
  return `$kind: http-request\nurl: '${base}${path}'\n${rest}`
}
