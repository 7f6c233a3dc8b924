/** Tools that keep their requests in files beside the code. Their readers are in `main/imports/collections`. */
export const COLLECTION_FORMATS = ['postman-yaml', 'bruno', 'http'] as const
export type CollectionFormat = (typeof COLLECTION_FORMATS)[number]

export function isCollectionFormat(format: unknown): format is CollectionFormat {
  return COLLECTION_FORMATS.some((one) => one === format)
}

/** Whether the format becomes a task by way of a Postman collection, with its variables and its data file. */
export function isPostmanLike(format: unknown): boolean {
  return format === 'postman' || isCollectionFormat(format)
}

/** No collection has its files in these folders, which can be huge. */
export function isSkippedFolder(name: string): boolean {
  return name === 'node_modules' || name === '.git'
}

/** A file of a folder that a browser has opened. */
export interface GivenFile {
  /** Begins with the name of that folder, and has `/`. */
  path: string
  /** Missing for a file that no collection seems to need. */
  base64?: string
}

/** The most files that a browser can name, and the most bytes that it sends of them. */
export const MAX_GIVEN_FILES = 50_000
export const MAX_GIVEN_BYTES: number = 16 * 2 ** 20
