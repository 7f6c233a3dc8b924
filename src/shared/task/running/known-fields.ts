import type { CodeSpec } from '../code.ts'
import type { ScriptSpec } from '../script.ts'
import type { SocketIoSpec } from '../socket-io.ts'
import type * as Spec from '../task.ts'
import { blocksIn } from '../steps/flow.ts'
import { dataFilesOf } from '../stored/large-texts.ts'

/**
 * Every field of a task, with the minor version of the cluster protocol from which nodes know it. The type checker fails
 * if one is missing, and a field that is not listed is refused.
 */

type Workload = Spec.ScenarioSpec & Pick<Spec.TaskSpec, 'data' | 'rateLimits'>
/** A kind of object: where a task or scenario has such objects, and their fields. */
type Kind = { objectsIn: (task: Workload) => unknown[]; versions: Record<string, number> }
type Versions<T> = Record<T extends unknown ? keyof T : never, number>
type Words<T extends string> = T extends `${infer First} ${infer Rest}` ? First | Words<Rest> : T

function since<T extends string>(minor: number, names: T): Record<Words<T>, number> {
  return Object.fromEntries(names.split(' ').map((name) => [name, minor])) as Record<Words<T>, number>
}

function kind<T>(objectsIn: Kind['objectsIn'], versions: Versions<T>): Kind {
  return { objectsIn, versions }
}

const withSteps = (task: Workload): (Workload | Spec.StepSpec)[] => [task, ...(task.steps ?? [])]
const requests = (task: Workload): Spec.RequestSpec[] => withSteps(task).flatMap(({ request }) => request ?? [])

export const KNOWN_FIELDS: Record<string, Kind> = {
  task: kind<Spec.TaskSpec | Spec.ScenarioSpec>((task) => [task], {
    ...since(0, 'schema name load request steps stepOrder cookies auth checks thresholds abortOnFail transport'),
    ...since(0, 'tags vars env data'),
    ...since(1, 'script scenarios flow setupValues draw'),
    ...since(2, 'disabled pacing relogin monitors tracing'),
    ...since(3, 'headers'),
    ...since(4, 'code'),
    ...since(5, 'rateLimits'),
    // Removed when a run is prepared.
    imported: 0,
  }),
  code: kind<CodeSpec>(({ code }) => [code], { ...since(4, 'shared before after modules groups variables servers') }),
  load: kind<Spec.LoadSpec>(({ load }) => [load], {
    ...since(0, 'rate stages connections duration requests ramp warmup arrivals maxInFlight'),
    ...since(1, 'startAfter'),
    ...since(2, 'userPool'),
    ...since(3, 'excludeRamp shownPer iterationsPerUser'),
    ...since(5, 'cutOff after'),
  }),
  transport: kind<Spec.TransportSpec>(({ transport }) => [transport], {
    ...since(0, 'protocol timeout keepAlive insecure follow proxy cert key cacert sni resolve connectTo'),
    ...since(1, 'connectionAge noProxy pfx passphrase'),
    ...since(2, 'connectionScope tlsResumption'),
    ...since(3, 'keyExchange'),
    ...since(5, 'followAsGet rewriteCookies certificates'),
  }),
  script: kind<Omit<ScriptSpec, 'overridden'>>(({ script }) => [script], {
    ...since(1, 'file modules files env options scenario exec setupData sharedArrays wholeThresholds userOffset'),
    ...since(2, 'rpsShare withheldEnv localEnv withheldFiles localFiles plannedUsers'),
    ...since(4, 'withheldBytes'),
  }),
  relogin: kind<Spec.ReloginSpec>(({ relogin }) => [relogin], { ...since(2, 'status after') }),
  auth: kind<Spec.AuthSpec>((task) => withSteps(task).map(({ auth }) => auth), {
    ...since(0, 'type username password token name in value'),
    ...since(0, 'tokenUrl clientId clientSecret scope audience credentialsIn'),
    ...since(4, 'accessKeyId secretAccessKey sessionToken region service'),
    ...since(4, 'domain workstation'),
  }),
  step: kind<Spec.StepSpec>(({ steps = [] }) => steps, {
    ...since(0, 'name request extract checks thinkTime weight onFailure'),
    ...since(1, 'once follow embedded values'),
    ...since(2, 'disabled auth'),
    ...since(4, 'before after groups postman'),
    ...since(5, 'retry servers rateLimit metrics'),
  }),
  rateLimit: kind<Spec.RateLimit>(({ rateLimits = {} }) => Object.values(rateLimits), {
    ...since(5, 'rate stages per mode disabled'),
  }),
  retry: kind<Spec.RetrySpec>(({ steps = [] }) => steps.map(({ retry }) => retry), {
    ...since(5, 'status times backoff'),
  }),
  embedded: kind<Spec.EmbeddedSpec>(({ steps = [] }) => steps.map(({ embedded }) => embedded), {
    ...since(1, 'match exclude parallel onFailure cache revalidate'),
  }),
  data: kind<Spec.DataSpec>(dataFilesOf, {
    ...since(0, 'csv jsonl mode delimiter encoding columns rows bytes hash content'),
    ...since(1, 'header secret'),
    ...since(2, 'reuse rowOffset'),
    ...since(3, 'rowsPerUser files'),
    ...since(4, 'loose'),
  }),
  block: kind<Spec.FlowBlock>(({ flow }) => blocksIn(flow), {
    ...since(1, 'repeat do if else choose transaction parallel'),
    ...since(2, 'disabled until while forEach as limit'),
    ...since(3, 'nextRow pause set value count from by to digits shared rowOf'),
    ...since(4, 'includePauses put take wait pauseUntil every code name onFailure'),
    ...since(5, 'rateLimit'),
  }),
  request: kind<Spec.RequestSpec>(requests, {
    ...since(0, 'method url headers body bodyBase64 form multipart'),
    ...since(0, 'send sendBase64 sendHex stream expect message proto descriptor'),
    ...since(2, 'socketio close upload'),
    ...since(3, 'bodyFile'),
    ...since(5, 'hold maxSilence'),
  }),
  part: kind<Spec.PartSpec>((task) => requests(task).flatMap(({ multipart = [] }) => multipart), {
    ...since(0, 'name value base64 filename contentType'),
    ...since(2, 'upload'),
    ...since(3, 'file'),
  }),
  socketio: kind<SocketIoSpec>((task) => requests(task).map(({ socketio }) => socketio), {
    ...since(2, 'namespace auth emit ack on'),
  }),
}

/** A field of the task that nodes with this minor version of the protocol do not know. */
export function unknownField(spec: Spec.TaskSpec, minor: number): string | undefined {
  for (const task of [spec, ...Object.values(spec.scenarios ?? {})])
    for (const { objectsIn, versions } of Object.values(KNOWN_FIELDS)) {
      const fields = objectsIn(task).flatMap((one) => (typeof one === 'object' ? Object.entries(one ?? {}) : []))
      const found = fields.find(([name, value]) => value !== undefined && (versions[name] ?? Infinity) > minor)
      if (found !== undefined) return found[0]
    }
  return undefined
}
