import type { Language } from '../messages/message.ts'

interface HandOverInput {
  id: string
  /** The environment that the command names. */
  environment?: string | undefined
  /** Of the README. */
  language?: Language | undefined
}

/** Commands that turn a task into a folder that runs on another machine. No answer contains a secret. */
export interface HandOverApi {
  /** The files of the folder in which a task is handed over, and the secrets that its receiver must supply. */
  'handover.plan'(input: HandOverInput): Promise<HandOverPlan>
  /** The contents of these files, in base64. */
  'handover.files'(input: HandOverInput): Promise<{ files: { path: string; base64: string }[] }>
  /** Writes the folder where the user chooses; `path` is null after Cancel. Throws `conflict` in the console. */
  'handover.write'(input: HandOverInput): Promise<{ path: string | null }>
  /** The same for one of the files with secrets, which the folder lacks. */
  'handover.saveSecretFile'(input: { id: string; path: string }): Promise<{ path: string | null }>
}

export interface HandOverPlan {
  /** Of the folder. */
  name: string
  files: string[]
  needs: TaskNeeds
  /** Whether the host can write to the user's disk. */
  canWrite: boolean
}

/** What a task in a folder needs on another machine, because it is secret. Paths are relative to the folder. */
export interface TaskNeeds {
  /** Runs the task from its folder. */
  command: string
  files: NeededFile[]
  /** The environment variables of the command. */
  variables: string[]
  /** The environments of the folder, each with the variables that a run in it needs. */
  environments: { name: string; variables: string[] }[]
  /** Names of values that look like secrets, but stay in the task because no variable can stand for them. */
  plainSecrets: string[]
}

export interface NeededFile {
  path: string
  /** `key`: a client certificate with its key, which is never written. `text`: code, a body, or a file of a script. */
  kind: 'data' | 'text' | 'key'
  columns?: string[]
  rows?: number
}
