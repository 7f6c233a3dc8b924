import type { Text } from '../../shared/messages/message.ts'
import { msg } from '../../shared/messages/en/cluster.ts'
import { setTimeout } from 'node:timers/promises'
import type { RedisAccess } from '../../shared/cluster/redis-access.ts'
import type { Api, CommandName, Membership } from '../../shared/contract/contract.ts'
import { AppError, explanationOf } from '../../shared/errors.ts'
import { SerialQueue } from '../../shared/serial-queue.ts'
import { EventHub, NoticeSender } from '../api/events.ts'
import { currentRecording } from '../api/record-commands.ts'
import type { Patience } from '../backend/cluster-state.ts'
import { delayBefore, OUTAGE_NOTICE } from '../backend/redis/backend.ts'
import { clusterChoice, resolveCluster, type ClusterConfig } from '../config/cluster.ts'
import { joinCodePath } from '../config/node-flags.ts'
import type { ValueSources } from '../config/sources.ts'
import { createApp, type App, type AppOptions } from './app.ts'
import { changeClusterSecret, testCluster } from './cluster/cluster-client.ts'
import { Joining } from './cluster/joining.ts'
import { hasUnreadableSecrets, readStoredCluster, secretsIn, storePathOf } from './files/stored-data.ts'

export interface ChangeableOptions extends Omit<
  AppOptions,
  'cluster' | 'events' | 'recording' | 'changeOver' | 'membership'
> {
  /** Flags, environment variables and configuration file for the cluster. They come before a stored join code and the settings. */
  sources: Omit<ValueSources, 'joined'>
  /**
   * Whether to start without the cluster if it cannot be joined. A cluster from the settings or a stored join code never
   * prevents the start, because they are corrected in the running app.
   */
  mayStartAlone: boolean
}

/**
 * Creates an app that can switch to the cluster in its settings, or that of a join code, while it runs. The app object, its api and its
 * listeners stay valid. Throws AppError `bad-input` or `cannot-start`.
 */
export async function createChangeableApp(options: ChangeableOptions): Promise<App> {
  const hub = new EventHub()
  const events = { hub, board: new NoticeSender(hub) }
  const recording = currentRecording((view) => hub.emit('record:changed', view))
  const { patience, ...others } = options
  const joining: Joining = new Joining({
    dataDir: options.dataDir,
    source: () => product.source,
    resolve: () => resolveCluster({ ...options.sources, joined: joinCodePath(options.dataDir) }),
    change: async (prepare) => {
      await product.changeCode(prepare)
      const label = product.address
      // Replaces the notice that an earlier code is refused.
      if (label !== null) events.board.notify('info', msg('cluster.joined', { label }), { id: OUTAGE_NOTICE })
    },
  })
  const open = (cluster: ClusterConfig, waits?: Patience): Promise<App> =>
    createApp({
      ...others,
      cluster,
      events,
      recording,
      changeOver: (secret) => product.changeOver(secret),
      membership: joining.commands,
      ...(waits === undefined ? {} : { patience: waits }),
    })
  const configure = (): Promise<Configured> => configured(options, (text) => events.board.notify('bad', text))
  const [code, first] = [await joining.stored(), await configure()]
  const app = await openFirst(first, options, open, events.board)
  const product: ChangeableApp = new ChangeableApp(app, first.source, {
    open,
    configure,
    onClose: () => joining.close(),
    hasGivenSecret: Boolean(options.sources.env['STAMPEDE_SECRET']),
    keepSecret: async (secret) => {
      await secretsIn(options).set('cluster-secret', secret)
      hub.emit('settings:changed', {})
    },
  })
  joining.follow(code)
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
    if (until.aborted || (await configure()).source !== 'settings') return
    await product.changeOver().catch(() => undefined) // still not reachable, or a run is live
  }
  notify(msg('cluster.joined', { label: product.address }), 'info')
}

interface Configured {
  config: ClusterConfig
  source: Membership['source']
}

async function configured(
  { sources: given, dataDir, cipher }: ChangeableOptions,
  onNotice: (text: Text) => void,
): Promise<Configured> {
  const { cluster } = await readStoredCluster(
    storePathOf(dataDir),
    secretsIn({ ...(dataDir === undefined ? {} : { dataDir }), ...(cipher === undefined ? {} : { cipher }) }),
  )
  if (clusterChoice(given) !== null) return { config: resolveCluster(given), source: 'outside' }
  const ofSettings = resolveCluster(given, cluster)
  const withCode = { ...given, joined: joinCodePath(dataDir) }
  if (clusterChoice(withCode) === null) return { config: ofSettings, source: cluster === null ? null : 'settings' }
  try {
    return { config: resolveCluster(withCode), source: 'code' }
  } catch (error) {
    if (!(error instanceof AppError)) throw error
    onNotice(msg('cluster.worksAlone', { problem: explanationOf(error) }))
    return { config: resolveCluster(given), source: null }
  }
}

/**
 * Opens the first app. It does not wait for a cluster from the settings or a stored code, because its address may be wrong and can only
 * be corrected in the running app.
 */
async function openFirst(
  { config, source }: Configured,
  options: ChangeableOptions,
  open: (config: ClusterConfig, waits?: Patience) => Promise<App>,
  board: NoticeSender,
): Promise<App> {
  const { mayStartAlone, patience } = options
  try {
    return await open(config, source === 'outside' ? patience : undefined)
  } catch (error) {
    if (!(error instanceof AppError) || config.redis === null || (source === 'outside' && !mayStartAlone)) throw error
    board.notify('bad', msg('cluster.worksAlone', { problem: explanationOf(error) }))
    if (source === 'settings' && (await hasUnreadableSecrets(options)))
      board.notify('bad', msg('cluster.secretsInKeychain'))
    return open({ ...config, redis: null })
  }
}

interface ChangeableParts {
  open: (config: ClusterConfig) => Promise<App>
  configure: () => Promise<Configured>
  onClose: () => void
  /** Whether a variable has the secret of the cluster. It comes before the stored one. */
  hasGivenSecret: boolean
  keepSecret: (secret: string | null) => Promise<void>
}

class ChangeableApp implements App {
  readonly api: Api
  readonly on: App['on']
  readonly #parts: ChangeableParts
  #app: App
  #source: Membership['source']
  /** Commands wait for this while the cluster is changed. */
  #changing: Promise<unknown> = Promise.resolve()
  /** Each change waits for the previous one. Otherwise both would open an app, and one of them would never be closed. */
  readonly #changes = new SerialQueue()

  constructor(first: App, source: Membership['source'], parts: ChangeableParts) {
    this.#app = first
    this.#source = source
    this.#parts = parts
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

  /** How the cluster in use was chosen. A cluster from outside cannot be changed, even if it could not be joined. */
  get source(): Membership['source'] {
    return this.address !== null || this.#source === 'outside' ? this.#source : null
  }

  hasStarted(runId: string): boolean {
    return this.#app.hasStarted(runId)
  }

  storeNotices(): ReturnType<App['storeNotices']> {
    return this.#app.storeNotices()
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

  get stages(): App['stages'] {
    return this.#app.stages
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

  noteShutdown(): void {
    this.#app.noteShutdown()
  }

  async close(hurry?: AbortSignal): Promise<void> {
    this.#parts.onClose()
    await this.#changes.run(async () => undefined)
    await this.#app.api['record.close']({})
    await this.#app.close(hurry)
  }

  /** @param secret a new secret for the cluster of the settings. */
  changeOver(secret?: string): Promise<void> {
    return this.#changes.run(() => this.#checkAndChange(secret))
  }

  /** Applies a join code or its removal. The runs of others do not prevent it, nor does a cluster that is down. */
  changeCode(prepare: () => Promise<void>): Promise<void> {
    return this.#changes.run(async () => {
      if (this.address === null) await this.#refuseDuringRun()
      else if ((await this.#app.api['cluster.get']({})).connected)
        await this.#refuseDuringRun((runId) => this.hasStarted(runId))
      await prepare()
      await this.#change(await this.#parts.configure())
    })
  }

  /** Connects to the new cluster before it leaves the old one, so that a failure changes nothing. */
  async #checkAndChange(secret: string | undefined): Promise<void> {
    const wanted = await this.#parts.configure()
    if (wanted.source === 'outside')
      throw new AppError('conflict', msg('cluster.setOutside'), { hint: msg('cluster.startWithout') })
    if (wanted.source === 'code')
      throw new AppError('conflict', msg('cluster.joinedByCode'), { hint: msg('cluster.leaveFirst') })
    await this.#refuseDuringRun()
    const { redis } = wanted.config
    if (secret !== undefined && this.#parts.hasGivenSecret)
      throw new AppError('conflict', msg('cluster.secretSetOutside'))
    if (redis !== null) await testCluster(redis)
    if (secret === undefined) return this.#change(wanted)
    await this.#change(wanted, () => this.#replaceSecret(redis, secret))
  }

  /** The secret is stored first, because a cluster whose secret cannot be stored would be lost. */
  async #replaceSecret(redis: RedisAccess | null, secret: string): Promise<void> {
    await this.#parts.keepSecret(secret)
    try {
      if (redis !== null) await changeClusterSecret({ ...redis, secret }, redis.secret)
    } catch (error) {
      await this.#parts.keepSecret(redis?.secret || null)
      throw error
    }
  }

  async #refuseDuringRun(counts: (runId: string) => boolean = () => true): Promise<void> {
    const runs = await this.#app.api['run.list']({ live: true })
    if (runs.some(({ id, endedAt }) => endedAt === null && counts(id)))
      throw new AppError('conflict', msg('cluster.runActive'), { hint: msg('cluster.waitForRun') })
  }

  /** @param meanwhile is called while no app is open, and may change the settings. If it fails, the app still opens. */
  #change(wanted: Configured, meanwhile?: () => Promise<void>): Promise<void> {
    const change = this.#app.close().then(async () => {
      try {
        await meanwhile?.()
      } finally {
        await this.#open(meanwhile === undefined ? wanted : await this.#parts.configure())
      }
    })
    this.#changing = change.catch(() => undefined)
    return change
  }

  async #open({ config, source }: Configured): Promise<void> {
    try {
      this.#app = await this.#parts.open(config)
      this.#source = source
    } catch (error) {
      this.#app = await this.#parts.open({ ...config, redis: null })
      throw error
    }
  }

  async #command(name: CommandName, input: unknown): Promise<unknown> {
    await this.#changing
    return (this.#app.api[name] as (input: unknown) => Promise<unknown>)(input)
  }
}
