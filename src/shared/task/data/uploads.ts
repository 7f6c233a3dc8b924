import { DRAWN, parseTemplate, variablesOf } from '../expressions/template-text.ts'
import type { RequestSpec, TaskSpec, UploadSpec } from '../task.ts'
import { CERTIFICATE_PARTS, type CertificatePart } from './certificate-rows.ts'
import type { Workload } from '../workload.ts'
import { taskAndScenarios } from '../parts.ts'

/**
 * The path of an upload can contain columns of one data file, so that each row sends another file. All these files are
 * read before the run, into `files` of that data. So no response and no node decides what is read.
 */

export const MAX_ROW_FILES = 1000

export function isRowPath(path: unknown): boolean {
  return typeof path === 'string' && variablesOf(path).some(({ kind }) => kind === 'data')
}

/** The paths of a request that depend on a row, each with its place in the request. */
export function rowPathsOf({ bodyFile, multipart = [] }: RequestSpec): { path: string; text: string }[] {
  return [
    ...(bodyFile === undefined ? [] : [{ path: 'request.bodyFile', text: bodyFile }]),
    ...multipart.flatMap(({ file }, i) =>
      file === undefined ? [] : [{ path: `request.multipart[${i}].file`, text: file }],
    ),
  ]
}

export interface RowPath {
  data: string
  /** Set if it names a part of a client certificate instead of an upload. */
  part?: CertificatePart
  pathIn(row: readonly string[], columns: readonly string[]): string
}

/** Null unless the text has variables, and all are columns of the same data file. */
export function parseRowPath(text: string): RowPath | null {
  const parsed = parseTemplate(text)
  if (!parsed.ok) return null
  const parts = parsed.parts.filter((part) => typeof part === 'string' || part.kind === 'data')
  const [data, other] = new Set(parts.flatMap((part) => (typeof part === 'string' ? [] : [part.data])))
  if (data === undefined || data === DRAWN || other !== undefined || parts.length < parsed.parts.length) return null
  return {
    data,
    pathIn: (row, columns) =>
      parts.map((part) => (typeof part === 'string' ? part : row[columns.indexOf(part.column)])).join(''),
  }
}

/** The last part of a path, which may have been written on Windows. */
export function baseNameOf(path: string): string {
  return path.replace(/^.*[/\\]/s, '')
}

interface Requests {
  request?: RequestSpec
  steps?: readonly { request: RequestSpec }[]
  transport?: Partial<TaskSpec['transport']>
}

/** The large files that the request or the steps of a task send, and those that its process may read for others. */
export function uploadsOf(
  task: Requests & { data?: TaskSpec['data'] | undefined } & Pick<Workload, 'otherUploads'>,
): UploadSpec[] {
  const ofRows = [...new Set(rowPathsIn(task).map(({ data }) => data))].flatMap((name) =>
    Object.values(task.data?.[name]?.files ?? {}),
  )
  return [task, ...(task.steps ?? [])]
    .flatMap(({ request }) => [request, ...(request?.multipart ?? [])])
    .flatMap((holder) => holder?.upload ?? [])
    .concat(
      ofRows.filter((file) => typeof file !== 'string'),
      task.otherUploads ?? [],
    )
}

/** The paths of uploads and certificates that depend on a row, in a task and its scenarios. */
export function rowPathsIn(task: Requests & Pick<TaskSpec, 'scenarios'>): RowPath[] {
  const parts = taskAndScenarios(task)
  const ofUploads = parts
    .flatMap((part): readonly Requests[] => part.steps ?? [part])
    .flatMap(({ request }) => (request === undefined ? [] : rowPathsOf(request)))
    .flatMap(({ text }) => parseRowPath(text) ?? [])
  return [...ofUploads, ...parts.flatMap(({ transport }) => certificatePaths(transport))]
}

export function certificatePaths(transport: Requests['transport']): Required<RowPath>[] {
  return CERTIFICATE_PARTS.flatMap((part) => {
    const path = parseRowPath(transport?.userCertificate?.[part] ?? '')
    return path === null ? [] : { ...path, part }
  })
}
