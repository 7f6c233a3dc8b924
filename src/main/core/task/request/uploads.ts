import type { RequestSpec, UploadSpec } from '../../../../shared/task/task.ts'

/** The large files that the request or the steps of a task send. */
export function uploadsOf(task: { request?: RequestSpec; steps?: readonly { request: RequestSpec }[] }): UploadSpec[] {
  return [task, ...(task.steps ?? [])]
    .flatMap(({ request }) => [request, ...(request?.multipart ?? [])])
    .flatMap((holder) => holder?.upload ?? [])
}
