import type { WireError } from '../errors.ts'
import type { TaskNeeds } from './hand-over.ts'
import type { Task, TaskSpec, UploadSpec } from '../task/task.ts'

type Empty = Record<string, never>

/** Commands of the project folder. While one is open, the `task` commands read and write its files. */
export interface ProjectApi<Row, Resolved> {
  /** The open folder and its broken files. Changes are announced by the event `task:changed`. */
  'project.get'(input: Empty): Promise<ProjectView>
  /** The tasks that are known so far. `task.list` waits until a large folder has been read completely. */
  'project.preview'(input: Empty): Promise<Row[]>
  /** Opens a `recent` folder of the view, or lets the user choose one. Throws `conflict` in the console, whose folder is fixed. */
  'project.open'(input: { recent?: string }): Promise<ProjectView>
  /** Closes the folder. */
  'project.close'(input: Empty): Promise<ProjectView>
  /** The same as `task.update` with a `version`. */
  'project.save'(input: { id: string; version: string; spec: unknown }): Promise<Task>
  /** The same as `task.update` with a `version` and a `text`. */
  'project.saveText'(input: { id: string; version: string; text: string }): Promise<Task>
  /** Adapts the task of a run, so that saving it as the task `id`, or as a new one, spares other files. Null without files. */
  'project.planRestore'(input: { id?: string; spec: TaskSpec }): Promise<RestorePlan | null>
  /** The same as `task.resolve`; `file` is the saved side. */
  'project.resolve'(input: { id: string; spec: unknown; keep: 'file' | 'edit' }): Promise<Resolved>
  /** Describes a file over 4 MiB as the `upload` of a request. `path` is relative to the folder, and cannot leave it. */
  'project.describeUpload'(input: { path: string }): Promise<UploadSpec>
  /** Those of these stored tasks that others have created in the cluster. */
  'project.planMove'(input: { ids: string[] }): Promise<{ ofOthers: string[] }>
  /** Moves a stored task to the folder, and copies the environments of this machine. It keeps its id, and so its runs. */
  'project.move'(input: { id: string; environment?: string }): Promise<MovedTask>
  /** Answers one of the `moves` of the view. With `isSame`, the runs and secrets of `from` go to `to`. */
  'project.link'(input: PossibleMove & { isSame: boolean }): Promise<ProjectView>
}

/** A missing task file or project folder, and the one that resembles it. The paths of folders are absolute. */
export interface PossibleMove {
  from: string
  to: string
}

export interface ProjectView {
  /** Absolute path; null if no folder is open. */
  folder: string | null
  /** The folder was moved or deleted while it was open. Its tasks stay listed, and nothing is read or written. */
  isMissing?: true
  /** Whether the user can open and close folders. */
  canChoose: boolean
  /** Task files that cannot be read. They are not in `task.list`. */
  broken: { id: string; path: string; error: WireError }[]
  /** Moves that are not certain enough to be followed without asking. */
  moves?: PossibleMove[]
  /** Other folders that the user has opened, the latest first. */
  recent?: string[]
}

/** The names of this machine's environments, after they were copied to a folder. */
export interface CopiedEnvironments {
  copiedEnvironments: string[]
  /** The folder has other environments with these names, which stay. */
  keptEnvironments: string[]
}

export interface MovedTask extends Task, CopiedEnvironments {
  /** What a clone of the folder lacks to run it. */
  needs: TaskNeeds
}

/** The paths are relative to the folder. */
export interface RestorePlan {
  /** The task to save. */
  spec: TaskSpec
  /** New files for the code and the rows of the run. */
  added: string[]
  /** Files that stay as they are, while the task takes their earlier content. */
  left: string[]
  /** Files of a k6 script that the save overwrites, because the script names them in its code. */
  replaced: string[]
}
