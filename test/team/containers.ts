// Copies of a bare Debian, booted with their own systemd, on a network that leads nowhere else. It needs root.
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { say } from '../../scripts/process.mjs'
import { temporaryFolder } from '../support/folder.ts'
import { until } from '../support/until.ts'
import { debianRoot } from './debian-root.ts'

const SUBNET = '10.77.0'
/** Its address is that of this process. */
export const BRIDGE = { name: 'bridge0', address: `${SUBNET}.1` }
const LOGIN = ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', 'HOME=/root', 'LANG=C.UTF-8']

export interface Outcome {
  code: number | null
  stdout: string
  stderr: string
}

const ip = (words: string): void => void execFileSync('ip', words.split(' '), { stdio: 'pipe' })

/** A bridge, and the containers on it. They are removed when this process exits. */
export class Network {
  readonly #folder = temporaryFolder()
  readonly #containers: Container[] = []

  /** This process must have a network namespace of its own (`unshare --net`), so that the bridge leads nowhere else. */
  constructor() {
    assert.deepEqual(networkInterfaces(), {}, 'This process has a network already.')
    process.once('exit', () => this.#remove())
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1))
    ip(`link add ${BRIDGE.name} type bridge`)
    ip(`address add ${BRIDGE.address}/24 dev ${BRIDGE.name}`)
    for (const link of ['lo', BRIDGE.name]) ip(`link set ${link} up`)
  }

  /** Boots a machine with an address of its own. @param name its host name, of at most 15 characters. */
  async boot(name: string): Promise<Container> {
    const container = this.#add(name)
    ip(`netns add ${container.id}`)
    ip(`link add name ${name} type veth peer name eth0 netns ${container.id}`)
    ip(`link set dev ${name} master ${BRIDGE.name} up`)
    ip(`-n ${container.id} address add ${SUBNET}.${10 + this.#containers.length}/24 dev eth0`)
    for (const link of ['lo', 'eth0']) ip(`-n ${container.id} link set ${link} up`)
    // The bridge forwards nothing. Programs look at this route to find their own address.
    ip(`-n ${container.id} route add default via ${BRIDGE.address}`)
    await container.start()
    return container
  }

  /** Boots a machine that shares the network of this process, and so its display and its ports for debugging. */
  async bootHere(name: string): Promise<Container> {
    const container = this.#add(name)
    ip(`netns attach ${container.id} ${process.pid}`)
    await container.start()
    return container
  }

  #add(name: string): Container {
    const container = new Container(name, join(this.#folder.path, name))
    this.#containers.push(container)
    return container
  }

  #remove(): void {
    for (const container of this.#containers) container.remove()
    this.#folder.remove()
  }
}

/** Mounts the copy in a namespace of its own, so that no mount and no file in /run outlives the container. */
const BOOT = `
  for group in $GROUPS_TO_JOIN; do echo $$ > "$group/cgroup.procs"; done
  mount -t tmpfs tmpfs /run
  mount -t overlay overlay -o "lowerdir=$DEBIAN,upperdir=changes,workdir=work" root
  printf '127.0.0.1 localhost\\n127.0.1.1 %s\\n' "$NAME" > root/etc/hosts
  echo force-unsafe-io > root/etc/dpkg/dpkg.cfg.d/no-sync
  exec systemd-nspawn --quiet --boot --directory=root --machine="$NAME" --register=no --keep-unit \
    --link-journal=no --resolv-conf=off --timezone=off --console=read-only`

export class Container {
  readonly name: string
  /** The name of its network namespace and of its control groups. */
  readonly id: string
  readonly #folder: string
  #nspawn?: ChildProcess

  constructor(name: string, folder: string) {
    this.name = name
    this.id = `stampede-${process.pid}-${name}`
    this.#folder = folder
  }

  /** The process id of its systemd, as this machine sees it. */
  get pid(): number {
    const parent = this.#nspawn?.pid
    const children = readFileSync(`/proc/${parent}/task/${parent}/children`, 'utf8').match(/\d+/g) ?? []
    const found = children.find((pid) => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'systemd\n')
    if (found === undefined) throw new Error(`${this.name} is not running`)
    return Number(found)
  }

  /** The words that start a program in it, as root, when the program and its arguments are added. */
  get entry(): string[] {
    return ['nsenter', '--all', `--target=${this.pid}`, 'env', '-i', '-C', '/root', ...LOGIN]
  }

  /** Starts a shell command in it, as root. */
  spawn(command: string): ChildProcess {
    const [program, ...words] = this.entry
    return spawn(program!, [...words, 'sh', '-ec', command])
  }

  /** The arguments of all its processes, as each of its users can read them. Empty while it is not running. */
  commandLines(): string[] {
    const proc = attempt(() => `/proc/${this.pid}/root/proc`)
    const pids = attempt(() => readdirSync(proc!).filter((name) => /^\d+$/.test(name))) ?? []
    return pids.flatMap((pid) => attempt(() => readFileSync(`${proc}/${pid}/cmdline`, 'utf8')) ?? [])
  }

  async exec(command: string, input: string | Uint8Array = ''): Promise<Outcome> {
    const child = this.spawn(command)
    let [stdout, stderr] = ['', '']
    child.stdout!.setEncoding('utf8').on('data', (text) => (stdout += text))
    child.stderr!.setEncoding('utf8').on('data', (text) => (stderr += text))
    child.stdin!.on('error', () => {}).end(input)
    const [code] = await once(child, 'close')
    return { code, stdout, stderr }
  }

  /** Like {@link exec}, for a command that must succeed. Returns its stdout. */
  async sh(command: string, input?: string | Uint8Array): Promise<string> {
    const { code, stdout, stderr } = await this.exec(command, input)
    if (code !== 0) throw new Error(`${this.name}: "${command}" ended with ${code}\n${stdout}${stderr}`)
    return stdout
  }

  async copyIn(file: string, path: string): Promise<void> {
    await this.sh(`cat > '${path}'`, readFileSync(file))
  }

  async start(): Promise<void> {
    for (const name of ['changes', 'work', 'root']) mkdirSync(join(this.#folder, name), { recursive: true })
    const groups = controlGroups(this.id)
    for (const group of groups) mkdirSync(group)
    const env = { PATH: process.env.PATH, GROUPS_TO_JOIN: groups.join(' '), DEBIAN: debianRoot(), NAME: this.name }
    const words = [`--net=/run/netns/${this.id}`, 'unshare', '--mount', 'sh', '-ec', BOOT]
    const nspawn = spawn('nsenter', words, {
      cwd: this.#folder,
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
    })
    this.#nspawn = nspawn
    let output = ''
    for (const stream of [nspawn.stdout, nspawn.stderr]) stream.on('data', (chunk) => (output += chunk))
    await until(
      `${this.name} to boot`,
      async () =>
        nspawn.exitCode !== null || /running|degraded/.test((await this.exec('systemctl is-system-running')).stdout),
    )
    if (nspawn.exitCode !== null) throw new Error(`${this.name} did not boot\n${output}`)
  }

  /** Shuts it down in order, and boots it again with the same files. */
  async restart(): Promise<void> {
    const ended = once(this.#nspawn!, 'exit')
    await this.exec('systemctl poweroff')
    await ended
    removeGroups(this.id)
    await this.start()
  }

  /** Without waiting for events, because it is called while this process exits. */
  remove(): void {
    removeGroups(this.id)
    spawnSync('ip', ['netns', 'delete', this.id])
  }
}

/**
 * The groups in which a container's systemd keeps its services: in the unified hierarchy, and in the old one of systemd
 * if this machine has it. They lie below the groups of this process, whose limits therefore apply.
 */
function controlGroups(name: string): string[] {
  const own = readFileSync('/proc/self/cgroup', 'utf8')
  const unified = existsSync('/sys/fs/cgroup/unified') ? '/sys/fs/cgroup/unified' : '/sys/fs/cgroup'
  return [
    [unified, /^0::(.*)/m.exec(own)?.[1]],
    ['/sys/fs/cgroup/systemd', /:name=systemd:(.*)/.exec(own)?.[1]],
  ].flatMap(([mount, path]) => (path === undefined ? [] : [join(mount!, path, name)]))
}

/** Ends all processes of a container, and removes its groups. */
function removeGroups(name: string): void {
  const groups = controlGroups(name).filter(existsSync)
  for (const file of groups.map((group) => join(group, 'cgroup.kill')).filter(existsSync)) writeFileSync(file, '1')
  // A group stays busy until the kernel has finished with its processes, which can take long on a busy machine.
  for (let tries = 0; groups.some(existsSync); tries++) {
    if (tries === 600) return say(`These control groups cannot be removed: ${groups.join(', ')}`)
    spawnSync('sh', ['-c', 'find "$@" -depth -type d -delete || sleep 0.1', 'sh', ...groups.filter(existsSync)])
  }
}

/** Processes can end at any time while /proc is read. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
