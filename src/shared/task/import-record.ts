import type { MessageData } from '../messages/message.ts'

/** What a task remembers of the test that it was imported from, so that it runs like that file. Nodes do not get it. */
export interface ImportRecord {
  from: (typeof RECORDED_FORMATS)[number]
  /** Names in `env` that are empty in the file. They stay empty unless the environment has a value. */
  empty?: string[]
  /** What the other tool sends for names in `env` that get no value. */
  defaults?: Record<string, string>
  /** Properties of a JMeter plan whose values the import has inserted, so that an environment cannot change them. */
  fixed?: string[]
  /** What the import has reported. Each run repeats it as warnings. */
  leftOut?: LeftOut[]
}

export interface LeftOut {
  what: string
  /** The end of the key of a message `imports.skipped.…`. */
  why: string
  values?: MessageData['params']
}

/** Files that are tests themselves, and OpenAPI for its ids. What is left out of a recording or a command needs no reminder. */
export const RECORDED_FORMATS = [
  'postman',
  'insomnia',
  'jmeter',
  'artillery',
  'taurus',
  'postman-yaml',
  'bruno',
  'http',
  'openapi',
] as const

/** Whether a run can start although this name in `env` has no value. */
export function isOptional(name: string, { empty = [], defaults = {} }: Partial<ImportRecord> = {}): boolean {
  return empty.includes(name) || Object.hasOwn(defaults, name)
}

/** Whether a note with this key only says that its `name` in `env` has no value. */
export function asksForValue(key: string): boolean {
  return /\.(?:no-value|no-property|default-property|empty-secret|(?:secret-)?as-written|key-omitted|passphrase-omitted)$/.test(
    key,
  )
}

/** Whether a note with this key says that a made-up server stands for one that the file does not name. */
export function asksForServer(key: string): boolean {
  return /\.(?:(?:no|unknown|variable)-host|host-value)$/.test(key)
}

/** Whether a note with this key says that an assertion is left out, so that a failure can go unnoticed. */
export function isUnchecked(key: string): boolean {
  return /\.(?:check|unchecked|unchecked-script)$/.test(key)
}

const REASON = 'imports.skipped.'

type Skipped = { what: string; sentence: MessageData }

export const READING_METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE', 'QUERY'])

/** Whether a note says that a request changes the record whose id is its `name` in `vars`. */
export function isOfMadeUpId({ sentence }: Skipped): boolean {
  return sentence.key === `${REASON}made-up-id`
}

/** The notes that each run repeats. */
export function remembered(from: ImportRecord['from'] | undefined, skipped: readonly Skipped[]): readonly Skipped[] {
  return from === 'openapi' ? skipped.filter(isOfMadeUpId) : skipped
}

/** Replaces what the task remembers of the notes of its import. */
export function withLeftOut<Spec extends { imported?: ImportRecord }>(spec: Spec, skipped: readonly Skipped[]): Spec {
  if (spec.imported === undefined) return spec
  const { leftOut: _, ...record } = spec.imported
  const leftOut = remembered(record.from, skipped).map(({ what, sentence: { key, params } }) => ({
    what,
    why: key.slice(REASON.length),
    ...(Object.keys(params).length > 0 && { values: params }),
  }))
  return { ...spec, imported: leftOut.length === 0 ? record : { ...record, leftOut } }
}

export function skippedIn({ leftOut = [] }: ImportRecord): Skipped[] {
  return leftOut.map(({ what, why, values = {} }) => ({ what, sentence: { key: REASON + why, params: values } }))
}
