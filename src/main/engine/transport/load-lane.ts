import type { CompiledRequest } from './common/compiled-request.ts'
import type { LaneName } from './common/lane-choice.ts'
import type { Lane, LaneOptions, LaneSink } from './common/lane.ts'

/**
 * Creates a lane that sends a request to its target. Throws AppError `bad-input` for an unusable certificate.
 * @param request also describes the target; its `source`, if it has one, makes the request of each iteration.
 */
export type CreateLane = (request: CompiledRequest, options: LaneOptions, sink: LaneSink) => Lane

/** Loads a lane by the name that `chooseLane` returned. Each is loaded on demand, to keep the start short. */
export async function loadLane(name: LaneName): Promise<CreateLane> {
  const create = await importLane(name)
  return (request, options, sink) => {
    if (request.login !== undefined) throw new Error('This request must not be sent without its login.')
    options.noteLane?.(name)
    return create(request, options, sink)
  }
}

/** Loads the lane for requests that have a `login`. */
export async function loadChallengeLane(): Promise<CreateLane> {
  const { createChallengeLane } = await import('./challenge/challenge-lane.ts')
  return (request, options, sink) => {
    options.noteLane?.('http1')
    return createChallengeLane(request, options, sink)
  }
}

async function importLane(name: LaneName): Promise<CreateLane> {
  switch (name) {
    case 'http1':
      return (await import('./http1/http1-lane.ts')).createHttp1Lane
    case 'http2':
      return (await import('./http2/http2-lane.ts')).createHttp2Lane
    case 'websocket':
      return (await import('./websocket/websocket-lane.ts')).createWebSocketLane
    case 'tcp':
      return (await import('./tcp-lane.ts')).createTcpLane
    case 'grpc':
      return (await import('./grpc-lane.ts')).createGrpcLane
    default:
      return name satisfies never
  }
}

/**
 * Like {@link loadLane}, for servers that become known during the run, for example by a redirect. HTTP/2 is used only
 * if the task asks for it.
 */
export async function loadHttpLanes(load = loadLane): Promise<CreateLane> {
  const [http1, http2] = await Promise.all([load('http1'), load('http2')])
  return (request, options, sink) => (request.http2 ? http2 : http1)(request, options, sink)
}
