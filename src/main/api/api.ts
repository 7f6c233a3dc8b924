import type { Api, CommandName } from '../../shared/contract/contract.ts'
import type { ProjectApi } from '../../shared/contract/project.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/project.ts'
import { parseInput } from './contract-schema.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { capacityCommands } from './capacity-commands.ts'
import { clusterCommands, nodeCommands } from './cluster-commands.ts'
import { ClusterWatch } from './cluster-watch.ts'
import { importCommands, taskCommands } from './task-commands.ts'
import type { ApiParts, Runner } from './parts.ts'
import { recordCommands } from './record-commands.ts'
import { resultCommands } from './result-commands.ts'
import { runCommands } from './run-commands.ts'
import { shareCommands } from './share-commands.ts'
import { readSettings, settingsCommands } from './settings.ts'
import { Stops, type StopParts } from './stops.ts'
import { environmentCommands } from './environment-commands.ts'
import { monitorCommands } from './monitor-commands.ts'
import { taskRunner, type RunnerParts } from './runner.ts'

/** Builds the commands of the product. They validate their input, so IPC, HTTP and the command line need not. */
export function createApi(parts: ApiParts): { api: Api; runner: Runner } {
  const stops = new Stops(parts)
  const allowedHosts = async (): Promise<string[]> => (await readSettings(parts)).allowedHosts
  const admit = async (spec: TaskSpec, allowedNow: readonly string[] = []): Promise<void> =>
    parts.admit(spec, [...(await allowedHosts()), ...allowedNow])
  const ofTasks = taskRunner(parts, stops, admit)
  const tasks = taskCommands(parts, stops, ofTasks)
  const runs = runCommands(parts, stops)
  const { search, ...capacity } = capacityCommands(parts, { ...ofTasks, ...tasks, ...runs })
  const runner = { ...ofTasks, search }
  const commands: Api = {
    ...tasks,
    ...runs,
    ...resultCommands(parts),
    ...shareCommands(parts, runs['run.delete']),
    ...capacity,
    ...clusterCommands(parts, new ClusterWatch(parts.cluster, parts.thisNode), stops),
    ...settingsCommands(parts),
    ...environmentCommands(parts.environmentStore),
    ...monitorCommands(parts, admit),
    ...importCommands(parts, admit),
    ...recordCommands(parts, admit, (): Api => all),
    ...WITHOUT_PROJECT,
    'project.save': (input) => all['task.update'](input),
    'project.saveText': (input) => all['task.update'](input),
    'project.resolve': ({ keep, ...edit }) => all['task.resolve']({ ...edit, keep: keep === 'file' ? 'saved' : keep }),
    'handover.plan': async (input) => (await parts.handOver())['handover.plan'](input),
    'handover.files': async (input) => (await parts.handOver())['handover.files'](input),
    'handover.write': async (input) => (await parts.handOver())['handover.write'](input),
    'handover.saveSecretFile': async (input) => (await parts.handOver())['handover.saveSecretFile'](input),
    'proto.read': ({ files }) => parts.readProto(files),
    'demo.target': ({ forExamples = false }) => parts.demoTarget(forExamples),
  }
  const all = { ...commands, ...parts.projectCommands?.(commands, runner) }
  const guarded = Object.entries(all).map(([name, command]) => [name, withValidInput(name as CommandName, command)])
  return { api: Object.fromEntries(guarded) as Api, runner }
}

type Command = (input: unknown) => Promise<unknown>

/** Wraps a command so that it receives only input that fits its schema. */
function withValidInput<C extends CommandName>(name: C, command: Api[C]): Api[C] {
  const guarded: Command = async (input) => (command as Command)(parseInput(name, input))
  return guarded as Api[C]
}

/**
 * The part of the API that a short-lived CLI command can use without joining the cluster. It validates its input like
 * the full API.
 */
export type ClientApi = Pick<Runner, 'place' | 'start'> &
  Pick<Api, 'task.stop' | 'task.setRate' | 'task.setLoad' | 'node.list' | 'node.drain' | 'node.resume'>

type Parts = Omit<RunnerParts, 'prepare' | 'tryOnce'> &
  Pick<ApiParts, 'thisNode'> & {
    live: StopParts['live']
    /** Throws unless the user may send load to the target. */
    admit: (spec: TaskSpec) => Promise<void>
  }

export function createClientApi(parts: Parts): ClientApi {
  const stops = new Stops(parts)
  const unused = (): Promise<never> => Promise.reject(new TypeError('A client only starts prepared tasks.'))
  const runner = taskRunner({ ...parts, prepare: unused, tryOnce: unused }, stops, parts.admit)
  const tasks = taskCommands(parts, stops, runner)
  const nodes = nodeCommands(parts, new ClusterWatch(parts.cluster, parts.thisNode))
  return {
    place: runner.place,
    start: runner.start,
    'task.stop': withValidInput('task.stop', tasks['task.stop']),
    'task.setRate': withValidInput('task.setRate', tasks['task.setRate']),
    'task.setLoad': withValidInput('task.setLoad', tasks['task.setLoad']),
    'node.list': withValidInput('node.list', nodes['node.list']),
    'node.drain': withValidInput('node.drain', nodes['node.drain']),
    'node.resume': withValidInput('node.resume', nodes['node.resume']),
  }
}

const fixed = (): Promise<never> => Promise.reject(new AppError('conflict', msg('project.fixed')))
const notOpen = (): Promise<never> => Promise.reject(new AppError('not-found', msg('project.notOpen')))

/** The answers of a host without a project folder. */
export const WITHOUT_PROJECT: Omit<ProjectApi<never, never>, `project.${'save' | 'saveText' | 'resolve'}`> = {
  'project.get': async () => ({ folder: null, canChoose: false, broken: [] }),
  'project.preview': async () => [],
  'project.open': fixed,
  'project.close': fixed,
  'project.describeUpload': notOpen,
  'project.planRestore': async () => null,
  'project.planMove': notOpen,
  'project.move': notOpen,
  'project.link': notOpen,
}
