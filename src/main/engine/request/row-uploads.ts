import { baseNameOf, parseRowPath } from '../../../shared/task/data/uploads.ts'
import type { DataSpec, RequestSpec } from '../../../shared/task/task.ts'
import { mimeTypeOf } from '../../../shared/task/request/file-type.ts'
import { placeholderFor } from '../transport/common/upload.ts'
import type { VariableValue } from './random-values.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** What a request sends of the file that its row names. It is filled in like a variable; see `uploads.ts`. */
export interface RowUpload {
  kind: 'upload'
  sends: 'content' | 'name' | 'type'
  path: string
  files: NonNullable<DataSpec['files']>
}

/** Replaces these files by marks. Contents are marked as bytes, so that no charset applies to them. */
export function withMarkedUploads(
  { bodyFile, ...request }: RequestSpec,
  data: Workload['data'],
  mark: (upload: RowUpload) => string,
): RequestSpec {
  const markOf = (sends: RowUpload['sends'], path: string): string =>
    mark({ kind: 'upload', sends, path, files: data?.[parseRowPath(path)!.data]?.files ?? {} })
  if (bodyFile !== undefined) return { ...request, bodyBase64: btoa(markOf('content', bodyFile)) }
  const multipart = request.multipart?.map(({ file, ...part }) =>
    file === undefined
      ? part
      : {
          filename: markOf('name', file),
          contentType: markOf('type', file),
          ...part,
          base64: btoa(markOf('content', file)),
        },
  )
  return { ...request, ...(multipart && { multipart }) }
}

/** A content is binary text. Empty before data files are opened. */
export function uploadValue(
  { sends, path, files }: RowUpload,
  data: ReadonlyMap<string, { columns: readonly string[]; row(n: number): readonly string[] }>,
): VariableValue {
  const template = parseRowPath(path)!
  const rows = data.get(template.data)
  if (rows === undefined) return { text: () => '' }
  const texts = new Map(
    Object.entries(files).map(([name, file]) => {
      if (sends === 'content') return [name, typeof file === 'string' ? atob(file) : placeholderFor(file).toString()]
      return [name, sends === 'name' ? baseNameOf(name) : (mimeTypeOf(name) ?? 'application/octet-stream')]
    }),
  )
  return { text: (n) => texts.get(template.pathIn(rows.row(n), rows.columns)) ?? '' }
}
