import type { ProjectApi } from '../../shared/contract/project.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/project.ts'

const fixed = (): Promise<never> => Promise.reject(new AppError('conflict', msg('project.fixed')))
const notOpen = (): Promise<never> => Promise.reject(new AppError('not-found', msg('project.notOpen')))

/** The answers of a host without a project folder. */
export const WITHOUT_PROJECT: ProjectApi<never> = {
  'project.get': async () => ({ folder: null, canChoose: false, broken: [] }),
  'project.preview': async () => [],
  'project.open': fixed,
  'project.close': fixed,
  'project.save': notOpen,
  'project.describeUpload': notOpen,
  'project.saveText': notOpen,
  'project.resolve': notOpen,
  'project.move': notOpen,
  'project.link': notOpen,
}
