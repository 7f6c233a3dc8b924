import { COLLECTION_FORMATS, type CollectionFormat } from '../../shared/imports/collection-formats.ts'
import { BRUNO } from './collections/bruno/signs.ts'
import { HTTP_FILES } from './collections/http/signs.ts'
import { POSTMAN_YAML } from './collections/postman-yaml/signs.ts'
import type { CollectionKind } from './collections/reader.ts'

/** The tools whose files are read as a collection. Each has a folder in `collections`, with its signs and its reader. */
export const COLLECTION_KINDS: Readonly<Record<CollectionFormat, CollectionKind>> = {
  'postman-yaml': {
    ...POSTMAN_YAML,
    load: async () => (await import('./collections/postman-yaml/postman-yaml.ts')).POSTMAN_READER,
  },
  bruno: { ...BRUNO, load: async () => (await import('./collections/bruno/bruno-reader.ts')).brunoReader },
  http: { ...HTTP_FILES, load: async () => (await import('./collections/http/http-reader.ts')).HTTP_READER },
}

export function collectionKinds(only?: CollectionFormat): (CollectionKind & { format: CollectionFormat })[] {
  return COLLECTION_FORMATS.filter((format) => (only ?? format) === format).map((format) => ({
    ...COLLECTION_KINDS[format],
    format,
  }))
}

/**
 * The format of a file with requests, and the name under which its reader gets it. Null for any other file.
 * @param name empty for a text that has none.
 */
export function requestFileOf(
  name: string,
  text: string,
  only?: CollectionFormat,
): { format: CollectionFormat; name: string } | null {
  const kinds = collectionKinds(only)
  const byName = name === '' ? undefined : kinds.find(({ isFile }) => isFile(name, () => text))
  if (byName !== undefined) return { format: byName.format, name }
  const [byText = null] = kinds.flatMap(({ format, nameOfText }) => {
    const given = nameOfText(text)
    return given === null ? [] : [{ format, name: given }]
  })
  return byText
}
