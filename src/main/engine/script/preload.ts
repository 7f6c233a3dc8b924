import { prepareTls } from '../request/destination.ts'
import { chooseLane, needsProbe } from '../transport/choose-lane.ts'
import { requireGroups } from '../transport/common/tls-offer.ts'
import { loadChallengeLane, loadLane } from '../transport/load-lane.ts'
import { specOfTarget } from './script-targets.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** Lines with an import or a comment. An `https:` URL in them does not mean that the script sends HTTPS requests. */
const NOT_EXECUTED = /^[ \t]*(?:import\b|\} from\b|\/\/|\/?\*).*$/gm

/**
 * Loads the code and the certificates that the requests of a script will need. This takes up to 100 ms, which would
 * otherwise be part of the first response times. No connection is opened, because a script can also name servers that
 * it does not use. Throws AppError `bad-input` for a key exchange that this machine lacks.
 */
export async function preload(spec: Workload): Promise<void> {
  requireGroups(spec.transport.keyExchange)
  const { modules = {}, env = {}, setupData = '' } = spec.script ?? {}
  const sources = Object.values(modules)
  const imports = (name: RegExp): boolean => sources.some((source) => name.test(source))
  const texts = [...sources.map((source) => source.replace(NOT_EXECUTED, '')), ...Object.values(env), setupData]
  const isSecure = texts.some((text) => /\b(?:https|wss):/.test(text))
  const example = specOfTarget(spec, `${isSecure ? 'https' : 'http'}://localhost`)
  await Promise.all([
    loadLane(chooseLane(example).lane),
    needsProbe(example) && loadLane('http2'),
    texts.some((text) => /\bntlm\b/.test(text)) && loadChallengeLane(),
    // Web Crypto, Digest and the boundary of an upload.
    imports(/crypto|digest|\bfile\(/) && import('node:crypto'),
    imports(/k6\/(?:ws\b|(?:experimental\/)?websockets)/) && import('./script-sockets.ts'),
    imports(/k6\/(?:net|experimental)\/grpc/) && import('./script-channels.ts'),
  ])
  if (isSecure) prepareTls(spec)
}
