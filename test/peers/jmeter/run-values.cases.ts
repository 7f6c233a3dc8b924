// The order of thread groups, servers and loads that a plan decides during its run.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import * as plans from '../../main/imports/jmeter/run-plans.ts'
import { runIn, STAMPEDE, writeFiles, type Cases } from '../programs.ts'
import { record } from '../recording-server.ts'
import { assertSameLoad } from '../same-load.ts'
import { planFor, warmJMeter } from './real-plans.ts'

interface Plan {
  text: (base: string) => string
  flags?: string[]
}

const PLANS: Record<string, Plan> = {
  'consecutive groups and a slow server': {
    text: (base) => plans.consecutive(planFor(base, plans.createThenRead('/slow/1500'))),
  },
  'consecutive groups and a fast server': {
    text: (base) => plans.consecutive(planFor(base, plans.createThenRead('/slow/20'))),
  },
  'setUp and tearDown groups with several users': { text: (base) => planFor(base, plans.largerStages('/slow/1500')) },
  'a port from a script': { text: (base) => planFor(base, plans.portFromScript(new URL(base).port)) },
  'hosts from a file': { text: (base) => planFor(base, plans.SERVERS_FROM_FILE) },
  'users from a setUp script': {
    text: (base) => planFor(base, plans.usersFromSetup()),
    flags: ['--env', 'shoppers=6', '--drop', 'Setup / Script'],
  },
}

export const cases: Cases = {}

for (const [name, { text, flags = [] }] of Object.entries(PLANS)) {
  cases[name] = async (folder) => {
    const write = (base: string): string => {
      const { port } = new URL(base)
      const servers = `127.0.0.1,${port}\nlocalhost,${port}\n`
      const plan = text(base).replace('"filename">', `$&${folder}/`)
      writeFiles(folder, { 'plan.jmx': plan, 'servers.csv': servers })
      return join(folder, 'plan.jmx')
    }
    const jmeter = await warmJMeter(folder)
    const theirs = await record((base) => jmeter.run(write(base)))
    const ours = await record((base) =>
      runIn(folder, [...STAMPEDE, write(base), '-l', 'errors<1%', '--allow-saturated', ...flags]),
    )
    assert.equal(ours.result.code, 0, ours.result.output)
    const describe = ({ url, headers }): string => `${headers.host.replace(/:\d+$/, '')}${url}`
    // The users of a single request share their connections, so these do not tell them apart.
    return assertSameLoad(ours.requests, theirs.requests, { describe, userOf: describe })
  }
}
