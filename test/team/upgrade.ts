// A cluster that the last release has set up is upgraded in place, `idle` or `running`.
// run.ts starts this in an empty network namespace.
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { say } from '../../scripts/process.mjs'
import { VERSION } from '../../src/shared/version.ts'
import type { NodeInfo } from '../../src/shared/cluster/cluster.ts'
import { releaseOf } from '../../src/shared/cluster/releases.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { until } from '../support/until.ts'
import { Network, type Container } from './containers.ts'
import { Shop, shopTask, STAGING } from './shop.ts'
import { addUser, Terminal, USER } from './terminal.ts'

const [releasedDeb, currentDeb, when] = process.argv.slice(2) as [string, string, 'idle' | 'running']
/** On a busy machine, late requests must not fail the test. */
const RUN = `stampede run shop.json --target ${STAGING.target} -o result.json --allow-saturated`
/** With 100 bytes each: too large for a task, so the file travels in pieces. */
const ROWS = 80_000

const network = new Network()
const machines = await Promise.all(['host1', 'host2', 'old-laptop', 'new-laptop'].map((name) => network.boot(name)))
const [first, second, oldLaptop, newLaptop] = machines as [Container, Container, Container, Container]
const [shop, terminal] = [new Shop(), new Terminal()]
const runIds: string[] = []

const write = (machine: Container, name: string, text: string) => machine.sh(`cat > ${USER.home}/${name}`, text)
const codeIn = (screen: string): string => /stampede1\w{100,}/.exec(screen)![0]

async function install(machine: Container, deb: string): Promise<void> {
  await machine.copyIn(deb, `${USER.home}/server.deb`)
  await terminal.type(machine, 'sudo apt install ./server.deb')
}

interface Facts {
  release: string
  master: { name: string } | null
  nodes: { info: NodeInfo; state: string }[]
}

/** Waits until the cluster has a master of the old or the new release, and these hosts have workers of the new one. */
async function expectCluster(release: 'old' | 'new', upgraded: Container[]): Promise<void> {
  await until(`a cluster of the ${release} release`, async () => {
    const facts: Facts = JSON.parse(await newLaptop.sh(`su --login ${USER.name} -c 'stampede nodes --json'`))
    const hasRightWorker = (host: Container): boolean =>
      facts.nodes.some(
        ({ info, state }) =>
          info.name === host.name && state !== 'silent' && (releaseOf(info) === VERSION) === upgraded.includes(host),
      )
    const hasRightMaster = facts.master !== null && (facts.release === VERSION) === (release === 'new')
    return hasRightMaster && [first, second].every(hasRightWorker)
  })
  say(await terminal.type(newLaptop, 'stampede nodes'))
}

/**
 * Runs the shop's task with a new data file, which no worker has yet.
 * @param machines how many must send it.
 */
async function run(
  laptop: Container,
  machines: number,
  { flags = '', duration = '4s', code = 0 } = {},
): Promise<Summary> {
  const text = randomUUID().padEnd(92, 'x')
  const rows = Array.from({ length: ROWS }, (_, id) => `${String(id).padStart(6, '0')},${text}\n`)
  await write(laptop, 'rows.csv', `id,text\n${rows.join('')}`)
  const data = { rows: { csv: 'rows.csv', mode: 'unique' } }
  const task = { schema: 'stampede.task/1', ...shopTask(duration, { 'x-row': '{{rows.id}},{{rows.text}}' }), data }
  await write(laptop, 'shop.json', JSON.stringify(task))
  await terminal.type(laptop, `${RUN} ${flags}`, code)
  const summary: Summary = JSON.parse(await laptop.sh(`cat ${USER.home}/result.json`))
  const [sent, known] = [shop.rows, new Set(rows)]
  say(summary.reason)
  shop.check(summary, machines)
  assert(sent.length > 0 && sent.every((row) => known.has(`${row}\n`)), 'all rows are from this file')
  assert.equal(new Set(sent).size, sent.length, 'no row was sent twice')
  runIds.push(summary.run.id)
  return summary
}

async function expectRefusal(laptop: Container, reason: RegExp): Promise<void> {
  const screen = await terminal.type(laptop, `stampede run ${STAGING.target}/products --rate 5 --duration 2s`, 3)
  assert.match(screen.replaceAll(/\s+/g, ' '), reason)
  assert.equal(shop.senders, 0)
  say(`It is refused, and the shop got nothing: ${reason.exec(screen.replaceAll(/\s+/g, ' '))![0]}`)
}

async function setUpWithRelease(): Promise<void> {
  await Promise.all([shop.listen(), ...machines.map(addUser)])
  await Promise.all(machines.map((machine) => install(machine, machine === newLaptop ? currentDeb : releasedDeb)))
  terminal.clipboard = codeIn(await terminal.type(first, 'sudo stampede cluster init'))
  await terminal.type(second, 'sudo stampede cluster join --worker')
  for (const laptop of [oldLaptop, newLaptop]) await terminal.type(laptop, 'stampede cluster join')
  await expectCluster('old', [])
  await run(oldLaptop, 3, { flags: '--workers 2' })
  await expectRefusal(newLaptop, /This machine cannot start runs: .*? runs .*?\)/)
}

/** The host without Redis comes first. The other one goes on alone until it is upgraded too. */
async function upgradeWhileIdle(): Promise<void> {
  await install(second, currentDeb)
  await expectCluster('old', [second])
  await run(oldLaptop, 2, { flags: '--workers 1' })
  await install(first, currentDeb)
}

/** The host with Redis comes first, during a run that finishes. The next run has only the other host, and loses it. */
async function upgradeDuringRuns(): Promise<void> {
  const upgrade = (host: Container, senders: number): Promise<void> =>
    until('the load', async () => shop.senders === senders).then(() => install(host, currentDeb))
  await Promise.all([run(oldLaptop, 3, { flags: '--workers 2', duration: '60s' }), upgrade(first, 3)])
  await expectCluster('old', [first])
  const cutShort = run(oldLaptop, 1, { flags: '--no-local-load', duration: '10m', code: 98 })
  const [summary] = await Promise.all([cutShort, upgrade(second, 1)])
  assert.match(summary.reason, /the cluster changed to another release/)
}

/** At first, Redis goes on as the last release has started it. Then all that this one writes is tried. */
async function useUpgradedCluster(): Promise<void> {
  await expectCluster('new', [first, second])
  await expectRefusal(oldLaptop, /The cluster runs Stampede \S+, and this run was started with another release/)
  await run(newLaptop, 3, { flags: '--workers 2' })
  say('Restarting the first host …')
  await first.restart()
  await until('Redis', async () => (await first.exec('stampede nodes --wait 2')).code === 0)
  for (const command of ['code', 'init'])
    assert.equal(codeIn(await terminal.type(first, `sudo stampede cluster ${command}`)), terminal.clipboard)
  await terminal.type(second, 'sudo stampede cluster join --worker')
  await install(oldLaptop, currentDeb)
  await run(oldLaptop, 3, { flags: '--workers 2' })
}

async function checkHistory(): Promise<void> {
  const listed = (what: string) => first.sh(`STAMPEDE_JOIN_CODE=$(cat) stampede ${what} --json`, terminal.clipboard)
  const history = await listed('history')
  assert.deepEqual(
    runIds.filter((id) => !history.includes(id)),
    [],
  )
  assert.match(await listed('task list'), /"shop"/)
  say(`The cluster lists its task and all ${runIds.length} runs, with the first join code.`)
}

try {
  await setUpWithRelease()
  await (when === 'idle' ? upgradeWhileIdle() : upgradeDuringRuns())
  await useUpgradedCluster()
  await checkHistory()
} catch (error) {
  for (const host of [first, second]) say((await host.exec(`journalctl --lines=40 --unit='stampede*'`)).stdout)
  throw error
}
console.log('1 passed, 0 failed')
process.exit()
