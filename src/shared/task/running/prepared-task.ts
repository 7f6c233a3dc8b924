import { explanationOf, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/start.ts'
import { texts, type Text } from '../../messages/message.ts'
import type { Preparation, Preview } from '../preparation.ts'
import { searchPreview } from './search-preview.ts'
import type { Starter, TaskSpec } from '../task.ts'
import { planText } from '../variants/plan-text.ts'

/** A task as a file, a program or the store has it: unchecked, and without an environment. */
export interface WrittenTask {
  fields: object
  /** The warnings from reading it. */
  warnings?: readonly Problem[]
  /** Without this, the task can read no file and no environment variable. */
  files?: TaskFiles
  /** For an unsaved task of a project: it can still read the uploads that its rows name, inside `root`. */
  uploads?: { folder: string; root: string }
  /** Its code was saved on another machine of a cluster, and this one has no permission to execute it. */
  hasForeignCode?: boolean
}

export interface TaskFiles {
  /** The base of relative paths. */
  folder: string
  /** For a project: a script can read only this folder, and the task only these environment variables. */
  confined?: { root: string; variables: Record<string, string | undefined> }
  /** Values of `__ENV` that are stored outside of the files. */
  scriptEnv?: Record<string, string>
}

/** What a task is prepared for. `explain` sends nothing. */
export type Purpose = 'run' | 'try' | 'explain'

declare const PREPARED: unique symbol

/** The only kind of task that can be started or tried. `prepareRun` creates it. */
export interface PreparedTask extends Omit<Preparation, 'warnings'> {
  readonly [PREPARED]: true
  /** What is executed. */
  spec: TaskSpec
  /** What to store if the run needs a task of its own. It has the same servers, but not the secrets of the environment. */
  saved: TaskSpec
  /** The name to record with the run. */
  environment?: string
  warnings: Problem[]
  /** For a capacity search: the task at the highest level that is known before the start. */
  searchPeak?: TaskSpec
  /** `warnings` has those about the machines that send the task too. */
  isPlaced?: true
  /** As in {@link WrittenTask}. Other machines may still execute it. */
  hasForeignCode?: true
  /** The user has chosen to leave out the other machines of the cluster. */
  onThisMachine?: true
  /** Set once the task is placed in a cluster. */
  starter?: Starter
  /** With code: the names of all steps, also the disabled ones, by scenario. '' stands for a task without scenarios. */
  writtenSteps?: Record<string, string[]>
}

/** The lists of runs contain the warnings, so their number is limited. */
const MAX_STORED = 20

export function preparationOf({
  servers,
  codeServers,
  environmentHosts,
  machine,
  warnings,
}: PreparedTask): Preparation {
  const all = [...warnings.filter((one) => one.changesResult), ...warnings.filter((one) => !one.changesResult)]
  const stored = all
    .slice(0, MAX_STORED)
    .map(({ changesResult, ...one }) => ({
      ...texts({ text: warningText(one) }),
      ...(changesResult && { changesResult }),
    }))
  const more = all.length > MAX_STORED ? [texts({ text: msg('start.more', { n: all.length - MAX_STORED }) })] : []
  return {
    servers,
    ...(codeServers && { codeServers }),
    ...(environmentHosts && { environmentHosts }),
    ...(machine !== undefined && { machine }),
    warnings: [...stored, ...more],
  }
}

export function previewOf(prepared: PreparedTask): Preview {
  return {
    ...preparationOf(prepared),
    plan: planText(prepared.spec).map((text) => texts({ text })),
    search: searchPreview(prepared.spec),
  }
}

export function warningText(warning: Problem): Text {
  const problem = explanationOf(warning)
  return warning.path === '' ? problem : msg('text.placed', { place: warning.path, problem })
}
