import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/project.ts'
import { MAX_BODY_BYTES } from '../../shared/task/schema/body-schema.ts'
import type { UploadSpec } from '../../shared/task/task.ts'
import { describeUpload } from '../data/upload-files.ts'
import { inside, statOf } from './folder-files.ts'

/** Describes a large file of the folder, so that a task can send it. Throws AppError `bad-input` for any other path. */
export async function uploadInside(root: string | null, path: string): Promise<UploadSpec> {
  if (root === null) throw new AppError('not-found', msg('project.notOpen'))
  const absolute = inside(root, path.replaceAll('\\', '/'))
  const stats = statOf(absolute)
  if (stats?.isFile() !== true)
    throw new AppError('bad-input', msg('project.notFile', { path }), { hint: msg('project.copyInside') })
  if (stats.size <= MAX_BODY_BYTES) throw new AppError('bad-input', msg('project.smallFile', { path }))
  return describeUpload(absolute)
}
