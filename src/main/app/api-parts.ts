import { ulid } from 'ulid'
import type { Capabilities } from '../../shared/contract/contract.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/cluster.ts'
import { urlHost } from '../../shared/task/request/url-host.ts'
import type { ApiParts, SecretStore } from '../api/parts.ts'
import { currentRecording } from '../api/record-commands.ts'
import { guardTargets, requireListed } from '../api/target-guard.ts'
import { barsOwnCode } from './nodes/run-rights.ts'
import { hasForeignCode, isOfOthers, markCopy } from '../backend/code-origin.ts'
import type { Task } from '../../shared/task/task.ts'
import { dataDirOf } from '../config/sources.ts'
import { VERSION } from '../../shared/version.ts'
import type { DemoTargets } from './demo-targets.ts'
import { startProblems } from './cluster/start-problems.ts'
import { recordingsWith } from './recordings.ts'
import type { OtherProcesses } from './other-processes.ts'
import { storedIn, storePathOf } from './files/stored-data.ts'
import { requireFiles } from '../task-files/scripts/local-scripts.ts'
import { Environments } from './files/environments.ts'
import { givenSettings, loginOfNodes } from './cluster/given-settings.ts'
import { prepareRun } from '../task-files/prepare-run.ts'
import { redisOf, type AppOptions, type Context } from './app-context.ts'

const EXPORTS: Pick<ApiParts, 'exportRun' | 'exportSearch' | 'exportComparison'> = {
  exportRun: async (format, source, language) =>
    (await import('../report/exports.ts')).exportRun(format, source, { language }),
  exportSearch: async (search, language, baseline) =>
    (await import('../report/exports.ts')).exportSearch(search, VERSION, { language, baseline }),
  exportComparison: async (runs, language) =>
    (await import('../report/exports.ts')).exportComparison(runs, { language }),
}

/** Gives the API all that it needs of the other parts. */
export function apiParts(
  { options, hub, board, backend, tasks, background, secrets, allowedHosts, stages }: Context,
  nodeId: string,
  demo: DemoTargets,
  others: OtherProcesses | null,
): Omit<ApiParts, 'place'> {
  const { cluster, live, local, mode, address, namespace } = backend
  const guard = options.targetConsent === true ? null : guardTargets()
  return {
    tasks,
    secrets,
    cluster,
    live,
    viewOfOtherProcess: (runId) => others?.view(runId) ?? null,
    ...environmentParts({ options, hub, backend, secrets, tasks }),
    ...settingParts({ options, hub, backend }),
    tell: (text) => board.notify('warn', text),
    thisNode: { id: nodeId, mode, address, namespace, ...loginOfNodes(redisOf(options).redis) },
    capabilities: capabilitiesOf(options.host ?? 'console', secrets),
    data: () =>
      options.memoryStore === true ? null : storedIn(dataDirOf(options.dataDir), storePathOf(options.dataDir)),
    admit: async (spec, allowed) => {
      requireFiles(spec)
      await guard?.(spec, allowed)
      await demo.restart(spec)
    },
    tryOnce: async (task, allowedNow = [], givers = []) =>
      (await import('./lifecycle/try-for-screen.ts')).tryForScreen(
        task,
        options.entries.process,
        [...(await allowedHosts()), ...allowedNow],
        givers,
      ),
    probeMonitor: async (spec) => {
      await requireListed([{ host: urlHost(new URL(spec.url)) }])
      return (await import('../monitor/watch.ts')).probeMonitor(options.entries.monitor, spec)
    },
    readProto: async (files) => (await import('./files/proto-files.ts')).readProtoFiles(files),
    ...importParts(options),
    demoTarget: (forExamples) => demo.target(forExamples),
    ...clusterChanges(options),
    keepRun: (run, summary) => local.keepRun(run, summary),
    ...(backend.combined === null ? {} : { keepCopy: backend.combined.keepCopy, clusterTasks: backend.tasks }),
    localTargetMeter: async (spec) => (await import('./local-target-cpu.ts')).localTargetMeter(spec),
    newId: ulid,
    ...EXPORTS,
    startProblems,
    gathersLog: options.requestLog !== undefined && backend.logs !== null,
    startAfterSetup: (...args) => stages.startAfterSetup(...args),
    lossOf: (runId) => stages.lossOf(runId),
    executesCode: ({ spec, onThisMachine }) => mode === 'local' || onThisMachine === true || stages.executesCode(spec),
    publishNotes: (run) => hub.emit('run:noted', run),
    publishCapacity: (view) => hub.emit('capacity:changed', view),
    recordings: recordingsWith(options.openRecordedWindow),
    recording: options.recording ?? currentRecording((view) => hub.emit('record:changed', view)),
    continueInBackground: (work) => background.add(work),
  }
}

function settingParts({
  options,
  hub,
  backend,
}: Pick<Context, 'options' | 'hub' | 'backend'>): Pick<
  ApiParts,
  'settings' | 'givenSettings' | 'publishSettings' | 'testRedis'
> {
  return {
    settings: backend.local,
    givenSettings: givenSettings(options),
    publishSettings: () => hub.emit('settings:changed', {}),
    testRedis: redisTest(options),
  }
}

function importParts({
  entries,
  dataDir,
  chosenFiles,
}: AppOptions): Pick<ApiParts, 'importText' | 'importScript' | 'formerTask'> {
  const isChosen = (path?: string): path is string => path !== undefined && chosenFiles?.has(path) === true
  const reading = { ...entries, dataDir: dataDirOf(dataDir) }
  return {
    importText: async ({ path, ...input }) =>
      isChosen(path)
        ? (await import('./files/chosen-files.ts')).importChosenFile(input, path, reading)
        : (await import('../imports/in-thread.ts')).importInThread(entries.importer, input),
    importScript: async (script, path) =>
      isChosen(path)
        ? (await import('./files/chosen-files.ts')).importChosenScript(script, path, reading)
        : (await import('../task-files/scripts/import-script.ts')).importScript(entries.process, script),
    formerTask: async (script) => (await import('../task-files/scripts/import-script.ts')).formerTask(script),
  }
}

function environmentParts({
  options,
  hub,
  backend,
  secrets,
  tasks,
}: Pick<Context, 'options' | 'hub' | 'backend' | 'secrets' | 'tasks'>): Pick<
  ApiParts,
  | 'environmentStore'
  | 'knownEnvironments'
  | 'barsCode'
  | 'barsOwnCode'
  | 'markCopy'
  | 'prepare'
  | 'projectCommands'
  | 'handOver'
> {
  const environmentStore = new Environments({
    settings: backend.local,
    secrets,
    folder: () => options.project?.root ?? null,
    dataDir: options.dataDir,
    changed: () => hub.emit('environment:changed', {}),
  })
  // A file of the project is this machine's own, whatever a colleague has done to its copy in the cluster.
  const barsCode = async (task: Task): Promise<boolean> =>
    options.cluster?.node.allowScripts !== true &&
    options.project?.memory.isOfFile(task.id) !== true &&
    hasForeignCode(backend.local, task)
  const origins = {
    barsCode,
    barsOwnCode: barsOwnCode({ options, backend }),
    markCopy: (id: string, original: Task) => markCopy(backend.local, id, original),
    isOfOthers: (id: string) => isOfOthers(backend.local, id),
  }
  return {
    environmentStore,
    ...origins,
    projectCommands: (commands, runner) =>
      options.project?.commands(commands, runner, { tasks, environmentStore, ...origins }, hub),
    handOver: async () =>
      (await import('./hand-overs.ts')).handOverCommands(options, tasks, () => environmentStore.all()),
    knownEnvironments: () => environmentStore.all().catch(() => []),
    prepare: async (task, name, variant, purpose) => {
      const environment = name === undefined ? null : await environmentStore.resolve(name)
      const { entries, dataDir } = options
      return prepareRun(task, { environment, variant, purpose, process: entries.process, dataDir })
    },
  }
}

function clusterChanges({ changeOver, membership }: AppOptions): Pick<ApiParts, 'changeOver' | 'membership'> {
  return {
    changeOver: changeOver ?? keepCluster,
    membership: membership ?? {
      'cluster.membership': async () => ({ source: 'outside', joined: null }),
      'cluster.join': keepCluster,
      'cluster.leave': keepCluster,
    },
  }
}

async function keepCluster(): Promise<never> {
  throw new AppError('conflict', msg('cluster.fixed'), { hint: msg('cluster.restart') })
}

function capabilitiesOf(host: Capabilities['host'], { place }: SecretStore): ApiParts['capabilities'] {
  return {
    version: VERSION,
    host,
    platform: process.platform,
    fileDialogs: false,
    keychain: place === 'keychain',
    cluster: true,
  }
}

function redisTest({ sources = { flags: {}, env: process.env, file: {} } }: Context['options']): ApiParts['testRedis'] {
  return async (connection) => {
    const [{ probeRedis }, { loginBesideSettings }] = await Promise.all([
      import('../backend/redis/probe.ts'),
      import('../config/cluster.ts'),
    ])
    return probeRedis({ ...connection, ...loginBesideSettings(sources) })
  }
}
