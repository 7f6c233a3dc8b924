import { importText } from '../../src/main/imports/import-text.ts'

/** Imports a folder with these files, as the console does. */
export function importBruno(files: Record<string, string>, options: object = {}): ReturnType<typeof importText> {
  const given = Object.entries(files).map(([path, text]) => ({
    path: `c/${path}`,
    base64: Buffer.from(text).toString('base64'),
  }))
  return importText({ format: 'auto', text: '', files: given, ...options })
}
