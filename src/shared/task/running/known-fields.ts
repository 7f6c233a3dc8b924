import type { ScriptSpec } from '../script.ts'
import type { SocketIoSpec } from '../socket-io.ts'
import type * as Spec from '../task.ts'
import { blocksIn } from '../workload/flow.ts'
import { dataFilesOf } from '../workload/large-texts.ts'

/**
 * Every field of a task, with the minor version of the cluster protocol from which nodes know it. The type checker fails
 * if one is missing.
 */

type Versions<T> = Record<T extends unknown ? keyof T : never, number>
type Words<T extends string> = T extends `${infer First} ${infer Rest}` ? First | Words<Rest> : T

function since<T extends string>(minor: number, names: T): Record<Words<T>, number> {
  return Object.fromEntries(names.split(' ').map((name) => [name, minor])) as Record<Words<T>, number>
}

const TASK: Versions<Spec.TaskSpec | Spec.ScenarioSpec> = {
  ...since(
    0,
    'schema name load request steps stepOrder cookies auth checks thresholds abortOnFail transport tags vars env data',
  ),
  ...since(1, 'script scenarios flow setupValues draw'),
  ...since(2, 'disabled pacing relogin monitors tracing'),
  ...since(3, 'headers'),
}
const LOAD: Versions<Spec.LoadSpec> = {
  ...since(0, 'rate stages connections duration requests ramp warmup arrivals maxInFlight'),
  ...since(1, 'startAfter'),
  ...since(2, 'userPool'),
  ...since(3, 'excludeRamp shownPer iterationsPerUser'),
}
const REQUEST: Versions<Spec.RequestSpec> = {
  ...since(
    0,
    'method url headers body bodyBase64 form multipart send sendBase64 sendHex stream expect message proto descriptor',
  ),
  ...since(2, 'socketio close upload'),
  ...since(3, 'bodyFile'),
}
const TRANSPORT: Versions<Spec.TransportSpec> = {
  ...since(0, 'protocol timeout keepAlive insecure follow proxy cert key cacert sni resolve connectTo'),
  ...since(1, 'connectionAge noProxy pfx passphrase'),
  ...since(2, 'connectionScope tlsResumption'),
  ...since(3, 'keyExchange'),
}
const STEP: Versions<Spec.StepSpec> = {
  ...since(0, 'name request extract checks thinkTime weight onFailure'),
  ...since(1, 'once follow embedded values'),
  ...since(2, 'disabled auth'),
}
const DATA: Versions<Spec.DataSpec> = {
  ...since(0, 'csv jsonl mode delimiter encoding columns rows bytes hash content'),
  ...since(1, 'header secret'),
  ...since(2, 'reuse rowOffset'),
  ...since(3, 'rowsPerUser files'),
}
const BLOCK: Versions<Spec.FlowBlock> = {
  ...since(3, 'pause set value count from by to digits shared rowOf'),
  ...since(1, 'repeat do if else choose transaction parallel'),
  ...since(2, 'disabled until while forEach as limit'),
  ...since(3, 'nextRow'),
}
const PART: Versions<Spec.PartSpec> = {
  ...since(0, 'name value base64 filename contentType'),
  ...since(2, 'upload'),
  ...since(3, 'file'),
}
const SCRIPT: Versions<Omit<ScriptSpec, 'overridden'>> = {
  ...since(1, 'file modules files env options scenario exec setupData sharedArrays wholeThresholds userOffset'),
  ...since(2, 'rpsShare withheldEnv localEnv withheldFiles localFiles plannedUsers'),
}
const AUTH: Versions<Spec.AuthSpec> = since(
  0,
  'type username password token name in value tokenUrl clientId clientSecret scope audience credentialsIn',
)
const EMBEDDED: Versions<Spec.EmbeddedSpec> = since(1, 'match exclude parallel onFailure cache revalidate')
const RELOGIN: Versions<Spec.ReloginSpec> = since(2, 'status after')
const SOCKET_IO: Versions<SocketIoSpec> = since(2, 'namespace auth emit ack on')

/** A field of the task that nodes with this minor version of the protocol do not know. */
export function unknownField(spec: Spec.TaskSpec, minor: number): string | undefined {
  for (const [objects, versions] of [spec, ...Object.values(spec.scenarios ?? {})].flatMap(objectsIn))
    for (const object of objects) {
      const fields = typeof object === 'object' && object !== null ? Object.entries(object) : []
      const found = fields.find(([name, value]) => value !== undefined && (versions[name] ?? Infinity) > minor)
      if (found !== undefined) return found[0]
    }
  return undefined
}

function objectsIn(task: Spec.ScenarioSpec & Pick<Spec.TaskSpec, 'data'>): [unknown[], Record<string, number>][] {
  const { steps = [], flow = [] } = task
  const requests = [task, ...steps].flatMap(({ request }) => request ?? [])
  return [
    [[task], TASK],
    [[task.load], LOAD],
    [[task.transport], TRANSPORT],
    [[task.script], SCRIPT],
    [[task.relogin], RELOGIN],
    [[task, ...steps].map(({ auth }) => auth), AUTH],
    [steps, STEP],
    [steps.map(({ embedded }) => embedded), EMBEDDED],
    [dataFilesOf(task), DATA],
    [blocksIn(flow), BLOCK],
    [requests, REQUEST],
    [requests.flatMap(({ multipart = [] }) => multipart), PART],
    [requests.map(({ socketio }) => socketio), SOCKET_IO],
  ]
}
