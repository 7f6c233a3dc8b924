import { setTimeout } from 'node:timers/promises'

/** A slow name server must not delay a start for longer, ms. */
const LOOK_UP_MS = 2000

/** The addresses of a host; none if the answer takes long. */
export async function lookUpBriefly(host: string): Promise<string[]> {
  const { lookup } = await import('node:dns/promises')
  const found = await Promise.race([lookup(host, { all: true }), setTimeout(LOOK_UP_MS, [], { ref: false })])
  return found.map(({ address }) => address)
}
