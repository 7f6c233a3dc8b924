// The life of a team's cluster, from its packages to their removal. run.ts starts this in an empty network namespace.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { root, say } from '../../scripts/process.mjs'
import { readJoinCode } from '../../src/shared/cluster/join-code.ts'
import { until } from '../support/until.ts'
import { Network, type Container } from './containers.ts'
import { captureBridge, foundIn, journalOf, watchArguments } from './secrets.ts'
import { MARKER, Shop, shopTask, STAGING } from './shop.ts'
import { addUser, Terminal, USER } from './terminal.ts'
import { runInWindow } from './window.ts'

const [serverDeb, desktopDeb] = process.argv.slice(2) as [string, string]
const INSTALL = `sudo apt install ./${basename(serverDeb)}`
/** On a busy machine, late requests must not fail the test. */
const RUN = 'stampede run shop.yaml --environment staging -o result.json --allow-saturated'

const network = new Network()
const [first, second, laptop] = await Promise.all([
  network.boot('host1'),
  network.boot('host2'),
  network.bootHere('laptop'),
])
const hosts = [first, second]
const machines = [...hosts, laptop]
const [shop, terminal, seenArguments] = [new Shop(), new Terminal(), watchArguments(machines)]
/** What nobody else may see, by name. */
const secrets: Record<string, string> = {}

const write = (name: string, value: object) => laptop.sh(`cat > ${USER.home}/${name}`, JSON.stringify(value))
const asUser = (machine: Container, script: string) => machine.sh(`su --login ${USER.name}`, script)
const pidOf = (host: Container, unit: string) => host.sh(`systemctl show --property=MainPID --value ${unit}`)
const leftOn = (host: Container) =>
  host.sh(`find /etc /opt /run /usr /var -iname '*stampede*' -not -path '/run/systemd/*' | sort`)

function copyCode(screen: string, name: string): void {
  terminal.clipboard = /stampede1\w{100,}/.exec(screen)![0]
  const { password, secret } = readJoinCode(terminal.clipboard)
  const code = terminal.clipboard.slice(20, 60)
  Object.assign(secrets, { [`${name} code`]: code, [`${name} password`]: password, [`${name} secret`]: secret })
}

async function run(flags = ''): Promise<string> {
  const screen = await terminal.type(laptop, `${RUN}${flags}`)
  shop.check(JSON.parse(await laptop.sh(`cat ${USER.home}/result.json`)), machines.length)
  return screen
}

async function prepare(): Promise<void> {
  await Promise.all([shop.listen(), ...machines.map(addUser)])
  await Promise.all(hosts.map((host) => host.copyIn(serverDeb, `${USER.home}/${basename(serverDeb)}`)))
  await laptop.copyIn(desktopDeb, `${USER.home}/${basename(desktopDeb)}`)
  // Only the libraries that the app needs are in the cache.
  await laptop.sh(`echo 'APT::Install-Recommends "false";' > /etc/apt/apt.conf.d/no-recommends`)
  await write('shop.yaml', { schema: 'stampede.task/1', ...shopTask('10s') })
  await write('stampede.environments.yaml', { schema: 'stampede.environments/1', environments: { staging: STAGING } })
}

async function firstRun(): Promise<void> {
  await Promise.all([
    ...hosts.map((host) => terminal.type(host, INSTALL)),
    terminal.type(laptop, `sudo apt install ./${basename(desktopDeb)}`),
  ])
  assert.equal(await first.sh(`systemctl list-units --all --plain --no-legend 'stampede*'`), '')
  const ownRedis = await pidOf(first, 'redis-server')
  copyCode(await terminal.type(first, 'sudo stampede cluster init'), 'first')
  const screens = [
    await terminal.type(second, 'sudo stampede cluster join --worker'),
    await terminal.type(laptop, 'stampede cluster join'),
    await run(),
  ]
  say(`The first run took ${terminal.typed.length} commands.`)
  assert(terminal.typed.length <= 7)
  const guide = readFileSync(join(root, 'docs', 'guide', 'several-machines.md'), 'utf8')
  const setup = terminal.typed.filter((command) => /cluster|stampede-server/.test(command))
  assert.deepEqual(
    setup.filter((command) => !guide.includes(`\n${command.replace('arm64', 'amd64')}\n`)),
    [],
  )
  assert.deepEqual(foundIn(screens.join(), secrets), [])
  assert.deepEqual([await pidOf(first, 'redis-server'), await first.sh('redis-cli dbsize')], [ownRedis, '0\n'])
}

async function checkPackage(): Promise<void> {
  await asUser(first, 'set -e; stampede doctor --self-test; stampede docs --print fleet')
  assert.match(await first.sh('dpkg --listfiles stampede-server'), /\.cjs\.main/, 'the package has compiled code')
  // The converter for TypeScript's enums is rarely needed, so the package has no compiled code of it.
  const copies = await asUser(first, "find .cache/stampede -not -name 'package-amaro.*'")
  assert.doesNotMatch(copies, /\.cjs\.main/, 'the user needs no copy of it')
  assert.doesNotMatch(await first.sh('dpkg-query --show'), /libgtk|libx11|nodejs/)
}

async function restartHosts(): Promise<void> {
  say('Restarting both hosts …')
  await Promise.all(hosts.map((host) => host.restart()))
  await run(' --workers 2')
}

/** dpkg runs the same scripts as for a newer version. */
async function upgradeDuringRun(): Promise<void> {
  const pids = () => Promise.all([pidOf(first, 'stampede-redis'), pidOf(first, 'stampede-worker')])
  const [redis, worker] = await pids()
  await write('shop.yaml', { schema: 'stampede.task/1', ...shopTask('60s') })
  const upgrade = async (): Promise<void> => {
    await until('the load', async () => shop.senders === machines.length)
    await terminal.type(first, `${INSTALL} --reinstall`)
  }
  await Promise.all([run(' --workers 2'), upgrade()])
  const [redisAfter, workerAfter] = await pids()
  assert.equal(redisAfter, redis)
  assert(![worker, '0\n'].includes(workerAfter), 'the worker was restarted')
  await write('shop.yaml', { schema: 'stampede.task/1', ...shopTask('10s') })
}

async function replaceCode(): Promise<void> {
  const history = async () =>
    JSON.parse(await first.sh('STAMPEDE_JOIN_CODE_FILE=/etc/stampede/join-code stampede history --json'))
  const before = await history()
  assert.equal(before.length, 3)
  const screen = await terminal.type(first, 'sudo stampede cluster code --replace')
  assert.match(await terminal.type(laptop, 'stampede cluster join', 3), /does not accept this join code/)
  assert.deepEqual(await history(), before)
  copyCode(screen, 'second')
  await terminal.type(second, 'sudo stampede cluster join --worker')
  await terminal.type(laptop, 'stampede cluster join')
  await run(' --workers 2')
}

/** The same run without TLS, which shows that a capture would reveal the password. The task is encrypted in any case. */
async function captureWithoutTls(): Promise<Buffer> {
  const { address, password, secret } = readJoinCode(terminal.clipboard)
  const { hostname } = new URL(address)
  await first.sh('redis-server -', `bind ${hostname}\nport 7000\nrequirepass ${password}\nsave ""\ndaemonize yes\n`)
  const endCapture = await captureBridge()
  const variables = `STAMPEDE_REDIS_PASSWORD=${password} STAMPEDE_SECRET=${secret}`
  await asUser(laptop, `${variables} ${RUN} --redis redis://${hostname}:7000`)
  return endCapture()
}

async function checkSecrets(packets: Buffer): Promise<void> {
  const hidden = { ...secrets, task: MARKER }
  assert.deepEqual(foundIn(packets, hidden), [])
  assert.deepEqual(foundIn(await captureWithoutTls(), hidden), ['second password'])
  say(
    `${packets.length} bytes on the link have no code, password, secret or task. Without TLS, they have the password.`,
  )
  const [journals, commandLines] = [(await Promise.all(machines.map(journalOf))).join(), [...seenArguments].join()]
  assert(journals.includes('cluster init') && commandLines.includes('worker\0--may-lead'))
  assert.deepEqual([foundIn(journals, secrets), foundIn(commandLines, secrets)], [[], []])
  say(`Nor have the journals, or the ${seenArguments.size} command lines that were seen.`)
}

/** One host leaves before its package goes. The other loses its package while its services run. */
async function leaveAndPurge(): Promise<void> {
  await terminal.type(second, 'sudo stampede cluster leave')
  assert.doesNotMatch(await leftOn(second), /^\/(etc|var\/lib\/(private\/)?stampede)/m)
  assert.doesNotMatch(await terminal.type(laptop, 'stampede nodes'), /^\W*host2/m)
  await terminal.type(laptop, 'stampede cluster leave')
  await terminal.type(first, 'sudo apt remove stampede-server')
  assert.doesNotMatch(first.commandLines().join(), /stampede/)
  assert.match(await leftOn(first), /^\/var\/lib\/private\/stampede-redis$/m)
  for (const host of hosts) {
    await terminal.type(host, 'sudo apt purge stampede-server')
    assert.equal(await leftOn(host), '')
  }
}

try {
  await prepare()
  const endCapture = await captureBridge()
  await firstRun()
  await checkPackage()
  await restartHosts()
  await upgradeDuringRun()
  await replaceCode()
  say('A colleague joins in the window …')
  shop.check(await runInWindow(laptop, terminal.clipboard, ['host1', 'host2']), machines.length)
  await checkSecrets(await endCapture())
  await leaveAndPurge()
} catch (error) {
  for (const host of hosts) say((await host.exec(`journalctl --lines=40 --unit='stampede*'`)).stdout)
  throw error
}
console.log('1 passed, 0 failed')
process.exit()
