import type { MessageData } from '../messages/message.ts'

/** What a task remembers of the test that it was imported from, so that it runs like that file. Nodes do not get it. */
export interface ImportRecord {
  from: (typeof IMPORT_FORMATS)[number]
  /** Names in `env` that are empty in the file. They stay empty unless the environment has a value. */
  empty?: string[]
  /** What the other tool sends for names in `env` that get no value. */
  defaults?: Record<string, string>
  /** Properties of a JMeter plan whose values the import has inserted, so that an environment cannot change them. */
  fixed?: string[]
  /** What the import has reported. Each run warns of it, or is refused for a gap. */
  leftOut?: LeftOut[]
}

/**
 * An element that is left out although it decides the verdict, or changes what a request writes. It refuses the run until
 * the user drops it. *Try once* judges nothing, so only `write` refuses that.
 */
export const GAPS = ['verdict', 'write'] as const
export type Gap = (typeof GAPS)[number]

/** Where a gap matters. It refuses nothing while its scenario, or each of its steps, is not executed. */
export interface GapPlace {
  scenario?: string
  steps?: string[]
}

export interface LeftOut extends GapPlace {
  what: string
  /** The end of the key of a message `imports.skipped.…`. */
  why: string
  values?: MessageData['params']
  gap?: Gap
}

export const IMPORT_FORMATS = [
  'curl',
  'har',
  'openapi',
  'postman',
  'k6',
  'vegeta',
  'fetch',
  'powershell',
  'jmeter',
  'artillery',
  'insomnia',
  'taurus',
  'postman-yaml',
  'bruno',
  'http',
] as const

/** Whether the format holds the requests of an API client, whose runner keeps cookies and has no load. */
export function isOfApiClient(format: unknown): boolean {
  return ['postman', 'postman-yaml', 'insomnia', 'bruno', 'http'].some((one) => one === format)
}

/** Whether a run can start although this name in `env` has no value. */
export function isOptional(name: string, { empty = [], defaults = {} }: Partial<ImportRecord> = {}): boolean {
  return empty.includes(name) || Object.hasOwn(defaults, name)
}

export const READING_METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE', 'QUERY'])
