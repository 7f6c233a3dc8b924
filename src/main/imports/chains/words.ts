import { singular } from '../common/names.ts'

/** Compares the names in paths, parameters and schemas, which differ in case, separators and number. */

/** `user_id`, `userId` and `User-ID` become `userid`. */
export function plainName(name: string): string {
  return name.toLowerCase().replace(/[^\p{L}\d]+/gu, '')
}

/** `sendTestMail` becomes `send`, `test` and `mail`. */
export function wordsOfName(name: string): string[] {
  return (name.match(/[A-Z]?[a-z]+/g) ?? []).map((word) => word.toLowerCase())
}

/** `api-keys` becomes `apikey`, and `policies` `policy`. */
export function nounOf(segment: string): string {
  return singular(plainName(segment))
}

/** The fields that identify a record, the likeliest first. */
export const ID_FIELDS: readonly string[] = ['id', 'uuid', 'uid', 'guid', 'pk', 'key', 'slug', 'name', 'number', 'code']

/** Whether a name stands for a record of this kind, as `project`, `projectId` and `project_name` do. */
export function refersTo(name: string, noun: string): boolean {
  const plain = plainName(name)
  return noun !== '' && plain.startsWith(noun) && ['', ...ID_FIELDS].includes(plain.slice(noun.length))
}

/** The parts of a path that are no parameters. */
export function segmentsOf(path: string): string[] {
  return path
    .replace(/\?.*/s, '')
    .split(/[/:]/)
    .filter((segment) => segment !== '' && !segment.includes('{'))
}
