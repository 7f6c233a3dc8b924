import type { Text } from '../../shared/messages/message.ts'
import { msg } from '../../shared/messages/en/cluster.ts'
import { setTimeout } from 'node:timers/promises'
import type { Api, CommandName } from '../../shared/contract/contract.ts'
import { AppError, explanationOf } from '../../shared/errors.ts'
import { SerialQueue } from '../../shared/serial-queue.ts'
import { EventHub, NoticeSender } from '../api/events.ts'
import { currentRecording } from '../api/record-commands.ts'
import type { Patience } from '../backend/cluster-state.ts'
import { delayBefore } from '../backend/redis/backend.ts'
import { resolveCluster, type ClusterConfig } from '../config/cluster.ts'
import type { ValueSources } from '../config/sources.ts'
import { createApp, type App, type AppOptions } from './app.ts'
import { connectToCluster } from './cluster-client.ts'
import { hasUnreadableSecrets, readStoredCluster, secretsIn, storePathOf } from './stored-data.ts'

export interface ChangeableOptions extends Omit<AppOptions, 'cluster' | 'events' | 'recording' | 'changeOver'> {
  /** Flags, environment variables and configuration file for the cluster. They take precedence over the settings. */
  sources: ValueSources
  /**
   * Whether to start without the cluster if it cannot be joined. A cluster from the settings never prevents the start,
   * because the settings can only be corrected in the running app.
   */
  mayStartAlone: boolean
}

/**
 * Creates an app that can switch to the cluster in its settings while it runs. The app object, its api and its
 * listeners stay valid. Throws AppError `bad-input` or `cannot-start`.
 */
export async function createChangeableApp(options: ChangeableOptions): Promise<App> {
  const hub = new EventHub()
  const events = { hub, board: new NoticeSender(hub) }
  const recording = currentRecording((view) => hub.emit('record:changed', view))
  let changeOver = async (): Promise<void> => undefined
  const { patience, ...others } = options
  const open = (cluster: ClusterConfig, waits?: Patience): Promise<App> =>
    createApp({
      ...others,
      cluster,
      events,
      recording,
      changeOver: () => changeOver(),
      ...(waits === undefined ? {} : { patience: waits }),
    })
  const configure = (): Promise<Configured> => configured(options, (text) => events.board.notify('bad', text))
  const product = new ChangeableApp(await openFirst(await configure(), options, open, events.board), open, configure)
  changeOver = () => product.changeOver()
  if (patience !== undefined && product.address === null) void joinLater(product, configure, patience)
  return product
}

/**
 * If the cluster of the settings could not be reached at the start, joins it as soon as that is possible and no run is
 * live.
 */
async function joinLater(
  product: ChangeableApp,
  configure: () => Promise<Configured>,
  { until, notify }: Patience,
): Promise<void> {
  for (let attempt = 1; product.address === null; attempt++) {
    await setTimeout(delayBefore(attempt), undefined, { signal: until, ref: false }).catch(() => undefined)
    if (until.aborted || (await configure()).config.redis === null) return
    await product.changeOver().catch(() => undefined) // still not reachable, or a run is live
  }
  notify(msg('cluster.joined', { label: product.address }), 'info')
}

interface Configured {
  config: ClusterConfig
  /** No flag, environment variable or configuration file selects a cluster. */
  isFromSettings: boolean
}

async function configured(
  { sources, dataDir, cipher }: ChangeableOptions,
  onNotice: (text: Text) => void,
): Promise<Configured> {
  const { cluster, notices } = await readStoredCluster(
    storePathOf(dataDir),
    secretsIn({ ...(dataDir === undefined ? {} : { dataDir }), ...(cipher === undefined ? {} : { cipher }) }),
  )
  notices.forEach(onNotice)
  const given = resolveCluster(sources)
  return given.redis === null
    ? { config: resolveCluster(sources, cluster), isFromSettings: true }
    : { config: given, isFromSettings: false }
}

/**
 * Opens the first app. It does not wait for a cluster from the settings, because its address may be wrong and can only
 * be corrected in the running app.
 */
async function openFirst(
  { config, isFromSettings }: Configured,
  options: ChangeableOptions,
  open: (config: ClusterConfig, waits?: Patience) => Promise<App>,
  board: NoticeSender,
): Promise<App> {
  const { mayStartAlone, patience } = options
  try {
    return await open(config, isFromSettings ? undefined : patience)
  } catch (error) {
    if (!(error instanceof AppError) || config.redis === null || !(isFromSettings || mayStartAlone)) throw error
    board.notify('bad', msg('cluster.worksAlone', { problem: explanationOf(error) }))
    if (isFromSettings && (await hasUnreadableSecrets(options))) board.notify('bad', msg('cluster.secretsInKeychain'))
    return open({ ...config, redis: null })
  }
}

class ChangeableApp implements App {
  readonly api: Api
  readonly on: App['on']
  readonly #open: (config: ClusterConfig) => Promise<App>
  readonly #configure: () => Promise<Configured>
  #app: App
  /** Commands wait for this while the cluster is changed. */
  #changing: Promise<unknown> = Promise.resolve()
  /** Each change waits for the previous one. Otherwise both would open an app, and one of them would never be closed. */
  readonly #changes = new SerialQueue()

  constructor(first: App, open: (config: ClusterConfig) => Promise<App>, configure: () => Promise<Configured>) {
    this.#app = first
    this.#open = open
    this.#configure = configure
    this.on = first.on
    const names = Object.keys(first.api) as CommandName[]
    this.api = Object.fromEntries(
      names.map((name) => [name, (input: unknown) => this.#command(name, input)]),
    ) as unknown as Api
  }

  get nodeId(): string {
    return this.#app.nodeId
  }

  get address(): string | null {
    return this.#app.address
  }

  get runner(): App['runner'] {
    return this.#app.runner
  }

  store(...args: Parameters<App['store']>): Promise<string> {
    return this.#app.store(...args)
  }

  mayTakePartIn(runId: string): boolean {
    return this.#app.mayTakePartIn(runId)
  }

  get scripts(): App['scripts'] {
    return this.#app.scripts
  }

  tearDown(runId: string): Promise<Error | null> {
    return this.#app.tearDown(runId)
  }

  addComparison(...args: Parameters<App['addComparison']>): Promise<void> {
    return this.#app.addComparison(...args)
  }

  suspend(): void {
    this.#app.suspend()
  }

  resume(): void {
    this.#app.resume()
  }

  async close(hurry?: AbortSignal): Promise<void> {
    await this.#changing
    await this.#app.api['record.close']({})
    await this.#app.close(hurry)
  }

  changeOver(): Promise<void> {
    return this.#changes.run(() => this.#checkAndChange())
  }

  /** Connects to the new cluster before it leaves the old one, so that a failure changes nothing. */
  async #checkAndChange(): Promise<void> {
    const { config, isFromSettings } = await this.#configure()
    if (!isFromSettings)
      throw new AppError('conflict', msg('cluster.setOutside'), { hint: msg('cluster.startWithout') })
    const runs = await this.#app.api['run.list']({ live: true })
    if (runs.some(({ endedAt }) => endedAt === null))
      throw new AppError('conflict', msg('cluster.runActive'), { hint: msg('cluster.waitForRun') })
    if (config.redis !== null) await (await connectToCluster(config.redis, () => undefined)).close()
    const change = this.#change(config)
    this.#changing = change.catch(() => undefined)
    await change
  }

  async #change(config: ClusterConfig): Promise<void> {
    await this.#app.close()
    try {
      this.#app = await this.#open(config)
    } catch (error) {
      this.#app = await this.#open({ ...config, redis: null })
      throw error
    }
  }

  async #command(name: CommandName, input: unknown): Promise<unknown> {
    await this.#changing
    return (this.#app.api[name] as (input: unknown) => Promise<unknown>)(input)
  }
}
