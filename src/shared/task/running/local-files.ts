import { ofEach } from '../../records.ts'
import { hasCode } from '../code.ts'
import type { DataSpec, RequestSpec, TaskSpec, UploadSpec } from '../task.ts'
import { uploadsOf } from '../data/uploads.ts'
import type { Workload } from '../workload.ts'
import { taskAndScenarios } from '../parts.ts'

/** The data files and uploads that are too large to be part of the task, and that each node reads from its disk. */
export function localFilesOf(spec: TaskSpec): { path: string; hash: string | undefined }[] {
  const data = Object.values(spec.data ?? {}).flatMap(({ csv, jsonl, content, hash }) =>
    content === undefined ? [{ path: csv ?? jsonl ?? '', hash }] : [],
  )
  return [...data, ...uploadsOf(spec).map(({ path, hash }) => ({ path, hash }))]
}

/** A node receives at most this much for one run. */
export const MAX_TRANSFER_BYTES = 2e9

/** The files of a whole task and its scenarios that can travel to a node that lacks them. */
export function largeFilesOf(spec: TaskSpec): UploadSpec[] {
  const parts = taskAndScenarios(spec)
  return [
    ...Object.values(spec.data ?? {}).flatMap((data) => fileOfData(data) ?? []),
    ...parts.flatMap((part) => uploadsOf({ ...part, data: spec.data })),
  ]
}

/** A workload whose {@link largeFilesOf} are at other paths. */
export function withFilesAt<T extends Workload>(spec: T, pathOf: (file: UploadSpec) => string | undefined): T {
  const moved = (file: UploadSpec): UploadSpec => ({ ...file, path: pathOf(file) ?? file.path })
  const withUpload = <T extends { upload?: UploadSpec }>(holder: T): T =>
    holder.upload === undefined ? holder : { ...holder, upload: moved(holder.upload) }
  const ofRequest = (request: RequestSpec): RequestSpec =>
    withUpload(request.multipart === undefined ? request : { ...request, multipart: request.multipart.map(withUpload) })
  const ofData = (data: DataSpec): DataSpec => {
    const file = fileOfData(data)
    return {
      ...data,
      ...(file && { [data.jsonl === undefined ? 'csv' : 'jsonl']: moved(file).path }),
      ...(data.files && { files: ofEach(data.files, (one) => (typeof one === 'string' ? one : moved(one))) }),
    }
  }
  return {
    ...spec,
    request: ofRequest(spec.request),
    ...(spec.otherUploads && { otherUploads: spec.otherUploads.map(moved) }),
    ...(spec.steps && { steps: spec.steps.map((step) => ({ ...step, request: ofRequest(step.request) })) }),
    ...(spec.data && { data: ofEach(spec.data, ofData) }),
  }
}

function fileOfData({ csv, jsonl, content, hash, bytes }: DataSpec): UploadSpec | null {
  const path = csv ?? jsonl
  return content === undefined && path !== undefined && hash !== undefined && bytes !== undefined
    ? { path, hash, bytes }
    : null
}

/**
 * Scenarios of a run share a process if this is the same for them. A restricted process may read the files of its first
 * scenario, and compares them with their hashes before it executes any code.
 */
export function processKindOf(spec: TaskSpec): string {
  const files = hasCode(spec) && new Set(localFilesOf(spec).map(({ path, hash }) => `${hash} ${path}`))
  return files ? JSON.stringify([...files].sort()) : ''
}
