import type { Api } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { translate } from '../../../shared/locales/translate.ts'
import type { HttpOptions } from '../../api/http/server.ts'
import { readKey, readPem } from '../../config/secret.ts'
import type { NodeFlags } from '../../config/node-flags.ts'
import { checkedCluster, sourcesOf } from '../../app/cluster/cluster-config.ts'
import { parsePort } from '../input/port.ts'
import type { RequestLogFlags } from '../../task-files/sources/run-flags.ts'
import { openBrowser } from '../output/browser.ts'
import { EXIT } from '../output/exit-codes.ts'
import type { Entries } from '../../app/single-run/open-app.ts'
import { startHealth, type HealthFlags } from './health.ts'
import { firstSignal, unlessSignalled } from './signals.ts'
import { closeInTime, printNotice } from './staying.ts'
import { withRequestLog } from '../output/request-log.ts'
import type { NodeLog } from '../../app/request-log/node-log.ts'
import { secretsIn } from '../../app/files/stored-data.ts'
import { dataDirOf } from '../../config/sources.ts'
import { Project } from '../../project/project.ts'

export interface ServeFlags extends NodeFlags, HealthFlags, RequestLogFlags {
  folder?: string | undefined
  port: string
  host: string
  open?: boolean
  tlsCert?: string
  tlsKey?: string
  publicUrl?: string
  localLoad?: boolean
}

/** Default election priority. Higher than a worker's, because a console keeps running and has a user watching it. */
const PRIORITY = 10

/**
 * `stampede serve`: a node that can be master, with the console and the HTTP API. Prints a URL with a token, and runs
 * until it is stopped.
 */
export async function serve(flags: ServeFlags, entries: Entries): Promise<number> {
  return withRequestLog(flags, (log) => serveUntilSignal(flags, entries, log), { stays: true })
}

async function serveUntilSignal(flags: ServeFlags, entries: Entries, requestLog: NodeLog | undefined): Promise<number> {
  const [port, access] = [parsePort(flags.port, '--port', '7410'), accessOf(flags)]
  const place = flags.dataDir === undefined ? {} : { dataDir: flags.dataDir }
  // The app reads a stored join code itself, and starts even if that is damaged.
  const { joined: _, ...sources } = await sourcesOf(flags)
  const { node } = await checkedCluster(sources)
  const [{ createChangeableApp }, { isOnlyLocal, startHttp }, { keptSession }] = await Promise.all([
    import('../../app/changeable.ts'),
    import('../../api/http/server.ts'),
    import('../../api/http/sign-in.ts'),
  ])
  const [project, signalled] = [await projectOf(flags, entries), firstSignal()]
  let started: { api: Api } | null = null
  const stopHealth = await startHealth(flags, {
    notReady: () => (started === null ? 'waiting for Redis' : null),
    metrics: async () =>
      started === null ? '' : (await import('../../api/http/metrics.ts')).readRunMetrics(started.api),
  })
  const app = await unlessSignalled(signalled, (until) =>
    createChangeableApp({
      entries,
      requestLog,
      project,
      patience: { until, notify: (text, level = 'warn') => printNotice({ level, text }) },
      stays: true,
      isOpenToOthers: access.publicUrl !== undefined || !isOnlyLocal(flags.host),
      sources,
      mayStartAlone: false,
      priority: PRIORITY,
      carriesLoad: flags.localLoad !== false,
      ...place,
    }),
  )
  if (app === null) return EXIT.passed
  started = app
  try {
    if (flags.localLoad === false && app.address === null) throw nobodyWouldSend()
    const http = await startHttp({
      api: app.api,
      on: app.on,
      host: flags.host,
      port,
      ...access,
      staticDir: entries.renderer,
      onError: (error) =>
        printNotice({ level: 'bad', text: `internal error: ${error instanceof Error ? error.stack : String(error)}` }),
      session: await keptSession(secretsIn(place)),
    })
    if (app.address !== null) process.stdout.write(`${node.name} joined ${app.address}\n`)
    printLinks(http)
    app.on('notice', (notice) => printNotice({ level: notice.level, text: translate('en', notice.sentence) }))
    if (flags.open === true) await openBrowser(http.url)
    await signalled
    await http.close()
    await stopHealth()
  } catch (error) {
    await app.close()
    throw error
  }
  return closeInTime(() => app.close())
}

function nobodyWouldSend(): AppError {
  return new AppError('bad-input', '--no-local-load needs a cluster, because no other machine would send the load.', {
    hint: 'Set STAMPEDE_JOIN_CODE or --redis, or leave the flag out.',
  })
}

async function projectOf({ folder, ...flags }: ServeFlags, { process }: Entries): Promise<Project> {
  const dataDir = dataDirOf(flags.dataDir)
  const project = new Project({ dataDir, secrets: secretsIn({ dataDir }), process })
  if (folder !== undefined) await project.open(folder)
  return project
}

function printLinks(http: { url: string; remoteUrl: string | null }): void {
  const remote = http.remoteUrl === null ? '' : `From other machines: ${http.remoteUrl}\n`
  process.stdout.write(
    `Console: ${http.url}\n${remote}The link signs in one browser and works only once, so do not share it. Press Ctrl-C to stop.\n`,
  )
  if (http.remoteUrl?.startsWith('http:') === true) printNotice({ level: 'warn', text: UNENCRYPTED })
}

const UNENCRYPTED =
  'The connection to other machines is not encrypted, so others on the network can read the sign-in. ' +
  'Use --tls-cert and --tls-key, or a proxy with HTTPS and --public-url.'

/** How other machines reach the console. Throws `bad-input`. */
function accessOf({ tlsCert, tlsKey, publicUrl }: ServeFlags): Pick<HttpOptions, 'tls' | 'publicUrl'> {
  if ((tlsCert === undefined) !== (tlsKey === undefined))
    throw new AppError('bad-input', 'A certificate needs its key.', { hint: 'Set both --tls-cert and --tls-key.' })
  if (publicUrl !== undefined && !/^https?:$/.test(URL.parse(publicUrl)?.protocol ?? ''))
    throw new AppError('bad-input', `--public-url: "${publicUrl}" is not a valid address.`, {
      hint: 'For example, write --public-url https://load.example.com.',
    })
  return {
    ...(publicUrl === undefined ? {} : { publicUrl }),
    ...(tlsCert === undefined || tlsKey === undefined
      ? {}
      : {
          tls: {
            cert: readPem({ name: '--tls-cert', value: tlsCert, source: 'flag' }),
            key: readKey({ name: '--tls-key', value: tlsKey, source: 'flag' }),
          },
        }),
  }
}
