import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { AppError } from '../../src/shared/errors.ts'
import { Machine, type Outcome } from '../../src/main/host/machine.ts'
import type { Installation } from '../../src/main/host/programs.ts'
import type { Dialog, Host } from '../../src/main/host/setup.ts'
import { settingsIn } from '../../src/main/host/worker-settings.ts'
import { endWithTests } from './end-with-tests.ts'
import { temporaryFolder } from './folder.ts'

/**
 * A Linux host in a folder. In place of systemd, it starts the commands of the written units, with their credentials
 * and variables, but without their sandbox. `test/team` has the real systemd.
 */
export class FolderHost implements Host {
  readonly machine: Machine
  /** All that was said and asked. */
  readonly said: string[] = []
  /** The arguments of each `systemctl` that changes a service. */
  readonly controlled: string[] = []
  agrees = true
  /** Called before each `systemctl`; a text lets it fail. */
  obstacle: (args: string) => string | null = () => null
  /** Further arguments for Redis, which listens only on loopback here. */
  redisArguments = ['--bind', '127.0.0.1']
  readonly dialog: Dialog = {
    say: (text) => void this.said.push(text),
    confirm: async (question, destroys) => {
      this.said.push(`${question}${destroys ? ' (destroys)' : ''}`)
      if (!this.agrees) throw new AppError('cannot-start', 'Nothing was changed.')
    },
  }
  /** May add to the credentials of a service before it starts. */
  beforeStart: (name: string, credentials: string) => void = () => undefined
  readonly #folder = temporaryFolder()
  readonly #running = new Map<string, ChildProcess>()
  readonly #installation: Installation
  #log = ''

  constructor(installation: Installation = { command: ['/opt/node', '/opt/cli.js'], isElectron: false }) {
    this.#installation = installation
    this.machine = new Machine(this.#folder.path, (program, args) => this.#execute(program, args))
  }

  installation(): Installation {
    return this.#installation
  }

  /** The mode of each file outside of /run, as octal text. */
  files(): Record<string, string> {
    const paths = readdirSync(this.#folder.path, { recursive: true, encoding: 'utf8' })
    const found = paths.map((path) => [`/${path}`, statSync(join(this.#folder.path, path))] as const)
    return Object.fromEntries(
      found.flatMap(([path, stats]) =>
        stats.isFile() && !path.startsWith('/run/') ? [[path, (stats.mode & 0o777).toString(8)]] : [],
      ),
    )
  }

  async remove(): Promise<void> {
    for (const name of this.#running.keys()) await this.#stop(name, 'SIGKILL')
    this.#folder.remove()
  }

  async #execute(program: string, args: readonly string[]): Promise<Outcome> {
    if (program === 'journalctl') return { ok: true, output: this.#log.trim() }
    const [verb = '', name = ''] = args
    const output = this.obstacle(args.join(' '))
    if (output !== null) return { ok: false, output }
    if (['enable', 'disable', 'start', 'restart', 'stop'].includes(verb)) this.controlled.push(args.join(' '))
    if (verb === 'stop' || verb === 'restart') await this.#stop(name, 'SIGTERM')
    if ((verb === 'start' || verb === 'restart') && !this.#running.has(name)) this.#start(name)
    return { ok: verb !== 'is-active' || this.#running.has(name), output: '' }
  }

  async #stop(name: string, signal: NodeJS.Signals): Promise<void> {
    const child = this.#running.get(name)
    if (child?.kill(signal) === true) await once(child, 'exit')
  }

  #start(name: string): void {
    const root = this.#folder.path
    const unit = `/etc/systemd/system/${name}.service`
    const text = `${this.machine.read(unit)}${this.machine.read(`${unit}.d/cluster.conf`)}`
    const values = (key: string): string[] => {
      const all = Array.from(text.matchAll(new RegExp(`^${key}=(.*)$`, 'gm')), ([, value]) => value!)
      return all.slice(all.lastIndexOf('') + 1)
    }
    const credentials = join(root, 'run/credentials', `${name}.service`)
    const state = join(root, 'var/lib/private', values('StateDirectory')[0]!)
    for (const folder of [credentials, state]) mkdirSync(folder, { recursive: true })
    for (const [id, path] of values('LoadCredential').map((value) => value.split(':')))
      cpSync(join(root, path!), join(credentials, id!))
    this.beforeStart(name, credentials)
    const words = (line: string): string[] =>
      line
        .replace(/\$\{CREDENTIALS_DIRECTORY\}|\/run\/credentials\/%n/g, credentials)
        .replace(/\$\{STATE_DIRECTORY\}|%S\/stampede/g, state)
        .split(' ')
    const variables = [
      ...values('Environment').flatMap(words),
      ...values('EnvironmentFile').map((path) => this.machine.read(path)),
    ]
    const [program, ...args] = words(values('ExecStart')[0]!)
    const child = spawn(program!, name === 'stampede-redis' ? [...args, ...this.redisArguments] : args, {
      env: { PATH: process.env['PATH'], ...Object.fromEntries(settingsIn(variables.join('\n'))) },
    })
    this.#log = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (this.#log += chunk))
    this.#running.set(name, endWithTests(child.once('exit', () => this.#running.delete(name))))
  }
}
