import { msg } from '../../../messages/en/data.ts'
import { problem } from '../../../errors.ts'
import { z } from 'zod'
import { canQuoteWith, DELIMITERS } from '../../../csv.ts'
import { dataPath, readDataText } from '../../data/data-text.ts'
import { ENCODINGS } from '../../../text-encoding.ts'
import { isVariableName } from './names-schema.ts'
import { didYouMean, show } from '../../../suggest.ts'
import { field } from './task-fields.ts'
import type { Problem } from '../../../errors.ts'
import type { Refuse } from './task-fields.ts'
import type { DataSpec } from '../../task.ts'
import { defined } from '../../../records.ts'
import { isBase64, MAX_BODY_BYTES, uploadObject } from './body-schema.ts'

/** Reads the `data` of a task: files of rows, of which each iteration uses one. */

const DATA_MODES = ['sequential', 'random', 'unique', 'user', 'auto'] as const
/** Limit for the total size of the data that is stored inline in a task. */
export const MAX_CONTENT_CHARACTERS = 4 * 1024 * 1024
const DELIMITER_NAMES: Record<string, (typeof DELIMITERS)[number]> = {
  comma: ',',
  semicolon: ';',
  tab: '\t',
  '\\t': '\t',
  bar: '|',
  pipe: '|',
}
/** Names that other template variables use. */
const RESERVED = new Set(['vars', 'env', 'step', 'int', 'now', 'seq', 'uuid'])
const MAX_DATA = 20
const KNOWN = { description: 'Set automatically when the file is read.' }

const path = (description: string, example: string) =>
  field(readPath, { type: 'string', minLength: 1, maxLength: 4096, description, examples: [example] }).optional()

export const dataObject = z
  .strictObject({
    csv: path('A CSV file; relative to the task file. Its first row names the columns, or columns does.', 'users.csv'),
    jsonl: path('A file with one JSON object per line.', 'users.jsonl'),
    mode: z
      .enum(DATA_MODES)
      .meta({
        description:
          'Which row an iteration uses: one after the other and again from the first, drawn, each at most once, or that of its virtual user. The default, auto, means user if a login reads the file, and otherwise sequential.',
      })
      .optional(),
    reuse: z
      .boolean()
      .meta({ description: 'With mode: user: start again at the first row if there are more users than rows.' })
      .optional(),
    delimiter: field(readDelimiter, {
      type: 'string',
      enum: [...DELIMITERS, ...Object.keys(DELIMITER_NAMES)],
      description: 'Character between the columns. Default: detected.',
    }).optional(),
    loose: z
      .strictObject({
        delimiter: z
          .string()
          .min(1)
          .max(100)
          .meta({ description: 'Any text between the columns; with quotes, one ASCII character.' }),
        quotes: z.boolean().meta({ description: 'False: quotes and spaces are part of the values.' }),
      })
      .meta({
        description:
          'Only with columns: reads a file that is not standard CSV. Missing values are empty, and further ones are ignored.',
        examples: [{ delimiter: '::', quotes: false }],
      })
      .optional(),
    trim: z
      .boolean()
      .meta({
        description:
          'Remove the spaces around the values of a CSV file. Default: if its header has spaces at each delimiter.',
      })
      .optional(),
    cast: z
      .boolean()
      .meta({
        description:
          'For {{json users.age}} and for code, a CSV cell that looks like a number or other JSON is that. Default: as text.',
      })
      .optional(),
    encoding: z
      .enum(ENCODINGS)
      .meta({ description: 'Encoding of a file without a byte order mark. Default: utf-8.' })
      .optional(),
    columns: z
      .array(z.string())
      .max(1000)
      .meta({ description: 'Names of the columns, for a CSV file without a header.', examples: [['user', 'password']] })
      .optional(),
    header: z
      .boolean()
      .meta({
        description:
          'Only with columns: true if the first row of the file is a header with other names, which is skipped.',
      })
      .optional(),
    secret: z
      .array(z.string())
      .max(1000)
      .meta({
        description: 'Columns that are masked on screens and in exports, such as passwords.',
        examples: [['password']],
      })
      .optional(),
    rows: z.int().min(1).meta(KNOWN).optional(),
    bytes: z.int().min(0).meta(KNOWN).optional(),
    hash: z
      .string()
      .regex(/^[0-9a-f]{64}$/)
      .meta(KNOWN)
      .optional(),
    content: z.string().max(MAX_CONTENT_CHARACTERS).meta({ description: 'Instead of a file: its content.' }).optional(),
    files: z
      .record(z.string(), z.union([z.string().refine(isBase64), uploadObject]))
      .meta({
        description: 'The files that the rows name for uploads, in base64. Default: they are read from the disk.',
      })
      .optional(),
  })
  .meta({ oneOf: [{ required: ['csv'] }, { required: ['jsonl'] }] })

export const dataRecord = z
  .record(z.string(), dataObject)
  .meta({
    propertyNames: { pattern: String.raw`^[A-Za-z_][\w-]{0,63}$` },
    description: 'Data files. Each iteration uses one of their rows: {{users.name}}.',
    examples: [{ users: { csv: 'users.csv', mode: 'unique' } }],
  })

/** Adds the defaults, and the columns and row count of inline data. Does not open any files. */
export function canonicalData(data: z.output<typeof dataRecord> | undefined): {
  data: Record<string, DataSpec> | undefined
  problems: Problem[]
} {
  const entries = Object.entries(data ?? {})
  const problems: Problem[] = entries.flatMap(([name, written]) => nameProblems(name, written))
  if (entries.length > MAX_DATA)
    problems.push(problem('data', msg('data.tooMany', { most: MAX_DATA }), msg('data.joinFiles')))
  const size = entries.reduce((sum, [, { content }]) => sum + (content?.length ?? 0), 0)
  if (size > MAX_CONTENT_CHARACTERS)
    problems.push(problem('data', msg('data.contentsTooLarge'), msg('data.giveByPath')))
  if (storedUploadBytes(Object.values(data ?? {})) > MAX_BODY_BYTES)
    problems.push(problem('data', msg('upload.tooLarge'), msg('upload.useFolder')))
  const read =
    problems.length > 0 ? [] : entries.map(([name, written]) => [name, complete(name, written, problems)] as const)
  return { data: entries.length === 0 ? undefined : Object.fromEntries(read), problems }
}

/** The size of the files to upload that are stored in the task. */
export function storedUploadBytes(data: readonly { files?: DataSpec['files'] | undefined }[]): number {
  return data
    .flatMap(({ files = {} }) => Object.values(files))
    .reduce(
      (sum, file) =>
        sum + (typeof file === 'string' ? file.length * 0.75 - (/=+$/.exec(file.slice(-2))?.[0].length ?? 0) : 0),
      0,
    )
}

function complete(name: string, written: z.output<typeof dataObject>, problems: Problem[]): DataSpec {
  const { mode, content, columns, rows, header, loose, trim } = written
  // See `withUserModes` for the others.
  const spec = defined<DataSpec>({ ...written, mode: mode === 'auto' ? undefined : mode })
  if (content === undefined || (columns !== undefined && rows !== undefined && (loose ?? trim) === undefined))
    return spec
  const read = readDataText(written.jsonl === undefined ? 'csv' : 'jsonl', content, dataPath(name), {
    delimiter: spec.delimiter,
    columns,
    header,
    loose,
    trim,
  })
  if (!read.ok) {
    problems.push(...read.problems)
    return spec
  }
  const { header: _, loose: __, trim: ___, ...known } = spec
  return {
    ...known,
    columns: read.columns,
    rows: read.rows,
    content: read.content,
    ...(read.delimiter === null ? {} : { delimiter: read.delimiter }),
  }
}

function nameProblems(name: string, written: z.output<typeof dataObject>): Problem[] {
  const { csv, jsonl, columns, header } = written
  const at = dataPath(name)
  if (!isVariableName(name) || RESERVED.has(name))
    return [problem(at, msg('data.nameInvalid', { name: show(name) }), msg('data.nameExample'))]
  if ((csv === undefined) === (jsonl === undefined))
    return [problem(at, csv === undefined ? msg('data.fileMissing') : msg('data.csvOrJsonl'), msg('data.example'))]
  if (header !== undefined && columns === undefined)
    return [problem(`${at}.header`, msg('data.headerWithoutColumns'), msg('data.headerOrColumns'))]
  return looseProblems(name, written)
}

export function looseProblems(name: string, { csv, columns, loose }: z.output<typeof dataObject>): Problem[] {
  if (
    loose !== undefined &&
    (csv === undefined || columns === undefined || (loose.quotes && !canQuoteWith(loose.delimiter)))
  )
    return [problem(`${dataPath(name)}.loose`, msg('data.looseInvalid'))]
  return []
}

function readPath(value: unknown, refuse: Refuse): string | undefined {
  if (typeof value !== 'string' || value.trim() === '')
    return refuse(msg('data.fileNotText', { value: show(value) }), msg('data.fileExample'))
  return /[\u0000-\u001f]/.test(value) || value.length > 4096
    ? refuse(msg('data.pathInvalid'), msg('data.fileExample'))
    : value
}

function readDelimiter(value: unknown, refuse: Refuse): (typeof DELIMITERS)[number] | undefined {
  const known =
    DELIMITERS.find((delimiter) => delimiter === value) ??
    (typeof value === 'string' && Object.hasOwn(DELIMITER_NAMES, value) ? DELIMITER_NAMES[value] : undefined)
  return (
    known ??
    refuse(
      msg('data.delimiterInvalid', { value: show(value) }),
      didYouMean(String(value), ['comma', 'semicolon', 'tab', 'bar']),
    )
  )
}
