import { GRPC_STATUSES } from '../../../../shared/task/protocol.ts'
import { loadDescribeProto } from '../../../proto/read-proto.ts'
import type { ModuleFactory } from '../../user-context.ts'
import { createModule } from '../user/create-module.ts'
import type { User } from '../user/virtual-user.ts'
import { GrpcClient } from './client.ts'
import { GrpcStream } from './stream.ts'

/** The misspelling in `HealthCheckServiceUnkown` is k6's. */
const HEALTH = ['HealthCheckUnknown', 'HealthCheckServing', 'HealthCheckNotServing', 'HealthCheckServiceUnkown']

const CONSTANTS = Object.fromEntries([
  ...GRPC_STATUSES.map((name, code): [string, number] => [`Status${wordsOf(name)}`, code]),
  ...HEALTH.map((name, status): [string, number] => [name, status]),
])

/** Loads `k6/net/grpc`. */
export async function loadGrpc(): Promise<ModuleFactory> {
  const describe = await loadDescribeProto()
  return createModule<User>(
    {
      // Not arrow functions, because scripts call these with `new`.
      Client: function (user: User) {
        return new GrpcClient(user, describe)
      },
      Stream: function (user: User, client: unknown, method: unknown, params: unknown) {
        return new GrpcStream(user, client, method, params)
      },
    },
    CONSTANTS,
  )
}

/** `NOT_FOUND` → `NotFound`. k6 spells some words as Go does. */
function wordsOf(name: string): string {
  if (name === 'OK') return name
  if (name === 'CANCELLED') return 'Canceled'
  return name.replace(/([A-Z])([A-Z]*)_?/g, (_, first: string, rest: string) => first + rest.toLowerCase())
}
