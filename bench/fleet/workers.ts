/**
 * Simulates many workers in one process: `node workers.ts <redis> <first> <count>`. Each is a
 * complete node with the drivers and adapters of the product; only its engine is simulated. Sends `joined` to the
 * parent process, and exits with it.
 */
import { joinFleet, startFleetNode, type Joined } from './fleet-node.ts'

/** Connections that are opened at the same time. */
const AT_ONCE = 25

const [address = '', first = '0', count = '0'] = process.argv.slice(2)
const numbers = Array.from({ length: Number(count) }, (_, index) => Number(first) + index)
for (let at = 0; at < numbers.length; at += AT_ONCE) {
  await Promise.all(
    numbers.slice(at, at + AT_ONCE).map(async (number) => {
      const [joined] = (await joinFleet(address)) as [Joined]
      await new Promise((resolve) => setTimeout(resolve, Math.random() * 100)) // spreads the heartbeats over time
      startFleetNode(joined, `w${number}`, 'worker')
    }),
  )
}
process.send?.('joined')
for (const end of ['disconnect', 'SIGTERM']) process.once(end, () => process.exit(0))
